/**
 * gmetad writes a directory of RRD files while we read it, then we write it, and then gmetad again. Our history includes
 * gmetad's data from the first minute, and reading changes none of its files. Neither hosts nor summaries have a gap at the
 * transitions, no program finds an invalid file, and rrdtool can read what we wrote.
 *
 * TAKEOVER_S=300   how long each of the three writes, with gmetad's own step and archives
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
import { gmetric, gmondConfig, startGmond } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { samples } from "../support/rig/history.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, runProcess, startProcess } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";

const PHASE_S = Number(process.env["TAKEOVER_S"] ?? 10);
const isLong = PHASE_S >= 60;
/** A transition between writers that takes longer than eight steps leaves a gap; on a busy machine it takes half a minute. */
const STEP_S = isLong ? 15 : 6;
/** What the graphs of ganglia-web need for every host, cluster and grid. */
const NEEDED_BY_WEB = [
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
/** How much of gmetad's history is compared. */
const BESIDE_S = 30 * STEP_S;
/** Sent every second, because gmond's own metrics are too rare to have an earlier sample within the first minute. */
const BEAT = "beat";
/** Minimum number of rows in a file that was written from beginning to end. */
const ROWS_MIN = Math.floor((isLong ? 3 * PHASE_S : 45) / STEP_S);

describeWithPeers(
  "RRD files written by gmetad, by Grate, and by gmetad again",
  ["gmond", "gmetad", "rrdtool", "ip"],
  () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-takeover-"));
    const rrds = join(folder, "rrds");
    let rig: Rig;
    let gmond: Running;
    let beating: NodeJS.Timeout | undefined;
    let host: string;

    const file = (metric: string) => join(rrds, "khab", host, `${metric}.rrd`);
    /** Reads a copy: rrdtool locks the file that it reads, and a gmetad then fails to update it. */
    const rrdtool = async (command: string, path: string, ...options: string[]) => {
      const copy = join(folder, "copy.rrd");
      copyFileSync(path, copy);
      const run = await runProcess("rrdtool", [command, copy, ...options]);
      if (run.code !== 0) throw new Error(`rrdtool ${command} ${path}: ${run.stderr}`);
      return run.stdout;
    };
    const lastUpdateS = async (metric: string) => Number(await rrdtool("last", file(metric)));
    const passes = (metric: string, timeS: number) =>
      eventually(`an update of ${metric} after ${timeS}`, async () =>
        expect(await lastUpdateS(metric)).toBeGreaterThan(timeS),
      );

    /** One process for all commands, of which none may fail; the answers in their order. */
    function rrdtoolEach(commands: readonly string[]): string[] {
      const input = commands.map((command) => `${command}\n`).join("");
      const { stdout } = spawnSync("rrdtool", ["-"], { input, encoding: "utf8", maxBuffer: 2 ** 26 });
      expect(stdout).not.toMatch(/^ERROR/m);
      const answers = stdout.split(/^OK .*\n/m).slice(0, -1);
      expect(answers.length).toBe(commands.length);
      return answers;
    }

    const fetchOptions = (stepS: number, fromS: number, endS: number) =>
      ["AVERAGE", "-r", stepS, "-s", fromS + stepS, "-e", endS - 1].map(String);
    const rowsOf = (fetched: string, endS: number) =>
      fetched.split("\n").filter((line) => /^\d+: /.test(line) && Number.parseInt(line, 10) <= endS);

    /** The rows of the finest archive since then. */
    async function rowsSince(path: string, stepS: number, fromS: number): Promise<string[]> {
      const endS = Number(await rrdtool("last", path));
      return rowsOf(await rrdtool("fetch", path, ...fetchOptions(stepS, fromS, endS)), endS);
    }

    async function expectNoHole(path: string, stepS: number, fromS: number, rowsMin: number): Promise<void> {
      const rows = await rowsSince(path, stepS, fromS);
      expect(rows.length, path).toBeGreaterThanOrEqual(rowsMin);
      expect(
        rows.filter((row) => row.includes("nan")),
        `${path} has no gap`,
      ).toEqual([]);
    }

    /** gmond sends some metrics only minutes after its start, so their files begin later. */
    function expectNoHoleSinceTheyBegan(paths: readonly string[], stepS: number, fromS: number): void {
      rrdtoolEach(paths.map((path) => `info ${path}`));
      const endsS = rrdtoolEach(paths.map((path) => `last ${path}`)).map(Number);
      const fetched = rrdtoolEach(
        paths.map((path, i) => `fetch ${path} ${fetchOptions(stepS, fromS, endsS[i] ?? 0).join(" ")}`),
      );
      for (const [i, path] of paths.entries()) {
        const rows = rowsOf(fetched[i] ?? "", endsS[i] ?? 0);
        const first = rows.findIndex((row) => !row.includes("nan"));
        expect(
          rows.slice(Math.max(0, first)).filter((row) => row.includes("nan")),
          `${path} has no gap since its first row`,
        ).toEqual([]);
      }
    }

    function startGmetad(): Running {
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

    function startCollector(name: string, rrd: string, spillEvery: string): Running {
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

    /** Before its own start, a collector in read mode must have the same values of a constantly changing metric as rrdtool. */
    async function expectReadBeside(metric = BEAT): Promise<void> {
      const startedS = Math.floor(systemClock.nowMs() / 1_000);
      const collector = startCollector(`beside-${startedS}`, "mode: read", "10s");
      const line = `grate:2/history?cluster=khab&host=${encodeURIComponent(host)}&metric=${metric}&from=-${BESIDE_S}s`;
      await eventually(`gmetad's history of ${metric}`, async () => {
        const answered = samples(await ask(rig.bridge, "127.0.0.1", 8662, line));
        const before = answered.filter(([timeMs]) => timeMs < startedS * 1_000 - 2 * STEP_S * 1_000);
        expect(before.length).toBeGreaterThan(2);
        expect(answered.at(-1)?.[0]).toBeGreaterThanOrEqual(startedS * 1_000);
        const rows = await rowsSince(file(metric), STEP_S, startedS - BESIDE_S);
        const values = new Map(rows.map((row) => row.split(/:? +/).map(Number) as [number, number]));
        for (const [timeMs, value] of before)
          expect(value, `at ${timeMs}`).toBeCloseTo(values.get(timeMs / 1_000) ?? Number.NaN, 6);
      });
      await collector.end();
      expect(collector.stderr()).not.toMatch(/cannot|is not kept|another program/);
    }

    /** A collector in write mode must report that gmetad is writing, and leave the files alone. */
    async function expectRejectedBeside(): Promise<void> {
      const writing = `step: ${STEP_S}s, rras: ${JSON.stringify(RRAS)}`;
      const collector = startCollector("rejected", writing, "10s");
      await eventually("the reason", () =>
        expect(collector.stderr()).toMatch(
          /process \d+ also writes there, it is the gmetad whose rrd_rootdir this is; stop it/,
        ),
      );
      await eventually("a spill that waits", () =>
        expect(collector.stderr()).toMatch(/rrd cannot accept samples, and will receive them later/),
      );
      await collector.end();
      expect(readdirSync(rrds)).not.toContain(".grate-coverage.json");
    }

    /** Contents of all files in the directory, by path. */
    function contents(): Map<string, string> {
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
      gmond = startGmond(place.namespace, gmondConfig(folder, "khab"));
      mkdirSync(rrds);
      let beat = 0;
      const send = () =>
        gmetric(place.namespace, join(folder, "gmond.conf"), { name: BEAT, value: String(++beat % 50), type: "float" });
      await eventually("gmond hears of the beat", send);
      beating = setInterval(() => void send().catch(() => {}), 1_000);
      await eventually("gmond's metrics", async () =>
        expect(await ask(rig.bridge, place.address, 8649)).toContain('NAME="load_one"'),
      );
      host = /<HOST NAME="([^"]+)"/.exec(await ask(rig.bridge, place.address, 8649))?.[1] ?? "";
    });

    afterAll(async () => {
      clearInterval(beating);
      await gmond?.end();
      rig?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test("no gap and no fault", { timeout: (300 + 4 * PHASE_S) * 1_000 }, async () => {
      const first = startGmetad();
      await eventually("gmetad's files", async () => expect(await lastUpdateS("load_one")).toBeGreaterThan(0));
      const startS = await lastUpdateS("load_one");
      await passes("load_one", startS + PHASE_S);
      const rejected = await runGrate(["rrd", "takeover", rrds]);
      expect([rejected.code, rejected.stderr]).toEqual([
        1,
        expect.stringContaining("it is the gmetad whose rrd_rootdir"),
      ]);
      await expectRejectedBeside();
      // The comparison needs three rows that are two steps old.
      await passes(BEAT, startS + 7 * STEP_S);
      await expectReadBeside();
      await first.end();
      const accepted = await runGrate(["rrd", "takeover", rrds, "--wait", isLong ? "30" : "3"]);
      expect([accepted.code, accepted.stdout]).toEqual([0, expect.stringContaining("the directory can be taken over")]);
      const takenOverS = await lastUpdateS("load_one");

      const writing = `step: ${STEP_S}s, rras: ${JSON.stringify(RRAS)}`;
      const collector = startCollector("writing", writing, isLong ? "60s" : "10s");
      await passes("load_one", takenOverS + 1.4 * PHASE_S);
      await collector.end();
      const givenBackS = await lastUpdateS("load_one");
      const newestSumS = Number(await rrdtool("last", join(rrds, "khab/__SummaryInfo__/load_one.rrd")));
      // The stop has written values for the current second, and gmetad complains about a second value for the same time.
      await eventually("the next second", async () =>
        expect(Number((await runProcess("date", ["+%s"])).stdout)).toBeGreaterThan(newestSumS + 1),
      );

      const second = startGmetad();
      await passes("load_one", givenBackS + PHASE_S);
      await second.end();
      // Only at the end, because every second between two writers adds to the gap.
      const left = contents();
      expect(left.size).toBeGreaterThan(25);
      await expectReadBeside();
      expect(contents()).toEqual(left);

      for (const metric of ["load_one", "cpu_num", "mem_free"]) {
        await expectNoHole(file(metric), STEP_S, startS, ROWS_MIN);
        await expectNoHole(join(rrds, "khab/__SummaryInfo__", `${metric}.rrd`), STEP_S, startS, ROWS_MIN);
      }
      // Summaries of the whole grid have gmetad's own step.
      await expectNoHole(join(rrds, "__SummaryInfo__/load_one.rrd"), 15, startS, isLong ? ROWS_MIN : 1);
      const used = await rrdtool("lastupdate", join(rrds, "khab/__SummaryInfo__/cpu_num.rrd"));
      expect(used).toMatch(/sum\s+num/);
      for (const folder of [join("khab", host), "khab/__SummaryInfo__", "__SummaryInfo__"]) {
        const names = readdirSync(join(rrds, folder));
        for (const metric of NEEDED_BY_WEB) expect(names, folder).toContain(`${metric}.rrd`);
        const paths = names.map((name) => join(rrds, folder, name));
        expectNoHoleSinceTheyBegan(paths, folder === "__SummaryInfo__" ? 15 : STEP_S, startS);
      }
      for (const output of [first, second].map((gmetad) => gmetad.stdout() + gmetad.stderr())) {
        expect(output).not.toMatch(/illegal attempt|RRD_update|ERROR|not an RRD file|could not lock/);
      }
      expect(collector.stderr()).not.toMatch(/is not kept|another program/);
      expect(readdirSync(join(rrds, "khab", host)).length).toBeGreaterThan(25);
    });
  },
);
