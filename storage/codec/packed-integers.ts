/**
 * Encodes integers that can mostly be predicted from the previous ones. Only wrong predictions are written: the number of
 * correct ones before it, and the deviation. Repeated values and constant steps therefore take no space. Both numbers are
 * Rice codes with parameters chosen for each chunk. ../sqlite/SCHEMA.md describes the bits.
 */
import { resized } from "../../core/model/util/resized.js";
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";

/** Predicts that the next number equals the previous one (1), or differs from it by the previous difference (2). */
export type Order = 1 | 2;

/** After this many ones, the number follows unencoded: 6 bits of length, then its bits. */
const ESCAPE = 16;
const LENGTH_BITS = 6;

/** With this parameter, q < 16 still fits below 2^31 after the shift. */
const PARAMETER_MAX = 26;

/** Powers of two from a table, because computing them takes longer than the rest of a code. */
const FACTORS = Float64Array.from({ length: PARAMETER_MAX + 1 }, (_, parameter) => 2 ** parameter);

/** Higher bits of numbers too large for shifts are separated by division. */
const LOW_BITS = 26;
const LOW_FACTOR = 2 ** LOW_BITS;

/** Wrong predictions: the number of correct ones before each, and the deviation. The arrays grow and are reused. */
export class Surprises {
  count = 0;
  runs = new Float64Array(256);
  changes = new Float64Array(256);

  clear(): void {
    this.count = 0;
  }

  push(run: number, change: number): void {
    if (this.count === this.runs.length) this.reserve(2 * this.count);
    this.runs[this.count] = run;
    this.changes[this.count++] = change;
  }

  /** Makes the arrays long enough. */
  reserve(count: number): void {
    if (count <= this.runs.length) return;
    this.runs = resized(this.runs, count);
    this.changes = resized(this.changes, count);
  }
}

/** Shared, because it is not used between calls. */
const scratch = new Surprises();

/**
 * Writes the first number, for order 2 also the first difference, and then the surprises.
 * @param whole integers whose differences stay within 2^52
 * @param count their number, at least one
 */
export function writeIntegers(writer: ByteWriter, whole: Float64Array, count: number, order: Order): void {
  findSurprises(whole, count, order, scratch);
  writer.signed(whole[0] as number);
  if (order === 2) writer.signed(count > 1 ? (whole[1] as number) - (whole[0] as number) : 0);
  writeSurprises(writer, scratch);
}

function findSurprises(whole: Float64Array, count: number, order: Order, found: Surprises): void {
  found.clear();
  found.reserve(count);
  const { runs, changes } = found;
  let surprises = 0;
  let previous = whole[0] as number;
  let step = order === 2 && count > 1 ? (whole[1] as number) - previous : 0;
  let run = 0;
  // Hot: runs for each sample of a spill.
  for (let i = 1; i < count; i++) {
    const value = whole[i] as number;
    const change = value - previous - step;
    if (change === 0) run++;
    else {
      runs[surprises] = run;
      changes[surprises++] = change;
      run = 0;
      if (order === 2) step += change;
    }
    previous = value;
  }
  found.count = surprises;
}

/** Second differences, doubled, stay within 2^53. */
const SECOND_ORDER_MAX = 2 ** 50;

/** @returns the order that needs fewer bits, approximately */
export function betterOrder(whole: Float64Array, count: number): Order {
  let [first, second] = [0, 0];
  let [previous, step] = [whole[0] as number, 0];
  if (Math.abs(previous) > SECOND_ORDER_MAX) return 1;
  for (let i = 1; i < count; i++) {
    const value = whole[i] as number;
    if (Math.abs(value) > SECOND_ORDER_MAX) return 1;
    const change = value - previous;
    first += bitsOf(change);
    second += bitsOf(change - step);
    step = change;
    previous = value;
  }
  return second < first ? 2 : 1;
}

/** Approximate size of a change with its run. */
export function bitsOf(change: number): number {
  if (change === 0) return 0;
  const size = Math.abs(change);
  return 4 + (size < 2 ** 31 ? 32 - Math.clz32(size) : Math.log2(size));
}

/**
 * Writes their number, the parameters and the bits; only the number if there are none.
 * @param withChanges false: only the runs, for values whose changes are not integers
 */
export function writeSurprises(writer: ByteWriter, { runs, changes, count }: Surprises, withChanges = true): void {
  writer.varint(count);
  if (count === 0) return;
  for (let i = 0; withChanges && i < count; i++) {
    const change = changes[i] as number;
    // Changes are never zero: 1, -1, 2, -2 become 0, 1, 2, 3.
    changes[i] = change > 0 ? 2 * change - 2 : -2 * change - 1;
  }
  const runParameter = bestParameter(runs, count);
  const changeParameter = withChanges ? bestParameter(changes, count) : 0;
  writer.byte(runParameter);
  if (withChanges) writer.byte(changeParameter);
  const bits = new BitWriter(writer);
  for (let i = 0; i < count; i++) {
    bits.rice(runs[i] as number, runParameter);
    if (withChanges) bits.rice(changes[i] as number, changeParameter);
  }
  bits.end();
}

/** For a geometric distribution, the best parameter is log2(mean x ln 2); its neighbors are tried too. */
function bestParameter(numbers: Float64Array, count: number): number {
  let sum = 0;
  for (let i = 0; i < count; i++) sum += Math.min(numbers[i] as number, 2 ** 40);
  const guess = Math.min(PARAMETER_MAX, Math.floor(Math.log2(Math.max(1, (sum / count) * Math.LN2))));
  let best = 0;
  let bestBits = Number.POSITIVE_INFINITY;
  for (let parameter = Math.max(0, guess - 2); parameter <= Math.min(PARAMETER_MAX, guess + 1); parameter++) {
    const part = 1 / (FACTORS[parameter] as number);
    let bits = count * (1 + parameter);
    for (let i = 0; i < count; i++) bits += Math.min((numbers[i] as number) * part, ESCAPE + LENGTH_BITS + 8);
    if (bits < bestBits) {
      best = parameter;
      bestBits = bits;
    }
  }
  return best;
}

/** Together with up to seven pending bits, they stay within 31 bits. */
const WRITTEN_AT_ONCE = 24;

/** The longest code has 16 + 6 + 53 bits, after up to seven pending ones. */
const CODE_BYTES_MAX = 11;

/** Highest bit first. */
class BitWriter {
  readonly #writer: ByteWriter;
  #held = 0;
  #count = 0;

  constructor(writer: ByteWriter) {
    this.#writer = writer;
  }

  /** Hot: called twice for each change of a value. */
  rice(value: number, parameter: number): void {
    const writer = this.#writer;
    writer.reserve(CODE_BYTES_MAX);
    const ones = Math.floor(value / (FACTORS[parameter] as number));
    const length = ones + 1 + parameter;
    if (ones < ESCAPE && length <= WRITTEN_AT_ONCE) {
      this.#bits((((1 << (ones + 1)) - 2) << parameter) | (value & ((1 << parameter) - 1)), length);
    } else if (ones < ESCAPE) {
      this.#bits((1 << (ones + 1)) - 2, ones + 1);
      this.#long(value % (FACTORS[parameter] as number), parameter);
    } else {
      const valueLength = lengthOf(value);
      this.#bits(2 ** ESCAPE - 1, ESCAPE);
      this.#bits(valueLength, LENGTH_BITS);
      this.#long(value, valueLength);
    }
  }

  /** @param count up to WRITTEN_AT_ONCE; space must be reserved */
  #bits(value: number, count: number): void {
    this.#held = (this.#held << count) | value;
    this.#count += count;
    while (this.#count >= 8) {
      this.#count -= 8;
      this.#writer.reserved((this.#held >>> this.#count) & 255);
    }
  }

  /** @param count up to 53 */
  #long(value: number, count: number): void {
    if (count > LOW_BITS) this.#long(Math.floor(value / LOW_FACTOR), count - LOW_BITS);
    const low = value % LOW_FACTOR;
    const rest = Math.min(count, LOW_BITS);
    const high = rest >> 1;
    this.#bits(low >>> (rest - high), high);
    this.#bits(low & ((1 << (rest - high)) - 1), rest - high);
  }

  /** Pads the last byte with zeros. */
  end(): void {
    this.#writer.reserve(1);
    if (this.#count > 0) this.#bits(0, 8 - this.#count);
  }
}

function lengthOf(value: number): number {
  const high = Math.floor(value / LOW_FACTOR);
  return high > 0 ? LOW_BITS + 32 - Math.clz32(high) : 32 - Math.clz32(value);
}

/**
 * @param room maximum number of surprises
 * @param withChanges as in writeSurprises
 * @throws BytesError
 */
export function readSurprises(reader: ByteReader, room: number, found: Surprises, withChanges = true): void {
  const count = reader.varint();
  if (count > room) throw new BytesError(`${count} changes among ${room} numbers`);
  found.clear();
  if (count === 0) return;
  readRice(reader, count, found, withChanges);
  let sum = count;
  for (let i = 0; i < count; i++) sum += found.runs[i] as number;
  if (sum > room) throw new BytesError(`runs of ${sum} among ${room} numbers`);
}

/** Runs of equal numbers: run r ends before number ends[r]. */
export interface Levels {
  /** How many numbers are needed. If that is fewer than all, reading may stop early, and the reader is of no further use. */
  readonly count: number;
  runCount: number;
  ends: Int32Array;
  values: Float64Array;
  /** Makes both arrays long enough. */
  reserveRuns(count: number): void;
}

/**
 * Reads the output of writeIntegers with order 1, after the first number, directly into runs. Queries over a thousand hosts
 * or a year spend nearly all of their time here, so there is no intermediate list of surprises.
 * @param first the first number @param count number of integers @param power divisor that converts the integers to values
 * @throws BytesError
 */
export function readLevels(reader: ByteReader, first: number, count: number, power: number, found: Levels): void {
  const surprises = reader.varint();
  if (surprises >= count) throw new BytesError(`${surprises} changes among ${count - 1} numbers`);
  found.reserveRuns(surprises + 1);
  const { ends, values, count: needed } = found;
  let whole = first;
  let end = 1;
  let s = 0;
  if (surprises > 0) {
    const runParameter = readParameter(reader);
    const changeParameter = readParameter(reader);
    const bits = new BitReader(reader);
    for (; s < surprises && end <= needed; s++) {
      bits.surprise(runParameter, changeParameter);
      end += bits.run;
      ends[s] = end++;
      values[s] = whole / power;
      whole += bits.change;
      if (end > count) throw new BytesError(`runs of ${end - 1} among ${count - 1} numbers`);
    }
    bits.end(reader);
  }
  ends[s] = count;
  values[s] = whole / power;
  found.runCount = s + 1;
}

/** Without a branch, because the processor cannot predict the sign of a change. @param code below 2^31 */
function changeOf(code: number): number {
  const sign = -(code & 1);
  return (((code >>> 1) + 1) ^ sign) - sign;
}

function readParameter(reader: ByteReader): number {
  const parameter = reader.byte();
  if (parameter > PARAMETER_MAX) throw new BytesError(`parameter ${parameter}, at most ${PARAMETER_MAX} is known`);
  return parameter;
}

function readRice(reader: ByteReader, count: number, found: Surprises, withChanges: boolean): void {
  const runParameter = readParameter(reader);
  const changeParameter = withChanges ? readParameter(reader) : 0;
  found.reserve(count);
  found.count = count;
  const { runs, changes } = found;
  const bits = new BitReader(reader);
  for (let i = 0; i < count; i++) {
    if (withChanges) {
      bits.surprise(runParameter, changeParameter);
      runs[i] = bits.run;
      changes[i] = bits.change;
    } else runs[i] = bits.rice(runParameter);
  }
  bits.end(reader);
}

class BitReader {
  /** Of the surprise that was read last. */
  run = 0;
  change = 0;
  /** In bits. */
  #at: number;
  readonly #view: DataView;
  readonly #length: number;

  /** Begins where the reader is, which moves only at end(). */
  constructor({ bytes, view, at }: ByteReader) {
    this.#view = view;
    this.#length = bytes.length;
    this.#at = 8 * at;
  }

  /**
   * Hot: reads two codes for each change of a value. They are usually short and come from one word of 32 bits; longer ones
   * take the slow path.
   */
  surprise(runParameter: number, changeParameter: number): void {
    const word = wordAt(this.#view, this.#length, this.#at);
    const runOnes = Math.clz32(~word);
    const used = runOnes + 1 + runParameter;
    const rest = word << used;
    const ones = Math.clz32(~rest);
    const length = used + ones + 1 + changeParameter;
    if (length <= 32 && runOnes < ESCAPE && ones < ESCAPE) {
      this.#at += length;
      // JavaScript treats a shift by 32 as zero, so parameters of zero need two shifts.
      this.run = (runOnes << runParameter) | (((word << (runOnes + 1)) >>> 1) >>> (31 - runParameter));
      this.change = changeOf((ones << changeParameter) | (((rest << (ones + 1)) >>> 1) >>> (31 - changeParameter)));
      return;
    }
    this.run = this.rice(runParameter);
    const code = this.rice(changeParameter);
    this.change = code % 2 === 0 ? code / 2 + 1 : -(code + 1) / 2;
  }

  /** Reads past the end return zeros; this throws if there were any. */
  end(reader: ByteReader): void {
    reader.skip(((this.#at + 7) >>> 3) - reader.at);
  }

  rice(parameter: number): number {
    const ones = Math.clz32(~wordAt(this.#view, this.#length, this.#at));
    if (ones < ESCAPE) {
      this.#at += ones + 1;
      return ones * (FACTORS[parameter] as number) + this.#bits(parameter);
    }
    this.#at += ESCAPE;
    const length = this.#bits(LENGTH_BITS);
    if (length > 53) throw new BytesError(`a number of ${length} bits, at most 53 are expected`);
    const high = this.#bits(Math.max(0, length - LOW_BITS));
    return high * LOW_FACTOR + this.#bits(Math.min(length, LOW_BITS));
  }

  #bits(count: number): number {
    if (count === 0) return 0;
    const value = wordAt(this.#view, this.#length, this.#at) >>> (32 - count);
    this.#at += count;
    return value;
  }
}

/** Returns 32 bits from this position; zeros past the end. */
function wordAt(view: DataView, length: number, bitAt: number): number {
  const i = bitAt >>> 3;
  const shift = bitAt & 7;
  // With a shift of zero, the fifth byte is shifted out completely.
  if (i + 4 < length) return (view.getInt32(i) << shift) | (view.getUint8(i + 4) >>> (8 - shift));
  let word = 0;
  for (let at = i; at < length; at++) word |= view.getUint8(at) << (24 - 8 * (at - i));
  return word << shift;
}
