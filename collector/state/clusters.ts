import type { Logger } from "../../core/base/log.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { ClusterIndex, type IndexLimits } from "../../core/model/hosts/cluster-index.js";
import { findNameProblem, quoteName } from "../../core/model/hosts/names.js";
import { isWithinShare } from "../../core/model/util/fair-share.js";
import { ClusterTable } from "./cluster-table.js";
import { ForgottenHosts } from "./forgotten-hosts.js";
import { TableCells } from "./table-cells.js";

/** The limits from the configuration. */
export interface ClusterLimits {
  readonly clusters: number;
  readonly hosts: number;
  readonly metrics: number;
  readonly cells: number;
  /** See ClusterTable. */
  readonly silenceMsMax: number;
  /** See IndexLimits. */
  readonly isReservedForRule?: IndexLimits["isReservedForRule"];
}

/**
 * Maximum number of rejected names that are remembered so that each is logged only once. This bounds the memory that a
 * malicious source can consume.
 */
const REJECTED_NAMES_MAX = 100;

/**
 * Holds the indexes and tables of a collector's clusters, which are created when a source first reports a cluster. A
 * cluster that is no longer listed by any source is removed from the current state, but its index is retained for its
 * history and in case it returns.
 */
export class Clusters {
  readonly cells: TableCells;
  readonly forgotten: ForgottenHosts;
  readonly #limits: ClusterLimits;
  readonly #indexLimits: IndexLimits;
  readonly #logger: Logger;
  readonly #tables = new Map<string, ClusterTable>();
  /** Names of clusters that are not part of the current state. */
  readonly #absent = new Set<string>();
  /** For each cluster, the source that first reported it. */
  readonly #owners = new Map<string, string>();
  readonly #rejectedNames = new Set<string>();
  /** Number of the newest frame across all clusters. */
  frameNumber = 0;
  /**
   * Number of the newest frame replayed from the log. A cluster with no frame after this one has not reported since
   * startup.
   */
  lastReplayed = 0;
  /** Number of times a cluster was rejected because its name was invalid or the limit was reached. */
  rejected = 0;

  constructor(limits: ClusterLimits, logger: Logger, forgotten = new ForgottenHosts(undefined)) {
    this.forgotten = forgotten;
    this.cells = new TableCells(limits.cells, logger);
    this.#limits = limits;
    const { hosts: hostsMax, metrics: columnsMax, isReservedForRule } = limits;
    this.#indexLimits = { hostsMax, columnsMax, cells: this.cells, isReservedForRule };
    this.#logger = logger;
  }

  get(name: string): ClusterTable | undefined {
    return this.#tables.get(name);
  }

  /** Returns all clusters, including absent ones, in the order in which they were first reported. */
  tables(): IterableIterator<ClusterTable> {
    return this.#tables.values();
  }

  /**
   * Returns the clusters in the current state, in the same order as tables(), excluding the collector's own cluster
   * (see own-series.ts).
   */
  current(): ClusterTable[] {
    return [...this.#tables.values()].filter(
      ({ index }) => index.name !== SELF_CLUSTER && !this.#absent.has(index.name),
    );
  }

  /** Returns a cluster's table, or undefined if the cluster is not part of the current state. */
  currentTable(name: string): ClusterTable | undefined {
    return this.#absent.has(name) || name === SELF_CLUSTER ? undefined : this.#tables.get(name);
  }

  markAbsent(name: string): void {
    this.#absent.add(name);
  }

  markPresent(name: string): void {
    this.#absent.delete(name);
  }

  /** Frees the table of an absent cluster once it has no rows; only the index is kept. */
  shrink(name: string): void {
    const table = this.#tables.get(name);
    if (table === undefined || !this.#absent.has(name) || !table.isEmpty || table.rowCount === 0) return;
    table.index.freeAllRows();
    const emptyTable = new ClusterTable(table.index, this.#limits.silenceMsMax, this.forgotten);
    emptyTable.malformed = table.malformed;
    emptyTable.notNumbers = table.notNumbers;
    this.#tables.set(name, emptyTable);
  }

  /**
   * Returns the index of a cluster, creating the cluster if it is new.
   * @param source the source that reports the cluster; "" if there is none
   * @returns undefined if the name is invalid or there are too many clusters
   */
  index(name: string, source = ""): ClusterIndex | undefined {
    const existing = this.#tables.get(name);
    if (existing !== undefined) return existing.index;
    const problem =
      findNameProblem(name) ??
      (this.#hasRoomFor(name, source)
        ? undefined
        : `there are ${this.current().length} clusters, at most ${this.#limits.clusters} are allowed, ` +
          "and a single source may use 90% of the capacity left by other sources (limits.clusters)");
    if (problem !== undefined) {
      this.#reject(name, problem);
      return undefined;
    }
    // Exempt the collector's own cluster from the host limit. Alerting depends on it, and it must hold the hosts of all
    // other clusters.
    const hostsMax = name === SELF_CLUSTER ? Number.POSITIVE_INFINITY : this.#limits.hosts;
    const index = new ClusterIndex(name, { ...this.#indexLimits, hostsMax }, source);
    this.#owners.set(name, source);
    this.#tables.set(name, new ClusterTable(index, this.#limits.silenceMsMax, this.forgotten));
    return index;
  }

  #hasRoomFor(name: string, source: string): boolean {
    if (name === SELF_CLUSTER) return true;
    const max = this.#limits.clusters;
    const owners = this.current().map(({ index }) => this.#owners.get(index.name));
    const ownedCount = owners.filter((owner) => owner === source).length;
    return owners.length < max && (source === "" || isWithinShare(max, owners.length - ownedCount, ownedCount + 1));
  }

  #reject(name: string, problem: string): void {
    this.rejected++;
    if (this.#rejectedNames.has(name) || this.#rejectedNames.size >= REJECTED_NAMES_MAX) return;
    this.#rejectedNames.add(name);
    this.#logger.warn({ cluster: quoteName(name) }, `cluster rejected: ${problem}`);
  }
}
