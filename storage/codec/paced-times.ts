/**
 * Encodes times that are nearly evenly spaced, as the ages in Ganglia's documents make them, by their distance from evenly
 * spaced times, in fields of a few bits. This is smaller than predicting each time from the previous ones
 * (packed-integers.ts), and many times faster to read.
 */
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";
import { bitsOf } from "./packed-integers.js";

/** Together with up to seven pending bits, a field stays within 31 bits. */
const WIDTH_MAX = 24;

/** Additional bits before the fields, compared with other encodings. */
const HEAD_BITS = 16;

/**
 * @param head a byte written first
 * @param whole integers @param count their number, at least one
 * @returns false, without writing anything, if writeIntegers would need fewer bytes, approximately
 */
export function writePaced(writer: ByteWriter, head: number, whole: Float64Array, count: number): boolean {
  const first = whole[0] as number;
  const span = (whole[count - 1] as number) - first;
  const pace = span / (count - 1);
  let [least, most, integerBits] = [0, 0, 0];
  let [previous, step] = [first, (whole[1] as number) - first];
  // Hot: runs for each sample of a spill.
  for (let i = 1; i < count; i++) {
    const time = whole[i] as number;
    const off = time - first - Math.floor(i * pace);
    if (off < least) least = off;
    else if (off > most) most = off;
    integerBits += bitsOf(time - previous - step);
    step = time - previous;
    previous = time;
  }
  const width = Math.ceil(Math.log2(most - least + 1));
  if (width > WIDTH_MAX || HEAD_BITS + width * count >= integerBits) return false;
  writer.byte(head);
  writer.signed(first);
  writer.signed(span);
  writer.signed(least);
  writer.byte(width);
  let [held, bits] = [0, 0];
  for (let i = 0; i < count; i++) {
    held = (held << width) | ((whole[i] as number) - first - Math.floor(i * pace) - least);
    bits += width;
    while (bits >= 8) {
      bits -= 8;
      writer.byte((held >>> bits) & 255);
    }
  }
  if (bits > 0) writer.byte((held << (8 - bits)) & 255);
  return true;
}

/**
 * @param count at least one @param unitMs unit of the stored integers @param timesMs receives the times; at least as long
 * @throws BytesError
 */
export function readPaced(reader: ByteReader, count: number, unitMs: number, timesMs: Float64Array): void {
  const first = reader.signed();
  const pace = reader.signed() / Math.max(1, count - 1);
  const least = reader.signed();
  const width = reader.byte();
  if (width > WIDTH_MAX) throw new BytesError(`fields of ${width} bits, at most ${WIDTH_MAX} are known`);
  const { bytes } = reader;
  let at = reader.skip(Math.ceil((width * count) / 8));
  const mask = (1 << width) - 1;
  const leastOf = first + least;
  let held = 0;
  let bits = 0;
  // Hot: runs for each sample of a day of a thousand hosts.
  for (let i = 0; i < count; i++) {
    while (bits < width) {
      held = (held << 8) | (bytes[at++] as number);
      bits += 8;
    }
    bits -= width;
    timesMs[i] = (leastOf + Math.floor(i * pace) + ((held >>> bits) & mask)) * unitMs;
  }
}
