/**
 * Stores jobs in a SQLite file of their own, because they contain names of users: copies of the metrics' history have none,
 * and a name can be erased completely.
 *
 * Calls are synchronous and take a few ms. Commits do not wait for the disk, except once per 4 MB of changes: if the process
 * is killed, nothing is lost; after a power failure, the last minutes.
 */
import { rmSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import type { KeptJob } from "../../core/model/jobs/kept-job.js";
import type { JobQuestion } from "../../core/model/jobs/scheduler.js";
import { damagedBeside } from "../sqlite/damaged-file.js";
import { PrivateFile } from "../sqlite/private-file.js";
import { storageErrorOf } from "../sqlite/sqlite-errors.js";
import type { StoreLog } from "../store.js";
import { JobTables } from "./job-tables.js";
import { requireTables } from "./schema.js";

/** Suffixes of the database and the files that SQLite keeps next to it. */
const SUFFIXES = ["", "-wal", "-shm"];

export interface JobStoreOptions {
  /** Created with the first job. */
  readonly file: string;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/** If a method fails, it throws StorageError and has changed nothing. */
export class SqliteJobStore {
  readonly #path: string;
  readonly #file: PrivateFile<JobTables>;

  constructor(options: JobStoreOptions) {
    this.#path = options.file;
    this.#file = new PrivateFile({
      ...options,
      synchronous: "NORMAL",
      consequence:
        "jobs are recorded in a new file. The old one contains names of users: delete it when you no longer need it",
      open(db, file) {
        requireTables(db, file);
        return new JobTables(db);
      },
    });
  }

  running(): KeptJob[] {
    return this.#file.read((tables) => tables.running()) ?? [];
  }

  get(run: Pick<KeptJob, "source" | "id" | "startMs">, beforeMs: number): KeptJob | undefined {
    return this.#file.read((tables) => tables.get(run, beforeMs));
  }

  ended(question: JobQuestion): KeptJob[] {
    return this.#file.read((tables) => tables.ended(question)) ?? [];
  }

  save(jobs: readonly KeptJob[]): void {
    if (jobs.length > 0) this.#file.run("write to", (tables) => tables.save(jobs));
  }

  forget(beforeMs: number): boolean {
    return this.#file.read((tables) => tables.forget(beforeMs)) ?? false;
  }

  eraseUser(user: string): { jobs: number; damagedFiles: string[] } {
    const jobs = this.#file.read((tables, db) => {
      const count = tables.eraseUser(user);
      // Otherwise, the name would stay in the write-ahead log until it is overwritten.
      db.pragma("wal_checkpoint(TRUNCATE)");
      return count;
    });
    return { jobs: jobs ?? 0, damagedFiles: damagedBeside(this.#path) };
  }

  clear(): void {
    this.close();
    try {
      for (const path of [this.#path, ...damagedBeside(this.#path)]) {
        for (const suffix of SUFFIXES) rmSync(path + suffix, { force: true });
      }
    } catch (error) {
      throw storageErrorOf(error, "delete", this.#path);
    }
  }

  close(): void {
    this.#file.close();
  }
}
