/**
 * Pure functions that convert samples to rows. New samples of a series are added to its tail, a row that grows by one
 * encoded part with each append and is cheap to rewrite. When the tail is full, its samples are re-encoded as a single
 * chunk, which is later merged with other chunks (chunk-merging.ts).
 */

import { joinSeries } from "../../core/model/history/join-series.js";
import type { NumberSeries, Series } from "../../core/model/history/series.js";
import { countNeededSamples, EVERY_SIX_MINUTES, getStepIndex } from "../../core/model/history/time-grid.js";
import { decodeChunk, encodeChunk, encodePart, getChunkKind } from "../codec/chunk-codec.js";
import { sliceSeries } from "../series.js";

/**
 * Maximum number of samples per chunk: two hours at one sample every 15 s. Larger chunks would compress better, but
 * short queries would decode many samples needlessly.
 */
export const CHUNK_SAMPLES_MAX = 512;

/**
 * Returns the sample limit for the tail of a series. All series in a cluster start at the same time, so with a common
 * limit, a single append would create all chunks and take ten times as long as usual. Limits are therefore staggered by
 * series: 512, 492 ... 372.
 */
export function getSamplesMax(seriesId: number): number {
  return CHUNK_SAMPLES_MAX - 20 * (seriesId % 8);
}

/**
 * Maximum chunk size. Larger chunks are split in two, so that several fit on a page (see PAGE_BYTES in database.ts).
 */
const CHUNK_BYTES_MAX = 2_000;

/**
 * Maximum tail size, enough for 512 samples of a slowly changing metric at 2 to 3 bytes each, plus the part headers.
 * Noisy metrics reach this limit sooner.
 */
const TAIL_BYTES_MAX = 4_096;

/** Sparse samples are stored only if they reduce the sample count by at least this factor. */
const SPARSE_FACTOR = 4;

/** A row of the tail or chunk table: one series from startMs to endMs, inclusive. */
export interface Segment {
  readonly startMs: number;
  readonly endMs: number;
  readonly count: number;
  readonly blob: Buffer;
}

/** A row of the chunk table. */
export interface Chunk extends Segment {
  /**
   * The chunk downsampled for queries with six-minute steps, in the same encoding as the full data. Omitted if it would
   * not be much smaller.
   */
  readonly sparse?: Buffer | undefined;
}

export interface GrowthResult {
  /** The new tail, which contains at least the newest sample. */
  readonly tail: Segment;
  /** Chunks moved out of the tail, in chronological order. */
  readonly chunks: readonly Chunk[];
}

/**
 * Adds samples to a tail, and moves older samples into chunks if it overflows.
 * @param tail the existing tail, if any
 * @param newSamples at least one sample, all newer than the tail
 * @param samplesMax the sample limit for a tail and for a chunk
 */
export function growTail(tail: Segment | undefined, newSamples: Series, samplesMax = CHUNK_SAMPLES_MAX): GrowthResult {
  if (tail === undefined) return splitTail(newSamples, samplesMax);
  const part = createSegment(newSamples, false);
  const isSameKind = getChunkKind(tail.blob) === newSamples.kind;
  if (isSameKind && fitsInTail(tail.count + part.count, tail.blob.length + part.blob.length, samplesMax)) {
    return { tail: joinSegments(tail, part), chunks: [] };
  }
  const existing = tryDecode(tail.blob);
  if (isSameKind && existing !== undefined)
    return splitTail(joinSeries([existing, newSamples]) ?? newSamples, samplesMax);
  // Either the metric has switched between numeric and string values, which need separate rows, or the tail is damaged.
  // A damaged tail is kept as a chunk, and the damage is reported when it is read.
  const { tail: rest, chunks } = splitTail(newSamples, samplesMax);
  return { tail: rest, chunks: [...(existing === undefined ? [tail] : createChunks(existing)), ...chunks] };
}

function tryDecode(blob: Buffer): Series | undefined {
  try {
    return decodeChunk(blob);
  } catch {
    return undefined;
  }
}

/**
 * Encodes a non-empty series as a part to append to a tail of the same kind. The result is valid until the next call.
 */
export function createPart(newSamples: Series): Segment {
  const { timesMs } = newSamples;
  const [startMs, endMs] = [timesMs[0] as number, timesMs[timesMs.length - 1] as number];
  return { startMs, endMs, count: timesMs.length, blob: encodePart(newSamples) };
}

/** Returns whether this many samples and bytes fit in a tail. */
export function fitsInTail(count: number, bytes: number, samplesMax: number): boolean {
  return count <= samplesMax && bytes <= TAIL_BYTES_MAX;
}

function joinSegments(tail: Segment, part: Segment): Segment {
  const blob = Buffer.concat([tail.blob, part.blob]);
  return { startMs: tail.startMs, endMs: part.endMs, count: tail.count + part.count, blob };
}

function splitTail(series: Series, samplesMax: number): GrowthResult {
  const chunks: Chunk[] = [];
  let rest = series;
  while (rest.timesMs.length > samplesMax) {
    chunks.push(...createChunks(sliceSeries(rest, 0, samplesMax)));
    rest = sliceSeries(rest, samplesMax);
  }
  const tail = createSegment(rest, false);
  if (tail.count === 1 || fitsInTail(tail.count, tail.blob.length, samplesMax)) return { tail, chunks };
  chunks.push(...createChunks(sliceSeries(rest, 0, tail.count - 1)));
  return { tail: createSegment(sliceSeries(rest, tail.count - 1), false), chunks };
}

function createChunks(series: Series): Chunk[] {
  const chunk = createChunk(series);
  if (chunk.blob.length <= CHUNK_BYTES_MAX || chunk.count === 1) return [chunk];
  const middle = chunk.count >>> 1;
  return [...createChunks(sliceSeries(series, 0, middle)), ...createChunks(sliceSeries(series, middle))];
}

/** Encodes a non-empty series as a chunk row, including sparse samples if they are worthwhile. */
export function createChunk(series: Series): Chunk {
  return { ...createSegment(series, true), sparse: series.kind === "number" ? encodeSparse(series) : undefined };
}

/**
 * Encodes a downsampled copy of a series for queries with six-minute steps. Returns undefined if the copy would contain
 * more than a quarter of the samples.
 */
function encodeSparse({ timesMs, values }: NumberSeries): Buffer | undefined {
  const indexes: number[] = [];
  let step = getStepIndex(EVERY_SIX_MINUTES, timesMs[0] as number);
  let first = 0;
  for (let i = 1; i <= timesMs.length; i++) {
    const next = i < timesMs.length ? getStepIndex(EVERY_SIX_MINUTES, timesMs[i] as number) : Number.NaN;
    if (next === step) continue;
    for (let j = Math.max(first, i - countNeededSamples(EVERY_SIX_MINUTES, step)); j < i; j++) indexes.push(j);
    [step, first] = [next, i];
  }
  if (indexes.length * SPARSE_FACTOR > timesMs.length) return undefined;
  const pick = (from: Float64Array) => Float64Array.from(indexes, (i) => from[i] as number);
  return encodeChunk({ kind: "number", timesMs: pick(timesMs), values: pick(values) }, false);
}

/** Encodes a series as a row. Compression is only worthwhile for rows that will not change again. */
function createSegment(series: Series, deflate: boolean): Segment {
  const { timesMs } = series;
  return {
    startMs: timesMs[0] as number,
    endMs: timesMs.at(-1) as number,
    count: timesMs.length,
    blob: encodeChunk(series, deflate),
  };
}
