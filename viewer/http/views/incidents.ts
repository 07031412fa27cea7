/**
 * Pure functions that build the view of current and past incidents in a time range, including their charts and
 * notifications.
 */
import { type Alert, type AlertEvent, bySeverity } from "../../../core/model/alerts/alert.js";
import { withCluster } from "../../../core/model/alerts/alert-location.js";
import { formatCommonLocation } from "../../../core/model/alerts/common-location.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import type { TriggerList } from "../../../core/model/alerts/trigger-info.js";
import { compareText } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { substituteLimit } from "../../../core/promql/chart-subject.js";
import { buildConditionChart } from "../../../core/promql/condition-chart.js";
import {
  type FiringSpan,
  HOSTS_MAX,
  type Incident,
  type IncidentsResponse,
  type NotifiedReceiver,
  type PendingAlert,
} from "../../api/incidents.js";
import type { AlertsResult } from "../../client/client.js";
import { type AlertSpan, deriveAlertSpans, isAbout, listDistinctLabels, mergeFiringPeriods } from "./alert-spans.js";
import { formatIncidentPlace, isHandled, isInCluster, overlapsRange, type TimelineRange } from "./timeline.js";

/** Maximum number of resolved incidents in a response. A longer list would be too long to read. */
const ENDED_MAX = 500;
/** Maximum number of groups of pending alerts in a response. */
const PENDING_SHOWN_MAX = 100;
/** Maximum number of spans per incident. */
const SPANS_MAX = 50;
/** Maximum number of notification timestamps to show, keeping the most recent. Reminders can continue for days. */
const TIMES_SHOWN_MAX = 5;

export interface IncidentsSource extends AlertsResult {
  /** The active triggers; undefined until they have been loaded. */
  readonly activeTriggers: TriggerList | undefined;
}

/**
 * Builds the response for the alerts page: incidents, pending alerts and silences.
 * @param isCut whether older events in the range are missing from the source
 */
export function buildIncidentsResponse(
  source: IncidentsSource,
  range: TimelineRange,
  isCut: boolean,
): IncidentsResponse {
  const { alerts, events, silences, activeTriggers } = source;
  const relevant = deriveAlertSpans(alerts, events).filter(({ labels }) => isAbout(labels, range));
  const statuses = new Map(source.incidents.map((status) => [status.id, status]));
  const attempts = groupBy(
    events.filter(({ kind }) => kind === "notification-sent" || kind === "notification-failed"),
    ({ incident }) => incident,
  );
  const all = [...groupBy(relevant, ({ incident }) => incident)].map(([id, members]) => ({
    id,
    members,
    ...computeSpan(members),
  }));
  const ended = all.filter(({ toMs }) => toMs > 0).sort((a, b) => b.toMs - a.toMs);
  const endedInRange = ended.filter((incident) => overlapsRange(incident, range));
  const runbooks = new Map(activeTriggers?.triggers.map(({ name, runbook }) => [name, runbook]));
  const toIncident = ({ id, members }: (typeof all)[number]) => {
    const incident = buildIncident(id, members, statuses.get(id), summariseNotifications(attempts.get(id) ?? []));
    const runbook = runbooks.get(incident.trigger);
    return runbook === undefined ? incident : { ...incident, runbook };
  };
  const firing = all.filter(({ toMs }) => toMs === 0).map(toIncident);
  const [last] = ended.slice(0, 1).map(toIncident);
  return {
    incidents: [
      ...firing.sort((a, b) => bySeverity(a, b) || b.fromMs - a.fromMs || compareText(a.id, b.id)),
      ...endedInRange.slice(0, ENDED_MAX).map(toIncident),
    ],
    pending: groupPendingAlerts(alerts.filter(({ state, labels }) => state === "pending" && isAbout(labels, range))),
    silences: silences.filter((silence) => isInCluster(silence, range.cluster)),
    ...(last !== undefined && { last: { trigger: last.trigger, place: last.place, toMs: last.toMs } }),
    triggers: (activeTriggers?.triggers ?? []).map(({ name }) => name).sort(),
    hasNoReceivers: activeTriggers?.receivers === 0,
    isCut: isCut || endedInRange.length > ENDED_MAX,
  };
}

function buildIncident(
  id: string,
  alerts: readonly AlertSpan[],
  status: IncidentStatus | undefined,
  notified: readonly NotifiedReceiver[],
): Incident {
  const firing = alerts.filter(({ toMs }) => toMs === 0);
  const shown = firing.length > 0 ? firing : alerts;
  const [{ trigger, severity, labels, evidence, condition }] = shown as [AlertSpan, ...AlertSpan[]];
  const isHandledNow = status !== undefined && isHandled(status);
  const clusters = new Set(shown.map((alert) => alert.labels["cluster"] ?? ""));
  const hosts = new Set(shown.flatMap((alert) => alert.labels["host"] ?? []));
  const scope = { labels: listDistinctLabels(shown), evidence: shown.map((alert) => alert.evidence) };
  const chart = buildConditionChart(condition, scope);
  return {
    id,
    state: firing.length === 0 ? "over" : isHandledNow ? "handled" : "firing",
    trigger,
    severity,
    condition: substituteLimit(condition, scope.evidence),
    forMs: status?.forMs ?? Math.max(...alerts.map((alert) => alert.forMs)),
    evidence: scope.labels.length === 1 ? evidence : "",
    cluster: clusters.size === 1 ? (labels["cluster"] ?? "") : "",
    hosts: clusters.size === 1 ? [...hosts].slice(0, HOSTS_MAX) : [],
    place: formatIncidentPlace(scope.labels, status),
    count: scope.labels.length,
    ...computeSpan(alerts),
    spans: mergeFiringPeriods(alerts)
      .slice(-SPANS_MAX)
      .map(({ fromMs, toMs }) => ({ fromMs, toMs })),
    ...(chart !== undefined && { chart }),
    notified: withReceiversFromStatus(notified, status),
    ...(status !== undefined && { status }),
  };
}

/** Computes the span from the start of the first alert to the end of the last one. */
function computeSpan(alerts: readonly AlertSpan[]): FiringSpan {
  const isOver = alerts.every(({ toMs }) => toMs > 0);
  return {
    fromMs: alerts.reduce((min, { fromMs }) => Math.min(min, fromMs), Number.POSITIVE_INFINITY),
    toMs: isOver ? alerts.reduce((max, { toMs }) => Math.max(max, toMs), 0) : 0,
  };
}

/**
 * Summarises notification attempts by receiver.
 * @param attempts the attempts for one incident, newest first
 */
function summariseNotifications(attempts: readonly AlertEvent[]): NotifiedReceiver[] {
  return [...groupBy(attempts, ({ details }) => details["receiver"] ?? "")].map(([receiver, receiverAttempts]) => {
    const sent = receiverAttempts.filter(({ kind }) => kind === "notification-sent").slice(0, TIMES_SHOWN_MAX);
    return { receiver, timesMs: sent.map(({ timeMs }) => timeMs), error: receiverAttempts[0].details["error"] ?? "" };
  });
}

/**
 * Adds receivers that were notified too long ago to appear in the events, using the incident's status. Failures that
 * the status already reports are not repeated.
 */
function withReceiversFromStatus(
  notified: readonly NotifiedReceiver[],
  status: IncidentStatus | undefined,
): readonly NotifiedReceiver[] {
  const missing = (status?.notified ?? []).filter(
    ({ receiver }) => !notified.some((entry) => entry.receiver === receiver),
  );
  const reported = new Set(status?.undelivered?.map(({ receiver }) => receiver));
  const rest = notified
    .map((entry) => (reported.has(entry.receiver) ? { ...entry, error: "" } : entry))
    .filter(({ timesMs, error }) => timesMs.length > 0 || error !== "");
  return [...rest, ...missing.map(({ receiver, lastMs }) => ({ receiver, timesMs: [lastMs], error: "" }))];
}

/** Groups pending alerts by trigger and cluster. Each group has the values of its oldest alert, which will fire first. */
function groupPendingAlerts(alerts: readonly Alert[]): PendingAlert[] {
  const oldestFirst = alerts.toSorted((a, b) => a.activeAtMs - b.activeAtMs);
  const groups = groupBy(oldestFirst, ({ trigger, labels }) => JSON.stringify([trigger, labels["cluster"]]));
  return [...groups.values()].slice(0, PENDING_SHOWN_MAX).map((group) => {
    const [{ trigger, labels, evidence, activeAtMs }] = group;
    const place = withCluster(formatCommonLocation(group.map((alert) => alert.labels)), labels["cluster"]);
    return { trigger, place, evidence, activeAtMs, count: group.length };
  });
}
