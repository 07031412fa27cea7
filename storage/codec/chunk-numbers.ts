/**
 * Reads and converts the values of a chunk. Most metrics are decimal numbers with few digits, which look like noise as
 * doubles. They are stored as integers and a number of decimals if that reproduces every bit. Other values (NaN, -0,
 * measured doubles) are compared bit by bit with the previous one.
 */
import { type ByteReader, BytesError } from "./bytes.js";

/** Powers of ten that are exact as doubles and used by metrics. */
export const POWERS = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9] as const;
const DECIMALS_MAX = POWERS.length - 1;
export const BITWISE = 255;

/** Taking the difference and encoding the sign each double the number, which must stay within 2^53. */
const WHOLE_MAX = 2 ** 51;

/**
 * Converts values to integers with the smallest number of decimals that is sufficient for each value by itself. Hot: called
 * for each sample of a spill.
 * @param into receives the integers; at least as long as values
 * @returns the number of decimals; undefined if there is none, or if a value that is exact with fewer decimals is not with
 *   these
 */
export function toWhole(values: Float64Array, into: Float64Array): number | undefined {
  let decimals = 0;
  let power = 1;
  /** Values before this index were tried with fewer decimals only. */
  let triedFrom = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    while (!isDecimal(value, power)) {
      if (++decimals > DECIMALS_MAX) return undefined;
      power = POWERS[decimals] as number;
      triedFrom = i;
    }
    into[i] = Math.round(value * power);
  }
  for (let i = 0; i < triedFrom; i++) {
    const value = values[i] as number;
    if (!isDecimal(value, power)) return undefined;
    into[i] = Math.round(value * power);
  }
  return decimals;
}

function isDecimal(value: number, power: number): boolean {
  // Adding zero converts -0 to 0, which then differs from the value, because integers have no -0.
  const whole = Math.round(value * power) + 0;
  // NaN and infinities exceed the limit.
  return Math.abs(whole) <= WHOLE_MAX && Object.is(whole / power, value);
}

/** Reads the bytes of values, each XORed with the previous one. */
export function readDifferences(reader: ByteReader, count: number): Uint8Array {
  const bytes = new Uint8Array(count * 8);
  for (let at = 0; at < bytes.length; at += 8) {
    const control = reader.byte();
    const above = control >> 4;
    const below = control & 15;
    if (above + below > 8) throw new BytesError(`control byte ${control} of a value is not known`);
    if (at > 0) bytes.copyWithin(at, at - 8, at);
    for (let i = at + below; i < at + 8 - above; i++) bytes[i] = (bytes[i] as number) ^ reader.byte();
  }
  return bytes;
}
