/**
 * Sends alerts to Prometheus Alertmanager, which groups them and sends notifications according to its own
 * configuration.
 */

import pLimit from "p-limit";
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { buildRequestHeaders, httpUrl } from "../../../core/config/http.js";
import type { Alert, AlertLabels } from "../../../core/model/alerts/alert.js";
import { alertKey, toPrometheusLabels } from "../../../core/model/alerts/alert-location.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { IncidentReport, Notification, NotificationItem } from "../../state/incident.js";
import { describeReport, getPageUrl, type Site } from "../facts.js";
import { createExtraHeadersSchema, deliverToEach, sendRequest } from "../http.js";
import { getRunbookUrl } from "../links.js";
import { NOTHING_SENT, type ReceiverFactory } from "../receiver.js";

const url = () => httpUrl("http://alertmanager:9093");

export const alertmanagerSchema = z.strictObject({
  type: z.literal("alertmanager").describe("Forwards alerts to Prometheus Alertmanager"),
  url: z
    .union(
      [url(), z.array(url()).min(1).max(10)],
      'expected a URL such as "http://alertmanager:9093", or a list of them',
    )
    .transform((value) => (typeof value === "string" ? [value] : value))
    .refine((list) => new Set(list.map(toRecipient)).size === list.length, "addresses must be unique")
    .describe("The URL of Alertmanager; for a cluster, the URL of every member"),
  headers: createExtraHeadersSchema(),
});

/** Returns the recipient name for a URL, such as "alertmanager:9093". */
function toRecipient(url: string): string {
  const { host, pathname } = new URL(url);
  return `${host}${pathname.replace(/\/+$/, "")}`;
}

/** Creates a receiver that posts alerts to every Alertmanager instance and repeats them while they fire. */
export const createAlertmanagerReceiver: ReceiverFactory<typeof alertmanagerSchema> = ({ url, headers }, context) => {
  const { clock, site } = context;
  /** Requests to each instance are serialized, so that a delayed resend cannot reactivate a resolved alert. */
  const members = new Map(url.map((address) => [toRecipient(address), { address, enqueue: pLimit(1) }]));

  const post = (recipient: string, signal: AbortSignal, alerts: () => readonly PostedAlert[]) => {
    const { address, enqueue } = members.get(recipient) as { address: string; enqueue: ReturnType<typeof pLimit> };
    return enqueue(async () => {
      const request = {
        url: `${address.replace(/\/+$/, "")}/api/v2/alerts`,
        headers: await buildRequestHeaders({ headers }),
      };
      return sendRequest({ ...request, body: JSON.stringify(alerts()) }, context, signal);
    });
  };

  return {
    recipients: [...members.keys()],
    deliver(notification, recipients, signal) {
      return deliverToEach(recipients, (recipient) =>
        post(recipient, signal, () => toPostedAlerts(notification, site, clock.nowMs())),
      );
    },
    async repeat(firing, signal) {
      if (firing().length === 0) return NOTHING_SENT;
      const alerts = () =>
        withCurrentValues(firing(), context.alerts?.() ?? []).flatMap((report) => {
          const runbook = context.getRunbook?.(report.trigger);
          return convertReport(runbook === undefined ? report : { ...report, runbook }, site, clock.nowMs());
        });
      return deliverToEach([...members.keys()], (recipient) => post(recipient, signal, alerts));
    },
  };
};

const getKey = ({ trigger, labels }: Pick<Alert, "trigger" | "labels">) => `${trigger} ${alertKey(labels)}`;

/**
 * Updates reports with current values. Reports contain the values from when the alerts started, which become stale
 * while Alertmanager keeps displaying the alerts.
 * @param alerts the current alerts; alerts that have ended keep their original values
 */
function withCurrentValues(reports: readonly IncidentReport[], alerts: readonly Alert[]): IncidentReport[] {
  const current = new Map(alerts.map((alert) => [getKey(alert), alert]));
  return reports.map((report) => ({
    ...report,
    items: report.items.map((item) => {
      const alert = item.endedAtMs > 0 ? undefined : current.get(getKey({ ...item, trigger: report.trigger }));
      return alert === undefined
        ? item
        : { ...item, evidence: alert.evidence, description: alert.description ?? item.description };
    }),
  }));
}

/** An alert as defined by version 2 of the Alertmanager API. */
interface PostedAlert {
  /** The labels that identify the alert. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** Start time in ISO 8601 format, like endsAt. */
  readonly startsAt: string;
  /** End time. For a firing alert, this is a future time at which the alert expires unless it is resent. */
  readonly endsAt: string;
  readonly generatorURL?: string;
}

/** How long a firing alert remains valid without being resent: five times the repeat interval. */
const ALERT_TTL_MS = 5 * 60_000;

/** How long test notifications and failed commands are displayed, since they never resolve. */
const DISPLAY_DURATION_MS = 15 * 60_000;

const TEXT_LENGTH_MAX = 10_000;

/**
 * Converts a notification to Alertmanager alerts.
 * @param nowMs the time of sending
 */
export function toPostedAlerts(
  { letter: plainMessage, reports, createdMs, id }: Notification,
  site: Site,
  nowMs: number,
): PostedAlert[] {
  if (plainMessage === undefined) return reports.flatMap((report) => convertReport(report, site, nowMs));
  return [
    {
      labels: { alertname: "grate", severity: "info", notification: id },
      annotations: { summary: plainMessage.subject, description: plainMessage.body.slice(0, TEXT_LENGTH_MAX) },
      ...toTimeRange(createdMs, nowMs + DISPLAY_DURATION_MS),
    },
  ];
}

/** Converts an incident report to Alertmanager alerts: one alert per item, or a single alert for failed commands. */
export function convertReport(report: IncidentReport, site: Site, nowMs: number): PostedAlert[] {
  const { kind, cluster, severity, trigger, problems = [], openedMs } = report;
  if (kind === "command") {
    const { sentence, notes } = describeReport(report, site);
    const command = [...new Set(problems.map((problem) => problem.command))].join(",");
    const labels = { alertname: trigger, command, severity, ...(cluster === "" ? {} : { cluster }) };
    const annotations = { summary: sentence, description: printable(notes.join(" "), TEXT_LENGTH_MAX) };
    return [{ labels, annotations, ...toTimeRange(openedMs, nowMs + DISPLAY_DURATION_MS) }];
  }
  return report.items.map((item) => convertItem(report, item, site, nowMs));
}

function convertItem(report: IncidentReport, item: NotificationItem, site: Site, nowMs: number): PostedAlert {
  const { trigger, severity, condition, forMs, incident, idle = [] } = report;
  const idleness = idle.find(({ hosts }) => hosts.includes(item.labels["host"] ?? ""));
  const page = getPageUrl({ ...report, items: [item] }, site);
  const annotations = {
    summary: item.evidence,
    description: item.description,
    condition: `${condition}${forMs > 0 ? `, for ${formatDuration(forMs)}` : ""}`,
    incident,
    cause: idleness === undefined ? "" : `${idleness.summary} (${idleness.evidence.join("; ")})`,
    advice: idleness?.advice ?? "",
    runbook_url: getRunbookUrl(report, site),
  };
  return {
    labels: sanitizeLabels(toPrometheusLabels({ ...item, trigger, severity })),
    annotations: Object.fromEntries(Object.entries(annotations).filter(([, text]) => text !== "")),
    ...toTimeRange(item.firedAtMs, item.endedAtMs > 0 ? item.endedAtMs : nowMs + ALERT_TTL_MS),
    ...(page === "" ? {} : { generatorURL: page }),
  };
}

/** Sanitizes label names, because Alertmanager allows only letters, digits and underscores. */
function sanitizeLabels(labels: AlertLabels): Record<string, string> {
  const named = Object.entries(labels).map(([name, value]) => [
    name.replaceAll(/\W/g, "_").replace(/^\d/, "_$&"),
    value,
  ]);
  return Object.fromEntries(named);
}

function toTimeRange(startMs: number, endMs: number): Pick<PostedAlert, "startsAt" | "endsAt"> {
  return { startsAt: new Date(startMs).toISOString(), endsAt: new Date(Math.max(startMs, endMs)).toISOString() };
}
