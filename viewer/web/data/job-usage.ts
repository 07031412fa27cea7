/** When and where jobs ran, and how the pages describe that. Pure. */

import { isEnded } from "../../../core/model/jobs/scheduler.js";
import type { JobsAnswer, ShownJob } from "../../api/jobs.js";
import { formatCount, plural } from "../text/numbers.js";
import type { Span } from "../time/range.js";

type Timed = Pick<ShownJob, "startMs" | "endMs">;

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
