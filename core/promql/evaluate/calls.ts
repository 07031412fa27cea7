/** PromQL's functions, including range and label functions. */
import type { Call, Expression } from "../ast.js";
import { QueryError } from "../error.js";
import { type Bucket, histogramFraction, histogramQuantile } from "../functions/histogram.js";
import { MATH_FUNCTIONS, round, TIME_FUNCTIONS } from "../functions/numbers.js";
import {
  accumulatePairCounts,
  NAME_PRESERVING_FUNCTIONS,
  RANGE_FUNCTIONS,
  type RangeView,
} from "../functions/over-time.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../labels.js";
import { parseNumber } from "../parse/literals.js";
import { Pattern } from "../parse/matcher.js";
import { Rows } from "../rows.js";
import { collapseNames, getRowName, type Scalar, type Value, type Vector } from "../vector.js";
import { byValue, reorderRows } from "./aggregate.js";
import { type CellBudget, forEachChunk } from "./budget.js";
import type { Evaluation } from "./evaluation.js";
import { mergeDuplicates, withoutName } from "./names.js";

/** Number of samples processed between yields. */
const SAMPLES_PER_YIELD = 100_000;
/**
 * Number of histogram buckets processed between yields. It is lower than for samples because each bucket is an object.
 */
const BUCKETS_PER_YIELD = 10_000;

/**
 * Maximum length of a label value created by a query. Without a limit, repeatedly joining a label with itself would
 * grow it exponentially.
 */
export const CREATED_LABEL_CHARS_MAX = 16_384;

/**
 * Evaluates a function call at each of the given times.
 * @throws QueryError
 */
export function* callFunction(evaluator: Evaluation, node: Call, timesMs: Float64Array): Generator<void, Value> {
  const { name, parameters } = node;
  const steps = timesMs.length;
  const first = parameters[0] as Expression;
  if (name === "time") return { kind: "scalar", values: toSeconds(timesMs) };
  if (name === "pi") return { kind: "scalar", values: new Float64Array(steps).fill(Math.PI) };
  const mathFunction = MATH_FUNCTIONS[name];
  if (mathFunction !== undefined)
    return yield* mapValues(evaluator.budget, yield* evaluator.vector(first, timesMs), steps, mathFunction);
  const timeFunction = TIME_FUNCTIONS[name];
  if (timeFunction !== undefined) {
    const times = first === undefined ? toVector(toSeconds(timesMs)) : yield* evaluator.vector(first, timesMs);
    return yield* mapValues(evaluator.budget, times, steps, timeFunction);
  }
  if (RANGE_FUNCTIONS[name] !== undefined) {
    const result = yield* evaluateOverTime(evaluator, name, parameters, timesMs);
    return NAME_PRESERVING_FUNCTIONS.has(name) ? result : yield* withoutName(result, steps);
  }
  const special = SPECIAL_FUNCTIONS[name];
  if (special === undefined) throw new Error(`BUG: no function ${name}`);
  return yield* special(evaluator, parameters, timesMs);
}

type SpecialFunction = (
  evaluator: Evaluation,
  parameters: readonly Expression[],
  timesMs: Float64Array,
) => Generator<void, Value>;

const SPECIAL_FUNCTIONS: Readonly<Record<string, SpecialFunction>> = {
  *vector(evaluator, [number], timesMs) {
    return toVector((yield* evaluator.scalar(number as Expression, timesMs)).values);
  },
  *scalar(evaluator, [operand], timesMs) {
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    const steps = timesMs.length;
    const values = new Float64Array(steps).fill(Number.NaN);
    const counts = new Uint32Array(steps);
    yield* forEachChunk(vector.values.length, (from, to) => {
      for (let i = from; i < to; i++) {
        if (vector.present[i] !== 1) continue;
        const step = i % steps;
        const count = (counts[step] as number) + 1;
        counts[step] = count;
        values[step] = count === 1 ? (vector.values[i] as number) : Number.NaN;
      }
    });
    return { kind: "scalar", values };
  },
  *timestamp(evaluator, [operand], timesMs) {
    const node = operand as Expression;
    if (node.kind === "selector") {
      return yield* withoutName(yield* evaluator.instant(node, timesMs, "time"), timesMs.length);
    }
    const vector = yield* evaluator.vector(node, timesMs);
    const times = toSeconds(timesMs);
    return yield* mapValues(evaluator.budget, vector, times.length, (_, step) => times[step] as number);
  },
  *absent(evaluator, [operand], timesMs) {
    const vector = yield* evaluator.absent.vector(operand as Expression, timesMs);
    return yield* computeAbsence(operand as Expression, vector, timesMs.length);
  },
  *absent_over_time(evaluator, [operand], timesMs) {
    const node = operand as Expression;
    const presence = yield* evaluateOverTime(evaluator.absent, "present_over_time", [node], timesMs);
    return yield* computeAbsence(node, presence, timesMs.length);
  },
  *clamp(evaluator, parameters, timesMs) {
    const { vector, numbers } = yield* evaluateArguments(evaluator, parameters, timesMs);
    const [minimums, maximums] = numbers.map(({ values }) => values) as [Float64Array, Float64Array];
    const steps = timesMs.length;
    const present = new Uint8Array(vector.present);
    yield* forEachChunk(present.length, (from, to) => {
      for (let i = from; i < to; i++)
        if ((minimums[i % steps] as number) > (maximums[i % steps] as number)) present[i] = 0;
    });
    return yield* mapValues(evaluator.budget, { ...vector, present }, steps, (x, step) =>
      Math.max(minimums[step] as number, Math.min(maximums[step] as number, x)),
    );
  },
  clamp_max: createScalarArgFunction(Math.min),
  clamp_min: createScalarArgFunction(Math.max),
  round: createScalarArgFunction(round),
  *sort(evaluator, [operand], timesMs) {
    return sortVector(yield* evaluator.vector(operand as Expression, timesMs), timesMs.length, 1);
  },
  *sort_desc(evaluator, [operand], timesMs) {
    return sortVector(yield* evaluator.vector(operand as Expression, timesMs), timesMs.length, -1);
  },
  *histogram_quantile(evaluator, [q, operand], timesMs) {
    const { values } = yield* evaluator.scalar(q as Expression, timesMs);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* evaluateHistograms(evaluator.budget, vector, timesMs.length, (buckets, step) =>
      histogramQuantile(values[step] as number, buckets),
    );
  },
  *histogram_fraction(evaluator, [from, to, operand], timesMs) {
    const lower = yield* evaluator.scalar(from as Expression, timesMs);
    const upper = yield* evaluator.scalar(to as Expression, timesMs);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* evaluateHistograms(evaluator.budget, vector, timesMs.length, (buckets, step) =>
      histogramFraction(lower.values[step] as number, upper.values[step] as number, buckets),
    );
  },
  *label_replace(evaluator, [operand, ...texts], timesMs) {
    const [label, replacement, source, pattern] = texts.map(getString) as [string, string, string, string];
    checkLabel(label, texts[0]);
    const compiled = new Pattern(pattern, texts[3]?.from);
    const template = parseTemplate(replacement);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* relabel(evaluator.budget, vector, timesMs.length, label, (get) => {
      const match = compiled.match(get(source));
      if (match === undefined) return undefined;
      return template.map(({ text, group }) => {
        if (group === undefined) return text;
        if (!/^\d+$/.test(group)) return getNamedGroup(match, group);
        return Number(group) <= match.groupCount() ? (match.group(Number(group)) ?? "") : "";
      });
    });
  },
  *label_join(evaluator, [operand, ...texts], timesMs) {
    const [label, separator, ...sources] = texts.map(getString) as [string, string, ...string[]];
    checkLabel(label, texts[0]);
    const vector = yield* evaluator.vector(operand as Expression, timesMs);
    return yield* relabel(evaluator.budget, vector, timesMs.length, label, (get) =>
      sources.flatMap((source, i) => (i === 0 ? [get(source)] : [separator, get(source)])),
    );
  },
};

/** Creates a function that takes a vector and a number, which defaults to 1. */
function createScalarArgFunction(transform: (x: number, number: number) => number): SpecialFunction {
  return function* (evaluator, parameters, timesMs) {
    const { vector, numbers } = yield* evaluateArguments(evaluator, parameters, timesMs);
    return yield* mapValues(evaluator.budget, vector, timesMs.length, (x, step) =>
      transform(x, numbers[0]?.values[step] ?? 1),
    );
  };
}

const toSeconds = (timesMs: Float64Array) => timesMs.map((timeMs) => timeMs / 1_000);
const getString = (node: Expression) => (node.kind === "string" ? node.text : "");

function createSingleSeries(labels: Labels, values: Float64Array, present: Uint8Array): Vector {
  return { kind: "vector", rows: new Rows([labels]), name: "", values, present };
}

function toVector(values: Float64Array): Vector {
  return createSingleSeries(NO_LABELS, values, new Uint8Array(values.length).fill(1));
}

function* mapValues(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  transform: (x: number, step: number) => number,
): Generator<void, Vector> {
  budget.take(vector.values.length);
  const values = new Float64Array(vector.values.length);
  yield* forEachChunk(values.length, (from, to) => {
    for (let i = from; i < to; i++) {
      if (vector.present[i] === 1) values[i] = transform(vector.values[i] as number, i % steps);
    }
  });
  return yield* withoutName({ ...vector, values }, steps);
}

/** Returns a series that is 1 at each step where the node's result vector has no value. */
function* computeAbsence(node: Expression, { present }: Vector, steps: number): Generator<void, Vector> {
  const gaps = new Uint8Array(steps).fill(1);
  yield* forEachChunk(present.length, (from, to) => {
    for (let i = from; i < to; i++) if (present[i] === 1) gaps[i % steps] = 0;
  });
  return createSingleSeries(inferAbsentLabels(node), new Float64Array(steps).fill(1), gaps);
}

function* evaluateArguments(evaluator: Evaluation, [operand, ...others]: readonly Expression[], timesMs: Float64Array) {
  const numbers: Scalar[] = [];
  for (const other of others) numbers.push(yield* evaluator.scalar(other, timesMs));
  return { vector: yield* evaluator.vector(operand as Expression, timesMs), numbers };
}

function* evaluateOverTime(
  evaluator: Evaluation,
  name: string,
  parameters: readonly Expression[],
  timesMs: Float64Array,
): Generator<void, Vector> {
  const isRange = ({ kind }: Expression) => kind === "range" || kind === "subquery";
  const number = parameters.find((node) => !isRange(node));
  const numbers = number && (yield* evaluator.scalar(number, timesMs)).values;
  const range = parameters.find(isRange) as Expression;
  const cached = evaluator.overTime(name, range, numbers?.[0] ?? 0, timesMs);
  if (cached !== undefined)
    return NAME_PRESERVING_FUNCTIONS.has(name) ? cached : yield* withoutName(cached, timesMs.length);
  const { series, endsMs, rangeMs, samples: getSamples } = yield* evaluator.ranges(range, timesMs);
  const calculate = RANGE_FUNCTIONS[name] as (typeof RANGE_FUNCTIONS)[string];
  const steps = timesMs.length;
  const { values, present } = evaluator.budget.allocate(series.length, steps);
  let processed = 0;
  for (let row = 0; row < series.length; row++) {
    const { timesMs: sampleTimesMs, values: sampleValues } = getSamples(row);
    processed += sampleTimesMs.length;
    const view: RangeView = {
      timesMs: sampleTimesMs,
      values: sampleValues,
      from: 0,
      to: 0,
      startMs: 0,
      endMs: 0,
      nowMs: 0,
    };
    const sums = steps === 1 ? undefined : accumulatePairCounts(name, sampleValues);
    for (let step = 0; step < steps; step++) {
      view.endMs = endsMs[step] as number;
      view.startMs = view.endMs - rangeMs;
      view.nowMs = timesMs[step] as number;
      while (view.to < sampleTimesMs.length && (sampleTimesMs[view.to] as number) <= view.endMs) view.to++;
      while (view.from < view.to && (sampleTimesMs[view.from] as number) <= view.startMs) view.from++;
      processed += sums === undefined ? view.to - view.from : 1;
      if (processed > SAMPLES_PER_YIELD) {
        processed = 0;
        yield;
      }
      if (view.to === view.from) continue;
      const result =
        sums === undefined
          ? calculate(view, numbers?.[step] ?? 0)
          : (sums[view.to - 1] as number) - (sums[view.from] as number);
      if (result === undefined) continue;
      values[row * steps + step] = result;
      present[row * steps + step] = 1;
    }
  }
  return {
    kind: "vector",
    rows: new Rows(series.map(({ labels }) => labels)),
    name: collapseNames(series.map((samples) => samples.name)),
    values,
    present,
  };
}

/** Returns the labels for the result of absent(), derived from the selector's equality matchers. */
export function inferAbsentLabels(node: Expression): Labels {
  const selector = node.kind === "range" ? node.selector : node;
  if (selector.kind !== "selector") return NO_LABELS;
  const required = new Map<string, string>();
  const ambiguous = new Set([METRIC_NAME]);
  for (const { label, operator, value } of selector.matchers) {
    if (operator !== "=" || required.has(label)) ambiguous.add(label);
    else required.set(label, value);
  }
  return Labels.of([...required].filter(([label]) => !ambiguous.has(label)));
}

/** Sorts an instant vector by value. Results of range queries are not sorted. */
function sortVector(vector: Vector, steps: number, direction: 1 | -1): Vector {
  if (steps !== 1) return vector;
  const order = vector.rows.labels.map((_, row) => row).filter((row) => vector.present[row] === 1);
  order.sort(byValue(direction, (row) => vector.values[row] as number));
  return reorderRows(vector, order);
}

function* evaluateHistograms(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  calculate: (buckets: readonly Bucket[], step: number) => number,
): Generator<void, Vector> {
  const { groups, groupByRow: groupOf } = vector.rows.group("without", ["le"]);
  const members: { row: number; upperBound: number }[][] = groups.labels.map(() => []);
  for (const [row, labels] of vector.rows.labels.entries()) {
    const upperBound = parseNumber(labels.get("le"));
    if (upperBound !== undefined) members[groupOf[row] as number]?.push({ row, upperBound });
  }
  const { values, present } = budget.allocate(groups.count, steps);
  let processed = 0;
  for (const [group, rows] of members.entries()) {
    for (let step = 0; step < steps; step++) {
      processed += rows.length;
      if (processed > BUCKETS_PER_YIELD) {
        processed = 0;
        yield;
      }
      const presentRows = rows.filter(({ row }) => vector.present[row * steps + step] === 1);
      if (presentRows.length === 0) continue;
      if (new Set(presentRows.map(({ row }) => getRowName(vector, row))).size > 1) {
        throw new QueryError("evaluation", "histograms that differ only in the metric name would have the same labels");
      }
      const buckets = presentRows.map(({ row, upperBound }) => ({
        upperBound,
        count: vector.values[row * steps + step] as number,
      }));
      present[group * steps + step] = 1;
      values[group * steps + step] = calculate(buckets, step);
    }
  }
  return { kind: "vector", rows: groups, name: "", values, present };
}

function checkLabel(label: string, node: Expression | undefined): void {
  if (label !== "") return;
  throw new QueryError("evaluation", "the new label name must not be empty", node?.from);
}

function getNamedGroup(match: { group(name: string): string | null }, name: string): string {
  try {
    return match.group(name) ?? "";
  } catch {
    return "";
  }
}

interface TemplatePart {
  readonly text: string;
  /** The capture group whose match is inserted instead of `text`, if set. */
  readonly group?: string | undefined;
}

/** Parses the replacement of label_replace. Only "$1", "${name}" and "$$" have a special meaning. */
function parseTemplate(replacement: string): TemplatePart[] {
  const parts: TemplatePart[] = [];
  let end = 0;
  for (const match of replacement.matchAll(/\$\$|\$(\w+)|\$\{(\w+)\}/g)) {
    if (match.index > end) parts.push({ text: replacement.slice(end, match.index) });
    parts.push({ text: "$", group: match[1] ?? match[2] });
    end = match.index + match[0].length;
  }
  return [...parts, { text: replacement.slice(end) }];
}

/**
 * Sets a label on each series.
 * @param transform returns the parts of the new value; undefined leaves the series unchanged
 * @throws QueryError if two series get the same labels, or the value is too long
 */
function* relabel(
  budget: CellBudget,
  vector: Vector,
  steps: number,
  label: string,
  transform: (get: (name: string) => string) => readonly string[] | undefined,
): Generator<void, Vector> {
  const names: string[] = [];
  const labels: Labels[] = [];
  for (const [i, row] of vector.rows.labels.entries()) {
    const name = getRowName(vector, i);
    const parts = transform((source) => (source === METRIC_NAME ? name : row.get(source)));
    const characters = parts?.reduce((sum, part) => sum + part.length, 0) ?? 0;
    if (characters > CREATED_LABEL_CHARS_MAX) {
      throw new QueryError("limit", `the label ${label} would be longer than ${CREATED_LABEL_CHARS_MAX} characters`);
    }
    budget.takeLabels(row, characters);
    const value = parts?.join("");
    names.push(label === METRIC_NAME && value !== undefined ? value : name);
    labels.push(value === undefined || label === METRIC_NAME ? row : row.with(label, value));
    yield;
  }
  budget.take(vector.values.length);
  const result = { ...vector, rows: new Rows(labels), name: collapseNames(names) };
  return yield* mergeDuplicates(result, steps, () => `two series have the same labels after ${label} was set`);
}
