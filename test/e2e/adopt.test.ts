/**
 * Adds Grate to a Ganglia installation with a year of history, using two commands: `grate adopt`, which writes only its
 * output file, and `grate start`. Meanwhile, gmetad keeps running with its own ports and files.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseGmetadConf } from "../../cli/adopt/parse/parse-gmetad-conf.js";
import { parseGmondConf } from "../../cli/adopt/parse/parse-gmond-conf.js";
import { systemClock } from "../../core/base/clock.js";
import type { ChartResponse } from "../../viewer/api/chart.js";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";

const DAY_S = 86_400;
const YEAR_S = 365 * DAY_S;
/** gmetad's highest-resolution and longest-retention archives. The latter has one row every ten minutes. */
const RRAS = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:40:52704"];
const ROW_S = 600;
/** Maximum number of values in one command. */
const VALUES_MAX = 1_000;
/** Period during which the disk was full: two days, starting ten days ago. */
const DISK_FULL_PERIOD = { fromS: 10 * DAY_S, toS: 8 * DAY_S };

/** Functions that return each metric's value at a given number of seconds in the past. */
const HISTORY: Readonly<Record<string, (agoS: number) => number>> = {
  load_one: (agoS) => 1 + Math.floor(agoS / (30 * DAY_S)),
  load_fifteen: () => 2,
  cpu_num: () => 4,
  cpu_idle: () => 50,
  part_max_used: (agoS) => (agoS < DISK_FULL_PERIOD.fromS && agoS > DISK_FULL_PERIOD.toS ? 99.5 : 60),
};

/** System calls that could change or create a file. */
const WRITE_SYSCALLS = [
  "open",
  "openat",
  "creat",
  "truncate",
  "rename",
  "renameat",
  "renameat2",
  "link",
  "linkat",
  "symlink",
];
const OTHER_WRITE_SYSCALLS = [
  "symlinkat",
  "unlink",
  "unlinkat",
  "mkdir",
  "mkdirat",
  "chmod",
  "fchmodat",
  "chown",
  "utimensat",
];

describeWithPeers("Grate next to a Ganglia", ["gmond", "gmetad", "rrdtool", "strace", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-adopt-"));
  const rrds = join(folder, "rrds");
  const configuration = join(folder, "grate.yaml");
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  let rig: Rig;
  const running: RunningProcess[] = [];
  const state = join(folder, "state");
  let grate: RunningProcess;
  let host: string;

  function startGmetad(): RunningProcess {
    const lines = [
      'data_source "khab" 15 10.77.0.11:8649',
      'gridname "Physics"',
      "setuid off",
      `rrd_rootdir "${rrds}"`,
      `RRAs ${RRAS.map((rra) => `"${rra}"`).join(" ")}`,
    ];
    writeFileSync(join(folder, "gmetad.conf"), `${lines.join("\n")}\n`);
    const args = ["-c", join(folder, "gmetad.conf"), "-d", "1"];
    return startProcess(findProgram("gmetad") ?? "gmetad", args, { namespace: rig.bridge });
  }

  /**
   * Returns the commands that create a gmetad RRD file with a year of data. The values are sparse, so the file uses a
   * long heartbeat while it is being filled.
   */
  function createRrdCommands(metric: string, valueAt: (agoS: number) => number): string[] {
    const path = join(rrds, "khab", host, `${metric}.rrd`);
    const startS = nowS - YEAR_S;
    const values = Array.from({ length: YEAR_S / ROW_S - 1 }, (_, i) => {
      const timeS = startS + (i + 1) * ROW_S;
      return `${timeS}:${valueAt(nowS - timeS)}`;
    });
    const commands = [`create ${path} --start ${startS} --step 15 DS:sum:GAUGE:${2 * ROW_S}:U:U ${RRAS.join(" ")}`];
    for (let i = 0; i < values.length; i += VALUES_MAX) {
      commands.push(`update ${path} ${values.slice(i, i + VALUES_MAX).join(" ")}`);
    }
    return [...commands, `tune ${path} --heartbeat sum:120`];
  }

  beforeAll(async () => {
    rig = makeRig(1);
    const [place] = rig.hosts;
    if (place === undefined) throw new Error("no host");
    running.push(startGmond(place.namespace, writeGmondConfig(folder, "khab")));
    host = await eventually("gmond's host", async () => {
      const name = /<HOST NAME="([^"]+)"/.exec(await sendRequestIn(rig.bridge, place.address, 8649))?.[1];
      if (name === undefined) throw new Error("no host yet");
      return name;
    });
    // As on a real server, the files with the longest history are created first. Grate uses them to find where history
    // begins.
    mkdirSync(join(rrds, "khab", host), { recursive: true });
    const commands = Object.entries(HISTORY).flatMap(([metric, valueAt]) => createRrdCommands(metric, valueAt));
    const { stdout } = spawnSync("rrdtool", ["-"], {
      input: `${commands.join("\n")}\n`,
      encoding: "utf8",
      maxBuffer: 2 ** 26,
    });
    expect(stdout).not.toMatch(/^ERROR/m);
    running.push(startGmetad());
    await eventually("gmetad's own files", () => {
      expect(readdirSync(join(rrds, "khab", host))).toContain("load_five.rrd");
    });
  });

  afterAll(async () => {
    for (const child of running.reverse()) await child.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("parses every line of Debian's default configuration files", () => {
    expect(parseGmetadConf(readFileSync("/etc/ganglia/gmetad.conf", "utf8")).invalidLines).toEqual([]);
    const gmond = parseGmondConf(readFileSync("/etc/ganglia/gmond.conf", "utf8"));
    expect([gmond.invalidLines, gmond.includes]).toEqual([[], ["/etc/ganglia/conf.d/*.conf"]]);
  });

  test("grate adopt reports its findings and modifies only its output file", async () => {
    const trace = join(folder, "trace");
    const entry = process.env["GRATE_ENTRY_POINT"] ?? join(import.meta.dirname, "../../dist/cli/grate.js");
    const adopt = [entry, "adopt", "--gmetad", join(folder, "gmetad.conf"), "-o", configuration];
    const calls = `trace=${[...WRITE_SYSCALLS, ...OTHER_WRITE_SYSCALLS].join(",")}`;
    const run = await runProcess("strace", ["-f", "-o", trace, "-e", calls, process.execPath, ...adopt], {
      namespace: rig.bridge,
    });
    expect([run.code, run.stderr]).toEqual([0, ""]);
    expect(run.stdout).toMatch(/^1 cluster, 1 host, 12 months of history\n/);
    expect(readFileSync(configuration, "utf8")).toMatch(/^ {4}expected: "\S+"$/m);
    const lines = readFileSync(trace, "utf8").split("\n");
    expect(lines.some((line) => line.includes(".rrd"))).toBe(true);
    const writeCalls = lines.filter((line) => /\w+\(/.test(line) && !/O_RDONLY|^\d+ +<\.\.\./.test(line));
    expect(writeCalls.length).toBeGreaterThan(0);
    expect(writeCalls.filter((line) => !line.includes(configuration))).toEqual([]);
    expect(readdirSync(folder).filter((name) => name.startsWith("grate"))).toEqual(["grate.yaml"]);
  });

  test("grate start shows a year of history while gmetad keeps running", async () => {
    grate = startGrate(["start", "-c", configuration, "--state", state], { namespace: rig.bridge });
    running.push(grate);
    const query = encodeURIComponent(`load_one{host="${host}"}`);
    const url = `http://127.0.0.1:8660/api/v1/chart?query=${query}&from=-360d&step=1d`;
    const values = await eventually("a year of load", async () => {
      const { status, body } = await get(rig.bridge, url);
      expect(status).toBe(200);
      const [series] = (JSON.parse(body) as ChartResponse).results[0]?.series ?? [];
      const knownValues = (series?.values ?? []).filter((value) => value !== null);
      expect(knownValues.length).toBeGreaterThan(350);
      return knownValues;
    });
    expect([values[5], values[170]]).toEqual([355, 190].map((days) => HISTORY["load_one"]?.(days * DAY_S)));
    // gmetad still responds on its port and updates its files.
    expect(await sendRequestIn(rig.bridge, "127.0.0.1", 8651)).toContain('<GRID NAME="Physics"');
    expect(await sendRequestIn(rig.bridge, "127.0.0.1", 8661)).toContain('<GRID NAME="Physics"');
    const readLastUpdate = async () =>
      Number((await runProcess("rrdtool", ["last", join(rrds, "khab", host, "load_one.rrd")])).stdout);
    const beforeS = await readLastUpdate();
    await eventually("gmetad's next update", async () => expect(await readLastUpdate()).toBeGreaterThan(beforeS));
  });

  test("grate replay shows the alerts that the trigger pack would have raised last month", async () => {
    const { code, stdout, stderr } = await runGrate(["replay", configuration, "--from", "-30d", "--json"], {
      namespace: rig.bridge,
    });
    expect([code, stderr.replaceAll(/^\d+ %: .*\n/gm, "")]).toEqual([0, ""]);
    const { incidents } = JSON.parse(stdout) as { incidents: { trigger: string; from: string; to: string }[] };
    const full = incidents.filter(({ trigger }) => trigger === "node-disk-full");
    expect(full).toHaveLength(1);
    const toDaysAgo = (time = "") => Math.round((nowS - Date.parse(time) / 1_000) / DAY_S);
    expect([toDaysAgo(full[0]?.from), toDaysAgo(full[0]?.to)]).toEqual([10, 8]);
  });

  test("reports scheduler nodes without a monitored host before and after a configuration reload", async () => {
    const nodes = join(folder, "nodes.yaml");
    writeFileSync(nodes, `nodes: [{ name: "${host}" }, n98, n99]\n`);
    const source = `  - { name: batch, type: scheduler, scheduler: file, file: ${JSON.stringify(nodes)}, every: 5s }`;
    const text = readFileSync(configuration, "utf8").replace(/^sources:$/m, `sources:\n${source}`);
    writeFileSync(configuration, text);
    const expected = "2 nodes of batch match no host in Ganglia: n[98-99]\n";
    const check = await runGrate(["check", "--live", configuration], { namespace: rig.bridge });
    expect([check.code, check.stdout]).toEqual([0, expect.stringContaining(expected)]);
    // The `ip` command replaces itself with grate via exec, so the signal reaches grate directly.
    grate.child.kill("SIGHUP");
    await eventually("the doctor sees it", async () => {
      const doctor = await runGrate(["doctor", "--state", state], { namespace: rig.bridge });
      expect([doctor.code, doctor.stdout]).toEqual([1, expect.stringContaining(expected)]);
    });
    // The viewer uses the token from the state directory and reports the same disagreements.
    const { body } = await get(rig.bridge, "http://127.0.0.1:8660/api/v1/disagreements");
    expect(JSON.parse(body)).toEqual({
      disagreements: [{ kind: "unknown-to-ganglia", source: "batch", hosts: ["n98", "n99"] }],
    });
  });
});
