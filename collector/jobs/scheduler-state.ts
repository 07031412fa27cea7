/**
 * The latest reports of schedulers about hosts that Ganglia knows: series for triggers and queries, labels, why hosts are
 * absent, and which jobs run where.
 */

import type { Clock } from "../../core/base/clock.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { TextStore } from "../../core/base/text-store.js";
import { type ClusterHost, HostNames, type HostNamesConfig, nearestHost } from "../../core/config/host-names.js";
import { DRAIN_REASON_ID, type Note } from "../../core/model/alerts/note.js";
import {
  isEnded,
  type Job,
  type JobPrivacy,
  type SchedulerNode,
  type SchedulerReport,
  type SchedulerSink,
  type WaitingJobs,
} from "../../core/model/jobs/scheduler.js";
import type { JobScope } from "../../core/model/people/people.js";
import type { HostPlaces } from "../../core/promql/host-labels.js";
import type { OwnSample } from "../ingest/own-series.js";
import { type HostLabelsOf, KeptHosts } from "./kept-hosts.js";

export interface SchedulerStateOptions {
  /** Names of the hosts that Ganglia knows, by cluster. */
  readonly hosts: () => ReadonlyMap<string, readonly string[]>;
  readonly names: HostNamesConfig;
  /** Keeps labels and absences of hosts across restarts: they must not change before a scheduler has answered. */
  readonly store?: TextStore | undefined;
  /** Called when labels of hosts have changed. */
  readonly onPlaces?: () => void;
  readonly clock: Clock;
}

/** How long reasons for absences remain valid if a scheduler does not answer. */
const ANSWER_KEPT_MS = 15 * 60_000;
/** How long the end of a series is repeated, so that no reader misses it. */
const ENDED_MS = 60_000;
/** Data about jobs and cores is unknown after this many intervals without an answer. */
const POLLS_MISSED = 2;
/** The reason given by the drain command in deploy/grate.yaml if a person runs it: "grate: new fan (eva)". */
const BY_HAND = /^grate: (?<text>.+) \((?<by>[^()]+)\)$/;

/** A node in a report, with Ganglia's names. */
export interface KnownNode extends SchedulerNode {
  readonly cluster: string;
  readonly host: string;
}

/** A job in a report, with Ganglia's names of its hosts if known. */
export interface KnownJob extends Job {
  readonly source: string;
  /** Cluster of the first host that Ganglia knows; "" if it knows none. */
  readonly cluster: string;
  readonly hosts: readonly string[];
}

export interface SchedulerView {
  readonly source: string;
  readonly kind?: string | undefined;
  readonly timeMs: number;
  readonly everyMs: number;
  readonly nodes: readonly KnownNode[];
  /** Nodes that Ganglia does not know, or that could be several of its hosts. */
  readonly unmatched: readonly string[];
  readonly running: readonly KnownJob[];
  /** Absent if the scheduler does not report them. */
  readonly waiting?: WaitingJobs | undefined;
}

/** Labels of a host's series. Objects are reused if possible, because OwnSeries caches names by object. */
interface SeriesLabels {
  readonly ofHost: HostLabelsOf;
  readonly ofState: HostLabelsOf;
}

type Sample = Omit<OwnSample, "isAssumed">;

interface Held {
  readonly view: SchedulerView;
  readonly privacy: JobPrivacy | undefined;
  readonly samples: readonly Sample[];
  /** Series that ended recently, and when, epoch ms. Without an end mark, queries would use their last value for minutes. */
  readonly ended: readonly (readonly [Sample, endedMs: number])[];
  /** This and the following are by keyOf. */
  readonly labels: ReadonlyMap<string, SeriesLabels>;
  readonly nodes: ReadonlyMap<string, KnownNode>;
  readonly jobs: ReadonlyMap<string, readonly KnownJob[]>;
  /** When the newest job started, epoch ms by the scheduler's clock. */
  readonly startedMs: number;
  /** A job has started since the report before. */
  readonly isStarting: boolean;
}

export class SchedulerState implements SchedulerSink, HostPlaces {
  readonly #options: SchedulerStateOptions;
  /** By source. */
  readonly #held = new Map<string, Held>();
  readonly #hosts: KeptHosts;
  readonly #startedMs: number;
  readonly #listeners: ((view: SchedulerView, jobs: readonly KnownJob[]) => void)[] = [];

  constructor(options: SchedulerStateOptions) {
    this.#options = options;
    this.#startedMs = options.clock.nowMs();
    this.#hosts = new KeptHosts(options.store);
  }

  /** Called after each report has been taken in, with all of its jobs, including ended ones. */
  onReport(listener: (view: SchedulerView, jobs: readonly KnownJob[]) => void): void {
    this.#listeners.push(listener);
  }

  accept(report: SchedulerReport): void {
    const { source, kind, timeMs, everyMs, waiting, privacy } = report;
    const find = this.#finder(report.clusters);
    const nodes = new Map<string, KnownNode>();
    const unmatched: string[] = [];
    for (const node of report.nodes) {
      const place = find(node.name);
      const key = place === undefined ? "" : keyOf(place.cluster, place.host);
      // If two nodes match the same host, the first one counts.
      if (place === undefined || nodes.has(key)) unmatched.push(node.name);
      else nodes.set(key, { ...node, ...place });
    }
    const jobs = report.jobs.map((job): KnownJob => {
      const places = job.nodes.map(find);
      const hosts = job.nodes.map((node, i) => places[i]?.host ?? node);
      return { ...job, source, cluster: places.find((place) => place !== undefined)?.cluster ?? "", hosts };
    });
    const running = jobs.filter((job) => !isEnded(job));
    const view = { source, kind, timeMs, everyMs, nodes: [...nodes.values()], unmatched, running, waiting };
    const before = this.#held.get(source);
    const labels = new Map([...nodes].map(([key, node]) => [key, seriesLabelsOf(node, before?.labels.get(key))]));
    const samples = [...nodes].flatMap(([key, node]) => samplesOf(node, labels.get(key) as SeriesLabels, everyMs));
    const ended = before === undefined ? [] : endedSince(before, labels, timeMs);
    const startedMs = jobs.reduce((newestMs, job) => Math.max(newestMs, job.startMs), before?.startedMs ?? 0);
    const isStarting = before !== undefined && startedMs > before.startedMs;
    const ofJobs = { jobs: byHost(running, find), startedMs, isStarting };
    this.#held.set(source, { view, privacy, samples, ended, labels, nodes, ...ofJobs });
    if (this.#hosts.keep(source, nodes)) this.#options.onPlaces?.();
    for (const listener of this.#listeners) listener(view, jobs);
  }

  /** @returns a function that finds Ganglia's host for a node; each name is searched only once */
  #finder(clusters: readonly string[]): (node: string) => ClusterHost | undefined {
    const known = [...this.#options.hosts()]
      .filter(([cluster]) => clusters.length === 0 || clusters.includes(cluster))
      .map(([cluster, hosts]) => ({ cluster, names: new HostNames(hosts, this.#options.names) }));
    const found = new Map<string, ClusterHost | undefined>();
    return (node) => {
      if (!found.has(node)) found.set(node, nearestHost(known, node));
      return found.get(node);
    };
  }

  /** The configured sources; data of other sources is dropped. */
  setSources(names: readonly string[]): void {
    for (const source of this.#held.keys()) if (!names.includes(source)) this.#held.delete(source);
    this.#hosts.setSources(names);
  }

  views(): readonly SchedulerView[] {
    return [...this.#held.values()].map(({ view }) => view);
  }

  nodeOf(cluster: string, host: string): KnownNode | undefined {
    const key = keyOf(cluster, host);
    return [...this.#held.values()].map(({ nodes }) => nodes.get(key)).find((node) => node !== undefined);
  }

  /** Why hosts are drained, as open notes. */
  drainReasons(): Note[] {
    const nodes = [...this.#held.values()].flatMap(({ view }) => view.nodes);
    return nodes.flatMap(({ cluster, host, state, reason, reasonBy = "scheduler", reasonSinceMs: atMs }) => {
      if (state !== "draining" && state !== "drained") return [];
      const id = `${DRAIN_REASON_ID}${cluster}-${host}`;
      const isDraining = state === "draining" && ({ isDraining: true } as const);
      const about = { id, cluster, host, incident: "" };
      const { text = reason || "drained", by = reasonBy } = BY_HAND.exec(reason)?.groups ?? {};
      return [{ ...about, text, by, atMs, closedMs: 0, ...isDraining }];
    });
  }

  /** Jobs running on the host. */
  jobsOf(cluster: string, host: string): readonly KnownJob[] {
    const key = keyOf(cluster, host);
    return [...this.#held.values()].flatMap(({ jobs }) => jobs.get(key) ?? []);
  }

  /**
   * Whose jobs people see with names, according to the strictest scheduler.
   * @param sources all schedulers; one that has not answered yet may hide its jobs
   */
  jobScope(sources: readonly string[]): JobScope {
    const hasAnswered = this.#held.size > 0 && sources.every((source) => this.#held.has(source));
    const isPrivate = [...this.#held.values()].some(({ privacy }) => privacy?.isPrivate === true);
    return hasAnswered && !isPrivate ? "all" : "own";
  }

  /** @returns accounts whose jobs this person coordinates */
  accountsLedBy(name: string): string[] {
    return [...this.#held.values()].flatMap(({ privacy }) => privacy?.coordinators.get(name) ?? []);
  }

  /** The last values of a silent scheduler are kept, but become unknown to triggers after a while. */
  *samples(): Generator<OwnSample> {
    const nowMs = this.#options.clock.nowMs();
    for (const { view, samples, ended, isStarting } of this.#held.values()) {
      for (const [sample] of ended) yield { ...sample, value: Number.NaN };
      const isSilent = nowMs - view.timeMs > POLLS_MISSED * view.everyMs;
      for (const sample of samples) yield isSilent ? { ...sample, isAssumed: true } : sample;
      const { source, waiting, everyMs } = view;
      if (waiting === undefined) continue;
      const common = { labels: { source }, everyS: secondsOf(everyMs), isAssumed: isSilent };
      yield { ...common, metric: "jobs_waiting", value: waiting.count };
      // While the scheduler starts jobs, the next ones have to wait for their turn.
      const { startable } = waiting;
      if (startable !== undefined) yield { ...common, metric: "jobs_startable", value: isStarting ? 0 : startable };
    }
  }

  /** @returns why the host need not be up; undefined if there is no reason */
  absenceReason(cluster: string, host: string): string | undefined {
    const nowMs = this.#options.clock.nowMs();
    const key = keyOf(cluster, host);
    for (const [source, hosts] of this.#hosts.away) {
      const view = this.#held.get(source)?.view;
      // Until the scheduler answers, what it reported before a restart counts from the start.
      const [answeredMs, everyMs] = view === undefined ? [this.#startedMs, 0] : [view.timeMs, view.everyMs];
      const why = nowMs - answeredMs > Math.max(ANSWER_KEPT_MS, POLLS_MISSED * everyMs) ? undefined : hosts.get(key);
      if (why !== undefined) return why;
    }
    return undefined;
  }

  /** By hostKey. */
  get places(): ReadonlyMap<string, HostLabelsOf> {
    return this.#hosts.labels;
  }

  placeOf(cluster: string, host: string): HostLabelsOf | undefined {
    return this.#hosts.labelsOf(keyOf(cluster, host));
  }
}

function seriesLabelsOf({ cluster, host, state, reason }: KnownNode, before?: SeriesLabels): SeriesLabels {
  const ofHost = before?.ofHost ?? { cluster, host };
  const isSame = before?.ofState["state"] === state && before.ofState["reason"] === reason;
  return isSame ? before : { ofHost, ofState: { ...ofHost, state, reason } };
}

const secondsOf = (everyMs: number) => Math.ceil(everyMs / 1_000);

function samplesOf(
  { cores, allocatedCores }: SchedulerNode,
  { ofHost, ofState }: SeriesLabels,
  everyMs: number,
): Sample[] {
  const everyS = secondsOf(everyMs);
  return [
    { labels: ofHost, metric: "node_allocated", value: Number(allocatedCores > 0), everyS },
    { labels: ofHost, metric: "node_cores", value: cores, everyS },
    { labels: ofHost, metric: "node_cores_allocated", value: allocatedCores, everyS },
    { labels: ofState, metric: "node_state", value: 1, everyS },
  ];
}

function endedSince(
  { samples, ended }: Held,
  now: ReadonlyMap<string, SeriesLabels>,
  nowMs: number,
): (readonly [Sample, number])[] {
  const isThere = ({ labels: { cluster = "", host = "", state, reason } }: Sample) => {
    const ofState = now.get(keyOf(cluster, host))?.ofState;
    return (
      ofState !== undefined &&
      (state ?? ofState["state"]) === ofState["state"] &&
      (reason ?? ofState["reason"]) === ofState["reason"]
    );
  };
  const gone = samples.filter((sample) => !isThere(sample)).map((sample) => [sample, nowMs] as const);
  return [...gone, ...ended.filter(([sample, endedMs]) => nowMs - endedMs < ENDED_MS && !isThere(sample))];
}

function byHost(
  jobs: readonly KnownJob[],
  find: (node: string) => ClusterHost | undefined,
): ReadonlyMap<string, readonly KnownJob[]> {
  const found = new Map<string, KnownJob[]>();
  for (const job of jobs) {
    for (const node of job.nodes) {
      const place = find(node);
      if (place === undefined) continue;
      getOrInsert(found, keyOf(place.cluster, place.host), () => []).push(job);
    }
  }
  return found;
}

/** Names never contain a NUL. */
const keyOf = (cluster: string, host: string) => `${cluster}\0${host}`;
