import { computeUsedFraction } from "../../../../core/jobs/allocation.js";
import type { JobsResponse, ShownJob } from "../../../api/jobs.js";
import { formatCsv } from "../../../chart/csv.js";
import { getParameter, setParameters } from "../../frame/address.js";
import { CsvButton } from "../../parts/csv-button.jsx";
import { getSelectedState, SearchField, StateChoice } from "../../parts/filters.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatTime } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import type { FilterName, FilterResult } from "./filter.js";

const TITLES: Readonly<Record<FilterName, string>> = {
  running: "Running",
  idle: "Mostly idle",
  ended: "Ended",
};
/** Time after which a scheduler is considered silent. Schedulers are polled twice a minute. */
const SILENT_AFTER_MS = 5 * 60_000;
const REASONS_MAX = 3;

/** Reads the job filter from the URL. */
export function getSelectedFilter(): { readonly state: FilterName | undefined; readonly text: string } {
  return { state: getSelectedState(TITLES), text: getParameter("find") ?? "" };
}

interface Props extends FilterResult, Pick<JobsResponse, "schedulers" | "isCut"> {
  readonly cluster: string;
}

/** The header of the jobs page, with counts and filters. */
export function JobsBand({ cluster, shown, counts, isCut, schedulers }: Props) {
  // The running count is exact, but the finished count may be too low because the server truncates the list.
  const formatJobCount = (name: FilterName) => `${formatCount(counts[name])}${isCut && name !== "running" ? "+" : ""}`;
  const silent = schedulers.filter(({ timeMs }) => nowMs() - timeMs > SILENT_AFTER_MS);
  return (
    <header class="now-band wide-middle">
      <div>
        <h1>Jobs</h1>
        <p class="quiet" data-testid="job-counts">
          {formatCount(counts.running)} running, {formatJobCount("ended")} ended
        </p>
      </div>
      <div class="flow filters">
        <StateChoice titles={TITLES} renderCount={formatJobCount} />
        <SearchField
          label="User, job name or job ID"
          value={getSelectedFilter().text}
          onInput={(find) => setParameters({ find: find || undefined }, false)}
        />
        {schedulers.map((scheduler) =>
          scheduler.clusters.includes(cluster) ? <WaitingJobs key={scheduler.source} {...scheduler} /> : null,
        )}
        {silent.map(({ source, timeMs }) => (
          <p key={source} data-tone="warning" role="status">
            {source} has not responded since {formatTime(timeMs, nowMs())}
          </p>
        ))}
      </div>
      <p class="flow band-actions">
        <CsvButton name="jobs" csv={() => toJobsCsv(shown)} />
      </p>
    </header>
  );
}

/** Shows the number of waiting jobs and the most common reasons reported by the scheduler. */
function WaitingJobs({ waiting }: JobsResponse["schedulers"][number]) {
  if (waiting === undefined) return null;
  const reasons = waiting.reasons.slice(0, REASONS_MAX).map(({ reason, count }) => `${reason} ${formatCount(count)}`);
  return (
    <p class="quiet" data-testid="jobs-waiting">
      {formatCount(waiting.count)} waiting{reasons.length > 0 && `: ${reasons.join(", ")}`}
    </p>
  );
}

const CSV_COLUMNS = [
  "id",
  "name",
  "user",
  "account",
  "partition",
  "state",
  "start",
  "end",
  "hosts",
  "cores",
  "gpus",
  "used",
];

function toJobsCsv(jobs: readonly ShownJob[]): string {
  const toIsoTime = (timeMs: number) => (timeMs === 0 ? null : new Date(timeMs).toISOString());
  const rows = jobs.map((job) => [
    job.id,
    job.name,
    job.user,
    job.account,
    job.partition,
    job.state,
    toIsoTime(job.startMs),
    toIsoTime(job.endMs),
    job.hosts.join(" "),
    job.cores,
    job.gpus,
    computeUsedFraction(job) ?? null,
  ]);
  return formatCsv([CSV_COLUMNS, ...rows]);
}
