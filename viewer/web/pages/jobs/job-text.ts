/** Descriptions of jobs. */
import { formatValue } from "../../../../core/chart/units.js";
import { hostsUsed, lengthMs } from "../../../../core/jobs/allocation.js";
import type { JobState } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";
import { hostsUsedText } from "../../data/job-usage.js";
import { formatAge } from "../../time/age.js";

export const STATE_WORDS: Readonly<Record<JobState, string>> = {
  running: "running",
  suspended: "suspended",
  completed: "completed",
  failed: "failed",
  cancelled: "cancelled",
  "timed-out": "timed out",
  "out-of-memory": "out of memory",
  "node-failed": "a host failed",
  ended: "ended",
};

export const NO_USAGE_TEXT = "No usage data for this job.";
export const GPU_UNKNOWN_TEXT = "The CPUs are mostly idle; GPU usage is unknown.";

/** "13 %"; a dash if unknown */
export function shareText(share: number | null | undefined): string {
  return formatValue(typeof share === "number" ? Math.round(100 * share) : undefined, "%");
}

/** "1 of 8 hosts in use" */
export function usageText(job: ShownJob): string {
  const used = hostsUsed(job);
  if (used === undefined) return NO_USAGE_TEXT;
  return used < job.hosts.length && job.gpus > 0 ? GPU_UNKNOWN_TEXT : hostsUsedText(used, job);
}

/** "14 h 15 min of 24 h" */
export function timeText(job: ShownJob, nowMs: number): string {
  const length = formatAge(lengthMs(job, nowMs));
  return job.limitMs === 0 ? length : `${length} of ${formatAge(job.limitMs)}`;
}
