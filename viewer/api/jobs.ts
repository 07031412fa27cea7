/** Types for jobs and their host utilization, shared by all pages that show jobs. */
import type { IdleFinding } from "../../core/model/jobs/idle.js";
import type { JobRecord, RespondingScheduler } from "../../core/model/jobs/scheduler.js";

/**
 * A job as displayed on the pages. Per-host lists are in the same order as `hosts`. If there are several schedulers,
 * the id is prefixed with the scheduler's name.
 */
export interface ShownJob extends Omit<JobRecord, "nodes" | "submitMs"> {
  /**
   * A unique key for use in URLs. The id is not sufficient, because a requeued job has several runs with the same id.
   */
  readonly run: string;
}

export interface JobsResponse {
  /**
   * False if the viewer cannot read the token for the collector's control port. Without the token, no jobs are
   * available.
   */
  readonly hasToken: boolean;
  /** The schedulers that have responded to the collector. May be empty. */
  readonly schedulers: readonly RespondingScheduler[];
  /**
   * Jobs that ran in the requested time range. Running jobs come first (newest first), followed by ended jobs (longest
   * first).
   */
  readonly jobs: readonly ShownJob[];
  /**
   * If `since=` was specified, jobs that were already running at that time are sent as updates instead of in `jobs`.
   */
  readonly updates?: readonly JobUpdate[];
  /** Number of running jobs, including those omitted from `jobs`. */
  readonly running: number;
  /**
   * Whether any jobs in the range were omitted. The shortest ended jobs and the oldest running jobs are omitted first.
   */
  readonly isCut: boolean;
}

/** The fields that may change while a job runs. */
export type JobUpdate = Pick<ShownJob, "run" | "state" | "limitMs" | "usedShares" | "usedMemoryMb">;

/** All details of one job, except its chart data. */
export interface JobResponse {
  readonly job: ShownJob;
  /** The job's hosts, as named by the scheduler. */
  readonly nodes: readonly string[];
  /** The scheduler type, such as "slurm"; absent if unknown. */
  readonly scheduler?: string;
  /**
   * Hosts that the job barely used during its last half hour, with the reasons; absent if they could not be analysed.
   */
  readonly findings?: readonly IdleFinding[];
  /** Other runs with the same job ID, newest first. These exist if the job was requeued or is a job array. */
  readonly others: JobList;
  /** Ended jobs that started before this one and have the same user, name and host count, newest first. */
  readonly earlier: JobList;
}

export interface JobList {
  readonly jobs: readonly ShownJob[];
  /** Whether there may be older jobs. */
  readonly isCut: boolean;
}
