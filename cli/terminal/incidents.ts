/** Formats incidents for a terminal. */
import { formatUndelivered, type Severity } from "../../core/model/alerts/alert.js";
import { formatIncidentReference, type IncidentStatus } from "../../core/model/alerts/incident.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { formatAge, formatClockTime, type OutputOptions, pluralize } from "./output.js";
import type { Tone } from "./style.js";
import { formatTable, type TableColumn } from "./table.js";

export const SEVERITY_TONES: Readonly<Record<Severity, Tone>> = Object.freeze({
  critical: "bad",
  warning: "warning",
  info: "plain",
});

/**
 * Formats a table showing, for each incident, who was notified, when the next notification is due, and who acknowledged
 * it.
 */
export function formatIncidents(incidents: readonly IncidentStatus[], nowMs: number, options: OutputOptions): string[] {
  const columns: TableColumn<IncidentStatus>[] = [
    // The reference identifies the alerts listed here, so acknowledging it does not cover alerts that fire later.
    { title: "INCIDENT", of: formatIncidentReference },
    { title: "SEVERITY", of: ({ severity }) => ({ text: severity, tone: SEVERITY_TONES[severity] }) },
    { title: "SINCE", align: "right", of: ({ openedMs }) => formatAge(nowMs, openedMs) },
    { title: "TRIGGER", fit: "wrap", of: ({ trigger }) => trigger },
    { title: "PLACE", fit: "wrap", of: ({ place }) => place },
    { title: "NOTIFICATIONS", fit: "wrap", of: (incident) => formatNotifications(incident, nowMs) },
  ];
  return formatTable(columns, incidents, options);
}

/**
 * Summarizes an incident's notifications, as in "ops notified 5m ago; acknowledged by eva: fan ordered; 3 alerts
 * since".
 */
export function formatNotifications(incident: IncidentStatus, nowMs: number): string {
  const { acknowledgement, notified, next, suppressed, firing, sending } = incident;
  const parts = notified.map(({ receiver, lastMs }) => `${receiver} notified ${formatAge(nowMs, lastMs)} ago`);
  for (const notice of incident.undelivered ?? [])
    parts.push(formatUndelivered(notice, (timeMs) => formatClockTime(timeMs, nowMs)));
  if (acknowledgement !== undefined) {
    const { by, note, untilMs, covered, silenced } = acknowledgement;
    const until = untilMs === 0 ? "" : ` for another ${formatDuration(untilMs - nowMs)}`;
    parts.push(`acknowledged by ${by}${until}${note === "" ? "" : `: ${note}`}`);
    if (silenced !== undefined) parts.push(silenced);
    if (covered < firing) parts.push(`${pluralize(firing - covered, "alert")} since`);
  }
  for (const { reason, count: suppressedCount } of suppressed) {
    parts.push(
      suppressedCount === firing
        ? `held back: ${reason}`
        : `${suppressedCount} of ${pluralize(firing, "alert")} held back: ${reason}`,
    );
  }
  if (next !== undefined) {
    const delayMs = Math.max(0, next.atMs - nowMs);
    const words: Partial<Record<typeof next.kind, string>> = { reminder: "reminder", escalated: "escalation" };
    const word = words[next.kind];
    const what = word === undefined ? `${next.receiver} will be notified` : `${word} to ${next.receiver}`;
    parts.push(`${what} ${delayMs < 1_000 ? "now" : `in ${formatAge(next.atMs, nowMs)}`}`);
  }
  if (sending === "weekly") parts.push("in the weekly report");
  if (parts.length > 0) return parts.join("; ");
  return sending === "never" ? "only shown here" : firing > 0 ? "nobody is notified" : "cleared";
}
