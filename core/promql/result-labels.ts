/** Which labels the result of an expression can have, to warn about labels that it can never have. */
import type { Binary, Expression } from "./ast.js";
import { childrenOf } from "./children.js";
import { METRIC_NAME } from "./labels.js";
import { metricNameOf } from "./metric-name.js";
import { matches } from "./parse/matcher.js";

/** Whether a series of the metric can have the label. */
export type HasLabel = (metric: string, label: string) => boolean;

export interface MissingLabel {
  readonly offset: number;
  readonly message: string;
}

/** Return some of the original series. */
const PICKING = new Set(["topk", "bottomk"]);

const SETS = new Set(["and", "unless"]);

export function canHaveLabel(node: Expression, label: string, has: HasLabel): boolean {
  const isIn = (one: Expression | undefined) => one !== undefined && canHaveLabel(one, label, has);
  const isText = (one: Expression | undefined) => one?.kind === "string" && one.text === label;
  switch (node.kind) {
    case "selector": {
      const metric = metricNameOf(node.matchers);
      return metric === undefined || has(metric, label);
    }
    case "aggregation":
      if (PICKING.has(node.operator)) return isIn(node.operand);
      if (node.operator === "count_values" && isText(node.parameter)) return true;
      return node.labels.includes(label) === (node.grouping === "by") && isIn(node.operand);
    case "binary":
      return canBinaryHave(node, label, has);
    case "call":
      // label_replace and label_join create the label named in their second parameter.
      if (node.name.startsWith("label_") && isText(node.parameters[1])) return true;
      if (node.name === "absent" || node.name === "absent_over_time") return true;
      return node.parameters.some(isIn);
    default:
      return childrenOf(node).some(isIn);
  }
}

function canBinaryHave({ operator, left, right, matching }: Binary, label: string, has: HasLabel): boolean {
  const [isLeft, isRight] = [left, right].map((side) => canHaveLabel(side, label, has));
  const { by, labels, group, include } = matching;
  if (SETS.has(operator)) return isLeft === true;
  if (operator === "or") return isLeft === true || isRight === true;
  if (group === "left") return isLeft === true || include.includes(label);
  if (group === "right") return isRight === true || include.includes(label);
  return labels.includes(label) === (by === "on") && (isLeft === true || isRight === true);
}

const IN_TEXTS = /\$labels\.(\w+)/g;

/**
 * @param text a template for results of the expression
 * @returns the labels used in it that no result can have
 */
export function missingInText(text: string, node: Expression, has: HasLabel): MissingLabel[] {
  return Array.from(text.matchAll(IN_TEXTS), ({ index, 1: label = "" }) => ({ offset: index, label }))
    .filter(({ label }) => !canHaveLabel(node, label, has))
    .map(({ offset, label }) => ({ offset, message: `$labels.${label} is empty: ${missingLabelMessage(label)}` }));
}

/** @returns the labels in selectors, `by` and `on` that none of the series can have */
export function missingLabels(node: Expression, has: HasLabel): MissingLabel[] {
  if (node.kind === "selector") {
    return node.matchers
      .filter((matcher) => matcher.label !== METRIC_NAME && !matches(matcher, ""))
      .filter(({ label }) => !canHaveLabel(node, label, has))
      .map(({ label }) => ({ offset: node.from, message: `this matches nothing: ${missingLabelMessage(label)}` }));
  }
  // absent() is true if nothing has the labels.
  if (node.kind === "call" && node.name.startsWith("absent")) return [];
  const found = childrenOf(node).flatMap((child) => missingLabels(child, has));
  const check = (labels: readonly string[], operands: readonly Expression[], what: string) => {
    for (const label of labels) {
      if (operands.every((operand) => canHaveLabel(operand, label, has))) continue;
      found.push({ offset: node.from, message: `${what} (${label}): ${missingLabelMessage(label)}` });
    }
  };
  if (node.kind === "aggregation" && node.grouping === "by") check(node.labels, [node.operand], "by");
  if (node.kind === "binary" && node.matching.by === "on") {
    check(node.matching.labels, [node.left, node.right], "on");
  }
  return found;
}

function missingLabelMessage(label: string): string {
  const hint = label === "instance" || label === "job" ? "; only exporters send it; use host to tell hosts apart" : "";
  return `no series there has the label ${JSON.stringify(label)}${hint}`;
}
