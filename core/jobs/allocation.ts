/** Measures how well a job uses its allocated hosts. */
import type { JobRecord } from "../model/jobs/scheduler.js";
import { HOUR_MS } from "../model/util/duration.js";

/** A host counts as idle if it uses less than this fraction of its cores. */
export const IDLE_FRACTION = 0.15;

type JobUsage = Pick<JobRecord, "usedShares" | "gpus">;
type JobTimes = Pick<JobRecord, "startMs" | "endMs">;

/** Computes the average fraction of a job's cores that were busy, from 0 to 1; undefined if unknown. */
export function computeUsedFraction({ usedShares }: Pick<JobUsage, "usedShares">): number | undefined {
  const known = usedShares.filter((fraction) => fraction !== null);
  return known.length === 0 ? undefined : known.reduce((sum, fraction) => sum + fraction, 0) / known.length;
}

/** Finds a job's peak memory usage on a single host; undefined if it was not measured. */
export function findPeakMemoryMb({ usedMemoryMb = [] }: Pick<JobRecord, "usedMemoryMb">): number | undefined {
  const known = usedMemoryMb.filter((mb) => mb !== null);
  return known.length === 0 ? undefined : Math.max(...known);
}

/**
 * Checks whether a job is mostly idle. GPU jobs may legitimately leave the CPUs idle, so they are never considered
 * idle.
 */
export function isIdle(job: JobUsage): boolean {
  return job.gpus === 0 && (computeUsedFraction(job) ?? 1) < IDLE_FRACTION;
}

/** Counts the hosts that a job actually uses; undefined if the usage of any host is unknown. */
export function countUsedHosts({ usedShares }: Pick<JobUsage, "usedShares">): number | undefined {
  if (usedShares.length === 0 || usedShares.includes(null)) return undefined;
  return usedShares.filter((fraction) => (fraction ?? 0) >= IDLE_FRACTION).length;
}

/** Checks whether some hosts of a job are idle. */
export function isWasteful(job: JobUsage & Pick<JobRecord, "hosts">): boolean {
  return job.gpus === 0 && (countUsedHosts(job) ?? job.hosts.length) < job.hosts.length;
}

/** Computes how long a job has run so far, or its total run time if it has ended. */
export function computeRunTimeMs({ startMs, endMs }: JobTimes, nowMs: number): number {
  return startMs === 0 ? 0 : Math.max(0, (endMs || nowMs) - startMs);
}

/** Computes the total idle time of a job's hosts in host-hours. Returns 0 for GPU jobs. */
export function computeIdleHostHours(job: JobUsage & JobTimes, nowMs: number): number {
  if (job.gpus > 0) return 0;
  const idle = job.usedShares.reduce<number>((sum, fraction) => sum + (fraction === null ? 0 : 1 - fraction), 0);
  return (idle * computeRunTimeMs(job, nowMs)) / HOUR_MS;
}
