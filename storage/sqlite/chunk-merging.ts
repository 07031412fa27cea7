import type { Database } from "better-sqlite3";
import { joinSeries } from "../../core/model/history/join-series.js";
import { ChunkError, decodeChunk, getChunkKind } from "../codec/chunk-codec.js";
import { type Chunk, createChunk, type Segment } from "./tail-growth.js";

/** Number of chunks to merge at a time. A larger number would save writes, but reads would fetch more rows. */
const FAN_IN = 4;

/**
 * Upper limit on the number of samples in an input chunk, for each merge level. A tail has up to 512 samples, and four
 * merged tails have up to 2,048.
 */
const LEVEL_SAMPLE_LIMITS = [1_000, 4_000] as const;

/**
 * Maximum size of a merged chunk. Two such rows fill a page (PAGE_BYTES in database.ts); larger rows would leave much
 * of the page empty.
 */
const MERGED_BYTES_MAX = 4_000;

/**
 * Maximum number of chunks to scan. Noisy values produce chunks of about 200 samples, so a level may have more than
 * FAN_IN chunks.
 */
const SCANNED_CHUNKS_MAX = 12;

interface ChunkRow extends Segment {
  readonly id: number;
  readonly sparseBytes: number;
}

/**
 * Merges short chunks into long ones, so that a day of data for a series takes only a few rows. Merging happens during
 * the append that adds a chunk: four chunks of similar length are merged into one, and four merged chunks are merged
 * again. Each sample is therefore written three times. The work is spread across appends, because series fill their
 * tails at different times.
 */
export class ChunkMerger {
  /**
   * Number of chunks added to each series since its last merge. Counting avoids a database query on every append, which
   * would cost more than the merging itself. The counts reset on restart, so the next merge combines a few more chunks
   * than usual.
   */
  readonly #unmergedCounts = new Map<number, number>();
  readonly #selectNewest;
  readonly #remove;
  readonly #insert: (seriesId: number, chunk: Chunk) => void;

  constructor(db: Database, insert: (seriesId: number, chunk: Chunk) => void) {
    this.#insert = insert;
    this.#selectNewest = db.prepare<[number, number], ChunkRow>(
      `SELECT id, start_ms AS startMs, end_ms AS endMs, count, blob, coalesce(length(sparse), 0) AS sparseBytes FROM chunk
       WHERE series_id = ? ORDER BY start_ms DESC LIMIT ?`,
    );
    this.#remove = db.prepare<[number]>("DELETE FROM chunk WHERE id = ?");
  }

  /**
   * Merges the newest chunks of a series if enough have accumulated. Call it within the transaction that added the
   * chunks.
   */
  merge(seriesId: number, chunkCount: number): void {
    const unmergedCount = (this.#unmergedCounts.get(seriesId) ?? 0) + chunkCount;
    this.#unmergedCounts.set(seriesId, unmergedCount % FAN_IN);
    if (unmergedCount < FAN_IN) return;
    for (const [level, samplesMax] of LEVEL_SAMPLE_LIMITS.entries()) {
      const samplesMin = LEVEL_SAMPLE_LIMITS[level - 1] ?? 0;
      if (!this.#mergeLevel(seriesId, samplesMin, samplesMax)) return;
    }
  }

  /** Merges the newest chunks of one level, and returns whether any were merged. */
  #mergeLevel(seriesId: number, samplesMin: number, samplesMax: number): boolean {
    const candidates: ChunkRow[] = [];
    let bytes = 0;
    for (const row of this.#selectNewest.iterate(seriesId, SCANNED_CHUNKS_MAX)) {
      if (row.count < samplesMin || row.count >= samplesMax || getChunkKind(row.blob) !== "number") break;
      bytes += row.blob.length + row.sparseBytes;
      if (bytes > MERGED_BYTES_MAX) break;
      candidates.push(row);
    }
    if (candidates.length < FAN_IN) return false;
    candidates.reverse();
    const merged = mergeRows(candidates);
    if (merged === undefined) return false;
    for (const { id } of candidates) this.#remove.run(id);
    this.#insert(seriesId, merged);
    return true;
  }
}

/**
 * Combines rows into one chunk. Returns undefined if a row is damaged. The damaged row is left in place and reported
 * when it is read.
 */
function mergeRows(rows: readonly Segment[]): Chunk | undefined {
  try {
    const series = joinSeries(rows.map(({ blob }) => decodeChunk(blob)));
    return series === undefined ? undefined : createChunk(series);
  } catch (error) {
    if (error instanceof ChunkError) return undefined;
    throw error;
  }
}
