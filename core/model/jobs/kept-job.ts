/** A stored job: its record, and what is needed to continue tracking it after a restart. */
import type { JobRecord } from "./scheduler.js";

export interface KeptJob extends JobRecord {
  /** For each of usedShares, the number of values in the mean. */
  readonly usedCounts: readonly number[];
  /** When its scheduler last listed it as running, epoch ms; 0: never. */
  readonly seenMs: number;
}

/** Fields that identify a person. */
export const PERSONAL_FIELDS = ["user", "account", "name"] as const;

/** Replaces erased values of these fields. No user can have this name. */
export const ERASED = "(erased)";

/** Maximum number of jobs in one answer. */
export const JOBS_READ_MAX = 10_000;
