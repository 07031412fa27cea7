/**
 * Runs a night of incidents through Grate and a real Alertmanager. Compares how soon each problem is first reported and
 * how many messages are sent in total.
 *
 * Grate runs on the virtual clock and also feeds Alertmanager, which notifies of critical alerts, groups by alertname
 * and cluster, and uses its default timings. Alertmanager needs the real clock, so Grate's requests to it are recorded
 * and played back faster by a factor of SPEED (default 20, which takes 10 minutes). MAILS=directory saves Grate's
 * emails as HTML.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { toPostedAlerts } from "../../triggers/notify/alertmanager/receiver.js";
import { renderMailHtml } from "../../triggers/notify/email/mail.js";
import { NOTHING_SENT, type Receiver } from "../../triggers/notify/receiver.js";
import { formatNotification } from "../../triggers/notify/text.js";
import type { Notification } from "../../triggers/state/incident.js";
import { startAlertmanager } from "../storage/remote/support/servers.js";
import { startHttpServer } from "../support/http-server.js";
import { createNotification, SITE } from "../triggers/notify/notifications.js";
import { deferAll, Harness, START_MS, TestReceiver } from "../triggers/support/harness.js";
import { TestTable } from "../triggers/support/table.js";

const SPEED = Number(process.env["SPEED"] ?? 20);
const MAILS = process.env["MAILS"];
const FRAME_S = 15;
const MINUTE_S = 60;
const END_S = 180 * MINUTE_S;

const parseHosts = (list: string) => expandHosts(list, 1_000) ?? [];
const RACKS = {
  r1: "cn[001-040]",
  r2: "cn[041-080]",
  r3: "cn[081-120]",
  r4: "cn[121-160]",
  r5: "cn[161-200]",
  g1: "gn[041-080]",
};
const ALL_HOSTS = [...Object.values(RACKS).flatMap(parseHosts), "head1", "nfs1"];

interface Problem {
  readonly name: string;
  readonly atS: number;
  readonly hosts: readonly string[];
}

const PROBLEMS = [
  { name: "the head node dies", atS: 5 * MINUTE_S, hosts: ["head1"] },
  { name: "one fan fails; acknowledged", atS: 20 * MINUTE_S, hosts: ["gn051"] },
  { name: "20 more hosts overheat", atS: 45 * MINUTE_S, hosts: parseHosts("gn[052-071]") },
  { name: "40 nodes heat up one by one", atS: 95 * MINUTE_S, hosts: parseHosts("cn[001-040]") },
  { name: "a rack goes silent", atS: 130 * MINUTE_S, hosts: parseHosts("cn[161-200]") },
  { name: "file server dies, email down", atS: 145 * MINUTE_S, hosts: ["nfs1"] },
] as const satisfies readonly Problem[];
const [HEAD, FAN, JOINING, HEATING, SILENT, FILES] = PROBLEMS;

const ACKNOWLEDGED_S = 30 * MINUTE_S;
const COOL_S = 60 * MINUTE_S;
const HEATING_INTERVAL_S = 45;
const MAIL_DOWN = { fromS: 145 * MINUTE_S, toS: 155 * MINUTE_S };
const isMailDown = (atS: number) => atS >= MAIL_DOWN.fromS && atS < MAIL_DOWN.toS;

const isHot = (host: string, atS: number) =>
  (atS >= FAN.atS && atS < COOL_S && host === "gn051") ||
  (atS >= JOINING.atS && atS < COOL_S && JOINING.hosts.includes(host)) ||
  (HEATING.hosts.includes(host) && atS >= HEATING.atS + HEATING.hosts.indexOf(host) * HEATING_INTERVAL_S);
const isDead = (host: string, atS: number) =>
  [HEAD, SILENT, FILES].some((problem: Problem) => problem.hosts.includes(host) && atS >= problem.atS);

/** A received message, and the hosts that it reports. */
interface Message {
  readonly atS: number;
  readonly hosts: readonly string[];
  readonly subject: string;
}

/** A request from Grate to Alertmanager. */
interface Post {
  readonly atS: number;
  readonly alerts: ReturnType<typeof toPostedAlerts>;
}

const listHosts = (all: readonly AlertLabels[]) => all.flatMap(({ host }) => host ?? []);

test("reports a night of incidents about as quickly as Alertmanager, with fewer messages", {
  timeout: (END_S / SPEED + 120) * 1_000,
}, async () => {
  const { messages: ours, posts } = await runGrateNight();
  const theirs = await runAlertmanagerNight(posts);
  const results = PROBLEMS.map((problem) => ({
    ...problem,
    ours: computeDelay(problem, ours),
    theirs: computeDelay(problem, theirs),
  }));
  const printRow = (name: string, mine: string, other: string) =>
    `${name.padEnd(30)} ${mine.padStart(5)} ${other.padStart(13)}`;
  const lines = [
    printRow("first message after", "Grate", "Alertmanager"),
    ...results.map((result) => printRow(result.name, formatDuration(result.ours), formatDuration(result.theirs))),
    printRow("messages about problems", `${ours.length}`, `${theirs.length}`),
    "",
    ...ours.map(({ atS, subject }) => `${formatDuration(atS).padStart(8)}  ${subject}`),
  ];
  process.stdout.write(`\n${lines.join("\n")}\n`);
  for (const result of results) expect(result.ours, result.name).toBeLessThanOrEqual(result.theirs + 30);
  for (const result of results) expect(result.theirs, result.name).toBeLessThan(Number.POSITIVE_INFINITY);
  expect(ours.length).toBeLessThan(theirs.length);
});

function computeDelay(problem: Problem, messages: readonly Message[]): number {
  const first = messages.find(
    ({ atS, hosts }) => atS >= problem.atS && hosts.some((host) => problem.hosts.includes(host)),
  );
  return first === undefined ? Number.POSITIVE_INFINITY : first.atS - problem.atS;
}

function formatDuration(seconds: number): string {
  if (!Number.isFinite(seconds)) return "never";
  return `${Math.floor(seconds / 60)}:${String(Math.round(seconds % 60)).padStart(2, "0")}`;
}

async function runGrateNight(): Promise<{ messages: Message[]; posts: Post[] }> {
  const messages: Message[] = [];
  const ops = new TestReceiver();
  const posts: Post[] = [];
  const post = (notification: Notification) => {
    if (notification.reports.length === 0) return;
    posts.push({ atS: h.nowS, alerts: toPostedAlerts(notification, SITE, h.clock.nowMs()) });
  };
  const alertmanager: Receiver = {
    recipients: ["alertmanager"],
    isUnpaced: true,
    async deliver(notification, recipients) {
      post(notification);
      return { delivered: recipients, rejected: [], deferred: [] };
    },
    async repeat(firing) {
      post({ ...createNotification(), reports: firing() });
      return NOTHING_SENT;
    },
  };
  let mails = 0;
  const h: Harness = await Harness.started({
    triggers: [{ name: "cpu-too-hot", when: "cpu_temp > 90", for: "2m", severity: "critical" }],
    builtIn: { infra: ["head1", "nfs1"] },
    notifications: {},
    labels: { rack: Object.fromEntries(Object.entries(RACKS).map(([rack, list]) => [rack, [list]])) },
    table: new TestTable("khab", ALL_HOSTS.length),
    receivers: new Map(Object.entries({ ops, alertmanager })),
  });
  ops.respond = (notification, recipients, signal) => {
    if (isMailDown(h.nowS)) return deferAll(notification, recipients);
    const problems = notification.reports.filter(({ kind }) => kind !== "ended");
    const { subject } = formatNotification(notification, SITE);
    if (MAILS !== undefined) {
      mkdirSync(MAILS, { recursive: true });
      writeFileSync(
        join(MAILS, `${String(++mails).padStart(2, "0")}.html`),
        renderMailHtml(notification, SITE, new Map()),
      );
    }
    if (problems.length > 0) {
      messages.push({
        atS: h.nowS,
        subject,
        hosts: listHosts(problems.flatMap(({ items }) => items.map(({ labels }) => labels))),
      });
    }
    return new TestReceiver().respond(notification, recipients, signal);
  };
  for (let atS = 0; atS <= END_S; atS += FRAME_S) {
    const liveHosts = ALL_HOSTS.filter((host) => !isDead(host, atS));
    await h.frame(atS, Object.fromEntries(liveHosts.map((host) => [`${host}:cpu_temp`, isHot(host, atS) ? 95 : 60])));
    if (atS === ACKNOWLEDGED_S) {
      const [incident] = h.alerting.reporting.incidents().filter(({ trigger }) => trigger === "cpu-too-hot");
      if (incident === undefined) throw new Error("nothing to acknowledge");
      const { id, version } = incident;
      h.alerting.reporting.operations.acknowledge({ incident: id, version, note: "fan of gn051 ordered" }, "eva");
    }
  }
  return { messages, posts };
}

async function runAlertmanagerNight(posts: readonly Post[]): Promise<Message[]> {
  const folder = mkdtempSync(join(tmpdir(), "grate-night-"));
  const startMs = systemClock.monotonicMs();
  const getElapsedS = () => ((systemClock.monotonicMs() - startMs) * SPEED) / 1_000;
  const sleepUntil = (atS: number) => sleep(Math.max(0, ((atS - getElapsedS()) * 1_000) / SPEED));
  const messages: Message[] = [];
  const receiver = await startHttpServer((response, request) => {
    if (isMailDown(getElapsedS())) return void response.writeHead(503).end();
    const { alerts, groupLabels } = JSON.parse(request.body) as {
      alerts: { status: string; labels: AlertLabels }[];
      groupLabels: AlertLabels;
    };
    const firing = alerts.filter(({ status }) => status === "firing");
    if (firing.length > 0) {
      const subject = `${groupLabels["alertname"]} (${firing.length})`;
      messages.push({ atS: getElapsedS(), subject, hosts: listHosts(firing.map(({ labels }) => labels)) });
    }
    response.writeHead(200).end();
  });
  const server = await startAlertmanager(folder, createAlertmanagerConfig(receiver.url));
  try {
    const realStartMs = systemClock.nowMs() - (systemClock.monotonicMs() - startMs);
    const toRealTime = (time: string) => new Date(realStartMs + (Date.parse(time) - START_MS) / SPEED).toISOString();
    for (const { atS, alerts } of posts) {
      await sleepUntil(atS);
      const body = JSON.stringify(
        alerts.map((alert) => ({ ...alert, startsAt: toRealTime(alert.startsAt), endsAt: toRealTime(alert.endsAt) })),
      );
      const headers = { "content-type": "application/json" };
      const response = await fetch(`${server.url}/api/v2/alerts`, { method: "POST", headers, body });
      expect(response.status).toBe(200);
    }
    await sleepUntil(END_S);
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true });
  }
  return messages;
}

const createAlertmanagerConfig = (url: string) => `
route:
  receiver: nobody
  routes: [{ receiver: ops, matchers: [severity = critical] }]
  group_by: [alertname, cluster]
  group_wait: ${Math.round(30_000 / SPEED)}ms
  group_interval: ${Math.round((5 * 60_000) / SPEED)}ms
  repeat_interval: ${Math.round((4 * 3_600_000) / SPEED)}ms
receivers: [{ name: nobody }, { name: ops, webhook_configs: [{ url: "${url}" }] }]
`;
