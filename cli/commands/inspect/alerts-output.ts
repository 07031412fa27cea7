/** Output of `grate alerts`. */
import { type Alert, type AlertEvent, formatUndelivered, isUndelivered } from "../../../core/model/alerts/alert.js";
import { foldSubjects, formatAlertSubject } from "../../../core/model/alerts/alert-location.js";
import { isOpen } from "../../../core/model/alerts/note.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { AlertBoard } from "../../../viewer/client/alert-board.js";
import type { AlertsResult } from "../../../viewer/client/client.js";
import { formatIncidents, SEVERITY_TONES } from "../../terminal/incidents.js";
import { formatNotes } from "../../terminal/notes.js";
import {
  formatAge,
  formatClockTime,
  formatGroupSize,
  formatTime,
  type OutputOptions,
  withTimes,
} from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatSilences } from "../../terminal/silences.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

/** Grouped alerts show their condition up to this length. One alert's values are easier to read than a longer one. */
const CONDITION_LENGTH_MAX = 80;

/**
 * Formats active alerts, grouping hosts in the same state, followed by incidents, silences, notes and recent events.
 * @param nowMs current time in epoch ms, for computing ages
 */
export function formatAlerts(result: AlertsResult, nowMs: number, options: OutputOptions): string[] {
  const { alerts, events } = new AlertBoard(result);
  const { incidents, silences, notes } = result;
  // Resolved incidents are retained for some time. Show an incident only until its final notification has been sent.
  const open = incidents.filter(({ firing, next }) => firing > 0 || next !== undefined);
  const openNotes = notes.filter(isOpen);
  if (options.json) return [printableJson(withTimes({ alerts, incidents, silences, notes, events }))];
  const blocks = [
    alerts.length === 0 && options.header ? ["no alerts"] : formatCurrent(alerts, nowMs, options),
    // Omit these sections from machine-readable output. Scripts can get them from `grate ack`, `grate silence` and
    // `grate note`.
    open.length === 0 || !options.header ? [] : formatIncidents(open, nowMs, options),
    silences.length === 0 || !options.header ? [] : formatSilences(silences, nowMs, options),
    openNotes.length === 0 || !options.header ? [] : formatNotes(openNotes, nowMs, options),
    events.length === 0 ? [] : formatEvents(events, options),
  ].filter((block) => block.length > 0);
  return blocks.flatMap((block, i) => (i > 0 && options.header ? ["", ...block] : block));
}

/** A group of alerts shown on one line. */
type Group = readonly [Alert, ...Alert[]];

function formatCurrent(alerts: readonly Alert[], nowMs: number, options: OutputOptions): string[] {
  const groups = groupBy(alerts, (alert) =>
    JSON.stringify([alert.trigger, alert.labels["cluster"], alert.severity, alert.state, getAudienceKey(alert)]),
  );
  const hasSeveralClusters = new Set(alerts.flatMap((alert) => alert.labels["cluster"] ?? [])).size > 1;
  const hasAudience = alerts.some(({ audience }) => audience !== undefined);
  const hasUndelivered = alerts.some(({ audience }) => audience?.notices.some(isUndelivered));
  const audienceTitle = hasUndelivered ? "DELIVERY" : "NOTIFIED";
  const getOldestMs = (group: Group) => Math.min(...group.map((alert) => alert.firedAtMs || alert.activeAtMs));
  const columns: TableColumn<Group>[] = [
    { title: "SEVERITY", of: ([{ severity }]) => ({ text: severity, tone: SEVERITY_TONES[severity] }) },
    { title: "STATE", of: ([{ state }]) => state },
    { title: "SINCE", align: "right", of: (group) => formatAge(nowMs, getOldestMs(group)) },
    { title: "TRIGGER", fit: "wrap", of: ([{ trigger }]) => trigger },
    { title: "CLUSTER", fit: "wrap", isShown: hasSeveralClusters, of: ([{ labels }]) => labels["cluster"] ?? "" },
    { title: "HOSTS", fit: "wrap", of: (group) => formatSubjects(group) + formatCount(group, options) },
    { title: "EVIDENCE", fit: "wrap", of: formatEvidence },
    { title: audienceTitle, fit: "wrap", isShown: hasAudience, of: (group) => formatAudience(group, nowMs) },
  ];
  return formatTable(columns, [...groups.values()], options);
}

function formatEvidence([first, ...others]: Group): string {
  if (others.length === 0) return first.evidence;
  if (first.condition.length <= CONDITION_LENGTH_MAX) return first.condition;
  if (others.every(({ evidence }) => evidence === first.evidence)) return first.evidence;
  return `for example, ${formatAlertSubject(first.labels)}: ${first.evidence}`;
}

/** Formats the size of a group as a suffix for its subjects. Scripts get only the subjects. */
function formatCount(group: Group, { header }: OutputOptions): string {
  const hosts = new Set(group.flatMap(({ labels }) => labels["host"] ?? []));
  return header ? formatGroupSize(group.length, hosts.size === group.length ? "host" : "alert") : "";
}

/** Returns a key for grouping alerts that have the same receivers and the same notification state. */
function getAudienceKey({ audience }: Alert): unknown {
  return [audience?.held, audience?.notices.map(({ receiver, state }) => [receiver, state])];
}

/**
 * Describes who is notified of the alerts, and when: "ops 5m ago, gpu-team in 25s", "nobody: caused by host-down" or
 * "ops 5m ago: acknowledged by eva".
 */
function formatAudience(alerts: Group, nowMs: number): string {
  const [{ audience }] = alerts;
  if (audience === undefined) return "";
  const { held } = audience;
  const notices = audience.notices.map((notice, i) => {
    if (isUndelivered(notice)) return formatUndelivered(notice, (timeMs) => formatClockTime(timeMs, nowMs));
    const { receiver, state } = notice;
    const times = alerts.map((alert) => alert.audience?.notices[i]?.atMs ?? 0);
    if (state === "weekly") return `${receiver} in the weekly report`;
    if (state === "sent") return `${receiver} ${formatAge(nowMs, Math.max(...times))} ago`;
    const firstMs = Math.min(...times);
    return firstMs <= nowMs ? `${receiver} now` : `${receiver} in ${formatAge(firstMs, nowMs)}`;
  });
  if (held === undefined) return notices.join(", ");
  return `${notices.length === 0 ? "nobody" : notices.join(", ")}: ${held}`;
}

/** Formats host, rack or source names, compressed into ranges such as node[01-04]. */
function formatSubjects(alerts: readonly Alert[]): string {
  return foldSubjects(alerts.map(({ labels }) => printable(formatAlertSubject(labels))));
}

/**
 * Returns an event's message, followed by the command line if `argv` is present. Only authorized users receive `argv`.
 */
function formatEventMessage({ message, details: { argv } }: AlertEvent): string {
  return argv === undefined ? message : `${message}: ${(JSON.parse(argv) as string[]).join(" ")}`;
}

function formatEvents(events: readonly AlertEvent[], options: OutputOptions): string[] {
  const columns: TableColumn<AlertEvent>[] = [
    { title: "TIME", of: ({ timeMs }) => formatTime(timeMs) },
    { title: "EVENT", of: ({ kind }) => kind },
    { title: "MESSAGE", fit: "wrap", of: formatEventMessage },
  ];
  return formatTable(columns, events, options);
}
