/** Local times in any time zone, from the JavaScript engine's data. */
import { DAY_MS } from "../model/util/duration.js";

const formats = new Map<string, Intl.DateTimeFormat>();
/** Zones change their offset only at whole quarters of an hour. */
const QUARTER_MS = 900_000;
const offsets = new Map<string, number>();
/** Enough for a year in steps of a day, in a few zones. */
const OFFSETS_MAX = 10_000;

/** @returns how far local time is ahead of UTC at that time, ms @throws RangeError for an unknown zone */
export function zoneOffsetMs(timeMs: number, zone: string): number {
  if (zone === "UTC" || !Number.isFinite(timeMs)) return 0;
  const quarter = Math.floor(timeMs / QUARTER_MS);
  const key = `${zone} ${quarter}`;
  const known = offsets.get(key);
  if (known !== undefined) return known;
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
  const at = quarter * QUARTER_MS;
  const parts = Object.fromEntries(format.formatToParts(at).map(({ type, value }) => [type, Number(value)]));
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = parts;
  const offsetMs = Date.UTC(year, month - 1, day, hour, minute, second) - at;
  if (offsets.size >= OFFSETS_MAX) offsets.clear();
  offsets.set(key, offsetMs);
  return offsetMs;
}

/** @returns a date whose UTC fields contain the zone's local time */
export function zonedDate(timeMs: number, zone: string): Date {
  return new Date(timeMs + zoneOffsetMs(timeMs, zone));
}

const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];

/** @returns "14:02" for today, "Tue 14:02" within a week, "2026-11-21 14:02" */
export function clockText(timeMs: number, nowMs: number, zone: string): string {
  const date = zonedDate(timeMs, zone);
  const [day = "", time = ""] = date.toISOString().split("T");
  const clock = time.slice(0, 5);
  if (zonedDate(nowMs, zone).toISOString().startsWith(day)) return clock;
  const isNear = Math.abs(nowMs - timeMs) < 6 * DAY_MS;
  return `${isNear ? WEEKDAYS[date.getUTCDay()] : day} ${clock}`;
}

/** @param localMs local time, as returned by Date.UTC @returns epoch ms */
export function fromZoned(localMs: number, zone: string): number {
  const guess = localMs - zoneOffsetMs(localMs, zone);
  return localMs - zoneOffsetMs(guess, zone);
}

export function isTimeZone(zone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone: zone });
    return true;
  } catch {
    return false;
  }
}
