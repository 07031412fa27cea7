/** Pure functions that filter jobs by state and search text. */

import { isIdle } from "../../../../core/jobs/allocation.js";
import { isEnded, matchesJobSearch } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";

export const FILTERS = {
  running: (job: ShownJob) => !isEnded(job),
  idle: isIdle,
  ended: isEnded,
} as const;
export type FilterName = keyof typeof FILTERS;

export interface FilterResult {
  readonly shown: readonly ShownJob[];
  /** The number of jobs that each filter matches, regardless of which filter is selected. */
  readonly counts: Readonly<Record<FilterName, number>>;
}

/** Filters jobs by state and search text, and counts the matches in each state. The search is case-insensitive. */
export function filterJobs(jobs: readonly ShownJob[], state: FilterName | undefined, text: string): FilterResult {
  const term = text.trim().toLowerCase();
  const matches = jobs.filter((job) => matchesJobSearch(job, term));
  const count = (name: FilterName) => matches.filter(FILTERS[name]).length;
  const counts = { running: count("running"), idle: count("idle"), ended: count("ended") };
  return { shown: state === undefined ? matches : matches.filter(FILTERS[state]), counts };
}
