/** Tests the text of the weekly report, and when it is sent. */

import { expect, test } from "vitest";
import type { AlertEvent, Severity } from "../../../core/model/alerts/alert.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { buildWeeklyReport } from "../../../triggers/policy/weekly-report.js";
import type { PlainMessage } from "../../../triggers/state/incident.js";
import { makeEvent, makeIncident } from "../../support/alerts.js";
import { Harness } from "../support/harness.js";

const MONDAY_MS = Date.parse("2026-12-14T08:00+01:00");
const week = { fromMs: MONDAY_MS, toMs: MONDAY_MS + 7 * DAY_MS, events: [], open: [], timezone: "Europe/Berlin" };

/**
 * Creates the events for a series of consecutive incidents. Each incident has one alert, and all alerts have the same
 * duration.
 */
function createIncidents(
  trigger: string,
  host: string,
  count: number,
  durationMs: number,
  severity: Severity = "warning",
) {
  return Array.from({ length: count }, (_, i) => {
    const timeMs = MONDAY_MS + (i + 1) * 4 * HOUR_MS;
    return createAlertEvents(
      { trigger, severity, labels: { cluster: "khab", host }, incident: `${trigger} ${host} ${i}`, timeMs },
      durationMs,
    );
  }).flat();
}

function createAlertEvents(event: Partial<AlertEvent> & { readonly timeMs: number }, durationMs: number): AlertEvent[] {
  return [makeEvent(event), makeEvent({ ...event, kind: "resolved", timeMs: event.timeMs + durationMs })];
}

test("is not sent after a quiet week", () => {
  expect(buildWeeklyReport(week)).toBeUndefined();
});

test("lists open incidents, past alerts, and noisy triggers that could be tuned", () => {
  const events = [
    ...createIncidents("thrashing", "node03", 9, 4 * MINUTE_MS),
    ...createIncidents("thrashing", "node04", 1, 2 * HOUR_MS),
    ...createIncidents("node-disk-full", "node07", 1, 6 * HOUR_MS),
    ...createIncidents("runaway-load", "node08", 6, 5 * HOUR_MS),
  ];
  const openedMs = week.toMs - 2 * DAY_MS;
  const acknowledgement = { by: "eva", note: "", atMs: 1, untilMs: 0, covered: 1 };
  const open = [
    makeIncident({ id: "1", trigger: "host-down", place: "node17", openedMs }),
    makeIncident({ id: "2", trigger: "cluster-down", place: "cluster khab", openedMs, acknowledgement }),
  ];
  expect(buildWeeklyReport({ ...week, events, open })).toEqual({
    subject: "[grate] Weekly report: 19 incidents, 2 still open",
    body: `From 14 Dec 2026, 08:00 to 21 Dec 2026, 08:00 (Europe/Berlin).

Still open:
  host-down on node17 (khab), for 2d, not acknowledged
  cluster-down on cluster khab, for 2d, acknowledged by eva

Triggers that fired:
  thrashing: 10 incidents on 2 hosts: node[03-04] (khab), typically for 4m
  runaway-load: 6 incidents on node08 (khab), typically for 5h
  node-disk-full: 1 incident on node07 (khab), for 6h

Suggestions:
  thrashing: 9 of 10 incidents ended within 5m; increase its "for" by 5m

Test changes with "grate replay" first.

This report is sent once a week; set notifications.weekly in the configuration to change the schedule.
`,
    isWeekly: true,
  });
});

test("counts an incident with forty alerts once, and does not recommend a longer `for`", () => {
  const events = Array.from({ length: 40 }, (_, i) => {
    const labels = { cluster: "khab", host: `node${10 + i}` };
    return createAlertEvents(
      { trigger: "hot", severity: "warning", labels, incident: "fan", timeMs: MONDAY_MS + i * MINUTE_MS },
      MINUTE_MS,
    );
  }).flat();
  const { subject, body } = buildWeeklyReport({ ...week, events }) as PlainMessage;
  expect(subject).toBe("[grate] Weekly report: 1 incident, none still open");
  expect(body).toContain("hot: 1 incident on 40 hosts: node[10-49] (khab), for 40m\n");
  expect(body).not.toContain("Suggestions");
});

test.each<[Severity, boolean]>([
  ["warning", true],
  ["critical", false],
])("decides whether to recommend a longer `for` for short alerts from a %s trigger (%s)", (severity, isRecommended) => {
  const events = createIncidents("fan-failed", "node03", 9, 4 * MINUTE_MS, severity);
  expect(buildWeeklyReport({ ...week, events })?.body.includes('increase its "for" by 5m')).toBe(isRecommended);
});

test("is routed and sent at the scheduled time, or after the next startup if that time was missed", async () => {
  const triggers = [
    { name: "full", when: "x > 70", severity: "warning" },
    { name: "busy", when: "x > 50", severity: "info" },
  ];
  const notifications = { timezone: "Europe/Berlin", weekly: "0 8 * * 1" };
  const listSubjects = ({ ops }: Harness) =>
    ops.attempts.flatMap(({ letter, reports }) => letter?.subject ?? reports.length);
  const harness = await Harness.started({ triggers, notifications, startMs: MONDAY_MS + HOUR_MS });
  const sendFrame = async (next: Harness, atMs: number, x: number) => {
    await next.clock.advance(atMs - next.clock.nowMs());
    next.table.set("node1", "x", x, next.clock.nowMs());
    next.evaluate();
    await next.clock.advance(MINUTE_MS);
  };
  await sendFrame(harness, MONDAY_MS + 2 * HOUR_MS, 90);
  // Skip ahead by restarting, because simulating every second of a week would take ten real seconds.
  const sunday = await harness.crashAndRestart({ startMs: MONDAY_MS + 7 * DAY_MS - 10 * HOUR_MS });
  await sendFrame(sunday, MONDAY_MS + 7 * DAY_MS - HOUR_MS, 90);
  expect(listSubjects(sunday)).toEqual([]);
  await sendFrame(sunday, MONDAY_MS + 7 * DAY_MS, 90);
  expect(listSubjects(sunday)).toEqual(["[grate] Weekly report: 1 incident, 1 still open"]);
  const next = await sunday.crashAndRestart({ startMs: MONDAY_MS + 15 * DAY_MS });
  await sendFrame(next, MONDAY_MS + 15 * DAY_MS + HOUR_MS, 90);
  expect(listSubjects(next)).toHaveLength(2);
});
