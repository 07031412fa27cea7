/** Pure functions that determine and describe when and where jobs ran. */

import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { JobsResponse, ShownJob } from "../../api/jobs.js";
import { formatCount, plural } from "../text/numbers.js";
import type { Span } from "../time/range.js";

type JobTimes = Pick<ShownJob, "startMs" | "endMs">;

/** Returns the jobs that were running on a host at the given time. */
export function findJobsOnHost<J extends JobTimes & Pick<ShownJob, "hosts">>(
  jobs: readonly J[],
  host: string,
  timeMs: number,
): J[] {
  return jobs.filter(
    ({ startMs, endMs, hosts }) => startMs <= timeMs && (endMs === 0 || endMs > timeMs) && hosts.includes(host),
  );
}

/** Returns the span from a job's start to its end. The end is 0 while the job is running. */
export function getJobSpan({ startMs, endMs }: JobTimes): Span {
  return { fromMs: startMs, toMs: endMs };
}

const MARGIN_FRACTION = 0.05;
const MARGIN_MS_MIN = 5 * 60_000;

/**
 * Returns a job's lifetime with a margin on both sides.
 * @param untilMs the job's end time, or the current time if it is still running
 */
export function getPaddedJobSpan({ startMs }: Pick<ShownJob, "startMs">, untilMs: number): Span {
  const marginMs = Math.max(MARGIN_MS_MIN, MARGIN_FRACTION * (untilMs - startMs));
  return { fromMs: startMs - marginMs, toMs: untilMs + marginMs };
}

/** Formats a job's host usage: "1 of 8 hosts in use". */
export function formatHostsUsed(used: number, { hosts }: Pick<ShownJob, "hosts">): string {
  return `${formatCount(used)} of ${plural(hosts.length, "host")} in use`;
}

/** Whether the response lists every running job. */
export function hasAllRunning({ jobs, running }: JobsResponse): boolean {
  return jobs.filter((job) => !isEnded(job)).length >= running;
}

/**
 * Returns a sentence that explains which jobs are missing from a truncated response, or "" if the response is complete.
 */
export function describeMissingJobs(response: JobsResponse): string {
  if (!response.isCut) return "";
  return hasAllRunning(response)
    ? "The shortest jobs are not listed. Choose a shorter range to see them."
    : "Only the newest running jobs are listed. Use search to find the others.";
}
