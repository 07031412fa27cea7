/** Reads duty shifts from an iCalendar file. Each event is a shift, and its title names a receiver. */
import { runInNewContext } from "node:vm";
import type ICAL from "ical.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { fromZoned, isTimeZone } from "../../core/chart/time-zone.js";
import { groupBy } from "../../core/model/util/group-by.js";

export interface CalendarShift {
  readonly title: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Time limit for parsing. Without it, a recurrence rule that never yields another date would make the iCalendar library
 * loop forever.
 */
export const READ_MS_MAX = 5_000;

/** Maximum number of shifts, enough for several months with five people and three shifts a day. */
const SHIFTS_MAX = 2_000;
const TITLE_LENGTH_MAX = 100;

export type ReadShifts = typeof readShifts;

/**
 * Parses an iCalendar file and returns the shifts within the span.
 * @param timezone applies to all-day events and to times without a zone
 * @throws Error with a one-sentence message if the calendar is invalid or unsupported
 */
export async function readShifts(text: string, span: Span, timezone: string): Promise<CalendarShift[]> {
  if (!text.includes("BEGIN:VCALENDAR")) throw new Error("not an iCalendar file: BEGIN:VCALENDAR is missing");
  const { default: ical } = await import("ical.js");
  const read = () => parseShifts(ical, text, span, timezone);
  try {
    // This is the only way to run a synchronous function with a timeout.
    return runInNewContext("read()", { read }, { timeout: READ_MS_MAX });
  } catch (error) {
    throw new Error(printable(getErrorMessage(error), 200));
  }
}

function parseShifts(ical: typeof ICAL, text: string, { fromMs, untilMs }: Span, timezone: string): CalendarShift[] {
  for (const [, zone = ""] of text.matchAll(/;TZID="?([^":;,\r\n]+)/g)) registerZone(ical, zone);
  const toMs = (time: ICAL.Time) =>
    time.zone === ical.Timezone.localTimezone ? fromZoned(toLocalMs(time), timezone) : time.toUnixTime() * 1_000;
  const events = new ical.Component(ical.parse(text)).getAllSubcomponents("vevent");
  const [baseEvents, overrides] = [false, true].map((isOverride) =>
    events.filter((event) => event.hasProperty("recurrence-id") === isOverride),
  ) as [ICAL.Component[], ICAL.Component[]];
  const overridesByUid = groupBy(overrides, (event) => event.getFirstPropertyValue("uid"));
  const shifts: CalendarShift[] = [];
  for (const component of baseEvents) {
    const event = new ical.Event(component, {
      exceptions: overridesByUid.get(component.getFirstPropertyValue("uid")) ?? [],
    });
    const dates = event.iterator();
    for (let date = dates.next(); date && toMs(date) < untilMs; date = dates.next()) {
      const { startDate, endDate, item } = event.getOccurrenceDetails(date);
      const shift = { fromMs: toMs(startDate), untilMs: toMs(endDate) };
      const isCanceled = item.component.getFirstPropertyValue("status") === "CANCELLED";
      if (isCanceled || shift.untilMs <= Math.max(fromMs, shift.fromMs)) continue;
      if (shifts.length >= SHIFTS_MAX) throw new Error(`the calendar has more than ${SHIFTS_MAX} shifts`);
      shifts.push({ title: printable((item.summary ?? "").trim(), TITLE_LENGTH_MAX), ...shift });
    }
  }
  return shifts;
}

/** Registers an IANA time zone with the library. Handwritten files often name a time zone without defining it. */
function registerZone({ Timezone, TimezoneService }: typeof ICAL, name: string): void {
  if (TimezoneService.has(name) || !isTimeZone(name)) return;
  const zone = new Timezone({ tzid: name });
  zone.utcOffset = (time) => (toLocalMs(time) - fromZoned(toLocalMs(time), name)) / 1_000;
  TimezoneService.register(zone, name);
}

/** Converts a local time to epoch ms, treating it as UTC. */
function toLocalMs({ year, month, day, hour, minute, second }: ICAL.Time): number {
  return Date.UTC(year, month - 1, day, hour, minute, second);
}
