/** Aggregation operators, such as sum, avg and topk. */
import { getOrInsert } from "../../base/maps.js";
import type { Aggregation, AggregationOperator } from "../ast.js";
import { QueryError } from "../error.js";
import { findExtreme, mean, quantile, sum, variance } from "../functions/statistics.js";
import { METRIC_NAME } from "../labels.js";
import { type Grouping, Rows } from "../rows.js";
import type { Value, Vector } from "../vector.js";
import { CELLS_PER_YIELD, type CellBudget } from "./budget.js";
import { convertLabelToName, convertNameToLabel } from "./names.js";

/**
 * Groups the series of a vector and applies the aggregation to each group, at each step.
 * @throws QueryError
 */
export function* aggregate(
  node: Aggregation,
  vector: Vector,
  parameter: Value | undefined,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  const isByName = node.grouping === "by" && node.labels.includes(METRIC_NAME);
  const rows = isByName ? convertNameToLabel(vector) : vector.rows;
  const grouping = rows.group(node.grouping === "by" ? "only" : "without", node.labels);
  const result = yield* aggregateGroups(node, vector, grouping, parameter, steps, budget);
  return isByName || node.operator === "count_values" ? convertLabelToName(result) : result;
}

function* aggregateGroups(
  node: Aggregation,
  vector: Vector,
  grouping: Grouping,
  parameter: Value | undefined,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  if (node.operator === "count_values") {
    const label = parameter?.kind === "string" ? parameter.text : "";
    // If the `without` clause lists the new label, that label is dropped from the result.
    const isHidden = node.grouping === "without" && node.labels.includes(label);
    return yield* countValues(vector, grouping, isHidden ? undefined : label, steps, budget);
  }
  const parameters = parameter?.kind === "scalar" ? parameter.values : undefined;
  if (node.operator === "topk" || node.operator === "bottomk") {
    const counts = parameters as Float64Array;
    const invalid = counts.find((count) => !(Math.abs(count) < COUNT_MAX));
    if (invalid !== undefined) {
      const message = `${node.operator} requires a valid series count, found ${formatPromNumber(invalid)}`;
      throw new QueryError("evaluation", message, node.parameter?.from);
    }
    return yield* selectTopOrBottomK(node.operator, vector, grouping, counts, steps, budget);
  }
  const { groups } = grouping;
  const { values, present } = budget.allocate(groups.count, steps);
  const members = listMembers(grouping);
  let processed = 0;
  for (let group = 0; group < groups.count; group++) {
    const rows = members[group] as number[];
    const collected = new Float64Array(rows.length);
    for (let step = 0; step < steps; step++) {
      processed += rows.length;
      if (processed > VALUES_PER_YIELD) {
        processed = 0;
        yield;
      }
      let count = 0;
      for (const row of rows) {
        const i = row * steps + step;
        if (vector.present[i] === 1) collected[count++] = vector.values[i] as number;
      }
      if (count === 0) continue;
      const i = group * steps + step;
      present[i] = 1;
      values[i] = aggregateValues(node.operator, collected.subarray(0, count), parameters?.[step] ?? 0);
    }
  }
  return { kind: "vector", rows: groups, name: "", values, present };
}

/** Number of values summed or sorted between yields. */
const VALUES_PER_YIELD = 20_000;

function aggregateValues(operator: AggregationOperator, values: Float64Array, parameter: number): number {
  switch (operator) {
    case "group":
      return 1;
    case "count":
      return values.length;
    case "min":
      return findExtreme(values, (a, b) => a < b);
    case "max":
      return findExtreme(values, (a, b) => a > b);
    case "sum":
      return sum(values);
    case "avg":
      return mean(values);
    case "stddev":
      return Math.sqrt(variance(values));
    case "stdvar":
      return variance(values);
    case "quantile":
      return quantile(parameter, values);
    default:
      throw new Error(`BUG: unknown aggregation ${operator}`);
  }
}

function listMembers({ groups, groupByRow: groupOf }: Grouping): number[][] {
  const members: number[][] = groups.labels.map(() => []);
  groupOf.forEach((group, row) => {
    members[group]?.push(row);
  });
  return members;
}

/**
 * Upper bound for the k parameter of topk and bottomk. Prometheus stores k as a 64-bit integer, and rejects NaN and
 * out-of-range numbers.
 */
const COUNT_MAX = 2 ** 63;

/**
 * Implements topk and bottomk, which return a subset of the input series. For an instant query, the series are sorted
 * within each group.
 */
function* selectTopOrBottomK(
  operator: "topk" | "bottomk",
  vector: Vector,
  grouping: Grouping,
  counts: Float64Array,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  budget.take(vector.present.length);
  const present = new Uint8Array(vector.present.length);
  let processed = 0;
  const order: number[] = [];
  const direction = operator === "topk" ? -1 : 1;
  for (const rows of listMembers(grouping)) {
    for (let step = 0; step < steps; step++) {
      processed += rows.length;
      if (processed > VALUES_PER_YIELD) {
        processed = 0;
        yield;
      }
      const limit = Math.max(0, Math.trunc(counts[step] as number));
      const presentRows = rows.filter((row) => vector.present[row * steps + step] === 1);
      presentRows.sort(byValue(direction, (row) => vector.values[row * steps + step] as number));
      for (const row of presentRows.slice(0, limit)) {
        present[row * steps + step] = 1;
        if (steps === 1) order.push(row);
      }
    }
  }
  return steps === 1 ? reorderRows({ ...vector, present }, order) : { ...vector, present };
}

/** Returns a comparator that orders rows by value. NaN comes last in both directions. */
export function byValue(direction: 1 | -1, numberAt: (row: number) => number): (a: number, b: number) => number {
  return (a, b) => {
    const [x, y] = [numberAt(a), numberAt(b)];
    if (Number.isNaN(x) || Number.isNaN(y)) return Number(Number.isNaN(x)) - Number(Number.isNaN(y));
    return direction * (x - y);
  };
}

/** Returns only the given rows of an instant vector, in the given order. */
export function reorderRows(vector: Vector, order: readonly number[]): Vector {
  const { rows, name } = vector;
  return {
    kind: "vector",
    rows: new Rows(order.map((row) => rows.labels[row] as (typeof rows.labels)[number])),
    name: typeof name === "string" ? name : order.map((row) => name[row] ?? ""),
    values: Float64Array.from(order, (row) => vector.values[row] as number),
    present: Uint8Array.from(order, (row) => vector.present[row] as number),
  };
}

/** Number of values converted to labels between yields. */
const LABELS_PER_YIELD = 1_000;

function* countValues(
  vector: Vector,
  { groups, groupByRow: groupOf }: Grouping,
  label: string | undefined,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  const rows = new Map<string, number>();
  const labels: Rows["labels"][number][] = [];
  const counts: Float64Array[] = [];
  for (let row = 0; row < vector.rows.count; row++) {
    for (let step = 0; step < steps; step++) {
      const i = row * steps + step;
      if (vector.present[i] !== 1) continue;
      const group = groups.labels[groupOf[row] as number] as Rows["labels"][number];
      const collected = label === undefined ? group : group.with(label, formatPromNumber(vector.values[i] as number));
      const output = getOrInsert(rows, collected.key, () => {
        // Each distinct value may add a series.
        budget.take(2 * steps);
        budget.takeLabels(collected);
        counts.push(new Float64Array(steps));
        return labels.push(collected) - 1;
      });
      const count = counts[output] as Float64Array;
      count[step] = (count[step] as number) + 1;
      if (i % LABELS_PER_YIELD === 0) yield;
    }
  }
  const values = new Float64Array(labels.length * steps);
  const present = new Uint8Array(values.length);
  for (const [row, count] of counts.entries()) {
    values.set(count, row * steps);
    for (let step = 0; step < steps; step++) if ((count[step] as number) > 0) present[row * steps + step] = 1;
    if ((row * steps) % CELLS_PER_YIELD < steps) yield;
  }
  return { kind: "vector", rows: new Rows(labels), name: "", values, present };
}

/** Formats a number as PromQL does: with +Inf and -Inf, and without an exponent. */
export function formatPromNumber(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  if (value === Number.NEGATIVE_INFINITY) return "-Inf";
  const text = Object.is(value, -0) ? "-0" : String(value);
  return text.includes("e") ? expandExponent(text) : text;
}

function expandExponent(text: string): string {
  const [mantissa = "", exponent = "0"] = text.split("e");
  const sign = mantissa.startsWith("-") ? "-" : "";
  const [whole = "", fraction = ""] = mantissa.replace("-", "").split(".");
  const shift = Number(exponent);
  if (shift < 0) return `${sign}0.${"0".repeat(-shift - whole.length)}${whole}${fraction}`;
  return `${sign}${whole}${fraction.padEnd(shift, "0")}`;
}
