/** Descriptions of jobs. */
import { formatValue } from "../../../../core/chart/units.js";
import type { JobState } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";
import { hostsUsed, hostsUsedText, lengthMs } from "../../data/job-usage.js";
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

/** "13 %"; a dash if unknown */
export function shareText(share: number | null | undefined): string {
  return formatValue(typeof share === "number" ? Math.round(100 * share) : undefined, "%");
}

/** "1 of 8 hosts in use" */
export function usageText(job: ShownJob): string {
  const used = hostsUsed(job);
  if (used === undefined) return "No usage data for this job.";
  return used < job.hosts.length && job.gpus > 0
    ? "The CPUs are mostly idle; GPU usage is unknown."
    : hostsUsedText(used, job);
}

/** Whether some of its hosts are idle. */
export function isWasteful(job: ShownJob): boolean {
  return job.gpus === 0 && (hostsUsed(job) ?? job.hosts.length) < job.hosts.length;
}

/** "14 h 15 min of 24 h" */
export function timeText(job: ShownJob, nowMs: number): string {
  const length = formatAge(lengthMs(job, nowMs));
  return job.limitMs === 0 ? length : `${length} of ${formatAge(job.limitMs)}`;
}
