/**
 * Opens and closes the database file. Opening creates the file if needed, verifies that it is a Grate database, and
 * runs an integrity check after a crash. Unrecognized files are rejected and left unchanged.
 */
import { chmodSync, closeSync, constants, mkdirSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";
import Database from "better-sqlite3";
import { getErrorCode } from "../../core/base/errors.js";
import { StorageError } from "../errors.js";
import type { StoreLog } from "../store.js";
import { rejectNetworkFileSystem } from "./file-system.js";
import { APPLICATION_ID, createTables, readSchemaVersion, SCHEMA_VERSION } from "./schema.js";
import { createCorruptError, createUnrecognizedError, toStorageError } from "./sqlite-errors.js";

/**
 * Database page size. Chunks are 0.5 to 4 kB, and with SQLite's default of 4 kB, a row above 2 kB would leave the rest
 * of its page empty. Larger pages make each changed row more expensive to write.
 */
const PAGE_BYTES = 8_192;

/**
 * Size of SQLite's page cache. A larger cache does not help: a spill scans all tails in order (about 30 MB for 1,000
 * hosts), so pages are evicted before they are reused, and the kernel caches them anyway. The better-sqlite3 default of
 * 16 MB was no faster.
 */
const CACHE_KIB = 4_000;

/**
 * Size to which the write-ahead log is truncated after a checkpoint. Otherwise, it would stay as large as the largest
 * append.
 */
const WAL_BYTES_MAX = 32 * 2 ** 20;

/** How long to wait for a lock held by another program, such as a backup. */
const LOCK_WAIT_MS = 5_000;

/**
 * Maximum size of a file to check after a crash. PRAGMA quick_check reads the whole file, which at this size takes a
 * third of a second from the page cache and a few seconds from a slow disk. Larger files are not checked, because
 * SQLite recovers from crashes automatically.
 */
const CHECK_BYTES_MAX = 256 * 2 ** 20;

/**
 * Opens the history database for writing, creating it if necessary. Runs an integrity check after an unclean shutdown.
 * @throws StorageError
 */
export function openDatabase(file: string, log: StoreLog): Database.Database {
  let db: Database.Database | undefined;
  try {
    mkdirSync(dirname(file), { recursive: true });
    rejectNetworkFileSystem(dirname(file));
    restrictToOwner(file);
    db = new Database(file, { timeout: LOCK_WAIT_MS });
    requireOwnDatabase(db, file);
    // This only has an effect while the file is empty.
    db.pragma(`page_size = ${PAGE_BYTES}`);
    db.pragma("journal_mode = WAL");
    db.pragma("synchronous = FULL");
    db.pragma(`cache_size = -${CACHE_KIB}`);
    db.pragma(`journal_size_limit = ${WAL_BYTES_MAX}`);
    createTables(db);
    if (readMeta(db, "clean") === "no") checkAfterCrash(db, file, log);
    markOpened(db, file, log);
    return db;
  } catch (error) {
    db?.close();
    throw toStorageError(error, "open", file);
  }
}

/**
 * Opens the file read-only, for use while another process is writing to it.
 * @throws StorageError
 */
export function openForReading(file: string): Database.Database {
  let db: Database.Database | undefined;
  try {
    db = new Database(file, { readonly: true, fileMustExist: true, timeout: LOCK_WAIT_MS });
    requireOwnDatabase(db, file);
    db.pragma(`cache_size = -${CACHE_KIB}`);
    return db;
  } catch (error) {
    db?.close();
    throw toStorageError(error, "open", file);
  }
}

/** Makes a new or existing file accessible only to its owner. SQLite applies the same mode to its auxiliary files. */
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
    // The disk is full or failing. All appended data is in the write-ahead log, and the file is checked at the next
    // startup.
  }
  // Closing the last connection checkpoints the write-ahead log and deletes it.
  db.close();
}

function requireOwnDatabase(db: Database.Database, file: string): void {
  // The first read throws SQLITE_NOTADB if the file is not a database.
  const tables = db.prepare("SELECT count(*) FROM sqlite_schema").pluck().get() as number;
  if (tables === 0) return;
  const id = db.pragma("application_id", { simple: true });
  if (id !== APPLICATION_ID)
    throw createUnrecognizedError(file, `it belongs to another program (application_id ${id})`);
  const version = readSchemaVersion(db);
  if (version !== SCHEMA_VERSION) {
    throw new StorageError(
      "storage-newer",
      `${file} has schema version ${version}, but this program uses version ${SCHEMA_VERSION}: it was written by a different ` +
        "version of Grate. Use that version, or move the file aside and start again",
    );
  }
}

/** Records that the file is in use. A full disk must not prevent startup, because the history can still be read. */
function markOpened(db: Database.Database, file: string, log: StoreLog): void {
  try {
    writeMeta(db, "clean", "no");
  } catch (error) {
    if (getErrorCode(error) !== "SQLITE_FULL") throw error;
    log.warn(`${file} is on a full file system: history can be read, but appends will fail until space is freed`);
  }
}

function checkAfterCrash(db: Database.Database, file: string, log: StoreLog): void {
  const bytes = statSync(file).size;
  if (bytes > CHECK_BYTES_MAX) {
    log.info(`${file} was not closed cleanly; skipping the integrity check because of its size (${bytes} bytes)`);
    return;
  }
  const result = db.pragma("quick_check(1)", { simple: true });
  if (result !== "ok")
    throw createCorruptError(file, `the post-crash integrity check reported: ${String(result).replaceAll("\n", " ")}`);
  log.info(`${file} was not closed cleanly; the integrity check found no damage`);
}

/** Returns a value from the meta table, or undefined if the key is not set. */
export function readMeta(db: Database.Database, key: string): string | undefined {
  return db.prepare("SELECT value FROM meta WHERE key = ?").pluck().get(key) as string | undefined;
}

/** Sets a key in the meta table, or deletes it if the value is undefined. */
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
