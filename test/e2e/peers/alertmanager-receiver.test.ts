/** Sends alerts to a real Alertmanager. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { receiversSchema } from "../../../triggers/config.js";
import { getSkipReason, type Server, startAlertmanager } from "../../storage/remote/support/servers.js";
import {
  createNotification,
  createTestReceiver,
  deliver,
  ended,
  fired,
  HOSTILE,
  item,
} from "../../triggers/notify/notifications.js";
import { Harness } from "../../triggers/support/harness.js";

const folder = mkdtempSync(join(tmpdir(), "grate-alertmanager-"));
afterAll(() => rmSync(folder, { recursive: true }));

const skipReason = getSkipReason("prometheus-alertmanager");

describe.skipIf(skipReason !== undefined)(
  `a real Alertmanager${skipReason === undefined ? "" : ` (${skipReason})`}`,
  () => {
    let server: Server;
    beforeAll(async () => {
      server = await startAlertmanager(folder);
    });
    afterAll(() => server.stop());

    const fetchAlerts = async (): Promise<
      { labels: Record<string, string>; annotations: Record<string, string> }[]
    > => {
      const response = await fetch(`${server.url}/api/v2/alerts`);
      return (await response.json()) as Awaited<ReturnType<typeof fetchAlerts>>;
    };
    const fetchAlertLabels = async () => (await fetchAlerts()).map(({ labels }) => labels);
    const send = (notification = fired) =>
      deliver(createTestReceiver({ type: "alertmanager", url: server.url }), notification);

    test("shows an alert from when it fires until it is resolved", async () => {
      await send();
      expect(await fetchAlertLabels()).toEqual([
        { alertname: "cpu-too-hot", severity: "critical", cluster: "khab", host: "node3" },
      ]);
      await send(createNotification(ended));
      expect(await fetchAlertLabels()).toEqual([]);
    });

    test("shows current rather than initial values", async () => {
      const description = "{{ host }} is at {{ value }} degrees";
      const h = await Harness.started({
        triggers: [{ name: "warm", when: "x > 70", notify: ["am"], description }],
        config: { receivers: receiversSchema.parse({ am: { type: "alertmanager", url: server.url } }) },
        startMs: systemClock.nowMs(),
      });
      const fetchAnnotations = async () =>
        (await fetchAlerts()).find(({ labels }) => labels["alertname"] === "warm")?.annotations;
      const observe = async (x: number, passedMs: number) => {
        h.table.set("node1", "x", x, h.clock.nowMs());
        h.evaluate();
        await h.clock.advance(passedMs);
        await expect
          .poll(fetchAnnotations)
          .toMatchObject({ summary: `x = ${x}`, description: `node1 is at ${x} degrees`, condition: "x > 70" });
      };
      await observe(85, 0);
      // Let enough time pass for the alert to be sent again.
      await observe(97, 60_000);
      await h.alerting.stop();
    });

    test("shows an eleventh hot host at once, and removes each host as soon as it has cooled down", async () => {
      const h = await Harness.started({
        triggers: [{ name: "hot", when: "x > 70", severity: "warning" }],
        notifications: {},
        config: { receivers: receiversSchema.parse({ am: { type: "alertmanager", url: server.url } }) },
        // Alertmanager uses the real clock, so the ends must lie in its past.
        startMs: systemClock.nowMs() - 60_000,
      });
      const hosts = Array.from({ length: 11 }, (_, i) => `node${i + 10}`);
      const fetchHosts = async () =>
        (await fetchAlertLabels()).flatMap(({ alertname, host }) => (alertname === "hot" ? [host] : [])).sort();
      for (const hot of [hosts.slice(0, 10), hosts, hosts.slice(1), hosts, []]) {
        await h.clock.advance(1_000);
        for (const host of hosts) h.table.set(host, "x", hot.includes(host) ? 90 : 20, h.clock.nowMs());
        h.evaluate();
        await h.clock.advance(0);
        await expect.poll(fetchHosts).toEqual(hot);
      }
      await h.alerting.stop();
    });

    test.each([
      [
        "a letter",
        { ...createNotification(), letter: { subject: "A test", body: "It works.\n" } },
        { alertname: "grate" },
      ],
      [
        "a command",
        createNotification({ kind: "command", problems: [{ command: "drain", hosts: "node3", reason: "no" }] }),
        { command: "drain" },
      ],
      [
        "data from a hostile host",
        createNotification({ items: [{ ...item, labels: { "1 x": HOSTILE } }] }),
        { _1_x: HOSTILE },
      ],
      [
        "labels added by a rule",
        createNotification({ items: [{ ...item, added: { team: "hpc" } }] }),
        { team: "hpc", host: "node3" },
      ],
    ])("accepts %s", async (_what, notification, labels) => {
      expect((await send(notification)).rejected).toEqual([]);
      expect(await fetchAlertLabels()).toContainEqual(expect.objectContaining(labels));
    });
  },
);
