/** Ranks jobs by what their hosts used. Nothing is attributed to a job that another job on the same host may have used. */
import { getOrInsert } from "../base/maps.js";
import type {
  Change,
  Difference,
  DifferenceAnswer,
  HostUsage,
  JobRanking,
  JobShare,
  MeasuredDifference,
  NamedJob,
} from "../model/history/difference.js";
import { type JobRecord, jobNamer, runName } from "../model/jobs/scheduler.js";
import { meanOf } from "./departure.js";
import { termOf } from "./metrics.js";
import { isExchange } from "./usage.js";

const TOP_MAX = 5;
/** Use is different if it grew by this factor, and by this share of what a change amounts to. */
const GROWTH_MIN = 2;
const SHARE_MIN = 0.25;

export type RankedJob = Pick<
  JobRecord,
  "source" | "id" | "name" | "user" | "state" | "startMs" | "endMs" | "hosts" | "isHidden"
>;

/** The jobs that ran on a host in the same step. */
interface Party {
  readonly jobs: readonly RankedJob[];
  /** The parties that have one more job. */
  readonly with: Map<RankedJob, Party>;
}

interface Total {
  readonly jobs: readonly RankedJob[];
  readonly hosts: string[];
  /** Averages over the range. */
  during: number;
  before: number;
  /** For each step, how much more than before. */
  readonly growth: Float64Array;
}

/** @param jobs all that ran in the range; undefined if they are not all known */
export function withJobs(
  { usage, ...difference }: MeasuredDifference,
  jobs: readonly RankedJob[] | undefined,
): DifferenceAnswer {
  if (jobs === undefined) return { ...difference, jobs: null };
  const idOf = jobNamer(jobs);
  const named = (job: RankedJob): NamedJob => {
    const { name, user, startMs, isHidden } = job;
    return { id: idOf(job), run: runName(job, idOf(job)), name, user, startMs, ...(isHidden && { isHidden }) };
  };
  const parties = partiesOf(jobs, difference);
  const rankings = usage.map((used) => rankingOf(used, parties, difference, named));
  // Swapping says more than the memory use that comes with it.
  const interestOf = ({ resource, top }: JobRanking) =>
    top.some(({ isDifferent }) => isDifferent) ? (resource === "memory" ? 1 : 2) : 0;
  return { ...difference, jobs: rankings.sort((a, b) => interestOf(b) - interestOf(a)) };
}

/** @returns a function for the party of a host in each step */
function partiesOf(jobs: readonly RankedJob[], { fromMs, toMs, stepMs }: Difference): (host: string) => Party[] {
  const steps = (toMs - fromMs) / stepMs;
  const nobody: Party[] = new Array(steps).fill({ jobs: [], with: new Map() });
  const byHost = new Map<string, Party[]>();
  for (const job of jobs) {
    const first = Math.max(0, Math.floor((job.startMs - fromMs) / stepMs));
    const end = job.endMs === 0 ? steps : Math.min(steps, Math.ceil((job.endMs - fromMs) / stepMs));
    for (const host of new Set(job.hosts)) {
      const parties = getOrInsert(byHost, host, () => [...nobody]);
      for (let step = first; step < end; step++) {
        const party = parties[step] as Party;
        parties[step] = getOrInsert(party.with, job, () => ({ jobs: [...party.jobs, job], with: new Map() }));
      }
    }
  }
  return (host) => byHost.get(host) ?? nobody;
}

function rankingOf(
  { resource, units, hosts }: HostUsage,
  partiesOn: (host: string) => readonly Party[],
  difference: Difference,
  named: (job: RankedJob) => NamedJob,
): JobRanking {
  const totals = new Map<Party, Total>();
  for (const { host, before, during } of hosts) {
    const parties = partiesOn(host);
    const steps = during.filter((value) => value !== null).length;
    for (const [step, value] of during.entries()) {
      const party = parties[step];
      if (value === null || party === undefined) continue;
      const total = getOrInsert(totals, party, () => ({
        jobs: party.jobs,
        hosts: [],
        during: 0,
        before: 0,
        growth: new Float64Array(during.length),
      }));
      if (total.hosts.at(-1) !== host) total.hosts.push(host);
      total.during += value / steps;
      total.before += (before ?? Number.NaN) / steps;
      total.growth[step] = (total.growth[step] as number) + value - (before ?? Number.NaN);
    }
  }
  const all = [...totals.values()].sort((a, b) => Math.abs(b.during) - Math.abs(a.during));
  const measured = new Set(hosts.filter(({ during }) => during.some((one) => one !== null)).map(({ host }) => host));
  /** Whether the traffic may have gone to the job's other hosts, shared or unmeasured ones. */
  const mayBeInternal = ({ jobs, during }: Total) =>
    jobs.some((job) => {
      const net = all.reduce((sum, other) => sum + (other.jobs.includes(job) ? other.during : 0), 0);
      return net / during < 0.5 || job.hosts.some((host) => !measured.has(host));
    });
  const top = all.slice(0, TOP_MAX).filter(({ during }) => during !== 0);
  const shown = new Set(top.flatMap(({ jobs }) => jobs));
  return {
    resource,
    units,
    top: top.map(
      (total): JobShare => ({
        jobs: total.jobs.map(named),
        hosts: total.hosts,
        during: Math.abs(total.during),
        before: Number.isNaN(total.before) ? null : Math.abs(total.before),
        isReceived: total.during < 0,
        isDifferent:
          difference.changes.some((change) => isPartOf(total, resource, change, difference)) &&
          !(isExchange(resource) && mayBeInternal(total)),
      }),
    ),
    rest: {
      jobs: new Set(all.flatMap(({ jobs }) => jobs.filter((job) => !shown.has(job)))).size,
      during: all.slice(TOP_MAX).reduce((sum, { during }) => sum + Math.abs(during), 0),
    },
  };
}

/** Amounts only rule jobs out: a small job that happened to start at the same time is not worth naming. */
function isPartOf(total: Total, resource: HostUsage["resource"], change: Change, range: Difference): boolean {
  const [changed, sign = 1] = termOf({ name: change.metric, units: change.units }) ?? [];
  if (changed !== resource || resource === "cpu" || !(Math.abs(total.during) > GROWTH_MIN * Math.abs(total.before))) {
    return false;
  }
  const rise = change.during - change.before;
  const stepOf = (timeMs: number) => Math.max(0, (timeMs - range.fromMs) / range.stepMs);
  const growth = meanOf(total.growth, stepOf(change.sinceMs), stepOf(change.untilMs));
  // What a server receives is what others send.
  if (change.of === "server") return isExchange(resource) && rise > 0 && -sign * growth > SHARE_MIN * rise;
  if ((isExchange(resource) && rise < 0) || !total.hosts.some((host) => change.hosts.includes(host))) return false;
  return growth / (sign * rise * (change.of === "cluster" ? change.measured : change.hosts.length)) > SHARE_MIN;
}
