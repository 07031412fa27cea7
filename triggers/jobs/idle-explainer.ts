/** Measures how jobs use their hosts, with a few queries for all hosts together. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { ALLOCATED_BUT_IDLE } from "../../core/jobs/conditions.js";
import { explainIdle, type HostEvidence, isLittleUsed, linesOf } from "../../core/jobs/explain-idle.js";
import { type HostName, type HostUsage, readPeaks, readUsage } from "../../core/jobs/host-usage.js";
import { hostKey, hostOf } from "../../core/model/alerts/alert-place.js";
import { EXAMINED_MS, explainedIn, type IdleFinding, type Measured } from "../../core/model/jobs/idle.js";
import type { JobRecord, SchedulerNode } from "../../core/model/jobs/scheduler.js";
import type { QueryPort } from "../../core/promql/port.js";
import { amended, type Receiver } from "../notify/receiver.js";
import type { IncidentReport, Notification, ReportedIdleness } from "../state/incident.js";

/** With Ganglia's names for its hosts. */
export type RunningJob = Omit<JobRecord, "usedShares">;

export interface HostAllocation {
  /** Jobs that run on the host; may be empty. */
  jobsOf(cluster: string, host: string): readonly RunningJob[];
  /** @returns undefined if no scheduler knows the host */
  nodeOf(cluster: string, host: string): SchedulerNode | undefined;
}

/** @returns the largest of the jobs that share a host, which explains its use; undefined if there is none */
export function mainJob(jobs: readonly RunningJob[]): RunningJob | undefined {
  return jobs.toSorted((a, b) => b.hosts.length - a.hosts.length || b.cores - a.cores || a.startMs - b.startMs)[0];
}

export interface IdleExplainerOptions {
  readonly queries: Pick<QueryPort, "query">;
  readonly allocation: HostAllocation;
  /** Must be the machine's clock, because it limits how long the queries take. */
  readonly clock: Clock;
}

export interface AskedHost extends HostName {
  /** Start of the idle time, as far as known; epoch ms. */
  readonly sinceMs: number;
}

export interface ExplainedHost {
  readonly jobs: readonly RunningJob[];
  /** Measured use. */
  readonly use: readonly Measured[];
  readonly isLittleUsed: boolean;
  /** The reason, if the host is little used. */
  readonly finding: IdleFinding;
}

/** A notification is waiting for the result. */
const LIMIT_MS = 5_000;

/** If more hosts are idle at once, they have a common cause, which the first ones show. */
export const HOSTS_MAX = 500;
/** Hosts of the same jobs that are checked for whether they work. */
const OTHERS_MAX = 1_000;

const NOTHING_MEASURED: HostUsage = {};

interface Held extends AskedHost {
  readonly jobs: readonly RunningJob[];
  readonly main: RunningJob | undefined;
  /** Number of cores that jobs hold on the host; 0 if unknown. */
  readonly cores: number;
}

export class IdleExplainer {
  readonly #options: IdleExplainerOptions;

  constructor(options: IdleExplainerOptions) {
    this.#options = options;
  }

  /**
   * @param asked only the first HOSTS_MAX are examined
   * @param atMs end of the half hour that counts, epoch ms
   * @returns explanations in the order of the hosts
   * @throws QueryError
   */
  explain(asked: readonly AskedHost[], atMs: number): Promise<readonly ExplainedHost[]> {
    // Before the first await, because jobs come and go.
    const hosts = asked.slice(0, HOSTS_MAX).map((host) => this.#held(host));
    return this.#inTime((signal) => this.#explain(hosts, atMs, signal));
  }

  /**
   * Like explain, for a job that may have ended. Only hosts that it hardly uses are examined, which is cheap for most jobs.
   * @returns a finding for each of these hosts, at most HOSTS_MAX
   * @throws QueryError
   */
  explainJob(job: RunningJob, atMs: number): Promise<IdleFinding[]> {
    const { cluster, hosts, cores } = job;
    const held = {
      cluster,
      sinceMs: atMs - EXAMINED_MS,
      jobs: [job],
      main: job,
      cores: Math.round(cores / hosts.length),
    };
    const all = hosts.slice(0, OTHERS_MAX).map((host): Held => ({ ...held, host }));
    return this.#inTime(async (signal) => {
      const usage = await readUsage(this.#options.queries, all, atMs, "cpu", signal);
      const idle = all.filter((host) => isLittleUsed({ usage: usage.get(hostKey(host)) ?? {}, cores: host.cores }));
      const explained = await this.#explain(idle.slice(0, HOSTS_MAX), atMs, signal);
      return explained.flatMap((host) => (host.isLittleUsed ? [host.finding] : []));
    });
  }

  async #inTime<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const late = new AbortController();
    const timer = this.#options.clock.setTimer(() => late.abort(), LIMIT_MS);
    try {
      return await work(late.signal);
    } finally {
      timer.cancel();
    }
  }

  async #explain(hosts: readonly Held[], atMs: number, signal: AbortSignal): Promise<ExplainedHost[]> {
    const { queries } = this.#options;
    const usage = await readUsage(queries, hosts, atMs, "all", signal);
    const others = await readUsage(queries, othersOf(hosts), atMs, "cpu", signal);
    const evidence = hosts.map((host) => evidenceOf(host, usage.get(hostKey(host)), others));
    const isIdle = evidence.map(isLittleUsed);
    const idle = hosts.filter(({ main }, i) => isIdle[i] && (main?.startMs ?? 0) > 0);
    const beganMs = new Map(idle.map((host) => [hostKey(host), host.main?.startMs ?? 0]));
    const peaks = await readPeaks(queries, idle, beganMs, atMs, signal);
    return hosts.map((host, i) => {
      const known = { ...(evidence[i] as HostEvidence), peakPercent: peaks.get(hostKey(host)) };
      return {
        jobs: host.jobs,
        use: linesOf(known, ["cpu", "processes", "memory", "network"]),
        isLittleUsed: isIdle[i] as boolean,
        finding: findingOf(host, known),
      };
    });
  }

  #held(host: AskedHost): Held {
    const { allocation } = this.#options;
    const jobs = allocation.jobsOf(host.cluster, host.host);
    const { allocatedCores = 0 } = allocation.nodeOf(host.cluster, host.host) ?? {};
    return { ...host, jobs, main: mainJob(jobs), cores: allocatedCores };
  }
}

function findingOf({ cluster, host, jobs, main, sinceMs }: Held, evidence: HostEvidence): IdleFinding {
  return {
    cluster,
    host,
    jobs: jobs.map(({ id }) => id),
    // Idle time before the job started is not its fault.
    sinceMs: Math.max(sinceMs, main?.startMs ?? 0),
    ...explainIdle(evidence),
  };
}

/** @returns the hosts of all their jobs, including themselves */
function othersOf(hosts: readonly Held[]): HostName[] {
  const found = new Map<string, HostName>();
  for (const job of new Set(hosts.flatMap(({ main }) => main ?? []))) {
    if (job.hosts.length < 2) continue;
    for (const host of job.hosts.slice(0, OTHERS_MAX)) {
      const name = { cluster: job.cluster, host };
      found.set(hostKey(name), name);
    }
  }
  return [...found.values()].slice(0, OTHERS_MAX);
}

function evidenceOf(
  { cluster, host, main, cores }: Held,
  usage: HostUsage = NOTHING_MEASURED,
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

/** @returns the receiver with causes added; if they cannot be determined, notifications are sent without them */
export function withIdleCauses(
  receiver: Receiver,
  explainer: Pick<IdleExplainer, "explain">,
  logger: Logger,
): Receiver {
  const repeat = receiver.repeat?.bind(receiver);
  /** By incident, for repeats: the causes in its last notification. */
  const known = new Map<string, readonly ReportedIdleness[]>();
  const explained = async (notification: Notification): Promise<Notification> => {
    const { reports, createdMs } = notification;
    if (!reports.some(isExplained)) return notification;
    try {
      const full = reports.map(async (report) =>
        isExplained(report) ? { ...report, idle: await idlenessOf(report, createdMs, explainer) } : report,
      );
      const found = await Promise.all(full);
      if (repeat !== undefined) for (const { incident, idle } of found) if (idle) known.set(incident, idle);
      return { ...notification, reports: found };
    } catch (error) {
      logger.warn({ notification: notification.id, error: messageOf(error) }, "cannot determine why hosts are idle");
      return notification;
    }
  };
  return amended(receiver, explained, (reports) => {
    const firing = new Set(reports.map(({ incident }) => incident));
    for (const incident of known.keys()) if (!firing.has(incident)) known.delete(incident);
    return reports.map((report) => ({ ...report, idle: known.get(report.incident) ?? [] }));
  });
}

/** Cleared alerts need no advice. */
const isExplained = ({ trigger, kind }: IncidentReport) =>
  trigger === ALLOCATED_BUT_IDLE && kind !== "ended" && kind !== "command";

async function idlenessOf(
  { items }: IncidentReport,
  atMs: number,
  explainer: Pick<IdleExplainer, "explain">,
): Promise<ReportedIdleness[]> {
  const hosts = items.map(({ labels, activeAtMs }) => ({ ...hostOf(labels), sinceMs: activeAtMs }));
  return joinedIdleness(await explainer.explain(hosts, atMs));
}

/** @returns one entry for hosts of the same jobs that are idle for the same reason, with the measurements of the first host */
export function joinedIdleness(all: readonly ExplainedHost[]): ReportedIdleness[] {
  const groups = new Map<string, ReportedIdleness & { readonly hosts: string[] }>();
  for (const { jobs, finding } of all) {
    const why = explainedIn(finding);
    const key = JSON.stringify([finding.jobs, why.cause, why.summary]);
    const begun = () => ({ hosts: [], jobs: jobs.map(({ id, name, user }) => ({ id, name, user })), ...why });
    getOrInsert(groups, key, begun).hosts.push(finding.host);
  }
  return [...groups.values()];
}
