/**
 * Encodes integers that can mostly be predicted from the previous ones. Only exceptions (wrong predictions) are
 * written, so repeated values and constant steps take no space. An exception consists of a run length (the number of
 * correct predictions before it) and a residual (the prediction error). Both are Rice-coded, with parameters chosen per
 * chunk. See ../sqlite/SCHEMA.md for the bit layout.
 */
import { resizeArray } from "../../core/model/util/resize-array.js";
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";

/**
 * The prediction order. Order 1 predicts that the next number equals the previous one, and order 2 predicts that the
 * previous difference repeats.
 */
export type Order = 1 | 2;

/**
 * Length of the escape sequence, in bits. This many consecutive 1 bits indicate that a literal follows: a 6-bit length,
 * then the bits of the number.
 */
const ESCAPE_BITS = 16;
const LENGTH_BITS = 6;

/** The largest Rice parameter. With this parameter, a quotient below 16 still fits in 31 bits after the shift. */
const PARAMETER_MAX = 26;

/**
 * Lookup table of powers of two. Computing a power would take longer than the rest of encoding or decoding a number.
 */
const POWERS_OF_TWO = Float64Array.from({ length: PARAMETER_MAX + 1 }, (_, parameter) => 2 ** parameter);

/**
 * Number of bits in the low part of a number that is too large for bit shifts. Such numbers are split in two by
 * division.
 */
const LOW_BITS = 26;
const LOW_FACTOR = 2 ** LOW_BITS;

/**
 * A list of wrong predictions. Each has a run length (the number of correct predictions before it) and a residual. The
 * arrays grow as needed and are reused.
 */
export class Exceptions {
  count = 0;
  runs = new Float64Array(256);
  residuals = new Float64Array(256);

  clear(): void {
    this.count = 0;
  }

  push(run: number, residual: number): void {
    if (this.count === this.runs.length) this.reserve(2 * this.count);
    this.runs[this.count] = run;
    this.residuals[this.count++] = residual;
  }

  /** Grows the arrays to at least `count` entries. */
  reserve(count: number): void {
    if (count <= this.runs.length) return;
    this.runs = resizeArray(this.runs, count);
    this.residuals = resizeArray(this.residuals, count);
  }
}

/** A shared scratch buffer. Sharing is safe because it holds no state between calls. */
const scratch = new Exceptions();

/**
 * Writes the first number, the first difference (for order 2 only), and then the exceptions.
 * @param integers values whose differences stay within 2^52
 * @param count the number of integers, at least one
 */
export function writeIntegers(writer: ByteWriter, integers: Float64Array, count: number, order: Order): void {
  findExceptions(integers, count, order, scratch);
  writer.signed(integers[0] as number);
  if (order === 2) writer.signed(count > 1 ? (integers[1] as number) - (integers[0] as number) : 0);
  writeExceptions(writer, scratch);
}

function findExceptions(integers: Float64Array, count: number, order: Order, result: Exceptions): void {
  result.clear();
  result.reserve(count);
  const { runs, residuals } = result;
  let exceptionCount = 0;
  let previous = integers[0] as number;
  let step = order === 2 && count > 1 ? (integers[1] as number) - previous : 0;
  let run = 0;
  // Hot path: runs for each sample of a spill.
  for (let i = 1; i < count; i++) {
    const value = integers[i] as number;
    const residual = value - previous - step;
    if (residual === 0) run++;
    else {
      runs[exceptionCount] = run;
      residuals[exceptionCount++] = residual;
      run = 0;
      if (order === 2) step += residual;
    }
    previous = value;
  }
  result.count = exceptionCount;
}

/**
 * The largest integer that can use second-order prediction. Up to this value, twice the second difference stays within
 * 2^53.
 */
const SECOND_ORDER_MAX = 2 ** 50;

/** Returns the prediction order that is estimated to need fewer bits. */
export function chooseOrder(integers: Float64Array, count: number): Order {
  let [first, second] = [0, 0];
  let [previous, step] = [integers[0] as number, 0];
  if (Math.abs(previous) > SECOND_ORDER_MAX) return 1;
  for (let i = 1; i < count; i++) {
    const value = integers[i] as number;
    if (Math.abs(value) > SECOND_ORDER_MAX) return 1;
    const residual = value - previous;
    first += estimateBits(residual);
    second += estimateBits(residual - step);
    step = residual;
    previous = value;
  }
  return second < first ? 2 : 1;
}

/** Estimates the number of bits needed for a residual and its run length. */
export function estimateBits(residual: number): number {
  if (residual === 0) return 0;
  const magnitude = Math.abs(residual);
  return 4 + (magnitude < 2 ** 31 ? 32 - Math.clz32(magnitude) : Math.log2(magnitude));
}

/**
 * Writes the number of exceptions, followed by the Rice parameters and the codes if there are any exceptions.
 * @param withResiduals false to write only the run lengths, for values whose residuals are not integers
 */
export function writeExceptions(
  writer: ByteWriter,
  { runs, residuals, count }: Exceptions,
  withResiduals = true,
): void {
  writer.varint(count);
  if (count === 0) return;
  for (let i = 0; withResiduals && i < count; i++) {
    const residual = residuals[i] as number;
    // Residuals are never zero, so 1, -1, 2, -2 are mapped to 0, 1, 2, 3.
    residuals[i] = residual > 0 ? 2 * residual - 2 : -2 * residual - 1;
  }
  const runParameter = chooseParameter(runs, count);
  const residualParameter = withResiduals ? chooseParameter(residuals, count) : 0;
  writer.byte(runParameter);
  if (withResiduals) writer.byte(residualParameter);
  const bits = new BitWriter(writer);
  for (let i = 0; i < count; i++) {
    bits.writeRice(runs[i] as number, runParameter);
    if (withResiduals) bits.writeRice(residuals[i] as number, residualParameter);
  }
  bits.end();
}

/**
 * Chooses the Rice parameter. The optimum for a geometric distribution is log2(mean x ln 2); nearby values are tried as
 * well.
 */
function chooseParameter(numbers: Float64Array, count: number): number {
  let sum = 0;
  for (let i = 0; i < count; i++) sum += Math.min(numbers[i] as number, 2 ** 40);
  const guess = Math.min(PARAMETER_MAX, Math.floor(Math.log2(Math.max(1, (sum / count) * Math.LN2))));
  let best = 0;
  let bestBits = Number.POSITIVE_INFINITY;
  for (let parameter = Math.max(0, guess - 2); parameter <= Math.min(PARAMETER_MAX, guess + 1); parameter++) {
    const inverseFactor = 1 / (POWERS_OF_TWO[parameter] as number);
    let bits = count * (1 + parameter);
    for (let i = 0; i < count; i++)
      bits += Math.min((numbers[i] as number) * inverseFactor, ESCAPE_BITS + LENGTH_BITS + 8);
    if (bits < bestBits) {
      best = parameter;
      bestBits = bits;
    }
  }
  return best;
}

/** Maximum number of bits per write. Together with up to seven pending bits, a write must fit in 31 bits. */
const WRITE_BITS_MAX = 24;

/** Maximum size of a code. The longest code has 16 + 6 + 53 bits, and may follow up to seven pending bits. */
const CODE_BYTES_MAX = 11;

/** Writes Rice codes, most significant bit first. */
class BitWriter {
  readonly #writer: ByteWriter;
  #pending = 0;
  #pendingBits = 0;

  constructor(writer: ByteWriter) {
    this.#writer = writer;
  }

  /** Writes one Rice code. Hot path: called twice per exception. */
  writeRice(value: number, parameter: number): void {
    const writer = this.#writer;
    writer.reserve(CODE_BYTES_MAX);
    const ones = Math.floor(value / (POWERS_OF_TWO[parameter] as number));
    const length = ones + 1 + parameter;
    if (ones < ESCAPE_BITS && length <= WRITE_BITS_MAX) {
      this.#writeBits((((1 << (ones + 1)) - 2) << parameter) | (value & ((1 << parameter) - 1)), length);
    } else if (ones < ESCAPE_BITS) {
      this.#writeBits((1 << (ones + 1)) - 2, ones + 1);
      this.#writeLong(value % (POWERS_OF_TWO[parameter] as number), parameter);
    } else {
      const valueLength = getBitLength(value);
      this.#writeBits(2 ** ESCAPE_BITS - 1, ESCAPE_BITS);
      this.#writeBits(valueLength, LENGTH_BITS);
      this.#writeLong(value, valueLength);
    }
  }

  /** Writes up to WRITE_BITS_MAX bits. Space must already be reserved. */
  #writeBits(value: number, count: number): void {
    this.#pending = (this.#pending << count) | value;
    this.#pendingBits += count;
    while (this.#pendingBits >= 8) {
      this.#pendingBits -= 8;
      this.#writer.byteUnchecked((this.#pending >>> this.#pendingBits) & 255);
    }
  }

  /** Writes up to 53 bits. */
  #writeLong(value: number, count: number): void {
    if (count > LOW_BITS) this.#writeLong(Math.floor(value / LOW_FACTOR), count - LOW_BITS);
    const low = value % LOW_FACTOR;
    const rest = Math.min(count, LOW_BITS);
    const high = rest >> 1;
    this.#writeBits(low >>> (rest - high), high);
    this.#writeBits(low & ((1 << (rest - high)) - 1), rest - high);
  }

  /** Pads the last byte with zeros. */
  end(): void {
    this.#writer.reserve(1);
    if (this.#pendingBits > 0) this.#writeBits(0, 8 - this.#pendingBits);
  }
}

function getBitLength(value: number): number {
  const high = Math.floor(value / LOW_FACTOR);
  return high > 0 ? LOW_BITS + 32 - Math.clz32(high) : 32 - Math.clz32(value);
}

/**
 * Reads the output of writeExceptions into `result`.
 * @param capacity the maximum number of exceptions
 * @param withResiduals as in writeExceptions
 * @throws BytesError
 */
export function readExceptions(reader: ByteReader, capacity: number, result: Exceptions, withResiduals = true): void {
  const count = reader.varint();
  if (count > capacity) throw new BytesError(`too many exceptions (${count}) for ${capacity} numbers`);
  result.clear();
  if (count === 0) return;
  readRice(reader, count, result, withResiduals);
  let sum = count;
  for (let i = 0; i < count; i++) sum += result.runs[i] as number;
  if (sum > capacity) throw new BytesError(`runs cover ${sum} numbers, expected at most ${capacity}`);
}

/** A run-length encoded sequence of numbers. ends[r] is the exclusive end index of run r. */
export interface Levels {
  /**
   * The number of values needed. If this is less than the number stored, reading may stop early, and the reader cannot
   * be used afterwards.
   */
  readonly count: number;
  runCount: number;
  ends: Int32Array;
  values: Float64Array;
  /** Grows both arrays to at least `count` entries. */
  reserveRuns(count: number): void;
}

/**
 * Reads the output of writeIntegers with order 1 directly into runs, starting after the first number. Queries over a
 * thousand hosts or a year spend nearly all of their time here, so there is no intermediate list of exceptions.
 * @param first the first number
 * @param count the number of integers
 * @param power the divisor that converts the integers to values
 * @throws BytesError
 */
export function readLevels(reader: ByteReader, first: number, count: number, power: number, result: Levels): void {
  const exceptionCount = reader.varint();
  if (exceptionCount >= count) throw new BytesError(`too many exceptions (${exceptionCount}) for ${count - 1} numbers`);
  result.reserveRuns(exceptionCount + 1);
  const { ends, values, count: neededCount } = result;
  let level = first;
  let end = 1;
  let s = 0;
  if (exceptionCount > 0) {
    const runParameter = readParameter(reader);
    const residualParameter = readParameter(reader);
    const bits = new BitReader(reader);
    for (; s < exceptionCount && end <= neededCount; s++) {
      bits.readException(runParameter, residualParameter);
      end += bits.run;
      ends[s] = end++;
      values[s] = level / power;
      level += bits.residual;
      if (end > count) throw new BytesError(`runs cover ${end - 1} numbers, expected at most ${count - 1}`);
    }
    bits.end(reader);
  }
  ends[s] = count;
  values[s] = level / power;
  result.runCount = s + 1;
}

/** Decodes a residual from a code below 2^31. It is branchless, because the processor cannot predict the sign. */
function decodeResidual(code: number): number {
  const sign = -(code & 1);
  return (((code >>> 1) + 1) ^ sign) - sign;
}

function readParameter(reader: ByteReader): number {
  const parameter = reader.byte();
  if (parameter > PARAMETER_MAX)
    throw new BytesError(`Rice parameter is ${parameter}, expected at most ${PARAMETER_MAX}`);
  return parameter;
}

function readRice(reader: ByteReader, count: number, result: Exceptions, withResiduals: boolean): void {
  const runParameter = readParameter(reader);
  const residualParameter = withResiduals ? readParameter(reader) : 0;
  result.reserve(count);
  result.count = count;
  const { runs, residuals } = result;
  const bits = new BitReader(reader);
  for (let i = 0; i < count; i++) {
    if (withResiduals) {
      bits.readException(runParameter, residualParameter);
      runs[i] = bits.run;
      residuals[i] = bits.residual;
    } else runs[i] = bits.readRice(runParameter);
  }
  bits.end(reader);
}

class BitReader {
  /** Run length of the last exception. */
  run = 0;
  residual = 0;
  /** Read position, in bits. */
  #position: number;
  readonly #view: DataView;
  readonly #length: number;

  /** Starts at the reader's position. The reader does not advance until end() is called. */
  constructor({ bytes, view, position: at }: ByteReader) {
    this.#view = view;
    this.#length = bytes.length;
    this.#position = 8 * at;
  }

  /**
   * Reads the next exception into `run` and `residual`. This is on the hot path. The two Rice codes of an exception
   * usually fit in one 32-bit word; longer codes take the slow path.
   */
  readException(runParameter: number, residualParameter: number): void {
    const word = readWordAt(this.#view, this.#length, this.#position);
    const runOnes = Math.clz32(~word);
    const usedBits = runOnes + 1 + runParameter;
    const rest = word << usedBits;
    const ones = Math.clz32(~rest);
    const length = usedBits + ones + 1 + residualParameter;
    if (length <= 32 && runOnes < ESCAPE_BITS && ones < ESCAPE_BITS) {
      this.#position += length;
      // JavaScript treats a shift by 32 as zero, so parameters of zero need two shifts.
      this.run = (runOnes << runParameter) | (((word << (runOnes + 1)) >>> 1) >>> (31 - runParameter));
      this.residual = decodeResidual(
        (ones << residualParameter) | (((rest << (ones + 1)) >>> 1) >>> (31 - residualParameter)),
      );
      return;
    }
    this.run = this.readRice(runParameter);
    const code = this.readRice(residualParameter);
    this.residual = code % 2 === 0 ? code / 2 + 1 : -(code + 1) / 2;
  }

  /**
   * Advances the reader past the bits that were read. Reads beyond the end return zeros, so this method throws if any
   * such read occurred.
   */
  end(reader: ByteReader): void {
    reader.skip(((this.#position + 7) >>> 3) - reader.position);
  }

  readRice(parameter: number): number {
    const ones = Math.clz32(~readWordAt(this.#view, this.#length, this.#position));
    if (ones < ESCAPE_BITS) {
      this.#position += ones + 1;
      return ones * (POWERS_OF_TWO[parameter] as number) + this.#readBits(parameter);
    }
    this.#position += ESCAPE_BITS;
    const length = this.#readBits(LENGTH_BITS);
    if (length > 53) throw new BytesError(`integer width is ${length} bits, expected at most 53`);
    const high = this.#readBits(Math.max(0, length - LOW_BITS));
    return high * LOW_FACTOR + this.#readBits(Math.min(length, LOW_BITS));
  }

  #readBits(count: number): number {
    if (count === 0) return 0;
    const value = readWordAt(this.#view, this.#length, this.#position) >>> (32 - count);
    this.#position += count;
    return value;
  }
}

/** Returns the 32 bits at the given bit position, padded with zeros past the end. */
function readWordAt(view: DataView, length: number, bitPosition: number): number {
  const i = bitPosition >>> 3;
  const shift = bitPosition & 7;
  // With a shift of zero, the fifth byte is shifted out completely.
  if (i + 4 < length) return (view.getInt32(i) << shift) | (view.getUint8(i + 4) >>> (8 - shift));
  let word = 0;
  for (let at = i; at < length; at++) word |= view.getUint8(at) << (24 - 8 * (at - i));
  return word << shift;
}
