/**
 * Determines which labels the result of an expression can have, so that references to impossible labels can be flagged.
 */
import type { Binary, Expression } from "./ast.js";
import { getChildren } from "./children.js";
import { METRIC_NAME } from "./labels.js";
import { getMetricName } from "./metric-name.js";
import { matches } from "./parse/matcher.js";

/** Whether a series of the metric can have the label. */
export type HasLabel = (metric: string, label: string) => boolean;

export interface MissingLabel {
  readonly offset: number;
  readonly message: string;
}

/** Aggregations that return some of the original series. */
const SELECTING_AGGREGATIONS = new Set(["topk", "bottomk"]);

const FILTERING_OPERATORS = new Set(["and", "unless"]);

/** Returns whether any series in the result of an expression could have the label. */
export function canHaveLabel(node: Expression, label: string, hasLabel: HasLabel): boolean {
  const canHave = (child: Expression | undefined) => child !== undefined && canHaveLabel(child, label, hasLabel);
  const isLabelLiteral = (child: Expression | undefined) => child?.kind === "string" && child.text === label;
  switch (node.kind) {
    case "selector": {
      const metric = getMetricName(node.matchers);
      return metric === undefined || hasLabel(metric, label);
    }
    case "aggregation":
      if (SELECTING_AGGREGATIONS.has(node.operator)) return canHave(node.operand);
      if (node.operator === "count_values" && isLabelLiteral(node.parameter)) return true;
      return node.labels.includes(label) === (node.grouping === "by") && canHave(node.operand);
    case "binary":
      return canBinaryHave(node, label, hasLabel);
    case "call":
      // label_replace and label_join create the label named in their second parameter.
      if (node.name.startsWith("label_") && isLabelLiteral(node.parameters[1])) return true;
      if (node.name === "absent" || node.name === "absent_over_time") return true;
      return node.parameters.some(canHave);
    default:
      return getChildren(node).some(canHave);
  }
}

function canBinaryHave({ operator, left, right, matching }: Binary, label: string, hasLabel: HasLabel): boolean {
  const [isLeft, isRight] = [left, right].map((side) => canHaveLabel(side, label, hasLabel));
  const { by, labels, group, include } = matching;
  if (FILTERING_OPERATORS.has(operator)) return isLeft === true;
  if (operator === "or") return isLeft === true || isRight === true;
  if (group === "left") return isLeft === true || include.includes(label);
  if (group === "right") return isRight === true || include.includes(label);
  return labels.includes(label) === (by === "on") && (isLeft === true || isRight === true);
}

const LABEL_REFERENCE = /\$labels\.(\w+)/g;

/**
 * Finds the labels that a template uses but that no result can have.
 * @param text a template that is applied to the expression's results
 */
export function findMissingTemplateLabels(text: string, node: Expression, hasLabel: HasLabel): MissingLabel[] {
  return Array.from(text.matchAll(LABEL_REFERENCE), ({ index, 1: label = "" }) => ({ offset: index, label }))
    .filter(({ label }) => !canHaveLabel(node, label, hasLabel))
    .map(({ offset, label }) => ({ offset, message: `$labels.${label} is empty: ${formatMissingLabel(label)}` }));
}

/**
 * Finds labels that are referenced in a selector, `by` clause or `on` clause but cannot exist on any of the input
 * series.
 */
export function findMissingLabels(node: Expression, hasLabel: HasLabel): MissingLabel[] {
  if (node.kind === "selector") {
    return node.matchers
      .filter((matcher) => matcher.label !== METRIC_NAME && !matches(matcher, ""))
      .filter(({ label }) => !canHaveLabel(node, label, hasLabel))
      .map(({ label }) => ({ offset: node.from, message: `this matches nothing: ${formatMissingLabel(label)}` }));
  }
  // Missing labels are not a problem for absent(), which is true when nothing matches.
  if (node.kind === "call" && node.name.startsWith("absent")) return [];
  const missing = getChildren(node).flatMap((child) => findMissingLabels(child, hasLabel));
  const check = (labels: readonly string[], operands: readonly Expression[], clause: string) => {
    for (const label of labels) {
      if (operands.every((operand) => canHaveLabel(operand, label, hasLabel))) continue;
      missing.push({ offset: node.from, message: `${clause} (${label}): ${formatMissingLabel(label)}` });
    }
  };
  if (node.kind === "aggregation" && node.grouping === "by") check(node.labels, [node.operand], "by");
  if (node.kind === "binary" && node.matching.by === "on") {
    check(node.matching.labels, [node.left, node.right], "on");
  }
  return missing;
}

function formatMissingLabel(label: string): string {
  const hint =
    label === "instance" || label === "job" ? "; only exporters set this label, so use host to distinguish hosts" : "";
  return `no series in the expression has the label ${JSON.stringify(label)}${hint}`;
}
