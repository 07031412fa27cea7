/** Determines which names and metadata the log needs before a frame that uses their numbers. */
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import type { HostFacts } from "../../../core/model/hosts/host.js";
import { type MetricMeta, sameMeta } from "../../../core/model/hosts/metric.js";
import type { ColumnRecord, IndexRecord } from "./log-records.js";

/** Writing a record of this size takes less than half a millisecond and at most 100 KB. */
const HOSTS_PER_RECORD = 250;
const COLUMNS_PER_RECORD = 10;

/** Tracks what has been logged of one index. A new instance logs everything. */
export class IndexChanges {
  readonly id: number;
  readonly #index: ClusterIndex;
  #version = -1;
  /** Records of this version, in order. They are logged before later changes. */
  #waiting: IndexRecord[] = [];
  /** Number of records returned by next(). */
  records = 0;
  /** By row, as last logged. Facts are replaced, never changed, so the same object means the same facts. */
  readonly #hosts: (HostFacts | undefined)[] = [];

  /** @param id the cluster's number in the log */
  constructor(id: number, index: ClusterIndex) {
    this.id = id;
    this.#index = index;
  }

  /** @returns undefined when the whole index has been logged */
  next(): IndexRecord | undefined {
    if (this.#waiting.length === 0) this.#waiting = this.#changes();
    const record = this.#waiting.shift();
    if (record !== undefined) this.records++;
    return record;
  }

  #changes(): IndexRecord[] {
    const index = this.#index;
    const since = this.#version;
    if (index.version === since) return [];
    this.#version = index.version;
    const { id } = this;
    const { name, facts } = index;
    const hosts = this.#takeHosts();
    const columns: ColumnRecord[] = [];
    for (let column = 0; column < index.columnCount; column++) {
      if (index.columnVersion(column) > since && index.isUsed(column)) columns.push(describeColumn(index, column));
    }
    const records: IndexRecord[] = [];
    // Hosts first, because columns refer to their rows. At least one record, for the cluster's own facts.
    for (let i = 0; i === 0 || i < hosts.length; i += HOSTS_PER_RECORD) {
      records.push({ id, name, facts, hosts: hosts.slice(i, i + HOSTS_PER_RECORD), columns: [] });
    }
    for (let i = 0; i < columns.length; i += COLUMNS_PER_RECORD) {
      records.push({ id, name, facts, hosts: [], columns: columns.slice(i, i + COLUMNS_PER_RECORD) });
    }
    return records;
  }

  #takeHosts(): [number, HostFacts][] {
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
  for (const [row, meta] of index.ownMetas(column)) {
    const same = own.find(([other]) => sameMeta(other, meta));
    if (same === undefined) own.push([meta, [row]]);
    else same[1].push(row);
  }
  return { column, ...index.columnFacts(column), common: common ?? null, own };
}
