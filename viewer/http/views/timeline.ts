/** Pure functions that build alert, silence and maintenance spans from events. */
import { compileGlobs } from "../../../core/config/glob.js";
import type { AlertEvent, AlertLabels } from "../../../core/model/alerts/alert.js";
import { formatCommonLocation } from "../../../core/model/alerts/common-location.js";
import { type CoveredHosts, type IncidentStatus, isQuiet } from "../../../core/model/alerts/incident.js";
import { isOpen, type Note } from "../../../core/model/alerts/note.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { TimelineSpan } from "../../api/timeline.js";
import type { AlertsResult } from "../../client/client.js";
import {
  type AlertSpan,
  deriveAlertSpans,
  type FiringPeriod,
  isAbout,
  listDistinctLabels,
  mergeFiringPeriods,
  type Subject,
} from "./alert-spans.js";

/** A time range and the subject to filter by. */
export interface TimelineRange extends Subject {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Builds the spans of alerts, silences and maintenance that overlap a range, newest first. */
export function buildTimeline(source: AlertsResult, range: TimelineRange): TimelineSpan[] {
  const isShown = (span: Pick<AlertSpan, "fromMs" | "toMs">) => overlapsRange(span, range);
  const alerts = deriveAlertSpans(source.alerts, source.events).filter(
    (alertSpan) => isAbout(alertSpan.labels, range) && isShown(alertSpan),
  );
  const statuses = new Map(source.incidents.map((status) => [status.id, status]));
  return [
    ...[...groupBy(alerts, ({ incident }) => incident)].flatMap(([id, members]) =>
      mergeFiringPeriods(members).map((time) => buildAlertSpan(id, time, statuses.get(id))),
    ),
    ...buildSilenceSpans(source, range.cluster).filter(isShown),
  ].sort((a, b) => b.fromMs - a.fromMs);
}

/**
 * Lists open notes and notes within a time range, including old notes that exist only in the event history. For a host,
 * cluster-wide notes are also included.
 */
export function listNotes({ notes, events }: AlertsResult, { cluster, host, fromMs, toMs }: TimelineRange): Note[] {
  const all = new Map([...reconstructNotes(events), ...notes].map((note) => [note.id, note]));
  return [...all.values()].filter(
    (note) =>
      (isOpen(note) || (note.atMs >= fromMs && note.atMs <= toMs)) &&
      (cluster === undefined || note.cluster === "" || note.cluster === cluster) &&
      (host === undefined || note.host === "" || note.host === host),
  );
}

/**
 * Reconstructs notes from events.
 * @param events newest first
 */
function reconstructNotes(events: readonly AlertEvent[]): Note[] {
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

/** Checks whether a span overlaps a range. A span with a `toMs` of 0 has not ended. */
export function overlapsRange(span: Pick<AlertSpan, "fromMs" | "toMs">, { fromMs, toMs }: TimelineRange): boolean {
  return span.fromMs <= toMs && (span.toMs === 0 || span.toMs >= fromMs);
}

/**
 * Checks whether all alerts of an incident are acknowledged, silenced or caused by another alert, so that nobody is
 * notified.
 */
export function isHandled({ acknowledgement, suppressed, firing }: IncidentStatus): boolean {
  return firing > 0 && suppressed.reduce((sum, { count }) => sum + count, acknowledgement?.covered ?? 0) >= firing;
}

/**
 * Describes where alerts are. If they are a whole incident, the collector's description is used, because only the
 * collector knows how many hosts a place has.
 */
export function formatIncidentPlace(labels: readonly AlertLabels[], status: IncidentStatus | undefined): string {
  const isWhole = status !== undefined && labels.length > 1 && labels.length === (status.firing || status.total);
  return isWhole ? status.place : formatCommonLocation(labels);
}

function buildAlertSpan(
  id: string,
  { alerts, fromMs, toMs }: FiringPeriod,
  status: IncidentStatus | undefined,
): TimelineSpan {
  const [{ trigger, severity, labels }] = alerts as [AlertSpan, ...AlertSpan[]];
  const clusters = new Set(alerts.map((alert) => alert.labels["cluster"] ?? ""));
  const hosts = [...new Set(alerts.flatMap((alert) => alert.labels["host"] ?? []))];
  return {
    kind: "alert",
    id,
    trigger,
    severity,
    cluster: clusters.size === 1 ? (labels["cluster"] ?? "") : "",
    hosts: clusters.size === 1 ? hosts : [],
    place: formatIncidentPlace(
      listDistinctLabels(toMs === 0 ? alerts.filter((alert) => alert.toMs === 0) : alerts),
      status,
    ),
    fromMs,
    toMs,
    isHandled: status !== undefined && isHandled(status),
    ...(toMs === 0 && isQuiet(severity, status) && { isQuiet: true }),
  };
}

/** Builds the spans for current silences, and reconstructs the spans for past silences from their events. */
function buildSilenceSpans({ silences, events }: AlertsResult, cluster: string | undefined): TimelineSpan[] {
  const spans = new Map<string, TimelineSpan>();
  const base = { trigger: "", severity: "info", cluster: "", isHandled: true } as const;
  const ended = new Map<string, number>();
  for (const { kind, timeMs, details } of events) {
    const { silence: id = "", what: place = "", from = "", until = "" } = details;
    if (kind === "silence-ended") ended.set(id, timeMs);
    if (kind !== "silenced" || place === "") continue;
    const [fromMs, toMs] = [Date.parse(from), ended.get(id) ?? Date.parse(until)];
    if (!(fromMs < toMs) || !isInCluster(details, cluster)) continue;
    const name = details["kind"] === "maintenance" ? "maintenance" : "silence";
    spans.set(id, { ...base, kind: name, id, place, hosts: getHostPatterns(details), fromMs, toMs });
  }
  for (const silence of silences) {
    const { id, kind, what, fromMs, untilMs } = silence;
    if (!isInCluster(silence, cluster)) spans.delete(id);
    else spans.set(id, { ...base, kind, id, place: what, hosts: getHostPatterns(silence), fromMs, toMs: untilMs });
  }
  return [...spans.values()];
}

/**
 * Checks whether a silence applies to a cluster.
 * @param cluster undefined matches every silence
 */
export function isInCluster({ clusters = "*" }: Partial<CoveredHosts>, cluster: string | undefined): boolean {
  return cluster === undefined || compileGlobs(clusters.split(","))(cluster);
}

const getHostPatterns = ({ hosts }: Partial<CoveredHosts>) => (hosts === undefined ? [] : [hosts]);
