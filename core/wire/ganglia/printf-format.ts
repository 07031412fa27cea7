/**
 * Interprets the printf format sent with a value. gmond uses this format in its XML output: a float received as
 * 0.88999998 with "%.2f" appears as 0.89. Grate applies the same rounding, so that a value is identical whether it
 * comes from a packet or a document.
 *
 * A received format is never executed. It is matched against a set of safe formats, and anything else is ignored.
 */
import { DECIMALS_SHORTEST } from "../../model/hosts/number-text.js";
import { POWERS_OF_TEN } from "./powers.js";

export interface ValueFormat {
  /** Number of decimal places in the printed text; see number-text.ts. */
  readonly decimals: number;
  /** Rounds a value to the precision with which it would be printed. The value must be finite. */
  printed(value: number): number;
}

const CONVERSION_PATTERN = /^%[-+ #0]*\d{0,3}(?:\.(\d{0,2}))?(?:hh|h|ll|l|q|L|j|z|t)?([sdiufgexEGX])$/;

/** printf's default precision. */
const PRECISION_DEFAULT = 6;
/** Maximum number of decimal places, the same as in number-text.ts. */
const DECIMALS_MAX = 20;

/** The fallback for floats without a usable format. */
export const UNFORMATTED: ValueFormat = Object.freeze({
  decimals: DECIMALS_SHORTEST,
  printed: (value: number) => value,
});

/** Parses a printf format to determine how a float or double is printed with it. */
export function parseFloatFormat(format: string): ValueFormat {
  const match = CONVERSION_PATTERN.exec(format);
  if (match === null) return UNFORMATTED;
  // "%.f" means no decimal places.
  const precision = match[1] === undefined ? PRECISION_DEFAULT : Number(match[1]);
  switch (match[2]) {
    case "f":
      if (precision > DECIMALS_MAX) return UNFORMATTED;
      return { decimals: precision, printed: (value) => roundTo(value, precision) };
    case "e":
    case "E":
      return { decimals: DECIMALS_SHORTEST, printed: (value) => Number(value.toExponential(precision)) };
    case "g":
    case "G":
      return { decimals: DECIMALS_SHORTEST, printed: (value) => Number(value.toPrecision(precision || 1)) };
    default:
      return UNFORMATTED;
  }
}

/**
 * Equivalent to Number(value.toFixed(decimals)), but almost never creates a string. Ties are rounded away from zero,
 * matching gmond's printf.
 */
export function roundTo(value: number, decimals: number): number {
  const scale = POWERS_OF_TEN[decimals] as number;
  const scaled = Math.abs(value) * scale;
  // From 2^52 upwards, the product has no fractional part.
  if (!(scaled < 2 ** 52)) return Number(value.toFixed(decimals));
  const whole = Math.floor(scaled);
  const fraction = scaled - whole;
  // The product may be off by half a unit in the last place, so a fraction very close to 0.5 cannot be rounded
  // reliably.
  if (Math.abs(fraction - 0.5) <= scaled * 2 ** -51) return Number(value.toFixed(decimals));
  const rounded = (fraction > 0.5 ? whole + 1 : whole) / scale;
  return value < 0 ? -rounded : rounded;
}
