/** Persistent storage for jobs. If a method throws, the store is left unchanged. */

import type { JobFilter, JobRecord } from "../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../core/model/jobs/stored-job.js";

/** The fields that uniquely identify one run of a job. */
export type RunKey = Pick<JobRecord, "source" | "id" | "startMs">;

export interface JobStore {
  /** Returns the jobs that were running when they were stored. */
  running(): StoredJob[];
  /**
   * Returns the run with the given start time. If there is no such run, returns the job's latest run that started
   * before `beforeMs`.
   */
  get(run: RunKey, beforeMs: number): StoredJob | undefined;
  /**
   * Returns the matching finished jobs. The filter's sort order determines which jobs are omitted if there are too
   * many.
   */
  ended(filter: JobFilter): StoredJob[];
  /** Like `ended`, but in time slices, for filters that may have to examine the whole history. */
  search(filter: JobFilter): Promise<StoredJob[]>;
  /** Saves the jobs, replacing any stored versions. */
  save(jobs: readonly StoredJob[]): void;
  /**
   * Deletes a batch of jobs that ended before the given time (epoch ms).
   * @returns whether more such jobs remain
   */
  forget(beforeMs: number): boolean;
  /** Replaces the user's name, account and job names with ERASED, in time slices. A failure may leave some. */
  eraseUser(user: string): Promise<{ readonly jobs: number; readonly damagedFiles: readonly string[] }>;
  /** Deletes all jobs. */
  clear(): void;
  /** Closes the store. Idempotent. */
  close(): void;
}
