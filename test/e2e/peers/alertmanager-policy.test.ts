/**
 * Sends the same alerts through a real Alertmanager, grouped as in Debian's configuration: it does not send fewer
 * notifications.
 *
 * Grate's hour passes on the virtual clock. Alertmanager only knows the real one, so it gets the alerts, and all its times, 300
 * times as fast.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { missing, startAlertmanager } from "../../storage/remote/support/servers.js";
import { httpServer } from "../../support/http-server.js";
import { Harness, START_MS } from "../../triggers/support/harness.js";

const FASTER = 300;
const FRAME_S = 15;
const MINUTE = 60;

/** Values above 70 fire. */
const STORIES: Readonly<Record<string, (host: number, atS: number) => number>> = {
  // Forty hosts within ten minutes, all recovered after half an hour.
  storm: (host, atS) => (atS >= host * 15 && atS < 30 * MINUTE ? 90 : 20),
  // One host, five minutes up and five minutes down.
  swinging: (host, atS) => (host === 0 && atS < 50 * MINUTE && atS % (10 * MINUTE) < 5 * MINUTE ? 90 : 20),
  // Two unrelated hosts.
  single: (host, atS) => ((host === 3 && atS > 5 * MINUTE) || (host === 7 && atS > 40 * MINUTE) ? 90 : 20),
};
const NAMES = Object.keys(STORIES);

const timeOf = (ms: number) => `${Math.round(ms / FASTER)}ms`;

const configuration = (url: string) => `
route:
  receiver: ops
  group_by: [alertname, cluster, service]
  group_wait: ${timeOf(30_000)}
  group_interval: ${timeOf(5 * 60_000)}
  repeat_interval: ${timeOf(3 * HOUR_MS)}
receivers: [{ name: ops, webhook_configs: [{ url: "${url}" }] }]
`;

const fault = missing("prometheus-alertmanager");

test.skipIf(fault !== undefined)(
  `Alertmanager does not send fewer notifications${fault === undefined ? "" : ` (${fault})`}`,
  async () => {
    const { ops, allEvents } = await ourHour();
    const ours = countsOf(ops.attempts.flatMap(({ reports }) => reports.map(({ trigger }) => trigger)));
    const theirs = countsOf(await notifiedBy(allEvents));
    for (const name of NAMES)
      expect(theirs[name], `${name}, ours ${ours[name]}`).toBeGreaterThanOrEqual(ours[name] ?? 0);
    expect(ours).toEqual({ storm: 4, swinging: 3, single: 2 });
  },
);

async function ourHour(): Promise<Harness> {
  const triggers = NAMES.map((name) => ({ name, when: `${name} > 70`, severity: "critical", notify: ["ops"] }));
  const h = await Harness.started({ triggers, notifications: {} });
  for (let atS = 0; atS <= 60 * MINUTE; atS += FRAME_S) {
    const values = NAMES.flatMap((name) =>
      Array.from({ length: 40 }, (_, host) => [`n${host}:${name}`, STORIES[name]?.(host, atS) ?? 0]),
    );
    await h.frame(atS, Object.fromEntries(values));
  }
  return h;
}

/** @returns the trigger of each notification */
async function notifiedBy(events: readonly AlertEvent[]): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), "grate-alertmanager-peer-"));
  const receiver = await httpServer();
  const server = await startAlertmanager(folder, configuration(receiver.url));
  onTestFinished(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });
  const beganMs = systemClock.monotonicMs();
  const until = (timeMs: number) =>
    sleep(Math.max(0, beganMs + (timeMs - START_MS) / FASTER - systemClock.monotonicMs()));
  const changes = events.filter(({ kind }) => kind === "fired" || kind === "resolved");
  for (const timeMs of new Set(changes.map((change) => change.timeMs))) {
    await until(timeMs);
    const alerts = changes
      .filter((change) => change.timeMs === timeMs)
      .map(({ kind, trigger, labels }) => ({
        labels: { ...labels, alertname: trigger },
        endsAt: new Date(systemClock.nowMs() + (kind === "fired" ? HOUR_MS : 0)).toISOString(),
      }));
    const headers = { "content-type": "application/json" };
    const posted = await fetch(`${server.url}/api/v2/alerts`, {
      method: "POST",
      headers,
      body: JSON.stringify(alerts),
    });
    expect(posted.status).toBe(200);
  }
  await until(START_MS + HOUR_MS);
  return receiver.received.map(({ body }) => JSON.parse(body).groupLabels.alertname);
}

function countsOf(names: readonly string[]): Record<string, number> {
  return Object.fromEntries(NAMES.map((name) => [name, names.filter((one) => one === name).length]));
}
