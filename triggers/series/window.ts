/**
 * The last minutes or hours of one metric, for conditions that look back. A window has at most COLUMNS columns, and each is
 * added only once, so that evaluations need not read history.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { Selection, SeriesData } from "../../core/promql/data.js";
import { OVER_TIME } from "../../core/promql/functions/over-time.js";
import type { Labels } from "../../core/promql/labels.js";
import { NO_ROWS, type Rows } from "../../core/promql/rows.js";
import type { Samples, Vector } from "../../core/promql/vector.js";
import type { MetricValues } from "./metric-values.js";

/** Columns of a window; a six-hour window has a value every three minutes. */
const COLUMNS = 120;

/** The interval at which clusters are polled. */
const STEP_MS_MIN = 15_000;

/** Frames may arrive slightly early. */
const EARLY_MS = 1_000;

export type Mode = "fresh" | "held";

interface Totals {
  readonly sums: Float64Array;
  readonly counts: Uint32Array;
}

/** By row. */
export type OverTimeResult = Pick<Vector, "values" | "present">;

export class MetricWindow {
  readonly metric: string;
  readonly depthMs: number;
  readonly stepMs: number;
  /** Oldest first. */
  #columns: Column[] = [];
  #rows: Rows | undefined;
  /** Sums and counts of the range, updated whenever a column enters or leaves it. */
  #totals: Readonly<Record<Mode, Totals>> = noTotals(0);
  /** Index of the first column in the range; the value before it may still be valid at the start. */
  #first = 0;
  /** Columns since the totals were recalculated: adding and subtracting accumulates rounding errors. */
  #sinceSummed = 0;
  readonly #copies: ColumnCopies;
  /** Results since the last column was added. */
  readonly #results = new Map<string, OverTimeResult>();
  readonly #bounds = new Map<string, Bounds>();

  /** @param copies shared by the windows of the metric */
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

  /** Adds the latest values if it is time for another column. */
  add(timeMs: number, newest: MetricValues): void {
    if (this.#rows !== newest.rows) this.#move(newest.rows);
    const newestMs = this.#columns.at(-1)?.timeMs ?? Number.NEGATIVE_INFINITY;
    // If the clock was set back, columns from the future are useless.
    if (newestMs > timeMs + EARLY_MS) {
      this.#columns = this.#columns.filter((column) => column.timeMs <= timeMs);
      this.#sumUp(timeMs);
    }
    if (newestMs <= timeMs + EARLY_MS && timeMs - newestMs < this.stepMs - EARLY_MS) return;
    const column = this.#copies.copy(newest, timeMs);
    this.#columns.push(column);
    this.#results.clear();
    this.#bounds.clear();
    if (++this.#sinceSummed > COLUMNS) this.#sumUp(timeMs);
    else {
      addColumn(this.#totals, column, 1);
      this.#leave(timeMs);
    }
    this.#trim(timeMs);
  }

  /** @returns the times of missing columns before the first one; undefined if none are missing */
  timesBefore(nowMs: number): (Pick<Selection, "fromMs" | "toMs"> & { readonly stepMs: number }) | undefined {
    const { stepMs } = this;
    const oldestMs = this.#columns[0]?.timeMs ?? nowMs;
    const count = Math.ceil((oldestMs - nowMs + this.depthMs) / stepMs) - 1;
    return count < 1 ? undefined : { fromMs: oldestMs - count * stepMs, toMs: oldestMs - stepMs, stepMs };
  }

  /** @param series values from before the start, at least at timesBefore(nowMs) */
  fill(series: readonly SeriesData[], rows: Rows, nowMs: number): void {
    if (this.#rows !== rows) this.#move(rows);
    const times = this.timesBefore(nowMs);
    if (times === undefined) return;
    const rowByKey = new Map(rows.labels.map(({ key }, row) => [key, row]));
    const { fromMs, toMs, stepMs } = times;
    const { count } = rows;
    const filled = Array.from({ length: Math.round((toMs - fromMs) / stepMs) + 1 }, (_, i): Column => {
      const cells = { values: new Float64Array(count), fresh: new Uint8Array(count), held: new Uint8Array(count) };
      return { timeMs: fromMs + i * stepMs, ...cells, users: 1 };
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
    this.#sumUp(this.#columns.at(-1)?.timeMs ?? nowMs);
  }

  /** Results for all series, valid until the next column. */
  overTime(name: string, parameter: number, mode: Mode): OverTimeResult {
    return getOrInsert(
      this.#results,
      `${name} ${parameter} ${mode}`,
      () => this.#fromTotals(name, mode) ?? this.#fromColumns(name, parameter, mode),
    );
  }

  /** Bounds of the results of a function without a parameter. */
  bounds(name: string, mode: Mode): Bounds {
    return getOrInsert(this.#bounds, `${name} ${mode}`, () => {
      if (name === "avg_over_time") return averageBounds(this.#totals[mode]);
      const { values, present } = this.overTime(name, 0, mode);
      return boundsOf(values, present);
    });
  }

  #fromTotals(name: string, mode: Mode): OverTimeResult | undefined {
    const divides = name === "avg_over_time";
    if (!divides && name !== "sum_over_time" && name !== "count_over_time") return undefined;
    const { sums, counts } = this.#totals[mode];
    const values = new Float64Array(sums.length);
    const present = new Uint8Array(sums.length);
    const numbers = name === "count_over_time" ? counts : sums;
    for (let row = 0; row < values.length; row++) {
      const count = counts[row] as number;
      if (count === 0) continue;
      present[row] = 1;
      values[row] = divides ? (numbers[row] as number) / count : (numbers[row] as number);
    }
    return { values, present };
  }

  /** Row by row, with the same functions as in queries. */
  #fromColumns(name: string, parameter: number, mode: Mode): OverTimeResult {
    const calculate = OVER_TIME[name];
    if (calculate === undefined) throw new Error(`BUG: ${name} is no function of a range`);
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
  #leave(nowMs: number): void {
    for (;;) {
      const column = this.#columns[this.#first];
      if (column === undefined || column.timeMs > nowMs - this.depthMs) return;
      addColumn(this.#totals, column, -1);
      this.#first++;
    }
  }

  #sumUp(nowMs: number): void {
    this.#totals = noTotals(this.#rows?.count ?? 0);
    this.#results.clear();
    this.#bounds.clear();
    this.#sinceSummed = 0;
    this.#first = this.#columns.findIndex(({ timeMs }) => timeMs > nowMs - this.depthMs);
    if (this.#first < 0) this.#first = this.#columns.length;
    for (const column of this.#columns.slice(this.#first)) addColumn(this.#totals, column, 1);
  }

  /** The samples of these rows. */
  samples(name: string, rows: readonly number[] | undefined, mode: Mode): Samples[] {
    const all = this.#rows?.labels ?? [];
    const wanted = rows ?? all.map((_, row) => row);
    const { length } = this.#columns;
    const found = wanted.map(() => ({ timesMs: new Float64Array(length), values: new Float64Array(length), count: 0 }));
    // Column by column, because each is a separate array.
    for (const { timeMs, values, [mode]: present } of this.#columns) {
      wanted.forEach((row, i) => {
        const samples = found[i] as (typeof found)[number];
        if (present[row] !== 1) return;
        samples.timesMs[samples.count] = timeMs;
        samples.values[samples.count++] = values[row] as number;
      });
    }
    return found.map(({ timesMs, values, count }, i) => ({
      name,
      labels: all[wanted[i] as number] as Labels,
      timesMs: timesMs.subarray(0, count),
      values: values.subarray(0, count),
    }));
  }

  #trim(nowMs: number): void {
    // Keeps one more column than needed, for a value that is still valid at the start of the range.
    while (this.#columns.length > 1 && (this.#columns[1] as Column).timeMs <= nowMs - this.depthMs) {
      this.#copies.release(this.#columns.shift() as Column);
      this.#first--;
    }
  }

  /** For added or removed hosts: the others keep their values. */
  #move(rows: Rows): void {
    const places = rows.placesIn(this.#rows ?? NO_ROWS);
    this.#rows = rows;
    this.#columns = this.#columns.map((column) => this.#copies.move(column, places));
    this.#sumUp(this.#columns.at(-1)?.timeMs ?? 0);
  }
}

/** Most conditions need only these bounds, so the averages themselves are not calculated for them. */
function averageBounds({ sums, counts }: Totals): Bounds {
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

function noTotals(count: number): Readonly<Record<Mode, Totals>> {
  const made = () => ({ sums: new Float64Array(count), counts: new Uint32Array(count) });
  return { fresh: made(), held: made() };
}

/** @param sign -1 subtracts the column. This is a hot path: it runs for each series of each window with each frame */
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

/** Minimum and maximum of many values. */
export interface Bounds {
  readonly min: number;
  readonly max: number;
}

/** Bounds of the existing values. Without any, the bounds are empty and exclude everything. */
export function boundsOf(values: Float64Array, held: Uint8Array): Bounds {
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
  /** Number of windows that use it. */
  users: number;
}

/**
 * Copies of a metric's latest values for all windows of that metric. Windows that take them in the same evaluation share one
 * copy, and arrays that are no longer used are reused: new ones with each frame would keep the garbage collector busy.
 */
export class ColumnCopies {
  #source: MetricValues | undefined;
  #newest: Column | undefined;
  #spare: Column | undefined;
  /** By the original column: the moved one, and how its rows were rearranged. */
  readonly #moved = new WeakMap<Column, { readonly places: Int32Array; readonly column: Column }>();

  copy(source: MetricValues, timeMs: number): Column {
    if (this.#source !== source || this.#newest === undefined) {
      this.#newest = this.#make(source, timeMs);
      this.#source = source;
    }
    this.#newest.users++;
    return this.#newest;
  }

  /** Called when a window no longer uses the column. */
  release(column: Column): void {
    column.users--;
    if (column.users > 0) return;
    this.#spare = column;
    if (column === this.#newest) this.#newest = undefined;
  }

  /**
   * Moves the column's values to other rows, once for all windows that use it. If somebody keeps sending new hosts, this runs
   * for every column with each frame, so it is a plain loop.
   * @param places the old row for each new one; -1 for new hosts
   */
  move(column: Column, places: Int32Array): Column {
    const known = this.#moved.get(column);
    // If the moved column has no users, it has left its windows, and its arrays are being reused.
    if (known?.places === places && known.column.users > 0) {
      known.column.users++;
      return known.column;
    }
    const { length } = places;
    const cells = { values: new Float64Array(length), fresh: new Uint8Array(length), held: new Uint8Array(length) };
    for (let row = 0; row < length; row++) {
      const place = places[row] as number;
      if (place < 0 || column.held[place] !== 1) continue;
      cells.values[row] = column.values[place] as number;
      cells.fresh[row] = column.fresh[place] as number;
      cells.held[row] = 1;
    }
    const moved = { timeMs: column.timeMs, ...cells, users: 1 };
    this.#moved.set(column, { places, column: moved });
    return moved;
  }

  #make({ values, fresh, held }: MetricValues, timeMs: number): Column {
    const spare = this.#spare;
    this.#spare = undefined;
    if (spare?.values.length !== values.length) {
      return { timeMs, values: values.slice(), fresh: fresh.slice(), held: held.slice(), users: 0 };
    }
    spare.values.set(values);
    spare.fresh.set(fresh);
    spare.held.set(held);
    return { ...spare, timeMs, users: 0 };
  }
}
