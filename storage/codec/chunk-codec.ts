/**
 * Pure functions that encode the samples of a series as a blob and decode them losslessly. ../sqlite/SCHEMA.md
 * describes the byte layout. Any change requires a new format number, and released formats must remain readable.
 * Strings use format 1, and numbers use format 2.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series, TextSeries } from "../../core/model/history/series.js";
import { ByteReader, BytesError, ByteWriter } from "./bytes.js";
import { PART_SAMPLES_MAX, Runs, readRunsPart, writeRunsPart } from "./chunk-runs.js";
import { readStrings, writeStrings } from "./chunk-strings.js";
import { readTimes, writeTimes } from "./chunk-times.js";

const FORMAT_1 = 1;
const FORMAT_2 = 2;
const TEXT = 1;
const DEFLATED = 2;

/**
 * Deflate options tuned for chunks of about 1 kB. The 4 kB window and small tables halve the time per call compared
 * with zlib's defaults, with the same output size.
 */
const DEFLATE_OPTIONS = { level: 1, windowBits: 12, memLevel: 5 } as const;

/** Maximum inflated size, which keeps a damaged chunk from exhausting memory. It is far larger than any valid chunk. */
const INFLATED_BYTES_MAX = 256 * 2 ** 20;

/** Thrown when a blob is not a chunk, or has an unknown format. */
export class ChunkError extends Error {
  override readonly name = "ChunkError";
}

/**
 * A writer that is reused across calls. A spill has 35,000 parts, and allocating a buffer for each part took as long as
 * filling the buffer.
 */
const numbersWriter = new ByteWriter(4_096);

/**
 * Encodes samples as a chunk without deflating it. The result is valid until the next call to this function or
 * encodeChunk.
 */
export function encodePart(series: Series): Buffer {
  return series.kind === "number" ? encodeNumbers(series.timesMs, series.values) : encodeTexts(series, false);
}

/**
 * Encodes samples as a chunk in a new buffer.
 * @param deflate whether to deflate strings, which is worthwhile once they no longer change; numbers are never deflated
 */
export function encodeChunk(series: Series, deflate: boolean): Buffer {
  if (series.kind === "number") return Buffer.from(encodeNumbers(series.timesMs, series.values));
  return encodeTexts(series, deflate);
}

function encodeTexts(series: TextSeries, deflate: boolean): Buffer {
  const writer = new ByteWriter(64 + 4 * series.timesMs.length);
  writer.varint(series.timesMs.length);
  writeTimes(writer, series.timesMs);
  writeStrings(writer, series.texts);
  const plain = writer.getWrittenBytes();
  const deflated = deflate ? deflateRawSync(plain, DEFLATE_OPTIONS) : plain;
  return deflated.length < plain.length
    ? Buffer.concat([Buffer.of(FORMAT_1, TEXT | DEFLATED), deflated])
    : Buffer.concat([Buffer.of(FORMAT_1, TEXT), plain]);
}

function encodeNumbers(timesMs: Float64Array, values: Float64Array): Buffer {
  const writer = numbersWriter;
  writer.clear();
  // Long series are split, because a part has a maximum length; a chunk may consist of several parts.
  let begin = 0;
  do {
    const end = begin + PART_SAMPLES_MAX;
    writer.byte(FORMAT_2);
    writer.byte(0);
    writeRunsPart(writer, timesMs.subarray(begin, end), values.subarray(begin, end));
    begin = end;
  } while (begin < timesMs.length);
  return writer.getWrittenBytes();
}

/** Returns the kind of samples in a chunk, without decoding them. */
export function getChunkKind(blob: Uint8Array): Series["kind"] {
  return ((blob[1] ?? 0) & TEXT) === 0 ? "number" : "text";
}

/**
 * Decodes a blob into a single series.
 * @param blob one or more chunks of the same kind in chronological order; only the last may be deflated
 * @throws ChunkError
 */
export function decodeChunk(blob: Uint8Array): Series {
  const parts: Series[] = [];
  forEachPart(
    blob,
    (runs) => parts.push(expandRuns(runs)),
    (part) => parts.push(part),
  );
  const [first, ...others] = parts;
  if (first === undefined || others.some((part) => part.kind !== first.kind))
    throw new ChunkError("it contains both numbers and strings");
  return others.length === 0 ? first : (joinSeries(parts) ?? first);
}

/**
 * Reads the parts of a numeric blob in chronological order.
 * @param onRuns receives each part, which is valid only during the call
 * @param untilMs samples from this time on are not needed, and are not decoded
 * @throws ChunkError
 */
export function forEachNumberPart(blob: Uint8Array, onRuns: (runs: Runs) => void, untilMs: number): void {
  const rejectStrings = () => {
    throw new ChunkError("it contains both numbers and strings");
  };
  forEachPart(blob, onRuns, rejectStrings, untilMs);
}

/**
 * A shared scratch buffer. Sharing is safe because the caller has finished with each part before the next one is read.
 */
const scratch = new Runs();

function forEachPart(
  blob: Uint8Array,
  onRuns: (runs: Runs) => void,
  onTexts: (series: TextSeries) => void,
  untilMs = Number.POSITIVE_INFINITY,
): void {
  let reader = new ByteReader(blob);
  let isFullyRead = true;
  do {
    let part: TextSeries | undefined;
    try {
      const format = reader.byte();
      const flags = reader.byte();
      if (format === FORMAT_2 && flags === 0) isFullyRead = readRunsPart(reader, scratch, untilMs);
      else if (format === FORMAT_1 && (flags & ~DEFLATED) === TEXT) {
        if (flags & DEFLATED) reader = inflateRest(reader);
        part = decodeTexts(reader);
      } else
        throw new BytesError(
          `unsupported format ${format} with flags ${flags}, expected strings in format 1 or numbers in format 2`,
        );
    } catch (error) {
      throw new ChunkError(error instanceof Error ? error.message : String(error));
    }
    if (part === undefined) onRuns(scratch);
    else onTexts(part);
  } while (isFullyRead && reader.remaining > 0);
}

function expandRuns(runs: Runs): Series {
  const { count, evenlySpaced: isEvenlySpaced, startMs, stepMs } = runs;
  const timesMs = new Float64Array(count);
  if (isEvenlySpaced) for (let i = 0; i < count; i++) timesMs[i] = startMs + i * stepMs;
  else timesMs.set(runs.timesMs.subarray(0, count));
  return { kind: "number", timesMs, values: expandValues(runs) };
}

function expandValues({ count, runCount, ends, values: runValues }: Runs): Float64Array {
  const values = new Float64Array(count);
  let i = 0;
  for (let r = 0; r < runCount; r++) {
    const end = ends[r] as number;
    const value = runValues[r] as number;
    // Copy NaN as raw bits to preserve its payload.
    if (Number.isNaN(value)) for (; i < end; i++) values.set(runValues.subarray(r, r + 1), i);
    else for (; i < end; i++) values[i] = value;
  }
  return values;
}

/** Inflates all remaining bytes. */
function inflateRest(reader: ByteReader): ByteReader {
  return new ByteReader(inflateRawSync(reader.raw(reader.remaining), { maxOutputLength: INFLATED_BYTES_MAX }));
}

function decodeTexts(reader: ByteReader): TextSeries {
  const count = reader.varint();
  // Each sample takes at least one byte for its timestamp. Check this before allocating, because the count may be
  // corrupt.
  if (count > reader.remaining) throw new BytesError(`${count} samples cannot fit in ${reader.remaining} bytes`);
  const timesMs = readTimes(reader, count);
  return { kind: "text", timesMs, texts: readStrings(reader, count) };
}
