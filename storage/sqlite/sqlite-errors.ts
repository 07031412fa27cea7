/** SQLite store errors. Each message names the action and the file, and suggests a remedy. */
import type { Database } from "better-sqlite3";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { StorageError } from "../errors.js";

/**
 * Converts a SQLite or system error to a StorageError with the matching code.
 * @param action what was attempted, for example "append to"
 */
export function toStorageError(error: unknown, action: string, file: string): StorageError {
  if (error instanceof StorageError) return error;
  const cause = getErrorMessage(error);
  const code = getErrorCode(error);
  if (code.startsWith("SQLITE_CORRUPT") || code === "SQLITE_NOTADB")
    return createCorruptError(file, `cannot ${action} it: ${cause}`);
  if (code.startsWith("SQLITE_FULL") || code === "ENOSPC") {
    return new StorageError(
      "storage-full",
      `cannot ${action} ${file}: no space is left (${cause}); nothing was written`,
    );
  }
  if (code.startsWith("SQLITE_BUSY") || code.startsWith("SQLITE_LOCKED")) {
    return new StorageError("storage-locked", `cannot ${action} ${file}: it is locked by another process (${cause})`);
  }
  if (/^SQLITE_(?:IOERR|READONLY|CANTOPEN|PERM|AUTH)|^E[A-Z]+$/.test(code)) {
    return new StorageError(
      "storage-io",
      `cannot ${action} ${file}: ${cause} (${code}); the file and its directory must be readable and writable`,
    );
  }
  return new StorageError("storage-error", `cannot ${action} ${file}: ${cause}${code === "" ? "" : ` (${code})`}`);
}

/**
 * Creates the error for a file that is not a Grate database.
 * @param reason for example "it belongs to another program"
 */
export function createUnrecognizedError(file: string, reason: string): StorageError {
  return new StorageError(
    "storage-unrecognized",
    `${file} is not a Grate database: ${reason}. Move it aside and start again, or choose another file with storage.sqlite.file`,
  );
}

/**
 * Creates the error for a damaged database, including instructions for starting over.
 * @param problem what is wrong with the file
 */
export function createCorruptError(file: string, problem: string): StorageError {
  return new StorageError(
    "storage-corrupt",
    `${file} is not a valid Grate SQLite database: ${problem}. ` +
      `Move it aside together with ${file}-wal and ${file}-shm, if they exist, and start again: a new one will be created`,
  );
}

/**
 * Runs `work` if the database is open, and converts its errors.
 * @throws StorageError naming the action and the file
 */
export function withDatabase<T>(db: Database, file: string, action: string, work: () => T): T {
  if (!db.open) throw new StorageError("storage-closed", `cannot ${action} ${file}: it is closed`);
  try {
    return work();
  } catch (error) {
    throw toStorageError(error, action, file);
  }
}
