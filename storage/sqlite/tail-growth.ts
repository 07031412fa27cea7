/**
 * Converts samples to rows. New samples of a series are added to its tail, a row that grows by one encoded part with each
 * append and is cheap to rewrite. When the tail is full, its samples are encoded again as a whole and become a chunk, which
 * is merged with others later (chunk-merging.ts). Pure.
 */
import { EVERY_SIX_MINUTES, samplesOf, stepOf } from "../../core/model/history/held-at.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { NumberSeries, Series } from "../../core/model/history/series.js";
import { decodeChunk, encodeChunk, encodePart, kindOfChunk } from "../codec/chunk-codec.js";
import { sliceSeries } from "../series.js";

/** Two hours with a sample every 15 s. More would compress better, but short queries would decode many samples in vain. */
export const CHUNK_SAMPLES_MAX = 512;

/**
 * All series of a cluster begin at once. With the same limit for all, all chunks would be created in one append that takes
 * ten times as long as the others. Limits are therefore spread by series: 512, 492 ... 372.
 */
export function samplesMaxOf(seriesId: number): number {
  return CHUNK_SAMPLES_MAX - 20 * (seriesId % 8);
}

/** Larger chunks are split in two, so that several fit on a page (see PAGE_BYTES in database.ts). */
const CHUNK_BYTES_MAX = 2_000;

/**
 * Enough for 512 samples of slow metrics, with 2 to 3 bytes each, and the heads of parts. Noisy metrics reach it earlier.
 */
const TAIL_BYTES_MAX = 4_096;

/** Sparse samples are stored only if they are at most this fraction of all samples. */
const SPARSE_FACTOR = 4;

/** A row of the tables tail and chunk: one series from startMs to endMs, both included. */
export interface Segment {
  readonly startMs: number;
  readonly endMs: number;
  readonly count: number;
  readonly blob: Buffer;
}

/** A row of the table chunk. */
export interface Chunk extends Segment {
  /** The samples needed every six minutes, encoded like the others; absent if that saves little. */
  readonly sparse?: Buffer | undefined;
}

export interface Growth {
  /** Contains at least the newest sample. */
  readonly tail: Segment;
  /** Chunks moved out of the tail, in order of time. */
  readonly chunks: readonly Chunk[];
}

/**
 * @param tail the existing tail, if any
 * @param fresh at least one sample, all newer than the tail
 * @param samplesMax of a tail and of a chunk
 */
export function growTail(tail: Segment | undefined, fresh: Series, samplesMax = CHUNK_SAMPLES_MAX): Growth {
  if (tail === undefined) return splitTail(fresh, samplesMax);
  const part = segmentOf(fresh, false);
  const alike = kindOfChunk(tail.blob) === fresh.kind;
  if (alike && fits(tail.count + part.count, tail.blob.length + part.blob.length, samplesMax)) {
    return { tail: joined(tail, part), chunks: [] };
  }
  const held = decodedOrUndefined(tail.blob);
  if (alike && held !== undefined) return splitTail(joinSeries([held, fresh]) ?? fresh, samplesMax);
  // Either the metric has changed between number and text, which need separate rows, or the tail is damaged. A damaged tail
  // is kept as a chunk, and reading it reports the damage.
  const { tail: rest, chunks } = splitTail(fresh, samplesMax);
  return { tail: rest, chunks: [...(held === undefined ? [tail] : chunksOf(held)), ...chunks] };
}

function decodedOrUndefined(blob: Buffer): Series | undefined {
  try {
    return decodeChunk(blob);
  } catch {
    return undefined;
  }
}

/**
 * @param fresh at least one sample @returns all of them, to append to a tail of the same kind; valid until the next call
 */
export function partOf(fresh: Series): Segment {
  const { timesMs } = fresh;
  const [startMs, endMs] = [timesMs[0] as number, timesMs[timesMs.length - 1] as number];
  return { startMs, endMs, count: timesMs.length, blob: encodePart(fresh) };
}

/** Whether a tail may have this many samples and bytes. */
export function fits(count: number, bytes: number, samplesMax: number): boolean {
  return count <= samplesMax && bytes <= TAIL_BYTES_MAX;
}

function joined(tail: Segment, part: Segment): Segment {
  const blob = Buffer.concat([tail.blob, part.blob]);
  return { startMs: tail.startMs, endMs: part.endMs, count: tail.count + part.count, blob };
}

function splitTail(series: Series, samplesMax: number): Growth {
  const chunks: Chunk[] = [];
  let rest = series;
  while (rest.timesMs.length > samplesMax) {
    chunks.push(...chunksOf(sliceSeries(rest, 0, samplesMax)));
    rest = sliceSeries(rest, samplesMax);
  }
  const tail = segmentOf(rest, false);
  if (tail.count === 1 || fits(tail.count, tail.blob.length, samplesMax)) return { tail, chunks };
  chunks.push(...chunksOf(sliceSeries(rest, 0, tail.count - 1)));
  return { tail: segmentOf(sliceSeries(rest, tail.count - 1), false), chunks };
}

function chunksOf(series: Series): Chunk[] {
  const chunk = chunkOf(series);
  if (chunk.blob.length <= CHUNK_BYTES_MAX || chunk.count === 1) return [chunk];
  const middle = chunk.count >>> 1;
  return [...chunksOf(sliceSeries(series, 0, middle)), ...chunksOf(sliceSeries(series, middle))];
}

/** @param series at least one sample */
export function chunkOf(series: Series): Chunk {
  return { ...segmentOf(series, true), sparse: series.kind === "number" ? sparseOf(series) : undefined };
}

/** @returns undefined if it would be more than a quarter of the samples */
function sparseOf({ timesMs, values }: NumberSeries): Buffer | undefined {
  const kept: number[] = [];
  let step = stepOf(EVERY_SIX_MINUTES, timesMs[0] as number);
  let first = 0;
  for (let i = 1; i <= timesMs.length; i++) {
    const next = i < timesMs.length ? stepOf(EVERY_SIX_MINUTES, timesMs[i] as number) : Number.NaN;
    if (next === step) continue;
    for (let j = Math.max(first, i - samplesOf(EVERY_SIX_MINUTES, step)); j < i; j++) kept.push(j);
    [step, first] = [next, i];
  }
  if (kept.length * SPARSE_FACTOR > timesMs.length) return undefined;
  const pick = (from: Float64Array) => Float64Array.from(kept, (i) => from[i] as number);
  return encodeChunk({ kind: "number", timesMs: pick(timesMs), values: pick(values) }, false);
}

/** @param deflate worthwhile for rows that do not change any more */
function segmentOf(series: Series, deflate: boolean): Segment {
  const { timesMs } = series;
  return {
    startMs: timesMs[0] as number,
    endMs: timesMs.at(-1) as number,
    count: timesMs.length,
    blob: encodeChunk(series, deflate),
  };
}
