/** Provides the past day's jobs and their users to the global search. */
import { signal } from "@preact/signals";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { JobsResponse, ShownJob } from "../../api/jobs.js";
import { getJobs } from "../data/api.js";
import { serverNowMs } from "../data/clock.js";
import { formatCount, plural } from "../text/numbers.js";
import { formatNear } from "../time/format.js";
import { linkTo, linkToJob } from "./address.js";
import { findMatchingJobs } from "./matching-jobs.js";

const SHOWN_MAX = 6;
/**
 * Maximum number of results to request, which is enough to count one user's jobs. The server searches all jobs
 * regardless.
 */
const RESULTS_MAX = 200;

const response = signal<JobsResponse | undefined>(undefined);

/**
 * Loads the past day's jobs that match the text, for use by `searchJobs`.
 * @throws ApiError
 */
export async function loadJobs(text: string, signal: AbortSignal): Promise<void> {
  const toMs = serverNowMs();
  const filter = { find: text.trim() || undefined, limit: RESULTS_MAX };
  response.value = await getJobs(filter, { fromMs: toMs - DAY_MS, toMs }, signal);
}

/**
 * Returns the users and jobs that match the text. It reads a signal, so callers are re-rendered when the jobs arrive.
 */
export function searchJobs(text: string): { href: string; label: string; detail: string }[] {
  const { jobs: loadedJobs = [], schedulers = [], isCut = false } = response.value ?? {};
  const jobs = loadedJobs.filter(({ isHidden }) => !isHidden);
  const term = text.toLowerCase();
  const users = new Map<string, number>();
  for (const { user } of jobs) users.set(user, (users.get(user) ?? 0) + 1);
  const userResults = [...users]
    .filter(([user]) => user.toLowerCase().includes(term))
    .map(([user, count]) => ({
      href: linkTo("/jobs", { find: user }),
      label: user,
      detail: `${formatCount(count)}${isCut ? "+" : ""} ${count === 1 ? "job" : "jobs"}`,
    }));
  const matching = findMatchingJobs(jobs, text);
  const jobResults = matching
    .slice(0, SHOWN_MAX)
    .map((job) => ({ href: linkToJob(job) ?? "", label: job.id, detail: describeJob(job) }));
  const allJobsResult = { href: linkTo("/jobs", { find: text }), label: `All jobs matching ${text}`, detail: "" };
  // Older jobs are not loaded here, so offer a direct link if the text looks like a job ID.
  const isOld = schedulers.length > 0 && /^\d{2,}(_\d+)?$/.test(text) && !jobs.some(({ id }) => id === text);
  const olderJobResults = isOld
    ? [{ href: linkToJob({ cluster: "", run: text }) ?? "", label: text, detail: "job" }]
    : [];
  return [
    ...userResults.slice(0, SHOWN_MAX),
    ...(matching.length > 1 ? [allJobsResult] : []),
    ...jobResults,
    ...olderJobResults,
  ];
}

/** Describes a job: "gromacs akimura, 20 hosts, since 07:12". */
function describeJob({ name, user, hosts, startMs, endMs }: ShownJob): string {
  const timeMs = serverNowMs();
  const time = endMs === 0 ? `since ${formatNear(startMs, timeMs)}` : `until ${formatNear(endMs, timeMs)}`;
  return `${name} ${user}, ${plural(hosts.length, "host")}, ${time}`;
}
