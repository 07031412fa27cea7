/** The head of the jobs page: counts and filters. */

import { usedShare } from "../../../../core/jobs/allocation.js";
import type { JobsAnswer, ShownJob } from "../../../api/jobs.js";
import { csvOf } from "../../../chart/csv.js";
import { choose, parameter } from "../../frame/address.js";
import { CsvButton } from "../../parts/csv-button.jsx";
import { chosenState, SearchField, StateChoice } from "../../parts/filters.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatTime } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import type { Filtered, FilterName } from "./filter.js";

const TITLES: Readonly<Record<FilterName, string>> = {
  running: "Running",
  idle: "Mostly idle",
  ended: "Ended",
};
/** Schedulers are asked twice a minute. */
const SILENT_MS = 5 * 60_000;
const REASONS_MAX = 3;

/** @returns the filter in the address */
export function chosenFilter(): { readonly state: FilterName | undefined; readonly text: string } {
  return { state: chosenState(TITLES), text: parameter("find") ?? "" };
}

interface Props extends Filtered, Pick<JobsAnswer, "schedulers" | "isCut"> {
  readonly cluster: string;
}

export function JobsBand({ cluster, shown, counts, isCut, schedulers }: Props) {
  // The server counts all running jobs, but there may be more ended ones than it has sent.
  const countOf = (name: FilterName) => `${formatCount(counts[name])}${isCut && name !== "running" ? "+" : ""}`;
  const silent = schedulers.filter(({ timeMs }) => nowMs() - timeMs > SILENT_MS);
  return (
    <header class="now-band wide-middle">
      <div>
        <h1>Jobs</h1>
        <p class="quiet" data-testid="job-counts">
          {formatCount(counts.running)} running, {countOf("ended")} ended
        </p>
      </div>
      <div class="flow filters">
        <StateChoice titles={TITLES} countOf={countOf} />
        <SearchField
          label="User, job name or number"
          value={chosenFilter().text}
          onInput={(find) => choose({ find: find || undefined }, false)}
        />
        {schedulers.map((scheduler) =>
          scheduler.clusters.includes(cluster) ? <Waiting key={scheduler.source} {...scheduler} /> : null,
        )}
        {silent.map(({ source, timeMs }) => (
          <p key={source} data-tone="warning" role="status">
            {source} has not answered since {formatTime(timeMs, nowMs())}
          </p>
        ))}
      </div>
      <p class="flow band-actions">
        <CsvButton name="jobs" csv={() => csvOfJobs(shown)} />
      </p>
    </header>
  );
}

/** The number of waiting jobs, and the most frequent reasons in the scheduler's words. */
function Waiting({ waiting }: JobsAnswer["schedulers"][number]) {
  if (waiting === undefined) return null;
  const reasons = waiting.reasons.slice(0, REASONS_MAX).map(({ reason, count }) => `${reason} ${formatCount(count)}`);
  return (
    <p class="quiet" data-testid="jobs-waiting">
      {formatCount(waiting.count)} waiting{reasons.length > 0 && `: ${reasons.join(", ")}`}
    </p>
  );
}

const HEADS = ["id", "name", "user", "account", "partition", "state", "start", "end", "hosts", "cores", "gpus", "used"];

function csvOfJobs(jobs: readonly ShownJob[]): string {
  const time = (timeMs: number) => (timeMs === 0 ? null : new Date(timeMs).toISOString());
  const rows = jobs.map((job) => [
    job.id,
    job.name,
    job.user,
    job.account,
    job.partition,
    job.state,
    time(job.startMs),
    time(job.endMs),
    job.hosts.join(" "),
    job.cores,
    job.gpus,
    usedShare(job) ?? null,
  ]);
  return csvOf([HEADS, ...rows]);
}
