/**
 * Aggregates many series over the same steps for queries about all hosts or all metrics, using arrays instead of
 * objects.
 */
import { resizeArray } from "../util/resize-array.js";
import type { Buckets, Series } from "./series.js";

/**
 * Buckets for many series with the same steps. The cell for series i and step s is at index i * steps + s. The table
 * stores sums and counts, so that two tables with the same steps can be merged losslessly.
 */
export interface BucketTable {
  /** Start of the first step, which is a multiple of stepMs. */
  readonly startMs: number;
  readonly stepMs: number;
  readonly steps: number;
  /** Number of samples in each cell. */
  readonly counts: Uint32Array;
  readonly sums: Float64Array;
  /**
   * Minimum and maximum of each cell; NaN if the cell has no samples. Both arrays may be empty if only means were
   * requested.
   */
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

  /**
   * Creates an empty grid, rounding the range outwards to whole steps.
   * @param isMeanOnly omits minima and maxima, which saves more than half of the memory
   */
  constructor(fromMs: number, toMs: number, stepMs: number, isMeanOnly = false) {
    this.#isMeanOnly = isMeanOnly;
    this.stepMs = stepMs;
    this.startMs = Math.floor(fromMs / stepMs) * stepMs;
    this.steps = Math.max(0, Math.ceil((toMs - this.startMs) / stepMs));
  }

  /**
   * Adds a row and returns its index.
   * @param expectedCells expected total number of cells, used for preallocation because growing the arrays takes as
   *   long as filling them
   */
  addRow(expectedCells = 0): number {
    const row = this.rows++;
    const cells = this.rows * this.steps;
    if (cells > this.#counts.length) this.#grow(Math.max(cells, expectedCells, this.#counts.length * 2));
    return row;
  }

  /**
   * Adds a sample, skipping NaN and times outside the range. Performance-critical: called for each sample of each host.
   */
  add(row: number, timeMs: number, value: number): void {
    if (Number.isNaN(value)) return;
    this.addSummary(row, Math.floor((timeMs - this.startMs) / this.stepMs), 1, value, value, value);
  }

  /**
   * Adds `count` samples to one step, with the same result as calling add() for each sample. `count` must be at least
   * 1, and no sample may be NaN.
   */
  addSummary(row: number, step: number, count: number, sum: number, min: number, max: number): void {
    if (step < 0 || step >= this.steps) return;
    const i = row * this.steps + step;
    this.#counts[i] = (this.#counts[i] as number) + count;
    this.#sums[i] = (this.#sums[i] as number) + sum;
    if (this.#isMeanOnly) return;
    // The comparisons are negated so that the NaN in an empty cell is replaced.
    if (!((this.#min[i] as number) <= min)) this.#min[i] = min;
    if (!((this.#max[i] as number) >= max)) this.#max[i] = max;
  }

  /** Adds a series from another table with the same step, ignoring the part outside the range. */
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
    this.#counts = resizeArray(this.#counts, cells);
    this.#sums = resizeArray(this.#sums, cells);
    if (this.#isMeanOnly) return;
    this.#min = resizeArray(this.#min, cells, Number.NaN);
    this.#max = resizeArray(this.#max, cells, Number.NaN);
  }
}

export interface GridShape {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
  /** Whether minima and maxima can be omitted. */
  readonly isMeanOnly?: boolean | undefined;
  /** Expected number of series, for which memory is preallocated. */
  readonly seriesExpected?: number | undefined;
}

/** A grid whose rows have names. The first sample of a series creates its row. */
export class NamedGrid {
  readonly grid: BucketGrid;
  readonly #rows = new Map<string, number>();
  readonly #cellsMax: number;
  readonly #expectedCells: number;
  /** The last lookup is cached, because samples of a series usually arrive consecutively. */
  #lastName: string | undefined;
  #lastRow: number | undefined;

  /**
   * Creates an empty grid.
   * @param cellsMax additional series are omitted once the table has more cells than this
   */
  constructor({ fromMs, toMs, stepMs, isMeanOnly, seriesExpected = 0 }: GridShape, cellsMax: number) {
    this.grid = new BucketGrid(fromMs, toMs, stepMs, isMeanOnly);
    this.#cellsMax = cellsMax;
    this.#expectedCells = Math.min(cellsMax, seriesExpected * this.grid.steps);
  }

  /** Whether the cell limit has been exceeded, in which case some series may have been omitted. */
  get isTooLarge(): boolean {
    return this.grid.rows * this.grid.steps > this.#cellsMax;
  }

  /** Returns the row of a series, adding it if needed; undefined if there is no room for it. */
  getOrAddRow(name: string): number | undefined {
    if (name === this.#lastName) return this.#lastRow;
    let row = this.#rows.get(name);
    if (row === undefined && !this.isTooLarge) {
      row = this.grid.addRow(this.#expectedCells);
      this.#rows.set(name, row);
    }
    [this.#lastName, this.#lastRow] = [name, row];
    return row;
  }

  /** Adds a sample. Performance-critical: called a million times for one day of a thousand hosts. */
  add(name: string, timeMs: number, value: number): void {
    const row = this.getOrAddRow(name);
    if (row !== undefined) this.grid.add(row, timeMs, value);
  }

  /** Adds all samples of a numeric series; text series are skipped. */
  addSeries(name: string, series: Series): void {
    if (series.kind !== "number") return;
    const { timesMs, values } = series;
    for (let i = 0; i < timesMs.length; i++) this.add(name, timesMs[i] as number, values[i] as number);
  }

  addTableRow(name: string, table: BucketTable, tableRow: number): void {
    const row = this.getOrAddRow(name);
    if (row !== undefined) this.grid.addTableRow(row, table, tableRow);
  }

  /** Returns the table and the names of its rows, in order. */
  finish(): { readonly names: readonly string[]; readonly table: BucketTable } {
    return { names: [...this.#rows.keys()], table: this.grid.table() };
  }
}

/** Returns the buckets of one series; min and max are views of the table. */
export function getRowBuckets(table: BucketTable, row: number): Buckets {
  const { startMs, stepMs, steps } = table;
  const [begin, end] = [row * steps, (row + 1) * steps];
  const avg = new Float64Array(end - begin);
  // 0/0 is NaN: a bucket without samples has no mean.
  for (let i = begin; i < end; i++) avg[i - begin] = (table.sums[i] as number) / (table.counts[i] as number);
  return { startMs, stepMs, min: table.min.subarray(begin, end), avg, max: table.max.subarray(begin, end) };
}
