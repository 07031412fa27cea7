/** Reads who is on duty from an iCalendar file: each event is a shift, and its title names a receiver. */
import { runInNewContext } from "node:vm";
import type ICAL from "ical.js";
import { messageOf } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { fromZoned, isTimeZone } from "../../core/chart/time-zone.js";
import { groupBy } from "../../core/model/util/group-by.js";

export interface Shift {
  readonly title: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A recurrence rule whose next date never comes would keep the library busy forever. */
export const READ_MS_MAX = 5_000;

/** Enough for five people in three shifts a day, for months. */
const SHIFTS_MAX = 2_000;
const TITLE_LENGTH_MAX = 100;

export type ReadShifts = typeof readShifts;

/**
 * @param timezone for whole days and for times without a zone
 * @returns the shifts within the span
 * @throws Error with a message of one sentence if the text cannot be used
 */
export async function readShifts(text: string, span: Span, timezone: string): Promise<Shift[]> {
  if (!text.includes("BEGIN:VCALENDAR")) throw new Error("expected an iCalendar file, with BEGIN:VCALENDAR");
  const { default: ical } = await import("ical.js");
  const read = () => shiftsIn(ical, text, span, timezone);
  try {
    // The only way to call a function that can be interrupted.
    return runInNewContext("read()", { read }, { timeout: READ_MS_MAX });
  } catch (error) {
    throw new Error(printable(messageOf(error), 200));
  }
}

function shiftsIn(ical: typeof ICAL, text: string, { fromMs, untilMs }: Span, timezone: string): Shift[] {
  for (const [, zone = ""] of text.matchAll(/;TZID="?([^":;,\r\n]+)/g)) registerZone(ical, zone);
  const toMs = (time: ICAL.Time) =>
    time.zone === ical.Timezone.localTimezone ? fromZoned(localMs(time), timezone) : time.toUnixTime() * 1_000;
  const events = new ical.Component(ical.parse(text)).getAllSubcomponents("vevent");
  const [single, changed] = [false, true].map((isChange) =>
    events.filter((event) => event.hasProperty("recurrence-id") === isChange),
  ) as [ICAL.Component[], ICAL.Component[]];
  const changes = groupBy(changed, (event) => event.getFirstPropertyValue("uid"));
  const shifts: Shift[] = [];
  for (const component of single) {
    const event = new ical.Event(component, { exceptions: changes.get(component.getFirstPropertyValue("uid")) ?? [] });
    const dates = event.iterator();
    for (let date = dates.next(); date && toMs(date) < untilMs; date = dates.next()) {
      const { startDate, endDate, item } = event.getOccurrenceDetails(date);
      const shift = { fromMs: toMs(startDate), untilMs: toMs(endDate) };
      const isOff = item.component.getFirstPropertyValue("status") === "CANCELLED";
      if (isOff || shift.untilMs <= Math.max(fromMs, shift.fromMs)) continue;
      if (shifts.length >= SHIFTS_MAX) throw new Error(`it has more than ${SHIFTS_MAX} shifts`);
      shifts.push({ title: printable((item.summary ?? "").trim(), TITLE_LENGTH_MAX), ...shift });
    }
  }
  return shifts;
}

/** Files written by hand often name a time zone without defining it. */
function registerZone({ Timezone, TimezoneService }: typeof ICAL, name: string): void {
  if (TimezoneService.has(name) || !isTimeZone(name)) return;
  const zone = new Timezone({ tzid: name });
  zone.utcOffset = (time) => (localMs(time) - fromZoned(localMs(time), name)) / 1_000;
  TimezoneService.register(zone, name);
}

/** The local time, as if it were UTC. */
function localMs({ year, month, day, hour, minute, second }: ICAL.Time): number {
  return Date.UTC(year, month - 1, day, hour, minute, second);
}
