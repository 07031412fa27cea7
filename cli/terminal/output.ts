/** Output settings for terminal commands. */
import { formatLocalTime } from "../../core/chart/time-zone.js";
import { formatDuration } from "../../core/model/util/duration.js";

export interface OutputOptions {
  readonly json: boolean;
  readonly header: boolean;
  readonly color: boolean;
  /** Line width in terminal cells. */
  readonly width: number;
}

/** Formats the time since `thenMs`, such as "3s" or "2h 5m". Returns "never" for a time of 0. */
export function formatAge(nowMs: number, thenMs: number): string {
  if (thenMs === 0) return "never";
  // Round to whole seconds, and clamp to zero because a peer's clock may be slightly ahead.
  return formatDuration(Math.max(0, Math.round((nowMs - thenMs) / 1_000) * 1_000)).replace(/^0ms$/, "0s");
}

/** Formats a time of day in this machine's time zone, with the day unless it is today: "08:12" or "Fri 23:40". */
export function formatClockTime(timeMs: number, nowMs: number): string {
  return formatLocalTime(timeMs, nowMs, Intl.DateTimeFormat().resolvedOptions().timeZone);
}

/** Formats a time as ISO 8601 in UTC, to the second. Returns "" for a time of 0. */
export function formatTime(timeMs: number): string {
  return timeMs === 0 ? "" : new Date(timeMs).toISOString().replace(/\.\d+Z$/, "Z");
}

/** Makes timestamps readable in JSON output: `timeMs: 1000` becomes `time: "1970-01-01T00:00:01Z"`, at any depth. */
export function withTimes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withTimes);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) =>
      name.endsWith("Ms") && typeof field === "number"
        ? [name.slice(0, -"Ms".length), formatTime(field)]
        : [name, withTimes(field)],
    ),
  );
}

/** Formats a number with a singular or plural noun: "1 source", "2 sources". */
export function pluralize(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

/** The members of smaller groups can be counted at a glance. */
const COUNTED_GROUP_SIZE_MIN = 5;

/** Formats a suffix for a folded list, such as " (120 hosts)". Returns "" for a short list. */
export function formatGroupSize(size: number, noun: string): string {
  return size < COUNTED_GROUP_SIZE_MIN ? "" : ` (${pluralize(size, noun)})`;
}
