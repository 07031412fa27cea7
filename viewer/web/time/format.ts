/** Formats times and ages in the page's language and time zone. */

import { clockText, type TimeNames } from "../../../core/chart/time-axis.js";
import { zonedDate } from "../../../core/chart/time-zone.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { language } from "../text/say.js";
import { zone } from "./time.js";

export { formatAge } from "./age.js";

const formats = new Map<string, Intl.DateTimeFormat>();

/** @param date whose UTC fields are shown */
function dateText(date: Date, name: string, options: Intl.DateTimeFormatOptions): string {
  const locale = language.value === "en" ? "en-GB" : language.value;
  const key = `${locale} ${name}`;
  let format = formats.get(key);
  if (format === undefined) {
    format = new Intl.DateTimeFormat(locale, { ...options, timeZone: "UTC" });
    formats.set(key, format);
  }
  return format.format(date).replaceAll(",", "");
}

export const timeNames: TimeNames = {
  /** "Thu 17 Dec" */
  day: (date) => dateText(date, "day", { weekday: "short", day: "numeric", month: "short" }),
  /** "Dec 2026" */
  month: (date) => dateText(date, "month", { month: "short", year: "numeric" }),
};

export const shortTimeNames: TimeNames = {
  /** "Thu 17" */
  day: (date) => dateText(date, "short day", { weekday: "short", day: "numeric" }),
  month: timeNames.month,
};

/** "14:03", or "14:03:09" */
export function formatClock(timeMs: number, hasSeconds = false): string {
  return clockText(zonedDate(timeMs, zone.value), hasSeconds);
}

/** "Thu 17 Dec" */
export function formatDay(timeMs: number): string {
  return timeNames.day(zonedDate(timeMs, zone.value));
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
