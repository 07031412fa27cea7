/** Answers queries with the given series. */
import type { Clock } from "../../core/base/clock.js";
import type { SeriesData } from "../../core/promql/data.js";
import type { QueryPort } from "../../core/promql/port.js";
import { runQuery } from "../../core/promql/run.js";
import { madeSeries, memoryQueryData } from "./memory-query-data.js";

export function memoryQueryPort(series: readonly SeriesData[], clock: Clock): QueryPort {
  const data = memoryQueryData(series);
  return {
    query: (query, signal) => runQuery(query, { data, clock, signal }),
    async series(selectors, fromMs, toMs) {
      const range = { fromMs, toMs, seriesMax: 1_000, samplesMax: 1_000_000 };
      const found = await Promise.all(selectors.map((matchers) => data.select({ matchers, ...range })));
      return [...new Set(found.flat())];
    },
  };
}

/** One sample per minute, up to `endMs`. */
export function seriesUntil(
  endMs: number,
  name: string,
  labels: Readonly<Record<string, string>>,
  values: readonly (number | undefined)[],
): SeriesData {
  const made = madeSeries(name, labels, values);
  const startMs = endMs - (values.length - 1) * 60_000;
  return { ...made, timesMs: made.timesMs.map((timeMs) => startMs + timeMs) };
}
