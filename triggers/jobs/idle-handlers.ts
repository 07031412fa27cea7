/** Answers which hosts their jobs hardly use, and explains the state of a single host. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { keepNewest } from "../../core/base/maps.js";
import { Rejection } from "../../core/base/rejection.js";
import { HostNames, type HostNamesConfig } from "../../core/config/host-names.js";
import type { ExplainAnswer, HoldingJob, HostExplanation, IdleAnswer } from "../../core/control-port/idle-response.js";
import { ALLOCATED_BUT_IDLE } from "../../core/jobs/conditions.js";
import { type HostName, selectorOf } from "../../core/jobs/host-usage.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import { hostKey, hostOf } from "../../core/model/alerts/alert-place.js";
import { DISK_FULL } from "../../core/model/alerts/disk-full.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import { EXAMINED_MS, type IdleFinding } from "../../core/model/jobs/idle.js";
import type { Caller } from "../../core/model/people/people.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { QueryPort } from "../../core/promql/port.js";
import { HOSTS_MAX, type HostAllocation, type IdleExplainer, type RunningJob } from "./idle-explainer.js";

export interface IdleAnswersOptions {
  /** All pending and firing alerts. */
  readonly alerts: () => readonly Alert[];
  /** Names of the triggers in force. */
  readonly triggers: () => readonly string[];
  /** Open notes written by people. */
  readonly notes: () => Iterable<Note>;
  readonly allocation: HostAllocation;
  readonly explainer: Pick<IdleExplainer, "explain" | "explainJob">;
  readonly queries: Pick<QueryPort, "query">;
  /** Names of the hosts that Ganglia knows, by cluster. */
  readonly hosts: () => ReadonlyMap<string, readonly string[]>;
  /** Whether the sources of the cluster answer. */
  readonly answerOf: (cluster: string) => ClusterAnswer;
  readonly names: HostNamesConfig;
  /** @returns a function that removes from a job what the caller may not see */
  readonly shownTo: (caller: Caller) => (job: RunningJob) => RunningJob;
  /** @param parameters as for `/jobs` @returns the first matching job that the caller may see */
  readonly jobOf: (parameters: URLSearchParams, caller: Caller) => RunningJob | undefined;
  readonly clock: Clock;
}

/** The part of the answer that is the same for everybody. */
interface Found {
  readonly idle: readonly FoundHost[];
  readonly isWatched: boolean;
}

interface FoundHost {
  readonly finding: IdleFinding;
  readonly jobs: readonly RunningJob[];
}

/** Averages over half an hour do not change faster, however many pages request them. */
const KEPT_MS = 15_000;
/** Number of jobs whose findings are kept. */
const JOBS_KEPT_MAX = 20;

export class IdleAnswers {
  readonly #options: IdleAnswersOptions;
  #kept: { readonly untilMs: number; readonly found: Promise<Found> } | undefined;
  /** By run. */
  readonly #ofJobs = new Map<string, { readonly untilMs: number; readonly found: Promise<IdleFinding[]> }>();

  constructor(options: IdleAnswersOptions) {
    this.#options = options;
  }

  /** Handlers for the control port, by path. Each rejects with a Rejection. */
  get reads() {
    return {
      "/idle": { permission: "read", read: (_: URLSearchParams, caller: Caller) => this.idle(caller) },
      "/explain": {
        permission: "read",
        read: (parameters: URLSearchParams, caller: Caller) => this.explain(parameters.get("host") ?? "", caller),
      },
      "/explain-job": {
        permission: "read",
        read: (parameters: URLSearchParams, caller: Caller) => this.explainJob(this.#options.jobOf(parameters, caller)),
      },
    } as const;
  }

  /** The hosts that a job hardly used in its last half hour; for a shorter job, only those with an alert. @throws Rejection */
  async explainJob(job: RunningJob | undefined): Promise<Pick<IdleAnswer, "idle">> {
    const { explainer, clock } = this.#options;
    if (job === undefined) return { idle: [] };
    const atMs = job.endMs || clock.nowMs();
    if (atMs - job.startMs < EXAMINED_MS) {
      const isOwn = ({ source, id }: RunningJob) => job.endMs === 0 && source === job.source && id === job.id;
      const { idle } = await this.#found();
      return { idle: idle.flatMap(({ finding, jobs }) => (jobs.some(isOwn) ? [withJobs(finding, [job])] : [])) };
    }
    const run = `${job.source} ${job.id} ${job.startMs}`;
    let kept = this.#ofJobs.get(run);
    if (kept === undefined || clock.monotonicMs() >= kept.untilMs) {
      kept = { untilMs: clock.monotonicMs() + KEPT_MS, found: orUnavailable(explainer.explainJob(job, atMs)) };
      keepNewest(this.#ofJobs, run, kept, JOBS_KEPT_MAX);
    }
    return { idle: (await kept.found).map((finding) => withJobs(finding, [job])) };
  }

  /** Longest idle first. @throws Rejection */
  async idle(caller: Caller): Promise<IdleAnswer> {
    const { idle, isWatched } = await this.#found();
    const shown = this.#options.shownTo(caller);
    const jobs = new Map(
      idle.flatMap((one) => one.jobs.map((job) => [`${job.source} ${job.id}`, shown(job)] as const)),
    );
    return {
      idle: idle.map((one) => withJobs(one.finding, one.jobs.map(shown))),
      jobs: [...jobs.values()].map(holdingJob),
      isWatched,
    };
  }

  #found(): Promise<Found> {
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#kept === undefined || nowMs >= this.#kept.untilMs) {
      const found = orUnavailable(this.#findIdle());
      this.#kept = { untilMs: nowMs + KEPT_MS, found };
      found.catch(() => {
        this.#kept = undefined;
      });
    }
    return this.#kept.found;
  }

  async #findIdle(): Promise<Found> {
    const { alerts, triggers, explainer, clock } = this.#options;
    const hosts = alerts()
      .filter(({ trigger, state }) => trigger === ALLOCATED_BUT_IDLE && state === "firing")
      .map(({ labels, activeAtMs }) => ({ ...hostOf(labels), sinceMs: activeAtMs }))
      .sort((a, b) => a.sinceMs - b.sinceMs);
    const isWatched = triggers().includes(ALLOCATED_BUT_IDLE);
    if (hosts.length === 0) return { idle: [], isWatched };
    const explained = await explainer.explain(hosts, clock.nowMs());
    const others = hosts
      .slice(HOSTS_MAX)
      .map(({ cluster, host, sinceMs }) => this.#unexplained(cluster, host, sinceMs));
    return { idle: [...explained, ...others], isWatched };
  }

  #unexplained(cluster: string, host: string, sinceMs: number): FoundHost {
    const why = { reason: "not-looked-at", words: { most: HOSTS_MAX }, evidence: [] } as const;
    return {
      finding: { cluster, host, jobs: [], sinceMs, ...why },
      jobs: this.#options.allocation.jobsOf(cluster, host),
    };
  }

  /** @param name as people or the scheduler write it @throws Rejection */
  async explain(name: string, caller: Caller): Promise<ExplainAnswer> {
    if (name === "") throw new Rejection("invalid", 'expected the name of a host, as in "/explain?host=node07"');
    const { hosts, names } = this.#options;
    const found = [...hosts()].flatMap(([cluster, known]): HostName[] => {
      const host = new HostNames(known, names).find(name);
      return host === undefined ? [] : [{ cluster, host }];
    });
    return { hosts: await orUnavailable(Promise.all(found.map((host) => this.#explainHost(host, caller)))) };
  }

  async #explainHost(host: HostName, caller: Caller): Promise<HostExplanation> {
    const { allocation, explainer, clock } = this.#options;
    const nowMs = clock.nowMs();
    const alerts = this.#options.alerts().filter(({ labels }) => isOf(labels, host));
    const idleAlert = alerts.find(({ trigger, state }) => trigger === ALLOCATED_BUT_IDLE && state === "firing");
    const sinceMs = idleAlert?.activeAtMs ?? nowMs - EXAMINED_MS;
    const silentS = (await this.#valueOf("host_silence_seconds", host, nowMs)) ?? 0;
    const [explained] = await explainer.explain([{ ...host, sinceMs }], nowMs);
    const { use = [], isLittleUsed = false, finding } = explained ?? {};
    const jobs = (explained?.jobs ?? []).map(this.#options.shownTo(caller));
    const isIdle = silentS === 0 && (idleAlert !== undefined || (isLittleUsed && jobs.length > 0));
    const node = allocation.nodeOf(host.cluster, host.host);
    const { answeredMs = nowMs, silentSources } = this.#options.answerOf(host.cluster);
    return {
      ...host,
      silentS,
      isRunning: (await this.#valueOf("up", host, nowMs)) === 1,
      diskFullS: silentS === 0 ? await this.#valueOf(DISK_FULL, host, nowMs) : null,
      unanswered: silentSources === undefined ? null : { answeredMs, silentSources: [...silentSources] },
      node: node === undefined ? null : nodeFacts(node),
      jobs: jobs.map(holdingJob),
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

  /** @returns null if there is no current value */
  async #valueOf(metric: string, host: HostName, nowMs: number): Promise<number | null> {
    const expression = parseQuery(`${metric}{${selectorOf([host])}}`);
    const { value } = await this.#options.queries.query({ expression, startMs: nowMs, endMs: nowMs, stepMs: 1 });
    if (!("kind" in value) || value.kind !== "vector" || value.present[0] !== 1) return null;
    return value.values[0] as number;
  }
}

async function orUnavailable<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw new Rejection("unavailable", `the use of hosts cannot be read: ${messageOf(error)}`);
  }
}

/** An alert that names only the host, as with `avg by (host)`, applies to every host of that name. */
const isOf = ({ cluster, host }: Alert["labels"], asked: HostName) =>
  (cluster ?? asked.cluster) === asked.cluster && host === asked.host;

function withJobs(finding: IdleFinding, jobs: readonly RunningJob[]): IdleAnswer["idle"][number] {
  return { ...finding, jobs: jobs.map(({ id }) => id), evidence: [...finding.evidence] };
}

function holdingJob({ id, name, user, partition, startMs, hosts, cores }: RunningJob): HoldingJob {
  return { id, name, user, partition, startMs, hosts: hosts.length, cores };
}

function nodeFacts(node: NonNullable<ReturnType<HostAllocation["nodeOf"]>>): NonNullable<HostExplanation["node"]> {
  const { state, reason, reasonBy, reasonSinceMs, cores, allocatedCores } = node;
  return { state, reason, ...(reasonBy !== undefined && { reasonBy }), reasonSinceMs, cores, allocatedCores };
}
