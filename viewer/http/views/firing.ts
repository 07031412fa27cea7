/** Incidents that are firing now, built from the current state. Pure, like the other views. */
import { bySeverity } from "../../../core/model/alerts/alert.js";
import { chartSubject } from "../../../core/promql/chart-subject.js";
import { FIRING_MAX, type FiringIncident } from "../../api/responses.js";
import type { TimelineSpan } from "../../api/timeline.js";
import type { CurrentState } from "../../client/current-state.js";
import { cellOf } from "../../client/stored-cluster.js";
import { subjectColumn } from "./subject-column.js";
import { timelineOf } from "./timeline.js";

/** @returns in the order of `OverviewAnswer.firing`, without those that are acknowledged or held back */
export function firingOf(current: CurrentState): FiringIncident[] {
  const { alerts, incidents } = current.alerts;
  const always = { fromMs: 0, toMs: Number.POSITIVE_INFINITY };
  return timelineOf({ alerts, incidents, silences: [], notes: [], events: [] }, always)
    .filter(({ isHandled }) => !isHandled)
    .sort((a, b) => Number(a.isQuiet ?? 0) - Number(b.isQuiet ?? 0) || bySeverity(a, b) || b.fromMs - a.fromMs)
    .slice(0, FIRING_MAX)
    .map((span) => {
      const { id, trigger, severity, cluster, hosts, place, fromMs, isQuiet } = span;
      const [host = ""] = hosts.length === 1 ? hosts : [];
      const reading = host !== "" && readingOf(current, span);
      return { id, trigger, severity, cluster, host, place, fromMs, ...(isQuiet && { isQuiet }), ...reading };
    });
}

function readingOf(
  { store, alerts }: CurrentState,
  { id, cluster, hosts }: TimelineSpan,
): Pick<FiringIncident, "reading"> {
  const alert = alerts.alerts.find(({ incident }) => incident === id);
  const subject = alert && chartSubject(alert.condition, [alert.evidence]);
  const held = store.clusters.get(cluster);
  const column = subject && held && subjectColumn(held, subject.metric, alert?.labels ?? {});
  if (subject === undefined || held === undefined || column === undefined) return {};
  const row = held.findRow(hosts[0] ?? "");
  return {
    reading: {
      metric: column.name,
      units: held.metaOf(column, row)?.units ?? "",
      value: cellOf(column, row),
      limit: subject.limit ?? null,
    },
  };
}
