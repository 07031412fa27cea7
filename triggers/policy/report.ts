/** Describes an incident for one notification. */

import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import type { AlertEvent, AlertLabels, Severity } from "../../core/model/alerts/alert.js";
import { alertKey, hostKey } from "../../core/model/alerts/alert-location.js";
import { COMMON_LOCATION_LENGTH_MAX, formatCommonLocation } from "../../core/model/alerts/common-location.js";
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
import { formatAcknowledgedState, type NextReport, type ReceiverView } from "./next-report.js";

const REASONS_MAX = 10;

/** An incident from the perspective of one receiver. */
export interface IncidentView extends ReceiverView {
  readonly severity: Severity;
  /** Number of omitted alerts, by reason. */
  readonly reasons: ReadonlyMap<string, number>;
  /** Failed commands that have not been reported to the receiver yet. */
  readonly problems: readonly CommandProblem[];
}

/**
 * Builds the report of an incident for one receiver.
 * @param kind the report kind, as returned by planReports
 */
export function buildReport(
  { kind, isSlow, alerts }: NextReport,
  incident: Incident,
  view: IncidentView,
): IncidentReport {
  const { notified } = view;
  const shown = alerts ?? view.shown;
  if (kind === "ended") return buildEndReport(incident, view);
  if (kind === "command") return buildCommandReport(incident, view);
  if (kind === "acknowledged") return buildAcknowledgedReport(incident, view);
  const isNew = ({ joined }: FiredAlert) => notified?.known.has(joined) !== true;
  const joined = kind === "growing" ? shown.filter(isNew) : [];
  const items = joined.length > 0 ? [...joined, ...shown.filter((alert) => !isNew(alert))] : shown;
  const hasBoth = joined.length > 0 && joined.length < shown.length;
  return {
    ...getCommonFields(kind, incident, shown, view),
    ...(isSlow && { isSlow }),
    ...(hasBoth && { joined: { count: joined.length, place: formatLocation(joined) } }),
    items: items.slice(0, ITEMS_MAX).map((alert) => toItem(alert)),
    suppressed: shown.length > view.shown.length ? [] : listOmitted(view),
  };
}

function listOmitted({ reasons }: IncidentView): string[] {
  return [...reasons].slice(0, REASONS_MAX).map(([reason, count]) => `${count} more (${reason})`);
}

/**
 * Builds an acknowledgement report for chats that were notified of the alerts. Other receivers do not get this report,
 * because the alerts themselves have not changed.
 */
function buildAcknowledgedReport(incident: Incident, view: IncidentView): IncidentReport {
  const acknowledged = formatAcknowledgedState(incident, view.notified);
  const known = [...incident.firing.values()].filter(({ joined }) => view.notified?.known.has(joined));
  const items = known.slice(0, ITEMS_MAX).map(toItem);
  return {
    ...getCommonFields("acknowledged", incident, known, view),
    ...(acknowledged !== undefined && { acknowledged }),
    items,
    suppressed: [],
  };
}

/**
 * Builds a report of failed commands. It is sent even if the alerts are silenced, because it concerns Grate's own
 * actions.
 */
function buildCommandReport(incident: Incident, view: IncidentView): IncidentReport {
  const { problems } = view;
  const keys = new Set(problems.map(({ labels }) => alertKey(labels)));
  const firing = [...keys].flatMap((key) => incident.firing.get(key) ?? []);
  const ended = [...keys].flatMap((key) => incident.ended.get(key) ?? []);
  const items = [...firing.map(toItem), ...ended.map((end) => ({ ...toItem(end.alert), ...getEndFields(end) }))];
  const alerts = [...firing, ...ended.map(({ alert }) => alert)];
  const fields = getCommonFields("command", incident, alerts, view);
  return { ...fields, items: items.slice(0, ITEMS_MAX), suppressed: [] };
}

/** The start of an alert, or its end. */
export interface AlertChange {
  readonly alert: FiredAlert;
  readonly end?: EndedAlert;
}

/**
 * Builds reports for an unpaced receiver. Every alert is listed, and keeps the severity with which it fired, because
 * the severity is part of its identity in Alertmanager.
 * @param changes either all starts or all ends
 */
export function buildChangeReports(incident: Incident, changes: readonly AlertChange[]): IncidentReport[] {
  return [...groupBy(changes, ({ alert }) => alert.severity).values()].flatMap((group) =>
    Array.from({ length: Math.ceil(group.length / ITEMS_MAX) }, (_, i) => {
      const part = group.slice(i * ITEMS_MAX, (i + 1) * ITEMS_MAX);
      const alerts = part.map(({ alert }) => alert);
      const kind = group[0].end === undefined ? "firing" : "ended";
      return {
        ...getCommonFields(kind, incident, alerts, { severity: group[0].alert.severity, problems: [] }),
        items: part.map(({ alert, end }) => ({ ...toItem(alert), ...(end && getEndFields(end)) })),
        suppressed: [],
      };
    }),
  );
}

/** Groups problems with the same command and reason. */
function groupProblems(problems: readonly CommandProblem[]): ReportedProblem[] {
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

function buildEndReport(incident: Incident, view: IncidentView): IncidentReport {
  const ended = [...incident.ended.values()].filter(({ alert }) => view.notified?.known.has(alert.joined));
  const alerts = ended.map(({ alert }) => alert);
  const items = ended.slice(0, ITEMS_MAX).map((end) => ({ ...toItem(end.alert), ...getEndFields(end) }));
  // Without these, the receiver would believe that the whole problem is over.
  const unreported = view.shown.length === 0 ? [] : [`still firing on ${formatLocation(view.shown)}`];
  const suppressed = [...unreported, ...listOmitted(view).map((omitted) => `still firing: ${omitted}`)];
  return { ...getCommonFields("ended", incident, alerts, view), items, suppressed };
}

function getEndFields({ ending, endedAtMs, evidence, reason }: EndedAlert): Partial<NotificationItem> {
  return { ending, endedAtMs, ...(evidence === "" ? {} : { evidence }), ...(reason === "" ? {} : { reason }) };
}

function getCommonFields(
  kind: ReportKind,
  incident: Incident,
  alerts: readonly FiredAlert[],
  { severity, problems }: Pick<IncidentView, "severity" | "problems">,
) {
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
    cluster: findCommonCluster(alerts.map(({ labels }) => labels)),
    place: formatLocation(alerts),
    count: alerts.length,
    alerts: alerts.map(({ joined }) => joined),
    ...(problems.length === 0 ? {} : { problems: groupProblems(problems) }),
  };
}

function formatLocation(alerts: readonly FiredAlert[]): string {
  return printable(formatCommonLocation(alerts.map(({ labels }) => labels)), COMMON_LOCATION_LENGTH_MAX);
}

/** Returns the cluster that all the label sets share, or "" if there is none. */
export function findCommonCluster(labelSets: readonly AlertLabels[]): string {
  const cluster = labelSets[0]?.["cluster"] ?? "";
  return labelSets.every((labels) => labels["cluster"] === cluster) ? cluster : "";
}

function toItem({ labels, added, limit, evidence, description, activeAtMs, firedAtMs }: FiredAlert): NotificationItem {
  const optionalFields = { ...(added && { added }), ...(limit !== undefined && { limit }) };
  return { labels, ...optionalFields, evidence, description, activeAtMs, firedAtMs, endedAtMs: 0 };
}

const NOTES_SHOWN_MAX = 5;

/**
 * Formats a line for each note about the report's hosts, cluster or incident: "cn011: dead since Tuesday, vendor case
 * 4711 (op1, Tue 14:02)".
 * @param formatTime formats the time of a note
 */
export function formatNotes(
  { items, incident }: Pick<IncidentReport, "items" | "incident">,
  notes: readonly Note[],
  formatTime: (timeMs: number) => string,
): string[] {
  if (notes.length === 0) return [];
  const hosts = new Set(items.map(({ labels }) => hostKey(labels)));
  const clusters = new Set(["", ...items.map(({ labels }) => labels["cluster"])]);
  const relevant = notes.filter((note) => {
    if (note.incident !== "") return note.incident === incident;
    return note.host === "" ? clusters.has(note.cluster) : hosts.has(hostKey(note));
  });
  // Hosts that were drained together have the same reason.
  const groups = groupBy(relevant, ({ cluster, host, text, by }) =>
    JSON.stringify([text, by, host === "" ? cluster : null]),
  );
  const lines = [...groups.values()].map((group) => {
    const [{ cluster, text, by, atMs, ...first }] = group;
    const names = printable(foldHosts(group.map(({ host }) => printableName(host))), HOSTS_SHOWN_MAX);
    const place = first.host !== "" ? names : first.incident === "" ? printableName(cluster) : "";
    const when = atMs === 0 ? "" : `, ${formatTime(atMs)}`;
    return `${place === "" ? "" : `${place}: `}${printable(text, NOTE_LENGTH_MAX)} (${printableName(by)}${when})`;
  });
  const omittedCount = lines.length - NOTES_SHOWN_MAX;
  return omittedCount > 0 ? [...lines.slice(0, NOTES_SHOWN_MAX), `and ${omittedCount} more notes`] : lines;
}

const HOSTS_SHOWN_MAX = 200;
const REASON_SHOWN_MAX = 200;
const COMMANDS_LISTED_MAX = 10;

/**
 * Summarizes the outcomes of each command: "drain: done on cn[208-215], refused for ...".
 * @param events the incident's events, newest first; only the latest outcome on each host counts
 */
export function summarizeCommands(events: Iterable<AlertEvent>): string[] {
  const known = new Set<string>();
  const commands = new Map<string, Map<string, string[]>>();
  for (const event of events) {
    const outcome = describeEventOutcome(event);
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
      return outcome.replace(HOSTS_PLACEHOLDER, () => printable(foldHosts(hosts), HOSTS_SHOWN_MAX));
    });
    return `${name}: ${parts.join(", ")}`;
  });
}

/** Placeholder for the host list. It cannot occur in a message, because messages contain no control characters. */
const HOSTS_PLACEHOLDER = "\0";

/** Describes the outcome of a command event. Returns undefined for events without an outcome. */
function describeEventOutcome({ kind, details }: AlertEvent): string | undefined {
  const formatReason = (text = "") => (text === "" ? "" : ` (${printable(text, REASON_SHOWN_MAX)})`);
  if (kind === "command-rejected")
    return `refused for ${HOSTS_PLACEHOLDER}${formatReason(withLastLine(details["reason"] ?? "", details))}`;
  if (kind === "command-unknown")
    return `may not have finished on ${HOSTS_PLACEHOLDER}${formatReason(details["reason"])}`;
  if (kind !== "command-finished") return undefined;
  const { exitCode, signal, error, timedOut } = details;
  if (exitCode === "0") return `done on ${HOSTS_PLACEHOLDER}`;
  const why = timedOut === "true" ? "timed out" : (error ?? (signal ? `killed by ${signal}` : `exit code ${exitCode}`));
  return `failed on ${HOSTS_PLACEHOLDER}${formatReason(why)}`;
}
