/** Finds the metric names in selectors. */
import type { Expression, Matcher } from "./ast.js";
import { getChildren } from "./children.js";
import { METRIC_NAME } from "./labels.js";

/** Returns the metric name that the matchers select, or undefined if they have no name or only a name pattern. */
export function getMetricName(matchers: readonly Matcher[]): string | undefined {
  return matchers.find(({ label, operator }) => label === METRIC_NAME && operator === "=")?.value;
}

/**
 * Lists the metric name of each selector in an expression, using "" for selectors that have no name or only a name
 * pattern.
 */
export function listMetricNames(node: Expression): string[] {
  if (node.kind === "selector") return [getMetricName(node.matchers) ?? ""];
  return getChildren(node).flatMap(listMetricNames);
}
