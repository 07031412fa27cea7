/** Finds the metric names in selectors. */
import type { Expression, Matcher } from "./ast.js";
import { childrenOf } from "./children.js";
import { METRIC_NAME } from "./labels.js";

/** @returns undefined if there is no name, or only a pattern */
export function metricNameOf(matchers: readonly Matcher[]): string | undefined {
  return matchers.find(({ label, operator }) => label === METRIC_NAME && operator === "=")?.value;
}

/** @returns the metric of each selector; "" if there is no name, or only a pattern */
export function namesIn(node: Expression): string[] {
  if (node.kind === "selector") return [metricNameOf(node.matchers) ?? ""];
  return childrenOf(node).flatMap(namesIn);
}
