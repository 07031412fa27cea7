import { chooseStep } from "../../../../core/chart/choose-step.js";
import { computeMean } from "../../../../core/chart/column.js";
import { formatValue, NO_VALUE } from "../../../../core/chart/units.js";
import { computeRunTimeMs, computeUsedFraction } from "../../../../core/jobs/allocation.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { JobList, JobResponse, ShownJob } from "../../../api/jobs.js";
import { getChart } from "../../data/api.js";
import { useResponse } from "../../data/use-response.js";
import { REFRESH_INTERVAL_MS } from "../../data/use-steps.js";
import { linkTo } from "../../frame/address.js";
import { JobLink } from "../../parts/job-link.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatAge, formatTime } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import { formatFraction, STATE_LABELS } from "../jobs/job-text.js";
import { buildHostPattern, buildHostSelector } from "./job-metrics.js";

const ENERGY_STEPS = 60;
/** Minimum fraction of the job's run time that must have power readings for the energy use to be shown. */
const POWER_COVERAGE_MIN = 0.8;

/** Computes the core-hours allocated to a job so far, rounded to a whole number. */
export const computeCoreHours = (job: ShownJob) => Math.round((job.cores * computeRunTimeMs(job, nowMs())) / HOUR_MS);

/**
 * Loads the energy that a job has used, as a string such as "45 kWh". Returns undefined if power is unknown for any of
 * the job's hosts.
 */
export function useEnergy(job: ShownJob, isEnabled: boolean): string | undefined {
  const { run, cluster, hosts, startMs, endMs } = job;
  const pattern = buildHostPattern(hosts);
  const power = buildHostSelector("power", cluster, pattern);
  const time = {
    fromMs: startMs,
    toMs: endMs || undefined,
    stepMs: chooseStep(computeRunTimeMs(job, nowMs()), REFRESH_INTERVAL_MS, ENERGY_STEPS),
  };
  const load = (signal: AbortSignal) =>
    getChart([`sum(${power}) and count(${power}) == ${hosts.length}`], time, signal);
  const shouldLoad = isEnabled && pattern !== undefined && startMs > 0;
  const { response } = useResponse(shouldLoad ? run : undefined, load, { everyMs: HOUR_MS / 6, ignoresAlerts: true });
  const values = response?.results[0]?.series[0]?.values ?? [];
  const watts = computeMean(values);
  if (watts === undefined || values.filter((value) => value !== null).length < POWER_COVERAGE_MIN * values.length)
    return undefined;
  return formatValue(Number(((watts * computeRunTimeMs(job, nowMs())) / HOUR_MS / 1_000).toPrecision(2)), "kWh");
}

/** Lists a job alongside its other runs, with the duration and resource usage of each run. */
export function JobRuns({
  response: { job, others, earlier },
  hasEnergy,
}: {
  response: JobResponse;
  hasEnergy: boolean;
}) {
  const completed = earlier.jobs.filter(({ state }) => state === "completed");
  const median = (getValue: (run: ShownJob) => number | undefined) => {
    const sorted = completed.flatMap((run) => getValue(run) ?? []).sort((a, b) => a - b);
    return sorted[sorted.length >> 1];
  };
  const usual = {
    time: formatAge(median((run) => computeRunTimeMs(run, 0)) ?? 0),
    share: formatFraction(median(computeUsedFraction)),
  };
  const emptyText = earlier.isCut ? "None among the user's recent jobs." : "No earlier runs are known.";
  return (
    <>
      {others.jobs.length > 0 && (
        <Runs
          job={job}
          hasEnergy={false}
          list={others}
          testId={"other-runs"}
          find={job.id.replace(/_.*/, "")}
          title="Other runs"
          detail="with the same job ID"
          note=""
        />
      )}
      <Runs
        job={job}
        hasEnergy={hasEnergy}
        list={earlier}
        testId={"earlier-runs"}
        find={job.name}
        title="Earlier runs"
        detail="with the same name and number of hosts"
        note={
          earlier.jobs.length === 0
            ? emptyText
            : completed.length > 1
              ? `Usually ${usual.time} and ${usual.share} CPU.`
              : ""
        }
      />
    </>
  );
}

interface RunsProps {
  readonly job: ShownJob;
  readonly list: JobList;
  readonly hasEnergy: boolean;
  readonly title: string;
  readonly detail: string;
  readonly note: string;
  /** The search text that finds the remaining runs on the jobs page. */
  readonly find: string;
  readonly testId: string;
}

function Runs({ job, list, hasEnergy, title, detail, note, find, testId }: RunsProps) {
  const all = [job, ...list.jobs].sort((a, b) => b.startMs - a.startMs);
  const longestMs = Math.max(1, ...all.map((run) => computeRunTimeMs(run, nowMs())));
  const headings = ["Job", "Started", "Duration", "", "CPU", "Core-hours", "Energy"];
  return (
    <section class="row job-runs" data-testid={testId} data-energy={hasEnergy ? "" : undefined}>
      <div class="row-name">
        <h2>{title}</h2>
        <p class="quiet">{detail}</p>
      </div>
      <div>
        {all.length === 1 ? (
          <p class="quiet">{note}</p>
        ) : (
          <table>
            <thead>
              <tr>
                {headings.map((heading) =>
                  heading === "" ? (
                    <td key={heading} />
                  ) : (
                    <th key={heading} scope="col">
                      {heading}
                    </th>
                  ),
                )}
              </tr>
            </thead>
            <tbody>
              {all.map((run) => (
                <Run key={run.run} job={run} isShown={run === job} longestMs={longestMs} hasEnergy={hasEnergy} />
              ))}
            </tbody>
          </table>
        )}
      </div>
      <div class="reading quiet">
        {all.length > 1 && <p>{note}</p>}
        {list.isCut && (
          <a href={linkTo("/jobs", { cluster: job.cluster, find, range: "30d", from: undefined, to: undefined })}>
            Older runs
          </a>
        )}
      </div>
    </section>
  );
}

function Run({
  job,
  isShown: isCurrent,
  longestMs,
  hasEnergy,
}: {
  job: ShownJob;
  isShown: boolean;
  longestMs: number;
  hasEnergy: boolean;
}) {
  const durationMs = computeRunTimeMs(job, nowMs());
  return (
    <tr aria-current={isCurrent ? "true" : undefined}>
      <td>{isCurrent ? job.id : <JobLink job={job}>{job.id}</JobLink>}</td>
      <td>{formatTime(job.startMs)}</td>
      <td>
        {formatAge(durationMs)}
        {job.state !== "completed" && `, ${STATE_LABELS[job.state]}`}
      </td>
      <td>
        <span class="bar">
          <i style={{ width: `${(100 * durationMs) / longestMs}%` }} />
        </span>
      </td>
      <td>{formatFraction(computeUsedFraction(job))}</td>
      <td>{formatCount(computeCoreHours(job))}</td>
      <td>{useEnergy(job, hasEnergy) ?? NO_VALUE}</td>
    </tr>
  );
}
