/** The metric ALERTS, as Prometheus has it: 1 while an alert is pending, and 1 while it fires. */
import type { Alert } from "../../core/model/alerts/alert.js";
import { prometheusLabels } from "../../core/model/alerts/alert-place.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { SeriesData } from "../../core/promql/data.js";
import { Labels } from "../../core/promql/labels.js";

export const ALERTS = "ALERTS" satisfies OwnMetric;

/** Functions over a range see a sample this often, as if the rules were evaluated at this interval. */
const REPEAT_MS = 15_000;

/** @param alerts active ones; past ones are not known here. @returns series with unique labels */
export function alertSeries(alerts: readonly Alert[]): SeriesData[] {
  const found = new Map<string, SeriesData>();
  for (const alert of alerts) {
    const { activeAtMs, firedAtMs } = alert;
    const common = prometheusLabels(alert);
    const add = (alertstate: string, fromMs: number, untilMs?: number) => {
      const labels = Labels.of({ ...common, alertstate });
      const times = { timesMs: Float64Array.of(fromMs), holdMs: Number.POSITIVE_INFINITY, repeatMs: REPEAT_MS };
      const end = untilMs === undefined ? {} : { endsMs: Float64Array.of(untilMs) };
      found.set(labels.key, { name: ALERTS, labels, values: Float64Array.of(1), ...times, ...end });
    };
    if (firedAtMs === 0) add("pending", activeAtMs);
    else {
      if (firedAtMs > activeAtMs) add("pending", activeAtMs, firedAtMs);
      add("firing", firedAtMs);
    }
  }
  return [...found.values()];
}
