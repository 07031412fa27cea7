/** Where jobs are kept across restarts. Every method may throw; then nothing was changed. */
import type { KeptJob } from "../../core/model/jobs/kept-job.js";
import type { JobQuestion, JobRecord } from "../../core/model/jobs/scheduler.js";

/** Distinguishes a run from others of the same job. */
export type RunKey = Pick<JobRecord, "source" | "id" | "startMs">;

export interface JobStore {
  /** Jobs that were running when they were stored. */
  running(): KeptJob[];
  /** The run with this start; if there is none, the newest run of the job that began before `beforeMs`. */
  get(run: RunKey, beforeMs: number): KeptJob | undefined;
  /** Ended jobs that match; the order of the question decides which are left out. */
  ended(question: JobQuestion): KeptJob[];
  /** Replaces stored versions of these jobs. */
  save(jobs: readonly KeptJob[]): void;
  /** Deletes some of the jobs that ended before this time, epoch ms. @returns whether there are more */
  forget(beforeMs: number): boolean;
  /** Replaces the user's name, account and job names with ERASED. */
  eraseUser(user: string): { readonly jobs: number; readonly damagedFiles: readonly string[] };
  /** Deletes everything. */
  clear(): void;
  /** Idempotent. */
  close(): void;
}
