import type { Expression, Selector, TimeShift } from "../ast.js";
import { QueryError } from "../error.js";
import { getRowName, type Matrix, type Samples, type Scalar, type Value, type Vector } from "../vector.js";
import { aggregate } from "./aggregate.js";
import { applyBinary } from "./binary.js";
import { type CellBudget, forEachChunk } from "./budget.js";
import { callFunction } from "./calls.js";
import type { Evaluation, Ranges } from "./evaluation.js";
import type { Inputs } from "./inputs.js";
import { withoutName } from "./names.js";

export interface EvaluatorOptions {
  readonly inputs: Inputs;
  /** Values of @ start() and @ end(), epoch ms. */
  readonly startMs: number;
  readonly endMs: number;
  /** The step for subqueries that do not specify one. */
  readonly defaultStepMs: number;
  /** The cell budget, which is shared with the inputs. */
  readonly budget: CellBudget;
  /** The evaluator for the parameters of absent() and absent_over_time(). Defaults to this one. */
  readonly absent?: Evaluator | undefined;
}

/**
 * Evaluates an expression tree at one or more points in time. This class implements only PromQL; the inputs define
 * which value a series has at a given time.
 *
 * It uses generators, so that a large query does not block other work: at each `yield`, the caller may run something
 * else.
 */
export class Evaluator implements Evaluation {
  readonly budget: CellBudget;
  readonly absent: Evaluator;
  readonly #options: EvaluatorOptions;

  constructor(options: EvaluatorOptions) {
    this.#options = options;
    this.budget = options.budget;
    this.absent = options.absent ?? this;
  }

  /**
   * Evaluates an expression at each of the given times.
   * @throws QueryError
   */
  *evaluate(node: Expression, timesMs: Float64Array): Generator<void, Value> {
    const steps = timesMs.length;
    // Yield even for a subexpression that contains only numbers, because there may be thousands of them.
    if (steps > 1) yield;
    switch (node.kind) {
      case "number":
        return { kind: "scalar", values: new Float64Array(steps).fill(node.value) };
      case "string":
        return { kind: "string", text: node.text };
      case "selector":
        return yield* this.instant(node, timesMs, "value");
      case "negate": {
        const operand = yield* this.evaluate(node.operand, timesMs);
        if (operand.kind === "string") throw new Error("BUG: a string passed the type check");
        this.budget.take(operand.values.length);
        const values = new Float64Array(operand.values.length);
        yield* forEachChunk(values.length, (from, to) => {
          for (let i = from; i < to; i++) values[i] = -(operand.values[i] as number);
        });
        return operand.kind === "scalar" ? { ...operand, values } : yield* withoutName({ ...operand, values }, steps);
      }
      case "binary": {
        const left = yield* this.evaluate(node.left, timesMs);
        const right = yield* this.evaluate(node.right, timesMs);
        return yield* applyBinary(node, left, right, steps, this.budget);
      }
      case "aggregation": {
        const parameter = node.parameter && (yield* this.evaluate(node.parameter, timesMs));
        const operand = yield* this.vector(node.operand, timesMs);
        return yield* aggregate(node, operand, parameter, steps, this.budget);
      }
      case "call":
        return yield* callFunction(this, node, timesMs);
      case "range":
      case "subquery":
        throw new QueryError(
          "evaluation",
          "a range has no value at a single point in time; pass it to a function",
          node.from,
        );
    }
  }

  *vector(node: Expression, timesMs: Float64Array): Generator<void, Vector> {
    const value = yield* this.evaluate(node, timesMs);
    if (value.kind !== "vector") throw new Error(`BUG: a ${value.kind} passed the type check`);
    return value;
  }

  *scalar(node: Expression, timesMs: Float64Array): Generator<void, Scalar> {
    const value = yield* this.evaluate(node, timesMs);
    if (value.kind !== "scalar") throw new Error(`BUG: a ${value.kind} passed the type check`);
    return value;
  }

  /** Evaluates a range selector or subquery at one point in time, and returns the samples in the range. */
  *matrix(node: Expression, timeMs: number): Generator<void, Matrix> {
    const { series, endsMs, rangeMs, samples } = yield* this.ranges(node, Float64Array.of(timeMs));
    const endMs = endsMs[0] as number;
    const selected: Samples[] = [];
    for (let row = 0; row < series.length; row++) {
      yield;
      const { name, labels, timesMs, values } = samples(row);
      const from = timesMs.findIndex((sampleMs) => sampleMs > endMs - rangeMs);
      const to = timesMs.findLastIndex((sampleMs) => sampleMs <= endMs) + 1;
      if (from < 0 || from >= to) continue;
      this.budget.take(to - from);
      selected.push({ name, labels, timesMs: timesMs.slice(from, to), values: values.slice(from, to) });
    }
    return { kind: "matrix", series: selected };
  }

  instant(node: Selector, timesMs: Float64Array, field: "value" | "time"): Generator<void, Vector> {
    return this.#options.inputs.instant(node, this.#shiftTimes(timesMs, node.shift), field);
  }

  overTime(name: string, node: Expression, parameter: number, timesMs: Float64Array): Vector | undefined {
    return node.kind === "range" ? this.#options.inputs.overTime?.(name, node, parameter, timesMs) : undefined;
  }

  *ranges(node: Expression, timesMs: Float64Array): Generator<void, Ranges> {
    if (node.kind === "range") {
      const endsMs = this.#shiftTimes(timesMs, node.selector.shift);
      const [firstMs, lastMs] = getBounds(endsMs);
      const series = this.#options.inputs.samples(node.selector, firstMs - node.rangeMs, lastMs);
      const samples = (row: number) => {
        const stored = series[row] as Samples;
        return this.#options.inputs.expandSamples?.(node.selector, stored) ?? stored;
      };
      return { series, endsMs, rangeMs: node.rangeMs, samples };
    }
    if (node.kind !== "subquery") throw new Error(`BUG: a ${node.kind} passed the type check`);
    const endsMs = this.#shiftTimes(timesMs, node.shift);
    const stepMs = node.stepMs ?? this.#options.defaultStepMs;
    const { firstMs, count } = computeSubquerySteps(getBounds(endsMs), node.rangeMs, stepMs);
    this.budget.take(count);
    const times = new Float64Array(count);
    for (let i = 0; i < count; i++) times[i] = firstMs + i * stepMs;
    const inner = yield* this.vector(node.operand, times);
    const series = inner.rows.labels.map((labels, row) => ({ name: getRowName(inner, row), labels }));
    return { series, endsMs, rangeMs: node.rangeMs, samples: (row) => extractSamples(inner, row, times) };
  }

  #shiftTimes(timesMs: Float64Array, { offsetMs, at }: TimeShift): Float64Array {
    const { startMs, endMs } = this.#options;
    const fixedMs = at === "start" ? startMs : at === "end" ? endMs : at;
    if (fixedMs !== undefined) return new Float64Array(timesMs.length).fill(fixedMs - offsetMs);
    return offsetMs === 0 ? timesMs : timesMs.map((timeMs) => timeMs - offsetMs);
  }
}

function getBounds(timesMs: Float64Array): [number, number] {
  return [timesMs[0] ?? 0, timesMs.at(-1) ?? 0];
}

/**
 * Maximum number of steps in a subquery, equivalent to two years at one-minute steps. It also bounds the work done for
 * one series without yielding.
 */
const SUBQUERY_STEPS_MAX = 1_000_000;

/**
 * Returns the first evaluation time and the number of steps of a subquery. The times are aligned to multiples of the
 * step, so that results do not depend on when the query starts.
 * @throws QueryError if there are too many steps
 */
export function computeSubquerySteps([fromMs, toMs]: [number, number], rangeMs: number, stepMs: number) {
  const first = Math.floor((fromMs - rangeMs) / stepMs) + 1;
  const count = Math.max(0, Math.floor(toMs / stepMs) - first + 1);
  if (count <= SUBQUERY_STEPS_MAX) return { firstMs: first * stepMs, count };
  const limitText = `a subquery can have at most ${SUBQUERY_STEPS_MAX} steps`;
  throw new QueryError("limit", `${limitText}, found ${count}; use a larger step`);
}

/** Returns the samples of one row: the steps at which the series has a value. */
function extractSamples(vector: Vector, row: number, times: Float64Array): Samples {
  const base = row * times.length;
  const timesMs = new Float64Array(times.length);
  const values = new Float64Array(times.length);
  let count = 0;
  for (let step = 0; step < times.length; step++) {
    if (vector.present[base + step] !== 1) continue;
    timesMs[count] = times[step] as number;
    values[count++] = vector.values[base + step] as number;
  }
  const labels = vector.rows.labels[row] as Samples["labels"];
  return {
    name: getRowName(vector, row),
    labels,
    timesMs: timesMs.subarray(0, count),
    values: values.subarray(0, count),
  };
}
