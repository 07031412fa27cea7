/** Sends alerts to a real Alertmanager. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { receiversSchema } from "../../../triggers/config.js";
import { missing, type Server, startAlertmanager } from "../../storage/remote/support/servers.js";
import {
  deliver,
  ended,
  fired,
  HOSTILE,
  item,
  notificationOf,
  receiverOf,
} from "../../triggers/notify/notifications.js";
import { Harness } from "../../triggers/support/harness.js";

const folder = mkdtempSync(join(tmpdir(), "grate-alertmanager-"));
afterAll(() => rmSync(folder, { recursive: true }));

const fault = missing("prometheus-alertmanager");

describe.skipIf(fault !== undefined)(`a real Alertmanager${fault === undefined ? "" : ` (${fault})`}`, () => {
  let server: Server;
  beforeAll(async () => {
    server = await startAlertmanager(folder);
  });
  afterAll(() => server.stop());

  const all = async (): Promise<{ labels: Record<string, string>; annotations: Record<string, string> }[]> => {
    const answer = await fetch(`${server.url}/api/v2/alerts`);
    return (await answer.json()) as Awaited<ReturnType<typeof all>>;
  };
  const alerts = async () => (await all()).map(({ labels }) => labels);
  const send = (notification = fired) => deliver(receiverOf({ type: "alertmanager", url: server.url }), notification);

  test("shows an alert from beginning to end", async () => {
    await send();
    expect(await alerts()).toEqual([
      { alertname: "cpu-too-hot", severity: "critical", cluster: "khab", host: "node3" },
    ]);
    await send(notificationOf(ended));
    expect(await alerts()).toEqual([]);
  });

  test("shows current values, not those from the beginning", async () => {
    const description = "{{ host }} is at {{ value }} degrees";
    const h = await Harness.started({
      triggers: [{ name: "warm", when: "x > 70", notify: ["am"], description }],
      config: { receivers: receiversSchema.parse({ am: { type: "alertmanager", url: server.url } }) },
      startMs: systemClock.nowMs(),
    });
    const annotations = async () => (await all()).find(({ labels }) => labels["alertname"] === "warm")?.annotations;
    const see = async (x: number, passedMs: number) => {
      h.table.set("node1", "x", x, h.clock.nowMs());
      h.evaluate();
      await h.clock.advance(passedMs);
      await expect
        .poll(annotations)
        .toMatchObject({ summary: `x = ${x}`, description: `node1 is at ${x} degrees`, condition: "x > 70" });
    };
    await see(85, 0);
    // Until the alert is repeated.
    await see(97, 60_000);
    await h.alerting.stop();
  });

  test.each([
    ["a letter", { ...notificationOf(), letter: { subject: "A test", body: "It works.\n" } }, { alertname: "grate" }],
    [
      "a command",
      notificationOf({ kind: "command", problems: [{ command: "drain", hosts: "node3", reason: "no" }] }),
      { command: "drain" },
    ],
    [
      "data from a hostile host",
      notificationOf({ items: [{ ...item, labels: { "1 x": HOSTILE } }] }),
      { _1_x: HOSTILE },
    ],
    [
      "labels that a rule adds",
      notificationOf({ items: [{ ...item, added: { team: "hpc" } }] }),
      { team: "hpc", host: "node3" },
    ],
  ])("accepts %s", async (_what, notification, labels) => {
    expect((await send(notification)).rejected).toEqual([]);
    expect(await alerts()).toContainEqual(expect.objectContaining(labels));
  });
});
