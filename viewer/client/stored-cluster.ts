/** The viewer's copy of one cluster, with the collector's row and column numbers. */
import { type ClusterFacts, type HostFacts, NO_CLUSTER_FACTS } from "../../core/model/hosts/host.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import type { MetricMeta, ValueKind } from "../../core/model/hosts/metric.js";
import { quoteName } from "../../core/model/hosts/names.js";
import type { ClusterDelta } from "../../core/wire/query-port/changes.js";
import { MalformedAnswer } from "./client.js";
import { RowValues } from "./row-values.js";

export interface StoredHost {
  readonly facts: HostFacts;
  /** Last seen, epoch ms; 0 = never. */
  reportedMs: number;
}

export interface StoredColumn {
  readonly number: number;
  readonly name: string;
  readonly kind: ValueKind;
  /** Metadata for hosts without their own; undefined if no host has sent any. */
  readonly meta: MetricMeta | undefined;
  /** By row, only if it differs. */
  readonly rowMetas: ReadonlyMap<number, MetricMeta>;
  /** Of this kind; NaN or undefined = no value. */
  readonly values: RowValues<number | string | undefined>;
  /** Epoch ms; 0 or undefined = never. */
  readonly timesMs: RowValues<number>;
}

/** @returns null if there is no number */
export function cellOf(column: StoredColumn | undefined, row: number): number | null {
  const value = column?.values.get(row);
  return typeof value === "number" && Number.isFinite(value) ? value : null;
}

export class StoredCluster {
  readonly name: string;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /** Time of the newest frame, epoch ms; 0 = none yet. */
  frameTimeMs = 0;
  answer: ClusterAnswer = {};
  /** Never changes: if hosts or common metrics change, there is a new StoredCluster. */
  readonly layout: number;
  /** Layout of the newest metric description. */
  metricsLayout: number;
  /** By row; undefined: free. */
  readonly hosts: (StoredHost | undefined)[] = [];
  /** By the collector's number; undefined: never announced. */
  readonly columns: (StoredColumn | undefined)[] = [];
  readonly #rowByName = new Map<string, number>();

  /** @param layout higher than any used for this name before */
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
    for (const { column: number, own, ...said } of metrics) {
      const rowMetas = new Map(own.flatMap(({ rows, meta }) => Array.from(rows, (row) => [row, meta] as const)));
      this.columns[number] = { number, ...said, rowMetas, values: new RowValues(), timesMs: new RowValues() };
    }
  }

  /** @returns -1 if there is no such host */
  findRow(hostName: string): number {
    return this.#rowByName.get(hostName) ?? -1;
  }

  findColumn(metricName: string, kind: ValueKind): StoredColumn | undefined {
    return this.columns.find((column) => column !== undefined && column.name === metricName && column.kind === kind);
  }

  metaOf(column: StoredColumn, row: number): MetricMeta | undefined {
    return column.rowMetas.get(row) ?? column.meta;
  }

  /**
   * Checks that the delta fits the data held, before anything is changed. The reader has already checked the delta itself.
   * @throws MalformedAnswer
   */
  check(delta: ClusterDelta): void {
    const fault = (what: string) => new MalformedAnswer(`cluster ${quoteName(this.name)}: ${what}`);
    const needHosts = (what: string, wanted: Uint32Array) => {
      for (const row of wanted)
        if (this.hosts[row] === undefined) throw fault(`${what} for row ${row}, which holds no host`);
    };
    needHosts("a time", delta.seenRows);
    const described = new Map(delta.metrics.map(({ column, kind }) => [column, kind]));
    for (const [kind, cells] of [["number", delta.numbers] as const, ["text", delta.texts] as const]) {
      for (const { column, rows: wanted } of cells) {
        const known = described.get(column) ?? this.columns[column]?.kind;
        if (known !== kind) throw fault(`${kind} values for column ${column}, which holds ${known ?? "nothing"}`);
        needHosts("a value", wanted);
      }
    }
  }

  /**
   * The delta must have passed check.
   * @param layout as for the constructor
   */
  apply(delta: ClusterDelta, layout: number): void {
    this.facts = delta.facts;
    this.frameTimeMs = delta.frameTimeMs;
    const { answeredMs, silentSources, runningRows } = delta;
    this.answer = { answeredMs, silentSources, runningRows };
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
