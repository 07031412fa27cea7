/**
 * A small SQLite file that only its owner can read, for records about people, so that copies of the metrics' history contain
 * none. Calls are synchronous. A damaged file is moved aside and replaced by a new one.
 */

import { existsSync } from "node:fs";
import Database from "better-sqlite3";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreLog } from "../store.js";
import { quarantine } from "./damaged-file.js";
import { restrictToOwner } from "./database.js";
import { storageErrorOf } from "./sqlite-errors.js";

/** A tool that reads the file must not delay the collector. */
const LOCK_WAIT_MS = 100;
const CACHE_KIB = 2_000;
const LOG_BYTES_MAX = 8 * 2 ** 20;
/** A disk that damages one file after another must not be filled with them. */
const QUARANTINE_EVERY_MS = HOUR_MS;

export interface PrivateFileOptions<T> {
  /** Created with the first record. */
  readonly file: string;
  /** FULL: a commit waits for the disk. NORMAL: a power failure may cost the last minutes. */
  readonly synchronous: "FULL" | "NORMAL";
  /** Creates missing tables. @returns the object that `read` and `run` pass to their callbacks */
  readonly open: (db: Database.Database, file: string) => T;
  /** What follows from a damaged file, for the log message. */
  readonly consequence: string;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/** If a method fails, it throws StorageError and has changed nothing. */
export class PrivateFile<T> {
  readonly #options: PrivateFileOptions<T>;
  #open: { readonly db: Database.Database; readonly tables: T } | undefined;
  #quarantinedMs = Number.NEGATIVE_INFINITY;

  constructor(options: PrivateFileOptions<T>) {
    this.#options = options;
  }

  /** @returns undefined if the file does not exist yet */
  read<R>(work: (tables: T, db: Database.Database) => R): R | undefined {
    if (this.#open === undefined && !existsSync(this.#options.file)) return undefined;
    return this.run("read", work);
  }

  /** If the file turns out to be damaged, repeats the work on a new one. */
  run<R>(action: string, work: (tables: T, db: Database.Database) => R): R {
    const { file } = this.#options;
    const attempt = () => {
      try {
        this.#open ??= this.#openFile();
        return work(this.#open.tables, this.#open.db);
      } catch (error) {
        throw storageErrorOf(error, action, file);
      }
    };
    try {
      return attempt();
    } catch (error) {
      if (!this.#isUseless(error)) throw error;
      this.#setAside(error);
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
      // Overwrites deleted data.
      db.pragma("secure_delete = ON");
      db.pragma(`cache_size = -${CACHE_KIB}`);
      db.pragma(`journal_size_limit = ${LOG_BYTES_MAX}`);
      return { db, tables: open(db, file) };
    } catch (error) {
      db.close();
      throw error;
    }
  }

  #isUseless(error: unknown): boolean {
    if (!(error instanceof StorageError) || !["storage-corrupt", "storage-newer"].includes(error.code)) return false;
    return this.#options.clock.monotonicMs() - this.#quarantinedMs >= QUARANTINE_EVERY_MS;
  }

  #setAside(error: unknown): void {
    const { file, clock, log, consequence } = this.#options;
    this.#quarantinedMs = clock.monotonicMs();
    try {
      this.close();
    } catch {
      // Changes that it could not write back stay in the write-ahead log, which is moved too.
    }
    this.#open = undefined;
    const moved = quarantine(file, clock.nowMs());
    const [fault] = messageOf(error).split(". ");
    log.warn(`${fault}. It was moved to ${moved}, and ${consequence}`);
  }
}
