/** Computes differences between counters, which are passed as strings and may have 64 bits or more. */

/** Maximum number of digits in a counter, including leading zeros. Longer counters are invalid. */
const DIGITS_MAX = 30;

/** Maximum number of digits for which a double can represent every difference exactly. */
const SAFE_DIGITS = 15;

interface Counter {
  readonly isNegative: boolean;
  /** The counter's digits, without leading zeros. */
  readonly digits: string;
}

/**
 * Returns the exact difference a - b, converted to a double digit by digit, as in RRD files.
 * @returns NaN if exactly one counter is negative, or if either counter has no digits or too many digits
 */
export function subtractCounters(a: string, b: string): number {
  const first = readCounter(a);
  const second = readCounter(b);
  if (first === undefined || second === undefined || first.isNegative !== second.isNegative) return Number.NaN;
  const sign = first.isNegative ? -1 : 1;
  if (first.digits.length <= SAFE_DIGITS && second.digits.length <= SAFE_DIGITS) {
    return sign * (Number(first.digits) - Number(second.digits));
  }
  const difference = BigInt(first.digits) - BigInt(second.digits);
  let value = 0;
  for (const digit of String(difference < 0n ? -difference : difference)) value = value * 10 + Number(digit);
  // The order of operations matters: the difference between two equal negative counters must be -0.
  return sign * (difference < 0n ? -value : value);
}

/**
 * Parses the first run of digits in the string. Anything before it is skipped, because the last reading may be an
 * arbitrary string: readings after a gap are stored without validation.
 */
function readCounter(text: string): Counter | undefined {
  const [, before = "", digits = ""] = /^(\D*)(\d*)/.exec(text) ?? [];
  if (digits === "" || digits.length > DIGITS_MAX) return undefined;
  return { isNegative: before.includes("-"), digits: digits.replace(/^0+(?=.)/, "") };
}
