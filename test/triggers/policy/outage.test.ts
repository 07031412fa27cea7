/** Tests that messages about silent hosts describe what is broken, and when they are sent. */
import { expect, test } from "vitest";
import { formatTimestamp } from "../../../triggers/notify/facts.js";
import { serializeNotification } from "../../../triggers/notify/json.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { SITE } from "../notify/notifications.js";
import { START_MS } from "../support/harness.js";
import { FailingCluster, type Loss, lose, range } from "../support/outages.js";

const MINUTE = 60;
const rack = (number: number) => range(40 * number - 39, 40 * number);
const scatter = (count: number, step: number) => range(1, count).map((i) => i * step);

async function play(losses: readonly Loss[], minutes: number, size = 323, rackSize = 40): Promise<FailingCluster> {
  const cluster = await FailingCluster.start(size, rackSize, losses);
  await cluster.runUntil(minutes * MINUTE);
  return cluster;
}

test.each<[string, Loss[], string[]]>([
  ["a rack", lose(rack(8), 60), ["4 FIRING critical: rack 8 (khab) silent, 40 of 40 hosts"]],
  ["half a rack", lose(range(1, 20), 60), ["4 FIRING critical: rack 1 (khab) partly silent, 20 of 40 hosts"]],
  [
    "three racks",
    lose([3, 7, 8].flatMap(rack), 60),
    ["4 FIRING critical: racks 3, 7 and 8 (khab) silent, 120 of 323 hosts"],
  ],
  ["all racks but 3 hosts", lose(range(1, 320), 60), ["4 FIRING critical: 8 racks (khab) silent, 320 of 323 hosts"]],
  ["the cluster", lose(range(1, 323), 60), ["4 FIRING critical: cluster khab silent, 323 of 323 hosts"]],
  ["ten scattered hosts", lose(scatter(10, 30), 60, 300), ["9 FIRING critical: 10 of 323 hosts (khab) silent"]],
  ["nine scattered hosts", lose(scatter(9, 30), 60), []],
  [
    "a rack and two other hosts",
    lose([1, 50, ...rack(8)], 60),
    ["4 FIRING critical: rack 8 (khab) silent, 40 of 40 hosts and 2 elsewhere"],
  ],
  [
    "two racks and two other hosts",
    lose([1, 50, ...rack(7), ...rack(8)], 60),
    ["4 FIRING critical: racks 7 and 8 (khab) silent, 82 of 323 hosts, 2 of them elsewhere"],
  ],
  [
    "a rack that dies over two minutes",
    lose(rack(8), 60, 120),
    ["4 FIRING critical: rack 8 (khab) silent, 40 of 40 hosts"],
  ],
  [
    "a rack that dies over five minutes",
    lose(rack(8), 60, 300),
    [
      "5 FIRING critical: rack 8 (khab) partly silent, 24 of 40 hosts",
      "10 FIRING ON MORE critical: rack 8 (khab) silent, 40 of 40 hosts",
    ],
  ],
  [
    "a second rack",
    [...lose(rack(3), 60), ...lose(rack(7), 180)],
    [
      "4 FIRING critical: rack 3 (khab) silent, 40 of 40 hosts",
      "6 FIRING ON MORE critical: racks 3 and 7 (khab) silent, 80 of 323 hosts",
    ],
  ],
])("reports the loss of %s", async (_what, losses, subjects) => {
  expect((await play(losses, 12)).subjects).toEqual(subjects);
});

test("reports half of a small rack, although that is fewer than ten hosts", async () => {
  const { subjects } = await play(lose(range(1, 8), 60), 5, 323, 16);
  expect(subjects).toEqual(["4 FIRING critical: rack 1 (khab) partly silent, 8 of 16 hosts"]);
});

test("gives the same numbers in the subject, the body, the JSON and the list of incidents", async () => {
  const { h, emails } = await play(lose([...rack(3), ...range(241, 260)], 60), 5);
  const place = "racks 3 and 7, 60 of 323 hosts: n[0081-0120,0241-0260]";
  expect(emails[0]?.subject).toBe("FIRING critical: racks 3 and 7 (khab) partly silent, 60 of 323 hosts");
  expect(emails[0]?.body).toMatch(/^Racks 3 and 7 in cluster khab are partly silent, 60 of 323 hosts: n\[0081-/);
  expect(emails[0]?.body).toContain("Rack 3: 40 of 40; rack 7: 20 of 40.");
  expect(JSON.parse(serializeNotification(h.ops.attempts[0] as Notification, SITE)).incidents).toMatchObject([
    { place, count: 60, outage: { silent: 60, of: 323, elsewhere: 0 } },
  ]);
  expect(h.alerting.reporting.incidents()).toMatchObject([{ place, firing: 60 }]);
});

test("includes a host that was dead before, and names it when the rest of the rack is back", async () => {
  const { h, subjects, emails } = await play([...lose([1], 0), ...lose(range(2, 40), 40 * MINUTE, 0, 50 * MINUTE)], 60);
  expect(subjects).toEqual([
    "43 FIRING critical: rack 1 (khab) silent, 40 of 40 hosts",
    "55 RESOLVED critical: rack 1 (khab) silent, 40 of 40 hosts, 1 still silent",
  ]);
  expect(emails[1]?.body).toContain("1 host is still silent: n0001.");
  expect(h.alerts).toEqual(["firing host-down n0001"]);
});

test("adds a host that dies an hour later to the incident of its rack, but not a host in another rack", async () => {
  const { h } = await play([...lose(range(1, 20), 60), ...lose([21, 300], 60 * MINUTE)], 65);
  const outages = h.alerting.reporting.incidents().filter(({ trigger }) => trigger === "place-silent");
  expect(outages.map(({ place }) => place)).toEqual(["rack 1, 21 of 40 hosts: n[0001-0021]"]);
});

function acknowledge({ h }: FailingCluster): void {
  const [{ id = "", version = 0 } = {}] = h.alerting.reporting.incidents();
  h.alerting.reporting.operations.acknowledge({ incident: id, version, note: "on my way" }, "eva");
}

function silenceFirstRack({ h }: FailingCluster): void {
  h.alerting.reporting.operations.silence(
    { kind: "maintenance", labels: { rack: "1" }, forMs: 7_200_000, why: "switch", isConfirmed: true },
    "eva",
  );
}

test.each([
  ["an acknowledgement", acknowledge],
  ["a silence", silenceFirstRack],
])("%s of one rack does not cover another rack", async (_what, act) => {
  const cluster = await play([...lose(rack(1), 60), ...lose(rack(2), 6 * MINUTE)], 5);
  act(cluster);
  await cluster.runUntil(20 * MINUTE);
  expect(cluster.subjects.slice(1)).toEqual([
    "9 FIRING ON MORE critical: racks 1 and 2 (khab) silent, 80 of 323 hosts",
  ]);
});

test("a rack in maintenance that is switched off does not turn other silent hosts into an outage", async () => {
  const cluster = await play(lose([...rack(1), 300], 2 * MINUTE), 1);
  silenceFirstRack(cluster);
  await cluster.runUntil(16 * MINUTE);
  expect(cluster.subjects).toEqual([]);
});

test("reports the hosts that stay dead, and the rack's next outage, despite an acknowledgement", async () => {
  const rest = range(3, 40);
  const cluster = await play([...lose([1, 2], 60), ...lose(rest, 60, 0, 10 * MINUTE), ...lose(rest, 60 * MINUTE)], 5);
  acknowledge(cluster);
  await cluster.runUntil(65 * MINUTE);
  expect(cluster.subjects.slice(1)).toEqual([
    "15 STILL FIRING critical: rack 1 (khab) partly silent, 2 of 40 hosts",
    "63 FIRING critical: rack 1 (khab) silent, 40 of 40 hosts",
  ]);
  expect(cluster.emails[1]?.body).toContain("38 hosts are reporting again: n[0003-0040].");
});

test.each([510, 525, 540, 555, 570])("reports a partial recovery at %d s, around an update", async (backS) => {
  const { emails } = await play(
    [...lose(range(1, 10), 60, 0, backS), ...lose(range(11, 20), 60), ...lose([21], 300)],
    16,
  );
  expect(emails.at(-1)?.body).toContain("10 hosts are reporting again: n[0001-0010].");
});

test("says when the hosts were last heard, however late the email is sent", async () => {
  const { emails } = await play(lose(rack(8), 60, 300), 12);
  const at = (minute: number) => formatTimestamp(START_MS + minute * 60_000, SITE).slice(11, 16);
  expect(emails[1]?.body).toContain(`n[0281-0320], last heard between ${at(1)} and ${at(6)}.`);
});

test("counts the silent hosts in other racks that are not part of the outage", async () => {
  const cluster = await play([...lose(rack(1), 2 * MINUTE), ...lose(rack(2), 5 * MINUTE)], 1);
  silenceFirstRack(cluster);
  await cluster.runUntil(9 * MINUTE);
  expect(cluster.emails[0]?.body).toContain("In addition, 40 hosts are not reporting: n[0001-0040].");
});

test("does not claim that a small cluster is back when only one host is", async () => {
  const { subjects } = await play([...lose([1], 60, 0, 10 * MINUTE), ...lose([2, 3, 4], 60)], 20, 4, 0);
  expect(subjects).toContain("15 RESOLVED critical: cluster khab silent, 4 of 4 hosts, 3 still silent");
});

test("keeps the remaining hosts of an outage across a restart", async () => {
  const cluster = await play([...lose([1, 2], 60), ...lose(range(3, 40), 60, 0, 5 * MINUTE)], 12);
  const before = cluster.subjects;
  cluster.h = await cluster.h.crashAndRestart();
  await cluster.runUntil(25 * MINUTE);
  expect(cluster.subjects).toEqual(before);
  expect(cluster.h.alerts.filter((alert) => alert.includes("place-silent"))).toHaveLength(2);
});
