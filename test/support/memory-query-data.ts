/** Query data from the given series: each sample counts once and is valid for five minutes, as in Prometheus. */
import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { matches } from "../../core/promql/parse/matcher.js";

export const LOOKBACK_MS = 5 * 60_000;

export function memoryQueryData(series: readonly SeriesData[]): QueryData {
  return {
    async select({ matchers, fromMs, toMs }: Selection) {
      return series.filter(({ name, labels, timesMs, holdMs }) => {
        const isThere = timesMs.some((timeMs) => timeMs <= toMs && timeMs + holdMs > fromMs);
        const textOf = (label: string) => (label === METRIC_NAME ? name : labels.get(label));
        return isThere && matchers.every((matcher) => matches(matcher, textOf(matcher.label)));
      });
    },
  };
}

/** One sample every `stepMs`, starting at time 0; undefined omits one. */
export function madeSeries(
  name: string,
  labels: Readonly<Record<string, string>>,
  values: readonly (number | undefined)[],
  stepMs = 60_000,
): SeriesData {
  const there = values.flatMap((value, i) => (value === undefined ? [] : [[i * stepMs, value] as const]));
  return {
    name,
    labels: Labels.of(labels),
    timesMs: Float64Array.from(there, ([timeMs]) => timeMs),
    values: Float64Array.from(there, ([, value]) => value),
    holdMs: LOOKBACK_MS,
    repeatMs: 0,
  };
}
