/** All jobs with their figures: those that run, then those that ended. */
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import { idleHostHours, isIdle, lengthMs, mostMemoryMb, usedShare } from "../../../../core/jobs/allocation.js";
import { isEnded } from "../../../../core/model/jobs/scheduler.js";
import type { ShownJob } from "../../../api/jobs.js";
import { selector } from "../../../chart/strip-query.js";
import { getNow } from "../../data/api.js";
import { useAnswer } from "../../data/use-response.js";
import { choose, go, linkHere, linkToJob, parameter } from "../../frame/address.js";
import { JobLink } from "../../parts/job-link.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatNear } from "../../time/format.js";
import { nowMs } from "../../time/time.js";
import { STATE_WORDS, shareText, timeText } from "./job-text.js";

interface Column {
  readonly id: string;
  readonly title: string;
  /** Value to sort by, highest first. */
  readonly of: (job: ShownJob, nowMs: number, figures: HostFigures) => number | undefined;
  readonly show: (value: number | undefined, job: ShownJob, nowMs: number) => ComponentChildren;
  /** Only known for running jobs. */
  readonly isOfNow?: true;
}

const COLUMNS: readonly Column[] = [
  { id: "hosts", title: "Hosts", of: (job) => job.hosts.length, show: (count) => count },
  {
    id: "time",
    title: "Run time / limit",
    of: lengthMs,
    show: (length = 0, job, nowMs) => (
      <>
        {job.limitMs > 0 && <Bar part={length / job.limitMs} />} {timeText(job, nowMs)}
      </>
    ),
  },
  {
    id: "cpu",
    title: "CPU",
    of: usedShare,
    show: (share, job) => (
      <>
        {share !== undefined && <Bar part={share} tone={isIdle(job) ? "idle" : "cpu"} />} {shareText(share)}
      </>
    ),
  },
  {
    id: "memory",
    title: "Memory per host",
    isOfNow: true,
    // The memory of its hosts includes that of other jobs.
    of: (job, _, { memory }) => usedKb(job) ?? perHost(job, memory),
    show: (used) => formatValue(used, "KB"),
  },
  {
    id: "network",
    title: "Network per host",
    isOfNow: true,
    of: (job, _, { received }) => perHost(job, received),
    show: (rate) => formatValue(rate, "bytes/sec"),
  },
  { id: "idle", title: "Idle host-hours", of: idleHostHours, show: (hours = 0) => Math.round(hours) },
];

const SHOWN_FIRST = 30;

interface Props {
  readonly cluster: string;
  readonly jobs: readonly ShownJob[];
  /** There are more. */
  readonly isCut?: boolean;
}

export function JobTable({ cluster, jobs, isCut = false }: Props) {
  const figures = useHostFigures(cluster);
  return (
    <div class="job-tables off-axis">
      <Part figures={figures} title="Running" jobs={jobs.filter((job) => !isEnded(job))} isOfNow />
      <Part figures={figures} title="Ended" jobs={jobs.filter(isEnded)} isCut={isCut} />
      {jobs.length === 0 && <p class="empty quiet">No matching jobs in this range</p>}
    </div>
  );
}

interface PartProps extends Omit<Props, "cluster"> {
  readonly title: string;
  readonly figures: HostFigures;
  readonly isOfNow?: boolean;
}

function Part({ title, jobs, figures, isCut, isOfNow = false }: PartProps) {
  const [count, setCount] = useState(SHOWN_FIRST);
  if (jobs.length === 0) return null;
  const columns = COLUMNS.filter((column) => isOfNow || column.isOfNow === undefined);
  const column = columns.find(({ id }) => id === parameter("sort")) ?? columns[0];
  const timeMs = nowMs();
  const rankOf = (job: ShownJob) => column?.of(job, timeMs, figures) ?? -1;
  const sorted = jobs
    .map((job) => ({ job, rank: rankOf(job) }))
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
              {columns.map(({ id, title: head }) => (
                <th key={id} scope="col" data-column={id} aria-sort={id === column?.id ? "descending" : undefined}>
                  <button type="button" class="link sort" onClick={() => choose({ sort: id }, false)}>
                    {head}
                  </button>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {sorted.slice(0, count).map(({ job }) => (
              <JobRow key={job.run} {...{ job, columns, figures }} />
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
  readonly figures: HostFigures;
}

function JobRow({ job, columns, figures }: RowProps) {
  const { id, name, user, state, endMs } = job;
  const href = linkToJob(job);
  const timeMs = nowMs();
  return (
    <tr data-testid="job-row" onClick={({ target }) => (target as Element).closest("a") === null && href && go(href)}>
      <td>
        <JobLink job={job}>{id}</JobLink>
      </td>
      <td>
        <b title={name}>{name}</b>{" "}
        {endMs > 0 && (
          <span class="quiet">
            {STATE_WORDS[state]} {formatNear(endMs, timeMs)}
          </span>
        )}
      </td>
      <td>
        {user !== "" && (
          <a class="job-user" href={linkHere({ find: user })}>
            {user}
          </a>
        )}
      </td>
      {columns.map((column) => (
        <td key={column.id} data-column={column.id}>
          {column.show(column.of(job, timeMs, figures), job, timeMs)}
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

/** By host; empty until they are known. */
interface HostFigures {
  /** KB, without caches. */
  readonly memory: ReadonlyMap<string, number>;
  /** Bytes per second. */
  readonly received: ReadonlyMap<string, number>;
}

/** Current memory and network use of the hosts of a cluster. */
function useHostFigures(cluster: string): HostFigures {
  const of = (name: string) => selector({ __name__: name, cluster });
  const memory = ["mem_total", "mem_free", "mem_cached", "mem_buffers"].map(of).join(" - ");
  const { answer } = useAnswer(cluster, (signal) => getNow([memory, of("bytes_in")], signal), { ignoresAlerts: true });
  return useMemo(() => {
    const [used, received] = [0, 1].map((i) => {
      const series = answer?.results[i]?.series ?? [];
      return new Map(
        series.flatMap(({ labels, now }) => (typeof now === "number" ? [[labels["host"] ?? "", now]] : [])),
      );
    });
    return { memory: used ?? new Map(), received: received ?? new Map() };
  }, [answer]);
}

function usedKb(job: ShownJob): number | undefined {
  const mb = mostMemoryMb(job);
  return mb && mb * 1_024;
}

/** @returns the mean of its hosts; undefined if unknown for all of them */
function perHost({ hosts }: Pick<ShownJob, "hosts">, values: ReadonlyMap<string, number>): number | undefined {
  const known = hosts.flatMap((host) => values.get(host) ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
