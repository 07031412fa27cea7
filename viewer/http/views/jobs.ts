/** Pure functions that convert job records for display. */
import { createJobNamer, formatRunName, isEnded, type JobRecord } from "../../../core/model/jobs/scheduler.js";
import type { JobsResponse, JobUpdate, ShownJob } from "../../api/jobs.js";

/**
 * Creates a function that converts a job record for display.
 * @param knownJobs must include the source of every job that will be shown
 */
export function createJobPresenter(knownJobs: Iterable<Pick<JobRecord, "source">>): (job: JobRecord) => ShownJob {
  const getId = createJobNamer(knownJobs);
  return ({ nodes: _nodes, submitMs: _submitMs, ...job }) => {
    const id = getId(job);
    // Round to whole percentages, which is precise enough.
    const usedShares = job.usedShares.map((fraction) => fraction && Math.round(fraction * 100) / 100);
    return { ...job, id, run: formatRunName(job, id), usedShares };
  };
}

/**
 * Splits jobs into new jobs and updates. For a job that was already running at `sinceMs`, only the fields that may have
 * changed are included.
 */
export function splitIntoUpdates(jobs: readonly ShownJob[], sinceMs: number): Pick<JobsResponse, "jobs" | "updates"> {
  const isKnown = (job: ShownJob) => !isEnded(job) && job.startMs < sinceMs;
  return { jobs: jobs.filter((job) => !isKnown(job)), updates: jobs.filter(isKnown).map(toJobUpdate) };
}

function toJobUpdate({ run, state, limitMs, usedShares, usedMemoryMb }: ShownJob): JobUpdate {
  return { run, state, limitMs, usedShares, ...(usedMemoryMb && { usedMemoryMb }) };
}
