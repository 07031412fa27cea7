/**
 * Interprets the printf format sent with a value. gmond prints values with it, so it determines what all others see: a
 * float of 0.89 that was received as 0.88999998 with "%.2f" is 0.89 in every document. Grate does the same, so that a value
 * is identical in packets and documents.
 *
 * A received format is never executed. It is compared with harmless formats; anything else is ignored.
 */
import { DECIMALS_SHORTEST } from "../../model/hosts/number-text.js";
import { POWERS_OF_TEN } from "./powers.js";

export interface ValueFormat {
  /** Number of decimals of the printed text, see number-text. */
  readonly decimals: number;
  /** Returns the number that the printed text represents. Only for finite numbers. */
  printed(value: number): number;
}

const CONVERSION = /^%[-+ #0]*\d{0,3}(?:\.(\d{0,2}))?(?:hh|h|ll|l|q|L|j|z|t)?([sdiufgexEGX])$/;

/** printf's default precision. */
const PRECISION_DEFAULT = 6;
/** The limit of decimals in number-text. */
const DECIMALS_MAX = 20;

/** For floats without a usable format. */
export const UNFORMATTED: ValueFormat = Object.freeze({
  decimals: DECIMALS_SHORTEST,
  printed: (value: number) => value,
});

/** @returns how a float or double with this format is printed */
export function floatFormat(format: string): ValueFormat {
  const match = CONVERSION.exec(format);
  if (match === null) return UNFORMATTED;
  // "%.f" means no decimals.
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
 * Equivalent to Number(value.toFixed(decimals)), but nearly always without creating a string. Halves are rounded away from
 * zero, as by gmond's printf.
 */
export function roundTo(value: number, decimals: number): number {
  const scale = POWERS_OF_TEN[decimals] as number;
  const scaled = Math.abs(value) * scale;
  // From 2^52, the product has no fraction.
  if (!(scaled < 2 ** 52)) return Number(value.toFixed(decimals));
  const whole = Math.floor(scaled);
  const rest = scaled - whole;
  // The product may be inexact by half a unit in the last place, so a fraction too close to a half is not reliable.
  if (Math.abs(rest - 0.5) <= scaled * 2 ** -51) return Number(value.toFixed(decimals));
  const rounded = (rest > 0.5 ? whole + 1 : whole) / scale;
  return value < 0 ? -rounded : rounded;
}
