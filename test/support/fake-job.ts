/** Jobs for tests; by default, one that runs on two nodes. */
import type { KnownJob } from "../../collector/jobs/scheduler-state.js";
import type { KeptJob } from "../../core/model/jobs/kept-job.js";
import type { JobState } from "../../core/model/jobs/scheduler.js";

export const START_MS = 1_700_000_000_000;

export function madeJob(more: Partial<KnownJob> = {}): KnownJob {
  const { nodes = ["cn1", "cn2"] } = more;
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
    ...more,
  };
}

export function madeKeptJob(more: Partial<KeptJob> = {}): KeptJob {
  const job = madeJob(more);
  const none = job.nodes.map(() => null);
  return { ...job, usedShares: none, usedCounts: none.map(() => 0), seenMs: job.startMs, ...more };
}

export function endedJob(endMs: number, state: JobState = "completed", more: Partial<KnownJob> = {}): KnownJob {
  return madeJob({ state, endMs, exitCode: state === "completed" ? 0 : 1, ...more });
}
