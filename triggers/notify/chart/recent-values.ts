import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import type { QueryData, SeriesData } from "../../../core/promql/data.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";

export type RecentSamples = Pick<SeriesData, "timesMs" | "values" | "holdMs">;

/** Reads the samples of a host's metric. Resolves to undefined if there are none. */
export type RecentValues = (
  labels: AlertLabels,
  metric: string,
  sinceMs: number,
  untilMs: number,
) => Promise<RecentSamples | undefined>;

/** Maximum number of samples to read, enough for a day of polling every 5 s. */
const SAMPLES_MAX = 20_000;
/** Maximum number of series to read. A host can have several series for a metric, for example one per disk. */
const SERIES_MAX = 100;

/** Creates a function that reads recent values of a host's metric from the stored history. */
export function createRecentValuesReader(data: QueryData): RecentValues {
  return async ({ cluster = "", host = "" }, metric, sinceMs, untilMs) => {
    if (host === "") return undefined;
    const matchers = Object.entries({ [METRIC_NAME]: metric, cluster, host }).map(([label, value]) => ({
      label,
      operator: "=" as const,
      value,
    }));
    const limits = { seriesMax: SERIES_MAX, samplesMax: SAMPLES_MAX };
    const [first] = await data.select({ matchers, fromMs: sinceMs, toMs: untilMs, ...limits });
    return first;
  };
}
