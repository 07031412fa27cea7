/** Filters jobs by state and text. Pure. */

import { isIdle } from "../../../../core/jobs/allocation.js";
import { isEnded, isFound } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";

export const FILTERS = {
  running: (job: ShownJob) => !isEnded(job),
  idle: isIdle,
  ended: isEnded,
} as const;
export type FilterName = keyof typeof FILTERS;

export interface Filtered {
  readonly shown: readonly ShownJob[];
  /** By filter, regardless of the chosen one. */
  readonly counts: Readonly<Record<FilterName, number>>;
}

/** @param text see isFound */
export function filterJobs(jobs: readonly ShownJob[], state: FilterName | undefined, text: string): Filtered {
  const wanted = text.trim().toLowerCase();
  const found = jobs.filter((job) => isFound(job, wanted));
  const count = (name: FilterName) => found.filter(FILTERS[name]).length;
  const counts = { running: count("running"), idle: count("idle"), ended: count("ended") };
  return { shown: state === undefined ? found : found.filter(FILTERS[state]), counts };
}
