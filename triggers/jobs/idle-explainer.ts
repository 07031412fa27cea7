import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { ALLOCATED_BUT_IDLE } from "../../core/jobs/conditions.js";
import { describeMeasurements, explainIdle, type HostEvidence, isUnderused } from "../../core/jobs/explain-idle.js";
import { type HostName, type HostUsage, readPeaks, readUsage } from "../../core/jobs/host-usage.js";
import { getAlertHost, hostKey } from "../../core/model/alerts/alert-location.js";
import {
  ANALYSIS_WINDOW_MS,
  formatIdleExplanation,
  type IdleFinding,
  type IdleMeasurement,
} from "../../core/model/jobs/idle.js";
import type { JobRecord, SchedulerNode } from "../../core/model/jobs/scheduler.js";
import type { QueryPort } from "../../core/promql/port.js";
import { type Receiver, withAmendments } from "../notify/receiver.js";
import type { IncidentReport, Notification, ReportedIdleness } from "../state/incident.js";

/** A job whose hosts are listed under their Ganglia names. */
export type RunningJob = Omit<JobRecord, "usedShares">;

export interface HostAllocation {
  /** Lists the jobs that are running on the host, if any. */
  getJobs(cluster: string, host: string): readonly RunningJob[];
  /** Returns the scheduler's node for the host, or undefined if no scheduler manages the host. */
  findNode(cluster: string, host: string): SchedulerNode | undefined;
}

/**
 * Returns the largest job on a shared host, or undefined if there are no jobs. The largest job best explains the host's
 * usage.
 */
export function findMainJob(jobs: readonly RunningJob[]): RunningJob | undefined {
  return jobs.toSorted((a, b) => b.hosts.length - a.hosts.length || b.cores - a.cores || a.startMs - b.startMs)[0];
}

export interface IdleExplainerOptions {
  readonly queries: Pick<QueryPort, "query">;
  readonly allocation: HostAllocation;
  /** Must be the real clock, because it enforces the query timeout. */
  readonly clock: Clock;
}

export interface IdleHost extends HostName {
  /** Time since which the host is known to have been idle, in epoch ms. */
  readonly sinceMs: number;
}

export interface ExplainedHost {
  readonly jobs: readonly RunningJob[];
  /** Measured usage. */
  readonly use: readonly IdleMeasurement[];
  readonly isUnderused: boolean;
  /** The cause, if the host is underused. */
  readonly finding: IdleFinding;
}

/** Query timeout. It is short because a notification is waiting for the result. */
const TIMEOUT_MS = 5_000;

/**
 * Maximum number of hosts to examine. If more hosts than this are idle at once, they have a common cause, so a sample
 * is enough.
 */
export const HOSTS_MAX = 500;
/** Maximum number of sibling hosts (other hosts in the same jobs) to check for activity. */
const SIBLINGS_MAX = 1_000;

const NO_MEASUREMENTS: HostUsage = {};

interface AllocatedHost extends IdleHost {
  readonly jobs: readonly RunningJob[];
  readonly main: RunningJob | undefined;
  /** Number of cores allocated to jobs on the host; 0 if unknown. */
  readonly cores: number;
}

/** Measures how jobs use their hosts and explains why hosts are idle. A few batched queries cover all hosts. */
export class IdleExplainer {
  readonly #options: IdleExplainerOptions;

  constructor(options: IdleExplainerOptions) {
    this.#options = options;
  }

  /**
   * Explains the usage of each host, in the order given.
   * @param requested the hosts; only the first HOSTS_MAX are examined
   * @param atMs end of the 30-minute period to analyze, in epoch ms
   * @throws QueryError
   */
  explain(requested: readonly IdleHost[], atMs: number): Promise<readonly ExplainedHost[]> {
    // Look up the jobs before the first await, because jobs may start or end in the meantime.
    const hosts = requested.slice(0, HOSTS_MAX).map((host) => this.#withAllocation(host));
    return this.#withTimeout((signal) => this.#explain(hosts, atMs, signal));
  }

  /**
   * Like explain(), but for a job that may have ended. Only the job's underused hosts are examined, so the call is
   * cheap for most jobs.
   * @returns one finding per underused host, up to HOSTS_MAX
   * @throws QueryError
   */
  explainJob(job: RunningJob, atMs: number): Promise<IdleFinding[]> {
    const { cluster, hosts, cores } = job;
    const common = {
      cluster,
      sinceMs: atMs - ANALYSIS_WINDOW_MS,
      jobs: [job],
      main: job,
      cores: Math.round(cores / hosts.length),
    };
    const all = hosts.slice(0, SIBLINGS_MAX).map((host): AllocatedHost => ({ ...common, host }));
    return this.#withTimeout(async (signal) => {
      const usage = await readUsage(this.#options.queries, all, atMs, "cpu", signal);
      const idle = all.filter((host) => isUnderused({ usage: usage.get(hostKey(host)) ?? {}, cores: host.cores }));
      const explained = await this.#explain(idle.slice(0, HOSTS_MAX), atMs, signal);
      return explained.flatMap((host) => (host.isUnderused ? [host.finding] : []));
    });
  }

  async #withTimeout<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const timer = this.#options.clock.setTimer(() => controller.abort(), TIMEOUT_MS);
    try {
      return await work(controller.signal);
    } finally {
      timer.cancel();
    }
  }

  async #explain(hosts: readonly AllocatedHost[], atMs: number, signal: AbortSignal): Promise<ExplainedHost[]> {
    const { queries } = this.#options;
    const usage = await readUsage(queries, hosts, atMs, "all", signal);
    const others = await readUsage(queries, listSiblingHosts(hosts), atMs, "cpu", signal);
    const evidence = hosts.map((host) => collectEvidence(host, usage.get(hostKey(host)), others));
    const isIdle = evidence.map(isUnderused);
    const idle = hosts.filter(({ main }, i) => isIdle[i] && (main?.startMs ?? 0) > 0);
    const startsMs = new Map(idle.map((host) => [hostKey(host), host.main?.startMs ?? 0]));
    const peaks = await readPeaks(queries, idle, startsMs, atMs, signal);
    return hosts.map((host, i) => {
      const hostEvidence = { ...(evidence[i] as HostEvidence), peakPercent: peaks.get(hostKey(host)) };
      return {
        jobs: host.jobs,
        use: describeMeasurements(hostEvidence, ["cpu", "processes", "memory", "network"]),
        isUnderused: isIdle[i] as boolean,
        finding: createFinding(host, hostEvidence),
      };
    });
  }

  #withAllocation(host: IdleHost): AllocatedHost {
    const { allocation } = this.#options;
    const jobs = allocation.getJobs(host.cluster, host.host);
    const { allocatedCores = 0 } = allocation.findNode(host.cluster, host.host) ?? {};
    return { ...host, jobs, main: findMainJob(jobs), cores: allocatedCores };
  }
}

function createFinding({ cluster, host, jobs, main, sinceMs }: AllocatedHost, evidence: HostEvidence): IdleFinding {
  return {
    cluster,
    host,
    jobs: jobs.map(({ id }) => id),
    // Do not count idle time from before the job started.
    sinceMs: Math.max(sinceMs, main?.startMs ?? 0),
    ...explainIdle(evidence),
  };
}

/** Lists the given hosts and all other hosts that share a multi-host job with them. */
function listSiblingHosts(hosts: readonly AllocatedHost[]): HostName[] {
  const found = new Map<string, HostName>();
  for (const job of new Set(hosts.flatMap(({ main }) => main ?? []))) {
    if (job.hosts.length < 2) continue;
    for (const host of job.hosts.slice(0, SIBLINGS_MAX)) {
      const name = { cluster: job.cluster, host };
      found.set(hostKey(name), name);
    }
  }
  return [...found.values()].slice(0, SIBLINGS_MAX);
}

function collectEvidence(
  { cluster, host, main, cores }: AllocatedHost,
  usage: HostUsage = NO_MEASUREMENTS,
  others: ReadonlyMap<string, HostUsage>,
): HostEvidence {
  const siblings = (main?.hosts ?? []).filter((other) => other !== host);
  return {
    usage,
    others: siblings.flatMap((other) => others.get(hostKey({ cluster, host: other })) ?? []),
    cores: cores || Math.round(usage.cpus ?? 0),
    gpus: main?.gpus ?? 0,
  };
}

/**
 * Wraps a receiver so that its notifications explain why hosts are idle. If the causes cannot be determined,
 * notifications are sent without them.
 */
export function withIdleCauses(
  receiver: Receiver,
  explainer: Pick<IdleExplainer, "explain">,
  logger: Logger,
): Receiver {
  const repeat = receiver.repeat?.bind(receiver);
  /** The causes from each incident's last notification, reused when the notification is repeated. */
  const lastCauses = new Map<string, readonly ReportedIdleness[]>();
  const addCauses = async (notification: Notification): Promise<Notification> => {
    const { reports, createdMs } = notification;
    if (!reports.some(needsExplanation)) return notification;
    try {
      const pending = reports.map(async (report) =>
        needsExplanation(report) ? { ...report, idle: await explainReport(report, createdMs, explainer) } : report,
      );
      const found = await Promise.all(pending);
      if (repeat !== undefined) for (const { incident, idle } of found) if (idle) lastCauses.set(incident, idle);
      return { ...notification, reports: found };
    } catch (error) {
      logger.warn(
        { notification: notification.id, error: getErrorMessage(error) },
        "cannot determine why hosts are idle",
      );
      return notification;
    }
  };
  return withAmendments(receiver, addCauses, (reports) => {
    const firing = new Set(reports.map(({ incident }) => incident));
    for (const incident of lastCauses.keys()) if (!firing.has(incident)) lastCauses.delete(incident);
    return reports.map((report) => ({ ...report, idle: lastCauses.get(report.incident) ?? [] }));
  });
}

/** Whether the report needs an explanation. Reports of cleared alerts never do. */
const needsExplanation = ({ trigger, kind }: IncidentReport) =>
  trigger === ALLOCATED_BUT_IDLE && kind !== "ended" && kind !== "command";

async function explainReport(
  { items }: IncidentReport,
  atMs: number,
  explainer: Pick<IdleExplainer, "explain">,
): Promise<ReportedIdleness[]> {
  const hosts = items.map(({ labels, activeAtMs }) => ({ ...getAlertHost(labels), sinceMs: activeAtMs }));
  return mergeIdleness(await explainer.explain(hosts, atMs));
}

/**
 * Merges hosts that belong to the same jobs and are idle for the same reason. Each merged entry uses the measurements
 * of its first host.
 */
export function mergeIdleness(all: readonly ExplainedHost[]): ReportedIdleness[] {
  const groups = new Map<string, ReportedIdleness & { readonly hosts: string[] }>();
  for (const { jobs, finding } of all) {
    const explanation = formatIdleExplanation(finding);
    const key = JSON.stringify([finding.jobs, explanation.cause, explanation.summary]);
    const createGroup = () => ({
      hosts: [],
      jobs: jobs.map(({ id, name, user }) => ({ id, name, user })),
      ...explanation,
    });
    getOrInsert(groups, key, createGroup).hosts.push(finding.host);
  }
  return [...groups.values()];
}
