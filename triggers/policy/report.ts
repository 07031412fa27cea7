/** Describes an incident for one notification. */

import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import type { AlertEvent, AlertLabels, Severity } from "../../core/model/alerts/alert.js";
import { alertKey, hostKey, SCHEDULER_LABELS } from "../../core/model/alerts/alert-place.js";
import { COMMON_PLACE_LENGTH_MAX, commonPlace, sharedLabel } from "../../core/model/alerts/common-place.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { NOTE_LENGTH_MAX, type Note } from "../../core/model/alerts/note.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { withLastLine } from "../actions/outcome.js";
import {
  type CommandProblem,
  type EndedAlert,
  type FiredAlert,
  type Incident,
  type IncidentReport,
  ITEMS_MAX,
  type NotificationItem,
  type ReportedProblem,
} from "../state/incident.js";
import { type Audible, acknowledgedText, type NextReport } from "./next-report.js";

const REASONS_MAX = 10;

/** One incident as one receiver should see it. */
export interface Reported extends Audible {
  readonly severity: Severity;
  /** Why alerts are left out, and how many. */
  readonly reasons: ReadonlyMap<string, number>;
  /** Failed commands that the receiver does not know about. */
  readonly problems: readonly CommandProblem[];
}

/** @param kind from nextReports */
export function reportOf({ kind, isSlow }: NextReport, incident: Incident, reported: Reported): IncidentReport {
  const { notified, shown, reasons } = reported;
  if (kind === "ended") return endReport(incident, reported);
  if (kind === "command") return commandReport(incident, reported);
  if (kind === "acknowledged") return acknowledgedReport(incident, reported);
  const isNew = ({ joined }: FiredAlert) => notified?.known.has(joined) !== true;
  const joined = kind === "growing" ? shown.filter(isNew) : [];
  const items = joined.length > 0 ? [...joined, ...shown.filter((alert) => !isNew(alert))] : shown;
  const hasBoth = joined.length > 0 && joined.length < shown.length;
  return {
    ...common(kind, incident, shown, reported),
    ...(isSlow && { isSlow }),
    ...(hasBoth && { joined: { count: joined.length, place: placeOf(joined) } }),
    items: items.slice(0, ITEMS_MAX).map((alert) => itemOf(alert)),
    suppressed: [...reasons].slice(0, REASONS_MAX).map(([reason, count]) => `${count} more (${reason})`),
  };
}

/** For chats that know about the alerts. Nobody else is notified, because there is no news. */
function acknowledgedReport(incident: Incident, reported: Reported): IncidentReport {
  const acknowledged = acknowledgedText(incident, reported.notified);
  const known = [...incident.firing.values()].filter(({ joined }) => reported.notified?.known.has(joined));
  const items = known.slice(0, ITEMS_MAX).map(itemOf);
  return {
    ...common("acknowledged", incident, known, reported),
    ...(acknowledged !== undefined && { acknowledged }),
    items,
    suppressed: [],
  };
}

/** About failed commands, even if the alerts are silenced, because it is about what Grate did. */
function commandReport(incident: Incident, reported: Reported): IncidentReport {
  const { problems } = reported;
  const keys = new Set(problems.map(({ labels }) => alertKey(labels)));
  const firing = [...keys].flatMap((key) => incident.firing.get(key) ?? []);
  const ended = [...keys].flatMap((key) => incident.ended.get(key) ?? []);
  const items = [...firing.map(itemOf), ...ended.map((end) => ({ ...itemOf(end.alert), ...endOf(end) }))];
  const alerts = [...firing, ...ended.map(({ alert }) => alert)];
  const about = common("command", incident, alerts, reported);
  return { ...about, items: items.slice(0, ITEMS_MAX), suppressed: [] };
}

/** Groups problems with the same command and reason. */
function together(problems: readonly CommandProblem[]): ReportedProblem[] {
  const groups = groupBy(problems, ({ command, reason }) => JSON.stringify([command, reason]));
  return [...groups.values()].map((group) => {
    const [{ command, reason }] = group as [CommandProblem];
    return {
      command,
      reason,
      hosts: foldHosts(group.map(({ labels }) => printableName(labels["host"] ?? ""))),
    };
  });
}

function endReport(incident: Incident, reported: Reported): IncidentReport {
  const ended = [...incident.ended.values()].filter(({ alert }) => reported.notified?.known.has(alert.joined));
  const alerts = ended.map(({ alert }) => alert);
  const items = ended.slice(0, ITEMS_MAX).map((end) => ({ ...itemOf(end.alert), ...endOf(end) }));
  return { ...common("ended", incident, alerts, reported), items, suppressed: [] };
}

function endOf({ ending, endedAtMs, evidence, reason }: EndedAlert): Partial<NotificationItem> {
  return { ending, endedAtMs, ...(evidence === "" ? {} : { evidence }), ...(reason === "" ? {} : { reason }) };
}

function common(kind: ReportKind, incident: Incident, alerts: readonly FiredAlert[], { severity, problems }: Reported) {
  const { id, version, trigger, condition, forMs, total, openedMs, returns } = incident;
  return {
    kind,
    incident: id,
    version,
    trigger,
    severity,
    condition,
    forMs,
    total,
    openedMs,
    returns,
    cluster: clusterOf(alerts.map(({ labels }) => labels)),
    place: placeOf(alerts),
    count: alerts.length,
    alerts: alerts.map(({ joined }) => joined),
    ...(problems.length === 0 ? {} : { problems: together(problems) }),
  };
}

function placeOf(alerts: readonly FiredAlert[]): string {
  return printable(commonPlace(alerts.map(({ labels }) => labels)), COMMON_PLACE_LENGTH_MAX);
}

/** @returns the common cluster, or "" if there is none */
export function clusterOf(all: readonly AlertLabels[]): string {
  const cluster = all[0]?.["cluster"] ?? "";
  return all.every((labels) => labels["cluster"] === cluster) ? cluster : "";
}

function itemOf({ labels, added, limit, evidence, description, activeAtMs, firedAtMs }: FiredAlert): NotificationItem {
  const own = { ...(added && { added }), ...(limit !== undefined && { limit }) };
  return { labels, ...own, evidence, description, activeAtMs, firedAtMs, endedAtMs: 0 };
}

/** Among places of the same size, the cluster says most. */
const FIRST = "cluster";

/**
 * Describes where hosts are that were lost together, by the smallest place that contains nearly all of them.
 * @param known labels of all hosts
 * @returns "rack 2" or "cluster khab", with names as received from the network; undefined if the hosts have no place in common
 */
export function smallestPlace(lost: readonly AlertLabels[], known: Iterable<AlertLabels>): string | undefined {
  const shared = new Map<string, string>();
  for (const label of new Set(lost.flatMap((labels) => Object.keys(labels)))) {
    if (label === "host" || SCHEDULER_LABELS.has(label)) continue;
    const place = sharedLabel(lost, label);
    if (place !== undefined) shared.set(label, place.name);
  }
  const sizes = new Map([...shared.keys()].map((label) => [label, 0]));
  for (const labels of known) {
    for (const [label, name] of shared) if (labels[label] === name) sizes.set(label, (sizes.get(label) ?? 0) + 1);
  }
  const sizeOf = (label: string) => (sizes.get(label) ?? 0) - Number(label === FIRST) / 2;
  const [smallest] = [...shared.keys()].sort((a, b) => sizeOf(a) - sizeOf(b));
  return smallest === undefined ? undefined : `${smallest} ${shared.get(smallest)}`;
}

const NOTES_SHOWN_MAX = 5;

/**
 * @param clock formats a time
 * @returns a line for each note about the report's hosts, cluster or incident: "cn011: dead since Tuesday, vendor case 4711
 * (op1, Tue 14:02)"
 */
export function notesAbout(
  { items, incident }: Pick<IncidentReport, "items" | "incident">,
  notes: readonly Note[],
  clock: (timeMs: number) => string,
): string[] {
  if (notes.length === 0) return [];
  const hosts = new Set(items.map(({ labels }) => hostKey(labels)));
  const clusters = new Set(["", ...items.map(({ labels }) => labels["cluster"])]);
  const about = notes.filter((note) => {
    if (note.incident !== "") return note.incident === incident;
    return note.host === "" ? clusters.has(note.cluster) : hosts.has(hostKey(note));
  });
  // Hosts that were drained together have the same reason.
  const groups = groupBy(about, ({ cluster, host, text, by }) =>
    JSON.stringify([text, by, host === "" ? cluster : null]),
  );
  const lines = [...groups.values()].map((group) => {
    const [{ cluster, text, by, atMs, ...first }] = group;
    const names = printable(foldHosts(group.map(({ host }) => printableName(host))), HOSTS_SHOWN_MAX);
    const place = first.host !== "" ? names : first.incident === "" ? printableName(cluster) : "";
    const when = atMs === 0 ? "" : `, ${clock(atMs)}`;
    return `${place === "" ? "" : `${place}: `}${printable(text, NOTE_LENGTH_MAX)} (${printableName(by)}${when})`;
  });
  const more = lines.length - NOTES_SHOWN_MAX;
  return more > 0 ? [...lines.slice(0, NOTES_SHOWN_MAX), `and ${more} more notes`] : lines;
}

const HOSTS_SHOWN_MAX = 200;
const REASON_SHOWN_MAX = 200;
const COMMANDS_LISTED_MAX = 10;

/**
 * @param events of the incident, newest first; only the latest outcome on each host counts
 * @returns the outcomes of each command: "drain: done on cn[208-215], refused for ..."
 */
export function commandSummary(events: Iterable<AlertEvent>): string[] {
  const known = new Set<string>();
  const commands = new Map<string, Map<string, string[]>>();
  for (const event of events) {
    const outcome = outcomeOf(event);
    const { command = "", step = "run" } = event.details;
    const host = printableName(event.labels["host"] ?? "");
    const key = JSON.stringify([command, event.labels["cluster"], event.labels["host"]]);
    if (outcome === undefined || known.has(key)) continue;
    known.add(key);
    const name = step === "run" ? command : `undo of ${command}`;
    const outcomes = getOrInsert(commands, name, () => new Map<string, string[]>());
    getOrInsert(outcomes, outcome, () => []).push(host);
  }
  return [...commands].slice(0, COMMANDS_LISTED_MAX).map(([name, outcomes]) => {
    const parts = [...outcomes].map(([outcome, hosts]) => {
      return outcome.replace(HOSTS, () => printable(foldHosts(hosts), HOSTS_SHOWN_MAX));
    });
    return `${name}: ${parts.join(", ")}`;
  });
}

/** Placeholder for the hosts. Messages cannot contain it, because they have no control characters. */
const HOSTS = "\0";

/** @returns undefined for events without an outcome */
function outcomeOf({ kind, details }: AlertEvent): string | undefined {
  const because = (text = "") => (text === "" ? "" : ` (${printable(text, REASON_SHOWN_MAX)})`);
  if (kind === "command-rejected")
    return `refused for ${HOSTS}${because(withLastLine(details["reason"] ?? "", details))}`;
  if (kind === "command-unknown") return `may not have finished on ${HOSTS}${because(details["reason"])}`;
  if (kind !== "command-finished") return undefined;
  const { exitCode, signal, error, timedOut } = details;
  if (exitCode === "0") return `done on ${HOSTS}`;
  const why = timedOut === "true" ? "timed out" : (error ?? (signal ? `killed by ${signal}` : `exit code ${exitCode}`));
  return `failed on ${HOSTS}${because(why)}`;
}
