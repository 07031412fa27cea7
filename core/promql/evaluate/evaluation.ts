/** The interface through which functions evaluate their parameters. */
import type { Expression, Selector } from "../ast.js";
import type { Samples, Scalar, Vector } from "../vector.js";
import type { CellBudget } from "./budget.js";

/** The input of a range function: series, and one range for each step. */
export interface Ranges {
  readonly series: readonly Pick<Samples, "name" | "labels">[];
  /** End of the range for each step, in epoch ms. */
  readonly endsMs: Float64Array;
  readonly rangeMs: number;
  /**
   * Returns the samples of one series. The result is valid only until the next call, because holding all series at once
   * could take too much memory.
   */
  readonly samples: (row: number) => Samples;
}

export interface Evaluation {
  readonly budget: CellBudget;
  /** The evaluator for the parameters of absent() and absent_over_time(). */
  readonly absent: Evaluation;
  vector(node: Expression, timesMs: Float64Array): Generator<void, Vector>;
  scalar(node: Expression, timesMs: Float64Array): Generator<void, Scalar>;
  /**
   * Evaluates a selector at each of the given times.
   * @param field "time" returns the sample's timestamp (Unix time in seconds) instead of its value
   */
  instant(node: Selector, timesMs: Float64Array, field: "value" | "time"): Generator<void, Vector>;
  /** Returns the precomputed result of a range function, if there is one; see Inputs.overTime. */
  overTime(name: string, node: Expression, parameter: number, timesMs: Float64Array): Vector | undefined;
  /**
   * Returns the series and ranges for a range function.
   * @param node a range selector or a subquery
   */
  ranges(node: Expression, timesMs: Float64Array): Generator<void, Ranges>;
}
