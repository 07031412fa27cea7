/**
 * Converts a numeric reading as if it had been passed as its shortest decimal string, so that files contain the same
 * bytes whether they are updated with strings or with numbers.
 */
import { parseNumber, scaleByTen } from "./number-text.js";

/** Upper bound on the mantissa. With more digits, several decimals may map to the same double. */
const MANTISSA_MAX = 1e15;
const PLACES_MAX = 15;
const POWERS = Float64Array.from({ length: PLACES_MAX + 1 }, (_, places) => 10 ** places);

/**
 * Returns the same as parseNumber(String(value)). This is on the hot path, so it creates a string only for values with
 * 16 or more digits.
 */
export function toReading(value: number): number {
  const magnitude = Math.abs(value);
  for (let places = 0; places <= PLACES_MAX; places++) {
    const power = POWERS[places] as number;
    const scaled = magnitude * power;
    if (!(scaled < MANTISSA_MAX)) break;
    const mantissa = Math.round(scaled);
    // Dividing two exact numbers rounds to the nearest double, so a match means that this decimal is the value's string
    // representation.
    if (mantissa / power !== magnitude) continue;
    // With at most one division, scaleByTen would return exactly this value.
    if ((places & (places - 1)) === 0) return value;
    return scaleByTen(value < 0 ? -mantissa : mantissa, -places);
  }
  return Number.isFinite(value) ? parseNumber(String(value), "") : value;
}
