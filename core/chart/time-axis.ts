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
  const ticks: TimeTick[] = [];
  const firstLocal = Math.ceil((fromMs + zoneOffsetMs(fromMs, zone)) / stepMs) * stepMs;
  // Starts an hour early, because clocks may change within the range.
  for (let local = firstLocal - HOUR_MS - (HOUR_MS % stepMs); ; local += stepMs) {
    const aligned = Math.ceil(local / stepMs) * stepMs;
    const timeMs = fromZoned(aligned, zone);
    if (timeMs > toMs) return ticks;
    if (timeMs < fromMs || ticks.at(-1)?.timeMs === timeMs) continue;
    const date = zonedDate(timeMs, zone);
    const isDay = aligned % DAY_MS === 0;
    ticks.push({ timeMs, label: isDay ? names.day(date) : clockText(date, stepMs < MINUTE_MS), isDay });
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
