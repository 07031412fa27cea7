/** Converts a notification to JSON for programs, as described in docs/reference/notification-json.md. */
import { allLabels } from "../../core/model/alerts/alert-place.js";
import type { IncidentReport, Notification, NotificationItem } from "../state/incident.js";
import { pageOf, type Site } from "./facts.js";
import { linksOf, runbookAddress } from "./links.js";
import { notificationText, summaryOf } from "./text.js";

/** Increases when a field changes or is removed, but not when one is added. */
const VERSION = 1;

/** Left out if empty. */
const OPTIONAL = new Set(["link", "runbook", "reason", "description", "ended", "ending"]);

export function notificationJson(notification: Notification, site: Site): string {
  const fields = notificationFields(notification, site);
  return JSON.stringify(fields, (key, value) => (value === "" && OPTIONAL.has(key) ? undefined : value));
}

/** All fields, including empty ones. */
export function notificationFields(notification: Notification, site: Site) {
  const { id, thread, receiver, createdMs, reports, letter } = notification;
  const { subject, body } = notificationText(notification, site);
  return {
    version: VERSION,
    id,
    thread,
    receiver,
    created: timeOf(createdMs),
    subject,
    text: body,
    summary: summaryOf(notification, site),
    weekly: letter?.isWeekly === true,
    incidents: reports.map((report) => incidentOf(report, site)),
  };
}

function incidentOf(report: IncidentReport, site: Site) {
  const { kind, incident, trigger, severity, condition, forMs, cluster, place, count, total, openedMs, items } = report;
  const hosts = new Set(items.flatMap(({ labels }) => labels["host"] ?? []));
  const { problems = [], notes = [], idle = [] } = report;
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
    since: timeOf(openedMs),
    count,
    total,
    alerts: items.map(alertOf),
    problems,
    notes,
    idle,
    link: pageOf(report, site),
    runbook: runbookAddress(report, site),
    links: linksOf(report, site.links),
  };
}

function alertOf(item: NotificationItem) {
  const { evidence, description, activeAtMs, firedAtMs, endedAtMs, ending = "", reason = "" } = item;
  return {
    labels: allLabels(item),
    value: evidence,
    description,
    since: timeOf(activeAtMs),
    fired: timeOf(firedAtMs),
    ended: endedAtMs === 0 ? "" : timeOf(endedAtMs),
    ending,
    reason,
  };
}

function timeOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
