import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { matches } from "../../core/promql/parse/matcher.js";

export const LOOKBACK_MS = 5 * 60_000;

/**
 * Creates query data from the given series. As in Prometheus, samples are not repeated and the lookback window is five
 * minutes.
 */
export function createMemoryQueryData(series: readonly SeriesData[]): QueryData {
  return {
    async select({ matchers, fromMs, toMs }: Selection) {
      return series.filter(({ name, labels, timesMs, holdMs }) => {
        const isInRange = timesMs.some((timeMs) => timeMs <= toMs && timeMs + holdMs > fromMs);
        const getLabel = (label: string) => (label === METRIC_NAME ? name : labels.get(label));
        return isInRange && matchers.every((matcher) => matches(matcher, getLabel(matcher.label)));
      });
    },
  };
}

/** Creates a series with one sample every `stepMs`, starting at time 0. An undefined value omits a sample. */
export function createFakeSeries(
  name: string,
  labels: Readonly<Record<string, string>>,
  values: readonly (number | undefined)[],
  stepMs = 60_000,
): SeriesData {
  const present = values.flatMap((value, i) => (value === undefined ? [] : [[i * stepMs, value] as const]));
  return {
    name,
    labels: Labels.of(labels),
    timesMs: Float64Array.from(present, ([timeMs]) => timeMs),
    values: Float64Array.from(present, ([, value]) => value),
    holdMs: LOOKBACK_MS,
    repeatMs: 0,
  };
}
