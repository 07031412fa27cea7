/** Current incidents and those of a time range, with their charts and notifications. Pure, like the other views. */
import { type AlertEvent, bySeverity } from "../../../core/model/alerts/alert.js";
import { placeOf } from "../../../core/model/alerts/alert-place.js";
import { commonPlace } from "../../../core/model/alerts/common-place.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import type { TriggerList } from "../../../core/model/alerts/trigger-info.js";
import { compareText } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { withLimitOf } from "../../../core/promql/chart-subject.js";
import { conditionChart } from "../../../core/promql/condition-chart.js";
import {
  type FiringSpan,
  HOSTS_MAX,
  type Incident,
  type IncidentsAnswer,
  type Notified,
  type PendingAlert,
} from "../../api/incidents.js";
import type { AlertsResult } from "../../client/client.js";
import { distinctLabels, firingTimes, isAbout, type LastingAlert, lastingAlerts } from "./lasting-alerts.js";
import { isHandled, isInCluster, isWithin, type TimelineRange } from "./timeline.js";

/** Nobody would read a page with more. */
const OVER_MAX = 500;
const PENDING_SHOWN = 20;
/** Per incident. */
const SPANS_MAX = 50;
/** Reminders can continue for days. */
const TIMES_SHOWN = 5;

export interface IncidentsSource extends AlertsResult {
  /** undefined until known. */
  readonly inForce: TriggerList | undefined;
}

/** @param isCut there are older events in the range than those of the source */
export function incidentsOf(source: IncidentsSource, range: TimelineRange, isCut: boolean): IncidentsAnswer {
  const { alerts, events, silences, inForce } = source;
  const about = lastingAlerts(alerts, events).filter(({ labels }) => isAbout(labels, range));
  const statuses = new Map(source.incidents.map((status) => [status.id, status]));
  const attempts = groupBy(
    events.filter(({ kind }) => kind === "notification-sent" || kind === "notification-failed"),
    ({ incident }) => incident,
  );
  const all = [...groupBy(about, ({ incident }) => incident)].map(([id, members]) => ({
    id,
    members,
    ...timesOf(members),
  }));
  const over = all.filter(({ toMs }) => toMs > 0).sort((a, b) => b.toMs - a.toMs);
  const within = over.filter((incident) => isWithin(incident, range));
  const runbooks = new Map(inForce?.triggers.map(({ name, runbook }) => [name, runbook]));
  const made = ({ id, members }: (typeof all)[number]) => {
    const incident = incidentOf(id, members, statuses.get(id), notifiedOf(attempts.get(id) ?? []));
    const runbook = runbooks.get(incident.trigger);
    return runbook === undefined ? incident : { ...incident, runbook };
  };
  const firing = all.filter(({ toMs }) => toMs === 0).map(made);
  const [last] = over.slice(0, 1).map(made);
  return {
    incidents: [
      ...firing.sort((a, b) => bySeverity(a, b) || b.fromMs - a.fromMs || compareText(a.id, b.id)),
      ...within.slice(0, OVER_MAX).map(made),
    ],
    pending: alerts
      .filter(({ state, labels }) => state === "pending" && isAbout(labels, range))
      .slice(0, PENDING_SHOWN)
      .map(({ trigger, labels, evidence, activeAtMs }): PendingAlert => {
        return { trigger, place: placeOf(labels), evidence, activeAtMs };
      }),
    silences: silences.filter((silence) => isInCluster(silence, range.cluster)),
    ...(last !== undefined && { last: { trigger: last.trigger, place: last.place, toMs: last.toMs } }),
    triggers: (inForce?.triggers ?? []).map(({ name }) => name).sort(),
    hasNoReceivers: inForce?.receivers === 0,
    isCut: isCut || within.length > OVER_MAX,
  };
}

function incidentOf(
  id: string,
  alerts: readonly LastingAlert[],
  status: IncidentStatus | undefined,
  notified: readonly Notified[],
): Incident {
  const firing = alerts.filter(({ toMs }) => toMs === 0);
  const shown = firing.length > 0 ? firing : alerts;
  const [{ trigger, severity, labels, evidence, condition }] = shown as [LastingAlert, ...LastingAlert[]];
  const isHandledNow = status !== undefined && isHandled(status);
  const clusters = new Set(shown.map((alert) => alert.labels["cluster"] ?? ""));
  const hosts = new Set(shown.flatMap((alert) => alert.labels["host"] ?? []));
  const scope = { labels: distinctLabels(shown), evidence: shown.map((alert) => alert.evidence) };
  const chart = conditionChart(condition, scope);
  return {
    id,
    state: firing.length === 0 ? "over" : isHandledNow ? "handled" : "firing",
    trigger,
    severity,
    condition: withLimitOf(condition, scope.evidence),
    forMs: status?.forMs ?? Math.max(...alerts.map((alert) => alert.forMs)),
    evidence: scope.labels.length === 1 ? evidence : "",
    cluster: clusters.size === 1 ? (labels["cluster"] ?? "") : "",
    hosts: clusters.size === 1 ? [...hosts].slice(0, HOSTS_MAX) : [],
    place: commonPlace(scope.labels),
    count: scope.labels.length,
    ...timesOf(alerts),
    spans: firingTimes(alerts)
      .slice(-SPANS_MAX)
      .map(({ fromMs, toMs }) => ({ fromMs, toMs })),
    ...(chart !== undefined && { chart }),
    notified: withStatus(notified, status),
    ...(status !== undefined && { status }),
  };
}

/** From the beginning of the first alert to the end of the last one. */
function timesOf(alerts: readonly LastingAlert[]): FiringSpan {
  const isOver = alerts.every(({ toMs }) => toMs > 0);
  return {
    fromMs: alerts.reduce((least, { fromMs }) => Math.min(least, fromMs), Number.POSITIVE_INFINITY),
    toMs: isOver ? alerts.reduce((most, { toMs }) => Math.max(most, toMs), 0) : 0,
  };
}

/** @param attempts of one incident, newest first */
function notifiedOf(attempts: readonly AlertEvent[]): Notified[] {
  return [...groupBy(attempts, ({ details }) => details["receiver"] ?? "")].map(([receiver, own]) => {
    const sent = own.filter(({ kind }) => kind === "notification-sent").slice(0, TIMES_SHOWN);
    return { receiver, timesMs: sent.map(({ timeMs }) => timeMs), error: own[0].details["error"] ?? "" };
  });
}

/** Adds receivers whose notifications are too long ago to be among the events. */
function withStatus(notified: readonly Notified[], status: IncidentStatus | undefined): readonly Notified[] {
  const missing = (status?.notified ?? []).filter(({ receiver }) => !notified.some((one) => one.receiver === receiver));
  return [...notified, ...missing.map(({ receiver, lastMs }) => ({ receiver, timesMs: [lastMs], error: "" }))];
}
