/**
 * Parses time arguments: a Unix time, "now", "start" or "end", with optional offsets ("end-1d", "now-2h+30min", "-1w").
 * at(1) expressions such as "noon yesterday" are rejected.
 */
import { RrdError } from "../rrd-error.js";

/**
 * Threshold above which a number is treated as a Unix time (ten 365-day years). Smaller numbers would be hours or dates
 * in at(1) syntax.
 */
export const EPOCH_MIN_S = 315_360_000;

const DATE_ADDERS: Readonly<Record<string, (date: Date, count: number) => void>> = {
  s: (date, count) => date.setTime(date.getTime() + count * 1_000),
  min: (date, count) => date.setTime(date.getTime() + count * 60_000),
  h: (date, count) => date.setTime(date.getTime() + count * 3_600_000),
  // The remaining units use the calendar of the local time zone, where a day may have 23 hours.
  d: (date, count) => date.setDate(date.getDate() + count),
  w: (date, count) => date.setDate(date.getDate() + 7 * count),
  mon: (date, count) => date.setMonth(date.getMonth() + count),
  y: (date, count) => date.setFullYear(date.getFullYear() + count),
};

const UNITS: readonly (readonly [RegExp, keyof typeof DATE_ADDERS])[] = [
  [/^(|s|sec|secs|second|seconds)$/, "s"],
  [/^(min|mins|minute|minutes)$/, "min"],
  [/^(h|hr|hrs|hour|hours)$/, "h"],
  [/^(d|day|days)$/, "d"],
  [/^(w|wk|wks|week|weeks)$/, "w"],
  [/^(mon|mons|month|months)$/, "mon"],
  [/^(y|yr|yrs|year|years)$/, "y"],
];

export interface Anchors {
  readonly nowS: number;
  /** The times that "start" and "end" refer to, if known. */
  readonly start?: number;
  readonly end?: number;
}

/**
 * Parses a time expression and returns the Unix time in seconds.
 * @throws RrdError
 */
export function parseTimeExpression(text: string, anchors: Anchors): number {
  const match = /^\s*(\d+|now|n|start|s|end|e|epoch)?((?:\s*[+-]\s*\d+\s*[a-z]*)*)\s*$/.exec(text);
  if (match === null || text.trim() === "") throw new RrdError(`unparsable time: ${text}`);
  if (/^(start|s|end|e)$/.test(text.trim())) throw new RrdError("'start' or 'end' MUST be followed by +|- offset");
  const base = resolveAnchor(match[1] ?? "now", anchors);
  if (base === undefined) throw new RrdError(`unparsable time: ${text}`);
  const date = new Date(base * 1_000);
  for (const [, sign, count, unit] of (match[2] as string).matchAll(/([+-])\s*(\d+)\s*([a-z]*)/g)) {
    const name = UNITS.find(([pattern]) => pattern.test(unit as string))?.[1];
    if (name === undefined) throw new RrdError(`unparsable time: ${text}`);
    DATE_ADDERS[name]?.(date, Number(count) * (sign === "-" ? -1 : 1));
  }
  const timeS = Math.floor(date.getTime() / 1_000);
  if (Number.isNaN(timeS)) throw new RrdError(`unparsable time: ${text}`);
  return timeS;
}

/** Whether the time expression is relative to the command's start or end time. */
export function isRelativeTo(text: string, anchor: "start" | "end"): boolean {
  return (anchor === "start" ? /^\s*(start|s)\b/ : /^\s*(end|e)\b/).test(text);
}

function resolveAnchor(word: string, { nowS, start, end }: Anchors): number | undefined {
  if (word === "now" || word === "n") return nowS;
  if (word === "start" || word === "s") return start;
  if (word === "end" || word === "e") return end;
  if (word === "epoch") return 0;
  const number = Number(word);
  if (number > EPOCH_MIN_S) return number;
  throw new RrdError(
    `${word} is not a valid time: expected seconds since 1970 above ${EPOCH_MIN_S}, or now, start or end with a span such as now-1h`,
  );
}
