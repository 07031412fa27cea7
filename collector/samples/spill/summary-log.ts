/**
 * Summaries of one cluster or grid that are not written yet: a row for each step, with a number for each metric. 40 rows of 40
 * metrics take 26 kB.
 */
import { getOrInsert } from "../../../core/base/maps.js";
import type { SummaryTable, SummedMetric } from "../../../core/model/history/archive.js";
import type { MetricSum } from "../../../core/model/hosts/summary.js";

interface SummaryRow {
  readonly timeMs: number;
  /** By position of the metric; shorter if metrics were added later. NaN: no host had it. */
  readonly sums: Float64Array;
  readonly hosts: Float64Array;
}

export class SummaryLog {
  readonly kind: SummaryTable["kind"];
  readonly name: string;
  readonly metrics: SummedMetric[] = [];
  readonly #places = new Map<string, number>();
  readonly #rows: SummaryRow[] = [];
  /** The newest written row: the summary of the whole grid still needs it for later steps. */
  #before: SummaryRow | undefined;

  constructor(kind: SummaryTable["kind"], name: string) {
    this.kind = kind;
    this.name = name;
  }

  /** Time of the newest row ever added, epoch ms. */
  get lastMs(): number {
    return (this.#rows.at(-1) ?? this.#before)?.timeMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Numbers held in rows that are not written. */
  get size(): number {
    return this.#rows.reduce((size, { sums }) => size + 2 * sums.length, 0);
  }

  /** Rows that are not written, and before them the newest written one. */
  get rows(): readonly SummaryRow[] {
    return this.#before === undefined ? this.#rows : [this.#before, ...this.#rows];
  }

  /** @param timeMs later than in all previous rows */
  add(timeMs: number, metrics: readonly MetricSum[]): void {
    const places = metrics.map(({ meta }) => this.#place(meta));
    const sums = new Float64Array(this.metrics.length).fill(Number.NaN);
    const hosts = new Float64Array(this.metrics.length);
    for (const [i, { sum, num }] of metrics.entries()) {
      sums[places[i] as number] = sum;
      hosts[places[i] as number] = num;
    }
    this.#rows.push({ timeMs, sums, hosts });
  }

  /** @returns undefined if there is nothing to write */
  table(): SummaryTable | undefined {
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

  /** Call this when rows up to this time have been written. */
  forget(throughMs: number): void {
    while (this.#rows.length > 0 && (this.#rows[0] as SummaryRow).timeMs <= throughMs)
      this.#before = this.#rows.shift();
  }

  /** Drops the older half of the rows. @returns how many */
  shorten(): number {
    return this.#rows.splice(0, Math.ceil(this.#rows.length / 2)).length;
  }

  #place({ name, slope }: SummedMetric): number {
    return getOrInsert(this.#places, name, () => this.metrics.push({ name, slope }) - 1);
  }
}
