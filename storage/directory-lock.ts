/**
 * Prevents a second process from using a directory. The lock is an open SQLite transaction, so it is released when the
 * process exits.
 */
import { readFileSync, writeFileSync } from "node:fs";
import Database from "better-sqlite3";
import { getErrorCode } from "../core/base/errors.js";

export interface DirectoryLock {
  /** Releases the lock. Idempotent. */
  release(): void;
}

export interface LockOptions {
  /** Path of the lock database. The holder's name is written to a separate file. */
  readonly path: string;
  readonly holderPath: string;
  /** Name of this process. Another process that fails to acquire the lock shows this name in its error message. */
  readonly holder: string;
  /** How long to wait for the lock. The previous holder may be about to exit, or may not have written its name yet. */
  readonly waitMs: number;
}

/**
 * Tries to lock a directory for this process.
 * @returns the lock, or the name of its current holder
 * @throws system errors
 */
export function lockDirectory({ path, holderPath, holder, waitMs }: LockOptions): DirectoryLock | string {
  let db: Database.Database | undefined;
  try {
    db = new Database(path, { timeout: waitMs });
    // The database is never written to, so an in-memory journal is enough and leaves no file behind.
    db.pragma("journal_mode = MEMORY");
    db.exec("BEGIN IMMEDIATE");
    writeFileSync(holderPath, holder);
    const lockedDb = db;
    return { release: () => void lockedDb.close() };
  } catch (error) {
    db?.close();
    if (getErrorCode(error) !== "SQLITE_BUSY") throw error;
    return readFileSync(holderPath, "utf8");
  }
}
