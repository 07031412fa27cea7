/**
 * Opens and closes the file: creates it or verifies that it is ours, and checks it for damage after a crash. Unknown files
 * are rejected and not changed.
 */
import { chmodSync, closeSync, constants, mkdirSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";
import Database from "better-sqlite3";
import { codeOf } from "../../core/base/errors.js";
import { StorageError } from "../errors.js";
import type { StoreLog } from "../store.js";
import { rejectNetworkFileSystem } from "./file-system.js";
import { APPLICATION_ID, createTables, SCHEMA_VERSION, versionOf } from "./schema.js";
import { corruptFile, storageErrorOf, unrecognizedFile } from "./sqlite-errors.js";

/**
 * Chunks have 0.5 to 4 kB. In pages of 4 kB, SQLite's default, a row above 2 kB leaves the rest of its page empty. In
 * larger pages, each changed row costs more writing.
 */
const PAGE_BYTES = 8_192;

/**
 * Page cache. A spill goes through all tails in order, about 30 MB for 1,000 hosts, so none of them is still cached when it
 * is needed again, and the kernel caches them anyway. 16 MB, the default of better-sqlite3, was no faster.
 */
const CACHE_KIB = 4_000;

/** After a checkpoint, the log file is truncated to this size. Otherwise, it would keep the size of the largest append. */
const LOG_BYTES_MAX = 32 * 2 ** 20;

/** How long to wait for the lock of another program, such as a backup. */
const LOCK_WAIT_MS = 5_000;

/**
 * PRAGMA quick_check reads the whole file: a third of a second for this size from memory, a few seconds from a slow disk.
 * Larger files are opened without it, because SQLite itself repairs the effects of a crash.
 */
const CHECK_BYTES_MAX = 256 * 2 ** 20;

/** @throws StorageError */
export function openDatabase(file: string, log: StoreLog): Database.Database {
  let db: Database.Database | undefined;
  try {
    mkdirSync(dirname(file), { recursive: true });
    rejectNetworkFileSystem(dirname(file));
    restrictToOwner(file);
    db = new Database(file, { timeout: LOCK_WAIT_MS });
    requireOurs(db, file);
    // Only has an effect while the file is empty.
    db.pragma(`page_size = ${PAGE_BYTES}`);
    db.pragma("journal_mode = WAL");
    db.pragma("synchronous = FULL");
    db.pragma(`cache_size = -${CACHE_KIB}`);
    db.pragma(`journal_size_limit = ${LOG_BYTES_MAX}`);
    createTables(db);
    if (readMeta(db, "clean") === "no") checkAfterCrash(db, file, log);
    markOpened(db, file, log);
    return db;
  } catch (error) {
    db?.close();
    throw storageErrorOf(error, "open", file);
  }
}

/** Opens the file read-only, while another process writes to it. @throws StorageError */
export function openForReading(file: string): Database.Database {
  let db: Database.Database | undefined;
  try {
    db = new Database(file, { readonly: true, fileMustExist: true, timeout: LOCK_WAIT_MS });
    requireOurs(db, file);
    db.pragma(`cache_size = -${CACHE_KIB}`);
    return db;
  } catch (error) {
    db?.close();
    throw storageErrorOf(error, "open", file);
  }
}

/** Makes a new or existing file accessible only to its owner. SQLite gives the files next to it the same mode. */
export function restrictToOwner(file: string): void {
  // With O_NONBLOCK, a FIFO without a reader causes an error instead of blocking forever.
  closeSync(openSync(file, constants.O_WRONLY | constants.O_CREAT | constants.O_NONBLOCK, 0o600));
  chmodSync(file, 0o600);
}

/** Closes the database and records that it was closed cleanly. Idempotent. */
export function closeDatabase(db: Database.Database): void {
  if (!db.open) return;
  try {
    writeMeta(db, "clean", "yes");
  } catch {
    // The disk is full or failing. Everything appended is in the log file, and the next start checks the file.
  }
  // The last connection writes the log to the database and deletes it.
  db.close();
}

function requireOurs(db: Database.Database, file: string): void {
  // The first read throws SQLITE_NOTADB if the file is not a database.
  const tables = db.prepare("SELECT count(*) FROM sqlite_schema").pluck().get() as number;
  if (tables === 0) return;
  const id = db.pragma("application_id", { simple: true });
  if (id !== APPLICATION_ID) throw unrecognizedFile(file, `it belongs to another program (application_id ${id})`);
  const version = versionOf(db);
  if (version !== SCHEMA_VERSION) {
    throw new StorageError(
      "storage-newer",
      `${file} has schema version ${version}, this program uses version ${SCHEMA_VERSION}: it was written by another ` +
        "version of Grate. Use that one, or move the file aside and start again",
    );
  }
}

/** A full disk must not prevent a start, because the history can still be read. */
function markOpened(db: Database.Database, file: string, log: StoreLog): void {
  try {
    writeMeta(db, "clean", "no");
  } catch (error) {
    if (codeOf(error) !== "SQLITE_FULL") throw error;
    log.warn(`${file} is on a full file system: history can be read, but appends will fail until there is space`);
  }
}

function checkAfterCrash(db: Database.Database, file: string, log: StoreLog): void {
  const bytes = statSync(file).size;
  if (bytes > CHECK_BYTES_MAX) {
    log.info(`${file} was not closed last time; it is not checked for damage because of its size (${bytes} bytes)`);
    return;
  }
  const result = db.pragma("quick_check(1)", { simple: true });
  if (result !== "ok")
    throw corruptFile(file, `the check after a crash found: ${String(result).replaceAll("\n", " ")}`);
  log.info(`${file} was not closed last time; checked, no damage found`);
}

export function readMeta(db: Database.Database, key: string): string | undefined {
  return db.prepare("SELECT value FROM meta WHERE key = ?").pluck().get(key) as string | undefined;
}

/** @param value undefined deletes the key */
export function writeMeta(db: Database.Database, key: string, value: string | undefined): void {
  if (value === undefined) {
    db.prepare("DELETE FROM meta WHERE key = ?").run(key);
    return;
  }
  db.prepare("INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value").run(
    key,
    value,
  );
}
