/** Tests third-party and malicious calendars. */
import { describe, expect, test } from "vitest";
import { readShifts } from "../../../triggers/duty/shifts.js";
import { buildCalendar } from "./calendars.js";

const parseTime = (text: string) => Date.parse(text);
const SPAN = { fromMs: parseTime("2026-12-21T00:00Z"), untilMs: parseTime("2027-01-04T00:00Z") };

async function readShiftLines(text: string): Promise<string[]> {
  const shifts = await readShifts(text, SPAN, "Europe/Berlin");
  return shifts.map(({ title, fromMs, untilMs }) =>
    [title, ...[fromMs, untilMs].map((timeMs) => new Date(timeMs).toISOString().slice(5, 16))].join(" "),
  );
}

const WINDOWS_ZONE = [
  "BEGIN:VTIMEZONE",
  "TZID:W. Europe Standard Time",
  "BEGIN:STANDARD",
  "DTSTART:16010101T030000",
  "TZOFFSETFROM:+0200",
  "TZOFFSETTO:+0100",
  "RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10",
  "END:STANDARD",
  "BEGIN:DAYLIGHT",
  "DTSTART:16010101T020000",
  "TZOFFSETFROM:+0100",
  "TZOFFSETTO:+0200",
  "RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3",
  "END:DAYLIGHT",
  "END:VTIMEZONE",
  "BEGIN:VEVENT",
].join("\r\n");

test.each<[string, string, string[]]>([
  ["in UTC", buildCalendar("eva 20261221T180000Z 20261222T080000Z"), ["eva 12-21T18:00 12-22T08:00"]],
  [
    "that last whole days, in the site's time zone",
    buildCalendar("eva ;VALUE=DATE:20261222 ;VALUE=DATE:20261224"),
    ["eva 12-21T23:00 12-23T23:00"],
  ],
  [
    "that have no time zone, using the site's zone",
    buildCalendar("eva 20261222T180000 20261223T080000"),
    ["eva 12-22T17:00 12-23T07:00"],
  ],
  [
    "in a zone that the file does not define",
    buildCalendar("eva ;TZID=America/New_York:20261222T180000 ;TZID=America/New_York:20261223T080000"),
    ["eva 12-22T23:00 12-23T13:00"],
  ],
  [
    "in a zone that only the file defines",
    buildCalendar("eva ;TZID=W._Europe_Standard_Time:20261222T180000 ;TZID=W._Europe_Standard_Time:20261223T080000")
      .replaceAll("W._Europe_Standard_Time", "W. Europe Standard Time")
      .replace("BEGIN:VEVENT", WINDOWS_ZONE),
    ["eva 12-22T17:00 12-23T07:00"],
  ],
  [
    "that recur every other week for years, with one swap and one cancellation",
    buildCalendar(
      "eva ;VALUE=DATE:20161226 ;VALUE=DATE:20170102 UID:a RRULE:FREQ=WEEKLY;INTERVAL=2",
      "tom ;VALUE=DATE:20161219 ;VALUE=DATE:20161226 UID:b RRULE:FREQ=WEEKLY;INTERVAL=2 EXDATE;VALUE=DATE:20270104",
      "ann ;VALUE=DATE:20261221 ;VALUE=DATE:20261228 UID:b RECURRENCE-ID;VALUE=DATE:20261221",
    ),
    ["eva 12-27T23:00 01-03T23:00", "ann 12-20T23:00 12-27T23:00"],
  ],
  [
    "that recur until the time of the last shift, in UTC",
    buildCalendar(
      "eva ;TZID=Europe/Berlin:20261221T180000 ;TZID=Europe/Berlin:20261221T230000 RRULE:FREQ=DAILY;UNTIL=20261222T170000Z",
    ),
    ["eva 12-21T17:00 12-21T22:00", "eva 12-22T17:00 12-22T22:00"],
  ],
  ["that were cancelled", buildCalendar("eva 20261221T180000Z 20261222T080000Z STATUS:CANCELLED"), []],
  [
    "that lie outside the requested range",
    buildCalendar("eva 20261201T000000Z 20261202T000000Z", "eva 20270301T000000Z 20270302T000000Z"),
    [],
  ],
  ["none", buildCalendar(), []],
])("reads shifts %s", async (_what, text, shifts) => {
  expect(await readShiftLines(text)).toEqual(shifts);
});

describe("an invalid calendar", () => {
  test.each<[string, string, RegExp]>([
    ["that is a login page", "<html>Sign in</html>", /^not an iCalendar file: BEGIN:VCALENDAR is missing$/],
    ["that is empty", "", /^not an iCalendar file/],
    ["that is truncated", buildCalendar("eva 20261221T180000Z 20261222T080000Z").slice(0, -20), /did not end/],
    [
      "with a rule that never matches",
      buildCalendar("eva 20261221T180000Z 20261222T080000Z RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30"),
      /timed out/,
    ],
    [
      "with a shift every second",
      buildCalendar("eva 20261221T180000Z 20261222T080000Z RRULE:FREQ=SECONDLY"),
      /more than 2000 shifts/,
    ],
  ])("rejects a calendar %s with a one-sentence error", async (_what, text, reason) => {
    await expect(readShiftLines(text)).rejects.toThrow(reason);
  });

  test("rejects a calendar that is truncated at any position", async () => {
    const text = buildCalendar(
      "eva ;TZID=Europe/Berlin:20261221T180000 ;TZID=Europe/Berlin:20261222T080000 RRULE:FREQ=DAILY",
    );
    const whole = await readShiftLines(text);
    for (let length = 0; length < text.length - 2; length += 3) {
      const found = await readShiftLines(text.slice(0, length)).catch((error: Error) => error.message);
      // The last line contains no data, so a calendar that lacks only that line may be accepted.
      if (typeof found !== "string") expect([length > text.length - 16, found]).toEqual([true, whole]);
    }
  });
});
