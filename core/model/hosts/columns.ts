/**
 * Read-only view of the current state: metrics are columns, hosts are rows. Views are live, and only valid until the next frame
 * is accepted, because arrays are replaced when a cluster grows.
 */
import type { ClusterIndex } from "./cluster-index.js";

interface ColumnBase {
  readonly column: number;
  readonly name: string;
  /**
   * The row of each cell; undefined if cells are indexed by row. Only set for numbers with labels, until more than a few hosts
   * send them: a network device of a single container must not need a cell on every host. See slotOf.
   */
  readonly rows?: readonly number[] | undefined;
  /** When each value was taken, epoch ms; 0: never. */
  readonly timesMs: Float64Array;
  /** Number of the frame that last changed the cell; 0: none. */
  readonly changedFrames: Float64Array;
  /** Number of the frame that last changed any cell or created the column. */
  readonly newestFrame: number;
}

export interface NumberColumn extends ColumnBase {
  readonly kind: "number";
  /** NaN = no value. */
  readonly values: Float64Array;
  /** Number of decimals as received, see number-text; DECIMALS_CLEARED if the value was removed. */
  readonly decimals: Uint8Array;
}

export interface TextColumn extends ColumnBase {
  readonly kind: "text";
  /** undefined = no value. */
  readonly texts: readonly (string | undefined)[];
}

export type Column = NumberColumn | TextColumn;

/**
 * Replaces the number of decimals if Grate set a value to NaN because it expired or its host was removed. Otherwise, NaN is
 * what the sender reported ("nan", or text that is no number), and must be passed on as such.
 */
export const DECIMALS_CLEARED = 254;

/** @returns index of the host's cell in the column's arrays, or -1: typed arrays then return undefined, and ignore writes */
export function slotOf({ rows }: Pick<Column, "rows">, row: number): number {
  return rows === undefined ? row : rows.indexOf(row);
}

/** @returns slotOf for each row, to be used before loops over many rows */
export function slotsOf<Rows extends readonly number[] | Int32Array>(
  { rows }: Pick<Column, "rows">,
  wanted: Rows,
): Rows {
  return rows === undefined ? wanted : (wanted.map((row: number) => rows.indexOf(row)) as Rows);
}

/** @returns the rows that can have a value, ascending */
export function rowsOf({ rows }: Pick<Column, "rows">, rowCount: number): Iterable<number> {
  return rows === undefined ? new Array(rowCount).keys() : rows.toSorted((a, b) => a - b);
}

/** @returns whether the host has a value; NaN counts as none */
export function hasValue(column: Column, row: number): boolean {
  const slot = slotOf(column, row);
  return column.kind === "text" ? column.texts[slot] !== undefined : !Number.isNaN(column.values[slot] ?? Number.NaN);
}

/** @returns whether the host has a value of this metric, even if the sender reported "nan" */
export function hasSample(column: Column, row: number): boolean {
  const slot = slotOf(column, row);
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
  /** All rows are below this. index.host(row) is undefined for free ones. */
  readonly rowCount: number;
  /** By row, when the host was last seen, epoch ms; 0 if it is not part of the current state: never seen, or removed. */
  readonly reportedMs: Float64Array;
  /** Time of the newest frame, epoch ms; 0 if there is none yet. */
  readonly frameTimeMs: number;
  /** Number of the newest frame with data of this cluster. */
  readonly frameNumber: number;
  /** In the order in which metrics were first seen. */
  columns(): Iterable<Column>;
  /** @param column number from index.findColumn */
  column(column: number): Column | undefined;
}
