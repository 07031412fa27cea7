/**
 * Tests handing a directory of RRD files from gmetad to Grate and back. First gmetad writes while Grate reads, then
 * Grate writes, and then gmetad writes again. Grate's history must include gmetad's data from the first minute, and
 * reading must not modify any files. Hosts and summaries must have no gaps at the handovers, and all files must remain
 * valid and readable by rrdtool.
 *
 * TAKEOVER_S=300 sets the length of each phase in seconds, and uses gmetad's default step and archives.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { runGmetric, startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { parseHistorySamples } from "../support/rig/history.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const PHASE_S = Number(process.env["TAKEOVER_S"] ?? 10);
const isLong = PHASE_S >= 60;
/**
 * RRD step. A handover between writers leaves a gap if it takes more than eight steps, and on a busy machine it takes
 * half a minute.
 */
const STEP_S = isLong ? 15 : 6;
/** The metrics that ganglia-web's graphs need for every host, cluster and grid. */
const GANGLIA_WEB_METRICS = [
  "load_one",
  "load_five",
  "load_fifteen",
  "proc_run",
  "cpu_num",
  "cpu_user",
  "cpu_nice",
  "cpu_system",
  "cpu_wio",
  "cpu_idle",
  "mem_total",
  "mem_free",
  "mem_cached",
  "mem_buffers",
  "mem_shared",
  "swap_total",
  "swap_free",
  "bytes_in",
  "bytes_out",
  "pkts_in",
  "pkts_out",
];
const RRAS = isLong
  ? ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"]
  : ["RRA:AVERAGE:0.5:1:400", "RRA:AVERAGE:0.5:10:100"];
/** Length of the gmetad history that is compared. */
const COMPARISON_PERIOD_S = 30 * STEP_S;
/**
 * A metric that is sent every second. gmond's own metrics are too infrequent to have an earlier sample within the first
 * minute.
 */
const PER_SECOND_METRIC = "beat";
/** Minimum number of rows in a file that was updated throughout the test. */
const ROWS_MIN = Math.floor((isLong ? 3 * PHASE_S : 45) / STEP_S);

describeWithPeers(
  "RRD files written by gmetad, by Grate, and by gmetad again",
  ["gmond", "gmetad", "rrdtool", "ip"],
  () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-takeover-"));
    const rrds = join(folder, "rrds");
    let rig: Rig;
    let gmond: RunningProcess;
    let beatTimer: NodeJS.Timeout | undefined;
    let host: string;

    const getRrdPath = (metric: string) => join(rrds, "khab", host, `${metric}.rrd`);
    /**
     * Runs rrdtool on a copy of the file. rrdtool locks files while reading, which would make gmetad's updates fail.
     */
    const rrdtool = async (command: string, path: string, ...options: string[]) => {
      const copy = join(folder, "copy.rrd");
      copyFileSync(path, copy);
      const run = await runProcess("rrdtool", [command, copy, ...options]);
      if (run.code !== 0) throw new Error(`rrdtool ${command} ${path}: ${run.stderr}`);
      return run.stdout;
    };
    const readLastUpdateS = async (metric: string) => Number(await rrdtool("last", getRrdPath(metric)));
    const waitForUpdate = (metric: string, timeS: number) =>
      eventually(`an update of ${metric} after ${timeS}`, async () =>
        expect(await readLastUpdateS(metric)).toBeGreaterThan(timeS),
      );

    /** Runs all commands in one rrdtool process, and returns their outputs in order. Every command must succeed. */
    function runRrdtoolCommands(commands: readonly string[]): string[] {
      const input = commands.map((command) => `${command}\n`).join("");
      const { stdout } = spawnSync("rrdtool", ["-"], { input, encoding: "utf8", maxBuffer: 2 ** 26 });
      expect(stdout).not.toMatch(/^ERROR/m);
      const outputs = stdout.split(/^OK .*\n/m).slice(0, -1);
      expect(outputs.length).toBe(commands.length);
      return outputs;
    }

    const fetchOptions = (stepS: number, fromS: number, endS: number) =>
      ["AVERAGE", "-r", stepS, "-s", fromS + stepS, "-e", endS - 1].map(String);
    const parseRows = (fetched: string, endS: number) =>
      fetched.split("\n").filter((line) => /^\d+: /.test(line) && Number.parseInt(line, 10) <= endS);

    /** Returns the rows of the finest archive since `fromS`. */
    async function fetchRowsSince(path: string, stepS: number, fromS: number): Promise<string[]> {
      const endS = Number(await rrdtool("last", path));
      return parseRows(await rrdtool("fetch", path, ...fetchOptions(stepS, fromS, endS)), endS);
    }

    async function expectNoGap(path: string, stepS: number, fromS: number, rowsMin: number): Promise<void> {
      const rows = await fetchRowsSince(path, stepS, fromS);
      expect(rows.length, path).toBeGreaterThanOrEqual(rowsMin);
      expect(
        rows.filter((row) => row.includes("nan")),
        `${path} has no gap`,
      ).toEqual([]);
    }

    /**
     * Checks each file for gaps since it was created, because gmond does not send some metrics until minutes after it
     * starts.
     */
    function expectNoGapSinceCreation(paths: readonly string[], stepS: number, fromS: number): void {
      runRrdtoolCommands(paths.map((path) => `info ${path}`));
      const endsS = runRrdtoolCommands(paths.map((path) => `last ${path}`)).map(Number);
      const fetched = runRrdtoolCommands(
        paths.map((path, i) => `fetch ${path} ${fetchOptions(stepS, fromS, endsS[i] ?? 0).join(" ")}`),
      );
      for (const [i, path] of paths.entries()) {
        const rows = parseRows(fetched[i] ?? "", endsS[i] ?? 0);
        const first = rows.findIndex((row) => !row.includes("nan"));
        expect(
          rows.slice(Math.max(0, first)).filter((row) => row.includes("nan")),
          `${path} has no gap since its first row`,
        ).toEqual([]);
      }
    }

    function startGmetad(): RunningProcess {
      const lines = [
        `data_source "khab" ${STEP_S} 10.77.0.11:8649`,
        'gridname "rig"',
        "setuid off",
        "all_trusted on",
        `rrd_rootdir "${rrds}"`,
        `RRAs ${RRAS.map((rra) => `"${rra}"`).join(" ")}`,
      ];
      writeFileSync(join(folder, "gmetad.conf"), `${lines.join("\n")}\n`);
      return startProcess(findProgram("gmetad") ?? "gmetad", ["-c", join(folder, "gmetad.conf"), "-d", "1"], {
        namespace: rig.bridge,
      });
    }

    function startCollector(name: string, rrd: string, spillEvery: string): RunningProcess {
      const config = `
sources:
  - { name: khab, type: ganglia-xml, address: ["10.77.0.11:8649"], every: ${STEP_S}s }
spill-every: ${spillEvery}
storage:
  rrd: { dir: ${JSON.stringify(rrds)}, ${rrd} }
`;
      const args = ["collector", "-c", writeConfig(folder, config, `${name}.yaml`), "--state", join(folder, name)];
      return startGrate(args, { namespace: rig.bridge });
    }

    /**
     * Checks that a collector in read mode returns the same values as rrdtool for a constantly changing metric,
     * including values from before the collector started.
     */
    async function expectReadModeMatches(metric = PER_SECOND_METRIC): Promise<void> {
      const startedS = Math.floor(systemClock.nowMs() / 1_000);
      const collector = startCollector(`beside-${startedS}`, "mode: read", "10s");
      const line = `grate:2/history?cluster=khab&host=${encodeURIComponent(host)}&metric=${metric}&from=-${COMPARISON_PERIOD_S}s`;
      await eventually(`gmetad's history of ${metric}`, async () => {
        const served = parseHistorySamples(await sendRequestIn(rig.bridge, "127.0.0.1", 8662, line));
        const before = served.filter(([timeMs]) => timeMs < startedS * 1_000 - 2 * STEP_S * 1_000);
        expect(before.length).toBeGreaterThan(2);
        expect(served.at(-1)?.[0]).toBeGreaterThanOrEqual(startedS * 1_000);
        const rows = await fetchRowsSince(getRrdPath(metric), STEP_S, startedS - COMPARISON_PERIOD_S);
        const values = new Map(rows.map((row) => row.split(/:? +/).map(Number) as [number, number]));
        for (const [timeMs, value] of before)
          expect(value, `at ${timeMs}`).toBeCloseTo(values.get(timeMs / 1_000) ?? Number.NaN, 6);
      });
      await collector.stop();
      expect(collector.stderr()).not.toMatch(/cannot|is not accepting|is not kept|another program/);
    }

    /** Checks that a collector in write mode reports that gmetad is writing and does not modify the files. */
    async function expectWriteModeRejected(): Promise<void> {
      const writing = `step: ${STEP_S}s, rras: ${JSON.stringify(RRAS)}`;
      const collector = startCollector("rejected", writing, "10s");
      await eventually("the reason", () =>
        expect(collector.stderr()).toMatch(
          /process \d+ is also writing to that directory \(it is the gmetad that uses this directory as its rrd_rootdir\); stop that process/,
        ),
      );
      await eventually("a spill that waits", () =>
        expect(collector.stderr()).toMatch(/rrd is not accepting samples, will retry/),
      );
      await collector.stop();
      expect(readdirSync(rrds)).not.toContain(".grate-coverage.json");
    }

    /** Returns the contents of all files in the directory, by path. */
    function readContents(): Map<string, string> {
      const names = readdirSync(rrds, { recursive: true, encoding: "utf8" }).filter((name) => name.includes("."));
      return new Map(
        names
          .filter((name) => statSync(join(rrds, name)).isFile())
          .map((name) => [
            name,
            createHash("sha256")
              .update(readFileSync(join(rrds, name)))
              .digest("hex"),
          ]),
      );
    }

    beforeAll(async () => {
      rig = makeRig(1);
      const [place] = rig.hosts;
      if (place === undefined) throw new Error("no host");
      gmond = startGmond(place.namespace, writeGmondConfig(folder, "khab"));
      mkdirSync(rrds);
      let counter = 0;
      const send = () =>
        runGmetric(place.namespace, join(folder, "gmond.conf"), {
          name: PER_SECOND_METRIC,
          value: String(++counter % 50),
          type: "float",
        });
      await eventually("gmond receives the beat", send);
      beatTimer = setInterval(() => void send().catch(() => {}), 1_000);
      await eventually("gmond's metrics", async () =>
        expect(await sendRequestIn(rig.bridge, place.address, 8649)).toContain('NAME="load_one"'),
      );
      host = /<HOST NAME="([^"]+)"/.exec(await sendRequestIn(rig.bridge, place.address, 8649))?.[1] ?? "";
    });

    afterAll(async () => {
      clearInterval(beatTimer);
      await gmond?.stop();
      rig?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test("takes over the RRD files from gmetad and hands them back without gaps or errors", {
      timeout: (300 + 4 * PHASE_S) * 1_000,
    }, async () => {
      const first = startGmetad();
      await eventually("gmetad's files", async () => expect(await readLastUpdateS("load_one")).toBeGreaterThan(0));
      const startS = await readLastUpdateS("load_one");
      await waitForUpdate("load_one", startS + PHASE_S);
      const rejected = await runGrate(["rrd", "takeover", rrds]);
      expect([rejected.code, rejected.stderr]).toEqual([
        1,
        expect.stringContaining("it is the gmetad that uses this directory as its rrd_rootdir"),
      ]);
      await expectWriteModeRejected();
      // The comparison needs three rows that are two steps old.
      await waitForUpdate(PER_SECOND_METRIC, startS + 7 * STEP_S);
      await expectReadModeMatches();
      await first.stop();
      const accepted = await runGrate(["rrd", "takeover", rrds, "--wait", isLong ? "30" : "3"]);
      expect([accepted.code, accepted.stdout]).toEqual([0, expect.stringContaining("the directory can be taken over")]);
      const takenOverS = await readLastUpdateS("load_one");

      const writing = `step: ${STEP_S}s, rras: ${JSON.stringify(RRAS)}`;
      const collector = startCollector("writing", writing, isLong ? "60s" : "10s");
      await waitForUpdate("load_one", takenOverS + 1.4 * PHASE_S);
      await collector.stop();
      const handedBackS = await readLastUpdateS("load_one");
      const newestSumS = Number(await rrdtool("last", join(rrds, "khab/__SummaryInfo__/load_one.rrd")));
      // Wait for the next second. The collector wrote values for the current second on shutdown, and gmetad rejects a
      // duplicate timestamp.
      await eventually("the next second", async () =>
        expect(Number((await runProcess("date", ["+%s"])).stdout)).toBeGreaterThan(newestSumS + 1),
      );

      const second = startGmetad();
      await waitForUpdate("load_one", handedBackS + PHASE_S);
      await second.stop();
      // Check this only at the end, because every second of delay between two writers widens the gap.
      const finalContents = readContents();
      expect(finalContents.size).toBeGreaterThan(25);
      await expectReadModeMatches();
      expect(readContents()).toEqual(finalContents);

      for (const metric of ["load_one", "cpu_num", "mem_free"]) {
        await expectNoGap(getRrdPath(metric), STEP_S, startS, ROWS_MIN);
        await expectNoGap(join(rrds, "khab/__SummaryInfo__", `${metric}.rrd`), STEP_S, startS, ROWS_MIN);
      }
      // Grid-wide summaries use gmetad's own step.
      await expectNoGap(join(rrds, "__SummaryInfo__/load_one.rrd"), 15, startS, isLong ? ROWS_MIN : 1);
      const used = await rrdtool("lastupdate", join(rrds, "khab/__SummaryInfo__/cpu_num.rrd"));
      expect(used).toMatch(/sum\s+num/);
      for (const folder of [join("khab", host), "khab/__SummaryInfo__", "__SummaryInfo__"]) {
        const names = readdirSync(join(rrds, folder));
        for (const metric of GANGLIA_WEB_METRICS) expect(names, folder).toContain(`${metric}.rrd`);
        const paths = names.map((name) => join(rrds, folder, name));
        expectNoGapSinceCreation(paths, folder === "__SummaryInfo__" ? 15 : STEP_S, startS);
      }
      for (const output of [first, second].map((gmetad) => gmetad.stdout() + gmetad.stderr())) {
        expect(output).not.toMatch(/illegal attempt|RRD_update|ERROR|not an RRD file|could not lock/);
      }
      expect(collector.stderr()).not.toMatch(/is not kept|another program/);
      expect(readdirSync(join(rrds, "khab", host)).length).toBeGreaterThan(25);
    });
  },
);
