/**
 * Merges short chunks into long ones, so that a day of a series takes only a few rows. This happens in the append that adds
 * a chunk: four chunks of similar length become one, and four of those are merged again. Each sample is therefore written
 * three times. The work is spread over appends, because series fill their tails at different times.
 */
import type { Database } from "better-sqlite3";
import { joinSeries } from "../../core/model/history/join-series.js";
import { ChunkError, decodeChunk, kindOfChunk } from "../codec/chunk-codec.js";
import { type Chunk, chunkOf, type Segment } from "./tail-growth.js";

/** Number of chunks to merge. A larger number would save writes, but reads would find more rows. */
const FAN_IN = 4;

/** Upper limits of samples for chunks of similar length: a tail has up to 512, four of them up to 2,048. */
const LEVELS = [1_000, 4_000] as const;

/** Two such rows fill a page (PAGE_BYTES in database.ts); longer ones would leave much of it empty. */
const MERGED_BYTES_MAX = 4_000;

/** Number of chunks to read. Noisy values have chunks of about 200 samples, so there may be more than FAN_IN. */
const LOOKED_AT = 12;

interface ChunkRow extends Segment {
  readonly id: number;
  readonly sparseBytes: number;
}

export class ChunkMerger {
  /**
   * Number of new chunks of each series since the last merge; checking each time would cost more than merging. After a
   * start, it begins at zero, and a few more chunks are merged at once.
   */
  readonly #waiting = new Map<number, number>();
  readonly #newest;
  readonly #remove;
  readonly #insert: (seriesId: number, chunk: Chunk) => void;

  constructor(db: Database, insert: (seriesId: number, chunk: Chunk) => void) {
    this.#insert = insert;
    this.#newest = db.prepare<[number, number], ChunkRow>(
      `SELECT id, start_ms AS startMs, end_ms AS endMs, count, blob, coalesce(length(sparse), 0) AS sparseBytes FROM chunk
       WHERE series_id = ? ORDER BY start_ms DESC LIMIT ?`,
    );
    this.#remove = db.prepare<[number]>("DELETE FROM chunk WHERE id = ?");
  }

  /** Call within the transaction that added chunks to the series. */
  merge(seriesId: number, chunkCount: number): void {
    const waiting = (this.#waiting.get(seriesId) ?? 0) + chunkCount;
    this.#waiting.set(seriesId, waiting % FAN_IN);
    if (waiting < FAN_IN) return;
    for (const [level, samplesMax] of LEVELS.entries()) {
      const samplesMin = LEVELS[level - 1] ?? 0;
      if (!this.#mergeLevel(seriesId, samplesMin, samplesMax)) return;
    }
  }

  /** @returns whether chunks were merged */
  #mergeLevel(seriesId: number, samplesMin: number, samplesMax: number): boolean {
    const alike: ChunkRow[] = [];
    let bytes = 0;
    for (const row of this.#newest.iterate(seriesId, LOOKED_AT)) {
      if (row.count < samplesMin || row.count >= samplesMax || kindOfChunk(row.blob) !== "number") break;
      bytes += row.blob.length + row.sparseBytes;
      if (bytes > MERGED_BYTES_MAX) break;
      alike.push(row);
    }
    if (alike.length < FAN_IN) return false;
    alike.reverse();
    const merged = mergedOf(alike);
    if (merged === undefined) return false;
    for (const { id } of alike) this.#remove.run(id);
    this.#insert(seriesId, merged);
    return true;
  }
}

/** @returns undefined if one of them is damaged; it is not changed, and reading it reports the damage */
function mergedOf(rows: readonly Segment[]): Chunk | undefined {
  try {
    const series = joinSeries(rows.map(({ blob }) => decodeChunk(blob)));
    return series === undefined ? undefined : chunkOf(series);
  } catch (error) {
    if (error instanceof ChunkError) return undefined;
    throw error;
  }
}
