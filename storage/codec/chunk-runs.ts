/**
 * Encodes numbers in chunk format 2 (../sqlite/SCHEMA.md): runs of equal values at regular times. They are decoded into runs
 * instead of samples, so that callers can summarize a whole run at once. Not deflated, because inflating would take longer
 * than the rest of a read.
 */
import { firstIndex } from "../../core/base/first-index.js";
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";
import { BITWISE, POWERS, readDifferences, toWhole } from "./chunk-numbers.js";
import { RAW, UNITS_MS, unitCodeOf } from "./chunk-times.js";
import { bytesToFloats, floatsToBytes } from "./floats.js";
import { readPaced, writePaced } from "./paced-times.js";
import {
  betterOrder,
  type Order,
  readLevels,
  readSurprises,
  Surprises,
  writeIntegers,
  writeSurprises,
} from "./packed-integers.js";

/**
 * Maximum number of samples in a part. Runs take no space, so a damaged count could fill the memory. Valid chunks have at
 * most a quarter of this.
 */
export const PART_SAMPLES_MAX = 2 ** 16;

/** Added to the unit's code if times are nearly evenly spaced. */
const PACED = 2;

/** Added to the number of decimals if values are predicted from the previous two. */
const SECOND_ORDER = 64;

/** Shared buffer for integers to be written; it grows. */
let wholes = new Float64Array(1_024);

/** @param timesMs up to PART_SAMPLES_MAX @param values the same number */
export function writeRunsPart(writer: ByteWriter, timesMs: Float64Array, values: Float64Array): void {
  const count = timesMs.length;
  writer.varint(count);
  if (count === 0) return;
  if (count > wholes.length) wholes = new Float64Array(PART_SAMPLES_MAX);
  writeTimes(writer, timesMs);
  const decimals = toWhole(values, wholes);
  if (decimals === undefined) {
    writer.byte(BITWISE);
    writeBitwise(writer, values);
    return;
  }
  const order = betterOrder(wholes, count);
  writer.byte(order === 2 ? decimals + SECOND_ORDER : decimals);
  writeIntegers(writer, wholes, count, order);
}

function writeTimes(writer: ByteWriter, timesMs: Float64Array): void {
  const code = unitCodeOf(timesMs);
  if (code === RAW) {
    writer.byte(code);
    writer.raw(floatsToBytes(timesMs));
    return;
  }
  const unitMs = UNITS_MS[code] as number;
  for (let i = 0; i < timesMs.length; i++) wholes[i] = (timesMs[i] as number) / unitMs;
  if (writePaced(writer, code + PACED, wholes, timesMs.length)) return;
  writer.byte(code);
  writeIntegers(writer, wholes, timesMs.length, 2);
}

const scratch = new Surprises();

/** Writes runs of identical values, then the eight bytes of each run, as differences from the previous run. */
function writeBitwise(writer: ByteWriter, values: Float64Array): void {
  const bytes = floatsToBytes(values);
  scratch.clear();
  let run = 0;
  const firsts: number[] = [0];
  for (let at = 8; at < bytes.length; at += 8) {
    if (bytes.compare(bytes, at - 8, at, at, at + 8) === 0) {
      run++;
      continue;
    }
    scratch.push(run, 0);
    firsts.push(at);
    run = 0;
  }
  writeSurprises(writer, scratch, false);
  for (const at of firsts) writeDifference(writer, bytes, at);
}

/**
 * Writes a byte with the number of leading (high half) and trailing (low half) zero bytes, then those in between, lowest
 * first.
 */
function writeDifference(writer: ByteWriter, bytes: Uint8Array, at: number): void {
  const difference = (i: number) => (bytes[at + i] as number) ^ (at === 0 ? 0 : (bytes[at + i - 8] as number));
  let above = 0;
  while (above < 8 && difference(7 - above) === 0) above++;
  let below = 0;
  while (below < 8 - above && difference(below) === 0) below++;
  writer.byte((above << 4) | below);
  for (let i = below; i < 8 - above; i++) writer.byte(difference(i));
}

/** The samples of a part. The arrays are reused, and may be longer than needed. */
export class Runs {
  /** Number of samples. */
  count = 0;
  /** If times are evenly spaced, sample i is at startMs + i * stepMs. Otherwise, the times are in timesMs. */
  steady = true;
  startMs = 0;
  stepMs = 0;
  timesMs = new Float64Array(0);
  /** Runs of equal values: run r ends before sample ends[r]. */
  runCount = 0;
  ends = new Int32Array(256);
  values = new Float64Array(256);

  timeOf(i: number): number {
    return this.steady ? this.startMs + i * this.stepMs : (this.timesMs[i] as number);
  }

  /** @returns index of the first sample at or after the time; the number of samples if there is none */
  firstAtOrAfter(timeMs: number): number {
    const { count, startMs, stepMs } = this;
    if (this.steady && stepMs > 0) return Math.max(0, Math.min(Math.ceil((timeMs - startMs) / stepMs), count)) | 0;
    if (count === 0 || this.timeOf(0) >= timeMs) return 0;
    return this.timeOf(count - 1) < timeMs ? count : firstIndex(0, count, (i) => this.timeOf(i) >= timeMs);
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
 * @param untilMs samples from this time on are left out
 * @returns false if there were any; the rest of the blob then cannot be read
 * @throws BytesError
 */
export function readRunsPart(reader: ByteReader, runs: Runs, untilMs: number): boolean {
  const count = reader.varint();
  if (count > PART_SAMPLES_MAX) throw new BytesError(`${count} samples, at most ${PART_SAMPLES_MAX} are expected`);
  runs.count = count;
  runs.runCount = 0;
  runs.steady = true;
  if (count === 0) return true;
  readTimes(reader, count, runs);
  runs.count = runs.firstAtOrAfter(untilMs);
  const head = reader.byte();
  if (head === BITWISE) readBitwise(reader, count, runs);
  else readValues(reader, head, count, runs);
  return runs.count === count;
}

function readTimes(reader: ByteReader, count: number, runs: Runs): void {
  const code = reader.byte();
  if (code === RAW) {
    runs.steady = false;
    runs.reserveTimes(count);
    runs.timesMs.set(bytesToFloats(reader.raw(count * 8)));
    return;
  }
  const unitMs = UNITS_MS[code > PACED ? code - PACED : code];
  if (unitMs === undefined) throw new BytesError(`time unit ${code} is not known`);
  if (code > PACED) {
    runs.steady = false;
    runs.reserveTimes(count);
    readPaced(reader, count, unitMs, runs.timesMs);
    return;
  }
  let time = reader.signed();
  let step = reader.signed();
  readSurprises(reader, count - 1, scratch);
  runs.startMs = time * unitMs;
  runs.stepMs = step * unitMs;
  runs.steady = scratch.count === 0;
  if (runs.steady) return;
  runs.reserveTimes(count);
  const { timesMs } = runs;
  timesMs[0] = runs.startMs;
  let i = 1;
  for (let s = 0; s < scratch.count; s++) {
    for (const end = i + (scratch.runs[s] as number); i < end; i++) {
      time += step;
      timesMs[i] = time * unitMs;
    }
    step += scratch.changes[s] as number;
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
  const power = POWERS[decimals];
  if (power === undefined) throw new BytesError(`${decimals} decimals are not known, at most ${POWERS.length - 1}`);
  const first = reader.signed();
  if (order === 1) {
    readLevels(reader, first, count, power, runs);
    return;
  }
  const step = reader.signed();
  readSurprises(reader, count - 1, scratch);
  expandSlopes(first, step, power, count, runs);
}

/** Expands values that grow by a constant step until it changes; while the step is zero, they are one run. */
function expandSlopes(first: number, firstStep: number, power: number, count: number, runs: Runs): void {
  runs.reserveRuns(count);
  const { ends, values } = runs;
  let whole = first;
  let step = firstStep;
  let surprise = 0;
  let predicted = scratch.count > 0 ? (scratch.runs[0] as number) : count;
  let r = 0;
  values[0] = whole / power;
  for (let i = 1; i < count; i++) {
    if (predicted > 0) predicted--;
    else {
      step += scratch.changes[surprise++] as number;
      predicted = surprise < scratch.count ? (scratch.runs[surprise] as number) : count;
    }
    if (step === 0) continue;
    whole += step;
    ends[r++] = i;
    values[r] = whole / power;
  }
  ends[r] = count;
  runs.runCount = r + 1;
}

function readBitwise(reader: ByteReader, count: number, runs: Runs): void {
  readSurprises(reader, count - 1, scratch, false);
  const runCount = scratch.count + 1;
  runs.reserveRuns(runCount);
  const bytes = readDifferences(reader, runCount);
  // Copied as bytes, because as a number a NaN would lose its payload.
  new Uint8Array(runs.values.buffer, runs.values.byteOffset).set(new Uint8Array(bytesToFloats(bytes).buffer));
  let end = 1;
  for (let r = 0; r < scratch.count; r++, end++) {
    end += scratch.runs[r] as number;
    runs.ends[r] = end;
  }
  runs.ends[scratch.count] = count;
  runs.runCount = runCount;
}
