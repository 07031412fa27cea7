/** Finds conditions that are valid but probably not what the author intended. */
import { COMPARISON, type Expression } from "../../core/promql/ast.js";
import { getChildren } from "../../core/promql/children.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import type { Template } from "../rules/template/template.js";

export interface ConditionWarning {
  /** Position in the condition's text. */
  readonly offset: number;
  readonly message: string;
}

const FILTERING_OPERATORS = new Set<string>([...COMPARISON, "and", "unless"]);

/** Functions that expect counters. */
const COUNTER_FUNCTIONS = new Set(["rate", "irate", "increase"]);

/** Metrics that gmond already reports as per-second rates. */
const PER_SECOND_METRICS = new Set(["bytes_in", "bytes_out", "pkts_in", "pkts_out"]);

/** The other metrics of a stock gmond; none of them is a counter. */
const GAUGES = new Set(
  (
    "cpu_user cpu_nice cpu_system cpu_idle cpu_aidle cpu_wio cpu_steal cpu_num cpu_speed load_one load_five load_fifteen " +
    "mem_free mem_shared mem_buffers mem_cached mem_total swap_free swap_total disk_free disk_total part_max_used proc_run proc_total"
  ).split(" "),
);

/** Whether the metric is one that every gmond sends. */
export const isStockGangliaMetric = (metric: string): boolean => PER_SECOND_METRICS.has(metric) || GAUGES.has(metric);

/** Warns about counter functions that are applied to metrics that are not counters. */
export function findCounterWarnings(node: Expression): ConditionWarning[] {
  const nested = getChildren(node).flatMap(findCounterWarnings);
  const [range] = node.kind === "call" && COUNTER_FUNCTIONS.has(node.name) ? node.parameters : [];
  const metric = range?.kind === "range" ? getMetricName(range.selector.matchers) : undefined;
  if (node.kind !== "call" || metric === undefined) return nested;
  const message = PER_SECOND_METRICS.has(metric)
    ? `${metric} is already per second, so ${node.name}() does not apply; use ${metric} directly, or avg_over_time()`
    : GAUGES.has(metric)
      ? `${metric} is not a counter, so ${node.name}() does not apply; use delta() or deriv()`
      : undefined;
  return message === undefined ? nested : [{ offset: node.from, message }, ...nested];
}

/**
 * Returns a warning if the condition is true whenever a value exists, or undefined if the condition contains a
 * comparison or an existence test.
 */
export function findAlwaysTrueWarning(when: Expression): string | undefined {
  return isFiltering(when)
    ? undefined
    : "this fires for every series that has a value; add a comparison, as in load_one > 10";
}

function isFiltering(node: Expression): boolean {
  if (node.kind === "binary" && FILTERING_OPERATORS.has(node.operator) && !node.bool) return true;
  return (node.kind === "call" && node.name.startsWith("absent")) || getChildren(node).some(isFiltering);
}

/**
 * Warns if the description would show a constant, because "and" keeps the value of its left operand.
 * @returns undefined if the value is meaningful
 */
export function findConstantValueWarning(when: Expression, description: Template | undefined): string | undefined {
  if (description === undefined || !/\{\{[^}]*(?:\bvalue\b|\$value\b|\.Value\b)/.test(description.text))
    return undefined;
  if (when.kind !== "binary" || when.operator !== "and") return undefined;
  let first: Expression = when;
  while (first.kind === "binary" && first.operator === "and") first = first.left;
  if (first.kind !== "binary" || first.operator !== "==" || first.bool || first.right.kind !== "number")
    return undefined;
  return `the value shown is always ${first.right.value}, which comes from the first comparison in "when"; move the comparison you want to show to the front`;
}
