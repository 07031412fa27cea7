/** Pure functions that derive the firing incidents from the current state. */
import { bySeverity } from "../../../core/model/alerts/alert.js";
import { findChartSubject } from "../../../core/promql/chart-subject.js";
import { FIRING_MAX, type FiringIncident } from "../../api/responses.js";
import type { TimelineSpan } from "../../api/timeline.js";
import type { CurrentState } from "../../client/current-state.js";
import { getCellNumber } from "../../client/stored-cluster.js";
import { findSubjectColumn } from "./subject-column.js";
import { buildTimeline } from "./timeline.js";

/**
 * Lists the firing incidents that are neither acknowledged nor suppressed, in the order of `OverviewResponse.firing`.
 */
export function listFiringIncidents(current: CurrentState): FiringIncident[] {
  const { alerts, incidents } = current.alerts;
  const allTime = { fromMs: 0, toMs: Number.POSITIVE_INFINITY };
  return buildTimeline({ alerts, incidents, silences: [], notes: [], events: [] }, allTime)
    .filter(({ isHandled }) => !isHandled)
    .sort((a, b) => Number(a.isQuiet ?? 0) - Number(b.isQuiet ?? 0) || bySeverity(a, b) || b.fromMs - a.fromMs)
    .slice(0, FIRING_MAX)
    .map((span) => {
      const { id, trigger, severity, cluster, hosts, place, fromMs, isQuiet } = span;
      const [host = ""] = hosts.length === 1 ? hosts : [];
      const reading = host !== "" && findReading(current, span);
      return { id, trigger, severity, cluster, host, place, fromMs, ...(isQuiet && { isQuiet }), ...reading };
    });
}

function findReading(
  { store, alerts }: CurrentState,
  { id, cluster, hosts }: TimelineSpan,
): Pick<FiringIncident, "reading"> {
  const alert = alerts.alerts.find(({ incident }) => incident === id);
  const subject = alert && findChartSubject(alert.condition, [alert.evidence]);
  const stored = store.clusters.get(cluster);
  const column = subject && stored && findSubjectColumn(stored, subject.metric, alert?.labels ?? {});
  if (subject === undefined || stored === undefined || column === undefined) return {};
  const row = stored.findRow(hosts[0] ?? "");
  return {
    reading: {
      metric: column.name,
      units: stored.getMeta(column, row)?.units ?? "",
      value: getCellNumber(column, row),
      limit: subject.limit ?? null,
    },
  };
}
