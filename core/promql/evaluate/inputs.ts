/** The source of series for the evaluator: loaded history for queries, the current columns for triggers. */
import type { RangeSelector, Selector } from "../ast.js";
import type { Samples, Vector } from "../vector.js";

export interface Inputs {
  /**
   * Returns the values of the selector's series at each of the given times.
   * @param timesMs non-decreasing times in epoch ms, with time shifts already applied
   * @param field "time" returns the sample's timestamp (Unix time in seconds) instead of its value
   */
  instant(selector: Selector, timesMs: Float64Array, field: "value" | "time"): Generator<void, Vector>;

  /** Returns at least the samples in the range (fromMs, toMs]. The result may include samples outside that range. */
  samples(selector: Selector, fromMs: number, toMs: number): readonly Samples[];

  /**
   * Adds the implied samples that range functions need in addition to the raw samples. Only some inputs implement this.
   * The result is valid only until the next call, because a day of expanded data for a thousand hosts does not fit in
   * memory.
   */
  expandSamples?(selector: Selector, samples: Samples): Samples;

  /**
   * Returns the result of a range function, if the inputs have it precomputed.
   * @param parameter the function's numeric parameter, or 0 if it takes none
   * @returns undefined if the result must be calculated from the samples
   */
  overTime?(name: string, range: RangeSelector, parameter: number, timesMs: Float64Array): Vector | undefined;
}
