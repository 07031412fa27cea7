/**
 * If ganglia-web reads our RRD files, it must show the same as with those of gmetad. A gmetad and a collector with
 * `storage.rrd.every: 1m` poll the same gmonds, write to separate directories, and are both restarted at the same moment. Our
 * newest point must never be more than 75 s (a minute and a poll) older than gmetad's in any file, and we must have all rows
 * that gmetad has. Prints the cost of both.
 *
 * MINUTES=10                with the restart in their middle
 * HOSTS=100                 emulated hosts in addition to the three real ones, for the cost
 * GANGLIA_WEB=DIR           a ganglia-web whose graph.php is asked as well; needs PHP
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { type BenchDisk, makeDisk } from "../bench/collector/disk.js";
import { RRD_BYTES_OF_HOST } from "../bench/collector/peers.js";
import { startEmulator } from "../bench/emulator/start.js";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { gmondConfig, startGmondGroup } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, startProcess } from "../support/rig/process.js";
import { ask, get } from "../support/rig/request.js";
import { usageOf } from "../support/rig/usage.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);
const HOSTS = Number(process.env["HOSTS"] ?? 100);
const GANGLIA_WEB = process.env["GANGLIA_WEB"] ?? "/usr/share/ganglia-webfrontend";
const STEP_S = 15;
const LAG_S_MAX = 75;
const LOOK_MS = 3_000;
/** Five hosts with more than 30 metrics, and three summaries of each. */
const FILES_MIN = 240;
const NAMES = ["gmetad", "grate"] as const;
type Name = (typeof NAMES)[number];
/** An emulated host, a sum and a report. */
const GRAPHS = ["c=emulated&h=node00001&m=load_one", "c=khab&m=load_one", "c=emulated&g=load_report"];
const WEB_PORTS: Readonly<Record<Name, number>> = { gmetad: 24_101, grate: 24_102 };

/** Times of the known rows of a file, epoch s, ascending. */
type Rows = readonly number[];

describeWithPeers("ganglia-web with our files and with gmetad's", ["gmond", "gmetad", "rrdtool", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-ganglia-web-"));
  const running: Running[] = [];
  const current = new Map<Name, Running>();
  const disks = new Map<Name, BenchDisk>();
  const hasWeb = findProgram("php") !== undefined && existsSync(join(GANGLIA_WEB, "graph.php"));
  let rig: Rig;

  const rrds = (name: Name) => join(folder, name, "rrds");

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

  const stop = (name: Name) => current.get(name)?.end();

  async function spent(name: Name) {
    const { cpuMs, rssBytes } = usageOf(current.get(name)?.child.pid as number);
    // Processes are charged for whole folios of the page cache, even if only a few bytes have changed.
    const disk = await disks.get(name)?.written();
    return { cpuMs, rssBytes, writtenBytes: disk?.bytes ?? Number.NaN, atMs: performance.now() };
  }

  /** Real hosts, two of the emulated ones, and all summaries. */
  function files(): string[] {
    return readdirSync(rrds("gmetad"), { recursive: true, encoding: "utf8" }).filter(
      (path) => path.endsWith(".rrd") && (!path.startsWith("emulated/node") || /^emulated\/node0000[12]\//.test(path)),
    );
  }

  async function rowsOfFiles(name: Name, paths: readonly string[], fromS: number): Promise<Map<string, Rows>> {
    const there = paths.filter((path) => existsSync(join(rrds(name), path)));
    const toS = Math.floor(systemClock.nowMs() / 1_000);
    const command = (path: string) => `fetch "${join(rrds(name), path)}" AVERAGE -r ${STEP_S} -s ${fromS} -e ${toS}\n`;
    const input = there.map(command).join("");
    // A file that is being written is locked.
    const stdout = await eventually("files that can be read", () => {
      const run = spawnSync("rrdtool", ["-"], { input, encoding: "utf8", maxBuffer: 2 ** 28 });
      expect(run.stdout.match(/^ERROR.*/gm) ?? []).toEqual([]);
      return run.stdout;
    });
    const answers = stdout.split(/^OK .*\n/m).map((answer) => answer.match(/^\d+: (?!.*nan)/gm) ?? []);
    return new Map(there.map((path, i) => [path, (answers[i] ?? []).map((row) => Number.parseInt(row, 10))]));
  }

  /** The values in a graph of ganglia-web. */
  async function rowsOfGraph(name: Name, query: string, fromS: number): Promise<Rows> {
    const { body } = await get(rig.bridge, `http://127.0.0.1:${WEB_PORTS[name]}/graph.php?${query}&r=hour&json=1`);
    const [series] = JSON.parse(body) as { datapoints: [number | "NaN", number][] }[];
    const known = (series?.datapoints ?? []).filter(([value, timeS]) => value !== "NaN" && timeS >= fromS);
    return known.map(([, timeS]) => timeS);
  }

  /** By path, and by the query of a graph. */
  async function knownRows(name: Name, paths: readonly string[], fromS: number): Promise<Map<string, Rows>> {
    const rows = await rowsOfFiles(name, paths, fromS);
    // Before there is a file, graph.php has no answer.
    if (!hasWeb || !existsSync(join(rrds(name), "emulated/__SummaryInfo__/load_one.rrd"))) return rows;
    for (const query of GRAPHS) rows.set(query, await rowsOfGraph(name, query, fromS));
    return rows;
  }

  /**
   * How much older our newest point is, in the worst file. If our file is still missing, this counts from gmetad's first point.
   */
  async function worstLag(): Promise<{ lagS: number; path: string }> {
    const paths = files();
    const fromS = Math.floor(systemClock.nowMs() / 1_000) - 600;
    // Ours first, so that everything gmetad writes in the meantime counts against us.
    const ours = await knownRows("grate", paths, fromS);
    const theirs = await knownRows("gmetad", paths, fromS);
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
      rrds: rrds(name),
      dwoo_compiled_dir: join(state, "dwoo/compiled"),
      dwoo_cache_dir: join(state, "dwoo/cache"),
      views_dir: join(state, "conf"),
      conf_dir: join(state, "conf"),
      overlay_events_file: join(state, "conf/events.json"),
      overlay_events_color_map_file: join(state, "conf/colors.json"),
    };
    const lines = Object.entries(settings).map(([key, value]) => `$conf['${key}'] = "${value}";`);
    writeFileSync(join(web, "conf.php"), `<?php\n${lines.join("\n")}\n`);
    // It was written for PHP 7, which passed a fifth argument.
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
    running.push(...(await startGmondGroup(rig, rig.hosts, gmondConfig(folder, "khab"))));
    const ports = [9_000, 9_001];
    running.push(await startEmulator({ hosts: HOSTS, address: "127.0.0.1", ports }, { namespace: rig.bridge }));
    const diskBytes = 2 ** 30 + (HOSTS + 3) * 1.1 * RRD_BYTES_OF_HOST.default;
    for (const name of NAMES) {
      disks.set(name, await makeDisk(folder, name, Math.ceil(diskBytes)));
      mkdirSync(rrds(name));
    }
    const gmond = `${rig.hosts[0]?.address}:8649`;
    const lines = [
      `data_source "khab" ${STEP_S} ${gmond}`,
      `data_source "emulated" ${STEP_S} 127.0.0.1:9000`,
      "setuid off",
      `rrd_rootdir "${rrds("gmetad")}"`,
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
      expect(await ask(rig.bridge, rig.hosts[0]?.address ?? "", 8649)).toContain('NAME="load_one"'),
    );
  }, 120_000);

  afterAll(async () => {
    for (const process of running.toReversed()) await process.end();
    for (const disk of disks.values()) await disk.remove();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);

  test("no point is older than a minute and a poll, and none is missing", {
    timeout: (MINUTES + 8) * 60_000,
  }, async () => {
    const say = (text: string) => process.stdout.write(`${text}\n`);
    const lags: { atS: number; lagS: number; path: string }[] = [];
    let startMs = 0;
    const watch = async (untilMinutes: number) => {
      while (performance.now() - startMs < untilMinutes * 60_000) {
        lags.push({ atS: Math.round((performance.now() - startMs) / 1_000), ...(await worstLag()) });
        await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
      }
    };
    if (hasWeb) for (const name of NAMES) startWeb(name);
    else say(`graph.php is not asked: there is no PHP, or no ganglia-web in ${GANGLIA_WEB}`);
    for (const name of NAMES) start(name);
    // On a slow disk, creating the files takes longer than everything else.
    await eventually(
      "a file of ours for each of gmetad's",
      () => {
        expect(files().length).toBeGreaterThan(FILES_MIN);
        expect(files().filter((path) => !existsSync(join(rrds("grate"), path)))).toEqual([]);
      },
      1_000,
      5 * 60_000,
    );
    startMs = performance.now();
    await watch(MINUTES / 2);
    await Promise.all(NAMES.map(stop));
    for (const name of NAMES) start(name);
    await watch(MINUTES / 2 + 1);
    // The start does not count.
    const before = await Promise.all(NAMES.map(spent));
    await watch(MINUTES);
    const after = await Promise.all(NAMES.map(spent));
    await Promise.all(NAMES.map(stop));

    const paths = files();
    const fromS = Math.floor(systemClock.nowMs() / 1_000) - (MINUTES + 8) * 60;
    const theirs = await knownRows("gmetad", paths, fromS);
    const ours = await knownRows("grate", paths, fromS);
    const missing = [...theirs].flatMap(([path, rows]) => {
      const known = new Set(ours.get(path));
      // gmetad's polls before our first one and after our last one do not count as gaps.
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
      say(`${name}: CPU ${cpu} % of a core, ${written} MiB to the disk a minute, RSS ${resident} MiB`);
    }
    const worst = lags.toSorted((a, b) => b.lagS - a.lagS)[0];
    say(
      `${paths.length} files; our newest point was at most ${worst?.lagS} s older (${worst?.path}, after ${worst?.atS} s)`,
    );
    expect(paths.length).toBeGreaterThan(FILES_MIN);
    const rowsMin = (MINUTES * 60 * 0.9) / STEP_S;
    if (hasWeb) for (const query of GRAPHS) expect(theirs.get(query)?.length, query).toBeGreaterThan(rowsMin);
    expect(worst?.lagS).toBeLessThanOrEqual(LAG_S_MAX);
    expect(missing).toEqual([]);
  });
});
