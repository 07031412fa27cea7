/**
 * Numbers in Ganglia's notation. gmond formats values with formats such as "%.2f", so "0.50" and "0.5" are the same number. To
 * return exactly the received text, the number of decimals is stored with each value.
 */

/** Stands for a number that is not in simple decimal notation: it is written as short as possible. */
export const DECIMALS_SHORTEST = 255;

/** toFixed supports at most 100; gmond uses at most a dozen. */
const DECIMALS_MAX = 20;

const PLAIN = /^-?(?:0|[1-9]\d*)(?:\.(\d+))?$/;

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

/** @returns the number of decimals, or DECIMALS_SHORTEST if toFixed would not return the same text */
export function decimalsOf(text: string): number {
  const match = PLAIN.exec(text);
  if (match === null) return DECIMALS_SHORTEST;
  const decimals = match[1]?.length ?? 0;
  return decimals <= DECIMALS_MAX ? decimals : DECIMALS_SHORTEST;
}

/** @returns a finite number with this many decimals */
export function formatNumber(value: number, decimals: number): string {
  // From 1e21, toFixed itself uses exponents.
  if (decimals === DECIMALS_SHORTEST || Math.abs(value) >= 1e21) return String(value);
  return value.toFixed(decimals);
}
