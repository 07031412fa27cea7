/**
 * Ranks jobs by the resource usage of their hosts. Usage is not attributed to a job if another job on the same host
 * could account for it.
 */
import { getOrInsert } from "../base/maps.js";
import type {
  Change,
  Difference,
  DifferenceResponse,
  HostUsage,
  JobRanking,
  JobShare,
  MeasuredDifference,
  NamedJob,
} from "../model/history/difference.js";
import { createJobNamer, formatRunName, type JobRecord } from "../model/jobs/scheduler.js";
import { computeMean } from "./departure.js";
import { findUsageTerm } from "./metrics.js";
import { isExchange } from "./usage.js";

const TOP_MAX = 5;
/**
 * Thresholds for reporting a job's usage as changed. It must grow by at least GROWTH_MIN times and account for at least
 * FRACTION_MIN of the total change.
 */
const GROWTH_MIN = 2;
const FRACTION_MIN = 0.25;

export type RankedJob = Pick<
  JobRecord,
  "source" | "id" | "name" | "user" | "state" | "startMs" | "endMs" | "hosts" | "isHidden"
>;

/** The jobs that ran on a host in the same step. */
interface JobGroup {
  readonly jobs: readonly RankedJob[];
  /** Cache that maps a job to the group consisting of these jobs plus that job. */
  readonly with: Map<RankedJob, JobGroup>;
}

interface GroupUsage {
  readonly jobs: readonly RankedJob[];
  readonly hosts: string[];
  /** Average usage over the range. */
  during: number;
  before: number;
  /** The increase over the baseline in each step. */
  readonly growth: Float64Array;
}

/**
 * Replaces the per-host usage of a difference with a ranking of jobs for each resource.
 * @param jobs all jobs that ran in the range; undefined if the complete list is not known
 */
export function withJobs(
  { usage, ...difference }: MeasuredDifference,
  jobs: readonly RankedJob[] | undefined,
): DifferenceResponse {
  if (jobs === undefined) return { ...difference, jobs: null };
  const getJobId = createJobNamer(jobs);
  const toNamedJob = (job: RankedJob): NamedJob => {
    const { name, user, startMs, isHidden } = job;
    return {
      id: getJobId(job),
      run: formatRunName(job, getJobId(job)),
      name,
      user,
      startMs,
      ...(isHidden && { isHidden }),
    };
  };
  const parties = groupJobsByHost(jobs, difference);
  const rankings = usage.map((hostUsage) => rankJobs(hostUsage, parties, difference, toNamedJob));
  // Rank swap above memory, because swapping is more informative than the high memory usage that accompanies it.
  const getRelevance = ({ resource, top }: JobRanking) =>
    top.some(({ isDifferent }) => isDifferent) ? (resource === "memory" ? 1 : 2) : 0;
  return { ...difference, jobs: rankings.sort((a, b) => getRelevance(b) - getRelevance(a)) };
}

/** Returns a function that looks up the group of jobs on a host in each step. */
function groupJobsByHost(
  jobs: readonly RankedJob[],
  { fromMs, toMs, stepMs }: Difference,
): (host: string) => JobGroup[] {
  const steps = (toMs - fromMs) / stepMs;
  const idleGroups: JobGroup[] = new Array(steps).fill({ jobs: [], with: new Map() });
  const byHost = new Map<string, JobGroup[]>();
  for (const job of jobs) {
    const first = Math.max(0, Math.floor((job.startMs - fromMs) / stepMs));
    const end = job.endMs === 0 ? steps : Math.min(steps, Math.ceil((job.endMs - fromMs) / stepMs));
    for (const host of new Set(job.hosts)) {
      const groups = getOrInsert(byHost, host, () => [...idleGroups]);
      for (let step = first; step < end; step++) {
        const group = groups[step] as JobGroup;
        groups[step] = getOrInsert(group.with, job, () => ({ jobs: [...group.jobs, job], with: new Map() }));
      }
    }
  }
  return (host) => byHost.get(host) ?? idleGroups;
}

function rankJobs(
  { resource, units, hosts }: HostUsage,
  getGroups: (host: string) => readonly JobGroup[],
  difference: Difference,
  toNamedJob: (job: RankedJob) => NamedJob,
): JobRanking {
  const totals = new Map<JobGroup, GroupUsage>();
  for (const { host, before, during } of hosts) {
    const groups = getGroups(host);
    const steps = during.filter((value) => value !== null).length;
    for (const [step, value] of during.entries()) {
      const group = groups[step];
      if (value === null || group === undefined) continue;
      const total = getOrInsert(totals, group, () => ({
        jobs: group.jobs,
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
  const measured = new Set(
    hosts.filter(({ during }) => during.some((value) => value !== null)).map(({ host }) => host),
  );
  /**
   * Returns whether the traffic may be internal to a job, because some of the job's hosts are shared with other jobs or
   * are not measured.
   */
  const mayBeInternal = ({ jobs, during }: GroupUsage) =>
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
        jobs: total.jobs.map(toNamedJob),
        hosts: total.hosts,
        during: Math.abs(total.during),
        before: Number.isNaN(total.before) ? null : Math.abs(total.before),
        isReceived: total.during < 0,
        isDifferent:
          difference.changes.some((change) => contributesTo(total, resource, change, difference)) &&
          !(isExchange(resource) && mayBeInternal(total)),
      }),
    ),
    rest: {
      jobs: new Set(all.flatMap(({ jobs }) => jobs.filter((job) => !shown.has(job)))).size,
      during: all.slice(TOP_MAX).reduce((sum, { during }) => sum + Math.abs(during), 0),
    },
  };
}

/**
 * Returns whether a group's usage could have contributed to a change. The amount of usage is only used to rule out
 * small jobs that happened to start at the same time.
 */
function contributesTo(total: GroupUsage, resource: HostUsage["resource"], change: Change, range: Difference): boolean {
  const [changed, sign = 1] = findUsageTerm({ name: change.metric, units: change.units }) ?? [];
  if (changed !== resource || resource === "cpu" || !(Math.abs(total.during) > GROWTH_MIN * Math.abs(total.before))) {
    return false;
  }
  const rise = change.during - change.before;
  const toStep = (timeMs: number) => Math.max(0, (timeMs - range.fromMs) / range.stepMs);
  const growth = computeMean(total.growth, toStep(change.sinceMs), toStep(change.untilMs));
  // Traffic that a server receives is traffic that other hosts send.
  if (change.of === "server") return isExchange(resource) && rise > 0 && -sign * growth > FRACTION_MIN * rise;
  if ((isExchange(resource) && rise < 0) || !total.hosts.some((host) => change.hosts.includes(host))) return false;
  return growth / (sign * rise * (change.of === "cluster" ? change.measured : change.hosts.length)) > FRACTION_MIN;
}
