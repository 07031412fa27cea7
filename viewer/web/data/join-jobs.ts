import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { JobsResponse } from "../../api/jobs.js";

/**
 * Merges changes into a page's cached jobs, which avoids a full reload.
 * @param changes the response to the same request with `since=`
 * @param fromMs jobs that ended before this time are dropped
 * @returns undefined if the changes cannot be applied, for example because a job's end was reported late; the caller
 *   must then reload all jobs
 */
export function joinJobs(
  cached: JobsResponse,
  { updates = [], ...changes }: JobsResponse,
  fromMs: number,
): JobsResponse | undefined {
  const receivedRuns = new Set(changes.jobs.map(({ run }) => run));
  const updated = new Map(updates.map((update) => [update.run, update]));
  const jobs = [...changes.jobs];
  for (const job of cached.jobs) {
    const update = updated.get(job.run);
    updated.delete(job.run);
    // A job's run name changes once it has ended; see formatRunName.
    if (receivedRuns.has(job.run) || receivedRuns.has(`${job.run}@${job.startMs}`)) continue;
    if (!isEnded(job) && update === undefined) return undefined;
    if (!isEnded(job) || job.endMs > fromMs) jobs.push(update === undefined ? job : { ...job, ...update });
  }
  return updated.size > 0 ? undefined : { ...changes, jobs, isCut: cached.isCut || changes.isCut };
}
