/** Formats job descriptions. */
import { formatValue } from "../../../../core/chart/units.js";
import { computeRunTimeMs, countUsedHosts } from "../../../../core/jobs/allocation.js";
import type { JobState } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";
import { formatHostsUsed } from "../../data/job-usage.js";
import { formatAge } from "../../time/age.js";

export const STATE_LABELS: Readonly<Record<JobState, string>> = {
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

/** Formats a fraction as a percentage, such as "13 %", or as a dash if it is unknown. */
export function formatFraction(fraction: number | null | undefined): string {
  return formatValue(typeof fraction === "number" ? Math.round(100 * fraction) : undefined, "%");
}

/** Describes a job's host usage, such as "1 of 8 hosts in use", or explains why it is unknown. */
export function describeUsage(job: ShownJob): string {
  const used = countUsedHosts(job);
  if (used === undefined) return NO_USAGE_TEXT;
  return used < job.hosts.length && job.gpus > 0 ? GPU_UNKNOWN_TEXT : formatHostsUsed(used, job);
}

/** Formats a job's run time along with its time limit, if any: "14 h 15 min of 24 h". */
export function formatRunTime(job: ShownJob, nowMs: number): string {
  const length = formatAge(computeRunTimeMs(job, nowMs));
  return job.limitMs === 0 ? length : `${length} of ${formatAge(job.limitMs)}`;
}
