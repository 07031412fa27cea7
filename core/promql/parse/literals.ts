/** PromQL's notation for numbers, durations and strings. */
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
const DURATION_PATTERN = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;

/** Parses a duration such as 1h30m into milliseconds. Returns undefined if the string is not a duration. */
export function parsePromDuration(text: string): number | undefined {
  const parts = text === "" ? null : DURATION_PATTERN.exec(text);
  if (parts === null) return undefined;
  return Object.values(UNITS_MS).reduce((sumMs, unitMs, i) => sumMs + Number(parts[i + 1] ?? 0) * unitMs, 0);
}

/**
 * Parses a duration into milliseconds, treating a plain number as seconds.
 * @returns undefined if the string is neither a duration nor a number
 */
export function parseDurationOrSeconds(text: string): number | undefined {
  const seconds = parseNumber(text);
  return seconds === undefined || !Number.isFinite(seconds) ? undefined : Math.round(seconds * 1_000);
}

/**
 * Parses a number such as 12.5, 1e3, 0x1F, 1_000, Inf or NaN. A duration is converted to seconds.
 * @returns undefined if the string is not a valid number
 */
export function parseNumber(text: string): number | undefined {
  const sign = text.startsWith("-") ? -1 : 1;
  const digits = text.replace(/^[-+]/, "").replaceAll("_", "").toLowerCase();
  if (digits === "inf" || digits === "infinity") return sign * Number.POSITIVE_INFINITY;
  if (digits === "nan") return Number.NaN;
  const valueMs = parsePromDuration(digits);
  if (valueMs !== undefined) return (sign * valueMs) / 1_000;
  // As in Go, a leading zero means octal: 010 is 8.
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

const ESCAPE_PATTERN = /\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-7]{3})|([\s\S]?))/g;

/**
 * Parses a string literal and resolves its escape sequences.
 * @param literal the literal, including its quotes
 * @throws QueryError
 */
export function parseString(literal: string, offset: number): string {
  const inside = literal.slice(1, -1);
  if (literal.startsWith("`")) return inside;
  return inside.replace(ESCAPE_PATTERN, (all, hex, short, long, octal, single) => {
    const code = hex ?? short ?? long;
    if (code !== undefined && Number.parseInt(code, 16) <= 0x10ffff) {
      return String.fromCodePoint(Number.parseInt(code, 16));
    }
    if (octal !== undefined) return String.fromCodePoint(Number.parseInt(octal, 8));
    const text = ESCAPES[single ?? ""];
    if (text === undefined) {
      const message = `unknown escape ${all} in a string; write a backslash as \\\\, or put the string in backticks`;
      throw new QueryError("syntax", message, offset);
    }
    return text;
  });
}

/** Formats a string as a PromQL literal. This is the inverse of parseString. */
export function quoteString(text: string): string {
  return JSON.stringify(text).replaceAll("\x7f", "\\x7f");
}
