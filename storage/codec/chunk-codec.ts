/**
 * Encodes samples of a series as a blob, and decodes them without losing a bit. Pure. ../sqlite/SCHEMA.md describes the bytes.
 * Changes need a new format number, and released formats remain readable. Texts have format 1, numbers format 2.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series, TextSeries } from "../../core/model/history/series.js";
import { ByteReader, BytesError, ByteWriter } from "./bytes.js";
import { PART_SAMPLES_MAX, Runs, readRunsPart, writeRunsPart } from "./chunk-runs.js";
import { readTexts, writeTexts } from "./chunk-texts.js";
import { readTimes, writeTimes } from "./chunk-times.js";

const FORMAT_1 = 1;
const FORMAT_2 = 2;
const TEXT = 1;
const DEFLATED = 2;

/**
 * Chunks have about 1 kB, so a window of 4 kB covers them, and small tables halve the time of a call compared with zlib's
 * defaults, at the same size.
 */
const DEFLATE_OPTIONS = { level: 1, windowBits: 12, memLevel: 5 } as const;

/** Far above any valid chunk; a damaged one must not fill the memory. */
const INFLATED_BYTES_MAX = 256 * 2 ** 20;

/** The blob is not a chunk, or has an unknown format. */
export class ChunkError extends Error {
  override readonly name = "ChunkError";
}

/** Shared, because allocating a buffer for each of the 35,000 parts of a spill took as long as filling it. */
const numbersWriter = new ByteWriter(4_096);

/** @returns the chunk, not deflated; valid until the next call of this function or encodeChunk */
export function encodePart(series: Series): Buffer {
  return series.kind === "number" ? encodeNumbers(series.timesMs, series.values) : encodeTexts(series, false);
}

/** @param deflate whether to deflate texts, worthwhile if they do not change any more; numbers are never deflated */
export function encodeChunk(series: Series, deflate: boolean): Buffer {
  if (series.kind === "number") return Buffer.from(encodeNumbers(series.timesMs, series.values));
  return encodeTexts(series, deflate);
}

function encodeTexts(series: TextSeries, deflate: boolean): Buffer {
  const writer = new ByteWriter(64 + 4 * series.timesMs.length);
  writer.varint(series.timesMs.length);
  writeTimes(writer, series.timesMs);
  writeTexts(writer, series.texts);
  const plain = writer.written();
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
  return writer.written();
}

/** @returns the kind of its samples, without decoding them */
export function kindOfChunk(blob: Uint8Array): Series["kind"] {
  return ((blob[1] ?? 0) & TEXT) === 0 ? "number" : "text";
}

/**
 * @param blob one or more chunks of the same kind in order of time; only the last may be deflated
 * @throws ChunkError
 */
export function decodeChunk(blob: Uint8Array): Series {
  const parts: Series[] = [];
  forEachPart(
    blob,
    (runs) => parts.push(samplesOf(runs)),
    (part) => parts.push(part),
  );
  const [first, ...others] = parts;
  if (first === undefined || others.some((part) => part.kind !== first.kind)) throw new ChunkError("its kinds differ");
  return others.length === 0 ? first : (joinSeries(parts) ?? first);
}

/**
 * Reads the parts of a blob of numbers in order of time.
 * @param takeRuns receives each part, valid only during the call
 * @param untilMs samples from this time on are not needed, and are not decoded
 * @throws ChunkError
 */
export function forEachNumberPart(blob: Uint8Array, takeRuns: (runs: Runs) => void, untilMs: number): void {
  const rejectTexts = () => {
    throw new ChunkError("its kinds differ");
  };
  forEachPart(blob, takeRuns, rejectTexts, untilMs);
}

/** Shared, because the caller has finished with a part before the next one is read. */
const scratch = new Runs();

function forEachPart(
  blob: Uint8Array,
  takeRuns: (runs: Runs) => void,
  takeTexts: (series: TextSeries) => void,
  untilMs = Number.POSITIVE_INFINITY,
): void {
  let reader = new ByteReader(blob);
  let isWhole = true;
  do {
    let part: TextSeries | undefined;
    try {
      const format = reader.byte();
      const flags = reader.byte();
      if (format === FORMAT_2 && flags === 0) isWhole = readRunsPart(reader, scratch, untilMs);
      else if (format === FORMAT_1 && (flags & ~DEFLATED) === TEXT) {
        if (flags & DEFLATED) reader = inflated(reader);
        part = decodeTexts(reader);
      } else
        throw new BytesError(`it begins with ${format}, ${flags}, expected texts in format 1 or numbers in format 2`);
    } catch (error) {
      throw new ChunkError(error instanceof Error ? error.message : String(error));
    }
    if (part === undefined) takeRuns(scratch);
    else takeTexts(part);
  } while (isWhole && reader.left > 0);
}

function samplesOf(runs: Runs): Series {
  const { count, steady, startMs, stepMs } = runs;
  const timesMs = new Float64Array(count);
  if (steady) for (let i = 0; i < count; i++) timesMs[i] = startMs + i * stepMs;
  else timesMs.set(runs.timesMs.subarray(0, count));
  return { kind: "number", timesMs, values: valuesOf(runs) };
}

function valuesOf({ count, runCount, ends, values: runValues }: Runs): Float64Array {
  const values = new Float64Array(count);
  let i = 0;
  for (let r = 0; r < runCount; r++) {
    const end = ends[r] as number;
    const value = runValues[r] as number;
    // Copied as bits, because as a number a NaN would lose its payload.
    if (Number.isNaN(value)) for (; i < end; i++) values.set(runValues.subarray(r, r + 1), i);
    else for (; i < end; i++) values[i] = value;
  }
  return values;
}

/** Inflates all remaining bytes. */
function inflated(reader: ByteReader): ByteReader {
  return new ByteReader(inflateRawSync(reader.raw(reader.left), { maxOutputLength: INFLATED_BYTES_MAX }));
}

function decodeTexts(reader: ByteReader): TextSeries {
  const count = reader.varint();
  // Each sample takes at least a byte for its time. Checked before allocating, because the count may be damaged.
  if (count > reader.left) throw new BytesError(`${count} samples in ${reader.left} bytes`);
  const timesMs = readTimes(reader, count);
  return { kind: "text", timesMs, texts: readTexts(reader, count) };
}
