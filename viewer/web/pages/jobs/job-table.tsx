import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import {
  computeIdleHostHours,
  computeRunTimeMs,
  computeUsedFraction,
  findPeakMemoryMb,
  isIdle,
} from "../../../../core/jobs/allocation.js";
import { isEnded } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";
import { buildSelector } from "../../../chart/strip-query.js";
import { getCurrentValues } from "../../data/api.js";
import { useResponse } from "../../data/use-response.js";
import { getParameter, linkToCurrentPage, linkToJob, navigate, setParameters } from "../../frame/address.js";
import { JobLink } from "../../parts/job-link.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatNear } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import { formatFraction, formatRunTime, STATE_LABELS } from "./job-text.js";

interface Column {
  readonly id: string;
  readonly title: string;
  /** Returns the value to sort by, highest first. */
  readonly getValue: (job: ShownJob, nowMs: number, figures: HostUsage) => number | undefined;
  readonly render: (value: number | undefined, job: ShownJob, nowMs: number) => ComponentChildren;
  /** Whether the value is known only for running jobs. */
  readonly isLiveOnly?: true;
}

const COLUMNS: readonly Column[] = [
  { id: "hosts", title: "Hosts", getValue: (job) => job.hosts.length, render: (count) => count },
  {
    id: "time",
    title: "Run time / limit",
    getValue: computeRunTimeMs,
    render: (length = 0, job, nowMs) => (
      <>
        {job.limitMs > 0 && <Bar part={length / job.limitMs} />} {formatRunTime(job, nowMs)}
      </>
    ),
  },
  {
    id: "cpu",
    title: "CPU",
    getValue: computeUsedFraction,
    render: (fraction, job) => (
      <>
        {fraction !== undefined && <Bar part={fraction} tone={isIdle(job) ? "idle" : "cpu"} />}{" "}
        {formatFraction(fraction)}
      </>
    ),
  },
  {
    id: "memory",
    title: "Memory per host",
    isLiveOnly: true,
    // Prefer the job's own measurement, because host memory usage includes other jobs.
    getValue: (job, _, { memory }) => getUsedKb(job) ?? averagePerHost(job, memory),
    render: (used) => formatValue(used, "KB"),
  },
  {
    id: "network",
    title: "Network per host",
    isLiveOnly: true,
    getValue: (job, _, { received }) => averagePerHost(job, received),
    render: (rate) => formatValue(rate, "bytes/sec"),
  },
  { id: "idle", title: "Idle host-hours", getValue: computeIdleHostHours, render: (hours = 0) => Math.round(hours) },
];

const INITIAL_ROWS = 30;

interface Props {
  readonly cluster: string;
  readonly jobs: readonly ShownJob[];
  /** Whether the list is truncated. */
  readonly isCut?: boolean;
}

/** Shows tables of jobs and their usage: running jobs first, then finished jobs. */
export function JobTable({ cluster, jobs, isCut = false }: Props) {
  const figures = useHostUsage(cluster);
  return (
    <div class="job-tables off-axis">
      <JobSection figures={figures} title="Running" jobs={jobs.filter((job) => !isEnded(job))} isLiveOnly />
      <JobSection figures={figures} title="Ended" jobs={jobs.filter(isEnded)} isCut={isCut} />
      {jobs.length === 0 && <p class="empty quiet">No matching jobs in this range</p>}
    </div>
  );
}

interface JobSectionProps extends Omit<Props, "cluster"> {
  readonly title: string;
  readonly figures: HostUsage;
  readonly isLiveOnly?: boolean;
}

function JobSection({ title, jobs, figures, isCut, isLiveOnly = false }: JobSectionProps) {
  const [count, setCount] = useState(INITIAL_ROWS);
  if (jobs.length === 0) return null;
  const columns = COLUMNS.filter((column) => isLiveOnly || column.isLiveOnly === undefined);
  const column = columns.find(({ id }) => id === getParameter("sort")) ?? columns[0];
  const timeMs = nowMs();
  const getRank = (job: ShownJob) => column?.getValue(job, timeMs, figures) ?? -1;
  const sorted = jobs
    .map((job) => ({ job, rank: getRank(job) }))
    .sort((a, b) => b.rank - a.rank || b.job.startMs - a.job.startMs);
  const more = jobs.length - count;
  return (
    <section>
      <h2>
        {title}{" "}
        <span class="quiet">
          {formatCount(jobs.length)}
          {isCut && "+"} {jobs.length === 1 ? "job" : "jobs"}
        </span>
      </h2>
      <div class="job-table sideways">
        <table>
          <thead>
            <tr>
              <th scope="col">Job</th>
              <th scope="col">Name</th>
              <th scope="col">User</th>
              {columns.map(({ id, title: heading }) => (
                <th key={id} scope="col" data-column={id} aria-sort={id === column?.id ? "descending" : undefined}>
                  <button type="button" class="link sort" onClick={() => setParameters({ sort: id }, false)}>
                    {heading}
                  </button>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {sorted.slice(0, count).map(({ job }) => (
              <JobRow key={job.run} job={job} columns={columns} figures={figures} />
            ))}
          </tbody>
        </table>
      </div>
      {more > 0 && (
        <button type="button" class="button" onClick={() => setCount(count * 4)}>
          {formatCount(more)} more
        </button>
      )}
    </section>
  );
}

interface RowProps {
  readonly job: ShownJob;
  readonly columns: readonly Column[];
  readonly figures: HostUsage;
}

function JobRow({ job, columns, figures }: RowProps) {
  const { id, name, user, state, endMs } = job;
  const href = linkToJob(job);
  const timeMs = nowMs();
  return (
    <tr
      data-testid="job-row"
      onClick={({ target }) => (target as Element).closest("a") === null && href && navigate(href)}
    >
      <td>
        <JobLink job={job}>{id}</JobLink>
      </td>
      <td>
        <b title={name}>{name}</b>{" "}
        {endMs > 0 && (
          <span class="quiet">
            {STATE_LABELS[state]} {formatNear(endMs, timeMs)}
          </span>
        )}
      </td>
      <td>
        {user !== "" && (
          <a class="job-user" href={linkToCurrentPage({ find: user })}>
            {user}
          </a>
        )}
      </td>
      {columns.map((column) => (
        <td key={column.id} data-column={column.id}>
          {column.render(column.getValue(job, timeMs, figures), job, timeMs)}
        </td>
      ))}
    </tr>
  );
}

function Bar({ part, tone }: { part: number; tone?: "cpu" | "idle" }) {
  return (
    <span class="bar job-bar" data-tone={tone} aria-hidden="true">
      <i style={{ width: `${Math.round(100 * Math.min(1, part))}%` }} />
    </span>
  );
}

/** Current values by host. The maps are empty until they have loaded. */
interface HostUsage {
  /** Used memory in KB, excluding caches. */
  readonly memory: ReadonlyMap<string, number>;
  /** Network receive rate in bytes per second. */
  readonly received: ReadonlyMap<string, number>;
}

/** Loads the current memory and network usage of a cluster's hosts. */
function useHostUsage(cluster: string): HostUsage {
  const select = (name: string) => buildSelector({ __name__: name, cluster });
  const memory = ["mem_total", "mem_free", "mem_cached", "mem_buffers"].map(select).join(" - ");
  const { response } = useResponse(cluster, (signal) => getCurrentValues([memory, select("bytes_in")], signal), {
    ignoresAlerts: true,
  });
  return useMemo(() => {
    const [used, received] = [0, 1].map((i) => {
      const series = response?.results[i]?.series ?? [];
      return new Map(
        series.flatMap(({ labels, now }) => (typeof now === "number" ? [[labels["host"] ?? "", now]] : [])),
      );
    });
    return { memory: used ?? new Map(), received: received ?? new Map() };
  }, [response]);
}

function getUsedKb(job: ShownJob): number | undefined {
  const mb = findPeakMemoryMb(job);
  return mb && mb * 1_024;
}

/** Returns the mean across a job's hosts, or undefined if no host has a value. */
function averagePerHost({ hosts }: Pick<ShownJob, "hosts">, values: ReadonlyMap<string, number>): number | undefined {
  const known = hosts.flatMap((host) => values.get(host) ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
