/** Determines which names and metadata must be logged before a frame can refer to them by number. */
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import type { HostFacts } from "../../../core/model/hosts/host.js";
import { isSameMeta, type MetricMeta } from "../../../core/model/hosts/metric.js";
import type { ColumnRecord, IndexRecord } from "./log-records.js";

/**
 * Maximum number of hosts in one index record. Such a record is at most 100 KB and takes less than half a millisecond
 * to write.
 */
const HOSTS_PER_RECORD = 250;
const COLUMNS_PER_RECORD = 10;

/** Tracks which parts of one index have been logged. A new instance logs everything. */
export class IndexChanges {
  readonly id: number;
  readonly #index: ClusterIndex;
  #version = -1;
  /** Pending records for the current index version, in order. They are logged before any later changes. */
  #pending: IndexRecord[] = [];
  /** Number of records returned by next(). */
  recordCount = 0;
  /**
   * The most recently logged facts of each row. Facts are replaced rather than mutated, so they can be compared by
   * identity.
   */
  readonly #hosts: (HostFacts | undefined)[] = [];

  /**
   * Starts tracking an index.
   * @param id the cluster's number in the log
   */
  constructor(id: number, index: ClusterIndex) {
    this.id = id;
    this.#index = index;
  }

  /** Returns the next record to log, or undefined when the whole index has been logged. */
  next(): IndexRecord | undefined {
    if (this.#pending.length === 0) this.#pending = this.#collectChanges();
    const record = this.#pending.shift();
    if (record !== undefined) this.recordCount++;
    return record;
  }

  #collectChanges(): IndexRecord[] {
    const index = this.#index;
    const since = this.#version;
    if (index.version === since) return [];
    this.#version = index.version;
    const { id } = this;
    const { name, facts } = index;
    const hosts = this.#collectChangedHosts();
    const columns: ColumnRecord[] = [];
    for (let column = 0; column < index.columnCount; column++) {
      if (index.getColumnVersion(column) > since && index.isUsed(column)) columns.push(describeColumn(index, column));
    }
    const recordCount: IndexRecord[] = [];
    // Log hosts first, because columns refer to host rows. Always log at least one record, which carries the cluster's
    // own metadata.
    for (let i = 0; i === 0 || i < hosts.length; i += HOSTS_PER_RECORD) {
      recordCount.push({ id, name, facts, hosts: hosts.slice(i, i + HOSTS_PER_RECORD), columns: [] });
    }
    for (let i = 0; i < columns.length; i += COLUMNS_PER_RECORD) {
      recordCount.push({ id, name, facts, hosts: [], columns: columns.slice(i, i + COLUMNS_PER_RECORD) });
    }
    return recordCount;
  }

  #collectChangedHosts(): [number, HostFacts][] {
    const changed: [number, HostFacts][] = [];
    for (let row = 0; row < this.#index.rowCount; row++) {
      const host = this.#index.host(row);
      if (host === this.#hosts[row]) continue;
      this.#hosts[row] = host;
      if (host !== undefined) changed.push([row, host]);
    }
    return changed;
  }
}

function describeColumn(index: ClusterIndex, column: number): ColumnRecord {
  const common = index.meta(NONE, column);
  const own: [MetricMeta, number[]][] = [];
  for (const [row, meta] of index.listMetaOverrides(column)) {
    const group = own.find(([other]) => isSameMeta(other, meta));
    if (group === undefined) own.push([meta, [row]]);
    else group[1].push(row);
  }
  return { column, ...index.columnFacts(column), common: common ?? null, own };
}
