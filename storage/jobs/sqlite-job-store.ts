import { rmSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import type { JobFilter } from "../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../core/model/jobs/stored-job.js";
import { listDamagedFiles } from "../sqlite/damaged-file.js";
import { PrivateFile } from "../sqlite/private-file.js";
import { toStorageError } from "../sqlite/sqlite-errors.js";
import type { StoreLog } from "../store.js";
import { JobTables } from "./job-tables.js";
import { ensureTables } from "./schema.js";

/** File name suffixes of the database and SQLite's auxiliary files. */
const SUFFIXES = ["", "-wal", "-shm"];

export interface JobStoreOptions {
  /** Path of the database, which is created when the first job is saved. */
  readonly file: string;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * Stores jobs in a separate SQLite file, because they contain user names. That way, copies of the metric history do not
 * contain any user names, and a name can be erased completely.
 *
 * Calls are synchronous and take a few ms. Commits sync to disk only once per 4 MB of changes, so nothing is lost if
 * the process is killed, but a power failure can lose the last few minutes.
 *
 * If a method fails, it throws StorageError and leaves the store unchanged.
 */
export class SqliteJobStore {
  readonly #path: string;
  readonly #file: PrivateFile<JobTables>;

  constructor(options: JobStoreOptions) {
    this.#path = options.file;
    this.#file = new PrivateFile({
      ...options,
      synchronous: "NORMAL",
      consequence:
        "jobs are now being recorded in a new file. The old file contains user names: delete it when you no longer need it",
      open(db, file) {
        ensureTables(db, file);
        return new JobTables(db);
      },
    });
  }

  running(): StoredJob[] {
    return this.#file.read((tables) => tables.listRunning()) ?? [];
  }

  get(run: Pick<StoredJob, "source" | "id" | "startMs">, beforeMs: number): StoredJob | undefined {
    return this.#file.read((tables) => tables.get(run, beforeMs));
  }

  ended(filter: JobFilter): StoredJob[] {
    return this.#file.read((tables) => tables.listFinished(filter)) ?? [];
  }

  save(jobs: readonly StoredJob[]): void {
    if (jobs.length > 0) this.#file.run("write to", (tables) => tables.save(jobs));
  }

  forget(beforeMs: number): boolean {
    return this.#file.read((tables) => tables.deleteOldJobs(beforeMs)) ?? false;
  }

  eraseUser(user: string): { jobs: number; damagedFiles: string[] } {
    const jobs = this.#file.read((tables, db) => {
      const count = tables.eraseUser(user);
      // Without this checkpoint, the name would remain in the write-ahead log until it is overwritten.
      db.pragma("wal_checkpoint(TRUNCATE)");
      return count;
    });
    return { jobs: jobs ?? 0, damagedFiles: listDamagedFiles(this.#path) };
  }

  clear(): void {
    this.close();
    try {
      for (const path of [this.#path, ...listDamagedFiles(this.#path)]) {
        for (const suffix of SUFFIXES) rmSync(path + suffix, { force: true });
      }
    } catch (error) {
      throw toStorageError(error, "delete", this.#path);
    }
  }

  close(): void {
    this.#file.close();
  }
}
