/**
 * Converts strings to doubles the way rrdtool does. The result is not always correctly rounded: digits are accumulated
 * in a double from left to right, then scaled by powers of ten computed by repeated squaring. For one in four decimals
 * with 3, 5 or 6 places, the result is one ULP away from the nearest double. Existing RRD files contain these inexact
 * values.
 */
import { RrdError } from "../rrd-error.js";

const EXPONENT_MIN = -1021;
const EXPONENT_MAX = 1024;
/** Once an exponent exceeds this value, its remaining digits are ignored, because it is out of range anyway. */
const EXPONENT_PARSE_LIMIT = 100_000;

interface ParsedPrefix {
  readonly value: number;
  /** Position after the number. */
  readonly end: number;
}

/** Parses the number at the start of a string. Returns undefined if there is no number or it is out of range. */
function parsePrefix(text: string): ParsedPrefix | undefined {
  let i = 0;
  while (isSpace(text.charCodeAt(i))) i++;
  const sign = text[i];
  if (sign === "-" || sign === "+") i++;
  let mantissa = 0;
  let digits = 0;
  let exponent = 0;
  for (; isDigit(text.charCodeAt(i)); i++, digits++) mantissa = mantissa * 10 + (text.charCodeAt(i) - 48);
  if (text[i] === ".") {
    i++;
    for (; isDigit(text.charCodeAt(i)); i++, digits++, exponent--) mantissa = mantissa * 10 + (text.charCodeAt(i) - 48);
  }
  if (digits === 0) return undefined;
  if (sign === "-") mantissa = -mantissa;
  if (text[i] === "e" || text[i] === "E") {
    i++;
    const isNegative = text[i] === "-";
    if (isNegative || text[i] === "+") i++;
    let explicitExponent = 0;
    for (; isDigit(text.charCodeAt(i)); i++) {
      if (explicitExponent < EXPONENT_PARSE_LIMIT) explicitExponent = explicitExponent * 10 + (text.charCodeAt(i) - 48);
    }
    exponent += isNegative ? -explicitExponent : explicitExponent;
  }
  if (exponent < EXPONENT_MIN || exponent > EXPONENT_MAX) return undefined;
  return { value: scaleByTen(mantissa, exponent), end: i };
}

/** Returns mantissa * 10^exponent, rounded as in RRD files: one operation for each set bit of the exponent. */
export function scaleByTen(mantissa: number, exponent: number): number {
  let value = mantissa;
  let power = 10;
  for (let bits = Math.abs(exponent); bits > 0; bits >>= 1) {
    if (bits & 1) value = exponent < 0 ? value / power : value * power;
    power *= power;
  }
  return value;
}

/**
 * Parses a number the way rrdtool does. The whole string must be a number, except that anything may follow "nan" or
 * "inf" (case-insensitive).
 * @param errorPrefix prefix of the error message
 * @throws RrdError
 */
export function parseNumber(text: string, errorPrefix: string): number {
  const parsed = parsePrefix(text);
  if (parsed !== undefined) {
    if (parsed.end === text.length) return parsed.value;
    const tail = text.slice(parsed.end);
    throw new RrdError(
      `${errorPrefix} - Converted '${text}' to ${formatSixDecimals(parsed.value)}, but cannot convert '${tail}'`,
    );
  }
  const special = /^(-?)(nan|inf)/i.exec(text);
  if (special === null) throw new RrdError(`${errorPrefix} - Cannot convert '${text}' to float`);
  if (special[2]?.toLowerCase() === "nan") return Number.NaN;
  return special[1] === "-" ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

/** Formats like C's %f, even above 1e21, where toFixed would return an exponent. */
function formatSixDecimals(value: number): string {
  if (Number.isNaN(value)) return "-nan";
  if (!Number.isFinite(value)) return value < 0 ? "-inf" : "inf";
  if (Object.is(value, -0)) return "-0.000000";
  return Math.abs(value) < 1e21 ? value.toFixed(6) : `${BigInt(value)}.000000`;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/** Returns whether the character is a space, a tab or a line break. */
function isSpace(code: number): boolean {
  return code === 32 || (code >= 9 && code <= 13);
}
