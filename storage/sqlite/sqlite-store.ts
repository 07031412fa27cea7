/**
 * The SQLite store, which keeps samples and events in one file. If damage is found at startup or during a write, the
 * file is quarantined and replaced, because the collector must neither stop nor lose new samples.
 */

import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { Database } from "better-sqlite3";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Archive } from "../../core/model/history/archive.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import { callMethod, createForwardingProxy } from "../forward.js";
import type { StoreHealth } from "../health.js";
import type { Store, StoreContext, StoreLog } from "../store.js";
import { SQLITE_TRAITS } from "../traits.js";
import { listDamagedFiles, looksLikeGrateDatabase, quarantine } from "./damaged-file.js";
import { openDatabase, openForReading } from "./database.js";
import { SqliteEventStore } from "./event-store.js";
import { Retention } from "./retention.js";
import { SqliteArchive } from "./sqlite-archive.js";
import { toStorageError } from "./sqlite-errors.js";

/**
 * Minimum time between quarantines, so that a disk that corrupts every new file does not fill up with quarantined
 * copies. Within this interval, the error is reported instead.
 */
const QUARANTINE_INTERVAL_MS = HOUR_MS;

/**
 * Opens the SQLite store. A read-only store has no event store, does not report its health, and opens the file on first
 * use.
 * @throws StorageError
 */
export function openSqliteStore(context: StoreContext): Store {
  if (context.isReader === true) return createStore(new SharedFile(context));
  const file = new HistoryFile(context);
  return {
    ...createStore(file),
    events: createGuardedProxy(file, "events", ["append", "read"]),
    health: () => file.health(),
  };
}

interface ArchiveFile {
  readonly archive: SqliteArchive;
  readonly events?: SqliteEventStore;
  read<T>(work: () => Promise<T>): Promise<T>;
  write<T>(work: () => Promise<T>): Promise<T>;
}

const DISK_ERRORS = ["storage-full", "storage-io", "storage-locked"];

const WRITE_METHODS = ["append", "setBacklogStart"];

/**
 * Creates a proxy for the file's current archive or event store. Each call goes through the file's corruption handling.
 */
function createGuardedProxy<T>(
  file: ArchiveFile,
  part: "archive" | "events",
  methods: readonly (keyof T & string)[],
): T {
  return createForwardingProxy(methods, (method, args) => {
    const work = async () => callMethod(file[part] as object, method, args);
    return WRITE_METHODS.includes(method) ? file.write(work) : file.read(work);
  });
}

function createStore(file: ArchiveFile): Pick<Store, "archive" | "feed"> {
  const reads = ["read", "readMany", "bucketMany", "listHosts", "coverage"] as const;
  const archive = createGuardedProxy<Archive>(file, "archive", ["append", ...reads]);
  return {
    archive: { ...archive, traits: SQLITE_TRAITS, close: () => file.archive.close() },
    feed: createGuardedProxy(file, "archive", [
      "listIntervals",
      "readPage",
      "readHeldPage",
      "getBacklogStart",
      "setBacklogStart",
    ]),
  };
}

/** A database file that is written by another Grate process. That process may replace the file at any time. */
class SharedFile implements ArchiveFile {
  readonly #path: string;
  readonly #log: StoreLog;
  #opened: { readonly ino: number; readonly archive: SqliteArchive } | undefined;

  constructor({ stateDir, config, log }: StoreContext) {
    this.#path = resolve(stateDir, config.sqlite.file);
    this.#log = log;
  }

  /** Returns the archive. It is opened on first use, and reopened whenever the file has been replaced. */
  get archive(): SqliteArchive {
    const ino = statSync(this.#path, { throwIfNoEntry: false })?.ino ?? 0;
    if (this.#opened?.ino !== ino) {
      void this.#opened?.archive.close();
      this.#opened = undefined;
      this.#opened = { ino, archive: new SqliteArchive(openForReading(this.#path), this.#path) };
    }
    return this.#opened.archive;
  }

  async read<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (isDamage(error)) this.#log.warn(formatReadDamage(error));
      throw error;
    }
  }

  write<T>(work: () => Promise<T>): Promise<T> {
    return work();
  }
}

class HistoryFile implements ArchiveFile {
  readonly #context: StoreContext;
  readonly #path: string;
  #db: Database;
  /** Quarantined files in the same directory, including those left by earlier processes. */
  #damagedFiles: readonly string[] = [];
  /** The error that caused the file to be closed. Cleared once a new file has been created. */
  #failure: unknown;
  #quarantinedAtMs = Number.NEGATIVE_INFINITY;
  /** Describes damage that a read has found in the current file; "" if there is none. */
  #readDamageMessage = "";
  /** Why the file did not accept the last write; "" if it did. */
  #writeFailure = "";
  archive: SqliteArchive;
  events: SqliteEventStore;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#path = resolve(context.stateDir, context.config.sqlite.file);
    try {
      this.#db = this.#openDatabase();
    } catch (error) {
      this.#requireRecoverable(error);
      this.#quarantine(error);
      this.#db = this.#openDatabase();
    }
    try {
      ({ archive: this.archive, events: this.events } = this.#createStores());
    } catch (error) {
      this.#db.close();
      throw toStorageError(error, "open", this.#path);
    }
    this.#damagedFiles = listDamagedFiles(this.#path);
    if (this.#damagedFiles.length > 0) context.log.warn(this.#formatDamagedFiles());
  }

  /** Runs a write. A failure of the file or its disk is also reported in the store's health, until a write succeeds. */
  async write<T>(work: () => Promise<T>): Promise<T> {
    try {
      const result = await this.#writeOrReplace(work);
      this.#writeFailure = "";
      return result;
    } catch (error) {
      if (error instanceof StorageError && DISK_ERRORS.includes(error.code)) this.#writeFailure = error.message;
      throw error;
    }
  }

  /** Runs a write. If the file is damaged, the write is retried on a new file. */
  async #writeOrReplace<T>(work: () => Promise<T>): Promise<T> {
    // Try again to create a new file if the last attempt failed, for example because the disk was full.
    if (this.#failure !== undefined) this.#replaceFile(this.#failure);
    try {
      return await work();
    } catch (error) {
      this.#requireRecoverable(error);
      try {
        this.#db.close();
      } catch {
        // Changes that were not checkpointed remain in the write-ahead log, which is quarantined too.
      }
      this.#failure = error;
      this.#replaceFile(error);
      return await work();
    }
  }

  /**
   * Runs a read. Errors propagate to the caller, and damage is also reported in the store's health. The file stays in
   * use, because it still accepts samples.
   */
  async read<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (isDamage(error) && this.#readDamageMessage === "") {
        this.#readDamageMessage = formatReadDamage(error);
        this.#context.log.warn(this.#readDamageMessage);
      }
      throw error;
    }
  }

  #replaceFile(problem: unknown): void {
    try {
      if (existsSync(this.#path)) this.#quarantine(problem);
      this.#db = this.#openDatabase();
    } catch (error) {
      throw toStorageError(error, "replace the damaged", this.#path);
    }
    ({ archive: this.archive, events: this.events } = this.#createStores());
    this.#failure = undefined;
    this.#readDamageMessage = "";
  }

  health(): StoreHealth {
    // Refresh the list only while it is non-empty, because health is requested every few seconds.
    if (this.#damagedFiles.length > 0) this.#damagedFiles = listDamagedFiles(this.#path);
    const messages = [this.#damagedFiles.length === 0 ? "" : this.#formatDamagedFiles(), this.#readDamageMessage];
    const nonEmptyMessages = [...messages, this.#writeFailure].filter((message) => message !== "");
    const damagedFiles = this.#damagedFiles.length + (this.#readDamageMessage === "" ? 0 : 1);
    return { store: "sqlite", message: nonEmptyMessages.join("; "), counters: { damagedFiles } };
  }

  #openDatabase(): Database {
    return openDatabase(this.#path, this.#context.log);
  }

  #createStores(): { archive: SqliteArchive; events: SqliteEventStore } {
    const { clock, config, log } = this.#context;
    const { keep, "size-limit": sizeLimit } = config.sqlite;
    const retention =
      keep === undefined && sizeLimit === undefined
        ? undefined
        : new Retention(this.#db, { keepMs: keep, sizeBytesMax: sizeLimit, clock, log });
    return {
      archive: new SqliteArchive(this.#db, this.#path, { retention }),
      events: new SqliteEventStore(this.#db, this.#path),
    };
  }

  /** Rethrows the error unless replacing the database file would fix it. */
  #requireRecoverable(error: unknown): void {
    if (!isDamage(error) || !looksLikeGrateDatabase(this.#path)) throw error;
    if (this.#context.clock.nowMs() - this.#quarantinedAtMs < QUARANTINE_INTERVAL_MS) throw error;
  }

  #quarantine(error: unknown): void {
    const { clock, log } = this.#context;
    this.#quarantinedAtMs = clock.nowMs();
    const quarantinePath = quarantine(this.#path, this.#quarantinedAtMs);
    this.#damagedFiles = listDamagedFiles(this.#path);
    const [problem] = getErrorMessage(error).split(". ");
    log.warn(`${problem}. It was moved to ${quarantinePath}; history continues in a new file`);
  }

  #formatDamagedFiles(): string {
    return (
      `${this.#damagedFiles.join(", ")}: this file is damaged, so its history is not shown. Recover it with ` +
      "sqlite3's .recover, or restore a backup with grate restore. Move the file elsewhere to clear this message"
    );
  }
}

function formatReadDamage(error: unknown): string {
  const [problem] = getErrorMessage(error).split(". ");
  return `corruption detected while reading: ${problem}; use grate restore to restore a backup`;
}

function isDamage(error: unknown): boolean {
  return error instanceof StorageError && error.code === "storage-corrupt";
}
