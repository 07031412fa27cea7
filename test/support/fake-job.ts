/** Fake jobs for tests. */
import type { KnownJob } from "../../collector/jobs/scheduler-state.js";
import type { JobState } from "../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../core/model/jobs/stored-job.js";

export const START_MS = 1_700_000_000_000;

/** Creates a job, by default running on two nodes. */
export function createFakeJob(overrides: Partial<KnownJob> = {}): KnownJob {
  const { nodes = ["cn1", "cn2"] } = overrides;
  return {
    id: "7",
    name: "relax.py",
    user: "eva",
    account: "physics",
    partition: "batch",
    state: "running",
    nodes,
    cores: 64,
    gpus: 0,
    submitMs: START_MS - 60_000,
    startMs: START_MS,
    endMs: 0,
    limitMs: 86_400_000,
    source: "slurm",
    cluster: "khab",
    hosts: nodes,
    ...overrides,
  };
}

/** Creates a stored job with no recorded usage. */
export function createStoredJob(overrides: Partial<StoredJob> = {}): StoredJob {
  const job = createFakeJob(overrides);
  const nulls = job.nodes.map(() => null);
  return { ...job, usedShares: nulls, usedCounts: nulls.map(() => 0), seenMs: job.startMs, ...overrides };
}

/** Creates a job that ended at `endMs`. Its exit code is 0 if it completed, and 1 otherwise. */
export function createEndedJob(
  endMs: number,
  state: JobState = "completed",
  overrides: Partial<KnownJob> = {},
): KnownJob {
  return createFakeJob({ state, endMs, exitCode: state === "completed" ? 0 : 1, ...overrides });
}
