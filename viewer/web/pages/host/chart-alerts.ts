/**
 * Selects the alerts whose charts come first on a host's page: those firing now, or those that fired in a past time
 * range.
 */
import { bySeverity } from "../../../../core/model/alerts/alert.js";
import type { FiringSpan, Incident } from "../../../api/incidents.js";
import type { HostAlert } from "../../../api/responses.js";
import type { Span } from "../../time/range.js";

type AlertField = "trigger" | "severity" | "state" | "incident" | "activeAtMs" | "forMs" | "limit" | "recovery";

export interface ChartAlert extends Pick<HostAlert, AlertField> {
  readonly metric: string;
  /** The periods in which the alert fired, oldest first. */
  readonly spans: readonly FiringSpan[];
}

/**
 * Finds the host's incidents that fired within a time range, most severe first, omitting firing periods outside that
 * range.
 */
export function findFiredIncidents(incidents: readonly Incident[], host: string, time: Span): Incident[] {
  return incidents
    .filter(({ hosts }) => hosts.includes(host))
    .map((incident) => ({ ...incident, spans: incident.spans.filter((span) => isWithin(span, time)) }))
    .filter(({ spans }) => spans.length > 0)
    .sort(bySeverity);
}

function isWithin({ fromMs, toMs }: FiringSpan, time: Span): boolean {
  return fromMs <= time.toMs && (toMs === 0 || toMs >= time.fromMs);
}

/**
 * Selects the current alerts to chart, one per metric. Pending alerts are skipped.
 * @param alerts sorted with the most severe first
 */
export function selectCurrentAlerts(alerts: readonly HostAlert[]): ChartAlert[] {
  return keepMostSeverePerMetric(
    alerts.flatMap((alert) => {
      const { metric, state, firedAtMs } = alert;
      if (metric === undefined || state === "pending") return [];
      return [{ ...alert, metric, spans: [{ fromMs: firedAtMs, toMs: 0 }] }];
    }),
  );
}

/**
 * Converts past incidents to chart alerts, one per metric.
 * @param incidents the result of findFiredIncidents()
 */
export function selectPastAlerts(incidents: readonly Incident[]): ChartAlert[] {
  return keepMostSeverePerMetric(
    incidents.flatMap(({ id, trigger, severity, forMs, chart, spans }) => {
      // Skip host-down incidents, whose load chart is less informative than the standard charts below.
      if (chart?.shows !== "compared" || chart.metric === "") return [];
      const { metric, limit } = chart;
      const activeAtMs = (spans[0]?.fromMs ?? 0) - forMs;
      const alert = { trigger, severity, state: "firing", incident: id, forMs, activeAtMs, metric, spans } as const;
      return [typeof limit === "number" ? { ...alert, limit } : alert];
    }),
  );
}

/** Keeps only the most severe alert for each metric, since each metric has a single chart. */
function keepMostSeverePerMetric(alerts: readonly ChartAlert[]): ChartAlert[] {
  return alerts.filter(({ metric }, i) => alerts.findIndex((other) => other.metric === metric) === i);
}
