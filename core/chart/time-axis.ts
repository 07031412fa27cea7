/** Computes the labels of a time axis: round times, and the date at the start of each day. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../model/util/duration.js";
import { fromZoned, getZoneOffsetMs, toZonedDate } from "./time-zone.js";

export interface TimeTick {
  readonly timeMs: number;
  readonly label: string;
  /** Whether the tick marks the start of a day or, on long axes, a year. */
  readonly isDay: boolean;
}

const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1_000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR_MS),
  ...[1, 2, 7, 14].map((days) => days * DAY_MS),
];
const MONTHS = [1, 2, 3, 6, 12, 24, 60, 120];

/** Formatters for day labels ("Thu 17 Dec") and month labels ("Dec 2026"). */
export interface TimeNames {
  day(date: Date): string;
  month(date: Date): string;
}

const createFormat = (options: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat("en-GB", { ...options, timeZone: "UTC" });
const DAY = createFormat({ weekday: "short", day: "numeric", month: "short" });
const MONTH = createFormat({ month: "short", year: "numeric" });

/** The full-length label formats. Narrow charts use shorter ones. */
export const TIME_NAMES: TimeNames = {
  day: (day) => DAY.format(day).replaceAll(",", ""),
  month: (day) => MONTH.format(day),
};

/**
 * Computes the ticks of a time axis, at round local times.
 * @param count maximum number of ticks that fit
 * @param zone a time zone such as "UTC" or "Europe/Berlin"
 */
export function computeTimeTicks(
  fromMs: number,
  toMs: number,
  count: number,
  zone: string,
  names: TimeNames,
): TimeTick[] {
  const minStepMs = (toMs - fromMs) / Math.max(1, count);
  const stepMs = STEPS_MS.find((step) => step >= minStepMs);
  if (stepMs === undefined) return computeMonthTicks(fromMs, toMs, minStepMs, zone, names);
  const findTimes = stepMs <= HOUR_MS ? findEvenTimes : findLocalTimes;
  return findTimes(fromMs, toMs, stepMs, zone).map((timeMs) => {
    const date = toZonedDate(timeMs, zone);
    // In zones where daylight saving time changes at midnight, 00:00 can be skipped or occur twice.
    const isDay = date.getUTCDate() !== toZonedDate(timeMs - 1, zone).getUTCDate();
    return { timeMs, label: isDay ? names.day(date) : formatClockTime(date, stepMs < MINUTE_MS), isDay };
  });
}

/**
 * Finds evenly spaced tick times. With steps of up to an hour, ticks stay on round local times across daylight saving
 * transitions; a repeated hour gets its ticks twice.
 */
function findEvenTimes(fromMs: number, toMs: number, stepMs: number, zone: string): number[] {
  const offsetMs = getZoneOffsetMs(fromMs, zone);
  const firstMs = Math.ceil((fromMs + offsetMs) / stepMs) * stepMs - offsetMs;
  const timesMs: number[] = [];
  for (let timeMs = firstMs; timeMs <= toMs; timeMs += stepMs) timesMs.push(timeMs);
  return timesMs;
}

/**
 * Finds the times at which local time is a multiple of the step. Their spacing varies across daylight saving
 * transitions.
 */
function findLocalTimes(fromMs: number, toMs: number, stepMs: number, zone: string): number[] {
  const timesMs: number[] = [];
  // Round down, because after clocks are set back, an earlier local time can still be within the range.
  for (let localMs = Math.floor(toZonedDate(fromMs, zone).getTime() / stepMs) * stepMs; ; localMs += stepMs) {
    const nearMs = fromZoned(localMs, zone);
    // Move a skipped local time to the end of the gap, because fromZoned may return a time on either side of the gap.
    const timeMs = Math.max(nearMs, localMs - getZoneOffsetMs(nearMs, zone));
    if (timeMs > toMs) return timesMs;
    if (timeMs >= fromMs) timesMs.push(timeMs);
  }
}

function computeMonthTicks(
  fromMs: number,
  toMs: number,
  minStepMs: number,
  zone: string,
  names: TimeNames,
): TimeTick[] {
  const months = MONTHS.find((count) => count * 30 * DAY_MS >= minStepMs) ?? 120;
  const first = toZonedDate(fromMs, zone);
  const start = Math.floor((first.getUTCFullYear() * 12 + first.getUTCMonth()) / months) * months;
  const ticks: TimeTick[] = [];
  for (let month = start; ; month += months) {
    const local = Date.UTC(Math.floor(month / 12), month % 12, 1);
    const timeMs = fromZoned(local, zone);
    if (timeMs > toMs) return ticks;
    if (timeMs >= fromMs) ticks.push({ timeMs, label: names.month(new Date(local)), isDay: month % 12 === 0 });
  }
}

/** Formats the UTC fields of a date as "14:02" or "14:02:30". */
export function formatClockTime(date: Date, hasSeconds: boolean): string {
  return date.toISOString().slice(11, hasSeconds ? 19 : 16);
}
