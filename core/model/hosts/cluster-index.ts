/**
 * Maps a cluster's host names to row numbers and metric names to column numbers, and stores their properties. Sources look up
 * names once and then use numbers, which avoids strings in performance-critical code.
 */
import { SELF_CLUSTER } from "../alerts/alert.js";
import { isWithinShare } from "../util/fair-share.js";
import { columnParts, isGangliaMetric } from "./column-name.js";
import { type ClusterFacts, type HostFacts, NO_CLUSTER_FACTS, newHostFacts, sameHostFacts } from "./host.js";
import { kindOf, type MetricMeta, sameMeta, type ValueKind } from "./metric.js";
import { nameFault } from "./names.js";
import { exportedName, isOwnMetric } from "./own-metrics.js";

/** Row or column number for rejected names. */
export const NONE = -1;

/** Series written by Grate for clusters where ClusterIndex.discarded is not 0. */
export const SERIES_DISCARDED = "series_discarded";

/** Limits the cells in the tables of all clusters. Every host has a cell for every metric, except in narrow columns. */
export interface CellBudget {
  /**
   * @param cells negative to release them
   * @param sender the source that needs them; "" if unknown
   * @returns false if there are not enough left; none are then taken
   */
  take(cluster: string, cells: number, sender: string): boolean;
  /** Charges the cells to another sender from now on. */
  move(cells: number, from: string, to: string): void;
}

export interface IndexLimits {
  /** Maximum number of hosts in a cluster; further ones are rejected and counted. */
  readonly hostsMax: number;
  /** Maximum number of metrics in a cluster, counting each set of labels; further ones are rejected and counted. */
  readonly columnsMax: number;
  /** If no cells are left, new hosts and metrics are rejected and counted. */
  readonly cells?: CellBudget;
  /** Whether series with this name are reserved for a recording rule. */
  readonly isReservedForRule?: ((metric: string) => boolean) | undefined;
}

/** The largest clusters known to run Ganglia have some 50,000 hosts. */
export const DEFAULT_INDEX_LIMITS: IndexLimits = Object.freeze({
  hostsMax: 65_536,
  columnsMax: 65_536,
});

/** Rows are allocated in steps of this size, so a column needs at least this many cells, even for a single host. */
const ROWS_STEP = 64;

/** A metric with labels only needs this many cells until more hosts have it; see Column.rows. */
export const FEW_ROWS = 32;

const NO_COLUMNS: readonly number[] = Object.freeze([]);

interface Account {
  sender: string;
  /** Number of cells charged when the column was created or widened. Later hosts are charged to their own sender. */
  readonly cells: number;
}

export interface ColumnFacts {
  readonly name: string;
  readonly kind: ValueKind;
}

export class ClusterIndex {
  readonly name: string;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /**
   * Hosts and series discarded since the start because of an invalid name or a limit, counted each time they arrive. Sources
   * also add what they discard for other reasons, so that one alert (series-discarded) covers everything.
   */
  discarded = 0;
  /** Increases with every change of names, facts or metadata. */
  version = 0;

  /** Increases with each column that is freed. Code that stores column numbers must then check them with isSince. */
  releases = 0;

  /** The last new host was rejected because there was no space. */
  lacksRows = false;

  /** Number of rows that tables must have space for. */
  rowCapacity = ROWS_STEP;

  readonly #limits: IndexLimits;
  /** The source that named the cluster first. It is charged for everything without a known sender. */
  readonly #owner: string;
  /** For each column, the sender that named it first; "" if only the log has done so since the start. */
  readonly #accounts: Account[] = [];
  /** Number of columns of each sender. */
  readonly #columnCounts = new Map<string, number>();
  /** For each row, the sender that named the host first; "" as for columns. */
  readonly #hostSenders: string[] = [];
  /** Number of hosts of each sender. */
  readonly #hostCounts = new Map<string, number>();
  /** Increases of the row capacity, each with the sender that caused it. Existing columns need more cells since then. */
  readonly #growths: { readonly sender: string; readonly from: number; readonly rows: number }[] = [];
  /** Senders whose last new metric was rejected because there was no space. */
  readonly #lacking = new Set<string>();
  /** Free columns, by key. Each keeps its last name until it is reused. */
  readonly #freeColumns = new Map<string, number>();
  /** Columns with space for only FEW_ROWS hosts. */
  readonly #narrow = new Set<number>();
  /** For each column, the value of `releases` when it was created. */
  readonly #madeAt: number[] = [];
  /** By row; undefined if the row is free. */
  readonly #hosts: (HostFacts | undefined)[] = [];
  readonly #rowByName = new Map<string, number>();
  readonly #freeRows: number[] = [];
  readonly #columns: ColumnFacts[] = [];
  readonly #columnByKey = new Map<string, number>();
  readonly #columnsByMetric = new Map<string, number[]>();
  /** For each column, the metadata of rows that differ from #columnMeta, which applies to all others. */
  readonly #metas: (Map<number, MetricMeta> | undefined)[] = [];
  readonly #columnMeta: (MetricMeta | undefined)[] = [];
  /** For each column, the `version` of its last change. */
  readonly #columnVersions: number[] = [];

  constructor(name: string, limits: IndexLimits = DEFAULT_INDEX_LIMITS, owner = "") {
    this.name = name;
    this.#owner = owner;
    this.#limits = limits;
  }

  /** Number of rows ever used; valid rows are 0 .. rowCount-1, some may be free. */
  get rowCount(): number {
    return this.#hosts.length;
  }

  get columnCount(): number {
    return this.#columns.length;
  }

  /** The `version` at which the column was created, or a host's metadata in it last changed. */
  columnVersion(column: number): number {
    return this.#columnVersions[column] ?? 0;
  }

  /**
   * @param sender the source; "" for the configuration and when replaying the log, which do not invent hosts
   * @returns the host's row, created if needed; NONE if the name is invalid or the cluster is full
   */
  row(hostName: string, sender = ""): number {
    const known = this.#rowByName.get(hostName);
    if (known !== undefined) {
      if (this.#hostSenders[known] === "") this.#setHostSender(known, sender);
      return known;
    }
    const isNamed = nameFault(hostName) === undefined;
    if (!isNamed || !this.#hasRoomFor(sender)) {
      this.discarded++;
      this.lacksRows ||= isNamed;
      return NONE;
    }
    this.lacksRows = false;
    const row = this.#freeRows.pop() ?? this.#hosts.length;
    this.#hosts[row] = newHostFacts(hostName);
    this.#rowByName.set(hostName, row);
    this.#setHostSender(row, sender);
    this.version++;
    return row;
  }

  findRow(hostName: string): number {
    return this.#rowByName.get(hostName) ?? NONE;
  }

  /** @returns undefined for a free row */
  host(row: number): HostFacts | undefined {
    return this.#hosts[row];
  }

  /** Replaces the facts of a host; the name must match the row. */
  describeHost(row: number, facts: HostFacts): void {
    const known = this.#hosts[row];
    if (known === undefined || known.name !== facts.name) {
      throw new Error(`BUG: describing row ${row} as ${facts.name}, it is ${known?.name ?? "free"}`);
    }
    if (sameHostFacts(known, facts)) return;
    this.#hosts[row] = facts;
    this.version++;
  }

  /** Removes a host. Its row may then be reused for another one. */
  freeRow(row: number): void {
    const known = this.#hosts[row];
    if (known === undefined) return;
    this.#rowByName.delete(known.name);
    this.#hosts[row] = undefined;
    this.#freeRows.push(row);
    this.#setHostSender(row, undefined);
    for (const metas of this.#metas) metas?.delete(row);
    this.version++;
  }

  /** Call when no hosts are left: releases all cells, and numbers rows from the beginning again. */
  freeAllRows(): void {
    if (this.#rowByName.size > 0) throw new Error(`BUG: freeing the rows of ${this.name}, which has hosts`);
    this.#hosts.length = 0;
    this.#freeRows.length = 0;
    for (const column of [...this.#columnByKey.values()]) this.freeColumn(column);
    this.rowCapacity = ROWS_STEP;
    this.#growths.length = 0;
    this.version++;
  }

  /** @returns the metric's name in this index: foreign metrics with reserved names are renamed */
  nameOf(metricName: string): string {
    if (this.name === SELF_CLUSTER) return metricName;
    const { metric } = columnParts(metricName);
    const isReserved = isOwnMetric(metric) || this.#limits.isReservedForRule?.(metric) === true;
    return isReserved ? exportedName(metricName) : metricName;
  }

  /**
   * @param sentName the sender's name of the metric, see nameOf
   * @param sender the source; "" if unknown, as when replaying the log
   * @returns the column, created if needed; NONE if the name is invalid or there are too many
   */
  column(sentName: string, kind: ValueKind, sender = this.#owner): number {
    const expected = this.#columnByKey.get(columnKey(sentName, kind));
    if (expected !== undefined) return this.#adopted(expected, sender);
    const metricName = this.nameOf(sentName);
    const key = columnKey(metricName, kind);
    const known = this.#columnByKey.get(key);
    if (known !== undefined) return this.#adopted(known, sender);
    const isNamed = nameFault(metricName) === undefined;
    const isNarrow = kind === "number" && !isGangliaMetric(metricName);
    const cells = isNarrow ? FEW_ROWS : this.rowCapacity;
    if (!isNamed || !this.#hasColumnFor(sender) || !this.#takeCells(cells, sender)) {
      this.discarded++;
      if (isNamed) this.#lacking.add(sender);
      return NONE;
    }
    this.#lacking.delete(sender);
    const column = this.#takeFreeColumn(key) ?? this.#columns.length;
    this.#columns[column] = { name: metricName, kind };
    if (isNarrow) this.#narrow.add(column);
    this.#columnByKey.set(key, column);
    this.#accounts[column] = { sender, cells };
    addTo(this.#columnCounts, sender, 1);
    this.#madeAt[column] = this.releases;
    this.#addToMetric(metricName, column, kind);
    this.#columnVersions[column] = ++this.version;
    return column;
  }

  /** Whether the column has space for only FEW_ROWS hosts. */
  isNarrow(column: number): boolean {
    return this.#narrow.has(column);
  }

  /**
   * Makes space for all hosts in a narrow column, because more than FEW_ROWS have the metric.
   * @param sender the sender of the new value, which is charged for the column from now on
   * @returns whether there was enough space
   */
  widen(column: number, sender: string): boolean {
    if (!this.#takeCells(this.rowCapacity, sender)) {
      this.discarded++;
      this.#lacking.add(sender);
      return false;
    }
    const before = this.#accounts[column] as Account;
    this.#takeCells(-before.cells, before.sender);
    addTo(this.#columnCounts, before.sender, -1);
    addTo(this.#columnCounts, sender, 1);
    this.#accounts[column] = { sender, cells: this.rowCapacity };
    this.#narrow.delete(column);
    return true;
  }

  /** Removes a metric. Its column may then be reused for another one. */
  freeColumn(column: number): void {
    const { name, kind } = this.columnFacts(column);
    const { sender, cells } = this.#accounts[column] as Account;
    const key = columnKey(name, kind);
    this.#columnByKey.delete(key);
    this.#freeColumns.set(key, column);
    const { metric } = columnParts(name);
    const alike = this.#columnsByMetric.get(metric) as number[];
    alike.splice(alike.indexOf(column), 1);
    if (alike.length === 0) this.#columnsByMetric.delete(metric);
    this.#metas[column] = undefined;
    this.#columnMeta[column] = undefined;
    addTo(this.#columnCounts, sender, -1);
    this.#takeCells(-cells, sender);
    if (!this.#narrow.delete(column)) {
      for (const growth of this.#growths) if (growth.from >= cells) this.#takeCells(-growth.rows, growth.sender);
    }
    this.releases++;
    this.version++;
  }

  /** Whether freeing this column would make space for a rejected metric, because its sender or the cluster has too many. */
  isWanted(column: number): boolean {
    if (this.#lacking.size === 0) return false;
    const { sender } = this.#accounts[column] as Account;
    return this.#lacking.has(sender) || this.#columnByKey.size >= this.#limits.columnsMax;
  }

  /** Whether the column is assigned to a metric. */
  isUsed(column: number): boolean {
    const { name, kind } = this.columnFacts(column);
    return this.#columnByKey.get(columnKey(name, kind)) === column;
  }

  /** Whether the column still has the meaning that it had when `releases` had this value. */
  isSince(column: number, releases: number): boolean {
    return releases === this.releases || ((this.#madeAt[column] as number) <= releases && this.isUsed(column));
  }

  findColumn(metricName: string, kind: ValueKind): number {
    return this.#columnByKey.get(columnKey(metricName, kind)) ?? NONE;
  }

  /** Names of metrics, without the labels in column names. */
  metrics(): Iterable<string> {
    return this.#columnsByMetric.keys();
  }

  /** @returns all columns of the metric with any labels, numbers before texts */
  columnsOf(metric: string): readonly number[] {
    return this.#columnsByMetric.get(metric) ?? NO_COLUMNS;
  }

  columnFacts(column: number): ColumnFacts {
    const facts = this.#columns[column];
    if (facts === undefined) {
      throw new RangeError(`BUG: column ${column} asked for, there are ${this.#columns.length}`);
    }
    return facts;
  }

  /** Sets the metadata of a metric on one host. Hosts with equal metadata share one object. */
  describeMetric(row: number, column: number, sentName: MetricMeta): void {
    const meta = this.#named(column, sentName);
    const common = this.#columnMeta[column];
    const known = this.#metas[column]?.get(row) ?? common;
    if (known !== undefined && sameMeta(known, meta)) return;
    if (common === undefined) this.#columnMeta[column] = meta;
    else if (sameMeta(common, meta)) this.#metas[column]?.delete(row);
    else this.#metas[column] = (this.#metas[column] ?? new Map()).set(row, meta);
    this.#columnVersions[column] = ++this.version;
  }

  /** Sets the metadata for hosts without their own, if there is none yet; describeMetric does this too. */
  describeColumn(column: number, sentName: MetricMeta): void {
    const meta = this.#named(column, sentName);
    if (this.#columnMeta[column] !== undefined) return;
    this.#columnMeta[column] = meta;
    this.#columnVersions[column] = ++this.version;
  }

  /** @returns the metadata of this host, or else of the first host that had any; undefined if there is none */
  meta(row: number, column: number): MetricMeta | undefined {
    return this.#metas[column]?.get(row) ?? this.#columnMeta[column];
  }

  /** @returns rows of hosts whose metadata differs from the common one, ascending, with their metadata */
  ownMetas(column: number): (readonly [row: number, meta: MetricMeta])[] {
    return [...(this.#metas[column] ?? [])].sort(([a], [b]) => a - b);
  }

  setFacts(facts: ClusterFacts): void {
    const known = this.facts;
    if (known.owner === facts.owner && known.latlong === facts.latlong && known.url === facts.url) return;
    this.facts = facts;
    this.version++;
  }

  #addToMetric(columnName: string, column: number, kind: ValueKind): void {
    const { metric } = columnParts(columnName);
    const known = this.#columnsByMetric.get(metric) ?? [];
    this.#columnsByMetric.set(metric, known);
    let at = known.length;
    while (kind === "number" && this.#columns[known[at - 1] ?? NONE]?.kind === "text") at--;
    known.splice(at, 0, column);
  }

  /** Whether there is space for one more row. */
  #hasRoomFor(sender: string): boolean {
    const { length } = this.#hosts;
    const { hostsMax } = this.#limits;
    const held = this.#hostCounts.get(sender) ?? 0;
    if (sender !== "" && !isWithinShare(hostsMax, this.#rowByName.size - held, held + 1)) return false;
    if (this.#freeRows.length > 0) return true;
    if (length >= hostsMax) return false;
    if (length < this.rowCapacity) return true;
    // Grows by a quarter, so that tables are rarely copied and have little unused space.
    const capacity = Math.ceil((length * 1.25) / ROWS_STEP) * ROWS_STEP;
    const rows = capacity - this.rowCapacity;
    if (!this.#takeCells(rows * (this.#columnByKey.size - this.#narrow.size), sender)) return false;
    this.#growths.push({ sender, from: this.rowCapacity, rows });
    this.rowCapacity = capacity;
    return true;
  }

  #hasColumnFor(sender: string): boolean {
    const { columnsMax } = this.#limits;
    const { size } = this.#columnByKey;
    const held = this.#columnCounts.get(sender) ?? 0;
    return size < columnsMax && (sender === "" || isWithinShare(columnsMax, size - held, held + 1));
  }

  /** @param sender undefined if the row becomes free */
  #setHostSender(row: number, sender: string | undefined): void {
    const before = this.#hostSenders[row];
    if (before !== undefined) addTo(this.#hostCounts, before, -1);
    if (sender !== undefined) addTo(this.#hostCounts, sender, 1);
    if (sender === undefined) delete this.#hostSenders[row];
    else this.#hostSenders[row] = sender;
  }

  /** After a restart, a column is charged to the first sender that names it. */
  #adopted(column: number, sender: string): number {
    const account = this.#accounts[column] as Account;
    if (account.sender !== "" || sender === "") return column;
    this.#limits.cells?.move(account.cells, this.#owner, sender);
    addTo(this.#columnCounts, "", -1);
    addTo(this.#columnCounts, sender, 1);
    account.sender = sender;
    return column;
  }

  /**
   * Prefers the column that last had this name, otherwise takes one of the same kind, so that stored column numbers stay valid.
   */
  #takeFreeColumn(key: string): number | undefined {
    const found = this.#freeColumns.has(key) ? key : firstAlike(this.#freeColumns.keys(), key);
    if (found === undefined) return undefined;
    const column = this.#freeColumns.get(found);
    this.#freeColumns.delete(found);
    return column;
  }

  /** @param sender "" charges the owner of the cluster */
  #takeCells(cells: number, sender: string): boolean {
    return this.#limits.cells?.take(this.name, cells, sender || this.#owner) ?? true;
  }

  /** @returns the metadata with the column's name */
  #named(column: number, meta: MetricMeta): MetricMeta {
    const { name, kind } = this.columnFacts(column);
    if (kind === kindOf(meta.type)) {
      if (name === meta.name) return meta;
      if (name === exportedName(meta.name)) return { ...meta, name };
    }
    throw new Error(`BUG: describing column ${column} (${name}, ${kind}) as ${meta.name}, ${meta.type}`);
  }
}

function addTo(counts: Map<string, number>, key: string, more: number): void {
  counts.set(key, (counts.get(key) ?? 0) + more);
}

/** @returns the first key of the same kind */
function firstAlike(keys: Iterable<string>, key: string): string | undefined {
  for (const other of keys) if (other[0] === key[0]) return other;
  return undefined;
}

/** A metric may be a number on one host and text on another. */
function columnKey(metricName: string, kind: ValueKind): string {
  return kind === "number" ? `n${metricName}` : `t${metricName}`;
}
