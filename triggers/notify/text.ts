/** Formats a notification as a subject and a plain-text body. */
import { printable } from "../../core/base/printable.js";
import type { IncidentReport, Notification } from "../state/incident.js";
import { describeReport, formatAlertLines, formatHeadline, type ReportFacts, type Site, sortReports } from "./facts.js";

export interface NotificationText {
  /** The subject, as a single line without control characters. */
  readonly subject: string;
  readonly body: string;
}

/** Maximum number of incidents listed in an email. Nobody would read a longer list, and the web page shows them all. */
export const REPORTS_SHOWN_MAX = 30;

/** Formats the closing lines of a notification. The result may be empty. */
export function formatClosingLines(notification: Notification, shownMax = REPORTS_SHOWN_MAX): string[] {
  const { included, over } = sortReports(notification);
  const omittedCount = included.length - shownMax;
  return [
    ...(omittedCount > 0 ? [`${omittedCount} more incidents are not shown here.`] : []),
    ...(over === "" ? [] : [`${over}.`]),
    ...(notification.unrecorded
      ? ["Grate could not write its journal, so you may be notified again after a restart."]
      : []),
  ];
}

/** Formats the subject and plain-text body of a notification. A preformatted message is returned unchanged. */
export function formatNotification(notification: Notification, site: Site): NotificationText {
  if (notification.letter !== undefined) return notification.letter;
  const { included } = sortReports(notification);
  const texts = included.slice(0, REPORTS_SHOWN_MAX).map((report) => formatIncident(describeReport(report, site)));
  const parts = [...texts, ...formatClosingLines(notification)];
  return { subject: `[grate] ${formatHeadline(notification)}`, body: `${parts.join(`\n\n${"-".repeat(70)}\n\n`)}\n` };
}

/** Formats one incident as paragraphs separated by blank lines. */
function formatIncident(report: ReportFacts): string {
  const { sentence, notes, description, facts, page, advice } = report;
  const paragraphs = [
    [sentence],
    notes,
    description === "" ? [] : [description],
    formatAlertLines(report).map((line) => `  ${line}`),
    [...facts, ...(page === "" ? [] : [{ name: "Page", value: page }])].map(
      ({ name, value }) => `${name}:`.padEnd(11) + value,
    ),
    advice.flatMap(({ what, command, form }) => [
      command === "" ? what : `${what}:`.padEnd(23) + command,
      ...(form === "" ? [] : [" ".repeat(23) + form]),
    ]),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

const INCIDENTS_MAX = 10;
const ALERTS_MAX = 5;

/** Maximum length of the acknowledgement text, which is enough for a user name and a note. */
const ACKNOWLEDGED_LENGTH_MAX = 700;

/** Formats an update for a message's thread, including a headline. */
export function formatUpdate(notification: Notification, site: Site): string {
  const [report] = notification.reports;
  if (report?.acknowledged !== undefined) return printable(report.acknowledged, ACKNOWLEDGED_LENGTH_MAX);
  return `${formatHeadline(notification)}\n${formatSummary(notification, site)}`;
}

/** Formats a short summary to show below the subject on phones and in threads. */
export function formatSummary(notification: Notification, site: Site): string {
  if (notification.letter !== undefined) return notification.letter.body;
  const { included } = sortReports(notification);
  const [first, second] = included;
  const lines =
    first !== undefined && second === undefined
      ? formatReportLines(first, site)
      : included.slice(0, INCIDENTS_MAX).map((report) => describeReport(report, site).sentence);
  return [...lines, ...formatClosingLines(notification, INCIDENTS_MAX)].join("\n");
}

function formatReportLines(report: IncidentReport, site: Site): string[] {
  const facts = describeReport(report, site);
  const { sentence, notes, description } = facts;
  return [sentence, ...notes, ...formatAlertLines(facts, ALERTS_MAX), ...(description === "" ? [] : [description])];
}
