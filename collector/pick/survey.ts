/**
 * Finds the hosts that may be offered, and counts the excluded hosts by reason. A resource with unknown usage is never
 * considered free.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { NameMatcher } from "../../core/config/glob.js";
import { compileHostPatterns, splitList } from "../../core/config/host-pattern.js";
import type { NamedHost, NamedHosts } from "../../core/config/named-hosts.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import { isPlainHost } from "../../core/model/alerts/runbook.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { type ClusterView, isServed, type NumberColumn } from "../../core/model/hosts/columns.js";
import { type ClusterReachability, getHostState, isStale } from "../../core/model/hosts/liveness.js";
import type { HostAddresses } from "../../core/net/host-addresses.js";
import type { Reason } from "./reasons.js";

/** Returns the reason for excluding a host of one cluster, or undefined if the host is not excluded. */
export type Exclusion = (host: string) => Reason | undefined;

/** The host information that the collector provides for picking hosts. */
export interface PickSite {
  views(): readonly ClusterView[];
  getReachability(view: ClusterView): ClusterReachability;
  namedHosts(): Pick<NamedHosts, "find">;
  readonly addresses: Pick<HostAddresses, "peek" | "resolve">;
  /** Returns the name patterns of infrastructure servers. */
  infra(): readonly string[];
  /** Returns the exclusions for schedulers, planned absences and maintenance. The first reason that applies is used. */
  exclusions(cluster: string): readonly Exclusion[];
  alerts(): readonly Pick<Alert, "labels" | "severity" | "state">[];
}

/** The resources that each host must have free. */
export interface Requirements {
  readonly cores: number;
  readonly memoryMb: number;
  readonly gpus: number;
}

export interface Selection {
  /** Matches the selected hosts. Other hosts are not included in any count. */
  readonly isSelected: NameMatcher;
  /** Whether selected hosts are offered even if they are in `infra`. */
  readonly offersServers: boolean;
  /** Applies the conditions specified by the client. */
  readonly exclusion?: (cluster: string, host: string) => Reason | undefined;
}

/** A suitable host. It has nothing from a packet but numbers. */
export interface Candidate {
  readonly target: NamedHost;
  readonly load: number;
  readonly cores: number;
  /** Free memory, or NaN if unknown. */
  readonly freeMemoryMb: number;
  readonly freeGpus: number;
}

export interface Survey {
  /** The number of suitable hosts. */
  readonly suitable: number;
  readonly excluded: ReadonlyMap<Reason, number>;
}

/**
 * Creates a selection from host patterns. Infrastructure servers are excluded if the list is empty or contains
 * `*`.
 */
export function createSelection(patterns: readonly string[]): Selection {
  const isAll = patterns.length === 0 || patterns.flatMap(splitList).includes("*");
  return { isSelected: isAll ? () => true : compileHostPatterns(patterns), offersServers: !isAll };
}

/**
 * Returns the number of free cores. The result is rounded, because daemons keep an idle host's load slightly above 0.
 */
export const countFreeCores = ({ cores, load }: Candidate) => Math.max(0, Math.round(cores - load));

/** Takes a snapshot of a candidate, which remains valid after `surveyHosts` moves on to the next host. */
export function copyCandidate({ target, load, cores, freeMemoryMb, freeGpus }: Candidate): Candidate {
  return { target, load, cores, freeMemoryMb, freeGpus };
}

/**
 * Visits each suitable host, and counts the other hosts by exclusion reason.
 * @param nowMs epoch ms
 * @param visit called with each suitable host. The object is reused, because allocating 10,000 objects takes longer
 *   than ranking them; use copyCandidate to retain it
 */
export function surveyHosts(
  site: PickSite,
  selection: Selection,
  requirements: Requirements,
  nowMs: number,
  visit: (host: Candidate) => void,
): Survey {
  let suitable = 0;
  const namedHosts = site.namedHosts();
  const excluded = new Map<Reason, number>();
  const critical = site.alerts().filter(({ severity, state }) => severity === "critical" && state !== "pending");
  for (const view of site.views()) {
    const { index, rowCount, reportedMs } = view;
    const { name: cluster } = index;
    const [reachability, exclusions, host] = [
      site.getReachability(view),
      site.exclusions(cluster),
      new MeasuredHost(view, nowMs),
    ];
    const alerted = new Set(
      critical
        .filter(({ labels }) => (labels["cluster"] ?? cluster) === cluster)
        .map(({ labels }) => index.findRow(labels["host"] ?? "")),
    );
    const { names, kinds, tmaxS } = getRows(index, site.infra());
    const findReason = (row: number, name: string): Reason | undefined => {
      for (const exclusion of exclusions) {
        const reason = exclusion(name);
        if (reason !== undefined) return reason;
      }
      if (kinds[row] === "server" && !selection.offersServers) return "server";
      const target = namedHosts.find(cluster, name);
      if (target === undefined) return "unnamed";
      const lastReport = { row, reportedMs: reportedMs[row] as number, tmaxS: tmaxS[row] as number };
      const state = getHostState(lastReport, reachability, nowMs);
      if (state !== "up") return state === "down" ? "down" : "silent";
      if (alerted.size > 0 && alerted.has(row)) return "alert";
      if (kinds[row] === "unsafe") return "name";
      host.moveTo(row, target);
      return selection.exclusion?.(cluster, name) ?? findShortage(host, requirements);
    };
    for (let row = 0; row < rowCount; row++) {
      const name = names[row] as string;
      if (!isServed(view, row) || !selection.isSelected(name)) continue;
      const reason = findReason(row, name);
      if (reason === undefined) {
        suitable++;
        visit(host);
      } else excluded.set(reason, (excluded.get(reason) ?? 0) + 1);
    }
  }
  return { suitable, excluded };
}

/** Rarely changing data about a cluster's hosts, indexed by row. */
interface Rows {
  readonly infra: string;
  version: number;
  readonly names: string[];
  readonly kinds: ("unsafe" | "server" | "other")[];
  readonly tmaxS: number[];
}

/**
 * Caches the row data of each cluster, because matching 10,000 host names takes longer than the rest of the request.
 */
const rowCache = new WeakMap<ClusterIndex, Rows>();

function getRows(index: ClusterIndex, patterns: readonly string[]): Rows {
  const infra = patterns.join();
  if (rowCache.get(index)?.infra !== infra) rowCache.delete(index);
  const rows = getOrInsert(rowCache, index, (): Rows => ({ infra, version: -1, names: [], kinds: [], tmaxS: [] }));
  if (rows.version === index.version) return rows;
  rows.version = index.version;
  const isServer = compileHostPatterns(patterns);
  for (let row = 0; row < index.rowCount; row++) {
    const { name = "", tmaxS = 0 } = index.host(row) ?? {};
    rows.tmaxS[row] = tmaxS;
    if (rows.names[row] === name) continue;
    rows.names[row] = name;
    rows.kinds[row] = !isPlainHost(name) ? "unsafe" : isServer(name) ? "server" : "other";
  }
  return rows;
}

function findShortage(host: Candidate, { cores, memoryMb, gpus }: Requirements): Reason | undefined {
  const freeGpus = gpus > 0 ? host.freeGpus : 0;
  if (Number.isNaN(freeGpus)) return "gpus-unknown";
  if (freeGpus < gpus) return gpus === 1 ? "no-gpu" : "gpus";
  if (!(host.cores >= 1 && host.load >= 0)) return "load-unknown";
  if (host.cores < cores) return "small";
  const freeMemoryMb = memoryMb > 0 ? host.freeMemoryMb : 0;
  if (Number.isNaN(freeMemoryMb)) return "memory-unknown";
  if (freeMemoryMb < memoryMb) return "memory";
  return countFreeCores(host) < cores ? "busy" : undefined;
}

/**
 * A cursor over the hosts of a cluster. Memory and GPUs are read on demand, because most requests need them for only a
 * few hosts.
 */
class MeasuredHost implements Candidate {
  /** Set by moveTo. */
  target!: NamedHost;
  load = Number.NaN;
  cores = Number.NaN;
  #row = 0;
  readonly #metrics: Readonly<
    Record<"load" | "cores" | "gpus" | "available" | "free" | "buffers" | "cached", CurrentValues>
  >;

  constructor(view: ClusterView, nowMs: number) {
    const metric = (name: string) => new CurrentValues(view, name, nowMs);
    this.#metrics = {
      load: metric("load_one"),
      cores: metric("cpu_num"),
      gpus: metric("gpu_free"),
      available: metric("mem_available"),
      free: metric("mem_free"),
      buffers: metric("mem_buffers"),
      cached: metric("mem_cached"),
    };
  }

  moveTo(row: number, target: NamedHost): void {
    this.target = target;
    this.#row = row;
    this.load = this.#metrics.load.at(row);
    this.cores = this.#metrics.cores.at(row);
  }

  get freeGpus(): number {
    return this.#metrics.gpus.at(this.#row);
  }

  get freeMemoryMb(): number {
    const { available, free, buffers, cached } = this.#metrics;
    const row = this.#row;
    let freeKb = available.at(row);
    // gmond does not send the kernel's estimate of available memory, so approximate it by adding buffers and caches.
    if (Number.isNaN(freeKb)) freeKb = free.at(row) + (buffers.at(row) || 0) + (cached.at(row) || 0);
    return Math.floor(freeKb / 1_024);
  }
}

/** The current values of an unlabelled metric, whose cells are indexed by row. */
class CurrentValues {
  readonly #index: ClusterIndex;
  readonly #column: NumberColumn | undefined;
  readonly #nowMs: number;

  constructor(view: ClusterView, metric: string, nowMs: number) {
    const column = view.column(view.index.findColumn(metric, "number"));
    this.#index = view.index;
    this.#column = column?.kind === "number" ? column : undefined;
    this.#nowMs = nowMs;
  }

  /** Returns the value in a row, or NaN if it is missing, stale or infinite. */
  at(row: number): number {
    if (this.#column === undefined) return Number.NaN;
    const { values, timesMs, column } = this.#column;
    const value = values[row] as number;
    const ageS = (this.#nowMs - (timesMs[row] as number)) / 1_000;
    return Number.isFinite(value) && !isStale(ageS, this.#index.meta(row, column)?.tmaxS ?? 0) ? value : Number.NaN;
  }
}
