import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../../core/model/hosts/columns.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import { countDecimals } from "../../../core/model/hosts/number-text.js";

type MutableColumn = {
  column: number;
  name: string;
  timesMs: Float64Array;
  changedFrames: Float64Array;
  newestFrame: number;
} & ({ kind: "number"; values: Float64Array; decimals: Uint8Array } | { kind: "text"; texts: (string | undefined)[] });

/** An in-memory cluster table that tests fill cell by cell. It exposes the same view as the collector's table. */
export class TestTable implements ClusterView {
  readonly index: ClusterIndex;
  reportedMs: Float64Array;
  frameTimeMs = 0;
  frameNumber = 0;
  readonly #size: number;
  readonly #columns: MutableColumn[] = [];

  constructor(name = "khab", size = 64) {
    this.index = new ClusterIndex(name);
    this.#size = size;
    this.reportedMs = new Float64Array(size);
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

  /** Records that the host was seen. */
  markSeen(host: string, timeMs: number, facts: { tmaxS?: number } = {}): number {
    const row = this.index.row(host);
    this.index.setHostFacts(row, { ...createHostFacts(host), ...facts });
    this.reportedMs[row] = timeMs;
    return row;
  }

  /** Sets a cell. A string creates a text metric, and a number a numeric one. */
  set(host: string, metric: string, value: number | string, timeMs: number, meta: Partial<MetricMeta> = {}): void {
    const row = this.markSeen(host, timeMs);
    const kind = typeof value === "number" ? "number" : "text";
    const column = this.index.column(metric, kind);
    this.index.setMetricMeta(row, column, {
      name: metric,
      type: kind === "number" ? "double" : "string",
      units: "",
      slope: "both",
      tmaxS: 60,
      dmaxS: 0,
      extra: [],
      ...meta,
    });
    let cells = this.#columns[column];
    if (cells === undefined) {
      const base = {
        column,
        name: metric,
        timesMs: new Float64Array(this.#size),
        changedFrames: new Float64Array(this.#size),
        newestFrame: 0,
      };
      cells =
        kind === "number"
          ? { ...base, kind, values: new Float64Array(this.#size).fill(NaN), decimals: new Uint8Array(this.#size) }
          : { ...base, kind, texts: [] };
      this.#columns[column] = cells;
    }
    cells.timesMs[row] = timeMs;
    if (cells.kind === "text") cells.texts[row] = String(value);
    else {
      cells.values[row] = Number(value);
      cells.decimals[row] = countDecimals(String(value));
    }
  }

  removeHost(host: string): void {
    const row = this.index.findRow(host);
    this.index.freeRow(row);
    this.reportedMs[row] = 0;
    for (const column of this.#columns) column.timesMs[row] = 0;
  }
}
