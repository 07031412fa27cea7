/** Converts a notification to machine-readable JSON, as described in docs/reference/notification-json.md. */
import { mergeAlertLabels } from "../../core/model/alerts/alert-location.js";
import type { IncidentReport, Notification, NotificationItem } from "../state/incident.js";
import { getPageUrl, type Site } from "./facts.js";
import { buildReportLinks, getRunbookUrl } from "./links.js";
import { formatNotification, formatSummary } from "./text.js";

/** Version of the JSON format. It is incremented when a field is changed or removed, but not when a field is added. */
const VERSION = 1;

/** Fields that are omitted if empty. */
const OPTIONAL_FIELDS = new Set(["link", "runbook", "reason", "description", "ended", "ending"]);

/** Serializes a notification as JSON, omitting empty optional fields. */
export function serializeNotification(notification: Notification, site: Site): string {
  const fields = getNotificationFields(notification, site);
  return JSON.stringify(fields, (key, value) => (value === "" && OPTIONAL_FIELDS.has(key) ? undefined : value));
}

/** Returns all JSON fields of a notification, including empty ones. */
export function getNotificationFields(notification: Notification, site: Site) {
  const { id, thread, receiver, createdMs, reports, letter: plainMessage } = notification;
  const { subject, body } = formatNotification(notification, site);
  return {
    version: VERSION,
    id,
    thread,
    receiver,
    created: toIsoTime(createdMs),
    subject,
    text: body,
    summary: formatSummary(notification, site),
    weekly: plainMessage?.isWeekly === true,
    incidents: reports.map((report) => toIncidentJson(report, site)),
  };
}

function toIncidentJson(report: IncidentReport, site: Site) {
  const { kind, incident, trigger, severity, condition, forMs, cluster, place, count, total, openedMs, items } = report;
  const hosts = new Set(items.flatMap(({ labels }) => labels["host"] ?? []));
  const { problems = [], notes = [], idle = [], outage } = report;
  return {
    kind,
    incident,
    trigger,
    severity,
    condition,
    forSeconds: forMs / 1_000,
    cluster,
    hosts: [...hosts],
    place,
    since: toIsoTime(openedMs),
    count,
    total,
    ...(outage && { outage: { silent: outage.count, of: outage.size, elsewhere: outage.elsewhere } }),
    alerts: items.map(toAlertJson),
    problems,
    notes,
    idle,
    link: getPageUrl(report, site),
    runbook: getRunbookUrl(report, site),
    links: buildReportLinks(report, site),
  };
}

function toAlertJson(item: NotificationItem) {
  const { evidence, description, activeAtMs, firedAtMs, endedAtMs, ending = "", reason = "" } = item;
  return {
    labels: mergeAlertLabels(item),
    value: evidence,
    description,
    since: toIsoTime(activeAtMs),
    fired: toIsoTime(firedAtMs),
    ended: endedAtMs === 0 ? "" : toIsoTime(endedAtMs),
    ending,
    reason,
  };
}

function toIsoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
