/**
 * The SQLite store: one file for samples and events. If the file is damaged, at startup or during a write, it is
 * quarantined and a new one is created: the collector must neither stop nor lose new samples.
 */

import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { Database } from "better-sqlite3";
import { messageOf } from "../../core/base/errors.js";
import type { Archive } from "../../core/model/history/archive.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import { callMethod, forward } from "../forward.js";
import type { StoreHealth } from "../health.js";
import type { Store, StoreContext, StoreLog } from "../store.js";
import { SQLITE_TRAITS } from "../traits.js";
import { damagedBeside, looksLikeOurs, quarantine } from "./damaged-file.js";
import { openDatabase, openForReading } from "./database.js";
import { SqliteEventStore } from "./event-store.js";
import { Retention } from "./retention.js";
import { SqliteArchive } from "./sqlite-archive.js";
import { storageErrorOf } from "./sqlite-errors.js";

/** A disk that damages every new file must not be filled with them. Within this time, the error is reported instead. */
const QUARANTINE_EVERY_MS = HOUR_MS;

/** @throws StorageError */
export function openSqliteStore(context: StoreContext): Store {
  if (context.isReader === true) return storeOf(new SharedFile(context));
  const file = new HistoryFile(context);
  return { ...storeOf(file), events: guarded(file, "events", ["append", "read"]), health: () => file.health() };
}

interface ArchiveFile {
  readonly archive: SqliteArchive;
  readonly events?: SqliteEventStore;
  read<T>(work: () => Promise<T>): Promise<T>;
  write<T>(work: () => Promise<T>): Promise<T>;
}

const WRITING = ["append", "setLacksFrom"];

/** Calls the file's current archive or event store, with the file's way to handle damage. */
function guarded<T>(file: ArchiveFile, part: "archive" | "events", methods: readonly (keyof T & string)[]): T {
  return forward(methods, (method, args) => {
    const work = async () => callMethod(file[part] as object, method, args);
    return WRITING.includes(method) ? file.write(work) : file.read(work);
  });
}

function storeOf(file: ArchiveFile): Pick<Store, "archive" | "feed"> {
  const reads = ["read", "readMany", "bucketMany", "hostsOf", "coverage"] as const;
  const archive = guarded<Archive>(file, "archive", ["append", ...reads]);
  return {
    archive: { ...archive, traits: SQLITE_TRAITS, close: () => file.archive.close() },
    feed: guarded(file, "archive", ["written", "page", "held", "lacksFrom", "setLacksFrom"]),
  };
}

/** A file that another Grate process writes, and may replace. */
class SharedFile implements ArchiveFile {
  readonly #path: string;
  readonly #log: StoreLog;
  #opened: { readonly ino: number; readonly archive: SqliteArchive } | undefined;

  constructor({ stateDir, config, log }: StoreContext) {
    this.#path = resolve(stateDir, config.sqlite.file);
    this.#log = log;
  }

  /** Opened by the first call that succeeds, and again if the file was replaced. */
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
      if (isDamage(error)) this.#log.warn(readDamage(error));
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
  /** Quarantined files in the same directory, from this process or an earlier one. */
  #damaged: readonly string[] = [];
  /** Why the file was closed, until there is a new one. */
  #fault: unknown;
  #quarantinedAtMs = Number.NEGATIVE_INFINITY;
  /** Damage that a read has found in the current file; "" if there is none. */
  #readDamage = "";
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
      ({ archive: this.archive, events: this.events } = this.#stores());
    } catch (error) {
      this.#db.close();
      throw storageErrorOf(error, "open", this.#path);
    }
    this.#damaged = damagedBeside(this.#path);
    if (this.#damaged.length > 0) context.log.warn(this.#damagedMessage());
  }

  /** Runs work that writes. If the file is damaged, the work is repeated on a new one. */
  async write<T>(work: () => Promise<T>): Promise<T> {
    // The last attempt to create a new file failed for lack of space or permissions.
    if (this.#fault !== undefined) this.#renew(this.#fault);
    try {
      return await work();
    } catch (error) {
      this.#requireRecoverable(error);
      try {
        this.#db.close();
      } catch {
        // Anything not written back remains in the log file, which is quarantined too.
      }
      this.#fault = error;
      this.#renew(error);
      return await work();
    }
  }

  /**
   * Runs work that reads. The caller gets the error; damage is also reported in the store's health. The file stays in use,
   * because it still accepts samples.
   */
  async read<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (isDamage(error) && this.#readDamage === "") {
        this.#readDamage = readDamage(error);
        this.#context.log.warn(this.#readDamage);
      }
      throw error;
    }
  }

  #renew(fault: unknown): void {
    try {
      if (existsSync(this.#path)) this.#quarantine(fault);
      this.#db = this.#openDatabase();
    } catch (error) {
      throw storageErrorOf(error, "replace the damaged", this.#path);
    }
    ({ archive: this.archive, events: this.events } = this.#stores());
    this.#fault = undefined;
    this.#readDamage = "";
  }

  health(): StoreHealth {
    // Updated only while there are any, because health is requested every few seconds.
    if (this.#damaged.length > 0) this.#damaged = damagedBeside(this.#path);
    const messages = [this.#damaged.length === 0 ? "" : this.#damagedMessage(), this.#readDamage];
    const shown = messages.filter((message) => message !== "");
    const damagedFiles = this.#damaged.length + (this.#readDamage === "" ? 0 : 1);
    return { store: "sqlite", message: shown.join("; "), counters: { damagedFiles } };
  }

  #openDatabase(): Database {
    return openDatabase(this.#path, this.#context.log);
  }

  #stores(): { archive: SqliteArchive; events: SqliteEventStore } {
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

  /** @throws the error, unless a new file would solve it */
  #requireRecoverable(error: unknown): void {
    if (!isDamage(error) || !looksLikeOurs(this.#path)) throw error;
    if (this.#context.clock.nowMs() - this.#quarantinedAtMs < QUARANTINE_EVERY_MS) throw error;
  }

  #quarantine(error: unknown): void {
    const { clock, log } = this.#context;
    this.#quarantinedAtMs = clock.nowMs();
    const moved = quarantine(this.#path, this.#quarantinedAtMs);
    this.#damaged = damagedBeside(this.#path);
    const [fault] = messageOf(error).split(". ");
    log.warn(`${fault}. It was moved to ${moved}; history continues in a new file`);
  }

  #damagedMessage(): string {
    return (
      `${this.#damaged.join(", ")}: damaged, so its history is not shown; recover it with ` +
      "sqlite3's .recover, or a backup with grate restore. Move it elsewhere to end this message"
    );
  }
}

function readDamage(error: unknown): string {
  const [fault] = messageOf(error).split(". ");
  return `a read found damage: ${fault}; grate restore replaces it with a backup`;
}

function isDamage(error: unknown): boolean {
  return error instanceof StorageError && error.code === "storage-corrupt";
}
