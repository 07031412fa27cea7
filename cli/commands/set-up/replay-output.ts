/** Output of `grate replay`. */

import { alertKey, foldSubjects, formatAlertSubject, withCluster } from "../../../core/model/alerts/alert-location.js";
import { DAY_MS, formatDuration } from "../../../core/model/util/duration.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { NotificationCounts } from "../../../triggers/replay/notifications.js";
import type { ReplayedTrigger, ReplayRange } from "../../../triggers/replay/replay.js";
import { formatGroupSize, formatTime, type OutputOptions, pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { type Cell, formatTable, type TableColumn } from "../../terminal/table.js";

const WEEK_MS = 7 * DAY_MS;

type Incident = ReplayedTrigger["incidents"][number];

export interface ReplayedFile {
  readonly triggers: readonly ReplayedTrigger[];
  readonly sent: NotificationCounts;
}

export interface Replay extends ReplayRange, ReplayedFile {
  /** The file to compare with. */
  readonly against?: ReplayedFile | undefined;
}

type Change = "same" | "added" | "removed";

const SIGNS: Readonly<Record<Change, Cell>> = {
  same: { text: " " },
  added: { text: "+", tone: "warning" },
  removed: { text: "-", tone: "good" },
};

/** Formats the incidents and the totals for each trigger, or the differences between two files. */
export function formatReplay(replay: Replay, options: OutputOptions): string[] {
  const { triggers, against, fromMs, toMs, stepMs } = replay;
  const rows = against === undefined ? listIncidents(triggers, "same") : findDifferences(triggers, against.triggers);
  if (options.json) {
    const incidents = rows.map(({ incident, change }) => ({
      ...toPlainIncident(incident),
      ...(against === undefined ? {} : { change }),
    }));
    const summary = { triggers: toPlainTriggers(replay), ...(against && { against: toPlainTriggers(against) }) };
    return [printableJson({ from: formatTime(fromMs), to: formatTime(toMs), stepMs, incidents, ...summary })];
  }
  const lines = rows.length === 0 ? [] : [...formatIncidentTable(rows, against !== undefined, replay, options), ""];
  if (rows.length === 0 && options.header) lines.push(against === undefined ? "no incidents" : "no differences", "");
  return [...lines, ...formatSummaryTable(replay, options)];
}

interface IncidentRow {
  readonly incident: Incident;
  readonly change: Change;
}

function listIncidents(triggers: readonly ReplayedTrigger[], change: Change): IncidentRow[] {
  return triggers.flatMap(({ incidents }) => incidents.map((incident) => ({ incident, change }))).sort(byTime);
}

const byTime = (a: IncidentRow, b: IncidentRow) => a.incident.fromMs - b.incident.fromMs;

/**
 * Finds the incidents that have no counterpart in the other file. A counterpart is an overlapping incident with the
 * same trigger and subject.
 */
function findDifferences(triggers: readonly ReplayedTrigger[], against: readonly ReplayedTrigger[]): IncidentRow[] {
  const [current, before] = [listIncidents(triggers, "added"), listIncidents(against, "removed")];
  const isMissingFrom = (others: readonly IncidentRow[]) => {
    const bySubject = groupBy(others, getSubjectKey);
    return (row: IncidentRow) =>
      !bySubject.get(getSubjectKey(row))?.some(({ incident }) => overlap(row.incident, incident));
  };
  return [...current.filter(isMissingFrom(before)), ...before.filter(isMissingFrom(current))].sort(byTime);
}

const getSubjectKey = ({ incident: { trigger, labels } }: IncidentRow) => `${trigger} ${alertKey(labels)}`;

function overlap(a: Incident, b: Incident): boolean {
  return a.fromMs <= (b.toMs ?? Number.POSITIVE_INFINITY) && b.fromMs <= (a.toMs ?? Number.POSITIVE_INFINITY);
}

function formatIncidentTable(
  rows: readonly IncidentRow[],
  hasSigns: boolean,
  { toMs }: Replay,
  options: OutputOptions,
) {
  const formatLength = (incident: Incident) => formatDuration((incident.toMs ?? toMs) - incident.fromMs);
  const formatEnd = (incident: Incident) => (incident.toMs === undefined ? "still firing" : formatTime(incident.toMs));
  // Incidents that differ only in their subject share a line, except in output for scripts.
  const groups = groupBy(rows, (row) => {
    const { trigger, labels, fromMs, toMs: endMs } = row.incident;
    return JSON.stringify([row.change, trigger, labels["cluster"], fromMs, endMs, options.header || alertKey(labels)]);
  });
  const columns: TableColumn<Group>[] = [
    { title: "", isShown: hasSigns, of: ([{ change }]) => SIGNS[change] },
    { title: "TRIGGER", fit: "wrap", of: ([{ incident }]) => incident.trigger },
    { title: "ABOUT", fit: "wrap", of: formatSubjects },
    { title: "FROM", of: ([{ incident }]) => formatTime(incident.fromMs) },
    { title: "TO", of: ([{ incident }]) => formatEnd(incident) },
    { title: "LASTED", align: "right", of: ([{ incident }]) => formatLength(incident) },
  ];
  return formatTable(columns, [...groups.values()], options);
}

/** A group of incidents shown on one line. */
type Group = readonly [IncidentRow, ...IncidentRow[]];

function formatSubjects(group: Group): string {
  const subjects = foldSubjects(group.map(({ incident }) => printable(formatAlertSubject(incident.labels))));
  return withCluster(subjects, group[0].incident.labels["cluster"]) + formatGroupSize(group.length, "incident");
}

function formatSummaryTable(replay: Replay, options: OutputOptions): string[] {
  const { triggers, against, fromMs, toMs } = replay;
  const names = new Set([...triggers, ...(against?.triggers ?? [])].map(({ trigger }) => trigger.name));
  const byName = new Map(triggers.map((replayed) => [replayed.trigger.name, replayed]));
  const formatCounts = (getCount: (file: ReplayedFile) => number | undefined) => {
    const [current = 0, previous = 0] = [getCount(replay), against && getCount(against)];
    return against === undefined || current === previous ? `${current}` : `${previous} -> ${current}`;
  };
  const formatIncidentCount = (name: string) =>
    formatCounts((file) => file.triggers.find(({ trigger }) => trigger.name === name)?.incidents.length);
  const formatTotal = ({ triggers: replayed, sent }: ReplayedFile) => {
    const weeks = (toMs - Math.min(toMs, ...replayed.map(({ knownFromMs = toMs }) => knownFromMs))) / WEEK_MS;
    // A range of less than a day is too short to extrapolate a weekly rate.
    const rate = weeks < 1 / 7 ? "" : `, ${(sent.total / weeks).toFixed(1)} a week`;
    return pluralize(sent.total, "notification") + rate;
  };
  const columns: TableColumn<string>[] = [
    { title: "TRIGGER", fit: "wrap", of: (name) => name },
    { title: "INCIDENTS", align: "right", of: formatIncidentCount },
    { title: "NOTIFICATIONS", align: "right", of: (name) => formatCounts(({ sent }) => sent.byTrigger.get(name)) },
    { title: "DATA", fit: "wrap", of: (name) => describeCoverage(byName.get(name), fromMs) },
  ];
  const comparison = against === undefined ? "" : `; with the other file: ${formatTotal(against)}`;
  return [
    ...formatTable(columns, [...names], options),
    ...(options.header ? ["", formatTotal(replay) + comparison] : []),
  ];
}

/**
 * Describes how much of the range has data. Where data is missing, there is no way to tell whether a trigger would have
 * fired.
 */
function describeCoverage(replayed: ReplayedTrigger | undefined, fromMs: number): string {
  if (replayed === undefined) return "";
  const { knownFromMs } = replayed;
  if (knownFromMs === undefined) return "not recorded";
  return knownFromMs > fromMs ? `since ${formatTime(knownFromMs)}` : "";
}

function toPlainIncident({ trigger, labels, fromMs, toMs }: Incident) {
  return { trigger, labels, from: formatTime(fromMs), to: toMs === undefined ? null : formatTime(toMs) };
}

function toPlainTriggers({ triggers, sent }: ReplayedFile) {
  return triggers.map(({ trigger, incidents, knownFromMs }) => ({
    name: trigger.name,
    incidents: incidents.length,
    notifications: sent.byTrigger.get(trigger.name) ?? 0,
    dataFrom: knownFromMs === undefined ? null : formatTime(knownFromMs),
  }));
}
