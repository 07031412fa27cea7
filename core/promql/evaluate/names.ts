/** Removes metric names from results, converts them to labels and back, and merges series that then have the same labels. */
import { getOrInsert } from "../../base/maps.js";
import { QueryError } from "../error.js";
import { METRIC_NAME } from "../labels.js";
import { Rows } from "../rows.js";
import { commonName, nameOf, type Vector } from "../vector.js";
import { CELLS_AT_ONCE } from "./budget.js";

/** Number of rows processed between two yields. */
const ROWS_AT_ONCE = 1_000;

/**
 * Removes the name from results that are no longer the metric's own values.
 * @throws QueryError if series with values at the same time differ only in their name
 */
export function* withoutName(vector: Vector, steps: number): Generator<void, Vector> {
  if (typeof vector.name === "string") return vector.name === "" ? vector : { ...vector, name: "" };
  const { groups, groupOf } = vector.rows.distinct();
  if (groups === vector.rows) return { ...vector, name: "" };
  return yield* joined({ ...vector, name: "" }, groups, groupOf, steps, () => {
    return "series that differ only in the metric's name become the same here";
  });
}

/** Merges series with the same name and labels. @throws QueryError with this message if two have a value at the same time */
export function* merged(vector: Vector, steps: number, message: () => string): Generator<void, Vector> {
  const { rows } = vector;
  const groupOf = new Int32Array(rows.count);
  const first: number[] = [];
  const known = new Map<string, number>();
  for (const [row, { key }] of rows.labels.entries()) {
    const identity = `${nameOf(vector, row)}\0${key}`;
    groupOf[row] = getOrInsert(known, identity, () => first.push(row) - 1);
    if (row % ROWS_AT_ONCE === ROWS_AT_ONCE - 1) yield;
  }
  if (first.length === rows.count) return vector;
  const groups = new Rows(first.map((row) => rows.labels[row] as Rows["labels"][number]));
  const names = commonName(first.map((row) => nameOf(vector, row)));
  return yield* joined({ ...vector, name: names }, groups, groupOf, steps, message);
}

/** Needs no new budget: the result has at most as many cells as the vector, which have been counted. */
function* joined(
  vector: Vector,
  groups: Rows,
  groupOf: Int32Array,
  steps: number,
  message: () => string,
): Generator<void, Vector> {
  const values = new Float64Array(groups.count * steps);
  const present = new Uint8Array(groups.count * steps);
  for (let row = 0; row < vector.rows.count; row++) {
    const target = (groupOf[row] as number) * steps;
    for (let step = 0; step < steps; step++) {
      const i = row * steps + step;
      if (vector.present[i] !== 1) continue;
      if (present[target + step] === 1) throw new QueryError("evaluation", message());
      present[target + step] = 1;
      values[target + step] = vector.values[i] as number;
    }
    if (((row + 1) * steps) % CELLS_AT_ONCE < steps) yield;
  }
  return { ...vector, rows: groups, values, present };
}

/** For groupings that list `__name__`, which then is a label like any other. */
export function nameAsLabel(vector: Vector): Rows {
  return new Rows(vector.rows.labels.map((labels, row) => labels.with(METRIC_NAME, nameOf(vector, row))));
}

/** Turns a label `__name__` into the metric's name. */
export function labelAsName(vector: Vector): Vector {
  const labels = vector.rows.labels;
  if (labels.every((row) => row.get(METRIC_NAME) === "")) return vector;
  return {
    ...vector,
    rows: new Rows(labels.map((row) => row.with(METRIC_NAME, ""))),
    name: commonName(labels.map((row) => row.get(METRIC_NAME))),
  };
}
