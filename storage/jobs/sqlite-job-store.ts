import { rmSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import { TimeSlicer } from "../../core/base/time-slicer.js";
import type { JobFilter } from "../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../core/model/jobs/stored-job.js";
import { listDamagedFiles } from "../sqlite/damaged-file.js";
import { PrivateFile } from "../sqlite/private-file.js";
import { toStorageError } from "../sqlite/sqlite-errors.js";
import type { StoreLog } from "../store.js";
import { ERASE_STEP_ROWS, type JobMatch, JobTables } from "./job-tables.js";
import { ensureTables } from "./schema.js";

/** File name suffixes of the database and SQLite's auxiliary files. */
const SUFFIXES = ["", "-wal", "-shm"];

/** Number of records to read at a time. */
const LOAD_STEP_ROWS = 200;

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
 * Calls take a few ms, except those that return a promise, which run in time slices.
 * Commits sync to disk only once per 4 MB of changes, so nothing is lost if
 * the process is killed, but a power failure can lose the last few minutes.
 *
 * If a method fails, it throws StorageError and leaves the store unchanged.
 */
export class SqliteJobStore {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #file: PrivateFile<JobTables>;

  constructor(options: JobStoreOptions) {
    this.#path = options.file;
    this.#clock = options.clock;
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

  async search(filter: JobFilter): Promise<StoredJob[]> {
    const slicer = new TimeSlicer(this.#clock);
    const matches = await this.#findMatches(filter, slicer);
    const jobs: StoredJob[] = [];
    for (let i = 0; i < matches.length; i += LOAD_STEP_ROWS) {
      jobs.push(...(this.#file.read((tables) => tables.load(matches.slice(i, i + LOAD_STEP_ROWS))) ?? []));
      await slicer.next();
    }
    return jobs;
  }

  async #findMatches(filter: JobFilter, slicer: TimeSlicer): Promise<JobMatch[]> {
    const { limit, order } = filter;
    const keepBest = (all: JobMatch[]) =>
      (order === undefined ? all : all.sort((a, b) => b.lengthMs - a.lengthMs)).slice(0, limit);
    let matches: JobMatch[] = [];
    let toMs: number | undefined = filter.toMs;
    while (toMs !== undefined && (order !== undefined || matches.length < limit)) {
      const stepFilter: JobFilter = { ...filter, toMs };
      const step = this.#file.read((tables) => tables.searchStep(stepFilter));
      matches.push(...(step?.matches ?? []));
      if (matches.length > 2 * limit) matches = keepBest(matches);
      toMs = step?.nextToMs;
      await slicer.next();
    }
    return keepBest(matches);
  }

  save(jobs: readonly StoredJob[]): void {
    if (jobs.length > 0) this.#file.run("write to", (tables) => tables.save(jobs));
  }

  forget(beforeMs: number): boolean {
    return this.#file.read((tables) => tables.deleteOldJobs(beforeMs)) ?? false;
  }

  async eraseUser(user: string): Promise<{ jobs: number; damagedFiles: string[] }> {
    const slicer = new TimeSlicer(this.#clock);
    let jobs = 0;
    for (;;) {
      const count = this.#file.read((tables) => tables.eraseUser(user)) ?? 0;
      jobs += count;
      if (count < ERASE_STEP_ROWS) break;
      await slicer.next();
    }
    // Without this checkpoint, the name would remain in the write-ahead log until it is overwritten.
    this.#file.read((_, db) => db.pragma("wal_checkpoint(TRUNCATE)"));
    return { jobs, damagedFiles: listDamagedFiles(this.#path) };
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
