import { SELF_CLUSTER } from "../alerts/alert.js";
import { getRoom, isWithinShare, type Room } from "../util/fair-share.js";
import { isGangliaMetric, parseColumnName } from "./column-name.js";
import { type ClusterFacts, createHostFacts, type HostFacts, isSameHostFacts, NO_CLUSTER_FACTS } from "./host.js";
import { getValueKind, isSameMeta, type MetricMeta, type ValueKind } from "./metric.js";
import { findNameProblem } from "./names.js";
import { NodeShares } from "./node-shares.js";
import { isOwnMetric, toExportedName } from "./own-metrics.js";

/** Row or column number for rejected names. */
export const NONE = -1;

/** Name of the series that Grate writes for clusters where ClusterIndex.discarded is nonzero. */
export const SERIES_DISCARDED = "series_discarded";

/**
 * Limits the total number of cells across all cluster tables. Every host has a cell for every metric, except in narrow
 * columns.
 */
export interface CellBudget {
  /**
   * Takes cells from the budget.
   * @param cells the number of cells; negative to release cells
   * @param sender the source that needs the cells; "" if unknown
   * @returns false if not enough cells remain, in which case none are taken
   */
  take(cluster: string, cells: number, sender: string): boolean;
  /** Transfers the charge for the cells to another sender. */
  move(cells: number, from: string, to: string): void;
  /** Returns the sender's share of the budget; absent if nodes have no shares. */
  getRoom?(sender: string): Room;
}

export interface IndexLimits {
  /** Maximum number of hosts in a cluster. Additional hosts are rejected and counted. */
  readonly hostsMax: number;
  /**
   * Maximum number of metrics in a cluster, counting each label set separately. Additional metrics are rejected and
   * counted.
   */
  readonly columnsMax: number;
  /** The cell budget. Once it is exhausted, new hosts and metrics are rejected and counted. */
  readonly cells?: CellBudget;
  /** Whether series with this name are reserved for a recording rule. */
  readonly isReservedForRule?: ((metric: string) => boolean) | undefined;
}

/** The default limits. The largest clusters known to run Ganglia have about 50,000 hosts. */
export const DEFAULT_INDEX_LIMITS: IndexLimits = Object.freeze({
  hostsMax: 65_536,
  columnsMax: 65_536,
});

/** Number of rows allocated at a time. A column therefore needs at least this many cells, even for a single host. */
const ROWS_STEP = 64;

/** Number of cells that a labelled metric starts with, until more hosts report it. See Column.rows. */
export const NARROW_COLUMN_ROWS = 32;

/**
 * The limit on the Ganglia metrics that one node may introduce. Each takes a cell on every host, including later ones,
 * so together they may use only a fraction of the source's cells, assuming a cluster of at least `rowsMin` hosts. With
 * the default limits, that is about 2,600 metrics. `columnsMin` is enough for an ordinary node under any limit.
 */
const NODE_COLUMNS = { fraction: 0.25, rowsMin: 256, columnsMin: 128 } as const;

const NO_COLUMNS: readonly number[] = Object.freeze([]);

interface ColumnCharge {
  sender: string;
  /**
   * Number of cells charged when the column was created or widened. Cells for hosts added later are charged to those
   * hosts' senders.
   */
  readonly cells: number;
}

export interface ColumnFacts {
  readonly name: string;
  readonly kind: ValueKind;
}

/**
 * Maps a cluster's host names to row numbers and metric names to column numbers, and stores their properties. Sources
 * look up names once and then use the numbers, which avoids strings in performance-critical code.
 */
export class ClusterIndex {
  readonly name: string;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /**
   * Number of hosts and series discarded since startup because of an invalid name or a limit, counted each time they
   * arrive. Sources also increment this counter when they discard data for other reasons, so that one alert
   * (series-discarded) covers all cases.
   */
  discarded = 0;
  /** Incremented whenever names, facts or metadata change. */
  version = 0;

  /**
   * Increases each time a column is freed. Code that stores column numbers must then check them with isUnchangedSince.
   */
  releases = 0;

  /** Whether the last new host was rejected for lack of space. */
  isOutOfRows = false;

  /** Number of rows that tables must have space for. */
  rowCapacity = ROWS_STEP;

  readonly #limits: IndexLimits;
  /** The source that first reported the cluster. Cells without a known sender are charged to this source's budget. */
  readonly #owner: string;
  /** For each column, the sender that first reported it; "" if it has only appeared in the log since startup. */
  readonly #columnCharges: ColumnCharge[] = [];
  /** Number of columns per sender. */
  readonly #columnCounts = new Map<string, number>();
  /** For each row, the sender that first reported the host; "" if the host has only appeared in the log. */
  readonly #hostSenders: string[] = [];
  /** Number of hosts per sender. */
  readonly #hostCounts = new Map<string, number>();
  /**
   * Each increase in row capacity, with the sender that caused it. Every increase adds cells to the existing columns.
   */
  readonly #capacityIncreases: { readonly sender: string; readonly from: number; readonly rows: number }[] = [];
  /** Senders whose last new metric was rejected for lack of space. */
  readonly #rejectedSenders = new Set<string>();
  readonly #rowShares = new NodeShares();
  readonly #wideShares = new NodeShares();
  readonly #narrowShares = new NodeShares();
  /** Free columns, by key. Each keeps its last name until it is reused. */
  readonly #freeColumns = new Map<string, number>();
  /** Columns with space for only NARROW_COLUMN_ROWS hosts. */
  readonly #narrow = new Set<number>();
  /** For each column, the value of `releases` when it was created. */
  readonly #createdAt: number[] = [];
  /** The host in each row; undefined if the row is free. */
  readonly #hosts: (HostFacts | undefined)[] = [];
  readonly #rowByName = new Map<string, number>();
  readonly #freeRows: number[] = [];
  readonly #columns: ColumnFacts[] = [];
  readonly #columnByKey = new Map<string, number>();
  readonly #columnsByMetric = new Map<string, number[]>();
  /** For each column, per-row metadata that overrides the default in #columnMeta. */
  readonly #metas: (Map<number, MetricMeta> | undefined)[] = [];
  readonly #columnMeta: (MetricMeta | undefined)[] = [];
  /** For each column, the `version` of its last change. */
  readonly #columnVersions: number[] = [];

  constructor(name: string, limits: IndexLimits = DEFAULT_INDEX_LIMITS, owner = "") {
    this.name = name;
    this.#owner = owner;
    this.#limits = limits;
  }

  /** Number of rows ever used. Valid rows range from 0 to rowCount - 1, and some of them may be free. */
  get rowCount(): number {
    return this.#hosts.length;
  }

  get columnCount(): number {
    return this.#columns.length;
  }

  /** Returns the `version` at which the column was created or a host's metadata for it last changed. */
  getColumnVersion(column: number): number {
    return this.#columnVersions[column] ?? 0;
  }

  /**
   * Returns the host's row, creating it if needed, or NONE if the name is invalid or the cluster is full.
   * @param sender the source; "" for the configuration and during log replay, since neither can introduce bogus hosts
   * @param node the address that reported the host; "" if unknown
   */
  row(hostName: string, sender = "", node = ""): number {
    const existing = this.#rowByName.get(hostName);
    if (existing !== undefined) {
      if (this.#hostSenders[existing] === "" && sender !== "") {
        this.#setHostSender(existing, sender);
        this.#rowShares.add(existing, node);
      }
      return existing;
    }
    const isValidName = findNameProblem(hostName) === undefined;
    if (isValidName && !this.#mayNodeAddRow(sender, node)) {
      this.discarded++;
      return NONE;
    }
    if (!isValidName || !this.#hasRoomFor(sender)) {
      this.discarded++;
      this.isOutOfRows ||= isValidName;
      return NONE;
    }
    this.isOutOfRows = false;
    const row = this.#freeRows.pop() ?? this.#hosts.length;
    this.#hosts[row] = createHostFacts(hostName);
    this.#rowByName.set(hostName, row);
    this.#setHostSender(row, sender);
    this.#rowShares.add(row, node);
    this.version++;
    return row;
  }

  /** Lists the names of the hosts that have a row. */
  listHostNames(): string[] {
    return Array.from({ length: this.rowCount }, (_, row) => this.host(row)?.name).filter((name) => name !== undefined);
  }

  findRow(hostName: string): number {
    return this.#rowByName.get(hostName) ?? NONE;
  }

  /** Returns the facts of the host in a row; undefined if the row is free. */
  host(row: number): HostFacts | undefined {
    return this.#hosts[row];
  }

  /** Replaces the facts of a host; the name must match the row. */
  setHostFacts(row: number, facts: HostFacts): void {
    const existing = this.#hosts[row];
    if (existing === undefined || existing.name !== facts.name) {
      throw new Error(`BUG: describing row ${row} as ${facts.name}, but it is ${existing?.name ?? "free"}`);
    }
    if (isSameHostFacts(existing, facts)) return;
    this.#hosts[row] = facts;
    this.version++;
  }

  /** Removes a host. Its row may then be reused for another host. */
  freeRow(row: number): void {
    const existing = this.#hosts[row];
    if (existing === undefined) return;
    this.#rowByName.delete(existing.name);
    this.#hosts[row] = undefined;
    this.#freeRows.push(row);
    this.#setHostSender(row, undefined);
    this.#rowShares.remove(row);
    for (const metas of this.#metas) metas?.delete(row);
    this.version++;
  }

  /** Releases all cells and restarts row numbering. Call it only when no hosts are left. */
  freeAllRows(): void {
    if (this.#rowByName.size > 0) throw new Error(`BUG: freeing the rows of ${this.name}, which still has hosts`);
    this.#hosts.length = 0;
    this.#freeRows.length = 0;
    for (const column of [...this.#columnByKey.values()]) this.freeColumn(column);
    this.rowCapacity = ROWS_STEP;
    this.#capacityIncreases.length = 0;
    this.version++;
  }

  /** Returns the metric's name in this index. External metrics with reserved names are renamed. */
  resolveName(metricName: string): string {
    if (this.name === SELF_CLUSTER) return metricName;
    const { metric } = parseColumnName(metricName);
    const isReserved = isOwnMetric(metric) || this.#limits.isReservedForRule?.(metric) === true;
    return isReserved ? toExportedName(metricName) : metricName;
  }

  /**
   * Returns the metric's column, creating it if needed; NONE if the name is invalid or there are too many columns.
   * @param sentName the sender's name for the metric; see resolveName
   * @param sender the source; "" if unknown, as when replaying the log
   * @param node the host or address that reported the metric; "" if unknown
   */
  column(sentName: string, kind: ValueKind, sender = this.#owner, node = ""): number {
    const expected = this.#columnByKey.get(buildColumnKey(sentName, kind));
    if (expected !== undefined) return this.#assignColumnSender(expected, sender, node);
    const metricName = this.resolveName(sentName);
    const key = buildColumnKey(metricName, kind);
    const existing = this.#columnByKey.get(key);
    if (existing !== undefined) return this.#assignColumnSender(existing, sender, node);
    const isValidName = findNameProblem(metricName) === undefined;
    const isNarrow = kind === "number" && !isGangliaMetric(metricName);
    const cells = isNarrow ? NARROW_COLUMN_ROWS : this.rowCapacity;
    // Only this node is short of room, so the other nodes keep the metrics that they send rarely. See isSpaceNeeded.
    if (isValidName && !this.#mayNodeAddColumn(sender, node, isNarrow)) {
      this.discarded++;
      return NONE;
    }
    if (!isValidName || !this.#hasColumnFor(sender) || !this.#takeCells(cells, sender)) {
      this.discarded++;
      if (isValidName) this.#rejectedSenders.add(sender);
      return NONE;
    }
    this.#rejectedSenders.delete(sender);
    const column = this.#takeFreeColumn(key) ?? this.#columns.length;
    this.#columns[column] = { name: metricName, kind };
    if (isNarrow) this.#narrow.add(column);
    this.#getShares(isNarrow).add(column, node);
    this.#columnByKey.set(key, column);
    this.#columnCharges[column] = { sender, cells };
    addTo(this.#columnCounts, sender, 1);
    this.#createdAt[column] = this.releases;
    this.#addToMetric(metricName, column, kind);
    this.#columnVersions[column] = ++this.version;
    return column;
  }

  /** Whether the column has space for only NARROW_COLUMN_ROWS hosts. */
  isNarrow(column: number): boolean {
    return this.#narrow.has(column);
  }

  /**
   * Expands a narrow column to all hosts, once more than NARROW_COLUMN_ROWS hosts have the metric.
   * @param sender the sender of the new value, which is charged for the column from now on
   * @returns whether there was enough space
   */
  widen(column: number, sender: string): boolean {
    if (!this.#takeCells(this.rowCapacity, sender)) {
      this.discarded++;
      this.#rejectedSenders.add(sender);
      return false;
    }
    const before = this.#columnCharges[column] as ColumnCharge;
    this.#takeCells(-before.cells, before.sender);
    addTo(this.#columnCounts, before.sender, -1);
    addTo(this.#columnCounts, sender, 1);
    this.#columnCharges[column] = { sender, cells: this.rowCapacity };
    this.#narrow.delete(column);
    this.#narrowShares.remove(column);
    return true;
  }

  /** Removes a metric. Its column may then be reused for another metric. */
  freeColumn(column: number): void {
    const { name, kind } = this.columnFacts(column);
    const { sender, cells } = this.#columnCharges[column] as ColumnCharge;
    const key = buildColumnKey(name, kind);
    this.#columnByKey.delete(key);
    this.#freeColumns.set(key, column);
    const { metric } = parseColumnName(name);
    const metricColumns = this.#columnsByMetric.get(metric) as number[];
    metricColumns.splice(metricColumns.indexOf(column), 1);
    if (metricColumns.length === 0) this.#columnsByMetric.delete(metric);
    this.#metas[column] = undefined;
    this.#columnMeta[column] = undefined;
    addTo(this.#columnCounts, sender, -1);
    this.#takeCells(-cells, sender);
    this.#getShares(this.isNarrow(column)).remove(column);
    if (!this.#narrow.delete(column)) {
      for (const increase of this.#capacityIncreases)
        if (increase.from >= cells) this.#takeCells(-increase.rows, increase.sender);
    }
    this.releases++;
    this.version++;
  }

  /**
   * Whether freeing this column would make room for a rejected metric. True if the column's node, its sender or the whole cluster
   * has reached its limit.
   */
  isSpaceNeeded(column: number): boolean {
    if (this.#getShares(this.isNarrow(column)).isFromExhaustedNode(column)) return true;
    if (this.#rejectedSenders.size === 0) return false;
    const { sender } = this.#columnCharges[column] as ColumnCharge;
    return this.#rejectedSenders.has(sender) || this.#columnByKey.size >= this.#limits.columnsMax;
  }

  /** Whether the column is assigned to a metric. */
  isUsed(column: number): boolean {
    const { name, kind } = this.columnFacts(column);
    return this.#columnByKey.get(buildColumnKey(name, kind)) === column;
  }

  /** Whether the column still refers to the same metric as when `releases` had the given value. */
  isUnchangedSince(column: number, releases: number): boolean {
    return releases === this.releases || ((this.#createdAt[column] as number) <= releases && this.isUsed(column));
  }

  findColumn(metricName: string, kind: ValueKind): number {
    return this.#columnByKey.get(buildColumnKey(metricName, kind)) ?? NONE;
  }

  /** Returns the metric names, without the labels that column names may include. */
  metrics(): Iterable<string> {
    return this.#columnsByMetric.keys();
  }

  /** Returns all columns of the metric regardless of their labels, numeric columns first and then text columns. */
  getMetricColumns(metric: string): readonly number[] {
    return this.#columnsByMetric.get(metric) ?? NO_COLUMNS;
  }

  columnFacts(column: number): ColumnFacts {
    const facts = this.#columns[column];
    if (facts === undefined) {
      throw new RangeError(`BUG: requested column ${column}, but there are only ${this.#columns.length}`);
    }
    return facts;
  }

  /** Sets the metadata of a metric on one host. Hosts with equal metadata share one object. */
  setMetricMeta(row: number, column: number, sentMeta: MetricMeta): void {
    const meta = this.#withColumnName(column, sentMeta);
    const common = this.#columnMeta[column];
    const existing = this.#metas[column]?.get(row) ?? common;
    if (existing !== undefined && isSameMeta(existing, meta)) return;
    if (common === undefined) this.#columnMeta[column] = meta;
    else if (isSameMeta(common, meta)) this.#metas[column]?.delete(row);
    else this.#metas[column] = (this.#metas[column] ?? new Map()).set(row, meta);
    this.#columnVersions[column] = ++this.version;
  }

  /**
   * Sets the column's default metadata unless it is already set. The default applies to hosts without metadata of their
   * own. setMetricMeta also sets the default.
   */
  setDefaultMeta(column: number, sentMeta: MetricMeta): void {
    const meta = this.#withColumnName(column, sentMeta);
    if (this.#columnMeta[column] !== undefined) return;
    this.#columnMeta[column] = meta;
    this.#columnVersions[column] = ++this.version;
  }

  /**
   * Returns the metric's metadata for this host, falling back to that of the first host that had metadata. Returns
   * undefined if there is none.
   */
  meta(row: number, column: number): MetricMeta | undefined {
    return this.#metas[column]?.get(row) ?? this.#columnMeta[column];
  }

  /**
   * Returns the rows whose metadata differs from the column's default, in ascending order, together with their
   * metadata.
   */
  listMetaOverrides(column: number): (readonly [row: number, meta: MetricMeta])[] {
    return [...(this.#metas[column] ?? [])].sort(([a], [b]) => a - b);
  }

  setFacts(facts: ClusterFacts): void {
    const existing = this.facts;
    if (existing.owner === facts.owner && existing.latlong === facts.latlong && existing.url === facts.url) return;
    this.facts = facts;
    this.version++;
  }

  #addToMetric(columnName: string, column: number, kind: ValueKind): void {
    const { metric } = parseColumnName(columnName);
    const existing = this.#columnsByMetric.get(metric) ?? [];
    this.#columnsByMetric.set(metric, existing);
    let position = existing.length;
    while (kind === "number" && this.#columns[existing[position - 1] ?? NONE]?.kind === "text") position--;
    existing.splice(position, 0, column);
  }

  #getShares(isNarrow: boolean): NodeShares {
    return isNarrow ? this.#narrowShares : this.#wideShares;
  }

  #mayNodeAddRow(sender: string, node: string): boolean {
    if (node === "") return true;
    const { size } = this.#rowByName;
    const owned = this.#hostCounts.get(sender) ?? 0;
    const rooms = [getRoom(this.#limits.hostsMax, size - owned, owned)];
    const cells = this.#getCellRoom(sender, Math.max(1, this.#columnByKey.size - this.#narrow.size));
    if (cells !== undefined) rooms.push({ total: cells.total, left: cells.left + this.rowCapacity - size });
    return this.#rowShares.mayAdd(node, rooms);
  }

  #mayNodeAddColumn(sender: string, node: string, isNarrow: boolean): boolean {
    if (node === "") return true;
    const owned = this.#columnCounts.get(sender) ?? 0;
    const rooms = [getRoom(this.#limits.columnsMax, this.#columnByKey.size - owned, owned)];
    const cells = this.#getCellRoom(sender, isNarrow ? NARROW_COLUMN_ROWS : this.rowCapacity);
    if (cells !== undefined) rooms.push(cells);
    if (isNarrow || cells === undefined) return this.#getShares(isNarrow).mayAdd(node, rooms);
    const { fraction, rowsMin, columnsMin } = NODE_COLUMNS;
    const countMax = cells.total * fraction * Math.min(1, this.rowCapacity / rowsMin);
    return this.#wideShares.mayAdd(node, rooms, Math.max(columnsMin, countMax));
  }

  /** Returns the sender's share of the cells, in rows or columns of the given number of cells. */
  #getCellRoom(sender: string, cellsEach: number): Room | undefined {
    const room = this.#limits.cells?.getRoom?.(sender || this.#owner);
    return room && { total: Math.floor(room.total / cellsEach), left: Math.floor(room.left / cellsEach) };
  }

  /** Whether there is space for one more row. */
  #hasRoomFor(sender: string): boolean {
    const { length } = this.#hosts;
    const { hostsMax } = this.#limits;
    const owned = this.#hostCounts.get(sender) ?? 0;
    if (sender !== "" && !isWithinShare(hostsMax, this.#rowByName.size - owned, owned + 1)) return false;
    if (this.#freeRows.length > 0) return true;
    if (length >= hostsMax) return false;
    if (length < this.rowCapacity) return true;
    // Grow by a quarter, so that tables are rarely copied and have little unused space.
    const capacity = Math.ceil((length * 1.25) / ROWS_STEP) * ROWS_STEP;
    const rows = capacity - this.rowCapacity;
    if (!this.#takeCells(rows * (this.#columnByKey.size - this.#narrow.size), sender)) return false;
    this.#capacityIncreases.push({ sender, from: this.rowCapacity, rows });
    this.rowCapacity = capacity;
    return true;
  }

  #hasColumnFor(sender: string): boolean {
    const { columnsMax } = this.#limits;
    const { size } = this.#columnByKey;
    const owned = this.#columnCounts.get(sender) ?? 0;
    return size < columnsMax && (sender === "" || isWithinShare(columnsMax, size - owned, owned + 1));
  }

  /**
   * Records which sender reported a host.
   * @param sender undefined if the row is being freed
   */
  #setHostSender(row: number, sender: string | undefined): void {
    const before = this.#hostSenders[row];
    if (before !== undefined) addTo(this.#hostCounts, before, -1);
    if (sender !== undefined) addTo(this.#hostCounts, sender, 1);
    if (sender === undefined) delete this.#hostSenders[row];
    else this.#hostSenders[row] = sender;
  }

  /** Charges a column to the first sender that reports it after a restart, and returns the column. */
  #assignColumnSender(column: number, sender: string, node: string): number {
    const charge = this.#columnCharges[column] as ColumnCharge;
    if (charge.sender !== "" || sender === "") return column;
    this.#limits.cells?.move(charge.cells, this.#owner, sender);
    addTo(this.#columnCounts, "", -1);
    addTo(this.#columnCounts, sender, 1);
    charge.sender = sender;
    this.#getShares(this.isNarrow(column)).add(column, node);
    return column;
  }

  /**
   * Takes a free column. To keep stored column numbers valid, it prefers the column that last had this name, and then a
   * column of the same kind.
   */
  #takeFreeColumn(key: string): number | undefined {
    const found = this.#freeColumns.has(key) ? key : findSameKindKey(this.#freeColumns.keys(), key);
    if (found === undefined) return undefined;
    const column = this.#freeColumns.get(found);
    this.#freeColumns.delete(found);
    return column;
  }

  /** Charges cells to a sender, or to the cluster's owner if the sender is "". */
  #takeCells(cells: number, sender: string): boolean {
    return this.#limits.cells?.take(this.name, cells, sender || this.#owner) ?? true;
  }

  /** Returns the metadata with its name replaced by the column's name. */
  #withColumnName(column: number, meta: MetricMeta): MetricMeta {
    const { name, kind } = this.columnFacts(column);
    if (kind === getValueKind(meta.type)) {
      if (name === meta.name) return meta;
      if (name === toExportedName(meta.name)) return { ...meta, name };
    }
    throw new Error(`BUG: describing column ${column} (${name}, ${kind}) as ${meta.name}, ${meta.type}`);
  }
}

function addTo(counts: Map<string, number>, key: string, amount: number): void {
  counts.set(key, (counts.get(key) ?? 0) + amount);
}

/** Finds the first key of the same kind. */
function findSameKindKey(keys: Iterable<string>, key: string): string | undefined {
  for (const other of keys) if (other[0] === key[0]) return other;
  return undefined;
}

/** Builds a key from name and kind, because a metric may be a number on one host and text on another. */
function buildColumnKey(metricName: string, kind: ValueKind): string {
  return kind === "number" ? `n${metricName}` : `t${metricName}`;
}
