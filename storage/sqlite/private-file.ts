import { existsSync } from "node:fs";
import Database from "better-sqlite3";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreLog } from "../store.js";
import { quarantine } from "./damaged-file.js";
import { restrictToOwner } from "./database.js";
import { toStorageError } from "./sqlite-errors.js";

/** How long to wait for a lock. It is short so that an external tool reading the file cannot delay the collector. */
const LOCK_WAIT_MS = 100;
const CACHE_KIB = 2_000;
const WAL_BYTES_MAX = 8 * 2 ** 20;
/**
 * Minimum time between quarantines, so that a disk that keeps corrupting files does not fill up with quarantined
 * copies.
 */
const QUARANTINE_INTERVAL_MS = HOUR_MS;

export interface PrivateFileOptions<T> {
  /** Path of the database, which is created when the first record is written. */
  readonly file: string;
  /** With FULL, a commit waits for the disk. With NORMAL, a power failure may lose the last few minutes. */
  readonly synchronous: "FULL" | "NORMAL";
  /** Creates missing tables. @returns the object that `read` and `run` pass to their callbacks */
  readonly open: (db: Database.Database, file: string) => T;
  /** Describes what is lost if the file is damaged. Used in the log message. */
  readonly consequence: string;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * A small SQLite file that only its owner can read. Personal data is stored here so that copies of the metric history
 * do not contain any. Calls are synchronous. A damaged file is moved aside and replaced.
 *
 * If a method fails, it throws StorageError and leaves the data unchanged.
 */
export class PrivateFile<T> {
  readonly #options: PrivateFileOptions<T>;
  #open: { readonly db: Database.Database; readonly tables: T } | undefined;
  #quarantinedMs = Number.NEGATIVE_INFINITY;

  constructor(options: PrivateFileOptions<T>) {
    this.#options = options;
  }

  /** Runs `work` on the database, or returns undefined if the file does not exist yet. */
  read<R>(work: (tables: T, db: Database.Database) => R): R | undefined {
    if (this.#open === undefined && !existsSync(this.#options.file)) return undefined;
    return this.run("read", work);
  }

  /** Runs `work` on the database. If the file turns out to be damaged, retries on a new file. */
  run<R>(action: string, work: (tables: T, db: Database.Database) => R): R {
    const { file } = this.#options;
    const attempt = () => {
      try {
        this.#open ??= this.#openFile();
        return work(this.#open.tables, this.#open.db);
      } catch (error) {
        throw toStorageError(error, action, file);
      }
    };
    try {
      return attempt();
    } catch (error) {
      if (!this.#shouldQuarantine(error)) throw error;
      this.#quarantine(error);
      return attempt();
    }
  }

  close(): void {
    this.#open?.db.close();
    this.#open = undefined;
  }

  #openFile() {
    const { file, synchronous, open } = this.#options;
    restrictToOwner(file);
    const db = new Database(file, { timeout: LOCK_WAIT_MS });
    try {
      db.pragma("journal_mode = WAL");
      db.pragma(`synchronous = ${synchronous}`);
      // Overwrite deleted data.
      db.pragma("secure_delete = ON");
      db.pragma(`cache_size = -${CACHE_KIB}`);
      db.pragma(`journal_size_limit = ${WAL_BYTES_MAX}`);
      return { db, tables: open(db, file) };
    } catch (error) {
      db.close();
      throw error;
    }
  }

  #shouldQuarantine(error: unknown): boolean {
    if (!(error instanceof StorageError) || !["storage-corrupt", "storage-newer"].includes(error.code)) return false;
    return this.#options.clock.monotonicMs() - this.#quarantinedMs >= QUARANTINE_INTERVAL_MS;
  }

  #quarantine(error: unknown): void {
    const { file, clock, log, consequence } = this.#options;
    this.#quarantinedMs = clock.monotonicMs();
    try {
      this.close();
    } catch {
      // Changes that could not be checkpointed remain in the write-ahead log, which is quarantined too.
    }
    this.#open = undefined;
    const quarantinePath = quarantine(file, clock.nowMs());
    const [problem] = getErrorMessage(error).split(". ");
    log.warn(`${problem}. It was moved to ${quarantinePath}, and ${consequence}`);
  }
}
