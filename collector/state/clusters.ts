/**
 * The clusters of a collector: their indexes and tables, created when a source first names a cluster. A cluster that no source
 * lists any more leaves the current state but keeps its index, which is needed for its history and in case it returns.
 */
import type { Logger } from "../../core/base/log.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { ClusterIndex, type IndexLimits } from "../../core/model/hosts/cluster-index.js";
import { nameFault, quoteName } from "../../core/model/hosts/names.js";
import { isWithinShare } from "../../core/model/util/fair-share.js";
import { ClusterTable } from "./cluster-table.js";
import { ForgottenHosts } from "./forgotten-hosts.js";
import { TableCells } from "./table-cells.js";

/** See the configuration. */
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

/** Rejected names that are remembered, so that each is logged only once; limits the memory that a hostile source can use. */
const REJECTED_NAMES_MAX = 100;

export class Clusters {
  readonly cells: TableCells;
  readonly forgotten: ForgottenHosts;
  readonly #limits: ClusterLimits;
  readonly #directoryLimits: IndexLimits;
  readonly #logger: Logger;
  readonly #tables = new Map<string, ClusterTable>();
  /** Names of clusters that are not part of the current state. */
  readonly #absent = new Set<string>();
  /** By cluster: the source that named it first. */
  readonly #owners = new Map<string, string>();
  readonly #rejectedNames = new Set<string>();
  /** Number of the newest frame of all clusters. */
  frameNumber = 0;
  /** Number of the newest frame that came from the log; clusters still at it have been silent since the start. */
  lastReplayed = 0;
  /** How often clusters were rejected, for a bad name or because of the limit. */
  rejected = 0;

  constructor(limits: ClusterLimits, logger: Logger, forgotten = new ForgottenHosts(undefined)) {
    this.forgotten = forgotten;
    this.cells = new TableCells(limits.cells, logger);
    this.#limits = limits;
    const { hosts: hostsMax, metrics: columnsMax, isReservedForRule } = limits;
    this.#directoryLimits = { hostsMax, columnsMax, cells: this.cells, isReservedForRule };
    this.#logger = logger;
  }

  get(name: string): ClusterTable | undefined {
    return this.#tables.get(name);
  }

  /** All clusters, including absent ones, in the order in which they were first named. */
  tables(): IterableIterator<ClusterTable> {
    return this.#tables.values();
  }

  /** Clusters in the current state, in the same order, without our own (see own-series.ts). */
  current(): ClusterTable[] {
    return [...this.#tables.values()].filter(
      ({ index }) => index.name !== SELF_CLUSTER && !this.#absent.has(index.name),
    );
  }

  /** @returns undefined if the cluster is not part of the current state */
  currentTable(name: string): ClusterTable | undefined {
    return this.#absent.has(name) || name === SELF_CLUSTER ? undefined : this.#tables.get(name);
  }

  leave(name: string): void {
    this.#absent.add(name);
  }

  enter(name: string): void {
    this.#absent.delete(name);
  }

  /** Frees the table of an absent cluster once it has no rows; only the index stays. */
  shrink(name: string): void {
    const table = this.#tables.get(name);
    if (table === undefined || !this.#absent.has(name) || !table.isEmpty || table.rowCount === 0) return;
    table.index.freeAllRows();
    const bare = new ClusterTable(table.index, this.#limits.silenceMsMax, this.forgotten);
    bare.malformed = table.malformed;
    bare.notNumbers = table.notNumbers;
    this.#tables.set(name, bare);
  }

  /**
   * @param source that names it; "" if there is none
   * @returns undefined if the name is bad or there are too many
   */
  index(name: string, source = ""): ClusterIndex | undefined {
    const known = this.#tables.get(name);
    if (known !== undefined) return known.index;
    const fault =
      nameFault(name) ??
      (this.#hasRoomFor(name, source)
        ? undefined
        : `there are ${this.current().length} clusters, at most ${this.#limits.clusters} are allowed, ` +
          "and a single source may use nine tenths of what the others leave (limits.clusters)");
    if (fault !== undefined) {
      this.#reject(name, fault);
      return undefined;
    }
    // Our own cluster, which alerting needs, has room for the hosts of all others.
    const hostsMax = name === SELF_CLUSTER ? Number.POSITIVE_INFINITY : this.#limits.hosts;
    const index = new ClusterIndex(name, { ...this.#directoryLimits, hostsMax }, source);
    this.#owners.set(name, source);
    this.#tables.set(name, new ClusterTable(index, this.#limits.silenceMsMax, this.forgotten));
    return index;
  }

  #hasRoomFor(name: string, source: string): boolean {
    if (name === SELF_CLUSTER) return true;
    const max = this.#limits.clusters;
    const owners = this.current().map(({ index }) => this.#owners.get(index.name));
    const held = owners.filter((owner) => owner === source).length;
    return owners.length < max && (source === "" || isWithinShare(max, owners.length - held, held + 1));
  }

  #reject(name: string, fault: string): void {
    this.rejected++;
    if (this.#rejectedNames.has(name) || this.#rejectedNames.size >= REJECTED_NAMES_MAX) return;
    this.#rejectedNames.add(name);
    this.#logger.warn({ cluster: quoteName(name) }, `cluster rejected: ${fault}`);
  }
}
