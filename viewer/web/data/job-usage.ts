/** How well jobs use their allocated hosts. Pure. */

import { isEnded } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { JobsAnswer, ShownJob } from "../../api/jobs.js";
import { formatCount, plural } from "../text/numbers.js";
import type { Span } from "../time/range.js";

/** A host counts as idle below this share of its cores. */
export const IDLE_SHARE = 0.15;

type Used = Pick<ShownJob, "usedShares" | "gpus">;
type Timed = Pick<ShownJob, "startMs" | "endMs">;

/** @returns average share of its cores that was busy, 0 to 1; undefined if unknown */
export function usedShare({ usedShares }: Pick<Used, "usedShares">): number | undefined {
  const known = usedShares.filter((share) => share !== null);
  return known.length === 0 ? undefined : known.reduce((sum, share) => sum + share, 0) / known.length;
}

/** @returns peak memory use on a single host; undefined if not measured */
export function mostMemoryMb({ usedMemoryMb = [] }: Pick<ShownJob, "usedMemoryMb">): number | undefined {
  const known = usedMemoryMb.filter((mb) => mb !== null);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** Jobs on GPUs may leave the CPUs idle for good reason, so they never count. */
export function isIdle(job: Used): boolean {
  return job.gpus === 0 && (usedShare(job) ?? 1) < IDLE_SHARE;
}

/** @returns the number of hosts in use; undefined unless it is known for all of them */
export function hostsUsed({ usedShares }: Pick<Used, "usedShares">): number | undefined {
  if (usedShares.length === 0 || usedShares.includes(null)) return undefined;
  return usedShares.filter((share) => (share ?? 0) >= IDLE_SHARE).length;
}

/** @returns how long it has run, or ran, ms */
export function lengthMs({ startMs, endMs }: Timed, nowMs: number): number {
  return startMs === 0 ? 0 : Math.max(0, (endMs || nowMs) - startMs);
}

/** @returns idle time of all its hosts together, in hours; 0 for jobs on GPUs */
export function idleHostHours(job: Used & Timed, nowMs: number): number {
  if (job.gpus > 0) return 0;
  const idle = job.usedShares.reduce<number>((sum, share) => sum + (share === null ? 0 : 1 - share), 0);
  return (idle * lengthMs(job, nowMs)) / HOUR_MS;
}

/** @returns jobs that ran on the host at that time */
export function jobsOn<J extends Timed & Pick<ShownJob, "hosts">>(
  jobs: readonly J[],
  host: string,
  timeMs: number,
): J[] {
  return jobs.filter(
    ({ startMs, endMs, hosts }) => startMs <= timeMs && (endMs === 0 || endMs > timeMs) && hosts.includes(host),
  );
}

/** @returns from its start to its end, which is 0 while it runs */
export function timeOf({ startMs, endMs }: Timed): Span {
  return { fromMs: startMs, toMs: endMs };
}

const AROUND = 0.05;
const AROUND_MS_MIN = 5 * 60_000;

/** @param untilMs its end, or now */
export function lifeOf({ startMs }: Pick<ShownJob, "startMs">, untilMs: number): Span {
  const aroundMs = Math.max(AROUND_MS_MIN, AROUND * (untilMs - startMs));
  return { fromMs: startMs - aroundMs, toMs: untilMs + aroundMs };
}

/** "1 of 8 hosts in use" */
export function hostsUsedText(used: number, { hosts }: Pick<ShownJob, "hosts">): string {
  return `${formatCount(used)} of ${plural(hosts.length, "host")} in use`;
}

export function hasAllRunning({ jobs, running }: JobsAnswer): boolean {
  return jobs.filter((job) => !isEnded(job)).length >= running;
}

/** @returns which jobs are missing from an answer, as a sentence; "" if none are */
export function missingJobsText(answer: JobsAnswer): string {
  if (!answer.isCut) return "";
  return hasAllRunning(answer)
    ? "The shortest jobs are not listed. Choose a shorter range to see them."
    : "Only the newest running jobs are listed. Search finds the others.";
}
