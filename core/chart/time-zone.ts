/** Converts to and from local time in any time zone, using the JavaScript engine's time zone data. */
import { DAY_MS } from "../model/util/duration.js";

const formats = new Map<string, Intl.DateTimeFormat>();
/** Granularity of the offset cache. Time zones change their offset only on the quarter hour. */
const QUARTER_HOUR_MS = 900_000;
const offsets = new Map<string, number>();
/** Maximum number of cached offsets, enough for a year of daily steps in a few zones. */
const OFFSETS_MAX = 10_000;

/**
 * Returns how far local time is ahead of UTC at the given time, in ms.
 * @throws RangeError for an unknown zone
 */
export function getZoneOffsetMs(timeMs: number, zone: string): number {
  if (zone === "UTC" || !Number.isFinite(timeMs)) return 0;
  const quarter = Math.floor(timeMs / QUARTER_HOUR_MS);
  const key = `${zone} ${quarter}`;
  const cached = offsets.get(key);
  if (cached !== undefined) return cached;
  let format = formats.get(zone);
  if (format === undefined) {
    format = new Intl.DateTimeFormat("en-GB", {
      timeZone: zone,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
    formats.set(zone, format);
  }
  const at = quarter * QUARTER_HOUR_MS;
  const parts = Object.fromEntries(format.formatToParts(at).map(({ type, value }) => [type, Number(value)]));
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = parts;
  const offsetMs = Date.UTC(year, month - 1, day, hour, minute, second) - at;
  if (offsets.size >= OFFSETS_MAX) offsets.clear();
  offsets.set(key, offsetMs);
  return offsetMs;
}

/** Returns a date whose UTC fields contain the zone's local time. */
export function toZonedDate(timeMs: number, zone: string): Date {
  return new Date(timeMs + getZoneOffsetMs(timeMs, zone));
}

const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];

/** Formats a time as "14:02" for today, "Tue 14:02" within a week, and "2026-11-21 14:02" otherwise. */
export function formatLocalTime(timeMs: number, nowMs: number, zone: string): string {
  const date = toZonedDate(timeMs, zone);
  const [day = "", time = ""] = date.toISOString().split("T");
  const clock = time.slice(0, 5);
  if (toZonedDate(nowMs, zone).toISOString().startsWith(day)) return clock;
  const isNear = Math.abs(nowMs - timeMs) < 6 * DAY_MS;
  return `${isNear ? WEEKDAYS[date.getUTCDay()] : day} ${clock}`;
}

/**
 * Converts a local time to epoch ms.
 * @param localMs local time, as returned by Date.UTC
 */
export function fromZoned(localMs: number, zone: string): number {
  const guess = localMs - getZoneOffsetMs(localMs, zone);
  return localMs - getZoneOffsetMs(guess, zone);
}

/** Checks whether the JavaScript engine recognizes the name of a time zone. */
export function isTimeZone(zone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone: zone });
    return true;
  } catch {
    return false;
  }
}
