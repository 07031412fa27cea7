import { type ClusterFacts, type HostFacts, NO_CLUSTER_FACTS } from "../../core/model/hosts/host.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import type { MetricMeta, ValueKind } from "../../core/model/hosts/metric.js";
import { quoteName } from "../../core/model/hosts/names.js";
import type { ClusterDelta } from "../../core/wire/query-port/changes.js";
import { MalformedResponse } from "./client.js";
import { RowValues } from "./row-values.js";

export interface StoredHost {
  readonly facts: HostFacts;
  /** When the host was last seen, in epoch ms; 0 if never. */
  reportedMs: number;
}

export interface StoredColumn {
  readonly number: number;
  readonly name: string;
  readonly kind: ValueKind;
  /** Default metadata for hosts that have none of their own; undefined if no host has sent any. */
  readonly meta: MetricMeta | undefined;
  /** Per-row metadata, only for rows that differ from the default. */
  readonly rowMetas: ReadonlyMap<number, MetricMeta>;
  /** The values by row, typed according to the column's kind. NaN or undefined means no value. */
  readonly values: RowValues<number | string | undefined>;
  /** Timestamp of each value in epoch ms; 0 or undefined if there has never been a value. */
  readonly timesMs: RowValues<number>;
}

/** Returns the finite number in a row of a column, or null if there is none. */
export function getCellNumber(column: StoredColumn | undefined, row: number): number | null {
  const value = column?.values.get(row);
  return typeof value === "number" && Number.isFinite(value) ? value : null;
}

/** The viewer's copy of one cluster. It uses the same row and column numbers as the collector. */
export class StoredCluster {
  readonly name: string;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /** Time of the newest frame, in epoch ms; 0 if there has been none. */
  frameTimeMs = 0;
  sourceState: ClusterReachability = {};
  /**
   * Layout number. It never changes, because a new StoredCluster is created whenever the hosts or common metrics
   * change.
   */
  readonly layout: number;
  /** Layout number of the most recent metric description. */
  metricsLayout: number;
  /** Hosts by row; undefined for a free row. */
  readonly hosts: (StoredHost | undefined)[] = [];
  /** Columns by the collector's column number; undefined for columns that were never announced. */
  readonly columns: (StoredColumn | undefined)[] = [];
  readonly #rowByName = new Map<string, number>();

  /**
   * Creates a cluster with its hosts and metrics, but no values yet.
   * @param layout must be higher than any layout previously used for this cluster name
   */
  constructor({ name, hosts, metrics }: Pick<ClusterDelta, "name" | "hosts" | "metrics">, layout: number) {
    this.name = name;
    this.layout = layout;
    this.metricsLayout = layout;
    for (const { row, facts } of hosts) {
      this.hosts[row] = { facts, reportedMs: 0 };
      this.#rowByName.set(facts.name, row);
    }
    this.#describe(metrics);
  }

  #describe(metrics: ClusterDelta["metrics"]): void {
    for (const { column: number, own, ...description } of metrics) {
      const rowMetas = new Map(own.flatMap(({ rows, meta }) => Array.from(rows, (row) => [row, meta] as const)));
      this.columns[number] = { number, ...description, rowMetas, values: new RowValues(), timesMs: new RowValues() };
    }
  }

  /** Returns the row of a host, or -1 if there is no such host. */
  findRow(hostName: string): number {
    return this.#rowByName.get(hostName) ?? -1;
  }

  findColumn(metricName: string, kind: ValueKind): StoredColumn | undefined {
    return this.columns.find((column) => column !== undefined && column.name === metricName && column.kind === kind);
  }

  getMeta(column: StoredColumn, row: number): MetricMeta | undefined {
    return column.rowMetas.get(row) ?? column.meta;
  }

  /**
   * Checks that the delta is consistent with the stored data, before anything is changed. The reader has already
   * validated the delta itself.
   * @throws MalformedResponse
   */
  check(delta: ClusterDelta): void {
    const createError = (detail: string) => new MalformedResponse(`cluster ${quoteName(this.name)}: ${detail}`);
    const requireHosts = (detail: string, rowNumbers: Uint32Array) => {
      for (const row of rowNumbers)
        if (this.hosts[row] === undefined) throw createError(`${detail} for row ${row}, but that row has no host`);
    };
    requireHosts("a time", delta.seenRows);
    const described = new Map(delta.metrics.map(({ column, kind }) => [column, kind]));
    for (const [kind, cells] of [["number", delta.numbers] as const, ["text", delta.texts] as const]) {
      for (const { column, rows: rowNumbers } of cells) {
        const storedKind = described.get(column) ?? this.columns[column]?.kind;
        if (storedKind !== kind)
          throw createError(`${kind} values for column ${column}, which holds ${storedKind ?? "nothing"}`);
        requireHosts("a value", rowNumbers);
      }
    }
  }

  /**
   * Applies a delta, which must have passed `check`.
   * @param layout see the constructor
   */
  apply(delta: ClusterDelta, layout: number): void {
    this.facts = delta.facts;
    this.frameTimeMs = delta.frameTimeMs;
    const { answeredMs, silentSources, runningRows } = delta;
    this.sourceState = { answeredMs, silentSources, runningRows };
    for (const [i, row] of delta.seenRows.entries()) {
      const host = this.hosts[row];
      if (host !== undefined) host.reportedMs = delta.seenMs[i] ?? 0;
    }
    if (!delta.full && delta.metrics.length > 0) {
      this.#describe(delta.metrics);
      this.metricsLayout = layout;
    }
    for (const cells of [...delta.numbers, ...delta.texts]) {
      const column = this.columns[cells.column];
      const values = "texts" in cells ? cells.texts : cells.values;
      for (const [i, row] of cells.rows.entries()) {
        column?.values.set(row, values[i]);
        column?.timesMs.set(row, cells.timesMs[i] ?? 0);
      }
    }
  }
}
