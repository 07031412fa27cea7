/** Parameters and result types of all functions, which are implemented in the other files of this directory. */
import type { ValueType } from "../ast.js";

export interface Signature {
  readonly parameters: readonly ValueType[];
  /** Number of trailing parameters that can be omitted. */
  readonly optional: number;
  /** Whether the last parameter may be repeated. */
  readonly variadic: boolean;
  readonly returns: ValueType;
}

const signatures = new Map<string, Signature>();

function add(names: string, parameters: readonly ValueType[], options: Partial<Omit<Signature, "parameters">> = {}) {
  for (const name of names.split(" ")) {
    signatures.set(name, { parameters, optional: 0, variadic: false, returns: "vector", ...options });
  }
}

add("abs ceil exp floor ln log2 log10 sgn sqrt deg rad", ["vector"]);
add("acos acosh asin asinh atan atanh cos cosh sin sinh tan tanh", ["vector"]);
add("absent timestamp sort sort_desc", ["vector"]);
add("clamp", ["vector", "scalar", "scalar"]);
add("clamp_max clamp_min", ["vector", "scalar"]);
add("round", ["vector", "scalar"], { optional: 1 });
add("minute hour day_of_week day_of_month day_of_year days_in_month month year", ["vector"], { optional: 1 });
add("avg_over_time count_over_time first_over_time last_over_time max_over_time min_over_time present_over_time", [
  "matrix",
]);
add("stddev_over_time stdvar_over_time sum_over_time absent_over_time", ["matrix"]);
add("changes delta deriv idelta increase irate rate resets", ["matrix"]);
add("quantile_over_time", ["scalar", "matrix"]);
add("predict_linear", ["matrix", "scalar"]);
add("histogram_quantile", ["scalar", "vector"]);
add("histogram_fraction", ["scalar", "scalar", "vector"]);
add("label_replace", ["vector", "string", "string", "string", "string"]);
add("label_join", ["vector", "string", "string", "string"], { optional: 1, variadic: true });
add("vector", ["scalar"]);
add("scalar", ["vector"], { returns: "scalar" });
add("time pi", [], { returns: "scalar" });

export const SIGNATURES: ReadonlyMap<string, Signature> = signatures;
