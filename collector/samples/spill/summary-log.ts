import { getOrInsert } from "../../../core/base/maps.js";
import type { SummaryTable, SummedMetric } from "../../../core/model/history/archive.js";
import type { MetricSum } from "../../../core/model/hosts/summary.js";

interface SummaryRow {
  readonly timeMs: number;
  /**
   * The sum of each metric, indexed by metric position; NaN if no host had the metric. Metrics added after this row was
   * created have no entry.
   */
  readonly sums: Float64Array;
  readonly hosts: Float64Array;
}

/**
 * Buffers the unwritten summaries of one cluster or grid, with one row per step and one value per metric. 40 rows of 40
 * metrics take 26 kB.
 */
export class SummaryLog {
  readonly kind: SummaryTable["kind"];
  readonly name: string;
  readonly metrics: SummedMetric[] = [];
  readonly #positions = new Map<string, number>();
  readonly #rows: SummaryRow[] = [];
  /** The most recently written row, which is still needed for later steps of the grid-wide summary. */
  #lastWritten: SummaryRow | undefined;

  constructor(kind: SummaryTable["kind"], name: string) {
    this.kind = kind;
    this.name = name;
  }

  /** Time of the newest row ever added, epoch ms. */
  get lastMs(): number {
    return (this.#rows.at(-1) ?? this.#lastWritten)?.timeMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Number of values held in unwritten rows. */
  get size(): number {
    return this.#rows.reduce((size, { sums }) => size + 2 * sums.length, 0);
  }

  /** The unwritten rows, preceded by the newest written one. */
  get rows(): readonly SummaryRow[] {
    return this.#lastWritten === undefined ? this.#rows : [this.#lastWritten, ...this.#rows];
  }

  /**
   * Appends a row.
   * @param timeMs must be later than the times of all previous rows
   */
  add(timeMs: number, metrics: readonly MetricSum[]): void {
    const positions = metrics.map(({ meta }) => this.#getPosition(meta));
    const sums = new Float64Array(this.metrics.length).fill(Number.NaN);
    const hosts = new Float64Array(this.metrics.length);
    for (const [i, { sum, num }] of metrics.entries()) {
      sums[positions[i] as number] = sum;
      hosts[positions[i] as number] = num;
    }
    this.#rows.push({ timeMs, sums, hosts });
  }

  /** Returns the unwritten rows as a table, or undefined if there is nothing to write. */
  toTable(): SummaryTable | undefined {
    if (this.#rows.length === 0) return undefined;
    const width = this.metrics.length;
    const sums = new Float64Array(this.#rows.length * width).fill(Number.NaN);
    const hosts = new Float64Array(sums.length);
    for (const [i, row] of this.#rows.entries()) {
      sums.set(row.sums, i * width);
      hosts.set(row.hosts, i * width);
    }
    const timesMs = Float64Array.from(this.#rows, ({ timeMs }) => timeMs);
    return { kind: this.kind, name: this.name, metrics: [...this.metrics], timesMs, sums, hosts };
  }

  /** Drops the rows up to the given time. Should be called once they have been written. */
  dropThrough(throughMs: number): void {
    while (this.#rows.length > 0 && (this.#rows[0] as SummaryRow).timeMs <= throughMs)
      this.#lastWritten = this.#rows.shift();
  }

  /** Drops the older half of the rows, and returns how many were dropped. */
  dropOlderHalf(): number {
    return this.#rows.splice(0, Math.ceil(this.#rows.length / 2)).length;
  }

  #getPosition({ name, slope }: SummedMetric): number {
    return getOrInsert(this.#positions, name, () => this.metrics.push({ name, slope }) - 1);
  }
}
