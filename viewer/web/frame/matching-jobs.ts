import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../api/jobs.js";

/** Finds jobs by name substring or ID prefix. Running jobs come first, then jobs with the most hosts. */
export function findMatchingJobs(jobs: readonly ShownJob[], text: string): ShownJob[] {
  const term = text.toLowerCase();
  return jobs
    .filter(({ id, name }) => id.startsWith(term) || id.includes(`/${term}`) || name.toLowerCase().includes(term))
    .sort((a, b) => Number(isEnded(a)) - Number(isEnded(b)) || b.hosts.length - a.hosts.length);
}
