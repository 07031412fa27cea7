/** Applies operators to two results. */
import { getOrInsert } from "../../base/maps.js";
import { type ArithmeticOperator, type Binary, isComparison } from "../ast.js";
import { QueryError } from "../error.js";
import { type Labels, METRIC_NAME } from "../labels.js";
import { type Join, Rows } from "../rows.js";
import { commonName, NOTHING, nameOf, type Scalar, type Value, type Vector } from "../vector.js";
import { CELLS_AT_ONCE, type CellBudget, inPieces } from "./budget.js";
import { nameAsLabel, withoutName } from "./names.js";
import { CALCULATE, COMPARE } from "./operators.js";

/** @throws QueryError if series match in more than one way */
export function* applyBinary(
  node: Binary,
  left: Value,
  right: Value,
  steps: number,
  budget: CellBudget,
): Generator<void, Value> {
  if (left.kind === "string" || right.kind === "string") throw new Error("BUG: a text passed the type check");
  if (left.kind === "scalar") {
    if (right.kind === "vector") return yield* withScalar(node, right, left, "left", steps, budget);
    return { kind: "scalar", values: (yield* calculate(node, left.values, right.values)).values };
  }
  if (right.kind === "scalar") return yield* withScalar(node, left, right, "right", steps, budget);
  switch (node.operator) {
    case "and":
    case "unless":
      return yield* filtered(node, left, right, steps, budget);
    case "or":
      return yield* union(node, left, right, steps, budget);
    default:
      return yield* matched(node, left, right, steps, budget);
  }
}

/** @returns the values, and for comparisons where they are true; one of the two is a new array */
function* calculate({ operator, bool }: Binary, a: Float64Array, b: Float64Array) {
  if (!isComparison(operator)) {
    const values = new Float64Array(a.length);
    yield* inPieces(a.length, (...part) => {
      CALCULATE[operator as ArithmeticOperator](a.subarray(...part), b.subarray(...part), values.subarray(...part));
    });
    return { values, holds: undefined };
  }
  const holds = new Uint8Array(a.length);
  yield* inPieces(a.length, (...part) => {
    COMPARE[operator](a.subarray(...part), b.subarray(...part), holds.subarray(...part));
  });
  return bool ? { values: new Float64Array(holds), holds: undefined } : { values: a, holds };
}

/** Reused for small instant queries, because a thousand triggers compare with a number at each frame. */
let constants = new Float64Array(0);

/** @returns the scalar repeated for each series; valid until the next yield */
function repeatedScalar({ values }: Scalar, length: number, steps: number): Float64Array {
  if (steps === 1 && length <= CELLS_AT_ONCE) {
    if (constants.length < length) constants = new Float64Array(length);
    return constants.subarray(0, length).fill(values[0] as number);
  }
  const numbers = new Float64Array(length);
  for (let i = 0; i < length; i += steps) numbers.set(values, i);
  return numbers;
}

function* withScalar(
  node: Binary,
  vector: Vector,
  scalar: Scalar,
  side: "left" | "right",
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  budget.take(vector.values.length);
  const numbers = repeatedScalar(scalar, vector.values.length, steps);
  const [a, b] = side === "left" ? [numbers, vector.values] : [vector.values, numbers];
  const { values, holds } = yield* calculate(node, a, b);
  if (holds === undefined) return yield* withoutName({ ...vector, values }, steps);
  for (let i = 0; i < holds.length; i++) holds[i] = (holds[i] as number) & (vector.present[i] as number);
  // A comparison returns the series' own value, on either side.
  return { ...vector, present: holds };
}

/** The metric's name is ignored, unless `on` lists it. */
function joinOf({ matching }: Binary, left: Vector, right: Vector): Join {
  const { by, labels } = matching;
  if (by === "ignoring") return left.rows.join(right.rows, "without", labels);
  if (!labels.includes(METRIC_NAME)) return left.rows.join(right.rows, "only", labels);
  return nameAsLabel(left).join(nameAsLabel(right), "only", labels);
}

/** Implements `and` and `unless`. */
function* filtered(
  node: Binary,
  left: Vector,
  right: Vector,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  budget.take(left.values.length);
  const join = joinOf(node, left, right);
  const present = new Uint8Array(left.present.length);
  const wanted = node.operator === "and" ? 1 : 0;
  const isThere = new Uint8Array(join.groupCount);
  for (let step = 0; step < steps; step++) {
    if (step > 0) isThere.fill(0);
    markPresent(right, join.right, steps, step, isThere);
    for (let row = 0, i = step; row < left.rows.count; row++, i += steps) {
      if (left.present[i] === 1 && isThere[join.left[row] as number] === wanted) present[i] = 1;
    }
    yield;
  }
  return { ...left, present };
}

function markPresent(vector: Vector, groupOf: Int32Array, steps: number, step: number, isThere: Uint8Array): void {
  for (let row = 0, i = step; row < vector.rows.count; row++, i += steps) {
    if (vector.present[i] === 1) isThere[groupOf[row] as number] = 1;
  }
}

function* union(node: Binary, left: Vector, right: Vector, steps: number, budget: CellBudget): Generator<void, Vector> {
  const join = joinOf(node, left, right);
  const { rows, name, targets } = unitedRows(left, right);
  const { values, present } = budget.cells(rows.count, steps);
  values.set(left.values);
  present.set(left.present);
  const isThere = new Uint8Array(join.groupCount);
  for (let step = 0; step < steps; step++) {
    if (step > 0) isThere.fill(0);
    markPresent(left, join.left, steps, step, isThere);
    for (let row = 0, i = step; row < right.rows.count; row++, i += steps) {
      if (right.present[i] !== 1 || isThere[join.right[row] as number] === 1) continue;
      const target = (targets[row] as number) * steps + step;
      values[target] = right.values[i] as number;
      present[target] = 1;
    }
    yield;
  }
  return { kind: "vector", rows, name, values, present };
}

/** @returns the rows of the left side, then those of the right side that are not among them */
function unitedRows(left: Vector, right: Vector) {
  if (typeof left.name === "string" && left.name === right.name) {
    const { groups, groupOf } = left.rows.union(right.rows);
    return { rows: groups, name: left.name, targets: groupOf };
  }
  const identity = (vector: Vector, row: number) => `${nameOf(vector, row)}\0${vector.rows.labels[row]?.key}`;
  const known = new Map(left.rows.labels.map((_, row) => [identity(left, row), row]));
  const labels = [...left.rows.labels];
  const names = left.rows.labels.map((_, row) => nameOf(left, row));
  const targets = Int32Array.from(right.rows.labels, (row, i) => {
    const there = known.get(identity(right, i));
    if (there !== undefined) return there;
    names.push(nameOf(right, i));
    return labels.push(row) - 1;
  });
  return { rows: new Rows(labels), name: commonName(names), targets };
}

/** Implements arithmetic and comparisons between matching series. */
function* matched(
  node: Binary,
  left: Vector,
  right: Vector,
  steps: number,
  budget: CellBudget,
): Generator<void, Vector> {
  if (left.rows.count === 0 || right.rows.count === 0) return NOTHING;
  const { by, labels, group } = node.matching;
  const isPlain = by === "ignoring" && labels.length === 0 && group === "none";
  if (isPlain && left.rows === right.rows && left.rows.distinct().groups === left.rows)
    return yield* cellByCell(node, left, right, budget);
  const join = joinOf(node, left, right);
  const isSwapped = node.matching.group === "right";
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const [manyGroups, oneGroups] = isSwapped ? [join.right, join.left] : [join.left, join.right];
  const pairs = new Pairs(node, many, one, manyGroups, join.leftGroups, budget);
  budget.take(many.values.length);
  /** For each group, the row of the "one" side, and the step for which it was set, so that nothing has to be cleared. */
  const rowOf = new Int32Array(join.groupCount);
  const stepOf = new Int32Array(join.groupCount).fill(-1);
  const a = new Float64Array(many.rows.count);
  const b = new Float64Array(many.rows.count);
  const matching = new Int32Array(many.rows.count);
  const results: { values: Float64Array; outputs: Int32Array }[] = [];
  for (let step = 0; step < steps; step++) {
    let twice: [number, number] | undefined;
    for (let row = 0, i = step; row < one.rows.count; row++, i += steps) {
      if (one.present[i] !== 1) continue;
      const group = oneGroups[row] as number;
      if (stepOf[group] === step) twice ??= [row, rowOf[group] as number];
      stepOf[group] = step;
      rowOf[group] = row;
    }
    let count = 0;
    for (let row = 0, i = step; row < many.rows.count; row++, i += steps) {
      if (many.present[i] !== 1) continue;
      if (twice !== undefined) throw manyToMany(node, one, ...twice);
      const group = manyGroups[row] as number;
      if (stepOf[group] !== step) continue;
      const [manyValue, oneValue] = [many.values[i] as number, one.values[(rowOf[group] as number) * steps + step]];
      a[count] = isSwapped ? (oneValue as number) : manyValue;
      b[count] = isSwapped ? manyValue : (oneValue as number);
      matching[count++] = row;
    }
    const { values, holds } = yield* calculate(node, a.subarray(0, count), b.subarray(0, count));
    const outputs = new Int32Array(count).fill(-1);
    for (let i = 0; i < count; i++) {
      if (holds !== undefined && holds[i] === 0) continue;
      const row = matching[i] as number;
      outputs[i] = pairs.output(row, rowOf[manyGroups[row] as number] as number, step);
    }
    results.push({ values: values.slice(0, count), outputs });
    yield;
  }
  const { rows, name } = pairs.series();
  // There may be more series than on either side, because a series may match a different one at each step.
  const { values, present } = budget.cells(rows.count, steps);
  for (const [step, result] of results.entries()) {
    for (let i = 0; i < result.outputs.length; i++) {
      const output = result.outputs[i] as number;
      if (output === -1) continue;
      const cell = output * steps + step;
      if (present[cell] === 1) throw notUnique(node, rows.labels[output]);
      present[cell] = 1;
      values[cell] = result.values[i] as number;
    }
    yield;
  }
  return { kind: "vector", rows, name, values, present };
}

/** For columns of the same table, where each row matches itself. */
function* cellByCell(node: Binary, left: Vector, right: Vector, budget: CellBudget): Generator<void, Vector> {
  budget.take(left.values.length);
  const { values, holds } = yield* calculate(node, left.values, right.values);
  const present = holds ?? new Uint8Array(left.present.length).fill(1);
  yield* inPieces(present.length, (from, to) => {
    for (let i = from; i < to; i++) {
      present[i] = (present[i] as number) & (left.present[i] as number) & (right.present[i] as number);
    }
  });
  return { ...left, name: holds === undefined ? "" : left.name, values, present };
}

/** Collects the series that result from matching pairs. */
class Pairs {
  readonly #node: Binary;
  readonly #many: Vector;
  readonly #one: Vector;
  readonly #groupOf: Int32Array;
  readonly #groups: Rows;
  readonly #budget: CellBudget;
  readonly #keepsName: boolean;
  /** Set if the labels of the results do not depend on which rows matched. */
  readonly #fixed: "groups" | "rows" | undefined;
  readonly #labels: Labels[] = [];
  readonly #names: string[] = [];
  readonly #byKey = new Map<string, number>();
  /** For each row of the "many" side: its last match, and the resulting series. */
  readonly #lastMatch: Int32Array;
  readonly #lastOutput: Int32Array;
  /** For each group of a one-to-one match: the last step with a result. */
  readonly #stepOf: Int32Array;

  constructor(node: Binary, many: Vector, one: Vector, groupOf: Int32Array, groups: Rows, budget: CellBudget) {
    this.#budget = budget;
    const { by, labels, group, include } = node.matching;
    const isOneToOne = group === "none";
    this.#node = node;
    this.#many = many;
    this.#one = one;
    this.#groupOf = groupOf;
    this.#groups = groups;
    const isName = labels.includes(METRIC_NAME);
    this.#keepsName = isComparison(node.operator) && !node.bool && (!isOneToOne || isName === (by === "on"));
    const isOneName = typeof many.name === "string";
    if (isOneToOne) this.#fixed = (isOneName || !this.#keepsName) && !isName ? "groups" : undefined;
    else this.#fixed = isOneName && include.length === 0 ? "rows" : undefined;
    this.#lastMatch = new Int32Array(this.#fixed ? 0 : many.rows.count).fill(-1);
    this.#lastOutput = new Int32Array(this.#lastMatch.length);
    this.#stepOf = new Int32Array(isOneToOne && !this.#fixed ? groups.count : 0).fill(-1);
  }

  /** @returns the index of the resulting series */
  output(row: number, match: number, step: number): number {
    if (this.#fixed === "rows") return row;
    const group = this.#groupOf[row] as number;
    if (this.#fixed === "groups") return group;
    if (this.#node.matching.group === "none") {
      if (this.#stepOf[group] === step) throw notUnique(this.#node, this.#groups.labels[group]);
      this.#stepOf[group] = step;
    }
    if (this.#lastMatch[row] !== match) {
      this.#lastMatch[row] = match;
      this.#lastOutput[row] = this.#found(row, group, match);
    }
    return this.#lastOutput[row] as number;
  }

  #found(row: number, group: number, match: number): number {
    const { matching } = this.#node;
    const isOneToOne = matching.group === "none";
    let name = this.#keepsName ? nameOf(this.#many, row) : "";
    let labels = (isOneToOne ? this.#groups : this.#many.rows).labels[isOneToOne ? group : row] as Labels;
    for (const label of matching.include) {
      if (label === METRIC_NAME) name = nameOf(this.#one, match);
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
    if (this.#fixed === undefined) return { rows: new Rows(this.#labels), name: commonName(this.#names) };
    const name = this.#keepsName && typeof this.#many.name === "string" ? this.#many.name : "";
    return { rows: this.#fixed === "groups" ? this.#groups : this.#many.rows, name };
  }
}

const labelsText = (labels: Labels | undefined) => {
  const pairs = [...(labels?.entries() ?? [])].map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `{${pairs.join(", ")}}`;
};

function manyToMany({ operator, matching, from }: Binary, one: Vector, row: number, other: number): QueryError {
  const side = matching.group === "right" ? "left" : "right";
  const [a, b] = [one.rows.labels[row], one.rows.labels[other]].map(labelsText);
  const message = `"${operator}" finds more than one match on the ${side}: ${a} and ${b}; use on(...) to choose the labels that must match`;
  return new QueryError("evaluation", message, from);
}

function notUnique({ operator, matching, from }: Binary, labels: Labels | undefined): QueryError {
  const hint =
    matching.group === "none"
      ? "use group_left or group_right if many match one"
      : "the results must have different labels";
  return new QueryError("evaluation", `"${operator}" gives ${labelsText(labels)} more than once; ${hint}`, from);
}
