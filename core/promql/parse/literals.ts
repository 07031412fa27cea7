/** PromQL's notation of numbers, durations and strings. */
import { DAY_MS, HOUR_MS } from "../../model/util/duration.js";
import { QueryError } from "../error.js";

export const UNITS_MS = {
  y: 365 * DAY_MS,
  w: 7 * DAY_MS,
  d: DAY_MS,
  h: HOUR_MS,
  m: 60_000,
  s: 1_000,
  ms: 1,
};
const DURATION = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;

/** @returns ms; undefined if the text is not a duration such as 1h30m */
export function parsePromDuration(text: string): number | undefined {
  const parts = text === "" ? null : DURATION.exec(text);
  if (parts === null) return undefined;
  return Object.values(UNITS_MS).reduce((sumMs, unitMs, i) => sumMs + Number(parts[i + 1] ?? 0) * unitMs, 0);
}

/** Parses a duration; a plain number means seconds. @returns undefined for any other text */
export function durationMs(text: string): number | undefined {
  const seconds = parseNumber(text);
  return seconds === undefined || !Number.isFinite(seconds) ? undefined : Math.round(seconds * 1_000);
}

/** Parses 12.5, 1e3, 0x1F, 1_000, Inf, NaN, or a duration in seconds. @returns undefined for any other text */
export function parseNumber(text: string): number | undefined {
  const sign = text.startsWith("-") ? -1 : 1;
  const digits = text.replace(/^[-+]/, "").replaceAll("_", "").toLowerCase();
  if (digits === "inf" || digits === "infinity") return sign * Number.POSITIVE_INFINITY;
  if (digits === "nan") return Number.NaN;
  const durationMs = parsePromDuration(digits);
  if (durationMs !== undefined) return (sign * durationMs) / 1_000;
  // Octal as in Go: 010 is 8.
  const number = /^0\d+$/.test(digits) && !/[89]/.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  return digits === "" || Number.isNaN(number) ? undefined : sign * number;
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
  "'": "'",
  '"': '"',
};

const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-7]{3})|([\s\S]?))/g;

/**
 * @param literal with its quotes
 * @throws QueryError
 */
export function parseString(literal: string, offset: number): string {
  const inside = literal.slice(1, -1);
  if (literal.startsWith("`")) return inside;
  return inside.replace(ESCAPE, (all, hex, short, long, octal, single) => {
    const code = hex ?? short ?? long;
    if (code !== undefined && Number.parseInt(code, 16) <= 0x10ffff) {
      return String.fromCodePoint(Number.parseInt(code, 16));
    }
    if (octal !== undefined) return String.fromCodePoint(Number.parseInt(octal, 8));
    const text = ESCAPES[single ?? ""];
    if (text === undefined) {
      const message = `unknown escape ${all} in a string; write a backslash as \\\\, or put the text in backticks`;
      throw new QueryError("syntax", message, offset);
    }
    return text;
  });
}

/** Inverse of parseString. */
export function quoted(text: string): string {
  return JSON.stringify(text).replaceAll("\x7f", "\\x7f");
}
