/** Applies changes to the jobs that a page has, so that it does not load them all again. Pure. */
import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { JobsAnswer } from "../../api/jobs.js";

/**
 * @param changes the answer to the same question with `since=`
 * @param fromMs jobs that ended before are dropped
 * @returns undefined if the changes do not fit, for example because a job's end was reported late: load all jobs then
 */
export function joinJobs(
  held: JobsAnswer,
  { updates = [], ...changes }: JobsAnswer,
  fromMs: number,
): JobsAnswer | undefined {
  const sent = new Set(changes.jobs.map(({ run }) => run));
  const updated = new Map(updates.map((update) => [update.run, update]));
  const jobs = [...changes.jobs];
  for (const job of held.jobs) {
    const update = updated.get(job.run);
    updated.delete(job.run);
    // A job has another name once it has ended, see runName.
    if (sent.has(job.run) || sent.has(`${job.run}@${job.startMs}`)) continue;
    if (!isEnded(job) && update === undefined) return undefined;
    if (!isEnded(job) || job.endMs > fromMs) jobs.push(update === undefined ? job : { ...job, ...update });
  }
  return updated.size > 0 ? undefined : { ...changes, jobs, isCut: held.isCut || changes.isCut };
}
