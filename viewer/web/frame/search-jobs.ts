/** Jobs of the last day and their users, for the search of all pages. */
import { signal } from "@preact/signals";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { JobsAnswer, ShownJob } from "../../api/jobs.js";
import { getJobs } from "../data/api.js";
import { serverNowMs } from "../data/clock.js";
import { formatCount, plural } from "../text/numbers.js";
import { formatNear } from "../time/format.js";
import { linkTo, linkToJob } from "./address.js";
import { matchingJobs } from "./matching-jobs.js";

const SHOWN_MAX = 6;
/** The server searches all jobs; this many are enough to count those of a user. */
const FOUND_MAX = 200;

const answer = signal<JobsAnswer | undefined>(undefined);

/** @throws ApiError */
export async function askForJobs(text: string, signal: AbortSignal): Promise<void> {
  const toMs = serverNowMs();
  const about = { find: text.trim() || undefined, limit: FOUND_MAX };
  answer.value = await getJobs(about, { fromMs: toMs - DAY_MS, toMs }, signal);
}

/** Reads a signal, so callers are rendered again when the jobs arrive. */
export function searchJobs(text: string): { href: string; label: string; detail: string }[] {
  const { jobs: known = [], schedulers = [], isCut = false } = answer.value ?? {};
  const jobs = known.filter(({ isHidden }) => !isHidden);
  const wanted = text.toLowerCase();
  const users = new Map<string, number>();
  for (const { user } of jobs) users.set(user, (users.get(user) ?? 0) + 1);
  const ofUsers = [...users]
    .filter(([user]) => user.toLowerCase().includes(wanted))
    .map(([user, count]) => ({
      href: linkTo("/jobs", { find: user }),
      label: user,
      detail: `${formatCount(count)}${isCut ? "+" : ""} ${count === 1 ? "job" : "jobs"}`,
    }));
  const matching = matchingJobs(jobs, text);
  const found = matching
    .slice(0, SHOWN_MAX)
    .map((job) => ({ href: linkToJob(job) ?? "", label: job.id, detail: detailOf(job) }));
  const all = { href: linkTo("/jobs", { find: text }), label: `All jobs with ${text}`, detail: "" };
  // Older jobs are only known to the collector.
  const isOld = schedulers.length > 0 && /^\d{2,}(_\d+)?$/.test(text) && !jobs.some(({ id }) => id === text);
  const old = isOld ? [{ href: linkToJob({ cluster: "", run: text }) ?? "", label: text, detail: "job" }] : [];
  return [...ofUsers.slice(0, SHOWN_MAX), ...(matching.length > 1 ? [all] : []), ...found, ...old];
}

/** "gromacs akimura, 20 hosts, since 07:12" */
function detailOf({ name, user, hosts, startMs, endMs }: ShownJob): string {
  const timeMs = serverNowMs();
  const time = endMs === 0 ? `since ${formatNear(startMs, timeMs)}` : `until ${formatNear(endMs, timeMs)}`;
  return `${name} ${user}, ${plural(hosts.length, "host")}, ${time}`;
}
