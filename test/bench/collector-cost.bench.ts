/**
 * Compares the cost of the collector and gmetad as whole processes, on the same emulated cluster at the same time.
 * Grate evaluates 50 triggers. Each program polls its own port and writes to its own disk.
 *
 * - HOSTS=8,100,1000: the cluster sizes, which are measured in turn
 * - WARM=0: minutes to wait after all files have been created; V8 keeps compiling for half an hour
 * - MINUTES=6: minutes to measure each size after the warm-up
 * - DELAY=150: rrdcached's write delay, in seconds
 * - SPILL=150s: Grate's write delay, which defaults to rrdcached's; the configuration default is 10m
 * - RRAS=default: gmetad's default archives, also used for Grate; `small` is used above 2,000 hosts or on request
 * - FRESH=all: resends all values in each round; `changed` sends only the changed values
 * - WRITES=whole: the emulator writes each document at once; `lines` writes it line by line, like gmond
 * - PROFILE=1: runs Grate with --cpu-prof and prints the location of the profiles
 * - PEERS=all: the programs to run, or a subset of gmetad, cached, off and grate
 * - GRATE_DIST=DIR: a build of Grate to use instead of dist/
 * - BEFORE=DIR: an older build to measure as well
 * - SEED: the seed for the values
 * - BENCH_DIR: the directory for the disks
 */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually } from "../support/rig/eventually.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { readProcessUsage } from "../support/rig/usage.js";
import { measureDecisions } from "./collector/decision.js";
import { type BenchDisk, makeDisk } from "./collector/disk.js";
import {
  fetchGrateCounters,
  type PeerSetup,
  POLL_S,
  RRD_BYTES_PER_HOST,
  type Rras,
  startGmetad,
  startGrate,
  startQueryProcess,
  startRrdcached,
  WRITES_RRD,
} from "./collector/peers.js";
import { computeFigures, type Figures, printTable, type Reading } from "./collector/report.js";
import { TRIGGER_COUNT } from "./collector/triggers.js";
import { SEED, startEmulator } from "./emulator/start.js";

const environment = process.env;
const SIZES = (environment["HOSTS"] ?? "8,100,1000").split(",").map(Number);
const WARM_MINUTES = Number(environment["WARM"] ?? 0);
const MINUTES = Number(environment["MINUTES"] ?? 6);
const DELAY_S = Number(environment["DELAY"] ?? 150);
const SPILL = environment["SPILL"] ?? `${DELAY_S}s`;
const FRESH = environment["FRESH"] === "changed" ? "changed" : "all";
const WRITES = environment["WRITES"] === "lines" ? "lines" : "whole";
const PROFILE = environment["PROFILE"] !== undefined;
const BENCH_DIR = environment["BENCH_DIR"] ?? tmpdir();
const GIB = 2 ** 30;

/** Maximum allowed ratio of Grate's CPU time to gmetad's when both write RRD files. */
const BUDGETS: ReadonlyMap<number, number> = new Map([
  [8, 0.35],
  [100, 0.15],
  [1_000, 0.08],
  [10_000, 0.1],
]);
const DECISION_MS_MAX = 100;

const BEFORE = environment["BEFORE"];

const KINDS = ["gmetad", "cached", "off", "before", "grate"] as const;
type Kind = (typeof KINDS)[number];
const SELECTED_KINDS = KINDS.filter((kind) =>
  kind === "before" ? BEFORE !== undefined : (environment["PEERS"] ?? "all").match(new RegExp(`\\b(all|${kind})\\b`)),
);

const NAMES: Readonly<Record<Kind, string>> = {
  gmetad: "gmetad",
  cached: `gmetad + rrdcached -w ${DELAY_S}`,
  off: "gmetad, write_rrds off",
  before: "grate, the older build",
  grate: `grate, spill-every ${SPILL}${WRITES_RRD ? "" : ", no RRD yet"}`,
};

interface Peer {
  readonly kind: Kind;
  readonly setup: PeerSetup;
  readonly disk: BenchDisk;
  readonly processes: readonly RunningProcess[];
}

test.each(SIZES)(
  "measures the collector's resource usage with %i hosts",
  { timeout: (WARM_MINUTES + MINUTES + 20) * 60_000 },
  async (hosts) => {
    const folder = mkdtempSync(join(BENCH_DIR, "grate-bench-"));
    const machine = makeEmptyNamespace();
    const rras: Rras = environment["RRAS"] === "small" || hosts > 2_000 ? "small" : "default";
    const peers: Peer[] = [];
    let emulator: RunningProcess | undefined;
    try {
      const ports = SELECTED_KINDS.map((_, i) => 9_000 + i);
      emulator = await startEmulator(
        { hosts, address: "127.0.0.1", ports, fresh: FRESH, writes: WRITES },
        { namespace: machine.namespace },
      );
      for (const [i, kind] of SELECTED_KINDS.entries()) {
        const disk = await makeDisk(folder, kind, estimateDiskBytes(kind, hosts, rras));
        const source = ports[i] as number;
        const setup = {
          source,
          ports: 10_000 + i * 10,
          namespace: machine.namespace,
          path: disk.path,
          rras,
          spillEvery: SPILL,
        };
        peers.push({ kind, setup, disk, processes: await startPeer(kind, setup, folder) });
      }
      for (const peer of peers) await waitUntilWarm(peer, hosts);
      await pause(2 * POLL_S * 1_000 + WARM_MINUTES * 60_000);
      const before = new Map<Peer, Reading>();
      const after = new Map<Peer, Reading>();
      // Requests also use CPU time, so they are sent outside the measured interval.
      const spills = await countSpills(peers);
      for (const peer of peers) before.set(peer, await takeReading(peer));
      await pause(MINUTES * 60_000);
      for (const peer of peers) after.set(peer, await takeReading(peer));
      const rows = peers.map((peer) =>
        computeFigures(NAMES[peer.kind], before.get(peer) as Reading, after.get(peer) as Reading),
      );
      print(hosts, rras, rows, (await countSpills(peers)) - spills);
      for (const { kind, setup, processes } of peers) {
        if (kind !== "grate") continue;
        const { rssBytes, cpuMs } = readProcessUsage(await startQueryProcess(setup, processes[0]?.child.pid ?? 0));
        const cost = `${(rssBytes / 1e6).toFixed(1)} MB RSS, ${cpuMs.toFixed(0)} ms of CPU`;
        process.stdout.write(`query process, after querying one metric on all hosts: ${cost}\n`);
      }
      if (PROFILE) process.stdout.write(`Grate's profiles: ${join(folder, "profiles")}\n`);
    } finally {
      for (const { processes } of peers) for (const running of processes.toReversed()) await running.stop();
      await emulator?.stop();
      for (const { disk } of peers) await disk.remove();
      machine.remove();
      if (!PROFILE) rmSync(folder, { recursive: true, force: true });
    }
  },
);

test("measures the time from a document's last byte to the alert decision, with 1,000 hosts", {
  timeout: 300_000,
}, async () => {
  const folder = mkdtempSync(join(BENCH_DIR, "grate-bench-"));
  try {
    const rounds = 120;
    const tookMs = (await measureDecisions(folder, 1_000, rounds)).slice(20).toSorted((a, b) => a - b);
    const [median, slowest] = [tookMs[tookMs.length >> 1] as number, tookMs.at(-1) as number];
    process.stdout.write(
      `\nlast byte to decision, 1,000 hosts, ${TRIGGER_COUNT} triggers: median ${median.toFixed(1)} ms, ` +
        `slowest of ${tookMs.length}: ${slowest.toFixed(1)} ms; budget ${DECISION_MS_MAX} ms\n`,
    );
    expect(tookMs.length).toBe(rounds - 20);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

async function startPeer(kind: Kind, setup: PeerSetup, folder: string): Promise<RunningProcess[]> {
  if (kind === "grate") return [startGrate(setup, PROFILE ? join(folder, "profiles") : undefined)];
  if (kind === "before") return [startGrate(setup, undefined, BEFORE)];
  if (kind === "gmetad") return [startGmetad(setup)];
  if (kind === "off") return [startGmetad(setup, ["write_rrds off"])];
  const { running, line } = await startRrdcached(setup, DELAY_S);
  return [running, startGmetad(setup, [line])];
}

function isGrate(kind: Kind): boolean {
  return kind === "grate" || kind === "before";
}

function estimateDiskBytes(kind: Kind, hosts: number, rras: Rras): number {
  const writesRrd = kind === "gmetad" || kind === "cached" || (isGrate(kind) && WRITES_RRD);
  return GIB + (writesRrd ? Math.ceil(hosts * RRD_BYTES_PER_HOST[rras] * 1.1) : 0);
}

/** Waits until the peer has created its last RRD file or, for Grate, until the first spill. */
async function waitUntilWarm({ kind, setup, processes }: Peer, hosts: number): Promise<void> {
  const lastHost = `node${String(hosts).padStart(5, "0")}`;
  const isWarm = eventually(
    `${NAMES[kind]} is warm`,
    async () => {
      if (isGrate(kind)) expect((await fetchGrateCounters(setup)).get("spills_total")).toBeGreaterThan(0);
      else if (kind !== "off") {
        expect(existsSync(join(setup.path, "rrds", "emulated", lastHost, "swap_free.rrd"))).toBe(true);
      }
    },
    1_000,
    15 * 60_000,
  );
  const exits = processes.map(async (running) => {
    const code = await running.exited;
    throw new Error(`${NAMES[kind]} exited with ${code} during warm-up: ${running.stderr()}`);
  });
  await Promise.race([isWarm, ...exits]);
}

async function takeReading({ disk, processes }: Peer): Promise<Reading> {
  const written = await disk.written();
  const usages = processes.map((running) => readProcessUsage(running.child.pid as number));
  return { atMs: performance.now(), usages, disk: written };
}

async function countSpills(peers: readonly Peer[]): Promise<number> {
  const grate = peers.find(({ kind }) => kind === "grate");
  return grate === undefined ? 0 : ((await fetchGrateCounters(grate.setup)).get("spills_total") ?? 0);
}

function print(hosts: number, rras: Rras, rows: readonly Figures[], spills: number): void {
  const printLine = (text: string) => process.stdout.write(`${text}\n`);
  printLine(
    `\n${hosts} hosts x 39 metrics, every ${POLL_S} s, seed ${SEED}, fresh: ${FRESH}, writes: ${WRITES}, RRAs ${rras}, ` +
      `${TRIGGER_COUNT} triggers in Grate, ${MINUTES} min after ${WARM_MINUTES} min of warm-up, ${spills} spills`,
  );
  printTable(rows);
  printLine("CPU: % of one core, all threads, from schedstat. dirtied: pages dirtied through write(2) or a mapping.");
  printLine(
    "read: from disk. If it is not near 0, RRD pages were evicted from the cache between updates, which costs CPU time.",
  );
  printLine(
    "to disk: sectors written to each program's own ext4 loop device after a sync, including metadata and journal.",
  );
  printLine(
    "wchar, syscw: write(2) and related calls only, including sockets; excludes librrd's writes through mappings.",
  );
  const findRow = (kind: Kind) => rows.find(({ name }) => name === NAMES[kind]);
  const ours = findRow("grate");
  if (ours === undefined) return;
  const budget = BUDGETS.get(hosts);
  if (!WRITES_RRD)
    printLine("Grate writes no RRD files yet, so compare with write_rrds off; the budget assumes that both write them");
  const compare = (kind: Kind) => {
    const peer = findRow(kind);
    if (peer === undefined) return;
    const formatRatio = (mine: number | undefined, theirs: number | undefined) =>
      mine === undefined || theirs === undefined ? "-" : (mine / theirs).toFixed(3);
    const note = kind === "gmetad" && budget !== undefined ? ` (budget ${budget})` : "";
    const diskNote =
      kind === "gmetad"
        ? " (budget 0.025 at the default delay)"
        : kind === "cached"
          ? " (budget 1 at the same delay)"
          : "";
    printLine(
      `ours / ${peer.name}: CPU ${formatRatio(ours.cpuPercent, peer.cpuPercent)}${note}, ` +
        `RSS ${formatRatio(ours.rssBytes, peer.rssBytes)}, dirtied ${formatRatio(ours.dirtied, peer.dirtied)}, ` +
        `to disk ${formatRatio(ours.toDisk, peer.toDisk)}${kind === "off" ? "" : diskNote}, ` +
        `disk requests ${formatRatio(ours.requests, peer.requests)}`,
    );
  };
  for (const kind of ["gmetad", "cached", "off", "before"] as const) compare(kind);
  expect(ours.cpuPercent).toBeGreaterThan(0);
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
