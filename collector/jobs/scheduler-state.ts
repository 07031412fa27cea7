import type { Clock } from "../../core/base/clock.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { TextStore } from "../../core/base/text-store.js";
import { type ClusterHost, findNearestHost, HostNames, type HostNamesConfig } from "../../core/config/host-names.js";
import type { NamedHosts } from "../../core/config/named-hosts.js";
import { DRAIN_REASON_ID_PREFIX, type Note } from "../../core/model/alerts/note.js";
import { type Absence, parseReason, type Removal, type RemovalChecks } from "../../core/model/jobs/absence.js";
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
import type { DynamicHostLabels } from "../../core/promql/host-labels.js";
import type { OwnSample } from "../ingest/own-series.js";
import { toAbsence } from "./node-status.js";
import { type LabelSet, PersistedHosts } from "./persisted-hosts.js";

export interface SchedulerStateOptions {
  /** Returns the host names known to Ganglia, keyed by cluster. */
  readonly hosts: () => ReadonlyMap<string, readonly string[]>;
  readonly names: HostNamesConfig;
  /** Returns the named hosts, which take precedence over hosts whose names are merely similar. */
  readonly namedHosts?: () => NamedHosts;
  /**
   * Persists host labels and absences so that they are available after a restart, before any scheduler has responded.
   */
  readonly store?: TextStore | undefined;
  /** Called when host labels have changed. */
  readonly onLabelsChanged?: () => void;
  readonly clock: Clock;
}

/** How long absence reasons remain valid while a scheduler is not responding. */
const ABSENCE_VALID_MS = 15 * 60_000;
/** How long a series' end marker is repeated, so that no reader misses it. */
const END_MARKER_MS = 60_000;
/** Number of missed polls after which job and core counts are considered unknown. */
const POLLS_MISSED_MAX = 2;

/** A reported node, together with its Ganglia cluster and host name. */
export interface KnownNode extends SchedulerNode {
  readonly cluster: string;
  readonly host: string;
}

/** A reported job, together with the Ganglia names of its hosts where known. */
export interface KnownJob extends Job {
  readonly source: string;
  /** The cluster of the first of the job's hosts that Ganglia knows about, or "" if there is no such host. */
  readonly cluster: string;
  readonly hosts: readonly string[];
}

export interface SchedulerView {
  readonly source: string;
  readonly kind?: string | undefined;
  readonly timeMs: number;
  readonly everyMs: number;
  readonly nodes: readonly KnownNode[];
  /** Nodes that match either no Ganglia host or more than one. */
  readonly unmatched: readonly string[];
  readonly running: readonly KnownJob[];
  /** The waiting jobs; absent if the scheduler does not report them. */
  readonly waiting?: WaitingJobs | undefined;
}

/**
 * The labels of a host's series. Objects are reused where possible, because OwnSeries caches names by object identity.
 */
interface SeriesLabels {
  readonly hostLabels: LabelSet;
  readonly stateLabels: LabelSet;
}

type Sample = Omit<OwnSample, "isAssumed">;

interface SourceState {
  readonly view: SchedulerView;
  readonly privacy: JobPrivacy | undefined;
  readonly samples: readonly Sample[];
  /**
   * Recently ended series, with their end times in epoch ms. Without an end marker, queries would keep using their last
   * value for several minutes.
   */
  readonly ended: readonly (readonly [Sample, endedMs: number])[];
  /** The series labels of each host. This map, `nodes` and `jobs` are all keyed by toKey. */
  readonly labels: ReadonlyMap<string, SeriesLabels>;
  readonly nodes: ReadonlyMap<string, KnownNode>;
  readonly jobs: ReadonlyMap<string, readonly KnownJob[]>;
  /** Start time of the newest job, in epoch ms according to the scheduler's clock. */
  readonly startedMs: number;
  /** Whether a job has started since the previous report. */
  readonly isStarting: boolean;
}

/**
 * Holds the latest scheduler reports for the hosts known to Ganglia. Provides series for triggers and queries, host
 * labels, absence reasons, and job placement.
 */
export class SchedulerState implements SchedulerSink, DynamicHostLabels {
  readonly #options: SchedulerStateOptions;
  /** The latest state of each source. */
  readonly #bySource = new Map<string, SourceState>();
  readonly #hosts: PersistedHosts;
  readonly #startedMs: number;
  readonly #listeners: ((view: SchedulerView, jobs: readonly KnownJob[]) => void)[] = [];

  constructor(options: SchedulerStateOptions) {
    this.#options = options;
    this.#startedMs = options.clock.nowMs();
    this.#hosts = new PersistedHosts(options.store);
  }

  /**
   * Registers a listener that is called after each report is processed. It receives all jobs in the report, including
   * finished jobs.
   */
  onReport(listener: (view: SchedulerView, jobs: readonly KnownJob[]) => void): void {
    this.#listeners.push(listener);
  }

  accept(report: SchedulerReport): void {
    const { source, kind, timeMs, everyMs, waiting, privacy } = report;
    this.#hosts.setNodeNames(
      source,
      report.nodes.map(({ name }) => name),
    );
    const findHost = this.#createHostFinder(report);
    const nodes = new Map<string, KnownNode>();
    const unmatched: string[] = [];
    for (const node of report.nodes) {
      const location = findHost(node.name);
      const key = location === undefined ? "" : toKey(location.cluster, location.host);
      // If two nodes match the same host, the first one wins.
      if (location === undefined || nodes.has(key)) unmatched.push(node.name);
      else nodes.set(key, { ...node, ...location });
    }
    const jobs = report.jobs.map((job): KnownJob => {
      const locations = job.nodes.map(findHost);
      const hosts = job.nodes.map((node, i) => locations[i]?.host ?? node);
      return { ...job, source, cluster: locations.find((location) => location !== undefined)?.cluster ?? "", hosts };
    });
    const running = jobs.filter((job) => !isEnded(job));
    const view = { source, kind, timeMs, everyMs, nodes: [...nodes.values()], unmatched, running, waiting };
    const previous = this.#bySource.get(source);
    const labels = new Map([...nodes].map(([key, node]) => [key, buildSeriesLabels(node, previous?.labels.get(key))]));
    const samples = [...nodes].flatMap(([key, node]) => createSamples(node, labels.get(key) as SeriesLabels, everyMs));
    const ended = previous === undefined ? [] : findEndedSeries(previous, labels, timeMs);
    const startedMs = jobs.reduce((newestMs, job) => Math.max(newestMs, job.startMs), previous?.startedMs ?? 0);
    const isStarting = previous !== undefined && startedMs > previous.startedMs;
    const jobFields = { jobs: groupByHost(running, findHost), startedMs, isStarting };
    this.#bySource.set(source, { view, privacy, samples, ended, labels, nodes, ...jobFields });
    if (this.#hosts.update(source, nodes, timeMs)) this.#options.onLabelsChanged?.();
    for (const listener of this.#listeners) listener(view, jobs);
  }

  /** Creates a function that finds the Ganglia host for a node. Each name is looked up only once. */
  #createHostFinder({ source, clusters }: SchedulerReport): (node: string) => ClusterHost | undefined {
    const named = this.#options.namedHosts?.();
    const known = [...this.#options.hosts()]
      .filter(([cluster]) => clusters.length === 0 || clusters.includes(cluster))
      .map(([cluster, hosts]) => ({ cluster, names: new HostNames(hosts, this.#options.names) }));
    const byKey = new Map<string, ClusterHost | undefined>();
    return (node) => {
      if (!byKey.has(node)) {
        const host = named?.findNode(source, node);
        byKey.set(node, host === undefined ? findNearestHost(known, node) : { cluster: host.cluster, host: host.host });
      }
      return byKey.get(node);
    };
  }

  /** Sets the configured sources and discards the data from any other source. */
  setSources(names: readonly string[]): void {
    for (const source of this.#bySource.keys()) if (!names.includes(source)) this.#bySource.delete(source);
    this.#hosts.setSources(names);
  }

  /** Returns the names of a source's nodes as of its last report, which may be from before a restart. */
  listNodeNames(source: string): readonly string[] | undefined {
    return this.#hosts.listNodeNames(source);
  }

  views(): readonly SchedulerView[] {
    return [...this.#bySource.values()].map(({ view }) => view);
  }

  findNode(cluster: string, host: string): KnownNode | undefined {
    const key = toKey(cluster, host);
    return [...this.#bySource.values()].map(({ nodes }) => nodes.get(key)).find((node) => node !== undefined);
  }

  /** Returns the drain reasons of drained hosts as open notes. */
  listDrainReasons(): Note[] {
    const nodes = [...this.#bySource.values()].flatMap(({ view }) => view.nodes);
    return nodes.flatMap((node) => {
      const { cluster, host, state, reasonSinceMs: atMs } = node;
      if (state !== "draining" && state !== "drained") return [];
      const id = `${DRAIN_REASON_ID_PREFIX}${cluster}-${host}`;
      const isDraining = state === "draining" && ({ isDraining: true } as const);
      const subject = { id, cluster, host, incident: "" };
      const { text, by = "scheduler" } = parseReason(node);
      return [{ ...subject, text: text || "drained", by, atMs, closedMs: 0, ...isDraining }];
    });
  }

  /** Returns the jobs running on the host. */
  getJobs(cluster: string, host: string): readonly KnownJob[] {
    const key = toKey(cluster, host);
    return [...this.#bySource.values()].flatMap(({ jobs }) => jobs.get(key) ?? []);
  }

  /**
   * Determines which jobs users may see in full, using the most restrictive scheduler's setting.
   * @param sources all configured schedulers, including those that have not responded yet, since they may turn out to
   *   restrict job visibility
   */
  getJobScope(sources: readonly string[]): JobScope {
    const hasResponded = this.#bySource.size > 0 && sources.every((source) => this.#bySource.has(source));
    const isPrivate = [...this.#bySource.values()].some(({ privacy }) => privacy?.isPrivate === true);
    return hasResponded && !isPrivate ? "all" : "own";
  }

  /** Returns the accounts for which the user is a coordinator. */
  getCoordinatedAccounts(name: string): string[] {
    return [...this.#bySource.values()].flatMap(({ privacy }) => privacy?.coordinators.get(name) ?? []);
  }

  /**
   * Yields the samples from all schedulers. The last values from an unresponsive scheduler are retained, but triggers
   * treat them as unknown after a while.
   */
  *samples(): Generator<OwnSample> {
    const nowMs = this.#options.clock.nowMs();
    for (const { view, samples, ended, isStarting } of this.#bySource.values()) {
      for (const [sample] of ended) yield { ...sample, value: Number.NaN };
      const isSilent = nowMs - view.timeMs > POLLS_MISSED_MAX * view.everyMs;
      for (const sample of samples) yield isSilent ? { ...sample, isAssumed: true } : sample;
      const { source, waiting, everyMs } = view;
      if (waiting === undefined) continue;
      const common = { labels: { source }, everyS: toSeconds(everyMs), isAssumed: isSilent };
      yield { ...common, metric: "jobs_waiting", value: waiting.count };
      // Report no startable jobs while the scheduler is starting jobs, because it is normal for some to be waiting at
      // that point.
      const { startable } = waiting;
      if (startable !== undefined) yield { ...common, metric: "jobs_startable", value: isStarting ? 0 : startable };
    }
  }

  /** Returns why the host is not expected to work, or undefined if it is. */
  findAbsence(cluster: string, host: string): Absence | undefined {
    const nowMs = this.#options.clock.nowMs();
    const key = toKey(cluster, host);
    for (const [source, { hosts }] of this.#hosts.sources) {
      const view = this.#bySource.get(source)?.view;
      // Until the scheduler responds, data from before a restart is treated as if it had been reported at startup.
      const [respondedMs, everyMs] = view === undefined ? [this.#startedMs, 0] : [view.timeMs, view.everyMs];
      const isStale = nowMs - respondedMs > Math.max(ABSENCE_VALID_MS, POLLS_MISSED_MAX * everyMs);
      const status = isStale ? undefined : hosts.get(key);
      const absence = status && toAbsence(status, nowMs);
      if (absence !== undefined) return absence;
    }
    return undefined;
  }

  /**
   * Lists the hosts that were taken out of service unexpectedly. They stay listed while their scheduler is not
   * responding, because nothing shows that they have returned.
   */
  listRemovals(checks: RemovalChecks): Removal[] {
    return this.#hosts.listRemovals(checks);
  }

  /** Host labels, keyed by hostKey. */
  get places(): ReadonlyMap<string, LabelSet> {
    return this.#hosts.labels;
  }

  getLabels(cluster: string, host: string): LabelSet | undefined {
    return this.#hosts.getLabels(toKey(cluster, host));
  }
}

function buildSeriesLabels({ cluster, host, state, reason }: KnownNode, previous?: SeriesLabels): SeriesLabels {
  const hostLabels = previous?.hostLabels ?? { cluster, host };
  const isSame = previous?.stateLabels["state"] === state && previous.stateLabels["reason"] === reason;
  return isSame ? previous : { hostLabels, stateLabels: { ...hostLabels, state, reason } };
}

const toSeconds = (everyMs: number) => Math.ceil(everyMs / 1_000);

function createSamples(
  { cores, allocatedCores }: SchedulerNode,
  { hostLabels, stateLabels }: SeriesLabels,
  everyMs: number,
): Sample[] {
  const everyS = toSeconds(everyMs);
  return [
    { labels: hostLabels, metric: "node_allocated", value: Number(allocatedCores > 0), everyS },
    { labels: hostLabels, metric: "node_cores", value: cores, everyS },
    { labels: hostLabels, metric: "node_cores_allocated", value: allocatedCores, everyS },
    { labels: stateLabels, metric: "node_state", value: 1, everyS },
  ];
}

function findEndedSeries(
  { samples, ended }: SourceState,
  current: ReadonlyMap<string, SeriesLabels>,
  nowMs: number,
): (readonly [Sample, number])[] {
  const isPresent = ({ labels: { cluster = "", host = "", state, reason } }: Sample) => {
    const stateLabels = current.get(toKey(cluster, host))?.stateLabels;
    return (
      stateLabels !== undefined &&
      (state ?? stateLabels["state"]) === stateLabels["state"] &&
      (reason ?? stateLabels["reason"]) === stateLabels["reason"]
    );
  };
  const gone = samples.filter((sample) => !isPresent(sample)).map((sample) => [sample, nowMs] as const);
  return [...gone, ...ended.filter(([sample, endedMs]) => nowMs - endedMs < END_MARKER_MS && !isPresent(sample))];
}

function groupByHost(
  jobs: readonly KnownJob[],
  findHost: (node: string) => ClusterHost | undefined,
): ReadonlyMap<string, readonly KnownJob[]> {
  const byKey = new Map<string, KnownJob[]>();
  for (const job of jobs) {
    for (const node of job.nodes) {
      const location = findHost(node);
      if (location === undefined) continue;
      getOrInsert(byKey, toKey(location.cluster, location.host), () => []).push(job);
    }
  }
  return byKey;
}

/** Builds a host's map key. NUL is a safe separator because names never contain it. */
const toKey = (cluster: string, host: string) => `${cluster}\0${host}`;
