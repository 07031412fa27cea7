import { describe, expect, test } from "vitest";
import { computeTimeTicks, type TimeNames } from "../../../core/chart/time-axis.js";
import { fromZoned, getZoneOffsetMs, isTimeZone, toZonedDate } from "../../../core/chart/time-zone.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

const names: TimeNames = {
  day: (date) => `day ${date.getUTCDate()}`,
  month: (date) => `month ${date.getUTCMonth() + 1}`,
};
const getLabels = (from: string, hours: number, count: number, zone: string) => {
  const fromMs = Date.parse(from);
  return computeTimeTicks(fromMs, fromMs + hours * HOUR_MS, count, zone, names).map(({ label }) => label);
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
  ])(
    "an axis starting at %s and spanning %s h with %s ticks in %s has the labels %s",
    (from, hours, count, zone, expected) => {
      expect(getLabels(from, hours, count, zone).join(" ")).toBe(expected);
    },
  );
});

describe("ticks stay ordered and show local time across daylight saving changes", () => {
  /** Formats each tick as "UTC time=label", with an asterisk where a day begins. */
  function formatTicks(zone: string, from: string, hours: number, count: number): string {
    const fromMs = Date.parse(`${from}Z`);
    return computeTimeTicks(fromMs, fromMs + hours * HOUR_MS, count, zone, names)
      .map(({ timeMs, label, isDay }) => `${new Date(timeMs).toISOString().slice(11, 16)}=${label}${isDay ? "*" : ""}`)
      .join(" ");
  }

  test.each<[string, string, number, number, string]>([
    // Clocks go forward from 02:00 to 03:00.
    ["Europe/Berlin", "2026-03-29T00:30", 1, 4, "00:30=01:30 00:45=01:45 01:00=03:00 01:15=03:15 01:30=03:30"],
    ["Europe/Berlin", "2026-03-28T23:00", 3, 3, "23:00=day 29* 00:00=01:00 01:00=03:00 02:00=04:00"],
    ["Europe/Berlin", "2026-03-28T22:30", 6, 3, "23:00=day 29* 01:00=03:00 02:00=04:00 04:00=06:00"],
    ["Europe/Berlin", "2026-03-28T23:00", 47, 2, "23:00=day 29* 22:00=day 30* 22:00=day 31*"],
    ["America/New_York", "2026-03-08T06:00", 2, 4, "06:00=01:00 06:30=01:30 07:00=03:00 07:30=03:30 08:00=04:00"],
    ["America/New_York", "2026-03-08T05:00", 6, 3, "05:00=day 8* 07:00=03:00 08:00=04:00 10:00=06:00"],
    // Clocks go back from 03:00 to 02:00, so one hour occurs twice.
    ["Europe/Berlin", "2026-10-25T00:10", 0.5, 3, "00:10=02:10 00:20=02:20 00:30=02:30 00:40=02:40"],
    ["Europe/Berlin", "2026-10-24T23:00", 3, 3, "23:00=01:00 00:00=02:00 01:00=02:00 02:00=03:00"],
    ["Europe/Berlin", "2026-10-25T00:30", 6, 3, "01:00=02:00 03:00=04:00 05:00=06:00"],
    ["Europe/Berlin", "2026-10-24T22:00", 49, 3, "22:00=day 25* 23:00=day 26* 23:00=day 27*"],
    // Clocks go back from 02:00 to 01:00.
    ["America/New_York", "2026-11-01T05:00", 2, 4, "05:00=01:00 05:30=01:30 06:00=01:00 06:30=01:30 07:00=02:00"],
    // Clocks go forward from midnight to 01:00.
    ["America/Santiago", "2026-09-06T03:00", 2, 2, "03:00=23:00 04:00=day 6* 05:00=02:00"],
    ["America/Santiago", "2026-09-05T04:00", 47, 2, "04:00=day 5* 04:00=day 6* 03:00=day 7*"],
    // Clocks go back from 01:00 to midnight, but the day must begin only once.
    ["America/Havana", "2026-11-01T04:00", 2, 2, "04:00=day 1* 05:00=00:00 06:00=01:00"],
    // March begins in standard time, and April in daylight saving time.
    ["Europe/Berlin", "2026-02-15T00:00", 24 * 60, 2, "23:00=month 3 22:00=month 4"],
    // The offset is not a whole number of hours.
    ["Australia/Adelaide", "2026-10-03T15:00", 3, 3, "15:30=01:00 16:30=03:00 17:30=04:00"],
  ])(
    "labels ticks in %s starting at %s UTC and spanning %s h with at most %s ticks",
    (zone, from, hours, count, expected) => {
      expect(formatTicks(zone, from, hours, count)).toBe(expected);
    },
  );
});

describe("time zones", () => {
  test.each([
    ["UTC", "2026-07-01T00:00:00Z", 0],
    ["Europe/Berlin", "2026-07-01T00:00:00Z", 2],
    ["Europe/Berlin", "2026-12-01T00:00:00Z", 1],
    ["Asia/Kolkata", "2026-12-01T00:00:00Z", 5.5],
    ["America/New_York", "2026-12-01T00:00:00Z", -5],
  ])("the UTC offset of %s at %s is %s h", (zone, time, hours) => {
    expect(getZoneOffsetMs(Date.parse(time), zone) / HOUR_MS).toBe(hours);
  });

  test("local times round-trip, even near a daylight saving change", () => {
    for (
      let timeMs = Date.parse("2026-03-28T20:00:00Z");
      timeMs < Date.parse("2026-03-29T06:00:00Z");
      timeMs += HOUR_MS / 2
    ) {
      expect(fromZoned(toZonedDate(timeMs, "Europe/Berlin").getTime(), "Europe/Berlin")).toBe(timeMs);
    }
  });

  test("rejects unknown time zones", () => {
    expect(["Europe/Berlin", "UTC", "Mars/Olympus", "<b>"].map(isTimeZone)).toEqual([true, true, false, false]);
  });
});
