import type { Database } from "better-sqlite3";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { StoreLog } from "../store.js";
import { prepareIntervalTrim } from "./written-intervals.js";

/**
 * Maximum number of rows checked per sweep. With 1,000 hosts x 35 metrics, an append every 10 minutes creates about
 * 2,700 chunks, so this is ample.
 */
const ROWS_PER_SWEEP_MAX = 10_000;

/** Number of rows deleted between size checks. At 250 to 1,000 bytes per row, that is about 300 kB. */
const ROWS_PER_QUERY = 500;

export interface RetentionOptions {
  /** Maximum age of samples and events; unlimited if absent. */
  readonly keepMs?: number | undefined;
  /** Maximum size of the pages in use; unlimited if absent. */
  readonly sizeBytesMax?: number | undefined;
  readonly clock: Clock;
  readonly log: StoreLog;
  /** Maximum number of rows per table in each sweep. */
  readonly rowsMax?: number;
}

/**
 * Deletes history that exceeds the configured age or size. It works incrementally after each append, to keep deletions
 * short. Only whole chunks are deleted, once their newest sample has expired. A failure only wastes space, and the next
 * append retries.
 *
 * New samples reuse the free pages; the file itself does not shrink. Compacting it would write more data than it frees.
 */
export class Retention {
  readonly #db: Database;
  readonly #options: RetentionOptions;
  readonly #rowsMax: number;
  readonly #sweepAge: (cutoffMs: number) => boolean;
  readonly #sweepSize: (bytesMax: number) => boolean;
  /** The series id at which the next sweep begins. Tails are checked round-robin. */
  #tailCursor = 0;
  #tooSmallLogged = false;

  constructor(db: Database, options: RetentionOptions) {
    this.#db = db;
    this.#options = options;
    this.#rowsMax = options.rowsMax ?? ROWS_PER_SWEEP_MAX;
    this.#sweepAge = this.#prepareAgeSweep();
    this.#sweepSize = this.#prepareSizeSweep();
  }

  /** Deletes one batch of expired or excess history, and returns whether any samples were deleted. */
  sweep(): boolean {
    const { keepMs, sizeBytesMax, clock } = this.#options;
    let deleted = false;
    if (keepMs !== undefined) {
      deleted = this.#trySweep(`history older than ${formatDuration(keepMs)}`, () =>
        this.#sweepAge(clock.nowMs() - keepMs),
      );
    }
    if (sizeBytesMax !== undefined) {
      deleted = this.#trySweep("the oldest history", () => this.#sweepSize(sizeBytesMax)) || deleted;
    }
    return deleted;
  }

  #trySweep(description: string, work: () => boolean): boolean {
    try {
      return work();
    } catch (error) {
      this.#options.log.warn(`cannot delete ${description}: ${getErrorMessage(error)}`);
      return false;
    }
  }

  #prepareAgeSweep(): (cutoffMs: number) => boolean {
    const db = this.#db;
    const max = this.#rowsMax;
    const chunks = db.prepare<[number, number]>(
      "DELETE FROM chunk WHERE id IN (SELECT id FROM chunk WHERE end_ms < ? ORDER BY end_ms LIMIT ?)",
    );
    const tails = db
      .prepare<[number, number, number], number>(
        "DELETE FROM tail WHERE series_id >= ? AND series_id < ? AND end_ms < ? RETURNING series_id",
      )
      .pluck();
    const series = db.prepare<[number]>("DELETE FROM series WHERE id = ?");
    const newestId = db.prepare<[], number | null>("SELECT max(series_id) FROM tail").pluck();
    const events = db.prepare<[number, number]>(
      "DELETE FROM event WHERE sequence IN (SELECT sequence FROM event ORDER BY sequence LIMIT ?) AND time_ms < ?",
    );
    const trimIntervals = prepareIntervalTrim(db);
    return db.transaction((cutoffMs: number) => {
      const chunkCount = chunks.run(cutoffMs, max).changes;
      // Delete a series once its newest sample has expired. Any remaining chunks are deleted separately, by age.
      const deletedIds = tails.all(this.#tailCursor, this.#tailCursor + max, cutoffMs);
      for (const id of deletedIds) series.run(id);
      this.#tailCursor += max;
      if (this.#tailCursor > (newestId.get() ?? 0)) this.#tailCursor = 0;
      events.run(max, cutoffMs);
      const hasDeleted = chunkCount + deletedIds.length > 0;
      if (hasDeleted) trimIntervals(cutoffMs);
      return hasDeleted;
    });
  }

  #prepareSizeSweep(): (bytesMax: number) => boolean {
    const db = this.#db;
    const deleteOldest = db
      .prepare<[number], number>(
        "DELETE FROM chunk WHERE id IN (SELECT id FROM chunk ORDER BY end_ms LIMIT ?) RETURNING end_ms",
      )
      .pluck();
    const trimIntervals = prepareIntervalTrim(db);
    const sweep = db.transaction((bytesMax: number) => {
      let rows = 0;
      while (rows < this.#rowsMax && getUsedBytes(db) > bytesMax) {
        const endsMs = deleteOldest.all(Math.min(ROWS_PER_QUERY, this.#rowsMax - rows));
        if (endsMs.length === 0) {
          this.#warnLimitTooSmall(bytesMax);
          break;
        }
        trimIntervals(Math.max(...endsMs));
        rows += endsMs.length;
      }
      return rows > 0;
    });
    // Check the size first, because usually no transaction is needed.
    return (bytesMax) => getUsedBytes(db) > bytesMax && sweep(bytesMax);
  }

  #warnLimitTooSmall(bytesMax: number): void {
    if (this.#tooSmallLogged) return;
    this.#tooSmallLogged = true;
    this.#options.log.warn(
      `cannot meet the size-limit of ${bytesMax} bytes: only series names, events and the newest samples of each series remain`,
    );
  }
}

/** Returns the size of the pages in use, in bytes. */
export function getUsedBytes(db: Database): number {
  const readPragma = (name: string) => db.pragma(name, { simple: true }) as number;
  return (readPragma("page_count") - readPragma("freelist_count")) * readPragma("page_size");
}
