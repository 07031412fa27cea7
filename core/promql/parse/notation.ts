/** Formats names, strings and durations so that they parse back to the same values. */
import { quoteString, UNITS_MS } from "./literals.js";

/** Reserved words, which must be quoted when used as metric names. */
export const RESERVED_WORDS: ReadonlySet<string> = new Set(
  "and or unless atan2 bool on ignoring group_left group_right by without offset inf nan".split(" "),
);

/** Returns whether a metric name can be written without quotes. */
export function isPlainName(name: string): boolean {
  return /^:*[A-Za-z_][\w:]*$/.test(name) && !RESERVED_WORDS.has(name.toLowerCase());
}

/** Formats a metric name as a selector, such as load_one or {"CPU Temp"}. */
export function formatMetricName(name: string): string {
  return isPlainName(name) ? name : `{${quoteString(name)}}`;
}

/** Formats a label name, with quotes if it needs them. */
export function formatLabelName(name: string): string {
  return /^[A-Za-z_]\w*$/.test(name) ? name : quoteString(name);
}

/** The units used for formatting. Years and weeks are accepted as input, but never output. */
const UNITS = Object.entries(UNITS_MS).filter(([, unitMs]) => unitMs <= UNITS_MS.d);

/**
 * Formats a duration: 90 minutes becomes 1h30m.
 * @param durationMs must be an integer
 */
export function formatPromDuration(durationMs: number): string {
  if (durationMs === 0) return "0s";
  let remainingMs = Math.abs(durationMs);
  let text = durationMs < 0 ? "-" : "";
  for (const [unit, unitMs] of UNITS) {
    const count = Math.floor(remainingMs / unitMs);
    remainingMs -= count * unitMs;
    if (count > 0) text += `${count}${unit}`;
  }
  return text;
}
