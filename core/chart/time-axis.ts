/** The labels of a time axis: round times, and the date at the beginning of each day. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../model/util/duration.js";
import { fromZoned, zonedDate, zoneOffsetMs } from "./time-zone.js";

export interface TimeTick {
  readonly timeMs: number;
  readonly label: string;
  /** A day begins here; on long axes a year. */
  readonly isDay: boolean;
}

const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1_000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR_MS),
  ...[1, 2, 7, 14].map((days) => days * DAY_MS),
];
const MONTHS = [1, 2, 3, 6, 12, 24, 60, 120];

/** Names of days ("Thu 17 Dec") and months ("Dec 2026"). */
export interface TimeNames {
  day(date: Date): string;
  month(date: Date): string;
}

const createFormat = (options: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat("en-GB", { ...options, timeZone: "UTC" });
const DAY = createFormat({ weekday: "short", day: "numeric", month: "short" });
const MONTH = createFormat({ month: "short", year: "numeric" });

/** The names in full; narrow charts have shorter ones. */
export const TIME_NAMES: TimeNames = {
  day: (day) => DAY.format(day).replaceAll(",", ""),
  month: (day) => MONTH.format(day),
};

/**
 * @param count maximum number of ticks that fit
 * @param zone "UTC", "Europe/Berlin" ...
 */
export function timeTicks(fromMs: number, toMs: number, count: number, zone: string, names: TimeNames): TimeTick[] {
  const leastMs = (toMs - fromMs) / Math.max(1, count);
  const stepMs = STEPS_MS.find((step) => step >= leastMs);
  if (stepMs === undefined) return monthTicks(fromMs, toMs, leastMs, zone, names);
  const findTimes = stepMs <= HOUR_MS ? findEvenTimes : findLocalTimes;
  return findTimes(fromMs, toMs, stepMs, zone).map((timeMs) => {
    const date = zonedDate(timeMs, zone);
    // Where clocks change at midnight, 00:00 can be missing or occur twice.
    const isDay = date.getUTCDate() !== zonedDate(timeMs - 1, zone).getUTCDate();
    return { timeMs, label: isDay ? names.day(date) : clockText(date, stepMs < MINUTE_MS), isDay };
  });
}

/** Finds evenly spaced times. Steps of up to an hour stay round when clocks change, and a repeated hour gets its ticks twice. */
function findEvenTimes(fromMs: number, toMs: number, stepMs: number, zone: string): number[] {
  const offsetMs = zoneOffsetMs(fromMs, zone);
  const firstMs = Math.ceil((fromMs + offsetMs) / stepMs) * stepMs - offsetMs;
  const timesMs: number[] = [];
  for (let timeMs = firstMs; timeMs <= toMs; timeMs += stepMs) timesMs.push(timeMs);
  return timesMs;
}

/** Finds the times at which local time is a multiple of the step, so their spacing varies when clocks change. */
function findLocalTimes(fromMs: number, toMs: number, stepMs: number, zone: string): number[] {
  const timesMs: number[] = [];
  // Rounds down, because after clocks are set back, an earlier local time can still be within the range.
  for (let localMs = Math.floor(zonedDate(fromMs, zone).getTime() / stepMs) * stepMs; ; localMs += stepMs) {
    const nearMs = fromZoned(localMs, zone);
    // A local time that is skipped moves to the end of the gap; fromZoned may return a time on either side of it.
    const timeMs = Math.max(nearMs, localMs - zoneOffsetMs(nearMs, zone));
    if (timeMs > toMs) return timesMs;
    if (timeMs >= fromMs) timesMs.push(timeMs);
  }
}

function monthTicks(fromMs: number, toMs: number, leastMs: number, zone: string, names: TimeNames): TimeTick[] {
  const months = MONTHS.find((count) => count * 30 * DAY_MS >= leastMs) ?? 120;
  const first = zonedDate(fromMs, zone);
  const start = Math.floor((first.getUTCFullYear() * 12 + first.getUTCMonth()) / months) * months;
  const ticks: TimeTick[] = [];
  for (let month = start; ; month += months) {
    const local = Date.UTC(Math.floor(month / 12), month % 12, 1);
    const timeMs = fromZoned(local, zone);
    if (timeMs > toMs) return ticks;
    if (timeMs >= fromMs) ticks.push({ timeMs, label: names.month(new Date(local)), isDay: month % 12 === 0 });
  }
}

/** @param date its UTC fields are shown */
export function clockText(date: Date, hasSeconds: boolean): string {
  return date.toISOString().slice(11, hasSeconds ? 19 : 16);
}
