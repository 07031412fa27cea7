import type { Clock } from "../../core/base/clock.js";
import type { SeriesData } from "../../core/promql/data.js";
import type { QueryPort } from "../../core/promql/port.js";
import { runQuery } from "../../core/promql/run.js";
import { createFakeSeries, createMemoryQueryData } from "./memory-query-data.js";

/** Creates a query port that evaluates queries against the given series. */
export function createMemoryQueryPort(series: readonly SeriesData[], clock: Clock): QueryPort {
  const data = createMemoryQueryData(series);
  return {
    query: (query, signal) => runQuery(query, { data, clock, signal }),
    async series(selectors, fromMs, toMs) {
      const range = { fromMs, toMs, seriesMax: 1_000, samplesMax: 1_000_000 };
      const found = await Promise.all(selectors.map((matchers) => data.select({ matchers, ...range })));
      return [...new Set(found.flat())];
    },
  };
}

/** Creates a series with one sample per minute, ending at `endMs`. */
export function createSeriesUntil(
  endMs: number,
  name: string,
  labels: Readonly<Record<string, string>>,
  values: readonly (number | undefined)[],
): SeriesData {
  const template = createFakeSeries(name, labels, values);
  const startMs = endMs - (values.length - 1) * 60_000;
  return { ...template, timesMs: template.timesMs.map((timeMs) => startMs + timeMs) };
}
