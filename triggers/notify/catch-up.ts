/** Combines the notifications that piled up during an outage into one that describes the current state. */
import { groupBy } from "../../core/model/util/group-by.js";
import { type IncidentReport, isFirstReport, type Notification } from "../state/incident.js";

/** Age from which a notification is updated before it is sent, and mentions the delay. */
const LATE_MS = 60_000;

/**
 * Updates a late report to the current state of its incident.
 * @param queuedMs when the oldest report that it replaces was queued, epoch ms
 */
export type RefreshReport = (report: IncidentReport, queuedMs: number) => IncidentReport;

/**
 * Merges queued notifications into one with a single report for each incident. It has the id of the newest, because an
 * attempt that appeared to fail may have arrived, and its recipient would discard the same id as a duplicate.
 * @param queued at least one notification, oldest first
 */
export function mergeNotifications(
  queued: readonly Notification[],
  nowMs: number,
  refresh: RefreshReport,
): Notification {
  const [oldest, newest] = [queued[0], queued.at(-1)] as [Notification, Notification];
  const isLate = nowMs - oldest.createdMs >= LATE_MS;
  if (queued.length === 1 && (!isLate || newest.letter !== undefined)) return newest;
  const dated = queued.flatMap(({ reports, createdMs }) => reports.map((report) => ({ report, createdMs })));
  const reports = [...groupBy(dated, ({ report }) => report.incident).values()].map((group) => {
    const merged = mergeReports(group.map(({ report }) => report));
    return isLate ? refresh(merged, group[0].createdMs) : merged;
  });
  // Email clients sort by the creation time, so an old one would hide the email further down the inbox.
  return { ...newest, createdMs: nowMs, reports, unrecorded: queued.some(({ unrecorded }) => unrecorded) };
}

/** Merges the reports of one incident, given oldest first. */
function mergeReports(reports: readonly IncidentReport[]): IncidentReport {
  const states = reports.filter(({ kind }) => kind !== "command" && kind !== "acknowledged");
  const newest = (states.at(-1) ??
    reports.findLast(({ kind }) => kind === "command") ??
    reports.at(-1)) as IncidentReport;
  if (reports.length === 1) return newest;
  const problems = reports.flatMap((report) => report.problems ?? []);
  // The alerts that joined last are not the only ones that are new to the recipient.
  const { joined: _, ...rest } = newest;
  const merged = { ...rest, ...(problems.length > 0 && { problems }) };
  const [first] = states;
  if (first === undefined) return merged;
  if (newest.kind === "ended") return isFirstReport(first) ? { ...merged, isMissed: true } : merged;
  const news = isFirstReport(first) ? first : states.findLast(({ kind }) => kind !== "reminder");
  return { ...merged, kind: news?.kind ?? newest.kind };
}
