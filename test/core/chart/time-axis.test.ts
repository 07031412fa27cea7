import { describe, expect, test } from "vitest";
import { type TimeNames, timeTicks } from "../../../core/chart/time-axis.js";
import { fromZoned, isTimeZone, zonedDate, zoneOffsetMs } from "../../../core/chart/time-zone.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

const names: TimeNames = {
  day: (date) => `day ${date.getUTCDate()}`,
  month: (date) => `month ${date.getUTCMonth() + 1}`,
};
const labels = (from: string, hours: number, count: number, zone: string) => {
  const fromMs = Date.parse(from);
  return timeTicks(fromMs, fromMs + hours * HOUR_MS, count, zone, names).map(({ label }) => label);
};

describe("the time axis", () => {
  test.each([
    ["2026-12-16T15:35:00Z", 24, 9, "UTC", "18:00 21:00 day 17 03:00 06:00 09:00 12:00 15:00"],
    ["2026-12-16T15:35:00Z", 24, 9, "Asia/Kolkata", "day 17 03:00 06:00 09:00 12:00 15:00 18:00 21:00"],
    ["2026-12-17T09:35:00Z", 6, 9, "UTC", "10:00 11:00 12:00 13:00 14:00 15:00"],
    ["2026-12-17T09:35:00Z", 1 / 60, 4, "UTC", "09:35:00 09:35:15 09:35:30 09:35:45 09:36:00"],
    ["2026-12-10T00:00:00Z", 72, 4, "UTC", "day 10 day 11 day 12 day 13"],
    ["2026-01-15T00:00:00Z", 24 * 180, 6, "UTC", "month 2 month 3 month 4 month 5 month 6 month 7"],
    // Clocks are set back at 01:00 UTC, so this day has 25 hours.
    ["2026-10-24T22:00:00Z", 25, 9, "Europe/Berlin", "day 25 03:00 06:00 09:00 12:00 15:00 18:00 21:00 day 26"],
  ])("from %s for %s h, %s ticks, %s: %s", (from, hours, count, zone, expected) => {
    expect(labels(from, hours, count, zone).join(" ")).toBe(expected);
  });
});

describe("time zones", () => {
  test.each([
    ["UTC", "2026-07-01T00:00:00Z", 0],
    ["Europe/Berlin", "2026-07-01T00:00:00Z", 2],
    ["Europe/Berlin", "2026-12-01T00:00:00Z", 1],
    ["Asia/Kolkata", "2026-12-01T00:00:00Z", 5.5],
    ["America/New_York", "2026-12-01T00:00:00Z", -5],
  ])("%s at %s is %s h ahead", (zone, time, hours) => {
    expect(zoneOffsetMs(Date.parse(time), zone) / HOUR_MS).toBe(hours);
  });

  test("local times are converted back to the same time, even near a clock change", () => {
    for (
      let timeMs = Date.parse("2026-03-28T20:00:00Z");
      timeMs < Date.parse("2026-03-29T06:00:00Z");
      timeMs += HOUR_MS / 2
    ) {
      expect(fromZoned(zonedDate(timeMs, "Europe/Berlin").getTime(), "Europe/Berlin")).toBe(timeMs);
    }
  });

  test("only existing time zones are valid", () => {
    expect(["Europe/Berlin", "UTC", "Mars/Olympus", "<b>"].map(isTimeZone)).toEqual([true, true, false, false]);
  });
});
