/**
 * Numbers in Ganglia's notation. gmond prints values with formats such as "%.2f", so "0.50" and "0.5" are the same
 * number. The number of decimal places is stored with each value so that the received text can be reproduced exactly.
 */

/** Marks a number that is not in plain decimal notation; it is written in its shortest form. */
export const DECIMALS_SHORTEST = 255;

/** Maximum number of decimal places. toFixed supports up to 100, and gmond uses at most a dozen. */
const DECIMALS_MAX = 20;

const PLAIN_DECIMAL_PATTERN = /^-?(?:0|[1-9]\d*)(?:\.(\d+))?$/;

/**
 * Parses a decimal number. "nan", "inf", "" and hexadecimal numbers are invalid.
 * @returns NaN if the text is not a finite number
 */
export function parseNumber(text: string): number {
  const trimmed = text.trim();
  if (!/^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/.test(trimmed)) return Number.NaN;
  const value = Number(trimmed);
  return Number.isFinite(value) ? value : Number.NaN;
}

/** Counts the decimal places in a number. Returns DECIMALS_SHORTEST if toFixed would not reproduce the text. */
export function countDecimals(text: string): number {
  const match = PLAIN_DECIMAL_PATTERN.exec(text);
  if (match === null) return DECIMALS_SHORTEST;
  const decimals = match[1]?.length ?? 0;
  return decimals <= DECIMALS_MAX ? decimals : DECIMALS_SHORTEST;
}

/** Formats a finite number with the given number of decimal places. */
export function formatNumber(value: number, decimals: number): string {
  // From 1e21 upwards, toFixed itself uses exponents.
  if (decimals === DECIMALS_SHORTEST || Math.abs(value) >= 1e21) return String(value);
  return value.toFixed(decimals);
}
