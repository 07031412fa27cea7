/** The source of series for the evaluator: loaded history for queries, the current columns for triggers. */
import type { RangeSelector, Selector } from "../ast.js";
import type { Samples, Vector } from "../vector.js";

export interface Inputs {
  /**
   * Returns the values of the selector's series at each of these times, to which time shifts have already been applied.
   * @param timesMs epoch ms, never decreasing
   * @param wanted "time": when the value was taken, seconds since 1970, instead of the value itself
   */
  instant(selector: Selector, timesMs: Float64Array, wanted: "value" | "time"): Generator<void, Vector>;

  /** Returns at least the samples with fromMs < time <= toMs, possibly more. */
  samples(selector: Selector, fromMs: number, toMs: number): readonly Samples[];

  /**
   * Returns a series as functions of ranges see it, if that is more than its samples.
   * @returns valid until the next call, because a day of a thousand hosts does not fit in memory
   */
  seen?(selector: Selector, samples: Samples): Samples;

  /**
   * Returns the result of a function of a range, if the inputs maintain it.
   * @param parameter the function's number, 0 if it takes none
   * @returns undefined: the result must be calculated from the samples
   */
  overTime?(name: string, range: RangeSelector, parameter: number, timesMs: Float64Array): Vector | undefined;
}
