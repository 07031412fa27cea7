import { ClusterIndex, type IndexLimits } from "../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../core/model/hosts/columns.js";
import type { Frame, FrameSink } from "../../core/model/hosts/frame.js";
import type { ClusterFacts, HostFacts } from "../../core/model/hosts/host.js";
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import { findNameProblem } from "../../core/model/hosts/names.js";
import type { ReportedSummary } from "../../core/model/hosts/summary.js";

export interface RecordedCell {
  readonly value: number | string;
  readonly timeMs: number;
  readonly decimals: number;
}

/** All of a cluster's data, keyed by name, for deep equality checks. */
export interface RecordedCluster {
  readonly facts: ClusterFacts;
  readonly hosts: Record<string, RecordedHost>;
}

export interface RecordedHost {
  readonly facts: HostFacts;
  readonly reportedMs: number;
  readonly cells: Record<string, RecordedCell>;
  readonly metas: Record<string, MetricMeta | undefined>;
}

interface Table {
  readonly index: ClusterIndex;
  readonly cells: Map<number, Map<number, RecordedCell>>;
  readonly reportedMs: Map<number, number>;
  frameTimeMs: number;
}

/** A FrameSink that keeps only the newest values and exposes a view like the collector's. */
export class RecordingSink implements FrameSink {
  readonly summaries: ReportedSummary[] = [];
  frames = 0;
  readonly #tables = new Map<string, Table>();
  readonly #limits: IndexLimits | undefined;
  readonly #clustersMax: number;

  constructor(limits?: IndexLimits, clustersMax = Number.POSITIVE_INFINITY) {
    this.#limits = limits;
    this.#clustersMax = clustersMax;
  }

  index(clusterName: string): ClusterIndex | undefined {
    const existing = this.#tables.get(clusterName);
    if (existing !== undefined) return existing.index;
    if (findNameProblem(clusterName) !== undefined || this.#tables.size >= this.#clustersMax) return undefined;
    const index = new ClusterIndex(clusterName, this.#limits);
    this.#tables.set(clusterName, { index, cells: new Map(), reportedMs: new Map(), frameTimeMs: 0 });
    return index;
  }

  /** Removes the cluster and all its data. */
  drop(clusterName: string): void {
    this.#tables.delete(clusterName);
  }

  /** Clears the values but keeps the names, so that cells received later can be identified. */
  clearCells(): void {
    for (const { cells, reportedMs } of this.#tables.values()) {
      cells.clear();
      reportedMs.clear();
    }
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.summaries.push(summaries);
  }

  accept(frame: Frame): void {
    this.frames++;
    const table = this.#table(frame.index.name);
    table.frameTimeMs = frame.timeMs;
    for (let i = 0; i < frame.count; i++) {
      const row = frame.rows[i] as number;
      const column = frame.columns[i] as number;
      const isText = frame.index.columnFacts(column).kind === "text";
      const value = frame.values[i] as number;
      const cell = {
        value: isText ? (frame.texts[value] as string) : value,
        timeMs: frame.timesMs[i] as number,
        decimals: frame.decimals[i] as number,
      };
      const cells = table.cells.get(row) ?? new Map<number, RecordedCell>();
      table.cells.set(row, cells.set(column, cell));
    }
    for (let i = 0; i < frame.seenCount; i++) {
      table.reportedMs.set(frame.seenRows[i] as number, frame.seenTimesMs[i] as number);
    }
  }

  get clusterNames(): string[] {
    return [...this.#tables.keys()];
  }

  recorded(clusterName: string): RecordedCluster {
    const { index, cells, reportedMs } = this.#table(clusterName);
    const hosts: Record<string, RecordedHost> = {};
    for (let row = 0; row < index.rowCount; row++) {
      const facts = index.host(row);
      if (facts === undefined) continue;
      const host: RecordedHost = { facts, reportedMs: reportedMs.get(row) ?? 0, cells: {}, metas: {} };
      for (const [column, cell] of cells.get(row) ?? []) {
        const { name } = index.columnFacts(column);
        host.cells[name] = cell;
        host.metas[name] = index.meta(row, column);
      }
      hosts[facts.name] = host;
    }
    return { facts: index.facts, hosts };
  }

  view(clusterName: string): ClusterView {
    const table = this.#table(clusterName);
    const { index } = table;
    const reportedMs = new Float64Array(index.rowCount);
    for (const [row, timeMs] of table.reportedMs) reportedMs[row] = timeMs;
    const columns = Array.from({ length: index.columnCount }, (_, column) => getColumn(table, column));
    return {
      index,
      rowCount: index.rowCount,
      reportedMs,
      frameTimeMs: table.frameTimeMs,
      frameNumber: this.frames,
      columns: () => columns,
      column: (column) => columns[column],
    };
  }

  #table(clusterName: string): Table {
    const table = this.#tables.get(clusterName);
    if (table === undefined) throw new Error(`no cluster ${clusterName} was recorded`);
    return table;
  }
}

function getColumn(table: Table, column: number): Column {
  const { index } = table;
  const { name, kind } = index.columnFacts(column);
  const timesMs = new Float64Array(index.rowCount);
  const values = new Float64Array(index.rowCount).fill(Number.NaN);
  const decimals = new Uint8Array(index.rowCount);
  const texts: (string | undefined)[] = new Array(index.rowCount).fill(undefined);
  for (const [row, cells] of table.cells) {
    const cell = cells.get(column);
    if (cell === undefined) continue;
    timesMs[row] = cell.timeMs;
    decimals[row] = cell.decimals;
    if (typeof cell.value === "number") values[row] = cell.value;
    else texts[row] = cell.value;
  }
  const base = { column, name, timesMs, changedFrames: new Float64Array(index.rowCount), newestFrame: 0 };
  return kind === "number" ? { ...base, kind, values, decimals } : { ...base, kind, texts };
}
