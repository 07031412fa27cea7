/**
 * Compares the SQLite store with a real victoria-metrics on the same data: bytes per sample on disk, CPU time for
 * writing, and the queries that the pages send. The SQLite store is queried through the worker thread, as in the
 * collector. victoria-metrics is queried over HTTP and may use up to both cores. Each spill has 40 samples per series,
 * one every 15 s; one value in three changes.
 *
 * - HOSTS=1000, METRICS=3: the series that get a day of data
 * - SEED: the seed for the values
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sleep, systemClock } from "../../core/base/clock.js";
import { silentLogger } from "../../core/base/log.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import { getRowBuckets } from "../../core/model/history/bucket-table.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { openStorage, type Storage } from "../../storage/open.js";
import { getSkipReason, startVictoriaMetrics } from "../storage/remote/support/servers.js";
import { compile } from "../storage/support/compiled.js";
import { DEFAULT_CONFIG } from "../storage/support/sqlite.js";
import { SeededRandom } from "../support/seeded-random.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const METRICS = Number(process.env["METRICS"] ?? 3);
const SEED = Number(process.env["SEED"] ?? 20_261);
const RUNS = 20;
const INTERVAL_MS = 15_000;
const SAMPLES_PER_SPILL = 40;
/** The end time. It is a multiple of a day and of every query step. */
const END_MS = 20_778 * DAY_MS;
const START_MS = END_MS - DAY_MS;
const YEAR_MS = 365 * DAY_MS;
/** How long to let VictoriaMetrics merge its data files before measuring its disk usage. */
const MERGE_MS = 3_000;
/** Number of samples per batch in a spill. */
const SAMPLES_PER_PART = 10_000;

const directory = mkdtempSync(join(tmpdir(), "grate-bench-sqlite-"));
const compiled = await compile("storage/worker/worker.ts");
afterAll(() => {
  compiled.remove();
  rmSync(directory, { recursive: true, force: true });
});

const printLine = (line: string) => process.stdout.write(`${line}\n`);

/** Random-walk parameters for each metric. Values mostly change in small steps, in the metric's own unit. */
const WALKS = [
  { name: "load_one", decimals: 2, step: 50, max: 3_200 },
  { name: "cpu_user", decimals: 1, step: 30, max: 1_000 },
  { name: "mem_free", decimals: 0, step: 4_000, max: 64_000_000 },
] as const;

const getMetricName = (m: number) => `${(WALKS[m % WALKS.length] as (typeof WALKS)[number]).name}_${m}`;
const getHostName = (h: number) => `node${String(h).padStart(4, "0")}`;

/**
 * Generates the samples of one series. Each series has its own offset within the 15 s interval, and samples never fall
 * on a step boundary.
 */
class Walker {
  readonly #random: SeededRandom;
  readonly #walk: (typeof WALKS)[number];
  readonly #phaseMs: number;
  readonly #host: string;
  readonly #metric: string;
  #units: number;

  constructor(host: string, metric: string, seed: number, walk: number) {
    this.#host = host;
    this.#metric = metric;
    this.#random = new SeededRandom(seed);
    this.#walk = WALKS[walk % WALKS.length] as (typeof WALKS)[number];
    this.#units = this.#random.below(this.#walk.max);
    this.#phaseMs = 1_000 * (1 + this.#random.below(14));
  }

  next(fromMs: number, count: number): SeriesBatch {
    const { decimals, step, max } = this.#walk;
    const timesMs = new Float64Array(count);
    const values = new Float64Array(count);
    for (let i = 0; i < count; i++) {
      if (this.#random.below(3) === 0) {
        const change = 1 + this.#random.below(step);
        this.#units = Math.abs(this.#units + (this.#random.chance(0.5) ? change : -change)) % max;
      }
      timesMs[i] = fromMs + i * INTERVAL_MS + this.#phaseMs;
      values[i] = this.#units / 10 ** decimals;
    }
    const key = { cluster: "khab", host: this.#host, metric: this.#metric };
    return { key, type: "double", units: "", series: { kind: "number", timesMs, values } };
  }
}

/** Creates one walker per series, ordered by metric to match the order in which the window returns series. */
function createDayWalkers(): Walker[] {
  const walkers: Walker[] = [];
  for (let m = 0; m < METRICS; m++) {
    for (let h = 0; h < HOSTS; h++) walkers.push(new Walker(getHostName(h), getMetricName(m), SEED + m * HOSTS + h, m));
  }
  return walkers;
}

function* generateDaySpills(): Generator<SeriesBatch[]> {
  const walkers = createDayWalkers();
  for (let fromMs = START_MS; fromMs < END_MS; fromMs += SAMPLES_PER_SPILL * INTERVAL_MS) {
    yield walkers.map((walker) => walker.next(fromMs, SAMPLES_PER_SPILL));
  }
}

const YEAR_PART = 480;

function* generateYearParts(): Generator<SeriesBatch> {
  const walker = new Walker("year", "load_year", SEED - 1, 0);
  for (let fromMs = END_MS - YEAR_MS; fromMs < END_MS; fromMs += YEAR_PART * INTERVAL_MS) {
    yield walker.next(fromMs, YEAR_PART);
  }
}

interface Figures {
  bytes: number;
  cpuMs: number;
  readonly times: Map<string, number[]>;
}

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Returns the CPU time of another process. The kernel counts it in hundredths of a second. */
function readProcessCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "latin1").split(") ")[1]?.split(" ") ?? [];
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

function median(times: readonly number[]): number {
  return [...times].sort((a, b) => a - b)[times.length >> 1] ?? Number.NaN;
}

/** Times an operation after a warm-up run, and returns its last result. */
async function measure<T>(figures: Figures, label: string, operation: () => Promise<T>): Promise<T> {
  let result = await operation();
  const times: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const before = performance.now();
    result = await operation();
    times.push(performance.now() - before);
  }
  figures.times.set(label, times);
  return result;
}

const RAW = "one metric of one host, a day, samples";
const DAY = `one metric of ${HOSTS} hosts, a day, 240 steps, min, mean and max`;
const YEAR_FEW = "one metric of one host, a year, 240 steps";
const YEAR_MANY = "one metric of one host, a year, 1,000 steps";
const DAY_STEP_MS = DAY_MS / 240;
/** Step sizes that divide a year into 240 and 1,000 steps. */
const YEAR_STEPS: readonly [string, number][] = [
  [YEAR_FEW, 36.5 * 3_600_000],
  [YEAR_MANY, 8.76 * 3_600_000],
];

/** Results on which both stores must agree, by host and step. */
interface QueryResults {
  samples: number;
  sumOfSamples: number;
  /** Maps host -> start of step -> [min, avg, max]. */
  day: Map<string, Map<number, [number, number, number]>>;
}

async function writeOurs(storage: Storage, figures: Figures): Promise<number> {
  let samples = 0;
  const perPart = Math.floor(SAMPLES_PER_PART / SAMPLES_PER_SPILL);
  for (const batches of generateDaySpills()) {
    const before = readCpuMs();
    for (let i = 0; i < batches.length; i += perPart) await storage.archive.append(batches.slice(i, i + perPart));
    figures.cpuMs += readCpuMs() - before;
    samples += batches.length * SAMPLES_PER_SPILL;
  }
  return samples;
}

async function queryOurs({ archive }: Storage, figures: Figures): Promise<QueryResults> {
  const [metric, host] = [getMetricName(0), getHostName(HOSTS >> 1)];
  const range = { fromMs: START_MS, toMs: END_MS };
  const raw = await measure(figures, RAW, () => archive.read({ key: { cluster: "khab", host, metric }, ...range }));
  const query = { cluster: "khab", metric, ...range, stepMs: DAY_STEP_MS, cellsMax: 1e7 };
  const buckets = await measure(figures, DAY, () => archive.bucketMany?.(query) ?? Promise.resolve(undefined));
  for (const [label, stepMs] of YEAR_STEPS) {
    const year = { cluster: "khab", host: "year", metric: "load_year", fromMs: END_MS - YEAR_MS, toMs: END_MS };
    await measure(figures, label, async () => archive.bucketMany?.({ ...year, stepMs, cellsMax: 1e7 }));
  }
  if (raw?.kind !== "number" || buckets === undefined) throw new Error("the queries returned no data");
  const day: QueryResults["day"] = new Map();
  for (const [row, name] of buckets.names.entries()) {
    const { startMs, stepMs, min, avg, max } = getRowBuckets(buckets.table, row);
    day.set(name, new Map([...avg].map((mean, i) => [startMs + i * stepMs, [min[i] ?? 0, mean, max[i] ?? 0]])));
  }
  return { samples: raw.values.length, sumOfSamples: raw.values.reduce((sum, value) => sum + value, 0), day };
}

const formatImportLine = ({ key, series }: SeriesBatch) =>
  JSON.stringify({
    metric: { __name__: key.metric, host: key.host },
    values: series.kind === "number" ? [...series.values] : [],
    timestamps: [...series.timesMs],
  });

async function post(url: string, body: string): Promise<void> {
  const result = await fetch(url, { method: "POST", body });
  await result.text();
  if (!result.ok) throw new Error(`${url}: HTTP ${result.status}`);
}

interface Victoria {
  readonly url: string;
  readonly pid: number;
}

async function writeTheirs({ url, pid }: Victoria, figures: Figures): Promise<void> {
  const before = readProcessCpuMs(pid);
  for (const batches of generateDaySpills())
    await post(`${url}/api/v1/import`, batches.map(formatImportLine).join("\n"));
  await fetch(`${url}/internal/force_flush`);
  figures.cpuMs += readProcessCpuMs(pid) - before;
}

interface Matrix {
  readonly data: { readonly result: readonly { metric: Record<string, string>; values: [number, string][] }[] };
}

async function queryTheirs({ url }: Victoria, figures: Figures): Promise<QueryResults> {
  const [metric, host] = [getMetricName(0), getHostName(HOSTS >> 1)];
  const get = async (path: string, query: Record<string, string>) => {
    const result = await fetch(`${url}${path}?${new URLSearchParams(query)}`);
    const text = await result.text();
    if (!result.ok) throw new Error(`${path}: HTTP ${result.status}: ${text.slice(0, 200)}`);
    return text;
  };
  const createRangeParams = (fromMs: number, stepMs: number) => ({
    start: String((fromMs + stepMs) / 1_000),
    end: String(END_MS / 1_000),
    step: String(stepMs / 1_000),
    nocache: "1",
  });
  const raw = await measure(figures, RAW, () =>
    get("/api/v1/export", {
      "match[]": `${metric}{host="${host}"}`,
      start: String(START_MS / 1_000),
      end: String(END_MS / 1_000),
    }),
  );
  const formatRollup = (selector: string, stepMs: number) => `rollup(${selector}[${stepMs / 1_000}s])`;
  const day = await measure(figures, DAY, () =>
    get("/api/v1/query_range", {
      query: formatRollup(metric, DAY_STEP_MS),
      ...createRangeParams(START_MS, DAY_STEP_MS),
    }),
  );
  for (const [label, stepMs] of YEAR_STEPS) {
    const query = formatRollup("load_year", stepMs);
    await measure(figures, label, () =>
      get("/api/v1/query_range", { query, ...createRangeParams(END_MS - YEAR_MS, stepMs) }),
    );
  }
  const values = raw
    .trim()
    .split("\n")
    .flatMap((line) => (JSON.parse(line) as { values: number[] }).values);
  const byHost: QueryResults["day"] = new Map();
  const positions = { min: 0, avg: 1, max: 2 } as const;
  for (const { metric: labels, values: points } of (JSON.parse(day) as Matrix).data.result) {
    const host = labels["host"] ?? "";
    const steps = byHost.get(host) ?? new Map<number, [number, number, number]>();
    byHost.set(host, steps);
    for (const [endS, text] of points) {
      const stepMs = endS * 1_000 - DAY_STEP_MS;
      const cell = steps.get(stepMs) ?? [Number.NaN, Number.NaN, Number.NaN];
      cell[positions[labels["rollup"] as keyof typeof positions]] = Number(text);
      steps.set(stepMs, cell);
    }
  }
  return { samples: values.length, sumOfSamples: values.reduce((sum, value) => sum + value, 0), day: byHost };
}

/** Returns the allocated disk space, as reported by du. */
function measureDiskBytes(path: string): number {
  return Number(execFileSync("du", ["-s", "--block-size=1", path], { encoding: "utf8" }).split("\t")[0]);
}

function print(ours: Figures, theirs: Figures | undefined, samples: number): void {
  const printRow = (label: string, a: string, b: string) =>
    printLine(`  ${label.padEnd(72)} ${a.padStart(10)} ${b.padStart(10)}`);
  printRow("", "ours", theirs === undefined ? "" : "victoria");
  const bytes = (figures: Figures | undefined) => (figures === undefined ? "" : (figures.bytes / samples).toFixed(3));
  printRow("bytes per sample on disk (budget 1)", bytes(ours), bytes(theirs));
  const formatCpu = (figures: Figures | undefined) =>
    figures === undefined ? "" : `${((figures.cpuMs * 1e6) / samples).toFixed(0)} ns`;
  printRow("CPU per sample written, all threads", formatCpu(ours), formatCpu(theirs));
  for (const [label, times] of ours.times) {
    const other = theirs?.times.get(label);
    printRow(label, `${median(times).toFixed(2)} ms`, other === undefined ? "" : `${median(other).toFixed(2)} ms`);
  }
}

test("compares the SQLite store with victoria-metrics", { timeout: 240_000 }, async () => {
  const ours: Figures = { bytes: 0, cpuMs: 0, times: new Map() };
  const storage = await openStorage({
    stateDir: join(directory, "state"),
    config: DEFAULT_CONFIG,
    logger: silentLogger,
    clock: systemClock,
    workerUrl: compiled.url("storage/worker/worker.ts"),
  });
  const startMs = performance.now();
  const samples = await writeOurs(storage, ours);
  printLine(
    `seed ${SEED}, ${HOSTS} hosts x ${METRICS} metrics x a day: ${samples} samples in spills of ${SAMPLES_PER_SPILL}`,
  );
  printLine(`  written in ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
  // The size is measured before the year of data is added.
  await storage.close();
  ours.bytes = measureDiskBytes(join(directory, "state"));
  const reopened = await openStorage({
    stateDir: join(directory, "state"),
    config: DEFAULT_CONFIG,
    logger: silentLogger,
    clock: systemClock,
    workerUrl: compiled.url("storage/worker/worker.ts"),
  });
  for (const part of generateYearParts()) await reopened.archive.append([part]);
  const ourResults = await queryOurs(reopened, ours);
  await reopened.close();
  const skipReason = getSkipReason("victoria-metrics");
  if (skipReason !== undefined) {
    printLine(`  ${skipReason}: measuring only ours`);
    return print(ours, undefined, samples);
  }
  const theirs: Figures = { bytes: 0, cpuMs: 0, times: new Map() };
  const server = await startVictoriaMetrics(directory);
  let theirResults: QueryResults;
  try {
    await writeTheirs(server, theirs);
    await fetch(`${server.url}/internal/force_merge`);
    await sleep(systemClock, MERGE_MS, new AbortController().signal);
    theirs.bytes = measureDiskBytes(join(directory, "victoria"));
    await post(`${server.url}/api/v1/import`, [...generateYearParts()].map(formatImportLine).join("\n"));
    await fetch(`${server.url}/internal/force_flush`);
    theirResults = await queryTheirs(server, theirs);
  } finally {
    await server.stop();
  }
  print(ours, theirs, samples);
  expect(theirResults.samples).toBe(ourResults.samples);
  expect(theirResults.sumOfSamples).toBeCloseTo(ourResults.sumOfSamples, 5);
  expect(theirResults.day.size).toBe(HOSTS);
  for (const [host, steps] of theirResults.day) {
    const ourSteps = ourResults.day.get(host);
    expect(steps.size).toBe(240);
    for (const [stepMs, cell] of steps) {
      const ourCell = ourSteps?.get(stepMs) ?? [];
      for (const [i, value] of cell.entries()) expect(Math.abs(value - (ourCell[i] ?? Number.NaN))).toBeLessThan(1e-6);
    }
  }
});
