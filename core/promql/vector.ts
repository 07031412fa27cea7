/**
 * The result of an expression in columns: a row for each series, and a cell for each point in time. Instant queries and
 * triggers have one point in time, range queries several.
 */
import type { Labels } from "./labels.js";
import { NO_ROWS, type Rows } from "./rows.js";

export interface Vector {
  readonly kind: "vector";
  /** Distinct for each metric name. Vectors with the same object are matched without comparing labels. */
  readonly rows: Rows;
  /** The metric's name, either common to all rows or one per row; "" if there is none. */
  readonly name: string | readonly string[];
  /** Row by row: the cell of row r at step s is r * steps + s. */
  readonly values: Float64Array;
  /** 1 if the series has a value at that step, which may be NaN; otherwise 0. */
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

export function nameOf({ name }: Vector, row: number): string {
  return typeof name === "string" ? name : (name[row] ?? "");
}

/** @returns a single name if all are the same, which makes later steps faster */
export function commonName(names: readonly string[]): string | readonly string[] {
  const first = names[0] ?? "";
  return names.every((name) => name === first) ? first : names;
}

/**
 * Samples of one series, the input of functions of ranges.
 * Times strictly increase, epoch ms; a value may be NaN.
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
  /** Each has at least one sample. */
  readonly series: readonly Samples[];
}

export const NOTHING: Vector = {
  kind: "vector",
  rows: NO_ROWS,
  name: "",
  values: new Float64Array(0),
  present: new Uint8Array(0),
};
