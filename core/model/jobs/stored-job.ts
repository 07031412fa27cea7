/** A stored job: its record, plus the state needed to resume tracking it after a restart. */
import type { JobRecord } from "./scheduler.js";

export interface StoredJob extends JobRecord {
  /** Number of samples that each mean in usedShares is based on. */
  readonly usedCounts: readonly number[];
  /** When the scheduler last listed the job as running, in epoch ms; 0 if never. */
  readonly seenMs: number;
}

/** Fields that identify a person. */
export const PERSONAL_FIELDS = ["user", "account", "name"] as const;

/** Placeholder for erased personal fields. It is not a valid user name. */
export const ERASED = "(erased)";

/** Maximum number of jobs in one response. */
export const JOBS_READ_MAX = 10_000;
