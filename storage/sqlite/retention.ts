/**
 * Deletes history beyond the configured age or size, a little after each append, so that no deletion takes long. Only whole
 * chunks are deleted, when their newest sample is too old. A failure costs only space, and the next append tries again.
 *
 * New samples reuse the free pages; the file itself does not shrink. Moving pages to shorten it would write more than it
 * saves.
 */
import type { Database } from "better-sqlite3";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { StoreLog } from "../store.js";
import { prepareCut } from "./written-intervals.js";

/**
 * Rows checked in one sweep. With 1,000 hosts x 35 metrics, an append every 10 minutes creates about 2,700 chunks, so this
 * is ample.
 */
const ROWS_MAX = 10_000;

/** Rows deleted between two checks of the size, with 250 to 1,000 bytes each, about 300 kB. */
const ROWS_PER_QUERY = 500;

export interface RetentionOptions {
  /** Maximum age of samples and events; absent: unlimited. */
  readonly keepMs?: number | undefined;
  /** Maximum size of the pages in use; absent: unlimited. */
  readonly sizeBytesMax?: number | undefined;
  readonly clock: Clock;
  readonly log: StoreLog;
  /** Maximum number of rows for each table and sweep. */
  readonly rowsMax?: number;
}

export class Retention {
  readonly #db: Database;
  readonly #options: RetentionOptions;
  readonly #rowsMax: number;
  readonly #sweepAge: (cutoffMs: number) => boolean;
  readonly #sweepSize: (bytesMax: number) => boolean;
  /** Tails are checked in turn: the id at which the next sweep begins. */
  #tailCursor = 0;
  #tooSmallLogged = false;

  constructor(db: Database, options: RetentionOptions) {
    this.#db = db;
    this.#options = options;
    this.#rowsMax = options.rowsMax ?? ROWS_MAX;
    this.#sweepAge = this.#prepareAge();
    this.#sweepSize = this.#prepareSize();
  }

  /** @returns whether samples were deleted */
  sweep(): boolean {
    const { keepMs, sizeBytesMax, clock } = this.#options;
    let deleted = false;
    if (keepMs !== undefined) {
      deleted = this.#try(`history older than ${formatDuration(keepMs)}`, () => this.#sweepAge(clock.nowMs() - keepMs));
    }
    if (sizeBytesMax !== undefined) {
      deleted = this.#try("the oldest history", () => this.#sweepSize(sizeBytesMax)) || deleted;
    }
    return deleted;
  }

  #try(what: string, work: () => boolean): boolean {
    try {
      return work();
    } catch (error) {
      this.#options.log.warn(`cannot delete ${what}: ${messageOf(error)}`);
      return false;
    }
  }

  #prepareAge(): (cutoffMs: number) => boolean {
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
    const cutWritten = prepareCut(db);
    return db.transaction((cutoffMs: number) => {
      const chunkCount = chunks.run(cutoffMs, max).changes;
      // Deletes a series if its newest sample is too old; its last chunks are deleted by their own age.
      const forgotten = tails.all(this.#tailCursor, this.#tailCursor + max, cutoffMs);
      for (const id of forgotten) series.run(id);
      this.#tailCursor += max;
      if (this.#tailCursor > (newestId.get() ?? 0)) this.#tailCursor = 0;
      events.run(max, cutoffMs);
      const isAny = chunkCount + forgotten.length > 0;
      if (isAny) cutWritten(cutoffMs);
      return isAny;
    });
  }

  #prepareSize(): (bytesMax: number) => boolean {
    const db = this.#db;
    const oldest = db
      .prepare<[number], number>(
        "DELETE FROM chunk WHERE id IN (SELECT id FROM chunk ORDER BY end_ms LIMIT ?) RETURNING end_ms",
      )
      .pluck();
    const cutWritten = prepareCut(db);
    const sweep = db.transaction((bytesMax: number) => {
      let rows = 0;
      while (rows < this.#rowsMax && usedBytes(db) > bytesMax) {
        const endsMs = oldest.all(Math.min(ROWS_PER_QUERY, this.#rowsMax - rows));
        if (endsMs.length === 0) {
          this.#logTooSmall(bytesMax);
          break;
        }
        cutWritten(Math.max(...endsMs));
        rows += endsMs.length;
      }
      return rows > 0;
    });
    // Checked first, because usually no transaction is needed.
    return (bytesMax) => usedBytes(db) > bytesMax && sweep(bytesMax);
  }

  #logTooSmall(bytesMax: number): void {
    if (this.#tooSmallLogged) return;
    this.#tooSmallLogged = true;
    this.#options.log.warn(
      `the newest samples of each series, names and events alone take more than the size-limit of ${bytesMax} bytes`,
    );
  }
}

/** Size of the pages in use. */
export function usedBytes(db: Database): number {
  const number = (name: string) => db.pragma(name, { simple: true }) as number;
  return (number("page_count") - number("freelist_count")) * number("page_size");
}
