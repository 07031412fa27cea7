/** How well a job uses the hosts that are allocated to it. */
import type { JobRecord } from "../model/jobs/scheduler.js";
import { HOUR_MS } from "../model/util/duration.js";

/** A host counts as idle below this share of its cores. */
export const IDLE_SHARE = 0.15;

type Used = Pick<JobRecord, "usedShares" | "gpus">;
type Timed = Pick<JobRecord, "startMs" | "endMs">;

/** Computes the average share of a job's cores that was busy, 0 to 1; undefined if unknown. */
export function usedShare({ usedShares }: Pick<Used, "usedShares">): number | undefined {
  const known = usedShares.filter((share) => share !== null);
  return known.length === 0 ? undefined : known.reduce((sum, share) => sum + share, 0) / known.length;
}

/** Finds a job's peak memory use on a single host; undefined if it is not measured. */
export function mostMemoryMb({ usedMemoryMb = [] }: Pick<JobRecord, "usedMemoryMb">): number | undefined {
  const known = usedMemoryMb.filter((mb) => mb !== null);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** Checks whether a job is mostly idle. Jobs on GPUs may leave the CPUs idle for good reason, so they never count. */
export function isIdle(job: Used): boolean {
  return job.gpus === 0 && (usedShare(job) ?? 1) < IDLE_SHARE;
}

/** Counts the hosts that a job uses; undefined unless that is known for all of them. */
export function hostsUsed({ usedShares }: Pick<Used, "usedShares">): number | undefined {
  if (usedShares.length === 0 || usedShares.includes(null)) return undefined;
  return usedShares.filter((share) => (share ?? 0) >= IDLE_SHARE).length;
}

/** Checks whether some hosts of a job are idle. */
export function isWasteful(job: Used & Pick<JobRecord, "hosts">): boolean {
  return job.gpus === 0 && (hostsUsed(job) ?? job.hosts.length) < job.hosts.length;
}

/** Computes how long a job has run so far, or ran in all. */
export function lengthMs({ startMs, endMs }: Timed, nowMs: number): number {
  return startMs === 0 ? 0 : Math.max(0, (endMs || nowMs) - startMs);
}

/** Adds up the idle time of all hosts of a job; 0 for jobs on GPUs. */
export function idleHostHours(job: Used & Timed, nowMs: number): number {
  if (job.gpus > 0) return 0;
  const idle = job.usedShares.reduce<number>((sum, share) => sum + (share === null ? 0 : 1 - share), 0);
  return (idle * lengthMs(job, nowMs)) / HOUR_MS;
}
