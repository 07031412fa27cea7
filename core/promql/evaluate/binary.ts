/** Binary operators and vector matching. */
import { getOrInsert } from "../../base/maps.js";
import { type ArithmeticOperator, type Binary, isComparison } from "../ast.js";
import { QueryError } from "../error.js";
import { type Labels, METRIC_NAME } from "../labels.js";
import { type Join, Rows } from "../rows.js";
import { collapseNames, EMPTY_VECTOR, getRowName, type Scalar, type Value, type Vector } from "../vector.js";
import { CELLS_PER_YIELD, type CellBudget, forEachChunk } from "./budget.js";
import { convertNameToLabel, withoutName } from "./names.js";
import { ARITHMETIC_LOOPS, COMPARISON_LOOPS } from "./operators.js";

/**
 * Applies a binary operator to two scalars or vectors.
 * @throws QueryError if series match in more than one way
 */
export function* applyBinary(
  node: Binary,
  left: Value,
  right: Value,
  steps: number,
  budget: CellBudget,
): Generator<void, Value> {
  if (left.kind === "string" || right.kind === "string") throw new Error("BUG: a string passed the type check");
  if (left.kind === "scalar") {
    if (right.kind === "vector") return yield* applyWithScalar(node, right, left, "left", steps, budget);
    return { kind: "scalar", values: (yield* applyOperator(node, left.values, right.values)).values };
  }
  if (right.kind === "scalar") return yield* applyWithScalar(node, left, right, "right", steps, budget);
  switch (node.operator) {
    case "and":
    case "unless":
      return yield* filterByMatch(node, left, right, steps, budget);
    case "or":
      return yield* union(node, left, right, steps, budget);
    default:
      return yield* applyToMatches(node, left, right, steps, budget);
  }
}

/**
 * Applies the operator element-wise. Returns the values and, for filtering comparisons, a mask of where the comparison
 * is true. Either the values or the mask is a newly allocated array.
 */
function* applyOperator({ operator, bool }: Binary, a: Float64Array, b: Float64Array) {
  if (!isComparison(operator)) {
    const values = new Float64Array(a.length);
    yield* forEachChunk(a.length, (...part) => {
      ARITHMETIC_LOOPS[operator as ArithmeticOperator](
        a.subarray(...part),
        b.subarray(...part),
        values.subarray(...part),
      );
    });
    return { values, holds: undefined };
  }
  const holds = new Uint8Array(a.length);
  yield* forEachChunk(a.length, (...part) => {
    COMPARISON_LOOPS[operator](a.subarray(...part), b.subarray(...part), holds.subarray(...part));
  });
  return bool ? { values: new Float64Array(holds), holds: undefined } : { values: a, holds };
}

/**
 * Scratch array that is reused for small instant queries, because a thousand triggers may compare against a number on
 * every frame.
 */
let constants = new Float64Array(0);

/** Returns the scalar repeated for each series. The array is valid until the next yield. */
function repeatScalar({ values }: Scalar, length: number, steps: number): Float64Array {
  if (steps === 1 && length <= CELLS_PER_YIELD) {
    if (constants.length < length) constants = new Float64Array(length);
    return constants.subarray(0, length).fill(values[0] as number);
  }
  const numbers = new Float64Array(length);
  for (let i = 0; i < length; i += steps) numbers.set(values, i);
  return numbers;
}

function* applyWithScalar(
  node: Binary,
  vector: Vector,
  scalar: Scalar,
  side: "left" | "right",
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  budget.take(vector.values.length);
  const numbers = repeatScalar(scalar, vector.values.length, steps);
  const [a, b] = side === "left" ? [numbers, vector.values] : [vector.values, numbers];
  const { values, holds } = yield* applyOperator(node, a, b);
  if (holds === undefined) return yield* withoutName({ ...vector, values }, steps);
  for (let i = 0; i < holds.length; i++) holds[i] = (holds[i] as number) & (vector.present[i] as number);
  // A comparison returns the series' own value, regardless of which side the series is on.
  return { ...vector, present: holds };
}

/** Joins the rows of both sides by their labels. The metric name is ignored, unless `on` lists it. */
function joinRows({ matching }: Binary, left: Vector, right: Vector): Join {
  const { by, labels } = matching;
  if (by === "ignoring") return left.rows.join(right.rows, "without", labels);
  if (!labels.includes(METRIC_NAME)) return left.rows.join(right.rows, "only", labels);
  return convertNameToLabel(left).join(convertNameToLabel(right), "only", labels);
}

/** Implements `and` and `unless`. */
function* filterByMatch(
  node: Binary,
  left: Vector,
  right: Vector,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  budget.take(left.values.length);
  const join = joinRows(node, left, right);
  const present = new Uint8Array(left.present.length);
  const requiredPresence = node.operator === "and" ? 1 : 0;
  const isPresent = new Uint8Array(join.groupCount);
  for (let step = 0; step < steps; step++) {
    if (step > 0) isPresent.fill(0);
    markPresent(right, join.right, steps, step, isPresent);
    for (let row = 0, i = step; row < left.rows.count; row++, i += steps) {
      if (left.present[i] === 1 && isPresent[join.left[row] as number] === requiredPresence) present[i] = 1;
    }
    yield;
  }
  return { ...left, present };
}

function markPresent(vector: Vector, groupByRow: Int32Array, steps: number, step: number, isPresent: Uint8Array): void {
  for (let row = 0, i = step; row < vector.rows.count; row++, i += steps) {
    if (vector.present[i] === 1) isPresent[groupByRow[row] as number] = 1;
  }
}

function* union(node: Binary, left: Vector, right: Vector, steps: number, budget: CellBudget): Generator<void, Vector> {
  const join = joinRows(node, left, right);
  const { rows, name, targets } = mergeRows(left, right);
  const { values, present } = budget.allocate(rows.count, steps);
  values.set(left.values);
  present.set(left.present);
  const isPresent = new Uint8Array(join.groupCount);
  for (let step = 0; step < steps; step++) {
    if (step > 0) isPresent.fill(0);
    markPresent(left, join.left, steps, step, isPresent);
    for (let row = 0, i = step; row < right.rows.count; row++, i += steps) {
      if (right.present[i] !== 1 || isPresent[join.right[row] as number] === 1) continue;
      const target = (targets[row] as number) * steps + step;
      values[target] = right.values[i] as number;
      present[target] = 1;
    }
    yield;
  }
  return { kind: "vector", rows, name, values, present };
}

/** Returns the rows of the left side, followed by the rows that appear only on the right side. */
function mergeRows(left: Vector, right: Vector) {
  if (typeof left.name === "string" && left.name === right.name) {
    const { groups, groupByRow } = left.rows.union(right.rows);
    return { rows: groups, name: left.name, targets: groupByRow };
  }
  const getIdentity = (vector: Vector, row: number) => `${getRowName(vector, row)}\0${vector.rows.labels[row]?.key}`;
  const rowsByIdentity = new Map(left.rows.labels.map((_, row) => [getIdentity(left, row), row]));
  const labels = [...left.rows.labels];
  const names = left.rows.labels.map((_, row) => getRowName(left, row));
  const targets = Int32Array.from(right.rows.labels, (row, i) => {
    const existing = rowsByIdentity.get(getIdentity(right, i));
    if (existing !== undefined) return existing;
    names.push(getRowName(right, i));
    return labels.push(row) - 1;
  });
  return { rows: new Rows(labels), name: collapseNames(names), targets };
}

/** Implements arithmetic and comparisons between matching series. */
function* applyToMatches(
  node: Binary,
  left: Vector,
  right: Vector,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  if (left.rows.count === 0 || right.rows.count === 0) return EMPTY_VECTOR;
  const { by, labels, group } = node.matching;
  const isPlain = by === "ignoring" && labels.length === 0 && group === "none";
  if (isPlain && left.rows === right.rows && left.rows.distinct().groups === left.rows)
    return yield* applyCellByCell(node, left, right, budget);
  const join = joinRows(node, left, right);
  const isSwapped = node.matching.group === "right";
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const [manyGroups, oneGroups] = isSwapped ? [join.right, join.left] : [join.left, join.right];
  const pairs = new MatchCollector(node, many, one, manyGroups, join.leftGroups, budget);
  budget.take(many.values.length);
  /**
   * For each group, the matching row on the "one" side and the step at which it was recorded. Tracking the step avoids
   * clearing the arrays between steps.
   */
  const rowByGroup = new Int32Array(join.groupCount);
  const stepByGroup = new Int32Array(join.groupCount).fill(-1);
  const a = new Float64Array(many.rows.count);
  const b = new Float64Array(many.rows.count);
  const matching = new Int32Array(many.rows.count);
  const results: { values: Float64Array; outputs: Int32Array }[] = [];
  for (let step = 0; step < steps; step++) {
    let duplicate: [number, number] | undefined;
    for (let row = 0, i = step; row < one.rows.count; row++, i += steps) {
      if (one.present[i] !== 1) continue;
      const group = oneGroups[row] as number;
      if (stepByGroup[group] === step) duplicate ??= [row, rowByGroup[group] as number];
      stepByGroup[group] = step;
      rowByGroup[group] = row;
    }
    let count = 0;
    for (let row = 0, i = step; row < many.rows.count; row++, i += steps) {
      if (many.present[i] !== 1) continue;
      if (duplicate !== undefined) throw createManyToManyError(node, one, ...duplicate);
      const group = manyGroups[row] as number;
      if (stepByGroup[group] !== step) continue;
      const [manyValue, oneValue] = [
        many.values[i] as number,
        one.values[(rowByGroup[group] as number) * steps + step],
      ];
      a[count] = isSwapped ? (oneValue as number) : manyValue;
      b[count] = isSwapped ? manyValue : (oneValue as number);
      matching[count++] = row;
    }
    const { values, holds } = yield* applyOperator(node, a.subarray(0, count), b.subarray(0, count));
    const outputs = new Int32Array(count).fill(-1);
    for (let i = 0; i < count; i++) {
      if (holds !== undefined && holds[i] === 0) continue;
      const row = matching[i] as number;
      outputs[i] = pairs.getOutputIndex(row, rowByGroup[manyGroups[row] as number] as number, step);
    }
    results.push({ values: values.slice(0, count), outputs });
    yield;
  }
  const { rows, name } = pairs.series();
  // The result may have more series than either side, because a series may match a different series at each step.
  const { values, present } = budget.allocate(rows.count, steps);
  for (const [step, result] of results.entries()) {
    for (let i = 0; i < result.outputs.length; i++) {
      const output = result.outputs[i] as number;
      if (output === -1) continue;
      const cell = output * steps + step;
      if (present[cell] === 1) throw createDuplicateError(node, rows.labels[output]);
      present[cell] = 1;
      values[cell] = result.values[i] as number;
    }
    yield;
  }
  return { kind: "vector", rows, name, values, present };
}

/** Fast path for two columns of the same table, where row i on the left matches row i on the right. */
function* applyCellByCell(node: Binary, left: Vector, right: Vector, budget: CellBudget): Generator<void, Vector> {
  budget.take(left.values.length);
  const { values, holds } = yield* applyOperator(node, left.values, right.values);
  const present = holds ?? new Uint8Array(left.present.length).fill(1);
  yield* forEachChunk(present.length, (from, to) => {
    for (let i = from; i < to; i++) {
      present[i] = (present[i] as number) & (left.present[i] as number) & (right.present[i] as number);
    }
  });
  return { ...left, name: holds === undefined ? "" : left.name, values, present };
}

/** Collects the output series of a binary operation, given the pairs of matching rows. */
class MatchCollector {
  readonly #node: Binary;
  readonly #many: Vector;
  readonly #one: Vector;
  readonly #groupByRow: Int32Array;
  readonly #groups: Rows;
  readonly #budget: CellBudget;
  readonly #keepsName: boolean;
  /** Set if the result labels do not depend on which rows matched. */
  readonly #labelSource: "groups" | "rows" | undefined;
  readonly #labels: Labels[] = [];
  readonly #names: string[] = [];
  readonly #byKey = new Map<string, number>();
  /** For each row on the "many" side, its last match and the resulting series. */
  readonly #lastMatch: Int32Array;
  readonly #lastOutput: Int32Array;
  /** For each group in a one-to-one match, the last step that produced a result. */
  readonly #stepByGroup: Int32Array;

  constructor(node: Binary, many: Vector, one: Vector, groupByRow: Int32Array, groups: Rows, budget: CellBudget) {
    this.#budget = budget;
    const { by, labels, group, include } = node.matching;
    const isOneToOne = group === "none";
    this.#node = node;
    this.#many = many;
    this.#one = one;
    this.#groupByRow = groupByRow;
    this.#groups = groups;
    const listsName = labels.includes(METRIC_NAME);
    this.#keepsName = isComparison(node.operator) && !node.bool && (!isOneToOne || listsName === (by === "on"));
    const hasSingleName = typeof many.name === "string";
    if (isOneToOne) this.#labelSource = (hasSingleName || !this.#keepsName) && !listsName ? "groups" : undefined;
    else this.#labelSource = hasSingleName && include.length === 0 ? "rows" : undefined;
    this.#lastMatch = new Int32Array(this.#labelSource ? 0 : many.rows.count).fill(-1);
    this.#lastOutput = new Int32Array(this.#lastMatch.length);
    this.#stepByGroup = new Int32Array(isOneToOne && !this.#labelSource ? groups.count : 0).fill(-1);
  }

  /** Returns the index of the output series for a pair of matching rows. */
  getOutputIndex(row: number, match: number, step: number): number {
    if (this.#labelSource === "rows") return row;
    const group = this.#groupByRow[row] as number;
    if (this.#labelSource === "groups") return group;
    if (this.#node.matching.group === "none") {
      if (this.#stepByGroup[group] === step) throw createDuplicateError(this.#node, this.#groups.labels[group]);
      this.#stepByGroup[group] = step;
    }
    if (this.#lastMatch[row] !== match) {
      this.#lastMatch[row] = match;
      this.#lastOutput[row] = this.#findOrAddSeries(row, group, match);
    }
    return this.#lastOutput[row] as number;
  }

  #findOrAddSeries(row: number, group: number, match: number): number {
    const { matching } = this.#node;
    const isOneToOne = matching.group === "none";
    let name = this.#keepsName ? getRowName(this.#many, row) : "";
    let labels = (isOneToOne ? this.#groups : this.#many.rows).labels[isOneToOne ? group : row] as Labels;
    for (const label of matching.include) {
      if (label === METRIC_NAME) name = getRowName(this.#one, match);
      else labels = labels.with(label, this.#one.rows.labels[match]?.get(label) ?? "");
    }
    labels = labels.with(METRIC_NAME, "");
    const key = `${name}\0${labels.key}`;
    return getOrInsert(this.#byKey, key, () => {
      this.#budget.takeLabels(labels);
      this.#names.push(name);
      return this.#labels.push(labels) - 1;
    });
  }

  series(): Pick<Vector, "rows" | "name"> {
    if (this.#labelSource === undefined) return { rows: new Rows(this.#labels), name: collapseNames(this.#names) };
    const name = this.#keepsName && typeof this.#many.name === "string" ? this.#many.name : "";
    return { rows: this.#labelSource === "groups" ? this.#groups : this.#many.rows, name };
  }
}

const formatLabels = (labels: Labels | undefined) => {
  const pairs = [...(labels?.entries() ?? [])].map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `{${pairs.join(", ")}}`;
};

function createManyToManyError(
  { operator, matching, from }: Binary,
  one: Vector,
  row: number,
  other: number,
): QueryError {
  const side = matching.group === "right" ? "left" : "right";
  const [a, b] = [one.rows.labels[row], one.rows.labels[other]].map(formatLabels);
  const message = `"${operator}" found more than one match on the ${side}: ${a} and ${b}; use on(...) to choose the labels that must match`;
  return new QueryError("evaluation", message, from);
}

function createDuplicateError({ operator, matching, from }: Binary, labels: Labels | undefined): QueryError {
  const hint =
    matching.group === "none"
      ? "use group_left or group_right for many-to-one matching"
      : "the results must have different labels";
  return new QueryError("evaluation", `"${operator}" produces ${formatLabels(labels)} more than once; ${hint}`, from);
}
