/** Finds the hosts that may be offered, and counts why the others may not. Unknown is never free. */
import { getOrInsert } from "../../core/base/maps.js";
import type { NameTest } from "../../core/config/glob.js";
import { hostTest, splitList } from "../../core/config/host-pattern.js";
import type { Alert } from "../../core/model/alerts/alert.js";
import { isPlainHost } from "../../core/model/alerts/runbook.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { type ClusterView, isServed, type NumberColumn } from "../../core/model/hosts/columns.js";
import type { HostFacts } from "../../core/model/hosts/host.js";
import { type ClusterAnswer, hostState, isStale } from "../../core/model/hosts/liveness.js";
import type { Reason } from "./reasons.js";

/** Rules out hosts of one cluster. */
export type Exclusion = (host: string) => Reason | undefined;

/** What the collector knows about hosts. */
export interface PickSite {
  views(): readonly ClusterView[];
  answerOf(view: ClusterView): ClusterAnswer;
  /** Patterns for the names of servers. */
  infra(): readonly string[];
  /** Schedulers, planned absences and maintenance; the first reason counts. */
  exclusions(cluster: string): readonly Exclusion[];
  alerts(): readonly Pick<Alert, "labels" | "severity" | "state">[];
}

/** What each host must have free. */
export interface Needs {
  readonly cores: number;
  readonly memoryMb: number;
  readonly gpus: number;
}

export interface Selection {
  /** Other hosts are not even counted. */
  readonly isSelected: NameTest;
  /** Whether selected hosts are offered even if they are in `infra`. */
  readonly offersServers: boolean;
  /** The client's own conditions. */
  readonly exclusion?: (cluster: string, host: string) => Reason | undefined;
}

export interface Candidate {
  readonly cluster: string;
  readonly facts: HostFacts;
  readonly load: number;
  readonly cores: number;
  /** NaN if unknown. */
  readonly freeMemoryMb: number;
  readonly freeGpus: number;
}

export interface Survey {
  /** The number of suitable hosts. */
  readonly suitable: number;
  readonly excluded: ReadonlyMap<Reason, number>;
}

/** Patterns name the servers that they match, but `*` names nothing. */
export function selectionOf(patterns: readonly string[]): Selection {
  const isAll = patterns.length === 0 || patterns.flatMap(splitList).includes("*");
  return { isSelected: isAll ? () => true : hostTest(patterns), offersServers: !isAll };
}

/** The load is rounded, because daemons keep that of an idle host slightly above 0. */
export const freeCores = ({ cores, load }: Candidate) => Math.max(0, Math.round(cores - load));

export function copyOf({ cluster, facts, load, cores, freeMemoryMb, freeGpus }: Candidate): Candidate {
  return { cluster, facts, load, cores, freeMemoryMb, freeGpus };
}

/**
 * @param nowMs epoch ms
 * @param visit is called with each suitable host. The object is reused, because creating 10,000 takes longer than ranking them:
 *   keep it with copyOf
 */
export function survey(
  site: PickSite,
  selection: Selection,
  needs: Needs,
  nowMs: number,
  visit: (host: Candidate) => void,
): Survey {
  let suitable = 0;
  const excluded = new Map<Reason, number>();
  const critical = site.alerts().filter(({ severity, state }) => severity === "critical" && state !== "pending");
  for (const view of site.views()) {
    const { index, rowCount, reportedMs } = view;
    const { name: cluster } = index;
    const [answer, exclusions, host] = [site.answerOf(view), site.exclusions(cluster), new MeasuredHost(view, nowMs)];
    const alerted = new Set(
      critical
        .filter(({ labels }) => (labels["cluster"] ?? cluster) === cluster)
        .map(({ labels }) => index.findRow(labels["host"] ?? "")),
    );
    const { names, kinds, tmaxS } = rowsOf(index, site.infra());
    const judge = (row: number, name: string): Reason | undefined => {
      for (const exclusion of exclusions) {
        const reason = exclusion(name);
        if (reason !== undefined) return reason;
      }
      if (kinds[row] === "server" && !selection.offersServers) return "server";
      const seen = { row, reportedMs: reportedMs[row] as number, tmaxS: tmaxS[row] as number };
      const state = hostState(seen, answer, nowMs);
      if (state !== "up") return state === "down" ? "down" : "silent";
      if (alerted.size > 0 && alerted.has(row)) return "alert";
      if (kinds[row] === "unsafe") return "name";
      host.moveTo(row);
      return selection.exclusion?.(cluster, name) ?? shortage(host, needs);
    };
    for (let row = 0; row < rowCount; row++) {
      const name = names[row] as string;
      if (!isServed(view, row) || !selection.isSelected(name)) continue;
      const reason = judge(row, name);
      if (reason === undefined) {
        suitable++;
        visit(host);
      } else excluded.set(reason, (excluded.get(reason) ?? 0) + 1);
    }
  }
  return { suitable, excluded };
}

/** What rarely changes about the hosts of a cluster, by row. */
interface Rows {
  readonly infra: string;
  version: number;
  readonly names: string[];
  readonly kinds: ("unsafe" | "server" | "other")[];
  readonly tmaxS: number[];
}

/** Matching the names of 10,000 hosts takes longer than everything else, so the results are kept. */
const keptRows = new WeakMap<ClusterIndex, Rows>();

function rowsOf(index: ClusterIndex, patterns: readonly string[]): Rows {
  const infra = patterns.join();
  if (keptRows.get(index)?.infra !== infra) keptRows.delete(index);
  const rows = getOrInsert(keptRows, index, (): Rows => ({ infra, version: -1, names: [], kinds: [], tmaxS: [] }));
  if (rows.version === index.version) return rows;
  rows.version = index.version;
  const isServer = hostTest(patterns);
  for (let row = 0; row < index.rowCount; row++) {
    const { name = "", tmaxS = 0 } = index.host(row) ?? {};
    rows.tmaxS[row] = tmaxS;
    if (rows.names[row] === name) continue;
    rows.names[row] = name;
    rows.kinds[row] = !isPlainHost(name) ? "unsafe" : isServer(name) ? "server" : "other";
  }
  return rows;
}

function shortage(host: Candidate, { cores, memoryMb, gpus }: Needs): Reason | undefined {
  const freeGpus = gpus > 0 ? host.freeGpus : 0;
  if (Number.isNaN(freeGpus)) return "gpus-unknown";
  if (freeGpus < gpus) return gpus === 1 ? "no-gpu" : "gpus";
  if (!(host.cores >= 1 && host.load >= 0)) return "load-unknown";
  if (host.cores < cores) return "small";
  const freeMemoryMb = memoryMb > 0 ? host.freeMemoryMb : 0;
  if (Number.isNaN(freeMemoryMb)) return "memory-unknown";
  if (freeMemoryMb < memoryMb) return "memory";
  return freeCores(host) < cores ? "busy" : undefined;
}

/** One host of a cluster at a time. Memory and GPUs are read on demand, because most requests need them for few hosts. */
class MeasuredHost implements Candidate {
  readonly cluster: string;
  load = Number.NaN;
  cores = Number.NaN;
  #row = 0;
  readonly #index: ClusterIndex;
  readonly #metrics: Readonly<Record<"load" | "cores" | "gpus" | "available" | "free" | "buffers" | "cached", Current>>;

  constructor(view: ClusterView, nowMs: number) {
    const metric = (name: string) => new Current(view, name, nowMs);
    this.cluster = view.index.name;
    this.#index = view.index;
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

  moveTo(row: number): void {
    this.#row = row;
    this.load = this.#metrics.load.at(row);
    this.cores = this.#metrics.cores.at(row);
  }

  get facts(): HostFacts {
    return this.#index.host(this.#row) as HostFacts;
  }

  get freeGpus(): number {
    return this.#metrics.gpus.at(this.#row);
  }

  get freeMemoryMb(): number {
    const { available, free, buffers, cached } = this.#metrics;
    const row = this.#row;
    let freeKb = available.at(row);
    // gmond does not send the kernel's estimate; caches are the next best thing.
    if (Number.isNaN(freeKb)) freeKb = free.at(row) + (buffers.at(row) || 0) + (cached.at(row) || 0);
    return Math.floor(freeKb / 1_024);
  }
}

/** The values of a metric without labels, whose cells are indexed by row. */
class Current {
  readonly #index: ClusterIndex;
  readonly #column: NumberColumn | undefined;
  readonly #nowMs: number;

  constructor(view: ClusterView, metric: string, nowMs: number) {
    const column = view.column(view.index.findColumn(metric, "number"));
    this.#index = view.index;
    this.#column = column?.kind === "number" ? column : undefined;
    this.#nowMs = nowMs;
  }

  /** @returns NaN if the value is missing, overdue or infinite */
  at(row: number): number {
    if (this.#column === undefined) return Number.NaN;
    const { values, timesMs, column } = this.#column;
    const value = values[row] as number;
    const ageS = (this.#nowMs - (timesMs[row] as number)) / 1_000;
    return Number.isFinite(value) && !isStale(ageS, this.#index.meta(row, column)?.tmaxS ?? 0) ? value : Number.NaN;
  }
}
