/**
 * Reads and converts the values of a chunk. Most metrics are decimal numbers with few digits, whose bits look like
 * noise when stored as doubles. They are therefore stored as integers plus a number of decimal places, if that is
 * lossless. Other values (NaN, -0, measured doubles) are XORed with the previous value.
 */
import { type ByteReader, BytesError } from "./bytes.js";

/** The powers of ten that metrics use. All are exactly representable as doubles. */
export const POWERS_OF_TEN = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9] as const;
const DECIMALS_MAX = POWERS_OF_TEN.length - 1;
export const BITWISE = 255;

/**
 * The largest integer that can be encoded. Taking the difference and encoding the sign each double the magnitude, which
 * must stay within 2^53.
 */
const INTEGER_MAX = 2 ** 51;

/**
 * Scales values to integers, using the smallest number of decimal places that works for all of them. This is a hot path
 * that runs for each sample of a spill.
 * @param output receives the integers; must be at least as long as values
 * @returns the number of decimal places; undefined if any value does not round-trip exactly at that scale
 */
export function toIntegers(values: Float64Array, output: Float64Array): number | undefined {
  let decimals = 0;
  let power = 1;
  /** Values before this index have only been checked with fewer decimal places. */
  let recheckUntil = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    while (!isDecimal(value, power)) {
      if (++decimals > DECIMALS_MAX) return undefined;
      power = POWERS_OF_TEN[decimals] as number;
      recheckUntil = i;
    }
    output[i] = Math.round(value * power);
  }
  for (let i = 0; i < recheckUntil; i++) {
    const value = values[i] as number;
    if (!isDecimal(value, power)) return undefined;
    output[i] = Math.round(value * power);
  }
  return decimals;
}

function isDecimal(value: number, power: number): boolean {
  // Adding zero converts -0 to 0, so -0 fails the round-trip check below. Integers cannot represent -0.
  const integer = Math.round(value * power) + 0;
  // NaN and infinities exceed the limit.
  return Math.abs(integer) <= INTEGER_MAX && Object.is(integer / power, value);
}

/** Decodes `count` XOR-encoded doubles and returns their raw bytes. */
export function readXorValues(reader: ByteReader, count: number): Uint8Array {
  const bytes = new Uint8Array(count * 8);
  for (let offset = 0; offset < bytes.length; offset += 8) {
    const control = reader.byte();
    const leadingZeros = control >> 4;
    const trailingZeros = control & 15;
    if (leadingZeros + trailingZeros > 8) throw new BytesError(`invalid control byte ${control} in a value`);
    if (offset > 0) bytes.copyWithin(offset, offset - 8, offset);
    for (let i = offset + trailingZeros; i < offset + 8 - leadingZeros; i++)
      bytes[i] = (bytes[i] as number) ^ reader.byte();
  }
  return bytes;
}
