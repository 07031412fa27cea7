/**
 * Simulates eight days of polling every 15 s: 46,080 rounds of 100 hosts with 39 metrics. It uses a virtual clock with
 * the real reader, table, log, window, triggers and SQLite, and kills and restarts the collector halfway through. No
 * data may be lost, which is verified with all counts and with the values of a few hosts that the emulator can
 * recompute. Neither memory nor disk usage may grow after reaching the configured size.
 *
 * ROUNDS=46080 and HOSTS=100 set the size. SEED and BENCH_DIR work as in the other benchmarks.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { collectGarbage } from "../support/collect-garbage.js";
import { EmulatedCluster } from "./emulator/cluster.js";
import { DocumentWriter } from "./emulator/document.js";
import { SEED, TEMPLATE } from "./emulator/start.js";
import { readTemplate } from "./emulator/template.js";
import { CLUSTER, SoakCollector } from "./soak/soak-collector.js";

const ROUNDS = Number(process.env["ROUNDS"] ?? 46_080);
const HOSTS = Number(process.env["HOSTS"] ?? 100);
const INTERVAL_S = 15;
const START_S = 1_800_000_000;
const SAMPLES = 48;
const ROUNDS_PER_SAMPLE = Math.max(1, Math.floor(ROUNDS / SAMPLES));

/**
 * Retention period in rounds: an eighth of the run (one day by default), but never less than the one-hour minimum that
 * the configuration allows.
 */
const RETAINED_ROUNDS = Math.max(240, Math.floor(ROUNDS / 8));

/** Hosts whose metrics are all checked: the first row, the last row, and one in between. */
const CHECKED_HOSTS = [0, 17, HOSTS - 1].filter((host) => host < HOSTS);

/**
 * Maximum ratio of memory use to its peak in the second quarter of the run. The window and SQLite's caches are full by
 * then. Normal heap fluctuation stays below this ratio.
 */
const GROWTH_MAX = 1.1;
const GROWTH_BYTES_MAX = 4 * 2 ** 20;
/**
 * Maximum growth factor for disk usage. Some slack is needed because segments and pages are freed later than the data
 * in them.
 */
const DISK_GROWTH_MAX = 1.15;
/**
 * Maximum journal size. The journal is compacted when it reaches three times the size of its live data. Live data is at
 * most 5 MB: the newest 10,000 events of about 450 bytes each, plus the firing alerts.
 */
const JOURNAL_BYTES_MAX = 16 * 2 ** 20;

interface Sample {
  readonly round: number;
  readonly heapBytes: number;
  readonly rssBytes: number;
  readonly windowBytes: number;
  /** Peak log size since the previous sample. The peak is used because the log is nearly empty after a spill. */
  readonly log: number;
  readonly journal: number;
  readonly history: number;
  /** Whether the collector was killed since the previous sample. */
  readonly afterKill: boolean;
}

test(`runs ${ROUNDS} rounds without data loss or growth in memory or disk usage (seed ${SEED})`, {
  timeout: 0,
}, async () => {
  const directory = mkdtempSync(join(process.env["BENCH_DIR"] ?? tmpdir(), "grate-soak-"));
  const template = readTemplate(TEMPLATE);
  const options = { name: CLUSTER, hosts: HOSTS, seed: SEED, intervalS: INTERVAL_S, fresh: "all" } as const;
  const cluster = new EmulatedCluster(template, options);
  const writer = new DocumentWriter(template, cluster);
  const keep = `${RETAINED_ROUNDS * INTERVAL_S}s`;
  let collector = await SoakCollector.start({ directory, startMs: START_S * 1_000, keep });
  const counts = { newCells: 0, frames: 0, restarts: 0, checked: 0 };
  const samples: Sample[] = [];
  let logBytesMax = 0;
  let afterKill = false;
  const startedMs = performance.now();
  try {
    for (let round = 0; round < ROUNDS; round++) {
      writer.prepare(round);
      const report = collector.read(writer.document(START_S + round * INTERVAL_S));
      if (!report.complete || report.malformed > 0) throw new Error(`round ${round}: ${report.errors.join("; ")}`);
      logBytesMax = Math.max(logBytesMax, collector.health().counters["logBytes"] ?? 0);
      if (round === Math.floor(ROUNDS / 2)) {
        addCounts(counts, collector);
        await collector.kill();
        collector = await SoakCollector.start({ directory, startMs: collector.clock.nowMs(), keep });
        counts.restarts++;
        afterKill = true;
        expect(collector.health().counters["logTornBytes"]).toBe(0);
      }
      await collector.clock.advance(INTERVAL_S * 1_000);
      if ((round + 1) % ROUNDS_PER_SAMPLE === 0) {
        // Collect twice, because off-heap memory is not freed until after the first pass.
        collectGarbage();
        await new Promise((resolve) => setImmediate(resolve));
        collectGarbage();
        samples.push({ ...takeSample(round, collector), log: logBytesMax, afterKill });
        logBytesMax = 0;
        afterKill = false;
        counts.checked += await check(collector, cluster, round);
        printProgress(round, startedMs, samples.at(-1) as Sample);
      }
    }
    addCounts(counts, collector);
    expect(collector.health().messages).toEqual([]);
    expect(collector.health().counters["lostFrames"]).toBe(0);
    expect(counts.frames).toBe(ROUNDS);
    expect(counts.newCells).toBe(ROUNDS * HOSTS * template.metrics.length);
    await collector.stop();
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  printLine(
    `${counts.newCells} samples taken, ${counts.checked} compared with calculated values, killed ${counts.restarts} time`,
  );
  printLine(`${((performance.now() - startedMs) / 60_000).toFixed(1)} min`);
  expectNoGrowth("memory after garbage collection", samples, "heapBytes", GROWTH_MAX, GROWTH_BYTES_MAX);
  const [killed, others] = [samples.filter((entry) => entry.afterKill), samples.filter((entry) => !entry.afterKill)];
  const logMax = expectNoGrowth("frame log", others, "log", DISK_GROWTH_MAX, 0);
  // Segments that were archived but not yet deleted at the time of the kill remain until the next spill. This
  // temporarily doubles the log size.
  for (const { log } of killed) expect(log, "frame log after the kill").toBeLessThanOrEqual(2 * logMax);
  expectNoGrowth("history.db", samples, "history", DISK_GROWTH_MAX, 0);
  const journal = Math.max(...samples.map((sample) => sample.journal));
  printLine(`trigger journal: at most ${formatMegabytes(journal)} MB; limit ${formatMegabytes(JOURNAL_BYTES_MAX)}`);
  expect(journal).toBeLessThanOrEqual(JOURNAL_BYTES_MAX);
});

function addCounts(counts: { newCells: number; frames: number }, collector: SoakCollector): void {
  const { counters } = collector.health();
  counts.newCells += counters["newCells"] ?? 0;
  counts.frames += counters["frames"] ?? 0;
}

function takeSample(round: number, collector: SoakCollector): Omit<Sample, "log" | "afterKill"> {
  const { heapUsed, external, rss } = process.memoryUsage();
  const windowBytes = collector.health().counters["windowBytes"] ?? 0;
  return { round, heapBytes: heapUsed + external, rssBytes: rss, windowBytes, ...collector.measureDiskBytes() };
}

/**
 * Verifies the firing alerts and every value that the sampled hosts sent since the last check. Rounds that are no
 * longer retained are skipped.
 * @returns the number of values compared
 */
async function check(collector: SoakCollector, cluster: EmulatedCluster, newest: number): Promise<number> {
  const oldest = Math.max(0, newest - Math.min(ROUNDS_PER_SAMPLE, RETAINED_ROUNDS - 2));
  let compared = 0;
  for (const host of CHECKED_HOSTS) {
    for (const [metric, { name, type }] of cluster.metrics.entries()) {
      const times: number[] = [];
      const values: (number | string)[] = [];
      for (let round = oldest; round <= newest; round++) {
        times.push((START_S + round * INTERVAL_S - cluster.tnAt(host, metric, round)) * 1_000);
        const text = cluster.textAt(host, metric, round);
        values.push(type === "string" ? text : Number(text));
      }
      const history = await collector.history(
        cluster.getHostName(host),
        name,
        times[0] as number,
        (times.at(-1) as number) + 1,
      );
      if (history === undefined || history.kind === "buckets")
        throw new Error(`no history of ${name} in round ${newest}`);
      const actual: (number | string)[] = history.kind === "text" ? [...history.texts] : Array.from(history.values);
      expect(Array.from(history.timesMs), `times of ${name} up to round ${newest}`).toEqual(times);
      expect(actual, `values of ${name} up to round ${newest}`).toEqual(values);
      compared += values.length;
    }
  }
  const load = cluster.metrics.findIndex(({ name }) => name === "load_one");
  const loaded = Array.from({ length: HOSTS }, (_, host) => host)
    .filter((host) => Number(cluster.textAt(host, load, newest)) > 18)
    .map((host) => cluster.getHostName(host));
  expect(collector.listFiringHosts("load")).toEqual(loaded.sort());
  return compared;
}

/**
 * Checks the peak of the second half of the run against the peak of the preceding quarter.
 * @returns the limit
 */
function expectNoGrowth(
  label: string,
  samples: readonly Sample[],
  key: "heapBytes" | "log" | "history",
  factor: number,
  slackBytes: number,
): number {
  const findMax = (from: number, to: number) =>
    Math.max(...samples.slice(samples.length * from, samples.length * to).map((sample) => sample[key]));
  const [before, after] = [findMax(0.25, 0.5), findMax(0.5, 1)];
  const bound = before * factor + slackBytes;
  printLine(
    `${label}: at most ${formatMegabytes(before)} MB in the second quarter, ${formatMegabytes(after)} MB after it; limit ${formatMegabytes(bound)}`,
  );
  expect(after, label).toBeLessThanOrEqual(bound);
  return bound;
}

function printProgress(round: number, startedMs: number, sample: Sample): void {
  const done = (round + 1) / ROUNDS;
  const leftMin = ((performance.now() - startedMs) * (1 / done - 1)) / 60_000;
  printLine(
    `${(done * 100).toFixed(0).padStart(3)} %, ${leftMin.toFixed(1)} min left: heap ${formatMegabytes(sample.heapBytes)} MB, ` +
      `RSS ${formatMegabytes(sample.rssBytes)}, window ${formatMegabytes(sample.windowBytes)}, log ${formatMegabytes(sample.log)}, ` +
      `journal ${formatMegabytes(sample.journal)}, history ${formatMegabytes(sample.history)}`,
  );
}

function formatMegabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(1);
}

function printLine(text: string): void {
  process.stdout.write(`${text}\n`);
}
