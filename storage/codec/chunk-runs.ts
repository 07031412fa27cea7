/**
 * Encodes numbers in chunk format 2 (../sqlite/SCHEMA.md): runs of equal values at regular times. They are decoded into
 * runs instead of samples, so that callers can summarize a whole run at once. The data is not deflated, because
 * inflating would take longer than the rest of a read.
 */
import { findFirstIndex } from "../../core/base/first-index.js";
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";
import { BITWISE, POWERS_OF_TEN, readXorValues, toIntegers } from "./chunk-numbers.js";
import { chooseUnitCode, RAW, UNITS_MS } from "./chunk-times.js";
import { bytesToFloats, floatsToBytes } from "./floats.js";
import { readPaced, writePaced } from "./paced-times.js";
import {
  chooseOrder,
  Exceptions,
  type Order,
  readExceptions,
  readLevels,
  writeExceptions,
  writeIntegers,
} from "./packed-integers.js";

/**
 * Maximum number of samples in a part. A run's encoded size does not depend on its length, so without a limit a corrupt
 * count could exhaust memory. Valid chunks have at most a quarter of this number.
 */
export const PART_SAMPLES_MAX = 2 ** 16;

/** Flag that is added to the unit code if times are almost evenly spaced. */
const PACED = 2;

/** Flag that is added to the number of decimals if each value is predicted from the previous two. */
const SECOND_ORDER = 64;

/** Shared buffer for the integers to be written. It grows as needed. */
let integers = new Float64Array(1_024);

/**
 * Writes one part of a numeric chunk: the sample count, the times and the values.
 * @param timesMs at most PART_SAMPLES_MAX times
 * @param values one value for each time
 */
export function writeRunsPart(writer: ByteWriter, timesMs: Float64Array, values: Float64Array): void {
  const count = timesMs.length;
  writer.varint(count);
  if (count === 0) return;
  if (count > integers.length) integers = new Float64Array(PART_SAMPLES_MAX);
  writeTimes(writer, timesMs);
  const decimals = toIntegers(values, integers);
  if (decimals === undefined) {
    writer.byte(BITWISE);
    writeBitwise(writer, values);
    return;
  }
  const order = chooseOrder(integers, count);
  writer.byte(order === 2 ? decimals + SECOND_ORDER : decimals);
  writeIntegers(writer, integers, count, order);
}

function writeTimes(writer: ByteWriter, timesMs: Float64Array): void {
  const code = chooseUnitCode(timesMs);
  if (code === RAW) {
    writer.byte(code);
    writer.raw(floatsToBytes(timesMs));
    return;
  }
  const unitMs = UNITS_MS[code] as number;
  for (let i = 0; i < timesMs.length; i++) integers[i] = (timesMs[i] as number) / unitMs;
  if (writePaced(writer, code + PACED, integers, timesMs.length)) return;
  writer.byte(code);
  writeIntegers(writer, integers, timesMs.length, 2);
}

const scratch = new Exceptions();

/**
 * Writes the lengths of the runs of identical values, followed by each run's eight-byte value XORed with that of the
 * previous run.
 */
function writeBitwise(writer: ByteWriter, values: Float64Array): void {
  const bytes = floatsToBytes(values);
  scratch.clear();
  let run = 0;
  const runOffsets: number[] = [0];
  for (let offset = 8; offset < bytes.length; offset += 8) {
    if (bytes.compare(bytes, offset - 8, offset, offset, offset + 8) === 0) {
      run++;
      continue;
    }
    scratch.push(run, 0);
    runOffsets.push(offset);
    run = 0;
  }
  writeExceptions(writer, scratch, false);
  for (const offset of runOffsets) writeXorValue(writer, bytes, offset);
}

/**
 * Writes a value XORed with the previous value. The first byte holds the number of leading (high nibble) and trailing
 * (low nibble) zero bytes. The bytes in between follow, least significant byte first.
 */
function writeXorValue(writer: ByteWriter, bytes: Uint8Array, offset: number): void {
  const getXorByte = (i: number) =>
    (bytes[offset + i] as number) ^ (offset === 0 ? 0 : (bytes[offset + i - 8] as number));
  let leadingZeros = 0;
  while (leadingZeros < 8 && getXorByte(7 - leadingZeros) === 0) leadingZeros++;
  let trailingZeros = 0;
  while (trailingZeros < 8 - leadingZeros && getXorByte(trailingZeros) === 0) trailingZeros++;
  writer.byte((leadingZeros << 4) | trailingZeros);
  for (let i = trailingZeros; i < 8 - leadingZeros; i++) writer.byte(getXorByte(i));
}

/** The samples of a part. The arrays are reused, and may be longer than needed. */
export class Runs {
  /** Number of samples. */
  count = 0;
  /** If times are evenly spaced, sample i is at startMs + i * stepMs. Otherwise, the times are in timesMs. */
  evenlySpaced = true;
  startMs = 0;
  stepMs = 0;
  timesMs = new Float64Array(0);
  /** Number of runs of equal values. Run r ends before sample ends[r]. */
  runCount = 0;
  ends = new Int32Array(256);
  values = new Float64Array(256);

  timeAt(i: number): number {
    return this.evenlySpaced ? this.startMs + i * this.stepMs : (this.timesMs[i] as number);
  }

  /** Returns the index of the first sample at or after the given time, or the number of samples if there is none. */
  findFirstAtOrAfter(timeMs: number): number {
    const { count, startMs, stepMs } = this;
    if (this.evenlySpaced && stepMs > 0)
      return Math.max(0, Math.min(Math.ceil((timeMs - startMs) / stepMs), count)) | 0;
    if (count === 0 || this.timeAt(0) >= timeMs) return 0;
    return this.timeAt(count - 1) < timeMs ? count : findFirstIndex(0, count, (i) => this.timeAt(i) >= timeMs);
  }

  reserveRuns(count: number): void {
    if (count <= this.ends.length) return;
    this.ends = new Int32Array(2 * count);
    this.values = new Float64Array(2 * count);
  }

  reserveTimes(count: number): void {
    if (count > this.timesMs.length) this.timesMs = new Float64Array(2 * count);
  }
}

/**
 * Decodes one part of a numeric chunk into `runs`.
 * @param untilMs samples from this time on are omitted
 * @returns false if any were omitted, in which case the rest of the blob cannot be read
 * @throws BytesError
 */
export function readRunsPart(reader: ByteReader, runs: Runs, untilMs: number): boolean {
  const count = reader.varint();
  if (count > PART_SAMPLES_MAX) throw new BytesError(`found ${count} samples, expected at most ${PART_SAMPLES_MAX}`);
  runs.count = count;
  runs.runCount = 0;
  runs.evenlySpaced = true;
  if (count === 0) return true;
  readTimes(reader, count, runs);
  runs.count = runs.findFirstAtOrAfter(untilMs);
  const head = reader.byte();
  if (head === BITWISE) readBitwise(reader, count, runs);
  else readValues(reader, head, count, runs);
  return runs.count === count;
}

function readTimes(reader: ByteReader, count: number, runs: Runs): void {
  const code = reader.byte();
  if (code === RAW) {
    runs.evenlySpaced = false;
    runs.reserveTimes(count);
    runs.timesMs.set(bytesToFloats(reader.raw(count * 8)));
    return;
  }
  const unitMs = UNITS_MS[code > PACED ? code - PACED : code];
  if (unitMs === undefined) throw new BytesError(`unknown time unit ${code}`);
  if (code > PACED) {
    runs.evenlySpaced = false;
    runs.reserveTimes(count);
    readPaced(reader, count, unitMs, runs.timesMs);
    return;
  }
  let time = reader.signed();
  let step = reader.signed();
  readExceptions(reader, count - 1, scratch);
  runs.startMs = time * unitMs;
  runs.stepMs = step * unitMs;
  runs.evenlySpaced = scratch.count === 0;
  if (runs.evenlySpaced) return;
  runs.reserveTimes(count);
  const { timesMs } = runs;
  timesMs[0] = runs.startMs;
  let i = 1;
  for (let s = 0; s < scratch.count; s++) {
    for (const end = i + (scratch.runs[s] as number); i < end; i++) {
      time += step;
      timesMs[i] = time * unitMs;
    }
    step += scratch.residuals[s] as number;
    time += step;
    timesMs[i++] = time * unitMs;
  }
  for (; i < count; i++) {
    time += step;
    timesMs[i] = time * unitMs;
  }
}

function readValues(reader: ByteReader, head: number, count: number, runs: Runs): void {
  const order: Order = head >= SECOND_ORDER ? 2 : 1;
  const decimals = order === 2 ? head - SECOND_ORDER : head;
  const power = POWERS_OF_TEN[decimals];
  if (power === undefined)
    throw new BytesError(`found ${decimals} decimal places, expected at most ${POWERS_OF_TEN.length - 1}`);
  const first = reader.signed();
  if (order === 1) {
    readLevels(reader, first, count, power, runs);
    return;
  }
  const step = reader.signed();
  readExceptions(reader, count - 1, scratch);
  expandSecondOrder(first, step, power, count, runs);
}

/** Decodes second-order (delta-of-delta) values into runs. Consecutive values with a step of zero form a single run. */
function expandSecondOrder(first: number, firstStep: number, power: number, count: number, runs: Runs): void {
  runs.reserveRuns(count);
  const { ends, values } = runs;
  let integer = first;
  let step = firstStep;
  let exceptionIndex = 0;
  let predicted = scratch.count > 0 ? (scratch.runs[0] as number) : count;
  let r = 0;
  values[0] = integer / power;
  for (let i = 1; i < count; i++) {
    if (predicted > 0) predicted--;
    else {
      step += scratch.residuals[exceptionIndex++] as number;
      predicted = exceptionIndex < scratch.count ? (scratch.runs[exceptionIndex] as number) : count;
    }
    if (step === 0) continue;
    integer += step;
    ends[r++] = i;
    values[r] = integer / power;
  }
  ends[r] = count;
  runs.runCount = r + 1;
}

function readBitwise(reader: ByteReader, count: number, runs: Runs): void {
  readExceptions(reader, count - 1, scratch, false);
  const runCount = scratch.count + 1;
  runs.reserveRuns(runCount);
  const bytes = readXorValues(reader, runCount);
  // Copy the values as raw bytes to preserve NaN payloads.
  new Uint8Array(runs.values.buffer, runs.values.byteOffset).set(new Uint8Array(bytesToFloats(bytes).buffer));
  let end = 1;
  for (let r = 0; r < scratch.count; r++, end++) {
    end += scratch.runs[r] as number;
    runs.ends[r] = end;
  }
  runs.ends[scratch.count] = count;
  runs.runCount = runCount;
}
