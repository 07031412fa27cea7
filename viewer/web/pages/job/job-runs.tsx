/** Other runs of a job next to it: how long they took, and what they used. */

import { meanOf } from "../../../../core/chart/column.js";
import { stepFor } from "../../../../core/chart/step-for.js";
import { formatValue, NO_VALUE } from "../../../../core/chart/units.js";
import { lengthMs, usedShare } from "../../../../core/jobs/allocation.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { JobAnswer, JobList, ShownJob } from "../../../api/jobs.js";
import { getChart } from "../../data/api.js";
import { useAnswer } from "../../data/use-response.js";
import { VALUES_EVERY_MS } from "../../data/use-steps.js";
import { linkTo } from "../../frame/address.js";
import { JobLink } from "../../parts/job-link.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatAge, formatTime } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import { STATE_WORDS, shareText } from "../jobs/job-text.js";
import { patternOf, selectorOf } from "./job-metrics.js";

const ENERGY_STEPS = 60;
/** Energy is only stated if the power is known for this share of the job's time. */
const KNOWN_MIN = 0.8;

export const coreHoursOf = (job: ShownJob) => Math.round((job.cores * lengthMs(job, nowMs())) / HOUR_MS);

/** @returns "45 kWh"; undefined if the power of any of its hosts is unknown */
export function useEnergy(job: ShownJob, isWanted: boolean): string | undefined {
  const { run, cluster, hosts, startMs, endMs } = job;
  const pattern = patternOf(hosts);
  const power = selectorOf("power", cluster, pattern);
  const time = {
    fromMs: startMs,
    toMs: endMs || undefined,
    stepMs: stepFor(lengthMs(job, nowMs()), VALUES_EVERY_MS, ENERGY_STEPS),
  };
  const ask = (signal: AbortSignal) => getChart([`sum(${power}) and count(${power}) == ${hosts.length}`], time, signal);
  const isAsked = isWanted && pattern !== undefined && startMs > 0;
  const { answer } = useAnswer(isAsked ? run : undefined, ask, { everyMs: HOUR_MS / 6, ignoresAlerts: true });
  const values = answer?.results[0]?.series[0]?.values ?? [];
  const watts = meanOf(values);
  if (watts === undefined || values.filter((value) => value !== null).length < KNOWN_MIN * values.length)
    return undefined;
  return formatValue(Number(((watts * lengthMs(job, nowMs())) / HOUR_MS / 1_000).toPrecision(2)), "kWh");
}

export function JobRuns({ answer: { job, others, earlier }, hasEnergy }: { answer: JobAnswer; hasEnergy: boolean }) {
  const completed = earlier.jobs.filter(({ state }) => state === "completed");
  const median = (of: (one: ShownJob) => number | undefined) => {
    const known = completed.flatMap((one) => of(one) ?? []).sort((a, b) => a - b);
    return known[known.length >> 1];
  };
  const usual = { time: formatAge(median((one) => lengthMs(one, 0)) ?? 0), share: shareText(median(usedShare)) };
  const none = earlier.isCut ? "None among the user's recent jobs." : "No earlier runs are known.";
  return (
    <>
      {others.jobs.length > 0 && (
        <Runs
          {...{ job, hasEnergy: false, list: others, testId: "other-runs", find: job.id.replace(/_.*/, "") }}
          title="Other runs"
          detail="with the same number"
          note=""
        />
      )}
      <Runs
        {...{ job, hasEnergy, list: earlier, testId: "earlier-runs", find: job.name }}
        title="Earlier runs"
        detail="the same name and number of hosts"
        note={
          earlier.jobs.length === 0 ? none : completed.length > 1 ? `Usually ${usual.time} and ${usual.share} CPU.` : ""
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
  /** Finds the rest on the jobs page. */
  readonly find: string;
  readonly testId: string;
}

function Runs({ job, list, hasEnergy, title, detail, note, find, testId }: RunsProps) {
  const all = [job, ...list.jobs].sort((a, b) => b.startMs - a.startMs);
  const longestMs = Math.max(1, ...all.map((one) => lengthMs(one, nowMs())));
  const heads = ["Job", "Started", "Duration", "", "CPU", "Core-hours", "Energy"];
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
                {heads.map((head) =>
                  head === "" ? (
                    <td key={head} />
                  ) : (
                    <th key={head} scope="col">
                      {head}
                    </th>
                  ),
                )}
              </tr>
            </thead>
            <tbody>
              {all.map((one) => (
                <Run key={one.run} job={one} isShown={one === job} {...{ longestMs, hasEnergy }} />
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
  isShown,
  longestMs,
  hasEnergy,
}: {
  job: ShownJob;
  isShown: boolean;
  longestMs: number;
  hasEnergy: boolean;
}) {
  const tookMs = lengthMs(job, nowMs());
  return (
    <tr aria-current={isShown ? "true" : undefined}>
      <td>{isShown ? job.id : <JobLink job={job}>{job.id}</JobLink>}</td>
      <td>{formatTime(job.startMs)}</td>
      <td>
        {formatAge(tookMs)}
        {job.state !== "completed" && `, ${STATE_WORDS[job.state]}`}
      </td>
      <td>
        <span class="bar">
          <i style={{ width: `${(100 * tookMs) / longestMs}%` }} />
        </span>
      </td>
      <td>{shareText(usedShare(job))}</td>
      <td>{formatCount(coreHoursOf(job))}</td>
      <td>{useEnergy(job, hasEnergy) ?? NO_VALUE}</td>
    </tr>
  );
}
