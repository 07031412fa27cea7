/**
 * Encodes the timestamps of a chunk using delta-of-delta encoding. Samples are usually evenly spaced, so most of the
 * encoded values are zero. A zero takes one byte and compresses well.
 */
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";
import { bytesToFloats, floatsToBytes } from "./floats.js";

/**
 * Time units in milliseconds, indexed by unit code. Code 0 means that the times are stored as doubles instead of
 * integers.
 */
export const UNITS_MS = [0, 1, 1_000] as const;
export const RAW = 0;

/**
 * The largest integer that can be encoded. Taking the first difference, taking the second difference and encoding the
 * sign can each double the magnitude, and the result must stay within 2^53.
 */
const INTEGER_MAX = 2 ** 50;

/** Writes a unit code, then the times as second differences, or as doubles if they have no integer unit. */
export function writeTimes(writer: ByteWriter, timesMs: Float64Array): void {
  const code = chooseUnitCode(timesMs);
  writer.byte(code);
  if (code === RAW) {
    writer.raw(floatsToBytes(timesMs));
    return;
  }
  const unitMs = UNITS_MS[code] as number;
  let previous = 0;
  let step = 0;
  for (let i = 0; i < timesMs.length; i++) {
    const time = (timesMs[i] as number) / unitMs;
    writer.signed(time - previous - step);
    // The first number is a time, not an interval.
    step = i === 0 ? 0 : time - previous;
    previous = time;
  }
}

/**
 * Reads `count` times that were written by writeTimes.
 * @throws BytesError
 */
export function readTimes(reader: ByteReader, count: number): Float64Array {
  const code = reader.byte();
  if (code === RAW) return bytesToFloats(reader.raw(count * 8));
  const unitMs = UNITS_MS[code];
  if (unitMs === undefined) throw new BytesError(`unknown time unit ${code}`);
  const timesMs = new Float64Array(count);
  let previous = 0;
  let step = 0;
  for (let i = 0; i < count; i++) {
    const time = previous + step + reader.signed();
    step = i === 0 ? 0 : time - previous;
    previous = time;
    timesMs[i] = time * unitMs;
  }
  return timesMs;
}

/** Returns the code of the largest unit that divides all the times, or RAW if there is none. */
export function chooseUnitCode(timesMs: Float64Array): number {
  let code = 2;
  for (let i = 0; i < timesMs.length; i++) {
    const timeMs = timesMs[i] as number;
    if (Math.abs(timeMs) > INTEGER_MAX) return RAW;
    // An integer cannot represent -0, so the sign would be lost.
    if (timeMs === 0 && Object.is(timeMs, -0)) return RAW;
    // isMultiple uses multiplication, which is many times faster than the remainder operator.
    while (code > RAW && !isMultiple(timeMs, UNITS_MS[code] as number)) code--;
  }
  return code;
}

function isMultiple(timeMs: number, unitMs: number): boolean {
  return Math.floor(timeMs / unitMs) * unitMs === timeMs;
}
