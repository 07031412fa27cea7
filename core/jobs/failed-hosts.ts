/** Finds the hosts whose failure terminated a job. */
import type { Values } from "../chart/paths.js";
import type { JobRecord } from "../model/jobs/scheduler.js";
import { MINUTE_MS } from "../model/util/duration.js";

/** When the hosts of a job were down. */
export interface Downtimes {
  /** Time of the first step, epoch ms. */
  readonly startMs: number;
  readonly stepMs: number;
  /**
   * One column for each of the job's hosts, in order. The value is 0 in steps during which the host was down, and 1 if
   * the downtime was planned.
   */
  readonly silent: readonly (Values | undefined)[];
}

/** How long a scheduler may take to notice that a host has failed. Ganglia takes more than a minute. */
const DETECTION_DELAY_MS = 10 * MINUTE_MS;

/** Finds the hosts of a job that had unplanned downtime around the time it ended. */
export function findFailedHosts(
  job: Pick<JobRecord, "endMs" | "hosts">,
  { startMs, stepMs, silent }: Downtimes,
): string[] {
  const marginMs = Math.max(DETECTION_DELAY_MS, stepMs);
  const first = Math.max(0, Math.ceil((job.endMs - marginMs - startMs) / stepMs));
  const end = Math.max(0, Math.floor((job.endMs + marginMs - startMs) / stepMs) + 1);
  return job.hosts.filter((_, i) => silent[i]?.slice(first, end).includes(0) === true);
}
