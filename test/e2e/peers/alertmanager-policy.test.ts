/**
 * Sends the same alerts through a real Alertmanager, grouped as in Debian's configuration, and checks that it sends at
 * least as many notifications as Grate.
 *
 * Grate's hour runs on the virtual clock. Alertmanager can only use the real clock, so its alerts and all its timings
 * are sped up by a factor of 300.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { getSkipReason, startAlertmanager } from "../../storage/remote/support/servers.js";
import { startHttpServer } from "../../support/http-server.js";
import { Harness, START_MS } from "../../triggers/support/harness.js";

const SPEEDUP = 300;
const FRAME_S = 15;
const MINUTE = 60;

/** The value of each host over time, by scenario. Values above 70 fire. */
const SCENARIOS: Readonly<Record<string, (host: number, atS: number) => number>> = {
  // Alerts fire on forty hosts within ten minutes, and all are resolved after half an hour.
  storm: (host, atS) => (atS >= host * 15 && atS < 30 * MINUTE ? 90 : 20),
  // One host alternates between five minutes high and five minutes low.
  swinging: (host, atS) => (host === 0 && atS < 50 * MINUTE && atS % (10 * MINUTE) < 5 * MINUTE ? 90 : 20),
  // Alerts fire on two unrelated hosts.
  single: (host, atS) => ((host === 3 && atS > 5 * MINUTE) || (host === 7 && atS > 40 * MINUTE) ? 90 : 20),
};
const NAMES = Object.keys(SCENARIOS);

const formatScaledDuration = (ms: number) => `${Math.round(ms / SPEEDUP)}ms`;

const createConfig = (url: string) => `
route:
  receiver: ops
  group_by: [alertname, cluster, service]
  group_wait: ${formatScaledDuration(30_000)}
  group_interval: ${formatScaledDuration(5 * 60_000)}
  repeat_interval: ${formatScaledDuration(3 * HOUR_MS)}
receivers: [{ name: ops, webhook_configs: [{ url: "${url}" }] }]
`;

const skipReason = getSkipReason("prometheus-alertmanager");

test.skipIf(skipReason !== undefined)(
  `Alertmanager sends at least as many notifications as Grate${skipReason === undefined ? "" : ` (${skipReason})`}`,
  async () => {
    const { ops, allEvents } = await runGrateHour();
    const ours = countByTrigger(ops.attempts.flatMap(({ reports }) => reports.map(({ trigger }) => trigger)));
    const theirs = countByTrigger(await runAlertmanager(allEvents));
    for (const name of NAMES)
      expect(theirs[name], `${name}, ours ${ours[name]}`).toBeGreaterThanOrEqual(ours[name] ?? 0);
    expect(ours).toEqual({ storm: 4, swinging: 3, single: 2 });
  },
);

async function runGrateHour(): Promise<Harness> {
  const triggers = NAMES.map((name) => ({ name, when: `${name} > 70`, severity: "critical", notify: ["ops"] }));
  const h = await Harness.started({ triggers, notifications: {} });
  for (let atS = 0; atS <= 60 * MINUTE; atS += FRAME_S) {
    const values = NAMES.flatMap((name) =>
      Array.from({ length: 40 }, (_, host) => [`n${host}:${name}`, SCENARIOS[name]?.(host, atS) ?? 0]),
    );
    await h.frame(atS, Object.fromEntries(values));
  }
  return h;
}

/** Replays the events to Alertmanager, and returns the trigger of each notification. */
async function runAlertmanager(events: readonly AlertEvent[]): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), "grate-alertmanager-peer-"));
  const receiver = await startHttpServer();
  const server = await startAlertmanager(folder, createConfig(receiver.url));
  onTestFinished(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });
  const startMs = systemClock.monotonicMs();
  const waitUntilTime = (timeMs: number) =>
    sleep(Math.max(0, startMs + (timeMs - START_MS) / SPEEDUP - systemClock.monotonicMs()));
  const changes = events.filter(({ kind }) => kind === "fired" || kind === "resolved");
  for (const timeMs of new Set(changes.map((change) => change.timeMs))) {
    await waitUntilTime(timeMs);
    const alerts = changes
      .filter((change) => change.timeMs === timeMs)
      .map(({ kind, trigger, labels }) => ({
        labels: { ...labels, alertname: trigger },
        endsAt: new Date(systemClock.nowMs() + (kind === "fired" ? HOUR_MS : 0)).toISOString(),
      }));
    const headers = { "content-type": "application/json" };
    const response = await fetch(`${server.url}/api/v2/alerts`, {
      method: "POST",
      headers,
      body: JSON.stringify(alerts),
    });
    expect(response.status).toBe(200);
  }
  await waitUntilTime(START_MS + HOUR_MS);
  return receiver.received.map(({ body }) => JSON.parse(body).groupLabels.alertname);
}

function countByTrigger(names: readonly string[]): Record<string, number> {
  return Object.fromEntries(NAMES.map((name) => [name, names.filter((other) => other === name).length]));
}
