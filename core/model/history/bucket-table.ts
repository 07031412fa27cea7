/** Aggregates many series by the same steps, in arrays instead of objects, for queries about all hosts or all metrics. */
import { resized } from "../util/resized.js";
import type { Buckets, Series } from "./series.js";

/**
 * Buckets of many series with the same steps: the cell of series i and step s has the index i * steps + s. Contains sums and
 * counts, so that two tables with the same steps can be added without loss.
 */
export interface BucketTable {
  /** A multiple of stepMs. */
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
  /** Number of samples in each cell. */
  readonly counts: Uint32Array;
  readonly sums: Float64Array;
  /** NaN in a cell without samples. Both may be empty if only means were requested. */
  readonly min: Float64Array;
  readonly max: Float64Array;
}

/** Builds a BucketTable from samples in any order, for any number of series. */
export class BucketGrid {
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
  /** Number of series so far. */
  rows = 0;
  #counts = new Uint32Array(0);
  #sums = new Float64Array(0);
  #min = new Float64Array(0);
  #max = new Float64Array(0);
  readonly #isMeanOnly: boolean;

  /** Extends both ends to whole steps. @param isMeanOnly leaves out minima and maxima, and more than half of the memory */
  constructor(fromMs: number, toMs: number, stepMs: number, isMeanOnly = false) {
    this.#isMeanOnly = isMeanOnly;
    this.stepMs = stepMs;
    this.startMs = Math.floor(fromMs / stepMs) * stepMs;
    this.steps = Math.max(0, Math.ceil((toMs - this.startMs) / stepMs));
  }

  /** @param cellsExpected in all rows: growing takes as long as filling @returns the index of the new row */
  addRow(cellsExpected = 0): number {
    const row = this.rows++;
    const cells = this.rows * this.steps;
    if (cells > this.#counts.length) this.#grow(Math.max(cells, cellsExpected, this.#counts.length * 2));
    return row;
  }

  /** Performance-critical: called for each sample of each host. Skips NaN and times outside the range. */
  add(row: number, timeMs: number, value: number): void {
    if (Number.isNaN(value)) return;
    this.addSummary(row, Math.floor((timeMs - this.startMs) / this.stepMs), 1, value, value, value);
  }

  /** Adds `count` samples of one step, with the same result as calling add() for each. At least one; none may be NaN. */
  addSummary(row: number, step: number, count: number, sum: number, min: number, max: number): void {
    if (step < 0 || step >= this.steps) return;
    const i = row * this.steps + step;
    this.#counts[i] = (this.#counts[i] as number) + count;
    this.#sums[i] = (this.#sums[i] as number) + sum;
    if (this.#isMeanOnly) return;
    // Negated, so that a NaN in an empty cell is replaced.
    if (!((this.#min[i] as number) <= min)) this.#min[i] = min;
    if (!((this.#max[i] as number) >= max)) this.#max[i] = max;
  }

  /** Adds a series of another table with the same step, without the part outside the range. */
  addTableRow(row: number, table: BucketTable, tableRow: number): void {
    const { counts, sums, min, max } = table;
    const shift = Math.round((table.startMs - this.startMs) / this.stepMs) | 0;
    for (let step = Math.max(0, -shift); step < table.steps && step + shift < this.steps; step++) {
      const from = tableRow * table.steps + step;
      const count = counts[from] as number;
      if (count === 0) continue;
      const sum = sums[from] as number;
      if (this.#isMeanOnly) this.addSummary(row, step + shift, count, sum, 0, 0);
      else this.addSummary(row, step + shift, count, sum, min[from] as number, max[from] as number);
    }
  }

  /** Returns a view of the grid's own arrays, so the grid must not be used afterwards. */
  table(): BucketTable {
    const { startMs, stepMs, steps } = this;
    const cells = this.rows * steps;
    return {
      startMs,
      stepMs,
      steps,
      counts: this.#counts.subarray(0, cells),
      sums: this.#sums.subarray(0, cells),
      min: this.#min.subarray(0, cells),
      max: this.#max.subarray(0, cells),
    };
  }

  #grow(cells: number): void {
    this.#counts = resized(this.#counts, cells);
    this.#sums = resized(this.#sums, cells);
    if (this.#isMeanOnly) return;
    this.#min = resized(this.#min, cells, Number.NaN);
    this.#max = resized(this.#max, cells, Number.NaN);
  }
}

export interface GridShape {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
  /** Minima and maxima are not needed. */
  readonly isMeanOnly?: boolean | undefined;
  /** Memory for this many is allocated at once. */
  readonly seriesExpected?: number | undefined;
}

/** A grid whose rows have names. The first number of a series creates its row. */
export class NamedGrid {
  readonly grid: BucketGrid;
  readonly #rows = new Map<string, number>();
  readonly #cellsMax: number;
  readonly #cellsExpected: number;
  /** Cached, because samples of a series usually follow each other. */
  #lastName: string | undefined;
  #lastRow: number | undefined;

  /** @param cellsMax further series are omitted once the table has more cells */
  constructor({ fromMs, toMs, stepMs, isMeanOnly, seriesExpected = 0 }: GridShape, cellsMax: number) {
    this.grid = new BucketGrid(fromMs, toMs, stepMs, isMeanOnly);
    this.#cellsMax = cellsMax;
    this.#cellsExpected = Math.min(cellsMax, seriesExpected * this.grid.steps);
  }

  /** Whether series may be missing. */
  get isTooLarge(): boolean {
    return this.grid.rows * this.grid.steps > this.#cellsMax;
  }

  /** @returns undefined if there is no room for the series */
  rowOf(name: string): number | undefined {
    if (name === this.#lastName) return this.#lastRow;
    let row = this.#rows.get(name);
    if (row === undefined && !this.isTooLarge) {
      row = this.grid.addRow(this.#cellsExpected);
      this.#rows.set(name, row);
    }
    [this.#lastName, this.#lastRow] = [name, row];
    return row;
  }

  /** Performance-critical: called a million times for a day of a thousand hosts. */
  add(name: string, timeMs: number, value: number): void {
    const row = this.rowOf(name);
    if (row !== undefined) this.grid.add(row, timeMs, value);
  }

  /** Texts are skipped. */
  addSeries(name: string, series: Series): void {
    if (series.kind !== "number") return;
    const { timesMs, values } = series;
    for (let i = 0; i < timesMs.length; i++) this.add(name, timesMs[i] as number, values[i] as number);
  }

  addTableRow(name: string, table: BucketTable, tableRow: number): void {
    const row = this.rowOf(name);
    if (row !== undefined) this.grid.addTableRow(row, table, tableRow);
  }

  /** @returns names in the order of the table's rows */
  finish(): { readonly names: readonly string[]; readonly table: BucketTable } {
    return { names: [...this.#rows.keys()], table: this.grid.table() };
  }
}

/** @returns the buckets of one series; min and max are views of the table */
export function bucketsOfRow(table: BucketTable, row: number): Buckets {
  const { startMs, stepMs, steps } = table;
  const [begin, end] = [row * steps, (row + 1) * steps];
  const avg = new Float64Array(end - begin);
  // 0/0 is NaN: a bucket without samples has no mean.
  for (let i = begin; i < end; i++) avg[i - begin] = (table.sums[i] as number) / (table.counts[i] as number);
  return { startMs, stepMs, min: table.min.subarray(begin, end), avg, max: table.max.subarray(begin, end) };
}
