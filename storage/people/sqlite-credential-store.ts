import type { Clock } from "../../core/base/clock.js";
import { StorageError } from "../errors.js";
import { PrivateFile } from "../sqlite/private-file.js";
import type { StoreLog } from "../store.js";

/** The schema version, stored as PRAGMA user_version. */
export const SCHEMA_VERSION = 1;

export interface CredentialStoreOptions {
  readonly file: string;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * Stores sessions and tokens as JSON, keyed by the hash of their secret. If a method fails, it throws StorageError and
 * leaves the store unchanged.
 */
export class SqliteCredentialStore<Stored extends { readonly hash: string }> {
  readonly #file;

  constructor(options: CredentialStoreOptions) {
    this.#file = new PrivateFile({
      ...options,
      // A revoked session must not become valid again after a power failure.
      synchronous: "FULL",
      consequence: "all users must sign in again",
      open: (db, file) => {
        const version = db.pragma("user_version", { simple: true }) as number;
        if (version > SCHEMA_VERSION)
          throw new StorageError("storage-newer", `${file} was written by a different version of Grate`);
        db.exec("CREATE TABLE IF NOT EXISTS credential (hash TEXT PRIMARY KEY, json TEXT NOT NULL) STRICT");
        db.pragma(`user_version = ${SCHEMA_VERSION}`);
        return db;
      },
    });
  }

  load(): Stored[] {
    const select = "SELECT json FROM credential ORDER BY rowid";
    const rows = this.#file.read((db) => db.prepare<[], string>(select).pluck().all()) ?? [];
    return rows.map((json) => JSON.parse(json) as Stored);
  }

  save(credentials: readonly Stored[]): void {
    this.#file.run("write to", (db) => {
      const upsert = db.prepare(
        "INSERT INTO credential VALUES (?, ?) ON CONFLICT (hash) DO UPDATE SET json = excluded.json",
      );
      db.transaction(() =>
        credentials.forEach((credential) => void upsert.run(credential.hash, JSON.stringify(credential))),
      ).immediate();
    });
  }

  delete(hashes: readonly string[]): void {
    this.#file.run("write to", (db) => {
      const remove = db.prepare("DELETE FROM credential WHERE hash = ?");
      db.transaction(() => hashes.forEach((hash) => void remove.run(hash))).immediate();
    });
  }

  close(): void {
    this.#file.close();
  }
}
