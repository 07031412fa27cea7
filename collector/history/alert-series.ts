/** Builds the Prometheus-style ALERTS metric, which is 1 while an alert is pending or firing. */
import type { Alert } from "../../core/model/alerts/alert.js";
import { toPrometheusLabels } from "../../core/model/alerts/alert-location.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { SeriesData } from "../../core/promql/data.js";
import { Labels } from "../../core/promql/labels.js";

export const ALERTS = "ALERTS" satisfies OwnMetric;

/** Sample interval seen by range functions, as if the rules were evaluated this often. */
const REPEAT_MS = 15_000;

/**
 * Converts alerts to ALERTS series with unique labels.
 * @param alerts the active alerts; past alerts are not available here
 */
export function toAlertSeries(alerts: readonly Alert[]): SeriesData[] {
  const seriesByKey = new Map<string, SeriesData>();
  for (const alert of alerts) {
    const { activeAtMs, firedAtMs } = alert;
    const common = toPrometheusLabels(alert);
    const add = (alertstate: string, fromMs: number, untilMs?: number) => {
      const labels = Labels.of({ ...common, alertstate });
      const times = { timesMs: Float64Array.of(fromMs), holdMs: Number.POSITIVE_INFINITY, repeatMs: REPEAT_MS };
      const end = untilMs === undefined ? {} : { endsMs: Float64Array.of(untilMs) };
      seriesByKey.set(labels.key, { name: ALERTS, labels, values: Float64Array.of(1), ...times, ...end });
    };
    if (firedAtMs === 0) add("pending", activeAtMs);
    else {
      if (firedAtMs > activeAtMs) add("pending", activeAtMs, firedAtMs);
      add("firing", firedAtMs);
    }
  }
  return [...seriesByKey.values()];
}
