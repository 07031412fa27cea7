/** Finds conditions that are valid but probably not what was meant. */
import { COMPARISON, type Expression } from "../../core/promql/ast.js";
import { childrenOf } from "../../core/promql/children.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import type { Template } from "../rules/template/template.js";

export interface ConditionWarning {
  /** In the condition's text. */
  readonly offset: number;
  readonly message: string;
}

const DECIDING = new Set<string>([...COMPARISON, "and", "unless"]);

/** Functions for values that only grow. */
const OF_COUNTERS = new Set(["rate", "irate", "increase"]);

/** gmond already reports these per second. */
const PER_SECOND = new Set(["bytes_in", "bytes_out", "pkts_in", "pkts_out"]);

/** The other metrics of a stock gmond; none of them is a counter. */
const LEVELS = new Set(
  (
    "cpu_user cpu_nice cpu_system cpu_idle cpu_aidle cpu_wio cpu_steal cpu_num cpu_speed load_one load_five load_fifteen " +
    "mem_free mem_shared mem_buffers mem_cached mem_total swap_free swap_total disk_free disk_total part_max_used proc_run proc_total"
  ).split(" "),
);

/** Whether every gmond sends the metric. */
export const isOfGanglia = (metric: string): boolean => PER_SECOND.has(metric) || LEVELS.has(metric);

/** Warns of counter functions applied to other metrics. */
export function counterWarnings(node: Expression): ConditionWarning[] {
  const inside = childrenOf(node).flatMap(counterWarnings);
  const [range] = node.kind === "call" && OF_COUNTERS.has(node.name) ? node.parameters : [];
  const metric = range?.kind === "range" ? metricNameOf(range.selector.matchers) : undefined;
  if (node.kind !== "call" || metric === undefined) return inside;
  const message = PER_SECOND.has(metric)
    ? `${metric} is per second already, so ${node.name}() of it is wrong; use ${metric} itself, or avg_over_time()`
    : LEVELS.has(metric)
      ? `${metric} goes up and down, so ${node.name}() of it is wrong; use delta() or deriv()`
      : undefined;
  return message === undefined ? inside : [{ offset: node.from, message }, ...inside];
}

/** @returns undefined if the condition compares something or checks whether something exists */
export function alwaysWarning(when: Expression): string | undefined {
  return decides(when) ? undefined : "this fires wherever there is a value; compare it, as in load_one > 10";
}

function decides(node: Expression): boolean {
  if (node.kind === "binary" && DECIDING.has(node.operator) && !node.bool) return true;
  return (node.kind === "call" && node.name.startsWith("absent")) || childrenOf(node).some(decides);
}

/**
 * Warns if the description shows a constant, because "and" keeps the value on its left.
 * @returns undefined if the value is useful
 */
export function valueWarning(when: Expression, description: Template | undefined): string | undefined {
  if (description === undefined || !/\{\{[^}]*(?:\bvalue\b|\$value\b|\.Value\b)/.test(description.text))
    return undefined;
  if (when.kind !== "binary" || when.operator !== "and") return undefined;
  let first: Expression = when;
  while (first.kind === "binary" && first.operator === "and") first = first.left;
  if (first.kind !== "binary" || first.operator !== "==" || first.bool || first.right.kind !== "number")
    return undefined;
  return `the value shown is always ${first.right.value}, that of the first comparison in "when"; put the one to be shown first`;
}
