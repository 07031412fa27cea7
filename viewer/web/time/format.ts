/** Formats times and ages in the page's time zone. */

import { clockText, TIME_NAMES, type TimeNames } from "../../../core/chart/time-axis.js";
import { zonedDate } from "../../../core/chart/time-zone.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { zone } from "./time.js";

export { formatAge } from "./age.js";

const SHORT_DAY = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", timeZone: "UTC" });

export const shortTimeNames: TimeNames = {
  /** "Thu 17" */
  day: (date) => SHORT_DAY.format(date).replaceAll(",", ""),
  month: TIME_NAMES.month,
};

/** "14:03", or "14:03:09" */
export function formatClock(timeMs: number, hasSeconds = false): string {
  return clockText(zonedDate(timeMs, zone.value), hasSeconds);
}

/** "Thu 17 Dec" */
export function formatDay(timeMs: number): string {
  return TIME_NAMES.day(zonedDate(timeMs, zone.value));
}

/** "Thu 17 Dec 14:03"; without the day if that is the same as for nearMs. */
export function formatTime(timeMs: number, nearMs?: number, hasSeconds = false): string {
  const clock = formatClock(timeMs, hasSeconds);
  return nearMs !== undefined && formatDay(nearMs) === formatDay(timeMs) ? clock : `${formatDay(timeMs)} ${clock}`;
}

/** "14:03" within a day of nearMs, where the time alone is clear; otherwise with the day. */
export function formatNear(timeMs: number, nearMs: number): string {
  return Math.abs(timeMs - nearMs) < DAY_MS ? formatClock(timeMs) : formatTime(timeMs);
}

/** "2026-12-17 14:03:09"; sorts chronologically. */
export function formatExact(timeMs: number): string {
  return zonedDate(timeMs, zone.value).toISOString().slice(0, 19).replace("T", " ");
}
