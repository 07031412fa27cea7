/**
 * Read-only view of the current state: metrics are columns, hosts are rows. Views are live, and only valid until the next frame
 * is accepted, because arrays are replaced when a cluster grows.
 */
import type { ClusterIndex } from "./cluster-index.js";

interface ColumnBase {
  readonly column: number;
  readonly name: string;
  /**
   * The row of each cell; undefined if cells are indexed by row. It is only set for labelled numeric metrics that few
   * hosts send, so that a single container's network device does not take up a cell on every host. See findSlot.
   */
  readonly rows?: readonly number[] | undefined;
  /** When each value was measured, in epoch ms; 0 if never. */
  readonly timesMs: Float64Array;
  /** For each cell, the number of the frame that last changed it; 0 if it has never changed. */
  readonly changedFrames: Float64Array;
  /** Number of the frame that last changed any cell or created the column. */
  readonly newestFrame: number;
}

export interface NumberColumn extends ColumnBase {
  readonly kind: "number";
  /** NaN means no value. */
  readonly values: Float64Array;
  /** Number of decimal places as received (see number-text.ts); DECIMALS_CLEARED if the value was removed. */
  readonly decimals: Uint8Array;
}

export interface TextColumn extends ColumnBase {
  readonly kind: "text";
  /** undefined means no value. */
  readonly texts: readonly (string | undefined)[];
}

export type Column = NumberColumn | TextColumn;

/**
 * Stored in `decimals` when Grate sets a value to NaN because it expired or its host was removed. Any other NaN was
 * reported by the sender (as "nan" or as non-numeric text) and must be passed on unchanged.
 */
export const DECIMALS_CLEARED = 254;

/**
 * Returns the index of the host's cell in the column's arrays, or -1 if there is no such cell. Typed arrays return
 * undefined and ignore writes at index -1.
 */
export function findSlot({ rows }: Pick<Column, "rows">, row: number): number {
  return rows === undefined ? row : rows.indexOf(row);
}

/** Applies findSlot to each row. Use it before looping over many rows. */
export function findSlots<Rows extends readonly number[] | Int32Array>(
  { rows }: Pick<Column, "rows">,
  wanted: Rows,
): Rows {
  return rows === undefined ? wanted : (wanted.map((row: number) => rows.indexOf(row)) as Rows);
}

/** Lists the rows that can have a value, in ascending order. */
export function listColumnRows({ rows }: Pick<Column, "rows">, rowCount: number): Iterable<number> {
  return rows === undefined ? new Array(rowCount).keys() : rows.toSorted((a, b) => a - b);
}

/** Whether the host has a value in this column; NaN does not count. */
export function hasValue(column: Column, row: number): boolean {
  const slot = findSlot(column, row);
  return column.kind === "text" ? column.texts[slot] !== undefined : !Number.isNaN(column.values[slot] ?? Number.NaN);
}

/** Whether the host has a sample of this metric, even if the sender reported "nan". */
export function hasSample(column: Column, row: number): boolean {
  const slot = findSlot(column, row);
  if (!((column.timesMs[slot] ?? 0) > 0)) return false;
  if (column.kind === "text") return column.texts[slot] !== undefined;
  return !(Number.isNaN(column.values[slot]) && column.decimals[slot] === DECIMALS_CLEARED);
}

/** Whether the host is part of the current state. Removed hosts keep their row for a while. */
export function isServed(view: ClusterView, row: number): boolean {
  return (view.reportedMs[row] as number) > 0 && view.index.host(row) !== undefined;
}

export interface ClusterView {
  readonly index: ClusterIndex;
  /** Exclusive upper bound of the row numbers. index.host(row) is undefined for free rows. */
  readonly rowCount: number;
  /**
   * When the host in each row was last seen, epoch ms; 0 if it is not part of the current state (never seen, or
   * removed).
   */
  readonly reportedMs: Float64Array;
  /** Time of the newest frame, epoch ms; 0 if there is none yet. */
  readonly frameTimeMs: number;
  /** Number of the newest frame that contained data for this cluster. */
  readonly frameNumber: number;
  /** Lists the columns in the order in which their metrics were first seen. */
  columns(): Iterable<Column>;
  /** Returns the column with the given number, as returned by index.findColumn. */
  column(column: number): Column | undefined;
}
