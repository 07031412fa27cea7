/** Opens SQLite databases in this thread, for tests that inspect them. */
import type Database from "better-sqlite3";
import { storageSchema } from "../../../storage/config.js";
import { openDatabase } from "../../../storage/sqlite/database.js";
import type { StoreLog } from "../../../storage/store.js";

export const DEFAULT_CONFIG = storageSchema.parse(undefined);

/** A log that records all messages. */
export class RecordingLog implements StoreLog {
  readonly lines: string[] = [];
  info(message: string): void {
    this.lines.push(`info ${message}`);
  }
  warn(message: string): void {
    this.lines.push(`warn ${message}`);
  }
}

/** Opens a history database, by default with a log that records its messages. */
export function openTestDatabase(file: string, log: StoreLog = new RecordingLog()): Database.Database {
  return openDatabase(file, log);
}
