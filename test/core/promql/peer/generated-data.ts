import type { SeriesData } from "../../../../core/promql/data.js";
import { Labels } from "../../../../core/promql/labels.js";
import { LOOKBACK_MS } from "../../../support/memory-query-data.js";
import type { SeededRandom } from "../../../support/seeded-random.js";

/** Start time of the data, aligned with a Prometheus block boundary. */
export const DATA_START_S = 1_700_006_400;
export const DATA_SECONDS = 3_600;
const STEP_MS = 15_000;
/** A sub-second offset that does not occur in the time, range or step of any query. */
export const ODD_MS = 137;

export const HOSTS = ["n1", "n2", "n3", "n4"] as const;
const RACK: Readonly<Record<string, string>> = { n1: "r1", n2: "r1", n3: "r2", n4: "r2" };
const JOB: Readonly<Record<string, string>> = { n1: "node", n2: "node", n3: "node", n4: "batch" };
export const BOUNDS = ["0.125", "0.5", "1", "4", "+Inf"] as const;

type NextValue = (previous: number, i: number) => number | undefined;

/**
 * Generates an hour of data for four hosts, with gauges, counters with resets, histograms, gaps, NaN and infinities.
 * Values are multiples of 1/8, so that sums are exact in any order. No sample is at the start or end of a query's
 * range.
 */
export function generateData(random: SeededRandom): SeriesData[] {
  const series: SeriesData[] = [];
  const add = (name: string, labels: Readonly<Record<string, string>>, next: NextValue, delayS = random.below(15)) => {
    const samples: [number, number][] = [];
    let value = 0;
    for (let i = 0; i < (DATA_SECONDS * 1_000) / STEP_MS; i++) {
      const nextValue = next(value, i);
      if (nextValue === undefined) continue;
      value = nextValue;
      samples.push([DATA_START_S * 1_000 + i * STEP_MS + delayS * 1_000 + ODD_MS, nextValue]);
    }
    series.push({
      name,
      labels: Labels.of(labels),
      timesMs: Float64Array.from(samples, ([timeMs]) => timeMs),
      values: Float64Array.from(samples, ([, nextValue]) => nextValue),
      holdMs: LOOKBACK_MS,
      repeatMs: 0,
    });
  };
  const withGaps = (next: NextValue): NextValue => {
    const from = random.below(200);
    const to = from + 10 + random.below(50);
    return (previous, i) => ((i > from && i < to) || random.chance(0.03) ? undefined : next(previous, i));
  };
  const createCounter = (step: number): NextValue => {
    // The start value is high enough that extrapolation never reaches zero within a range, because that rule differs
    // between Prometheus versions.
    const start = 100_000 + random.below(1_000);
    return (previous, i) => (i === 0 ? start : random.chance(0.01) ? previous / 4 : previous + random.below(step));
  };
  for (const host of HOSTS) {
    const labels = { job: JOB[host] as string, host, rack: RACK[host] as string };
    add(
      "load",
      labels,
      withGaps((previous) => Math.abs(previous + (random.below(17) - 8) / 8)),
    );
    for (const sensor of ["a", "b"])
      add("temp", { ...labels, sensor }, (previous) => (random.chance(0.7) ? previous : random.below(5) - 1));
    for (const code of ["200", "500"]) add("requests_total", { ...labels, code }, withGaps(createCounter(40)));
    add("started_total", labels, (previous, i) => (i === 0 || random.chance(0.02) ? 0 : previous + random.below(3)));
    add("odd", labels, () => random.pick([Number.NaN, Infinity, -Infinity, 0, 1, -1, 1, 2.5, 1e100]));
    const rank = HOSTS.indexOf(host) / 8;
    add("ranked", labels, () => random.below(9) - 4 + rank);
    const counts = BOUNDS.map(() => 10_000);
    const buckets = Array.from({ length: 240 }, () => {
      const observedBucket = random.below(BOUNDS.length);
      return BOUNDS.map((_, bound) => {
        counts[bound] = (counts[bound] as number) + (bound >= observedBucket ? random.below(2) + 1 : 0);
        return counts.slice(0, bound + 1).reduce((upperBound, count) => Math.max(upperBound, count), 0);
      });
    });
    for (const [bound, le] of BOUNDS.entries()) {
      if (host === "n3" && le === "+Inf") continue;
      add("latency_bucket", { ...labels, le }, (_, i) => buckets[i]?.[bound]);
    }
    add("info", { host, os: host === "n4" ? "bsd" : "linux", note: 'a "b"\\c' }, () => 1);
  }
  for (const rack of ["r1", "r2", "r3"])
    add(
      "power",
      { rack },
      withGaps(() => 200 + random.below(400) / 8),
    );
  for (const job of ["node", "batch"]) add("quota", { job }, (_, i) => 2 + (i % 3));
  add("site", {}, () => 3, 0);
  return series;
}

/** Formats the series as OpenMetrics text with timestamps, which Prometheus can import. */
export function toOpenMetrics(series: readonly SeriesData[]): string {
  const lines = series.flatMap(({ name, labels, timesMs, values }) => {
    const pairs = [...labels.entries()].map(([label, value]) => `${label}=${JSON.stringify(value)}`);
    return Array.from(
      timesMs,
      (timeMs, i) => `${name}{${pairs}} ${formatValue(values[i] as number)} ${(timeMs / 1_000).toFixed(3)}`,
    );
  });
  return `${lines.join("\n")}\n# EOF\n`;
}

const formatValue = (value: number) => String(value).replace("Infinity", "Inf").replace(/^Inf/, "+Inf");
