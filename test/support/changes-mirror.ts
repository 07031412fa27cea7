/** A minimal model of a client's state after reading `changes`, for comparison with the actual state. */
import { type ClusterView, findSlot } from "../../core/model/hosts/columns.js";
import type { HostFacts } from "../../core/model/hosts/host.js";
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import { formatNumber } from "../../core/model/hosts/number-text.js";
import type { ChangesDocument, ClusterDelta } from "../../core/wire/query-port/index.js";

export interface CellSnapshot {
  readonly value: number | string;
  /** The value as displayed. */
  readonly shown: string;
  readonly timeMs: number;
  readonly meta: MetricMeta | undefined;
}

export interface HostSnapshot {
  readonly facts: HostFacts;
  readonly reportedMs: number;
  /** The cells that have a value, keyed by metric kind and name. */
  readonly cells: ReadonlyMap<string, CellSnapshot>;
}

/** A cluster's hosts, keyed by name. */
export type ClusterSnapshot = ReadonlyMap<string, HostSnapshot>;

/** Returns the state that a client should have for a cluster. */
export function snapshotCluster(view: ClusterView): ClusterSnapshot {
  const hosts = new Map<string, HostSnapshot>();
  for (let row = 0; row < view.rowCount; row++) {
    const facts = view.index.host(row);
    const reportedMs = view.reportedMs[row] as number;
    if (facts === undefined || reportedMs === 0) continue;
    const cells = new Map<string, CellSnapshot>();
    for (const column of view.columns()) {
      const slot = findSlot(column, row);
      const value = column.kind === "number" ? column.values[slot] : column.texts[slot];
      if (value === undefined || Number.isNaN(value)) continue;
      const decimals = column.kind === "number" ? (column.decimals[slot] as number) : 0;
      const timeMs = column.timesMs[slot] as number;
      const meta = view.index.meta(row, column.column);
      cells.set(`${column.kind} ${column.name}`, { value, shown: formatValue(value, decimals), timeMs, meta });
    }
    hosts.set(facts.name, { facts, reportedMs, cells });
  }
  return hosts;
}

function formatValue(value: number | string, decimals: number): string {
  return typeof value === "string" ? value : formatNumber(value, decimals);
}

interface MirrorCell {
  readonly value: number | string | undefined;
  readonly decimals: number;
  readonly timeMs: number;
}

class MirrorCluster {
  readonly #hosts = new Map<number, { facts: HostFacts; reportedMs: number }>();
  readonly #metrics = new Map<number, { key: string; meta: MetricMeta | undefined; own: Map<number, MetricMeta> }>();
  readonly #cells = new Map<number, Map<number, MirrorCell>>();

  apply(delta: ClusterDelta): void {
    for (const { row, facts } of delta.hosts) {
      this.#hosts.set(row, { facts, reportedMs: this.#hosts.get(row)?.reportedMs ?? 0 });
    }
    delta.seenRows.forEach((row, i) => {
      this.#host(row).reportedMs = delta.seenMs[i] as number;
    });
    for (const { column, kind, name, meta, own } of delta.metrics) {
      const overrides = own.flatMap(({ rows, meta: of }) => Array.from(rows, (row) => [row, of] as const));
      this.#cells.delete(column);
      this.#metrics.set(column, { key: `${kind} ${name}`, meta, own: new Map(overrides) });
    }
    for (const { column, rows, values, decimals, timesMs } of delta.numbers) {
      rows.forEach((row, i) => {
        const value = Number.isNaN(values[i]) ? undefined : values[i];
        this.#set(column, row, { value, decimals: decimals[i] as number, timeMs: timesMs[i] as number });
      });
    }
    for (const { column, rows, texts, timesMs } of delta.texts) {
      rows.forEach((row, i) => {
        this.#set(column, row, { value: texts[i], decimals: 0, timeMs: timesMs[i] as number });
      });
    }
  }

  getSnapshot(): ClusterSnapshot {
    const snapshot = new Map<string, HostSnapshot>();
    for (const [row, host] of this.#hosts) {
      const cells = new Map<string, CellSnapshot>();
      for (const [column, { key, meta, own }] of this.#metrics) {
        const cell = this.#cells.get(column)?.get(row);
        if (cell?.value === undefined) continue;
        const { value, decimals, timeMs } = cell;
        cells.set(key, { value, shown: formatValue(value, decimals), timeMs, meta: own.get(row) ?? meta });
      }
      snapshot.set(host.facts.name, { ...host, cells });
    }
    return snapshot;
  }

  #host(row: number): { facts: HostFacts; reportedMs: number } {
    const host = this.#hosts.get(row);
    if (host === undefined) throw new Error(`row ${row} was reported but has no host`);
    return host;
  }

  #set(column: number, row: number, cell: MirrorCell): void {
    this.#host(row);
    if (!this.#metrics.has(column)) throw new Error(`column ${column} has values and was never named`);
    const cells = this.#cells.get(column) ?? new Map<number, MirrorCell>();
    this.#cells.set(column, cells.set(row, cell));
  }
}

/** Rebuilds the state of all clusters from successive `changes` documents. */
export class ChangesMirror {
  /** The frame number to send with the next request. */
  frame: number | undefined;
  #clusters = new Map<string, MirrorCluster>();

  apply(document: ChangesDocument): void {
    const previous = document.full ? new Map<string, MirrorCluster>() : this.#clusters;
    this.#clusters = new Map();
    for (const delta of document.clusters) {
      const snapshot = previous.get(delta.name);
      if (snapshot === undefined && !delta.full) throw new Error(`received changes for unknown cluster ${delta.name}`);
      const cluster = delta.full || snapshot === undefined ? new MirrorCluster() : snapshot;
      cluster.apply(delta);
      this.#clusters.set(delta.name, cluster);
    }
    this.frame = document.frame;
  }

  /** Returns the mirrored state, keyed by cluster name. */
  getSnapshot(): ReadonlyMap<string, ClusterSnapshot> {
    return new Map([...this.#clusters].map(([name, cluster]) => [name, cluster.getSnapshot()]));
  }
}
