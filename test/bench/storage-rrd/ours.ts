/**
 * Runs our RRD engine in a separate process, compiled the same way as for the collector. It responds to each JSON line
 * on stdin with a JSON line on stdout. Requires --expose-gc.
 */
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { createRrdFile, RrdFleet, withRrdFile } from "rrd-ts";
import { systemClock } from "../../../core/base/clock.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { parseArchives } from "../../../storage/gmetad/archive/archives.js";
import { RrdArchive } from "../../../storage/gmetad/archive/rrd-archive.js";
import { packBatches, unpackBatches } from "../../../storage/worker/pack.js";
import { type Cost, measureCost } from "./cost.js";
import { GMETAD_DEFINITION, generateTimes, generateValues, listPaths, METRICS, RRAS, START_S } from "./samples.js";

/**
 * Number of series per batch. The collector's window delivers about 20,000 samples at a time and never splits a series.
 */
const SERIES_PER_PART = 500;
/** Number of hosts per tile. The collector delivers the series of a tile together. */
const TILE_HOSTS = 96;

/**
 * A request to the engine. "create" creates files, "spill" writes 40 samples to each, "store" does the same through the
 * whole store, and "held" measures MemoryUse.
 */
export interface EngineRequest {
  readonly op: "create" | "spill" | "store" | "held";
  readonly directory: string;
  readonly hosts: number;
  /** Zero-based index of the spill. */
  readonly spill: number;
}

export interface MemoryUse {
  readonly bytesPerFile: number;
}

let fleet: RrdFleet | undefined;
const archives = new Map<string, RrdArchive>();

async function handleRequest({ op, directory, hosts, spill }: EngineRequest): Promise<Cost | MemoryUse> {
  if (op === "create") return create(listPaths(directory, hosts));
  if (op === "spill") return spillFleet(listPaths(directory, hosts), spill);
  if (op === "store") return spillStore(getStore(directory, RRAS), hosts, spill);
  return measureMemory(directory, hosts);
}

function create(paths: readonly string[]): Promise<Cost> {
  for (const path of paths) mkdirSync(dirname(path), { recursive: true });
  return measureCost(() => {
    for (const path of paths)
      createRrdFile(path, GMETAD_DEFINITION, START_S, (below) => Math.floor(Math.random() * below));
  });
}

function spillFleet(paths: readonly string[], spill: number): Promise<Cost> {
  const first = paths[0] as string;
  fleet ??= withRrdFile(first, "r", first, ({ header }) => new RrdFleet(header));
  const activeFleet = fleet;
  const times = generateTimes(spill);
  const values = paths.map((_, file) => generateValues(spill, file));
  const knownS = spill === 0 ? START_S : (generateTimes(spill - 1).at(-1) as number);
  return measureCost(() => {
    for (const [i, path] of paths.entries()) activeFleet.updateMany(path, knownS, times, values[i] as Float64Array);
  });
}

/** Measures the work of the store's thread for a spill: unpacking, checking and writing batches. */
async function spillStore(archive: RrdArchive, hosts: number, spill: number): Promise<Cost> {
  const batches = [...generateBatches(hosts, spill)];
  const parts = Array.from({ length: Math.ceil(batches.length / SERIES_PER_PART) }, (_, i) =>
    packBatches(batches.slice(i * SERIES_PER_PART, (i + 1) * SERIES_PER_PART)),
  );
  return measureCost(async () => {
    for (const part of parts) await archive.append(unpackBatches(part));
    await archive.endSpill([]);
  });
}

/** Yields batches in the same order as the collector's window: tile by tile, and metric by metric within a tile. */
function* generateBatches(hosts: number, spill: number): Generator<SeriesBatch> {
  const timesMs = generateTimes(spill).map((timeS) => timeS * 1_000);
  for (let tile = 0; tile < hosts; tile += TILE_HOSTS) {
    for (let metric = 0; metric < METRICS; metric++) {
      for (let host = tile; host < Math.min(tile + TILE_HOSTS, hosts); host++) {
        const values = generateValues(spill, host * METRICS + metric);
        const key = { cluster: "cluster", host: `node${host}.example.org`, metric: `metric${metric}` };
        yield { key, type: "float", units: "", tmaxS: 60, slope: "both", series: { kind: "number", timesMs, values } };
      }
    }
  }
}

function getStore(directory: string, rras: readonly string[]): RrdArchive {
  let archive = archives.get(directory);
  if (archive === undefined) {
    mkdirSync(directory, { recursive: true });
    archive = new RrdArchive({
      directory,
      mode: "write",
      stepS: GMETAD_DEFINITION.stepS,
      getArchives: (stepS) => parseArchives(rras, stepS),
      lowerCaseHosts: false,
      clock: systemClock,
      log: { info: () => {}, warn: (message) => process.stderr.write(`${message}\n`) },
      random: (below) => Math.floor(Math.random() * below),
    });
    archives.set(directory, archive);
  }
  return archive;
}

/**
 * Measures the memory that the store needs for its files. The store does not keep rows in memory, so short archives are
 * sufficient.
 */
async function measureMemory(directory: string, hosts: number): Promise<MemoryUse> {
  const before = measureUsedBytes();
  const archive = getStore(
    directory,
    RRAS.map((rra) => rra.replace(/\d+$/, "10")),
  );
  for (const spill of [0, 1]) await spillStore(archive, hosts, spill);
  return { bytesPerFile: (measureUsedBytes() - before) / (hosts * METRICS) };
}

function measureUsedBytes(): number {
  for (let i = 0; i < 3; i++) globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

async function main(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    process.stdout.write(`${JSON.stringify(await handleRequest(JSON.parse(line) as EngineRequest))}\n`);
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) void main();
