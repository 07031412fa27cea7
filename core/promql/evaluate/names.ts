/**
 * Removes metric names from results, converts names to and from labels, and merges series that end up with identical
 * labels.
 */
import { getOrInsert } from "../../base/maps.js";
import { QueryError } from "../error.js";
import { METRIC_NAME } from "../labels.js";
import { Rows } from "../rows.js";
import { collapseNames, getRowName, type Vector } from "../vector.js";
import { CELLS_PER_YIELD } from "./budget.js";

/** Number of rows processed between yields. */
const ROWS_PER_YIELD = 1_000;

/**
 * Drops the metric name from derived values.
 * @throws QueryError if series with values at the same time differ only in their name
 */
export function* withoutName(vector: Vector, steps: number): Generator<void, Vector> {
  if (typeof vector.name === "string") return vector.name === "" ? vector : { ...vector, name: "" };
  const { groups, groupByRow } = vector.rows.distinct();
  if (groups === vector.rows) return { ...vector, name: "" };
  return yield* combineRows({ ...vector, name: "" }, groups, groupByRow, steps, () => {
    return "series that differ only in the metric name would have the same labels";
  });
}

/**
 * Merges series with the same name and labels.
 * @throws QueryError with the given message if two such series have a value at the same time
 */
export function* mergeDuplicates(vector: Vector, steps: number, message: () => string): Generator<void, Vector> {
  const { rows } = vector;
  const groupByRow = new Int32Array(rows.count);
  const first: number[] = [];
  const groupsByIdentity = new Map<string, number>();
  for (const [row, { key }] of rows.labels.entries()) {
    const identity = `${getRowName(vector, row)}\0${key}`;
    groupByRow[row] = getOrInsert(groupsByIdentity, identity, () => first.push(row) - 1);
    if (row % ROWS_PER_YIELD === ROWS_PER_YIELD - 1) yield;
  }
  if (first.length === rows.count) return vector;
  const groups = new Rows(first.map((row) => rows.labels[row] as Rows["labels"][number]));
  const names = collapseNames(first.map((row) => getRowName(vector, row)));
  return yield* combineRows({ ...vector, name: names }, groups, groupByRow, steps, message);
}

/**
 * Combines the rows of each group into a single row. This needs no additional budget, because the result has no more
 * cells than the input vector, which has already been charged.
 */
function* combineRows(
  vector: Vector,
  groups: Rows,
  groupByRow: Int32Array,
  steps: number,
  message: () => string,
): Generator<void, Vector> {
  const values = new Float64Array(groups.count * steps);
  const present = new Uint8Array(groups.count * steps);
  for (let row = 0; row < vector.rows.count; row++) {
    const target = (groupByRow[row] as number) * steps;
    for (let step = 0; step < steps; step++) {
      const i = row * steps + step;
      if (vector.present[i] !== 1) continue;
      if (present[target + step] === 1) throw new QueryError("evaluation", message());
      present[target + step] = 1;
      values[target + step] = vector.values[i] as number;
    }
    if (((row + 1) * steps) % CELLS_PER_YIELD < steps) yield;
  }
  return { ...vector, rows: groups, values, present };
}

/** Turns the metric name into an ordinary label, for groupings that list `__name__`. */
export function convertNameToLabel(vector: Vector): Rows {
  return new Rows(vector.rows.labels.map((labels, row) => labels.with(METRIC_NAME, getRowName(vector, row))));
}

/** Turns a `__name__` label back into the metric name. */
export function convertLabelToName(vector: Vector): Vector {
  const labels = vector.rows.labels;
  if (labels.every((row) => row.get(METRIC_NAME) === "")) return vector;
  return {
    ...vector,
    rows: new Rows(labels.map((row) => row.with(METRIC_NAME, ""))),
    name: collapseNames(labels.map((row) => row.get(METRIC_NAME))),
  };
}
