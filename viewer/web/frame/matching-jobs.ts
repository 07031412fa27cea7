/** Finds jobs by part of their name or the beginning of their number. Pure. */
import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../api/jobs.js";

/** @returns running jobs first, then those with the most hosts */
export function matchingJobs(jobs: readonly ShownJob[], text: string): ShownJob[] {
  const wanted = text.toLowerCase();
  return jobs
    .filter(({ id, name }) => id.startsWith(wanted) || id.includes(`/${wanted}`) || name.toLowerCase().includes(wanted))
    .sort((a, b) => Number(isEnded(a)) - Number(isEnded(b)) || b.hosts.length - a.hosts.length);
}
