/** Formats times and ages in the page's time zone. */

import { formatClockTime, TIME_NAMES, type TimeNames } from "../../../core/chart/time-axis.js";
import { toZonedDate } from "../../../core/chart/time-zone.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { zone } from "./time.js";

export { formatAge } from "./age.js";

const SHORT_DAY = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", timeZone: "UTC" });

export const shortTimeNames: TimeNames = {
  /** Formats a day as "Thu 17". */
  day: (date) => SHORT_DAY.format(date).replaceAll(",", ""),
  month: TIME_NAMES.month,
};

/** Formats a time of day: "14:03" or "14:03:09". */
export function formatClock(timeMs: number, hasSeconds = false): string {
  return formatClockTime(toZonedDate(timeMs, zone.value), hasSeconds);
}

/** Formats a day: "Thu 17 Dec". */
export function formatDay(timeMs: number): string {
  return TIME_NAMES.day(toZonedDate(timeMs, zone.value));
}

/** Formats a day and time: "Thu 17 Dec 14:03". The day is omitted if `nearMs` falls on the same day. */
export function formatTime(timeMs: number, nearMs?: number, hasSeconds = false): string {
  const clock = formatClock(timeMs, hasSeconds);
  return nearMs !== undefined && formatDay(nearMs) === formatDay(timeMs) ? clock : `${formatDay(timeMs)} ${clock}`;
}

/**
 * Formats a time as "14:03" if it is within a day of `nearMs` and therefore unambiguous. Otherwise, the day is
 * included.
 */
export function formatNear(timeMs: number, nearMs: number): string {
  return Math.abs(timeMs - nearMs) < DAY_MS ? formatClock(timeMs) : formatTime(timeMs);
}

/** Formats a time so that it sorts chronologically: "2026-12-17 14:03:09". */
export function formatExact(timeMs: number): string {
  return toZonedDate(timeMs, zone.value).toISOString().slice(0, 19).replace("T", " ");
}
