import { expect, test } from "vitest";
import { Calendar } from "../../../triggers/policy/calendar.js";
import { Suppression } from "../../../triggers/policy/suppression.js";

const parseTime = (text: string) => Date.parse(`2026-12-${text}:00Z`);
const calendar = new Calendar({ at: "0 8 * * 4", durationMs: 4 * 3_600_000, timezone: "UTC" });
const suppression = new Suppression({
  inhibitions: [],
  maintenance: [{ calendar, filter: { clusters: ["khab"] }, why: "weekly update" }],
  findExplanation: () => undefined,
  aboutInactivity: new Set(),
  despiteAbsence: new Set(),
  isMeasuredElsewhere: () => false,
});

test.each([
  ["its next occurrence", "16T12:00", "17T08:00", "17T12:00"],
  ["its current occurrence while in progress", "17T11:59", "17T08:00", "17T12:00"],
  ["its next occurrence once the current one has ended", "17T12:00", "24T08:00", "24T12:00"],
])("configured maintenance is listed with %s", (_what, now, from, until) => {
  expect(suppression.listConfigured(parseTime(now))).toEqual([
    {
      id: "configured-1",
      kind: "maintenance",
      by: "configuration",
      filter: { clusters: ["khab"] },
      why: "weekly update",
      fromMs: parseTime(from),
      untilMs: parseTime(until),
    },
  ]);
});
