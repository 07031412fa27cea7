import { COLLECTOR_PROBLEMS, toReasonMetric } from "../hosts/own-metrics.js";

/** The text metrics that explain why a metric is 0. */
const REASONS_FOR_ZERO = new Map([
  ["source_up", "source_error"],
  ["receiver_up", "receiver_error"],
  ["collector_part_up", "collector_part_error"],
  ["fs_mounted", "fs_missing"],
  ["fs_responding", "fs_silent"],
  ["gpu_ok", "gpu_faults"],
]);

/** The text metrics that explain why a metric is above 0. */
const REASONS_FOR_PROBLEMS = new Map<string, string>(COLLECTOR_PROBLEMS.map((name) => [name, toReasonMetric(name)]));

/**
 * Maps numeric metrics to the text metrics that explain a bad value. The evidence of an alert quotes the explanation,
 * as in "fs_mounted = 0: /scratch".
 */
export const REASON_METRICS: ReadonlyMap<string, string> = new Map([...REASONS_FOR_ZERO, ...REASONS_FOR_PROBLEMS]);

/** Returns the text metric that explains a value, or undefined if there is none. */
export function findReasonMetric(metric: string, value: number): string | undefined {
  return (value === 0 ? REASONS_FOR_ZERO : REASONS_FOR_PROBLEMS).get(metric);
}
