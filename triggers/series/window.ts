import { getOrInsert } from "../../core/base/maps.js";
import type { Selection, SeriesData } from "../../core/promql/data.js";
import { RANGE_FUNCTIONS } from "../../core/promql/functions/over-time.js";
import type { Labels } from "../../core/promql/labels.js";
import { NO_ROWS, type Rows } from "../../core/promql/rows.js";
import type { Samples, Vector } from "../../core/promql/vector.js";
import type { MetricValues } from "./metric-values.js";

/** Number of columns in a window. For example, a six-hour window has one value every three minutes. */
const COLUMNS = 120;

/** Minimum time between columns, which equals the cluster polling interval. */
const STEP_MS_MIN = 15_000;

/** Tolerance for frames that arrive slightly early. */
const EARLY_TOLERANCE_MS = 1_000;

export type Mode = "fresh" | "held";

interface Totals {
  readonly sums: Float64Array;
  readonly counts: Uint32Array;
}

/** The result of a range function for each row. */
export type OverTimeResult = Pick<Vector, "values" | "present">;

/**
 * Holds the last few minutes or hours of one metric for conditions over a time range. A window has at most COLUMNS
 * columns and each column is added only once, so evaluations do not need to read stored history.
 */
export class MetricWindow {
  readonly metric: string;
  readonly depthMs: number;
  readonly stepMs: number;
  /** The columns, oldest first. */
  #columns: Column[] = [];
  #rows: Rows | undefined;
  /** Sums and counts over the range, updated whenever a column enters or leaves it. */
  #totals: Readonly<Record<Mode, Totals>> = createTotals(0);
  /**
   * Index of the first column in the range. The preceding column is retained because its value may still be valid at
   * the start of the range.
   */
  #first = 0;
  /**
   * Number of columns added since the totals were last recomputed. Repeated addition and subtraction accumulates
   * rounding errors.
   */
  #addedSinceRecompute = 0;
  readonly #copies: ColumnCopies;
  /** Results cached since the last column was added. */
  readonly #results = new Map<string, OverTimeResult>();
  readonly #bounds = new Map<string, Bounds>();

  /**
   * Creates an empty window.
   * @param copies the column pool that all windows of the metric share
   */
  constructor(metric: string, depthMs: number, copies = new ColumnCopies()) {
    this.metric = metric;
    this.#copies = copies;
    this.depthMs = depthMs;
    this.stepMs = Math.max(STEP_MS_MIN, depthMs / COLUMNS);
  }

  get columns(): readonly Column[] {
    return this.#columns;
  }

  get rows(): Rows | undefined {
    return this.#rows;
  }

  /** Adds the latest values as a new column if one is due. */
  add(timeMs: number, newest: MetricValues): void {
    if (this.#rows !== newest.rows) this.#remapRows(newest.rows);
    const newestMs = this.#columns.at(-1)?.timeMs ?? Number.NEGATIVE_INFINITY;
    // If the clock was set back, discard the columns that are now in the future.
    if (newestMs > timeMs + EARLY_TOLERANCE_MS) {
      this.#columns = this.#columns.filter((column) => column.timeMs <= timeMs);
      this.#recomputeTotals(timeMs);
    }
    if (newestMs <= timeMs + EARLY_TOLERANCE_MS && timeMs - newestMs < this.stepMs - EARLY_TOLERANCE_MS) return;
    const column = this.#copies.copy(newest, timeMs);
    this.#columns.push(column);
    this.#results.clear();
    this.#bounds.clear();
    if (++this.#addedSinceRecompute > COLUMNS) this.#recomputeTotals(timeMs);
    else {
      addColumn(this.#totals, column, 1);
      this.#subtractExpired(timeMs);
    }
    this.#trim(timeMs);
  }

  /** Returns the time range to backfill before the oldest column, or undefined if no columns are missing. */
  getMissingTimes(nowMs: number): (Pick<Selection, "fromMs" | "toMs"> & { readonly stepMs: number }) | undefined {
    const { stepMs } = this;
    const oldestMs = this.#columns[0]?.timeMs ?? nowMs;
    const count = Math.ceil((oldestMs - nowMs + this.depthMs) / stepMs) - 1;
    return count < 1 ? undefined : { fromMs: oldestMs - count * stepMs, toMs: oldestMs - stepMs, stepMs };
  }

  /**
   * Prepends the missing columns from history.
   * @param series values from before startup, covering at least getMissingTimes(nowMs)
   */
  fill(series: readonly SeriesData[], rows: Rows, nowMs: number): void {
    if (this.#rows !== rows) this.#remapRows(rows);
    const times = this.getMissingTimes(nowMs);
    if (times === undefined) return;
    const rowByKey = new Map(rows.labels.map(({ key }, row) => [key, row]));
    const { fromMs, toMs, stepMs } = times;
    const { count } = rows;
    const filled = Array.from({ length: Math.round((toMs - fromMs) / stepMs) + 1 }, (_, i): Column => {
      const cells = { values: new Float64Array(count), fresh: new Uint8Array(count), held: new Uint8Array(count) };
      return { timeMs: fromMs + i * stepMs, ...cells, refCount: 1 };
    });
    for (const { labels, timesMs, values, holdMs } of series) {
      const row = rowByKey.get(labels.key);
      if (row === undefined) continue;
      let next = 0;
      for (const column of filled) {
        while (next < timesMs.length && (timesMs[next] as number) <= column.timeMs) next++;
        if (next === 0) continue;
        column.values[row] = values[next - 1] as number;
        column.held[row] = 1;
        column.fresh[row] = column.timeMs - (timesMs[next - 1] as number) < holdMs ? 1 : 0;
      }
    }
    this.#columns.unshift(...filled);
    this.#recomputeTotals(this.#columns.at(-1)?.timeMs ?? nowMs);
  }

  /** Applies a range function to all series. The result is valid until the next column is added. */
  computeOverTime(name: string, parameter: number, mode: Mode): OverTimeResult {
    return getOrInsert(
      this.#results,
      `${name} ${parameter} ${mode}`,
      () => this.#computeFromTotals(name, mode) ?? this.#computeFromColumns(name, parameter, mode),
    );
  }

  /** Returns the bounds of the results of a range function that takes no parameter. */
  bounds(name: string, mode: Mode): Bounds {
    return getOrInsert(this.#bounds, `${name} ${mode}`, () => {
      if (name === "avg_over_time") return computeAverageBounds(this.#totals[mode]);
      const { values, present } = this.computeOverTime(name, 0, mode);
      return computeBounds(values, present);
    });
  }

  #computeFromTotals(name: string, mode: Mode): OverTimeResult | undefined {
    const isAverage = name === "avg_over_time";
    if (!isAverage && name !== "sum_over_time" && name !== "count_over_time") return undefined;
    const { sums, counts } = this.#totals[mode];
    const values = new Float64Array(sums.length);
    const present = new Uint8Array(sums.length);
    const numbers = name === "count_over_time" ? counts : sums;
    for (let row = 0; row < values.length; row++) {
      const count = counts[row] as number;
      if (count === 0) continue;
      present[row] = 1;
      values[row] = isAverage ? (numbers[row] as number) / count : (numbers[row] as number);
    }
    return { values, present };
  }

  /** Computes the results row by row, with the same functions that queries use. */
  #computeFromColumns(name: string, parameter: number, mode: Mode): OverTimeResult {
    const calculate = RANGE_FUNCTIONS[name];
    if (calculate === undefined) throw new Error(`BUG: ${name} is not a range function`);
    const columns = this.#columns.slice(this.#first);
    const count = this.#rows?.count ?? 0;
    const result = { values: new Float64Array(count), present: new Uint8Array(count) };
    const endMs = columns.at(-1)?.timeMs ?? 0;
    const samples = { timesMs: new Float64Array(columns.length), values: new Float64Array(columns.length) };
    const range = { ...samples, from: 0, to: 0, startMs: endMs - this.depthMs, endMs, nowMs: endMs };
    for (let row = 0; row < count; row++) {
      range.to = 0;
      for (const column of columns) {
        if (column[mode][row] !== 1) continue;
        samples.timesMs[range.to] = column.timeMs;
        samples.values[range.to++] = column.values[row] as number;
      }
      const value = range.to === 0 ? undefined : calculate(range, parameter);
      if (value === undefined) continue;
      result.values[row] = value;
      result.present[row] = 1;
    }
    return result;
  }

  /** Subtracts columns that have left the range. */
  #subtractExpired(nowMs: number): void {
    for (;;) {
      const column = this.#columns[this.#first];
      if (column === undefined || column.timeMs > nowMs - this.depthMs) return;
      addColumn(this.#totals, column, -1);
      this.#first++;
    }
  }

  #recomputeTotals(nowMs: number): void {
    this.#totals = createTotals(this.#rows?.count ?? 0);
    this.#results.clear();
    this.#bounds.clear();
    this.#addedSinceRecompute = 0;
    this.#first = this.#columns.findIndex(({ timeMs }) => timeMs > nowMs - this.depthMs);
    if (this.#first < 0) this.#first = this.#columns.length;
    for (const column of this.#columns.slice(this.#first)) addColumn(this.#totals, column, 1);
  }

  /** Returns the samples of these rows, or of all rows if `rows` is undefined. */
  samples(name: string, rows: readonly number[] | undefined, mode: Mode): Samples[] {
    const all = this.#rows?.labels ?? [];
    const selectedRows = rows ?? all.map((_, row) => row);
    const { length } = this.#columns;
    const buffers = selectedRows.map(() => ({
      timesMs: new Float64Array(length),
      values: new Float64Array(length),
      count: 0,
    }));
    // Copy column by column, because each column is a separate array.
    for (const { timeMs, values, [mode]: present } of this.#columns) {
      selectedRows.forEach((row, i) => {
        const samples = buffers[i] as (typeof buffers)[number];
        if (present[row] !== 1) return;
        samples.timesMs[samples.count] = timeMs;
        samples.values[samples.count++] = values[row] as number;
      });
    }
    return buffers.map(({ timesMs, values, count }, i) => ({
      name,
      labels: all[selectedRows[i] as number] as Labels,
      timesMs: timesMs.subarray(0, count),
      values: values.subarray(0, count),
    }));
  }

  #trim(nowMs: number): void {
    // Keep one more column than needed, for a value that is still valid at the start of the range.
    while (this.#columns.length > 1 && (this.#columns[1] as Column).timeMs <= nowMs - this.depthMs) {
      this.#copies.release(this.#columns.shift() as Column);
      this.#first--;
    }
  }

  /** Remaps the rows after hosts have been added or removed. Unaffected hosts keep their values. */
  #remapRows(rows: Rows): void {
    const oldRows = rows.findIndicesIn(this.#rows ?? NO_ROWS);
    this.#rows = rows;
    this.#columns = this.#columns.map((column) => this.#copies.move(column, oldRows));
    this.#recomputeTotals(this.#columns.at(-1)?.timeMs ?? 0);
  }
}

/** Computes the bounds of the averages without storing them, because most conditions need only the bounds. */
function computeAverageBounds({ sums, counts }: Totals): Bounds {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let row = 0; row < sums.length; row++) {
    const count = counts[row] as number;
    if (count === 0) continue;
    const average = (sums[row] as number) / count;
    if (average < min) min = average;
    if (average > max) max = average;
  }
  return { min, max };
}

function createTotals(count: number): Readonly<Record<Mode, Totals>> {
  const create = () => ({ sums: new Float64Array(count), counts: new Uint32Array(count) });
  return { fresh: create(), held: create() };
}

/**
 * Adds a column to the totals. This is a hot path: it runs on every frame for every series in every window.
 * @param sign -1 to subtract the column
 */
function addColumn({ fresh, held }: Readonly<Record<Mode, Totals>>, column: Column, sign: 1 | -1): void {
  const { values } = column;
  for (let row = 0; row < values.length; row++) {
    if (column.held[row] !== 1) continue;
    const value = sign * (values[row] as number);
    held.counts[row] = (held.counts[row] as number) + sign;
    held.sums[row] = (held.sums[row] as number) + value;
    if (column.fresh[row] !== 1) continue;
    fresh.counts[row] = (fresh.counts[row] as number) + sign;
    fresh.sums[row] = (fresh.sums[row] as number) + value;
  }
}

/** The minimum and maximum of a set of values. */
export interface Bounds {
  readonly min: number;
  readonly max: number;
}

/**
 * Computes the minimum and maximum of the values that are present. If no values are present, returns an empty interval.
 */
export function computeBounds(values: Float64Array, held: Uint8Array): Bounds {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let row = 0; row < values.length; row++) {
    if (held[row] !== 1) continue;
    const value = values[row] as number;
    if (value < min) min = value;
    if (value > max) max = value;
  }
  return { min, max };
}

interface Column {
  readonly timeMs: number;
  readonly values: Float64Array;
  readonly fresh: Uint8Array;
  readonly held: Uint8Array;
  /** Number of windows that use this column. */
  refCount: number;
}

/**
 * A pool of copies of a metric's latest values, shared by all of the metric's windows. Windows that add a column in the
 * same evaluation share one copy. Unused arrays are recycled, because allocating new ones on every frame would cause GC
 * pressure.
 */
export class ColumnCopies {
  #source: MetricValues | undefined;
  #newest: Column | undefined;
  #spare: Column | undefined;
  /** Maps each original column to its remapped copy and the row mapping that was used. */
  readonly #moved = new WeakMap<Column, { readonly oldRows: Int32Array; readonly column: Column }>();

  copy(source: MetricValues, timeMs: number): Column {
    if (this.#source !== source || this.#newest === undefined) {
      this.#newest = this.#createColumn(source, timeMs);
      this.#source = source;
    }
    this.#newest.refCount++;
    return this.#newest;
  }

  /** Releases a column that a window no longer uses. */
  release(column: Column): void {
    column.refCount--;
    if (column.refCount > 0) return;
    this.#spare = column;
    if (column === this.#newest) this.#newest = undefined;
  }

  /**
   * Moves the column's values to their new rows. The result is shared by all windows that use the column. Uses a plain
   * loop for speed, because this runs for every column on every frame if a sender keeps reporting new hosts.
   * @param oldRows the old row for each new row; -1 for new hosts
   */
  move(column: Column, oldRows: Int32Array): Column {
    const cached = this.#moved.get(column);
    // A moved column without references has been dropped by all windows, and its arrays are being reused.
    if (cached?.oldRows === oldRows && cached.column.refCount > 0) {
      cached.column.refCount++;
      return cached.column;
    }
    const { length } = oldRows;
    const cells = { values: new Float64Array(length), fresh: new Uint8Array(length), held: new Uint8Array(length) };
    for (let row = 0; row < length; row++) {
      const oldRow = oldRows[row] as number;
      if (oldRow < 0 || column.held[oldRow] !== 1) continue;
      cells.values[row] = column.values[oldRow] as number;
      cells.fresh[row] = column.fresh[oldRow] as number;
      cells.held[row] = 1;
    }
    const moved = { timeMs: column.timeMs, ...cells, refCount: 1 };
    this.#moved.set(column, { oldRows, column: moved });
    return moved;
  }

  #createColumn({ values, fresh, held }: MetricValues, timeMs: number): Column {
    const spare = this.#spare;
    this.#spare = undefined;
    if (spare?.values.length !== values.length) {
      return { timeMs, values: values.slice(), fresh: fresh.slice(), held: held.slice(), refCount: 0 };
    }
    spare.values.set(values);
    spare.fresh.set(fresh);
    spare.held.set(held);
    return { ...spare, timeMs, refCount: 0 };
  }
}
