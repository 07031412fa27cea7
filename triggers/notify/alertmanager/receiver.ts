/** Sends alerts to Prometheus's Alertmanager, which groups them and notifies people as configured there. */

import pLimit from "p-limit";
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { httpUrl, requestHeaders } from "../../../core/config/http.js";
import type { Alert, AlertLabels } from "../../../core/model/alerts/alert.js";
import { alertKey, prometheusLabels } from "../../../core/model/alerts/alert-place.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { IncidentReport, Notification, NotificationItem } from "../../state/incident.js";
import { factsOf, pageOf, type Site } from "../facts.js";
import { deliverEach, furtherHeaders, sendRequest } from "../http.js";
import { runbookAddress } from "../links.js";
import { type MakeReceiver, NOTHING_SENT } from "../receiver.js";

const url = () => httpUrl("http://alertmanager:9093");

export const alertmanagerSchema = z.strictObject({
  type: z.literal("alertmanager").describe("Forwards alerts to Prometheus Alertmanager"),
  url: z
    .union(
      [url(), z.array(url()).min(1).max(10)],
      'expected a URL such as "http://alertmanager:9093", or a list of them',
    )
    .transform((value) => (typeof value === "string" ? [value] : value))
    .refine((list) => new Set(list.map(recipientOf)).size === list.length, "expected each address once")
    .describe("The URL of Alertmanager; for a cluster, that of every member"),
  headers: furtherHeaders(),
});

/** @returns "alertmanager:9093" */
function recipientOf(url: string): string {
  const { host, pathname } = new URL(url);
  return `${host}${pathname.replace(/\/+$/, "")}`;
}

export const alertmanagerReceiver: MakeReceiver<typeof alertmanagerSchema> = ({ url, headers }, context) => {
  const { clock, site, logger } = context;
  /** One request at a time to each member, so that a delayed repeat cannot revive an alert that has ended. */
  const members = new Map(url.map((address) => [recipientOf(address), { address, inTurn: pLimit(1) }]));

  const current = (reports: readonly IncidentReport[]) =>
    reports.length === 0 ? reports : asOfNow(reports, context.alerts?.() ?? []);

  const post = (recipient: string, signal: AbortSignal, alerts: () => readonly PostedAlert[]) => {
    const { address, inTurn } = members.get(recipient) as { address: string; inTurn: ReturnType<typeof pLimit> };
    return inTurn(async () => {
      const request = {
        url: `${address.replace(/\/+$/, "")}/api/v2/alerts`,
        headers: await requestHeaders({ headers }),
      };
      return sendRequest({ ...request, body: JSON.stringify(alerts()) }, context, signal);
    });
  };

  return {
    recipients: [...members.keys()],
    async deliver(notification, recipients, signal) {
      // Alertmanager notifies people of alerts, and the weekly report is not one.
      if (notification.letter?.isWeekly) return NOTHING_SENT;
      return deliverEach(recipients, (recipient) =>
        post(recipient, signal, () =>
          alertsOf({ ...notification, reports: current(notification.reports) }, site, clock.nowMs()),
        ),
      );
    },
    async repeat(firing, signal) {
      if (firing().length === 0) return;
      const alerts = () =>
        current(firing()).flatMap((report) => {
          const runbook = context.runbookOf?.(report.trigger);
          return alertsOfReport(runbook === undefined ? report : { ...report, runbook }, site, clock.nowMs());
        });
      const { rejected, deferred } = await deliverEach([...members.keys()], (recipient) =>
        post(recipient, signal, alerts),
      );
      for (const { recipient, reason } of [...rejected, ...deferred]) {
        logger.debug({ recipient, reason }, "alerts could not be repeated");
      }
    },
  };
};

const keyOf = ({ trigger, labels }: Pick<Alert, "trigger" | "labels">) => `${trigger} ${alertKey(labels)}`;

/**
 * Reports contain the values from when alerts began. Alertmanager shows alerts as long as they last, so it gets current values.
 * @param alerts current ones; alerts that have ended stay as they were
 */
function asOfNow(reports: readonly IncidentReport[], alerts: readonly Alert[]): IncidentReport[] {
  const current = new Map(alerts.map((alert) => [keyOf(alert), alert]));
  return reports.map((report) => ({
    ...report,
    items: report.items.map((item) => {
      const alert = item.endedAtMs > 0 ? undefined : current.get(keyOf({ ...item, trigger: report.trigger }));
      return alert === undefined
        ? item
        : { ...item, evidence: alert.evidence, description: alert.description ?? item.description };
    }),
  }));
}

/** As defined by version 2 of Alertmanager's API. */
interface PostedAlert {
  /** They identify the alert. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** ISO 8601, like endsAt. */
  readonly startsAt: string;
  /** In the future for a firing alert: it ends then unless it is sent again. */
  readonly endsAt: string;
  readonly generatorURL?: string;
}

/** Five times the time between two repeats. */
const ALIVE_MS = 5 * 60_000;

/** Tests and failed commands have no end of their own, so they are shown for this long. */
const SHOWN_MS = 15 * 60_000;

const TEXT_LENGTH_MAX = 10_000;

/** @param nowMs time of sending */
export function alertsOf({ letter, reports, createdMs, id }: Notification, site: Site, nowMs: number): PostedAlert[] {
  if (letter === undefined) return reports.flatMap((report) => alertsOfReport(report, site, nowMs));
  return [
    {
      labels: { alertname: "grate", severity: "info", notification: id },
      annotations: { summary: letter.subject, description: letter.body.slice(0, TEXT_LENGTH_MAX) },
      ...between(createdMs, nowMs + SHOWN_MS),
    },
  ];
}

export function alertsOfReport(report: IncidentReport, site: Site, nowMs: number): PostedAlert[] {
  const { kind, cluster, severity, trigger, problems = [], openedMs } = report;
  if (kind === "command") {
    const { sentence, notes } = factsOf(report, site);
    const command = [...new Set(problems.map((problem) => problem.command))].join(",");
    const labels = { alertname: trigger, command, severity, ...(cluster === "" ? {} : { cluster }) };
    const annotations = { summary: sentence, description: printable(notes.join(" "), TEXT_LENGTH_MAX) };
    return [{ labels, annotations, ...between(openedMs, nowMs + SHOWN_MS) }];
  }
  return report.items.map((item) => alertOf(report, item, site, nowMs));
}

function alertOf(report: IncidentReport, item: NotificationItem, site: Site, nowMs: number): PostedAlert {
  const { trigger, severity, condition, forMs, incident, idle = [] } = report;
  const why = idle.find(({ hosts }) => hosts.includes(item.labels["host"] ?? ""));
  const page = pageOf({ ...report, items: [item] }, site);
  const annotations = {
    summary: item.evidence,
    description: item.description,
    condition: `${condition}${forMs > 0 ? `, for ${formatDuration(forMs)}` : ""}`,
    incident,
    cause: why === undefined ? "" : `${why.summary} (${why.evidence.join("; ")})`,
    advice: why?.advice ?? "",
    runbook_url: runbookAddress(report, site),
  };
  return {
    labels: labelsOf(prometheusLabels({ ...item, trigger, severity })),
    annotations: Object.fromEntries(Object.entries(annotations).filter(([, text]) => text !== "")),
    ...between(item.firedAtMs, item.endedAtMs > 0 ? item.endedAtMs : nowMs + ALIVE_MS),
    ...(page === "" ? {} : { generatorURL: page }),
  };
}

/** Alertmanager allows only letters, digits and underscores in names of labels. */
function labelsOf(labels: AlertLabels): Record<string, string> {
  const named = Object.entries(labels).map(([name, value]) => [
    name.replaceAll(/\W/g, "_").replace(/^\d/, "_$&"),
    value,
  ]);
  return Object.fromEntries(named);
}

function between(startMs: number, endMs: number): Pick<PostedAlert, "startsAt" | "endsAt"> {
  return { startsAt: new Date(startMs).toISOString(), endsAt: new Date(Math.max(startMs, endMs)).toISOString() };
}
