/** Types of jobs and how well they use their hosts, for all pages that show them. */
import type { IdleFinding } from "../../core/model/jobs/idle.js";
import type { AnsweringScheduler, JobRecord } from "../../core/model/jobs/scheduler.js";

/** Lists by host are in the order of `hosts`. If there are several schedulers, the id begins with the scheduler's name. */
export interface ShownJob extends Omit<JobRecord, "nodes" | "submitMs"> {
  /** Unique, and used in addresses: a requeued job has several runs with the same id. */
  readonly run: string;
}

export interface JobsAnswer {
  /** false: the viewer cannot read the token of the collector's control port, so it knows no jobs. */
  readonly hasToken: boolean;
  /** Those that have answered the collector; empty if there are none. */
  readonly schedulers: readonly AnsweringScheduler[];
  /** Jobs that ran in the requested time range: running ones, newest first, then ended ones, longest first. */
  readonly jobs: readonly ShownJob[];
  /** With `since=`, instead of jobs that were already running then. */
  readonly updates?: readonly JobUpdate[];
  /** Number of running jobs, including those missing from `jobs`. */
  readonly running: number;
  /** Jobs of the range are missing: the shortest of those that ended, or the oldest of those that run. */
  readonly isCut: boolean;
}

/** What may change while a job runs. */
export type JobUpdate = Pick<ShownJob, "run" | "state" | "limitMs" | "usedShares" | "usedMemoryMb">;

/** Everything about one job but its charts. */
export interface JobAnswer {
  readonly job: ShownJob;
  /** The scheduler's names of its hosts. */
  readonly nodes: readonly string[];
  /** "slurm"; absent if unknown. */
  readonly scheduler?: string;
  /** Hosts that it hardly used in its last half hour, and why; absent if they could not be examined. */
  readonly findings?: readonly IdleFinding[];
  /** Other runs with the same number, newest first: the job was requeued, or is an array. */
  readonly others: JobList;
  /** Ended jobs of the same user, name and number of hosts that began before it, newest first. */
  readonly earlier: JobList;
}

export interface JobList {
  readonly jobs: readonly ShownJob[];
  /** There may be older ones. */
  readonly isCut: boolean;
}
