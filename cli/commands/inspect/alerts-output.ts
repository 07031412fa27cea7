/** `grate alerts`: active alerts, grouped by hosts in the same state; incidents, silences, notes and the newest events. */
import type { Alert, AlertEvent } from "../../../core/model/alerts/alert.js";
import { subjectOf } from "../../../core/model/alerts/alert-place.js";
import { isOpen } from "../../../core/model/alerts/note.js";
import { foldedParts } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { AlertBoard } from "../../../viewer/client/alert-board.js";
import type { AlertsResult } from "../../../viewer/client/client.js";
import { formatIncidents, SEVERITY_TONES } from "../../terminal/incidents.js";
import { formatNotes } from "../../terminal/notes.js";
import { formatAge, formatTime, type OutputOptions, withTimes } from "../../terminal/output.js";
import { cut, printable, printableJson } from "../../terminal/printable.js";
import { formatSilences } from "../../terminal/silences.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

/** Conditions of grouped alerts are cut to this width; `grate triggers` shows them in full. */
const CONDITION_WIDTH_MAX = 80;

/** @param nowMs for ages, epoch ms */
export function formatAlerts(result: AlertsResult, nowMs: number, options: OutputOptions): string[] {
  const { alerts, events } = new AlertBoard(result);
  const { incidents, silences, notes } = result;
  // Cleared incidents are kept for a while; they are shown until the notification of their end has been sent.
  const open = incidents.filter(({ firing, next }) => firing > 0 || next !== undefined);
  const openNotes = notes.filter(isOpen);
  if (options.json) return [printableJson(withTimes({ alerts, incidents, silences, notes, events }))];
  const blocks = [
    alerts.length === 0 && options.header ? ["no alerts"] : formatCurrent(alerts, nowMs, options),
    // Programs that read lines get these from `grate ack`, `grate silence` and `grate note`.
    open.length === 0 || !options.header ? [] : formatIncidents(open, nowMs, options),
    silences.length === 0 || !options.header ? [] : formatSilences(silences, nowMs, options),
    openNotes.length === 0 || !options.header ? [] : formatNotes(openNotes, nowMs, options),
    events.length === 0 ? [] : formatEvents(events, options),
  ].filter((block) => block.length > 0);
  return blocks.flatMap((block, i) => (i > 0 && options.header ? ["", ...block] : block));
}

/** Alerts that share a line. */
type Group = readonly [Alert, ...Alert[]];

function formatCurrent(alerts: readonly Alert[], nowMs: number, options: OutputOptions): string[] {
  const groups = groupBy(alerts, (alert) =>
    JSON.stringify([alert.trigger, alert.labels["cluster"], alert.state, audienceKey(alert)]),
  );
  const several = new Set(alerts.flatMap((alert) => alert.labels["cluster"] ?? [])).size > 1;
  const isAsked = alerts.some(({ audience }) => audience !== undefined);
  const oldestMs = (group: Group) => Math.min(...group.map((alert) => alert.firedAtMs || alert.activeAtMs));
  const evidenceOf = ([first, ...others]: Group) =>
    others.length === 0 ? first.evidence : cut(printable(first.condition), CONDITION_WIDTH_MAX);
  const columns: TableColumn<Group>[] = [
    { title: "SEVERITY", of: ([{ severity }]) => ({ text: severity, tone: SEVERITY_TONES[severity] }) },
    { title: "STATE", of: ([{ state }]) => state },
    { title: "SINCE", align: "right", of: (group) => formatAge(nowMs, oldestMs(group)) },
    { title: "TRIGGER", fit: "cut", of: ([{ trigger }]) => trigger },
    { title: "CLUSTER", fit: "cut", isShown: several, of: ([{ labels }]) => labels["cluster"] ?? "" },
    { title: "HOSTS", fit: "wrap", of: subjectsOf },
    { title: "EVIDENCE", fit: "wrap", of: evidenceOf },
    { title: "NOTIFIED", fit: "wrap", isShown: isAsked, of: (group) => audienceText(group, nowMs) },
  ];
  return formatTable(columns, [...groups.values()], options);
}

/** Equal for alerts with the same receivers in the same state. */
function audienceKey({ audience }: Alert): unknown {
  return [audience?.held, audience?.notices.map(({ receiver, state }) => [receiver, state])];
}

/** Who is notified of them, and when: "ops 5m ago, gpu-team in 25s"; "nobody: caused by host-down"; "ops 5m ago: acknowledged by eva". */
function audienceText(alerts: Group, nowMs: number): string {
  const [{ audience }] = alerts;
  if (audience === undefined) return "";
  const { held } = audience;
  const notices = audience.notices.map(({ receiver, state }, i) => {
    const times = alerts.map((alert) => alert.audience?.notices[i]?.atMs ?? 0);
    if (state === "weekly") return `${receiver} in the weekly report`;
    if (state === "sent") return `${receiver} ${formatAge(nowMs, Math.max(...times))} ago`;
    const lastMs = Math.max(...times);
    return lastMs <= nowMs ? `${receiver} now` : `${receiver} in ${formatAge(lastMs, nowMs)}`;
  });
  if (held === undefined) return notices.join(", ");
  return `${notices.length === 0 ? "nobody" : notices.join(", ")}: ${held}`;
}

/** Names of hosts, racks or sources, folded as in node[01-04]. */
function subjectsOf(alerts: readonly Alert[]): string {
  const parts = foldedParts(alerts.map(({ labels }) => printable(subjectOf(labels))));
  // Subjects with several labels contain commas.
  return parts.join(parts.some((part) => part.includes(", ")) ? "; " : ",");
}

/** `argv` is present only for users who may see it. */
function messageWithCommand({ message, details: { argv } }: AlertEvent): string {
  return argv === undefined ? message : `${message}: ${(JSON.parse(argv) as string[]).join(" ")}`;
}

function formatEvents(events: readonly AlertEvent[], options: OutputOptions): string[] {
  const columns: TableColumn<AlertEvent>[] = [
    { title: "TIME", of: ({ timeMs }) => formatTime(timeMs) },
    { title: "EVENT", of: ({ kind }) => kind },
    { title: "MESSAGE", fit: "wrap", of: messageWithCommand },
  ];
  return formatTable(columns, events, options);
}
