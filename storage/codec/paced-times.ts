/**
 * Encodes times that are almost evenly spaced, such as those derived from the metric ages in Ganglia XML. Each time is
 * stored in a few bits, as an offset from an evenly spaced grid. This is more compact than predicting each time from
 * the previous ones (packed-integers.ts), and many times faster to read.
 */
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";
import { estimateBits } from "./packed-integers.js";

/** Maximum field width in bits. Together with up to seven pending bits, a field must fit in 31 bits. */
const WIDTH_MAX = 24;

/** Number of extra header bits that this encoding needs compared with the other encodings. */
const HEADER_BITS = 16;

/**
 * Writes times as fixed-width offsets from an even spacing, if that saves space.
 * @param header a byte to write first
 * @param integers the times
 * @param count the number of times, at least one
 * @returns false, without writing anything, if writeIntegers is estimated to need fewer bytes
 */
export function writePaced(writer: ByteWriter, header: number, integers: Float64Array, count: number): boolean {
  const first = integers[0] as number;
  const spanLength = (integers[count - 1] as number) - first;
  const meanInterval = spanLength / (count - 1);
  let [minOffset, maxOffset, integerBits] = [0, 0, 0];
  let [previous, step] = [first, (integers[1] as number) - first];
  // Hot path: runs for each sample of a spill.
  for (let i = 1; i < count; i++) {
    const time = integers[i] as number;
    const offset = time - first - Math.floor(i * meanInterval);
    if (offset < minOffset) minOffset = offset;
    else if (offset > maxOffset) maxOffset = offset;
    integerBits += estimateBits(time - previous - step);
    step = time - previous;
    previous = time;
  }
  const width = Math.ceil(Math.log2(maxOffset - minOffset + 1));
  if (width > WIDTH_MAX || HEADER_BITS + width * count >= integerBits) return false;
  writer.byte(header);
  writer.signed(first);
  writer.signed(spanLength);
  writer.signed(minOffset);
  writer.byte(width);
  let [pending, bits] = [0, 0];
  for (let i = 0; i < count; i++) {
    pending = (pending << width) | ((integers[i] as number) - first - Math.floor(i * meanInterval) - minOffset);
    bits += width;
    while (bits >= 8) {
      bits -= 8;
      writer.byte((pending >>> bits) & 255);
    }
  }
  if (bits > 0) writer.byte((pending << (8 - bits)) & 255);
  return true;
}

/**
 * Reads times that were written by writePaced, starting after the header byte.
 * @param count the number of times, at least one
 * @param unitMs the unit of the stored integers
 * @param timesMs receives the times; must have room for `count` of them
 * @throws BytesError
 */
export function readPaced(reader: ByteReader, count: number, unitMs: number, timesMs: Float64Array): void {
  const first = reader.signed();
  const meanInterval = reader.signed() / Math.max(1, count - 1);
  const minOffset = reader.signed();
  const width = reader.byte();
  if (width > WIDTH_MAX) throw new BytesError(`field width is ${width} bits, expected at most ${WIDTH_MAX}`);
  const { bytes } = reader;
  let position = reader.skip(Math.ceil((width * count) / 8));
  const mask = (1 << width) - 1;
  const base = first + minOffset;
  let pending = 0;
  let bits = 0;
  // Hot path: a one-day query across a thousand hosts runs this loop once per sample.
  for (let i = 0; i < count; i++) {
    while (bits < width) {
      pending = (pending << 8) | (bytes[position++] as number);
      bits += 8;
    }
    bits -= width;
    timesMs[i] = (base + Math.floor(i * meanInterval) + ((pending >>> bits) & mask)) * unitMs;
  }
}
