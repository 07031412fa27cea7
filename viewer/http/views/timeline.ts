/** Time spans with alerts, silences or maintenance, built from events. Pure, like the other views. */
import { globTest } from "../../../core/config/glob.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { commonPlace } from "../../../core/model/alerts/common-place.js";
import { type CoveredHosts, type IncidentStatus, isQuiet } from "../../../core/model/alerts/incident.js";
import { isOpen, type Note } from "../../../core/model/alerts/note.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { TimelineSpan } from "../../api/timeline.js";
import type { AlertsResult } from "../../client/client.js";
import {
  distinctLabels,
  type FiringTime,
  firingTimes,
  isAbout,
  type LastingAlert,
  lastingAlerts,
  type Subject,
} from "./lasting-alerts.js";

/** Includes only what is about the subject. */
export interface TimelineRange extends Subject {
  readonly fromMs: number;
  readonly toMs: number;
}

/** @returns newest first */
export function timelineOf(source: AlertsResult, range: TimelineRange): TimelineSpan[] {
  const isShown = (span: Pick<LastingAlert, "fromMs" | "toMs">) => isWithin(span, range);
  const alerts = lastingAlerts(source.alerts, source.events).filter(
    (lasting) => isAbout(lasting.labels, range) && isShown(lasting),
  );
  const statuses = new Map(source.incidents.map((status) => [status.id, status]));
  return [
    ...[...groupBy(alerts, ({ incident }) => incident)].flatMap(([id, members]) =>
      firingTimes(members).map((time) => spanOf(id, time, statuses.get(id))),
    ),
    ...silencesOf(source, range.cluster).filter(isShown),
  ].sort((a, b) => b.fromMs - a.fromMs);
}

/** @returns for a host also notes about its whole cluster; includes old notes that only events still have */
export function notesOf({ notes, events }: AlertsResult, { cluster, host, fromMs, toMs }: TimelineRange): Note[] {
  const all = new Map([...pastNotes(events), ...notes].map((note) => [note.id, note]));
  return [...all.values()].filter(
    (note) =>
      (isOpen(note) || (note.atMs >= fromMs && note.atMs <= toMs)) &&
      (cluster === undefined || note.cluster === "" || note.cluster === cluster) &&
      (host === undefined || note.host === "" || note.host === host),
  );
}

/** @param events newest first */
function pastNotes(events: readonly AlertEvent[]): Note[] {
  const ended = new Map<string, AlertEvent>();
  return events.flatMap((event) => {
    const { kind, timeMs, labels, incident, details } = event;
    const { note: id = "", by = "", text = "", at } = details;
    if (kind === "note-ended") ended.set(id, event);
    const end = ended.get(id);
    if (kind !== "noted" || end?.details["removed"] !== undefined) return [];
    const { cluster = "", host = "" } = labels;
    const atMs = at === undefined ? timeMs : Date.parse(at);
    return [{ id, cluster, host, incident, text, by, atMs, closedMs: end?.timeMs ?? atMs }];
  });
}

export function isWithin(span: Pick<LastingAlert, "fromMs" | "toMs">, { fromMs, toMs }: TimelineRange): boolean {
  return span.fromMs <= toMs && (span.toMs === 0 || span.toMs >= fromMs);
}

/** All of its alerts are acknowledged, silenced or caused by another one, so nobody is notified. */
export function isHandled({ acknowledgement, suppressed, firing }: IncidentStatus): boolean {
  return firing > 0 && suppressed.reduce((sum, { count }) => sum + count, acknowledgement?.covered ?? 0) >= firing;
}

function spanOf(id: string, { alerts, fromMs, toMs }: FiringTime, status: IncidentStatus | undefined): TimelineSpan {
  const [{ trigger, severity, labels }] = alerts as [LastingAlert, ...LastingAlert[]];
  const clusters = new Set(alerts.map((alert) => alert.labels["cluster"] ?? ""));
  const hosts = [...new Set(alerts.flatMap((alert) => alert.labels["host"] ?? []))];
  return {
    kind: "alert",
    id,
    trigger,
    severity,
    cluster: clusters.size === 1 ? (labels["cluster"] ?? "") : "",
    hosts: clusters.size === 1 ? hosts : [],
    place: commonPlace(distinctLabels(alerts)),
    fromMs,
    toMs,
    isHandled: status !== undefined && isHandled(status),
    ...(toMs === 0 && isQuiet(severity, status) && { isQuiet: true }),
  };
}

/** Current silences, and past ones from their events. */
function silencesOf({ silences, events }: AlertsResult, shown: string | undefined): TimelineSpan[] {
  const spans = new Map<string, TimelineSpan>();
  const base = { trigger: "", severity: "info", cluster: "", isHandled: true } as const;
  const ended = new Map<string, number>();
  for (const { kind, timeMs, details } of events) {
    const { silence: id = "", what: place = "", from = "", until = "" } = details;
    if (kind === "silence-ended") ended.set(id, timeMs);
    if (kind !== "silenced" || place === "") continue;
    const [fromMs, toMs] = [Date.parse(from), ended.get(id) ?? Date.parse(until)];
    if (!(fromMs < toMs) || !isInCluster(details, shown)) continue;
    const name = details["kind"] === "maintenance" ? "maintenance" : "silence";
    spans.set(id, { ...base, kind: name, id, place, hosts: patternsOf(details), fromMs, toMs });
  }
  for (const silence of silences) {
    const { id, kind, what, fromMs, untilMs } = silence;
    if (!isInCluster(silence, shown)) spans.delete(id);
    else spans.set(id, { ...base, kind, id, place: what, hosts: patternsOf(silence), fromMs, toMs: untilMs });
  }
  return [...spans.values()];
}

/** @param cluster undefined for all */
export function isInCluster({ clusters = "*" }: Partial<CoveredHosts>, cluster: string | undefined): boolean {
  return cluster === undefined || globTest(clusters.split(","))(cluster);
}

const patternsOf = ({ hosts }: Partial<CoveredHosts>) => (hosts === undefined ? [] : [hosts]);
