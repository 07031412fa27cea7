/** The interface of the evaluator for functions, which evaluate their parameters with it. */
import type { Expression, Selector } from "../ast.js";
import type { Samples, Scalar, Vector } from "../vector.js";
import type { CellBudget } from "./budget.js";

/** Series with the ranges of a function, one range for each step. */
export interface Ranges {
  readonly series: readonly Pick<Samples, "name" | "labels">[];
  /** Ends of the ranges, by step, epoch ms. */
  readonly endsMs: Float64Array;
  readonly rangeMs: number;
  /** Returns the samples of one series, valid until the next call: all at once could take too much memory. */
  readonly samples: (row: number) => Samples;
}

export interface Evaluation {
  readonly budget: CellBudget;
  /** Evaluates the parameters of absent() and absent_over_time(). */
  readonly absent: Evaluation;
  vector(node: Expression, timesMs: Float64Array): Generator<void, Vector>;
  scalar(node: Expression, timesMs: Float64Array): Generator<void, Scalar>;
  /** @param wanted "time": when the value was taken, seconds since 1970, instead of the value itself */
  instant(node: Selector, timesMs: Float64Array, wanted: "value" | "time"): Generator<void, Vector>;
  /** See Inputs.overTime. */
  overTime(name: string, node: Expression, parameter: number, timesMs: Float64Array): Vector | undefined;
  /** @param node a range selector or a subquery */
  ranges(node: Expression, timesMs: Float64Array): Generator<void, Ranges>;
}
