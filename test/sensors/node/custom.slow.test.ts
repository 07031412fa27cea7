/** Tests custom metrics, from files to packets. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import { PacketDecoder } from "../../../core/wire/ganglia/packets/packet-decoder.js";
import { compile, describeCompiled } from "./compile.js";

interface SendResult {
  /** Values by metric name. */
  readonly values: Readonly<Record<string, string>>;
  readonly metas: ReadonlyMap<string, MetricMeta>;
  readonly log: string;
}

describeCompiled("custom metrics of the node sensor", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-custom-"));
  let folders = 0;
  afterAll(() => rmSync(folder, { recursive: true }));

  function makeFolder(files: Readonly<Record<string, string | Buffer>>): string {
    const path = join(folder, String(folders++));
    mkdirSync(path);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text);
    return path;
  }

  function send(path: string): SendResult {
    const flags = ["-static", "-O1"];
    const run = spawnSync(compile({ program: "send-custom", compiler: "musl-gcc", flags }), [path]);
    expect(run.status).toBe(0);
    const decoder = new PacketDecoder();
    const values: Record<string, string> = {};
    const metas = new Map<string, MetricMeta>();
    for (let at = 0; at < run.stdout.length; ) {
      const end = at + 4 + run.stdout.readUInt32LE(at);
      const packet = decoder.decode(run.stdout.subarray(at + 4, end));
      expect(packet.reason).toBe("");
      if (packet.meta !== undefined) metas.set(packet.metric, packet.meta);
      else values[packet.metric] = packet.text;
      at = end;
    }
    return { values, metas, log: run.stderr.toString().replaceAll(`${path}/`, "") };
  }

  const sendFile = (text: string | Buffer) => send(makeFolder({ file: text }));

  it.each<[string, string, string, string, string]>([
    ["a word", "fan good", "good", "string", ""],
    ["several words", "fan all good", "all good", "string", ""],
    ["a number", "fan 1200", "1200", "double", ""],
    ["a number with units", "fan 1200  rpm of 3000 ", "1200", "double", "rpm of 3000"],
    ["a negative number", "fan -0.5 V", "-0.5", "double", "V"],
    ["an exponent", "fan 1.5e+09", "1.5e+09", "double", ""],
    ["a number with a Prometheus-style timestamp", "fan 7 1700000000000", "7", "double", ""],
    ["a number that is too large", "fan 1e999", "1e999", "string", ""],
    ["tabs and a Windows line ending", "fan\t3\trpm\r", "3", "double", "rpm"],
    ["control characters", "fan a\u0007b\u001b[1m", "a b [1m", "string", ""],
    ["characters that break the XML of gmond or gmetad", 'fan "Jörg’s" <&> \u{1F600}', "?J?rg?s? ??> ?", "string", ""],
    ["such units", 'fan 1 "a"<b>&°C', "1", "double", "?a??b>??C"],
    ["long units", `fan 1 ${"x".repeat(900)}`, "1", "double", "x".repeat(100)],
  ])("handles %s", (_name, line, value, type, units) => {
    const { values, metas, log } = sendFile(`${line}\n`);
    expect(values).toEqual({ fan: value });
    expect(metas.get("fan")).toMatchObject({ type, units, slope: "both", tmaxS: 60 });
    expect(log).toBe("");
  });

  it("reads a node_exporter textfile, skipping labelled and non-numeric metrics", () => {
    const { values, log } = sendFile(
      '# HELP raid_disks Disks.\n# TYPE raid_disks gauge\nraid_disks 12\nraid_rate NaN\nraid_top +Inf\n\nraid_disk{slot="1"} 1\nraid_ok 1',
    );
    expect(values).toEqual({ raid_disks: "12", raid_ok: "1" });
    expect(log).toBe('grate-sensor: file:7: "raid_disk{slot="1"}" must consist of letters, digits, "_", "-" and "."\n');
  });

  it("accepts GPU metrics that have the same names as the sensor's built-in metrics", () => {
    const { values, log } = sendFile("gpu_num 8 GPUs\ngpu0_util 97 %\ngpu_faults gpu2: Xid 79\n");
    expect(values).toEqual({ gpu_num: "8", gpu0_util: "97", gpu_faults: "gpu2: Xid 79" });
    expect(log).toBe("");
  });

  it.each([
    ["load_one 5", '"load_one" is a built-in metric of grate-sensor'],
    ["temp_cpu 5", '"temp_cpu" is a built-in metric of grate-sensor'],
    ["heartbeat 5", '"heartbeat" is a built-in metric of grate-sensor'],
    ["HEARTBEAT 5", '"HEARTBEAT" is a built-in metric of grate-sensor'],
    ["../x 5", '"../x" must consist of'],
    [`${"x".repeat(101)} 5`, "is longer than 100 characters"],
    ["fan", '"fan" has no value'],
    ["good 2", '"good" appears more than once'],
  ])("rejects %s and still sends the other metrics", (line, message) => {
    const { values, log } = sendFile(`good 1\n${line}\nbetter 1\n`);
    expect(values).toEqual({ good: "1", better: "1" });
    expect(log).toContain(`file:2: `);
    expect(log).toContain(message);
  });

  it.each<[string, string, number, boolean]>([
    ["4 minutes old", "fan 1\n", 240, true],
    ["6 minutes old", "fan 1\n", 360, false],
    ["50 minutes old, valid for an hour", "max-age 1h\nfan 1\n", 3_000, true],
    ["2 minutes old, valid for one minute", "max-age 1m\nfan 1\n", 120, false],
    ["from the future, after the clock was set back", "fan 1\n", -3_600, true],
  ])("applies the maximum age to a file that is %s", (_name, text, ageS, isSent) => {
    const path = makeFolder({ file: text });
    const writtenS = statSync(path).mtimeMs / 1_000 - ageS;
    utimesSync(join(path, "file"), writtenS, writtenS);
    const { values, log } = send(path);
    expect(values).toEqual(isSent ? { fan: "1" } : {});
    expect(log.includes("its metrics are not being sent")).toBe(!isSent);
  });

  it("reports an invalid max-age", () => {
    expect(sendFile("max-age 2 weeks\nfan 1\n")).toMatchObject({
      values: {},
      log: 'grate-sensor: file:1: "max-age" must be between 1s and 24h\n',
    });
  });

  it("sends at most 200 metrics", () => {
    const lines = Array.from({ length: 300 }, (_, i) => `m${i} ${i}\n`);
    const { values, log } = sendFile(lines.join(""));
    expect(Object.keys(values)).toHaveLength(200);
    expect(log).toBe("grate-sensor: file:201: there are more than 200 custom metrics; the rest are ignored\n");
  });

  it("reads at most 64 files", () => {
    const { values, log } = send(
      makeFolder(Object.fromEntries(Array.from({ length: 70 }, (_, i) => [`f${i}`, `m${i} 1\n`]))),
    );
    expect(Object.keys(values)).toHaveLength(64);
    expect(log).toContain("has more than 64 files; the rest are ignored");
  });

  it("reads at most 64 kB so that a huge file does not block other files", () => {
    const { values, log } = send(makeFolder({ huge: "m 1\n".repeat(20_000), small: "fan 1\n" }));
    expect(values).toEqual({ fan: "1" });
    expect(log).toContain("exceed 64 kB in total: skipping huge");
  });

  it("logs a single line without control characters for a binary file", () => {
    const { values, log } = sendFile(Buffer.from(Array.from({ length: 5_000 }, (_, i) => (i * 7_919) % 256)));
    expect(values).toEqual({});
    expect(log).toMatch(/^grate-sensor: [^\p{Cc}]*\n$/u);
  });

  it("skips pipes, directories, hidden files and links without blocking", () => {
    const path = makeFolder({ ".half-written": "fan 1\n" });
    execFileSync("mkfifo", [join(path, "pipe")]);
    mkdirSync(join(path, "folder"));
    symlinkSync(".half-written", join(path, "link"));
    const { values, log } = send(path);
    expect(values).toEqual({});
    expect(log).toBe("grate-sensor: cannot read link: it is a symbolic link\n");
  });

  it("does not treat a missing directory as an error", () => {
    expect(send(join(folder, "none"))).toMatchObject({ values: {}, log: "" });
  });

  it.each<[string, string, string]>([
    ["letters", "x".repeat(2_000), "x".repeat(800)],
    ["characters that gmond escapes", ">'".repeat(500), ">'".repeat(80)],
  ])("limits a string to 800 bytes after XML escaping: %s", (_name, text, sent) => {
    expect(sendFile(`fan ${text}\n`).values).toEqual({ fan: sent });
  });
});
