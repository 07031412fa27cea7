/** Pure functions that merge chart responses, so that only new values need to be requested. */
import type { Values } from "../../../core/chart/paths.js";
import type { ChartResponse, ChartResult, ChartSeries, HostHistoryResponse, Steps } from "../../api/chart.js";

type List = readonly (number | null)[];

/**
 * Returns the start time for the next request, in epoch ms. The request overlaps the cached steps because the newest
 * step may have been computed before all of its values arrived.
 */
export function getTailStartMs({ startMs, stepMs, count }: Steps): number {
  return startMs + Math.max(0, count - 2) * stepMs;
}

/** Whether the cached values cover the beginning of the range, so that only its end is missing. */
export function coversStart({ startMs, stepMs, count }: Steps, fromMs: number, wantedStepMs: number): boolean {
  const endMs = startMs + count * stepMs;
  return stepMs === wantedStepMs && startMs <= fromMs + stepMs && endMs >= fromMs;
}

/** Whether a query's past values depend on where the range begins or ends, as in "topk(5, load_one @ end())". */
export function dependsOnRange(query: string): boolean {
  return /@\s*(?:start|end)\b/.test(query);
}

/**
 * Creates a function that joins a list from the cached response with the corresponding list from the tail response,
 * starting at `fromMs`.
 */
function createJoiner(cached: Steps, tail: Steps, fromMs: number): { steps: Steps; join(a?: List, b?: List): List } {
  const { stepMs } = cached;
  const startMs = Math.max(cached.startMs, Math.ceil(fromMs / stepMs) * stepMs);
  const skipCount = Math.round((startMs - cached.startMs) / stepMs);
  const keepCount = Math.max(0, Math.round((tail.startMs - startMs) / stepMs));
  const count = keepCount + tail.count;
  return {
    steps: { startMs, stepMs, count },
    join: (a = [], b = []) => {
      const retained = a.slice(skipCount, skipCount + keepCount);
      while (retained.length < keepCount) retained.push(null);
      return retained.concat(b.length === 0 ? new Array<null>(tail.count).fill(null) : b);
    },
  };
}

/** Appends newly fetched steps to a cached chart, and drops the steps before `fromMs`. */
export function joinCharts(cached: ChartResponse, tail: ChartResponse, fromMs: number): ChartResponse {
  const { steps, join } = createJoiner(cached, tail, fromMs);
  return { ...steps, results: tail.results.map((result, i) => joinResult(cached.results[i], result, join)) };
}

type Join = (a?: List, b?: List) => List;

function joinResult(cached: ChartResult | undefined, tail: ChartResult, join: Join): ChartResult {
  if (tail.error !== undefined) return tail;
  const newer = new Map(tail.series.map((series) => [getSeriesKey(series), series]));
  const series = (cached?.series ?? []).map((old): ChartSeries => {
    const key = getSeriesKey(old);
    const next = newer.get(key);
    newer.delete(key);
    const hasNow = old.now !== undefined || next?.now !== undefined;
    return { labels: old.labels, values: join(old.values, next?.values), ...(hasNow && { now: next?.now ?? null }) };
  });
  for (const next of newer.values()) series.push({ ...next, values: join([], next.values) });
  return {
    ...tail,
    series: series.filter(({ values, now }) => typeof now === "number" || values.some((value) => value !== null)),
  };
}

/** Returns a key that identifies a series by its labels. */
export function getSeriesKey({ labels }: Pick<ChartSeries, "labels">): string {
  return JSON.stringify(Object.entries(labels));
}

/** Appends newly fetched steps to a cached host history. Only averages are kept, because pages show nothing else. */
export function joinHostHistories(
  cached: HostHistoryResponse,
  tail: HostHistoryResponse,
  fromMs: number,
): HostHistoryResponse {
  const { steps, join } = createJoiner(cached, tail, fromMs);
  const [older, newer] = [cached, tail].map(({ metrics }) => new Map(metrics.map(({ name, avg }) => [name, avg])));
  const names = new Set([...cached.metrics, ...tail.metrics].map(({ name }) => name));
  return { ...steps, metrics: Array.from(names, (name) => ({ name, avg: join(older?.get(name), newer?.get(name)) })) };
}

/**
 * Resamples values to the steps of `to`, using the nearest value for each step.
 * @param shiftMs how far to shift the values forward in time
 */
export function resample(values: Values, from: Steps, to: Steps, shiftMs = 0): (number | null)[] {
  return Array.from({ length: to.count }, (_, i) => {
    const timeMs = to.startMs + i * to.stepMs - shiftMs;
    return values[Math.round((timeMs - from.startMs) / from.stepMs)] ?? null;
  });
}
