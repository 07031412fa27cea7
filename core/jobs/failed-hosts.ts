/** Finds the hosts whose failure ended a job. */
import type { Values } from "../chart/paths.js";
import type { JobRecord } from "../model/jobs/scheduler.js";
import { MINUTE_MS } from "../model/util/duration.js";

/** When the hosts of a job were down. */
export interface Downtimes {
  /** Time of the first step, epoch ms. */
  readonly startMs: number;
  readonly stepMs: number;
  /** In the order of the job's hosts: 0 at steps at which a host was down, 1 if that was planned. */
  readonly silent: readonly (Values | undefined)[];
}

/** A scheduler may take this long to notice that a host has failed; Ganglia takes more than a minute. */
const NOTICED_MS = 10 * MINUTE_MS;

/** Finds the hosts of a job that were down without a plan at about the time when it ended. */
export function findFailedHosts(
  job: Pick<JobRecord, "endMs" | "hosts">,
  { startMs, stepMs, silent }: Downtimes,
): string[] {
  const aroundMs = Math.max(NOTICED_MS, stepMs);
  const first = Math.max(0, Math.ceil((job.endMs - aroundMs - startMs) / stepMs));
  const end = Math.max(0, Math.floor((job.endMs + aroundMs - startMs) / stepMs) + 1);
  return job.hosts.filter((_, i) => silent[i]?.slice(first, end).includes(0) === true);
}
