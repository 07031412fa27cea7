/**
 * Generated data: an hour of four hosts with gauges, counters with resets, histograms, gaps, NaN and infinities. Values are
 * multiples of 1/8, so that sums are exact in any order. No sample is at the start or end of a query's range.
 */
import type { SeriesData } from "../../../../core/promql/data.js";
import { Labels } from "../../../../core/promql/labels.js";
import { LOOKBACK_MS } from "../../../support/memory-query-data.js";
import type { SeededRandom } from "../../../support/seeded-random.js";

/** The start of a block in Prometheus. */
export const DATA_START_S = 1_700_006_400;
export const DATA_SECONDS = 3_600;
const STEP_MS = 15_000;
/** No time, range or step of a query contains this fraction of a second. */
export const ODD_MS = 137;

export const HOSTS = ["n1", "n2", "n3", "n4"] as const;
const RACK: Readonly<Record<string, string>> = { n1: "r1", n2: "r1", n3: "r2", n4: "r2" };
const JOB: Readonly<Record<string, string>> = { n1: "node", n2: "node", n3: "node", n4: "batch" };
export const BOUNDS = ["0.125", "0.5", "1", "4", "+Inf"] as const;

type Next = (before: number, i: number) => number | undefined;

export function madeData(random: SeededRandom): SeriesData[] {
  const series: SeriesData[] = [];
  const add = (name: string, labels: Readonly<Record<string, string>>, next: Next, lateS = random.below(15)) => {
    const samples: [number, number][] = [];
    let value = 0;
    for (let i = 0; i < (DATA_SECONDS * 1_000) / STEP_MS; i++) {
      const found = next(value, i);
      if (found === undefined) continue;
      value = found;
      samples.push([DATA_START_S * 1_000 + i * STEP_MS + lateS * 1_000 + ODD_MS, found]);
    }
    series.push({
      name,
      labels: Labels.of(labels),
      timesMs: Float64Array.from(samples, ([timeMs]) => timeMs),
      values: Float64Array.from(samples, ([, found]) => found),
      holdMs: LOOKBACK_MS,
      repeatMs: 0,
    });
  };
  const gaps = (next: Next): Next => {
    const from = random.below(200);
    const to = from + 10 + random.below(50);
    return (before, i) => ((i > from && i < to) || random.chance(0.03) ? undefined : next(before, i));
  };
  const counter = (step: number): Next => {
    // High enough that extrapolation never reaches zero within a range, because Prometheus has changed that rule.
    const start = 100_000 + random.below(1_000);
    return (before, i) => (i === 0 ? start : random.chance(0.01) ? before / 4 : before + random.below(step));
  };
  for (const host of HOSTS) {
    const labels = { job: JOB[host] as string, host, rack: RACK[host] as string };
    add(
      "load",
      labels,
      gaps((before) => Math.abs(before + (random.below(17) - 8) / 8)),
    );
    for (const sensor of ["a", "b"])
      add("temp", { ...labels, sensor }, (before) => (random.chance(0.7) ? before : random.below(5) - 1));
    for (const code of ["200", "500"]) add("requests_total", { ...labels, code }, gaps(counter(40)));
    add("started_total", labels, (before, i) => (i === 0 || random.chance(0.02) ? 0 : before + random.below(3)));
    add("odd", labels, () => random.pick([Number.NaN, Infinity, -Infinity, 0, 1, -1, 1, 2.5, 1e100]));
    const rank = HOSTS.indexOf(host) / 8;
    add("ranked", labels, () => random.below(9) - 4 + rank);
    const counts = BOUNDS.map(() => 10_000);
    const buckets = Array.from({ length: 240 }, () => {
      const seen = random.below(BOUNDS.length);
      return BOUNDS.map((_, bound) => {
        counts[bound] = (counts[bound] as number) + (bound >= seen ? random.below(2) + 1 : 0);
        return counts.slice(0, bound + 1).reduce((most, count) => Math.max(most, count), 0);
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
      gaps(() => 200 + random.below(400) / 8),
    );
  for (const job of ["node", "batch"]) add("quota", { job }, (_, i) => 2 + (i % 3));
  add("site", {}, () => 3, 0);
  return series;
}

export function openMetrics(series: readonly SeriesData[]): string {
  const lines = series.flatMap(({ name, labels, timesMs, values }) => {
    const pairs = [...labels.entries()].map(([label, value]) => `${label}=${JSON.stringify(value)}`);
    return Array.from(
      timesMs,
      (timeMs, i) => `${name}{${pairs}} ${spoken(values[i] as number)} ${(timeMs / 1_000).toFixed(3)}`,
    );
  });
  return `${lines.join("\n")}\n# EOF\n`;
}

const spoken = (value: number) => String(value).replace("Infinity", "Inf").replace(/^Inf/, "+Inf");
