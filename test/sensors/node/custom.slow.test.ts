/** Custom metrics, from files to packets. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import { PacketDecoder } from "../../../core/wire/ganglia/packets/packet-decoder.js";
import { compile, describeCompiled } from "./compile.js";

interface Sent {
  /** By metric. */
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

  function send(path: string): Sent {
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
    ["a number and its time, as Prometheus writes it", "fan 7 1700000000000", "7", "double", ""],
    ["a number that is too large", "fan 1e999", "1e999", "string", ""],
    ["tabs, and a line end of Windows", "fan\t3\trpm\r", "3", "double", "rpm"],
    ["control characters", "fan a\u0007b\u001b[1m", "a b [1m", "string", ""],
    ["what breaks the XML of gmond or gmetad", 'fan "Jörg’s" <&> \u{1F600}', "?J?rg?s? ??> ?", "string", ""],
    ["such units", 'fan 1 "a"<b>&°C', "1", "double", "?a??b>??C"],
    ["long units", `fan 1 ${"x".repeat(900)}`, "1", "double", "x".repeat(100)],
  ])("%s", (_name, line, value, type, units) => {
    const { values, metas, log } = sendFile(`${line}\n`);
    expect(values).toEqual({ fan: value });
    expect(metas.get("fan")).toMatchObject({ type, units, slope: "both", tmaxS: 60 });
    expect(log).toBe("");
  });

  it("a file of node_exporter's textfile collector, without those that have labels or no number", () => {
    const { values, log } = sendFile(
      '# HELP raid_disks Disks.\n# TYPE raid_disks gauge\nraid_disks 12\nraid_rate NaN\nraid_top +Inf\n\nraid_disk{slot="1"} 1\nraid_ok 1',
    );
    expect(values).toEqual({ raid_disks: "12", raid_ok: "1" });
    expect(log).toBe('grate-sensor: file:7: "raid_disk{slot="1"}" must consist of letters, digits, "_", "-" and "."\n');
  });

  it("metrics of GPUs, which have the names of the sensor's own ones", () => {
    const { values, log } = sendFile("gpu_num 8 GPUs\ngpu0_util 97 %\ngpu_faults gpu2: Xid 79\n");
    expect(values).toEqual({ gpu_num: "8", gpu0_util: "97", gpu_faults: "gpu2: Xid 79" });
    expect(log).toBe("");
  });

  it.each([
    ["load_one 5", '"load_one" is a metric of grate-sensor itself'],
    ["temp_cpu 5", '"temp_cpu" is a metric of grate-sensor itself'],
    ["heartbeat 5", '"heartbeat" is a metric of grate-sensor itself'],
    ["HEARTBEAT 5", '"HEARTBEAT" is a metric of grate-sensor itself'],
    ["../x 5", '"../x" must consist of'],
    [`${"x".repeat(101)} 5`, "has more than 100 characters"],
    ["fan", '"fan" has no value'],
    ["good 2", '"good" occurs twice'],
  ])("rejects %s, and sends the others", (line, message) => {
    const { values, log } = sendFile(`good 1\n${line}\nbetter 1\n`);
    expect(values).toEqual({ good: "1", better: "1" });
    expect(log).toContain(`file:2: `);
    expect(log).toContain(message);
  });

  it.each<[string, string, number, boolean]>([
    ["4 minutes old", "fan 1\n", 240, true],
    ["6 minutes old", "fan 1\n", 360, false],
    ["50 minutes old, valid for an hour", "max-age 1h\nfan 1\n", 3_000, true],
    ["2 minutes old, valid for one", "max-age 1m\nfan 1\n", 120, false],
    ["from the future, after the clock was set back", "fan 1\n", -3_600, true],
  ])("a file that is %s", (_name, text, ageS, isSent) => {
    const path = makeFolder({ file: text });
    const writtenS = statSync(path).mtimeMs / 1_000 - ageS;
    utimesSync(join(path, "file"), writtenS, writtenS);
    const { values, log } = send(path);
    expect(values).toEqual(isSent ? { fan: "1" } : {});
    expect(log.includes("its metrics are not sent")).toBe(!isSent);
  });

  it("a wrong max-age is reported", () => {
    expect(sendFile("max-age 2 weeks\nfan 1\n")).toMatchObject({
      values: {},
      log: 'grate-sensor: file:1: "max-age" must be between 1s and 24h\n',
    });
  });

  it("at most 200 metrics", () => {
    const lines = Array.from({ length: 300 }, (_, i) => `m${i} ${i}\n`);
    const { values, log } = sendFile(lines.join(""));
    expect(Object.keys(values)).toHaveLength(200);
    expect(log).toBe("grate-sensor: file:201: there are more than 200 custom metrics; the others are not sent\n");
  });

  it("at most 64 files", () => {
    const { values, log } = send(
      makeFolder(Object.fromEntries(Array.from({ length: 70 }, (_, i) => [`f${i}`, `m${i} 1\n`]))),
    );
    expect(Object.keys(values)).toHaveLength(64);
    expect(log).toContain("has more than 64 files; the others are not read");
  });

  it("at most 64 kB, and a huge file does not prevent others", () => {
    const { values, log } = send(makeFolder({ huge: "m 1\n".repeat(20_000), small: "fan 1\n" }));
    expect(values).toEqual({ fan: "1" });
    expect(log).toContain("have more than 64 kB: huge is not read");
  });

  it("a binary file gives one line in the log, without its control characters", () => {
    const { values, log } = sendFile(Buffer.from(Array.from({ length: 5_000 }, (_, i) => (i * 7_919) % 256)));
    expect(values).toEqual({});
    expect(log).toMatch(/^grate-sensor: [^\p{Cc}]*\n$/u);
  });

  it("pipes, folders, hidden files and links are skipped, and nothing blocks", () => {
    const path = makeFolder({ ".half-written": "fan 1\n" });
    execFileSync("mkfifo", [join(path, "pipe")]);
    mkdirSync(join(path, "folder"));
    symlinkSync(".half-written", join(path, "link"));
    const { values, log } = send(path);
    expect(values).toEqual({});
    expect(log).toBe("grate-sensor: cannot read link: it is a link\n");
  });

  it("a missing folder is not an error", () => {
    expect(send(join(folder, "none"))).toMatchObject({ values: {}, log: "" });
  });

  it.each<[string, string, string]>([
    ["letters", "x".repeat(2_000), "x".repeat(800)],
    ["what a gmond escapes", ">'".repeat(500), ">'".repeat(80)],
  ])("a text has at most 800 bytes in XML: %s", (_name, text, sent) => {
    expect(sendFile(`fan ${text}\n`).values).toEqual({ fan: sent });
  });
});
