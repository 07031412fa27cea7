/** The alerts whose charts come first on a host's page: those that fire now, or that fired in a past time range. Pure. */
import { bySeverity } from "../../../../core/model/alerts/alert.js";
import type { FiringSpan, Incident } from "../../../api/incidents.js";
import type { HostAlert } from "../../../api/responses.js";
import type { Span } from "../../time/range.js";

type FromAlert = "trigger" | "severity" | "state" | "incident" | "activeAtMs" | "forMs" | "limit" | "recovery";

export interface ChartAlert extends Pick<HostAlert, FromAlert> {
  readonly metric: string;
  /** When it fired, oldest first. */
  readonly spans: readonly FiringSpan[];
}

/** @returns incidents of the host that fired in that time, most severe first, without their other firing times */
export function firedWithin(incidents: readonly Incident[], host: string, time: Span): Incident[] {
  return incidents
    .filter(({ hosts }) => hosts.includes(host))
    .map((incident) => ({ ...incident, spans: incident.spans.filter((span) => isWithin(span, time)) }))
    .filter(({ spans }) => spans.length > 0)
    .sort(bySeverity);
}

function isWithin({ fromMs, toMs }: FiringSpan, time: Span): boolean {
  return fromMs <= time.toMs && (toMs === 0 || toMs >= time.fromMs);
}

/** @param alerts most severe first */
export function alertsOfNow(alerts: readonly HostAlert[]): ChartAlert[] {
  return mostSevereOfEach(
    alerts.flatMap((alert) => {
      const { metric, state, firedAtMs } = alert;
      if (metric === undefined || state === "pending") return [];
      return [{ ...alert, metric, spans: [{ fromMs: firedAtMs, toMs: 0 }] }];
    }),
  );
}

/** @param incidents from firedWithin() */
export function alertsOfThen(incidents: readonly Incident[]): ChartAlert[] {
  return mostSevereOfEach(
    incidents.flatMap(({ id, trigger, severity, forMs, chart, spans }) => {
      // The load of a host that was down says less than the charts below.
      if (chart?.shows !== "compared" || chart.metric === "") return [];
      const { metric, limit } = chart;
      const activeAtMs = (spans[0]?.fromMs ?? 0) - forMs;
      const known = { trigger, severity, state: "firing", incident: id, forMs, activeAtMs, metric, spans } as const;
      return [typeof limit === "number" ? { ...known, limit } : known];
    }),
  );
}

/** Each metric has one chart, for its most severe alert. */
function mostSevereOfEach(alerts: readonly ChartAlert[]): ChartAlert[] {
  return alerts.filter(({ metric }, i) => alerts.findIndex((other) => other.metric === metric) === i);
}
