/**
 * The cost of the collector compared with gmetad, on the same emulated cluster at the same time: whole processes, with 50
 * triggers in ours. Each polls its own port and writes to its own disk.
 *
 * HOSTS=8,100,1000   sizes, one after the other
 * WARM=0             minutes to wait after all files have been created: V8 compiles for half an hour
 * MINUTES=6          measured for each size, then
 * DELAY=150          that of rrdcached, seconds
 * SPILL=150s         our delay: rrdcached's by default; the configuration's default is 10m
 * RRAS=default       gmetad's default, for ours too; small above 2,000 hosts, and if asked for
 * FRESH=all          all values are sent again in each round; changed: only those that changed
 * WRITES=whole       how a document leaves the emulator; lines: one at a time, as a gmond writes it, while the socket takes them
 * PROFILE=1          runs Grate with --cpu-prof, and prints where the profiles are
 * PEERS=all          or some of: gmetad, cached, off, grate
 * GRATE_DIST=DIR     another build of Grate instead of dist/
 * BEFORE=DIR         an older build, measured as well
 * SEED, BENCH_DIR    seed of the values; directory for the disks
 */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually } from "../support/rig/eventually.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { Running } from "../support/rig/process.js";
import { usageOf } from "../support/rig/usage.js";
import { measureDecisions } from "./collector/decision.js";
import { type BenchDisk, makeDisk } from "./collector/disk.js";
import {
  type Ground,
  grateCounters,
  POLL_S,
  queryProcessOf,
  RRD_BYTES_OF_HOST,
  type Rras,
  startGmetad,
  startGrate,
  startRrdcached,
  WRITES_RRD,
} from "./collector/peers.js";
import { type Figures, figuresOf, printTable, type Reading } from "./collector/report.js";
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

/** Ratio of our CPU to gmetad's with RRD on, for both. */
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
const WANTED = KINDS.filter((kind) =>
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
  readonly ground: Ground;
  readonly disk: BenchDisk;
  readonly processes: readonly Running[];
}

test.each(SIZES)(
  "what a collector costs at %i hosts",
  { timeout: (WARM_MINUTES + MINUTES + 20) * 60_000 },
  async (hosts) => {
    const folder = mkdtempSync(join(BENCH_DIR, "grate-bench-"));
    const machine = makeEmptyNamespace();
    const rras: Rras = environment["RRAS"] === "small" || hosts > 2_000 ? "small" : "default";
    const peers: Peer[] = [];
    let emulator: Running | undefined;
    try {
      const ports = WANTED.map((_, i) => 9_000 + i);
      emulator = await startEmulator(
        { hosts, address: "127.0.0.1", ports, fresh: FRESH, writes: WRITES },
        { namespace: machine.namespace },
      );
      for (const [i, kind] of WANTED.entries()) {
        const disk = await makeDisk(folder, kind, sizeOf(kind, hosts, rras));
        const source = ports[i] as number;
        const ground = {
          source,
          ports: 10_000 + i * 10,
          namespace: machine.namespace,
          path: disk.path,
          rras,
          spillEvery: SPILL,
        };
        peers.push({ kind, ground, disk, processes: await startPeer(kind, ground, folder) });
      }
      for (const peer of peers) await warm(peer, hosts);
      await pause(2 * POLL_S * 1_000 + WARM_MINUTES * 60_000);
      const before = new Map<Peer, Reading>();
      const after = new Map<Peer, Reading>();
      // Requests take CPU time as well, so they are sent outside of the measured interval.
      const spills = await spillsOf(peers);
      for (const peer of peers) before.set(peer, await read(peer));
      await pause(MINUTES * 60_000);
      for (const peer of peers) after.set(peer, await read(peer));
      const rows = peers.map((peer) =>
        figuresOf(NAMES[peer.kind], before.get(peer) as Reading, after.get(peer) as Reading),
      );
      print(hosts, rras, rows, (await spillsOf(peers)) - spills);
      for (const { kind, ground, processes } of peers) {
        if (kind !== "grate") continue;
        const { rssBytes, cpuMs } = usageOf(await queryProcessOf(ground, processes[0]?.child.pid ?? 0));
        const cost = `${(rssBytes / 1e6).toFixed(1)} MB RSS, ${cpuMs.toFixed(0)} ms of CPU`;
        process.stdout.write(`the process that answers queries, after one for a metric of all hosts: ${cost}\n`);
      }
      if (PROFILE) process.stdout.write(`profiles of ours: ${join(folder, "profiles")}\n`);
    } finally {
      for (const { processes } of peers) for (const running of processes.toReversed()) await running.end();
      await emulator?.end();
      for (const { disk } of peers) await disk.remove();
      machine.remove();
      if (!PROFILE) rmSync(folder, { recursive: true, force: true });
    }
  },
);

test("from the last byte of a document to the decision, 1,000 hosts", { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(BENCH_DIR, "grate-bench-"));
  try {
    const rounds = 120;
    const tookMs = (await measureDecisions(folder, 1_000, rounds)).slice(20).toSorted((a, b) => a - b);
    const [median, slowest] = [tookMs[tookMs.length >> 1] as number, tookMs.at(-1) as number];
    process.stdout.write(
      `\ndecided after the last byte, 1,000 hosts, ${TRIGGER_COUNT} triggers: median ${median.toFixed(1)} ms, ` +
        `slowest of ${tookMs.length} ${slowest.toFixed(1)} ms; budget ${DECISION_MS_MAX} ms\n`,
    );
    expect(tookMs.length).toBe(rounds - 20);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

async function startPeer(kind: Kind, ground: Ground, folder: string): Promise<Running[]> {
  if (kind === "grate") return [startGrate(ground, PROFILE ? join(folder, "profiles") : undefined)];
  if (kind === "before") return [startGrate(ground, undefined, BEFORE)];
  if (kind === "gmetad") return [startGmetad(ground)];
  if (kind === "off") return [startGmetad(ground, ["write_rrds off"])];
  const { running, line } = await startRrdcached(ground, DELAY_S);
  return [running, startGmetad(ground, [line])];
}

function isGrate(kind: Kind): boolean {
  return kind === "grate" || kind === "before";
}

function sizeOf(kind: Kind, hosts: number, rras: Rras): number {
  const writesRrd = kind === "gmetad" || kind === "cached" || (isGrate(kind) && WRITES_RRD);
  return GIB + (writesRrd ? Math.ceil(hosts * RRD_BYTES_OF_HOST[rras] * 1.1) : 0);
}

/** Waits until the last file of the last host exists and, for ours, until the first spill. */
async function warm({ kind, ground, processes }: Peer, hosts: number): Promise<void> {
  const lastHost = `node${String(hosts).padStart(5, "0")}`;
  const isWarm = eventually(
    `${NAMES[kind]} is warm`,
    async () => {
      if (isGrate(kind)) expect((await grateCounters(ground)).get("spills_total")).toBeGreaterThan(0);
      else if (kind !== "off") {
        expect(existsSync(join(ground.path, "rrds", "emulated", lastHost, "swap_free.rrd"))).toBe(true);
      }
    },
    1_000,
    15 * 60_000,
  );
  const ended = processes.map(async (running) => {
    const code = await running.ended;
    throw new Error(`${NAMES[kind]} ended with ${code} while it was warming up: ${running.stderr()}`);
  });
  await Promise.race([isWarm, ...ended]);
}

async function read({ disk, processes }: Peer): Promise<Reading> {
  const written = await disk.written();
  const usages = processes.map((running) => usageOf(running.child.pid as number));
  return { atMs: performance.now(), usages, disk: written };
}

async function spillsOf(peers: readonly Peer[]): Promise<number> {
  const grate = peers.find(({ kind }) => kind === "grate");
  return grate === undefined ? 0 : ((await grateCounters(grate.ground)).get("spills_total") ?? 0);
}

function print(hosts: number, rras: Rras, rows: readonly Figures[], spills: number): void {
  const say = (text: string) => process.stdout.write(`${text}\n`);
  say(
    `\n${hosts} hosts x 39 metrics, every ${POLL_S} s, seed ${SEED}, fresh: ${FRESH}, writes: ${WRITES}, RRAs ${rras}, ` +
      `${TRIGGER_COUNT} triggers in ours, ${MINUTES} min after ${WARM_MINUTES}, with ${spills} spills of ours`,
  );
  printTable(rows);
  say("CPU: of one core, all threads, schedstat. dirtied: pages made dirty by the process, by write(2) or a mapping.");
  say(
    "read: from the disk. If it is not about 0, pages of RRD files left the cache between updates, which costs CPU time.",
  );
  say(
    "to disk: sectors written by the loop device of each one's own ext4, metadata and journal with it; synced before.",
  );
  say(
    "wchar, syscw: write(2) and its kin only, sockets with it; rrdtool's library writes through mappings, not counted there.",
  );
  const row = (kind: Kind) => rows.find(({ name }) => name === NAMES[kind]);
  const ours = row("grate");
  if (ours === undefined) return;
  const budget = BUDGETS.get(hosts);
  if (!WRITES_RRD)
    say("ours writes no RRD files yet: the fair ratio is that to write_rrds off, the budget is for RRD in both");
  const compare = (kind: Kind) => {
    const peer = row(kind);
    if (peer === undefined) return;
    const ratio = (mine: number | undefined, theirs: number | undefined) =>
      mine === undefined || theirs === undefined ? "-" : (mine / theirs).toFixed(3);
    const note = kind === "gmetad" && budget !== undefined ? ` (budget ${budget})` : "";
    const diskNote =
      kind === "gmetad" ? " (budget 0.025 at the default delay)" : kind === "cached" ? " (budget 1 at the same)" : "";
    say(
      `ours / ${peer.name}: CPU ${ratio(ours.cpuPercent, peer.cpuPercent)}${note}, ` +
        `RSS ${ratio(ours.rssBytes, peer.rssBytes)}, dirtied ${ratio(ours.dirtied, peer.dirtied)}, ` +
        `to disk ${ratio(ours.toDisk, peer.toDisk)}${kind === "off" ? "" : diskNote}, ` +
        `requests to it ${ratio(ours.requests, peer.requests)}`,
    );
  };
  for (const kind of ["gmetad", "cached", "off", "before"] as const) compare(kind);
  expect(ours.cpuPercent).toBeGreaterThan(0);
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
