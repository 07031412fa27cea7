/**
 * Tests alert storms with the default notification settings. Users should get few emails, each saying where the problem
 * is.
 */
import { expect, test } from "vitest";
import { formatNotification } from "../../../triggers/notify/text.js";
import { SITE } from "../notify/notifications.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const FRAME_S = 15;
const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };

type ValueAt = (host: number, atS: number) => number | undefined;

/**
 * Sends frames for hosts numbered from n001 until the given time.
 * @param valueAt returns undefined for a silent host
 */
async function runFrames(hosts: number, untilS: number, valueAt: ValueAt, options: Partial<HarnessOptions> = {}) {
  const table = new TestTable("khab", hosts);
  const h = await Harness.started({ triggers: [HOT], notifications: {}, table, ...options });
  for (let atS = 0; atS <= untilS; atS += FRAME_S) {
    const values: Record<string, number> = {};
    for (let host = 1; host <= hosts; host++) {
      const value = valueAt(host, atS);
      if (value !== undefined) values[`n${String(host).padStart(3, "0")}`] = value;
    }
    await h.frame(atS, values);
  }
  return { h, subjects: h.ops.attempts.map((notification) => formatNotification(notification, SITE).subject) };
}

test("200 hosts that overheat within five minutes produce two notifications", async () => {
  const { h, subjects } = await runFrames(200, 3_600, (host, atS) => (atS >= host * 1.5 ? 90 : 20));
  expect(h.alerts).toHaveLength(200);
  expect(subjects).toEqual([
    expect.stringMatching(/^\[grate\] FIRING critical: hot on \d+ hosts: n\[001-0\d\d\] \(khab\)$/),
    expect.stringMatching(
      /^\[grate\] FIRING ON MORE critical: hot on \d+ hosts: n\[0\d\d-200\] \(khab\), 200 alerts in total$/,
    ),
  ]);
});

test("10,000 hosts firing in one frame produce one notification, and no frame is skipped", async () => {
  const { h, subjects } = await runFrames(10_000, 120, (_host, atS) => (atS >= 30 ? 90 : 20));
  expect(h.alerts).toHaveLength(10_000);
  expect(subjects).toEqual(["[grate] FIRING critical: hot on 10000 hosts: n[001-10000] (khab)"]);
  expect(h.alerting.health()).toMatchObject({ evaluations: 120 / FRAME_S + 1, failures: 0 });
});

test("a power failure in a 40-host rack produces one notification that names the rack", async () => {
  const { subjects } = await runFrames(
    200,
    3_600,
    (host, atS) => (host > 80 && host <= 120 && atS > 60 ? undefined : 1),
    {
      triggers: [{ name: "dead", when: "up == 0", for: "5m", notify: ["ops"] }],
      labels: { rack: { r3: ["n[081-120]"] } },
    },
  );
  expect(subjects).toEqual([expect.stringContaining("dead on 40 hosts in rack r3: n[081-120] (khab)")]);
});

test("the notification also names the rack when only built-in triggers are used", async () => {
  // Two hosts elsewhere are dead at the same time.
  const isDead = (host: number) => [7, 150].includes(host) || (host > 80 && host <= 120);
  const isAbsent = (host: number, atS: number) => atS > 60 && atS < 1_200 && isDead(host);
  const { h, subjects } = await runFrames(200, 1_800, (host, atS) => (isAbsent(host, atS) ? undefined : 1), {
    triggers: [],
    builtIn: {},
    labels: { rack: { r3: ["n[081-120]"], r4: ["n[121-160]"] } },
  });
  expect(subjects).toEqual([
    "[grate] FIRING critical: rack r3 (khab) silent, 40 of 40 hosts and 2 elsewhere",
    "[grate] RESOLVED critical: rack r3 (khab) silent, 40 of 40 hosts and 2 elsewhere",
  ]);
  const [firing = "", resolved = ""] = h.ops.attempts.map((entry) => formatNotification(entry, SITE).body);
  expect(firing).toMatch(
    /^Rack r3 in cluster khab is silent, 40 of 40 hosts and 2 elsewhere: n\[007,081-120,150\], last heard at \d\d:\d\d\.\n/,
  );
  expect(resolved).toMatch(
    /^Rack r3 in cluster khab is reporting again, 40 of 40 hosts and 2 elsewhere: n\[007,081-120,150\]\.\n/,
  );
  expect(h.alerting.reporting.incidents().find(({ trigger }) => trigger === "place-silent")?.place).toBe(
    "rack r3, 40 of 40 hosts and 2 elsewhere: n[007,081-120,150]",
  );
});

test("a cluster that is completely down is reported by its name, regardless of its racks", async () => {
  const { subjects } = await runFrames(10, 600, (_host, atS) => (atS > 60 ? undefined : 1), {
    triggers: [],
    builtIn: {},
    labels: { rack: { r3: ["n*"] } },
  });
  expect(subjects).toEqual(["[grate] FIRING critical: cluster khab silent, 10 of 10 hosts"]);
});

test("a value that oscillates around its limit for an hour is reported as flapping, with three notifications", async () => {
  const oscillate: ValueAt = (_host, atS) => (atS < 3_600 && atS % 120 < 60 ? 75 : 65);
  const { subjects } = await runFrames(1, 3 * 3_600, oscillate);
  expect(subjects).toEqual([
    "[grate] FIRING critical: hot on n001 (khab)",
    "[grate] FLAPPING critical: hot on n001 (khab)",
    "[grate] RESOLVED critical: hot on n001 (khab)",
  ]);
});

test("an alert that always resolves before the group wait elapses is still reported", async () => {
  const oscillate: ValueAt = (_host, atS) => (atS % 30 < 15 ? 75 : 65);
  const { h, subjects } = await runFrames(1, 300, oscillate);
  expect(subjects).toEqual([
    "[grate] FIRING critical: hot on n001 (khab)",
    "[grate] FLAPPING critical: hot on n001 (khab)",
  ]);
  expect((h.ops.attempts[0]?.createdMs ?? 0) - START_MS).toBeLessThanOrEqual(60_000);
});

test("the hourly limit delays critical problems by at most a minute", async () => {
  const triggers = Array.from({ length: 20 }, (_, i) => ({ ...HOT, name: `hot${i}`, when: `x > ${i}` }));
  const { h } = await runFrames(1, 1_500, (_host, atS) => atS / 60 + 0.5, { triggers });
  const notified = h.ops.attempts.flatMap(({ createdMs, reports }) =>
    reports.map((report) => ({ createdMs, ...report })),
  );
  expect(new Set(notified.map(({ trigger }) => trigger)).size).toBe(20);
  const delaysS = notified.map(({ createdMs, openedMs }) => (createdMs - openedMs) / 1_000);
  expect(Math.max(...delaysS)).toBeLessThanOrEqual(30 + 60 + FRAME_S);
});
