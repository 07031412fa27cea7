/**
 * The result of an expression in columnar form, with one row per series and one cell per evaluation time. Instant
 * queries and triggers have a single evaluation time; range queries have several.
 */
import type { Labels } from "./labels.js";
import { NO_ROWS, type Rows } from "./rows.js";

export interface Vector {
  readonly kind: "vector";
  /**
   * The labels of each row. Rows with the same metric name always have distinct labels. Vectors that share this object
   * are matched without comparing labels.
   */
  readonly rows: Rows;
  /** The metric name, either common to all rows or one per row. "" means that there is none. */
  readonly name: string | readonly string[];
  /** The values in row-major order: the cell for row r at step s is at index r * steps + s. */
  readonly values: Float64Array;
  /** For each cell, 1 if it has a value (which may be NaN) and 0 otherwise. */
  readonly present: Uint8Array;
}

export interface Scalar {
  readonly kind: "scalar";
  /** One value for each step. */
  readonly values: Float64Array;
}

export interface Text {
  readonly kind: "string";
  readonly text: string;
}

export type Value = Vector | Scalar | Text;

/** Returns the metric name of a row, or "" if it has none. */
export function getRowName({ name }: Vector, row: number): string {
  return typeof name === "string" ? name : (name[row] ?? "");
}

/** Collapses the names to a single string if they are all the same, which makes later steps faster. */
export function collapseNames(names: readonly string[]): string | readonly string[] {
  const first = names[0] ?? "";
  return names.every((name) => name === first) ? first : names;
}

/**
 * The samples of one series, as passed to range functions. Times are in epoch ms and strictly increasing. Values may be
 * NaN.
 */
export interface Samples {
  readonly name: string;
  readonly labels: Labels;
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

/** The result of a query that consists only of a range, such as load_one[5m]. */
export interface Matrix {
  readonly kind: "matrix";
  /** The series, each of which has at least one sample. */
  readonly series: readonly Samples[];
}

export const EMPTY_VECTOR: Vector = {
  kind: "vector",
  rows: NO_ROWS,
  name: "",
  values: new Float64Array(0),
  present: new Uint8Array(0),
};
