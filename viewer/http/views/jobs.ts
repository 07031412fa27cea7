/** Jobs as pages show them. Pure. */
import { isEnded, type JobRecord, jobNamer, runName } from "../../../core/model/jobs/scheduler.js";
import type { JobsAnswer, JobUpdate, ShownJob } from "../../api/jobs.js";

/** @param known contains the source of every job that will be shown */
export function jobShower(known: Iterable<Pick<JobRecord, "source">>): (job: JobRecord) => ShownJob {
  const idOf = jobNamer(known);
  return ({ nodes: _nodes, submitMs: _submitMs, ...job }) => {
    const id = idOf(job);
    // Whole percentages are enough.
    const usedShares = job.usedShares.map((share) => share && Math.round(share * 100) / 100);
    return { ...job, id, run: runName(job, id), usedShares };
  };
}

/** Reduces jobs that were already running at that time to what may have changed. */
export function changesSince(all: readonly ShownJob[], sinceMs: number): Pick<JobsAnswer, "jobs" | "updates"> {
  const isKnown = (job: ShownJob) => !isEnded(job) && job.startMs < sinceMs;
  return { jobs: all.filter((job) => !isKnown(job)), updates: all.filter(isKnown).map(updateOf) };
}

function updateOf({ run, state, limitMs, usedShares, usedMemoryMb }: ShownJob): JobUpdate {
  return { run, state, limitMs, usedShares, ...(usedMemoryMb && { usedMemoryMb }) };
}
