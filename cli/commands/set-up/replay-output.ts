/** Output of `grate replay`: incidents and totals for each trigger, or the differences between two files. */

import { alertKey, placeOf } from "../../../core/model/alerts/alert-place.js";
import { DAY_MS, formatDuration } from "../../../core/model/util/duration.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { Sent } from "../../../triggers/replay/notifications.js";
import type { ReplayedTrigger, ReplayRange } from "../../../triggers/replay/replay.js";
import { count, formatTime, type OutputOptions } from "../../terminal/output.js";
import { printableJson } from "../../terminal/printable.js";
import { type Cell, formatTable, type TableColumn } from "../../terminal/table.js";

const WEEK_MS = 7 * DAY_MS;

type Incident = ReplayedTrigger["incidents"][number];

export interface ReplayedFile {
  readonly triggers: readonly ReplayedTrigger[];
  readonly sent: Sent;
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

export function formatReplay(replay: Replay, options: OutputOptions): string[] {
  const { triggers, against, fromMs, toMs, stepMs } = replay;
  const listed = against === undefined ? allOf(triggers, "same") : differences(triggers, against.triggers);
  if (options.json) {
    const incidents = listed.map(({ incident, change }) => ({
      ...plainIncident(incident),
      ...(against === undefined ? {} : { change }),
    }));
    const summary = { triggers: plainTriggers(replay), ...(against && { against: plainTriggers(against) }) };
    return [printableJson({ from: formatTime(fromMs), to: formatTime(toMs), stepMs, incidents, ...summary })];
  }
  const lines = listed.length === 0 ? [] : [...incidentTable(listed, against !== undefined, replay, options), ""];
  if (listed.length === 0 && options.header) lines.push(against === undefined ? "no incidents" : "no differences", "");
  return [...lines, ...summaryTable(replay, options)];
}

interface Listed {
  readonly incident: Incident;
  readonly change: Change;
}

function allOf(triggers: readonly ReplayedTrigger[], change: Change): Listed[] {
  return triggers.flatMap(({ incidents }) => incidents.map((incident) => ({ incident, change }))).sort(byTime);
}

const byTime = (a: Listed, b: Listed) => a.incident.fromMs - b.incident.fromMs;

/** Incidents for which the other file has none with the same trigger and subject at an overlapping time. */
function differences(triggers: readonly ReplayedTrigger[], against: readonly ReplayedTrigger[]): Listed[] {
  const [now, before] = [allOf(triggers, "added"), allOf(against, "removed")];
  const missingIn = (others: readonly Listed[]) => {
    const bySubject = groupBy(others, subjectKey);
    return (one: Listed) => !bySubject.get(subjectKey(one))?.some(({ incident }) => overlap(one.incident, incident));
  };
  return [...now.filter(missingIn(before)), ...before.filter(missingIn(now))].sort(byTime);
}

const subjectKey = ({ incident: { trigger, labels } }: Listed) => `${trigger} ${alertKey(labels)}`;

function overlap(a: Incident, b: Incident): boolean {
  return a.fromMs <= (b.toMs ?? Number.POSITIVE_INFINITY) && b.fromMs <= (a.toMs ?? Number.POSITIVE_INFINITY);
}

function incidentTable(listed: readonly Listed[], hasSigns: boolean, { toMs }: Replay, options: OutputOptions) {
  const lengthOf = (incident: Incident) => formatDuration((incident.toMs ?? toMs) - incident.fromMs);
  const endOf = (incident: Incident) => (incident.toMs === undefined ? "still firing" : formatTime(incident.toMs));
  const columns: TableColumn<Listed>[] = [
    { title: "", isShown: hasSigns, of: ({ change }) => SIGNS[change] },
    { title: "TRIGGER", fit: "cut", of: ({ incident }) => incident.trigger },
    { title: "ABOUT", fit: "wrap", of: ({ incident }) => placeOf(incident.labels) },
    { title: "FROM", of: ({ incident }) => formatTime(incident.fromMs) },
    { title: "TO", of: ({ incident }) => endOf(incident) },
    { title: "LASTED", align: "right", of: ({ incident }) => lengthOf(incident) },
  ];
  return formatTable(columns, listed, options);
}

function summaryTable(replay: Replay, options: OutputOptions): string[] {
  const { triggers, against, fromMs, toMs } = replay;
  const names = new Set([...triggers, ...(against?.triggers ?? [])].map(({ trigger }) => trigger.name));
  const byName = new Map(triggers.map((replayed) => [replayed.trigger.name, replayed]));
  const counts = (countOf: (file: ReplayedFile) => number | undefined) => {
    const [now = 0, then = 0] = [countOf(replay), against && countOf(against)];
    return against === undefined || now === then ? `${now}` : `${then} -> ${now}`;
  };
  const incidentsOf = (name: string) =>
    counts((file) => file.triggers.find(({ trigger }) => trigger.name === name)?.incidents.length);
  const total = ({ triggers: all, sent }: ReplayedFile) => {
    const weeks = (toMs - Math.min(toMs, ...all.map(({ knownFromMs = toMs }) => knownFromMs))) / WEEK_MS;
    // Less than a day is too short for a weekly rate.
    const rate = weeks < 1 / 7 ? "" : `, ${(sent.total / weeks).toFixed(1)} a week`;
    return count(sent.total, "notification") + rate;
  };
  const columns: TableColumn<string>[] = [
    { title: "TRIGGER", fit: "cut", of: (name) => name },
    { title: "INCIDENTS", align: "right", of: incidentsOf },
    { title: "NOTIFICATIONS", align: "right", of: (name) => counts(({ sent }) => sent.byTrigger.get(name)) },
    { title: "DATA", fit: "wrap", of: (name) => noteOf(byName.get(name), fromMs) },
  ];
  const was = against === undefined ? "" : `; with the other file: ${total(against)}`;
  return [...formatTable(columns, [...names], options), ...(options.header ? ["", total(replay) + was] : [])];
}

/** Without data, it is unknown whether a trigger would have fired. */
function noteOf(replayed: ReplayedTrigger | undefined, fromMs: number): string {
  if (replayed === undefined) return "";
  const { knownFromMs } = replayed;
  if (knownFromMs === undefined) return "not recorded";
  return knownFromMs > fromMs ? `since ${formatTime(knownFromMs)}` : "";
}

function plainIncident({ trigger, labels, fromMs, toMs }: Incident) {
  return { trigger, labels, from: formatTime(fromMs), to: toMs === undefined ? null : formatTime(toMs) };
}

function plainTriggers({ triggers, sent }: ReplayedFile) {
  return triggers.map(({ trigger, incidents, knownFromMs }) => ({
    name: trigger.name,
    incidents: incidents.length,
    notifications: sent.byTrigger.get(trigger.name) ?? 0,
    dataFrom: knownFromMs === undefined ? null : formatTime(knownFromMs),
  }));
}
