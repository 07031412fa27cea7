import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../core/model/hosts/columns.js";
import { createHostFacts, type HostFacts } from "../../core/model/hosts/host.js";
import { getValueKind, type MetricMeta } from "../../core/model/hosts/metric.js";

/** The fixed number of rows. The cluster does not grow. */
const ROWS = 4_096;

/** Creates a metric's metadata, by default for a float with a TMAX of 60 s. */
export function createMeta(name: string, overrides: Partial<MetricMeta> = {}): MetricMeta {
  return { name, type: "float", units: "", slope: "both", tmaxS: 60, dmaxS: 0, extra: [], ...overrides };
}

/** A cluster for testing code that reads a ClusterView. Cells are set one at a time. */
export class FakeCluster implements ClusterView {
  readonly index: ClusterIndex;
  readonly reportedMs = new Float64Array(ROWS);
  frameTimeMs = 0;
  frameNumber = 0;
  readonly #columns: Column[] = [];

  constructor(name: string) {
    this.index = new ClusterIndex(name);
  }

  get rowCount(): number {
    return this.index.rowCount;
  }

  columns(): Iterable<Column> {
    return this.#columns;
  }

  column(column: number): Column | undefined {
    return this.#columns[column];
  }

  /** Starts the next frame; cells set from now on belong to it. */
  frame(number: number, timeMs: number): this {
    this.frameNumber = number;
    this.frameTimeMs = timeMs;
    return this;
  }

  host(name: string, facts: Partial<HostFacts> = {}, reportedMs = this.frameTimeMs): number {
    const row = this.index.row(name);
    if (row < 0 || row >= ROWS) throw new Error(`the fake cluster cannot add host ${JSON.stringify(name)}`);
    this.index.setHostFacts(row, { ...createHostFacts(name), ...facts });
    this.reportedMs[row] = reportedMs;
    return row;
  }

  /** Stops reporting the host but keeps its row. */
  leave(name: string): void {
    const row = this.index.findRow(name);
    this.reportedMs[row] = 0;
    for (const column of this.#columns) {
      if (column.kind === "number") column.values[row] = Number.NaN;
      else (column.texts as (string | undefined)[])[row] = undefined;
      column.changedFrames[row] = this.frameNumber + 1;
    }
  }

  /**
   * Sets a host's value for a metric.
   * @param value NaN or undefined means "no value"
   */
  set(
    host: string,
    meta: MetricMeta,
    value: number | string | undefined,
    timeMs = this.frameTimeMs,
    decimals = 0,
  ): void {
    const row = this.index.findRow(host);
    const column = this.#column(meta);
    this.index.setMetricMeta(row, column.column, meta);
    column.timesMs[row] = timeMs;
    column.changedFrames[row] = this.frameNumber;
    if (column.kind === "number") {
      column.values[row] = typeof value === "number" ? value : Number.NaN;
      column.decimals[row] = decimals;
    } else {
      (column.texts as (string | undefined)[])[row] = typeof value === "string" ? value : undefined;
    }
  }

  #column(meta: MetricMeta): Column {
    const kind = getValueKind(meta.type);
    const number = this.index.column(meta.name, kind);
    const existing = this.#columns[number];
    if (existing !== undefined) return existing;
    const common = {
      column: number,
      name: meta.name,
      timesMs: new Float64Array(ROWS),
      changedFrames: new Float64Array(ROWS),
      // The fake does not track the newest frame. Infinity forces callers to check every cell.
      newestFrame: Number.POSITIVE_INFINITY,
    };
    const created: Column =
      kind === "number"
        ? { ...common, kind, values: new Float64Array(ROWS).fill(Number.NaN), decimals: new Uint8Array(ROWS) }
        : { ...common, kind, texts: new Array<string | undefined>(ROWS).fill(undefined) };
    this.#columns[number] = created;
    return created;
  }
}
