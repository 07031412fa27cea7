import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { setAndEvictOldest } from "../../core/base/maps.js";
import { Rejection } from "../../core/base/rejection.js";
import { HostNames, type HostNamesConfig } from "../../core/config/host-names.js";
import type {
  ExplainResponse,
  HostExplanation,
  IdleResponse,
  OccupyingJob,
} from "../../core/control-port/idle-response.js";
import { ALLOCATED_BUT_IDLE } from "../../core/jobs/conditions.js";
import { buildHostSelector, type HostName } from "../../core/jobs/host-usage.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import { getAlertHost, hostKey } from "../../core/model/alerts/alert-location.js";
import { DISK_FULL } from "../../core/model/alerts/disk-full.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import { ANALYSIS_WINDOW_MS, type IdleFinding } from "../../core/model/jobs/idle.js";
import type { Caller } from "../../core/model/people/people.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { QueryPort } from "../../core/promql/port.js";
import { HOSTS_MAX, type HostAllocation, type IdleExplainer, type RunningJob } from "./idle-explainer.js";

export interface IdleHandlersOptions {
  /** Returns all pending and firing alerts. */
  readonly alerts: () => readonly Alert[];
  /** Returns the names of the active triggers. */
  readonly triggers: () => readonly string[];
  /** Returns the open user notes. */
  readonly notes: () => Iterable<Note>;
  readonly allocation: HostAllocation;
  readonly explainer: Pick<IdleExplainer, "explain" | "explainJob">;
  readonly queries: Pick<QueryPort, "query">;
  /** Returns the names of the hosts known to Ganglia, keyed by cluster. */
  readonly hosts: () => ReadonlyMap<string, readonly string[]>;
  /** Returns whether the cluster's sources are responding. */
  readonly getReachability: (cluster: string) => ClusterReachability;
  readonly names: HostNamesConfig;
  /** Returns a function that redacts the parts of a job that the caller may not see. */
  readonly createRedactor: (caller: Caller) => (job: RunningJob) => RunningJob;
  /**
   * Returns the first matching job that the caller is allowed to see.
   * @param parameters the same query parameters as for `/jobs`
   */
  readonly findJob: (parameters: URLSearchParams, caller: Caller) => RunningJob | undefined;
  readonly clock: Clock;
}

/** The part of the response that is the same for all callers. */
interface IdleScan {
  readonly idle: readonly HostFinding[];
  readonly isWatched: boolean;
}

interface HostFinding {
  readonly finding: IdleFinding;
  readonly jobs: readonly RunningJob[];
}

/** How long results are cached. 30-minute averages change slowly, so frequent page requests can share a result. */
const CACHE_MS = 15_000;
/** Maximum number of jobs whose findings are cached. */
const CACHED_JOBS_MAX = 20;

/** Handles requests that list underused hosts or explain the state of a single host. */
export class IdleHandlers {
  readonly #options: IdleHandlersOptions;
  #cached: { readonly untilMs: number; readonly found: Promise<IdleScan> } | undefined;
  /** Cached findings, keyed by job run. */
  readonly #jobCache = new Map<string, { readonly untilMs: number; readonly found: Promise<IdleFinding[]> }>();

  constructor(options: IdleHandlersOptions) {
    this.#options = options;
  }

  /** Control port handlers, keyed by path. They reject with a Rejection on failure. */
  get reads() {
    return {
      "/idle": { permission: "read", read: (_: URLSearchParams, caller: Caller) => this.idle(caller) },
      "/explain": {
        permission: "read",
        read: (parameters: URLSearchParams, caller: Caller) => this.explain(parameters.get("host") ?? "", caller),
      },
      "/explain-job": {
        permission: "read",
        read: (parameters: URLSearchParams, caller: Caller) =>
          this.explainJob(this.#options.findJob(parameters, caller)),
      },
    } as const;
  }

  /**
   * Lists the hosts that a job underused in its last 30 minutes. For shorter jobs, only hosts with an alert are listed.
   * @throws Rejection
   */
  async explainJob(job: RunningJob | undefined): Promise<Pick<IdleResponse, "idle">> {
    const { explainer, clock } = this.#options;
    if (job === undefined) return { idle: [] };
    const atMs = job.endMs || clock.nowMs();
    if (atMs - job.startMs < ANALYSIS_WINDOW_MS) {
      const isOwn = ({ source, id }: RunningJob) => job.endMs === 0 && source === job.source && id === job.id;
      const { idle } = await this.#getIdleScan();
      return { idle: idle.flatMap(({ finding, jobs }) => (jobs.some(isOwn) ? [withJobs(finding, [job])] : [])) };
    }
    const run = `${job.source} ${job.id} ${job.startMs}`;
    let cached = this.#jobCache.get(run);
    if (cached === undefined || clock.monotonicMs() >= cached.untilMs) {
      cached = {
        untilMs: clock.monotonicMs() + CACHE_MS,
        found: withUnavailableError(explainer.explainJob(job, atMs)),
      };
      setAndEvictOldest(this.#jobCache, run, cached, CACHED_JOBS_MAX);
    }
    return { idle: (await cached.found).map((finding) => withJobs(finding, [job])) };
  }

  /**
   * Lists the idle hosts and their jobs, longest idle first.
   * @throws Rejection
   */
  async idle(caller: Caller): Promise<IdleResponse> {
    const { idle, isWatched } = await this.#getIdleScan();
    const redact = this.#options.createRedactor(caller);
    const jobs = new Map(
      idle.flatMap((entry) => entry.jobs.map((job) => [`${job.source} ${job.id}`, redact(job)] as const)),
    );
    return {
      idle: idle.map((entry) => withJobs(entry.finding, entry.jobs.map(redact))),
      jobs: [...jobs.values()].map(toOccupyingJob),
      isWatched,
    };
  }

  #getIdleScan(): Promise<IdleScan> {
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#cached === undefined || nowMs >= this.#cached.untilMs) {
      const found = withUnavailableError(this.#findIdle());
      this.#cached = { untilMs: nowMs + CACHE_MS, found };
      found.catch(() => {
        this.#cached = undefined;
      });
    }
    return this.#cached.found;
  }

  async #findIdle(): Promise<IdleScan> {
    const { alerts, triggers, explainer, clock } = this.#options;
    const hosts = alerts()
      .filter(({ trigger, state }) => trigger === ALLOCATED_BUT_IDLE && state === "firing")
      .map(({ labels, activeAtMs }) => ({ ...getAlertHost(labels), sinceMs: activeAtMs }))
      .sort((a, b) => a.sinceMs - b.sinceMs);
    const isWatched = triggers().includes(ALLOCATED_BUT_IDLE);
    if (hosts.length === 0) return { idle: [], isWatched };
    const explained = await explainer.explain(hosts, clock.nowMs());
    const others = hosts
      .slice(HOSTS_MAX)
      .map(({ cluster, host, sinceMs }) => this.#createUnexplained(cluster, host, sinceMs));
    return { idle: [...explained, ...others], isWatched };
  }

  #createUnexplained(cluster: string, host: string, sinceMs: number): HostFinding {
    const explanation = { reason: "not-looked-at", words: { most: HOSTS_MAX }, evidence: [] } as const;
    return {
      finding: { cluster, host, jobs: [], sinceMs, ...explanation },
      jobs: this.#options.allocation.getJobs(cluster, host),
    };
  }

  /**
   * Explains the state of each host with this name.
   * @param name the name as written by a user or the scheduler
   * @throws Rejection
   */
  async explain(name: string, caller: Caller): Promise<ExplainResponse> {
    if (name === "") throw new Rejection("invalid", 'a host name is required, as in "/explain?host=node07"');
    const { hosts, names } = this.#options;
    const found = [...hosts()].flatMap(([cluster, hostNames]): HostName[] => {
      const host = new HostNames(hostNames, names).find(name);
      return host === undefined ? [] : [{ cluster, host }];
    });
    return { hosts: await withUnavailableError(Promise.all(found.map((host) => this.#explainHost(host, caller)))) };
  }

  async #explainHost(host: HostName, caller: Caller): Promise<HostExplanation> {
    const { allocation, explainer, clock } = this.#options;
    const nowMs = clock.nowMs();
    const alerts = this.#options.alerts().filter(({ labels }) => appliesToHost(labels, host));
    const idleAlert = alerts.find(({ trigger, state }) => trigger === ALLOCATED_BUT_IDLE && state === "firing");
    const sinceMs = idleAlert?.activeAtMs ?? nowMs - ANALYSIS_WINDOW_MS;
    const silentS = (await this.#readValue("host_silence_seconds", host, nowMs)) ?? 0;
    const [explained] = await explainer.explain([{ ...host, sinceMs }], nowMs);
    const { use = [], isUnderused = false, finding } = explained ?? {};
    const jobs = (explained?.jobs ?? []).map(this.#options.createRedactor(caller));
    const isIdle = silentS === 0 && (idleAlert !== undefined || (isUnderused && jobs.length > 0));
    const node = allocation.findNode(host.cluster, host.host);
    const { answeredMs = nowMs, silentSources } = this.#options.getReachability(host.cluster);
    return {
      ...host,
      silentS,
      isRunning: (await this.#readValue("up", host, nowMs)) === 1,
      diskFullS: silentS === 0 ? await this.#readValue(DISK_FULL, host, nowMs) : null,
      unanswered: silentSources === undefined ? null : { answeredMs, silentSources: [...silentSources] },
      node: node === undefined ? null : toNodeFacts(node),
      jobs: jobs.map(toOccupyingJob),
      use: [...use],
      notes: [...this.#options.notes()].filter((note) => hostKey(note) === hostKey(host)),
      finding: isIdle && finding !== undefined ? withJobs(finding, jobs) : null,
      alerts: alerts.map(({ trigger, severity, state, evidence, activeAtMs, firedAtMs }) => ({
        trigger,
        severity,
        state,
        evidence,
        sinceMs: firedAtMs || activeAtMs,
      })),
    };
  }

  /** Reads the metric's current value for the host, or returns null if there is none. */
  async #readValue(metric: string, host: HostName, nowMs: number): Promise<number | null> {
    const expression = parseQuery(`${metric}{${buildHostSelector([host])}}`);
    const { value } = await this.#options.queries.query({ expression, startMs: nowMs, endMs: nowMs, stepMs: 1 });
    if (!("kind" in value) || value.kind !== "vector" || value.present[0] !== 1) return null;
    return value.values[0] as number;
  }
}

async function withUnavailableError<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw new Rejection("unavailable", `cannot read host usage: ${getErrorMessage(error)}`);
  }
}

/**
 * Whether an alert applies to the host. An alert without a cluster label, as with `avg by (host)`, applies to every
 * host with that name.
 */
const appliesToHost = ({ cluster, host }: Alert["labels"], target: HostName) =>
  (cluster ?? target.cluster) === target.cluster && host === target.host;

function withJobs(finding: IdleFinding, jobs: readonly RunningJob[]): IdleResponse["idle"][number] {
  return { ...finding, jobs: jobs.map(({ id }) => id), evidence: [...finding.evidence] };
}

function toOccupyingJob({ id, name, user, partition, startMs, hosts, cores }: RunningJob): OccupyingJob {
  return { id, name, user, partition, startMs, hosts: hosts.length, cores };
}

function toNodeFacts(node: NonNullable<ReturnType<HostAllocation["findNode"]>>): NonNullable<HostExplanation["node"]> {
  const { state, reason, reasonBy, reasonSinceMs, cores, allocatedCores } = node;
  return { state, reason, ...(reasonBy !== undefined && { reasonBy }), reasonSinceMs, cores, allocatedCores };
}
