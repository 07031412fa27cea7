/**
 * Tests that ganglia-web shows the same data from our RRD files as from gmetad's. A gmetad and a collector with
 * `storage.rrd.every: 1m` poll the same gmonds, write to separate directories, and are restarted at the same moment. In
 * every file, our newest point must be at most 75 s (one minute plus one poll) older than gmetad's, and we must have
 * every row that gmetad has. Prints the resource usage of both programs.
 *
 * - MINUTES=10: total duration, with the restart halfway through
 * - HOSTS=100: emulated hosts in addition to the three real hosts, for measuring resource usage
 * - GANGLIA_WEB=DIR: a ganglia-web installation whose graph.php is also queried; requires PHP
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { type BenchDisk, makeDisk } from "../bench/collector/disk.js";
import { RRD_BYTES_PER_HOST } from "../bench/collector/peers.js";
import { startEmulator } from "../bench/emulator/start.js";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";
import { readProcessUsage } from "../support/rig/usage.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);
const HOSTS = Number(process.env["HOSTS"] ?? 100);
const GANGLIA_WEB = process.env["GANGLIA_WEB"] ?? "/usr/share/ganglia-webfrontend";
const STEP_S = 15;
const LAG_S_MAX = 75;
const CHECK_INTERVAL_MS = 3_000;
/** Minimum number of files: five hosts and three summaries, each with more than 30 metrics. */
const FILES_MIN = 240;
const NAMES = ["gmetad", "grate"] as const;
type Name = (typeof NAMES)[number];
/** The graphs to compare: an emulated host, a cluster sum and a report. */
const GRAPHS = ["c=emulated&h=node00001&m=load_one", "c=khab&m=load_one", "c=emulated&g=load_report"];
const WEB_PORTS: Readonly<Record<Name, number>> = { gmetad: 24_101, grate: 24_102 };

/** The Unix times, in seconds, of a file's known rows, in ascending order. */
type Rows = readonly number[];

describeWithPeers("ganglia-web with our files and with gmetad's", ["gmond", "gmetad", "rrdtool", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-ganglia-web-"));
  const running: RunningProcess[] = [];
  const current = new Map<Name, RunningProcess>();
  const disks = new Map<Name, BenchDisk>();
  const hasWeb = findProgram("php") !== undefined && existsSync(join(GANGLIA_WEB, "graph.php"));
  let rig: Rig;

  const getRrdDirectory = (name: Name) => join(folder, name, "rrds");

  function start(name: Name): void {
    const started =
      name === "gmetad"
        ? startProcess(findProgram("gmetad") ?? "gmetad", ["-c", join(folder, "gmetad.conf"), "-d", "1"], {
            namespace: rig.bridge,
          })
        : startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "grate")], {
            namespace: rig.bridge,
          });
    running.push(started);
    current.set(name, started);
  }

  const stop = (name: Name) => current.get(name)?.stop();

  async function readUsage(name: Name) {
    const { cpuMs, rssBytes } = readProcessUsage(current.get(name)?.child.pid as number);
    // Read the disk's counters, because the kernel charges a process for a whole page cache folio even if only a few
    // bytes have changed.
    const disk = await disks.get(name)?.written();
    return { cpuMs, rssBytes, writtenBytes: disk?.bytes ?? Number.NaN, atMs: performance.now() };
  }

  /** Lists the files for the real hosts, two of the emulated hosts and all summaries. */
  function listFiles(): string[] {
    return readdirSync(getRrdDirectory("gmetad"), { recursive: true, encoding: "utf8" }).filter(
      (path) => path.endsWith(".rrd") && (!path.startsWith("emulated/node") || /^emulated\/node0000[12]\//.test(path)),
    );
  }

  async function readFileRows(name: Name, paths: readonly string[], fromS: number): Promise<Map<string, Rows>> {
    const existing = paths.filter((path) => existsSync(join(getRrdDirectory(name), path)));
    const toS = Math.floor(systemClock.nowMs() / 1_000);
    const formatFetchCommand = (path: string) =>
      `fetch "${join(getRrdDirectory(name), path)}" AVERAGE -r ${STEP_S} -s ${fromS} -e ${toS}\n`;
    const input = existing.map(formatFetchCommand).join("");
    // A file is locked while it is being written, so retry.
    const stdout = await eventually("files that can be read", () => {
      const run = spawnSync("rrdtool", ["-"], { input, encoding: "utf8", maxBuffer: 2 ** 28 });
      expect(run.stdout.match(/^ERROR.*/gm) ?? []).toEqual([]);
      return run.stdout;
    });
    const outputs = stdout.split(/^OK .*\n/m).map((output) => output.match(/^\d+: (?!.*nan)/gm) ?? []);
    return new Map(existing.map((path, i) => [path, (outputs[i] ?? []).map((row) => Number.parseInt(row, 10))]));
  }

  /** Returns the known rows in a ganglia-web graph. */
  async function fetchGraphRows(name: Name, query: string, fromS: number): Promise<Rows> {
    const { body } = await get(rig.bridge, `http://127.0.0.1:${WEB_PORTS[name]}/graph.php?${query}&r=hour&json=1`);
    const [series] = JSON.parse(body) as { datapoints: [number | "NaN", number][] }[];
    const known = (series?.datapoints ?? []).filter(([value, timeS]) => value !== "NaN" && timeS >= fromS);
    return known.map(([, timeS]) => timeS);
  }

  /** Returns the known rows, keyed by file path or graph query. */
  async function readKnownRows(name: Name, paths: readonly string[], fromS: number): Promise<Map<string, Rows>> {
    const rows = await readFileRows(name, paths, fromS);
    // graph.php returns no data until the file exists.
    if (!hasWeb || !existsSync(join(getRrdDirectory(name), "emulated/__SummaryInfo__/load_one.rrd"))) return rows;
    for (const query of GRAPHS) rows.set(query, await fetchGraphRows(name, query, fromS));
    return rows;
  }

  /**
   * Returns the largest lag of our newest point behind gmetad's, across all files. If our file does not exist yet, the
   * lag is measured from gmetad's first point.
   */
  async function findWorstLag(): Promise<{ lagS: number; path: string }> {
    const paths = listFiles();
    const fromS = Math.floor(systemClock.nowMs() / 1_000) - 600;
    // Read our files first, so that anything gmetad writes in the meantime increases our measured lag.
    const ours = await readKnownRows("grate", paths, fromS);
    const theirs = await readKnownRows("gmetad", paths, fromS);
    let worst = { lagS: 0, path: "" };
    for (const [path, rows] of theirs) {
      const newestS = rows.at(-1);
      if (newestS === undefined) continue;
      const lagS = newestS - (ours.get(path)?.at(-1) ?? (rows[0] as number) - STEP_S);
      if (lagS > worst.lagS) worst = { lagS, path };
    }
    return worst;
  }

  function startWeb(name: Name): void {
    const web = join(folder, name, "web");
    const state = join(folder, name, "web-state");
    cpSync(GANGLIA_WEB, web, { recursive: true, dereference: true });
    for (const part of ["dwoo/compiled", "dwoo/cache", "conf"]) mkdirSync(join(state, part), { recursive: true });
    const settings = {
      rrds: getRrdDirectory(name),
      dwoo_compiled_dir: join(state, "dwoo/compiled"),
      dwoo_cache_dir: join(state, "dwoo/cache"),
      views_dir: join(state, "conf"),
      conf_dir: join(state, "conf"),
      overlay_events_file: join(state, "conf/events.json"),
      overlay_events_color_map_file: join(state, "conf/colors.json"),
    };
    const lines = Object.entries(settings).map(([key, value]) => `$conf['${key}'] = "${value}";`);
    writeFileSync(join(web, "conf.php"), `<?php\n${lines.join("\n")}\n`);
    // Make the handler's fifth parameter optional. ganglia-web was written for PHP 7, which still passed that argument.
    const handler = join(web, "lib/common_api.php");
    writeFileSync(
      handler,
      readFileSync(handler, "latin1").replace("$line, $context)", "$line, $context = NULL)"),
      "latin1",
    );
    const args = ["-d", "display_errors=0", "-S", `127.0.0.1:${WEB_PORTS[name]}`, "-t", web];
    running.push(startProcess("php", args, { namespace: rig.bridge, cwd: web }));
  }

  beforeAll(async () => {
    rig = makeRig(3);
    running.push(...(await startGmondGroup(rig, rig.hosts, writeGmondConfig(folder, "khab"))));
    const ports = [9_000, 9_001];
    running.push(await startEmulator({ hosts: HOSTS, address: "127.0.0.1", ports }, { namespace: rig.bridge }));
    const diskBytes = 2 ** 30 + (HOSTS + 3) * 1.1 * RRD_BYTES_PER_HOST.default;
    for (const name of NAMES) {
      disks.set(name, await makeDisk(folder, name, Math.ceil(diskBytes)));
      mkdirSync(getRrdDirectory(name));
    }
    const gmond = `${rig.hosts[0]?.address}:8649`;
    const lines = [
      `data_source "khab" ${STEP_S} ${gmond}`,
      `data_source "emulated" ${STEP_S} 127.0.0.1:9000`,
      "setuid off",
      `rrd_rootdir "${getRrdDirectory("gmetad")}"`,
    ];
    writeFileSync(join(folder, "gmetad.conf"), `${lines.join("\n")}\n`);
    writeConfig(
      folder,
      `
sources:
  - { name: khab, type: ganglia-xml, address: "${gmond}", every: ${STEP_S}s }
  - { name: emulated, type: ganglia-xml, address: "127.0.0.1:9001", every: ${STEP_S}s }
storage:
  rrd: { dir: rrds, mode: write, every: 1m, step: ${STEP_S}s }
`,
    );
    await eventually("gmond's metrics", async () =>
      expect(await sendRequestIn(rig.bridge, rig.hosts[0]?.address ?? "", 8649)).toContain('NAME="load_one"'),
    );
  }, 120_000);

  afterAll(async () => {
    for (const process of running.toReversed()) await process.stop();
    for (const disk of disks.values()) await disk.remove();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);

  test("our files have no missing points and lag gmetad's by at most one minute plus one poll", {
    timeout: (MINUTES + 8) * 60_000,
  }, async () => {
    const printLine = (text: string) => process.stdout.write(`${text}\n`);
    const lags: { atS: number; lagS: number; path: string }[] = [];
    let startMs = 0;
    const watch = async (untilMinutes: number) => {
      while (performance.now() - startMs < untilMinutes * 60_000) {
        lags.push({ atS: Math.round((performance.now() - startMs) / 1_000), ...(await findWorstLag()) });
        await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
      }
    };
    if (hasWeb) for (const name of NAMES) startWeb(name);
    else printLine(`graph.php is not asked: there is no PHP, or no ganglia-web in ${GANGLIA_WEB}`);
    for (const name of NAMES) start(name);
    // On a slow disk, creating the files is the slowest step.
    await eventually(
      "a file of ours for each of gmetad's",
      () => {
        expect(listFiles().length).toBeGreaterThan(FILES_MIN);
        expect(listFiles().filter((path) => !existsSync(join(getRrdDirectory("grate"), path)))).toEqual([]);
      },
      1_000,
      5 * 60_000,
    );
    startMs = performance.now();
    await watch(MINUTES / 2);
    await Promise.all(NAMES.map(stop));
    for (const name of NAMES) start(name);
    await watch(MINUTES / 2 + 1);
    // Startup costs are not counted.
    const before = await Promise.all(NAMES.map(readUsage));
    await watch(MINUTES);
    const after = await Promise.all(NAMES.map(readUsage));
    await Promise.all(NAMES.map(stop));

    const paths = listFiles();
    const fromS = Math.floor(systemClock.nowMs() / 1_000) - (MINUTES + 8) * 60;
    const theirs = await readKnownRows("gmetad", paths, fromS);
    const ours = await readKnownRows("grate", paths, fromS);
    const missing = [...theirs].flatMap(([path, rows]) => {
      const known = new Set(ours.get(path));
      // Polls that gmetad made before our first poll or after our last poll do not count as gaps.
      const endS = ours.get(path)?.at(-1) ?? Number.POSITIVE_INFINITY;
      const absent = rows.slice(1).filter((timeS) => timeS < endS && !known.has(timeS));
      return absent.length === 0 ? [] : [`${path}: ${absent.join(" ")}`];
    });
    for (const [i, name] of NAMES.entries()) {
      const [from, to] = [before[i], after[i]];
      if (from === undefined || to === undefined) continue;
      const ms = to.atMs - from.atMs;
      const cpu = ((100 * (to.cpuMs - from.cpuMs)) / ms).toFixed(2);
      const written = ((to.writtenBytes - from.writtenBytes) / 2 ** 20 / (ms / 60_000)).toFixed(0);
      const resident = (to.rssBytes / 2 ** 20).toFixed(0);
      printLine(`${name}: CPU ${cpu} % of a core, ${written} MiB to the disk a minute, RSS ${resident} MiB`);
    }
    const worst = lags.toSorted((a, b) => b.lagS - a.lagS)[0];
    printLine(
      `${paths.length} files; our newest point was at most ${worst?.lagS} s older (${worst?.path}, after ${worst?.atS} s)`,
    );
    expect(paths.length).toBeGreaterThan(FILES_MIN);
    const rowsMin = (MINUTES * 60 * 0.9) / STEP_S;
    if (hasWeb) for (const query of GRAPHS) expect(theirs.get(query)?.length, query).toBeGreaterThan(rowsMin);
    expect(worst?.lagS).toBeLessThanOrEqual(LAG_S_MAX);
    expect(missing).toEqual([]);
  });
});
