/** Determines what to chart next to an alert: the first metric in the condition, and its limit. */
import { findCommonLimit } from "../model/alerts/comparison.js";
import { type BinaryOperator, type Expression, isComparison } from "./ast.js";
import { getMetricName, listMetricNames } from "./metric-name.js";
import { parseQuery } from "./parse/parse.js";

export interface ChartSubject {
  readonly metric: string;
  /** The number that the metric is compared with, if any. */
  readonly limit: number | undefined;
}

/** Built-in series that hold only a boolean state or the duration of that state. They are not worth charting. */
export const FLAG_METRICS: ReadonlySet<string> = new Set([
  "up",
  "source_up",
  "planned_absence",
  "host_silence_seconds",
]);

/**
 * Finds the metric and the limit to chart for a condition.
 * @param condition the condition as configured
 * @param evidence the evidence of its alerts, which contains the value of $limit
 * @returns undefined if a chart would not help
 */
export function findChartSubject(condition: string, evidence: Iterable<string> = []): ChartSubject | undefined {
  const expression = tryParseCondition(substituteLimit(condition, evidence));
  if (expression === undefined) return undefined;
  const [compared] = findComparisons(expression);
  if (compared !== undefined) return FLAG_METRICS.has(compared.metric) ? undefined : compared;
  const metric = listMetricNames(expression).find((name) => name !== "" && !FLAG_METRICS.has(name));
  return metric === undefined ? undefined : { metric, limit: undefined };
}

/** Replaces $limit in a condition with the value from the alerts, or with NaN if the alerts have different values. */
export function substituteLimit(condition: string, evidence: Iterable<string>): string {
  return condition.replace(/\$limit\b/g, String(findCommonLimit(evidence) ?? Number.NaN));
}

/** Parses a condition. Returns undefined on failure, which can happen for a condition from an earlier configuration. */
export function tryParseCondition(condition: string): Expression | undefined {
  try {
    return parseQuery(condition);
  } catch {
    return undefined;
  }
}

/** Lists the metrics that are compared directly with a number. */
function* findComparisons(expression: Expression): Generator<ChartSubject> {
  if (expression.kind !== "binary") return;
  const { operator, left, right } = expression;
  const pairs = [
    [left, right],
    [right, left],
  ] as const;
  for (const [operand, other] of isComparison(operator) ? pairs : []) {
    const metric = operand.kind === "selector" ? getMetricName(operand.matchers) : undefined;
    const limit = evaluateConstant(other);
    if (metric !== undefined && limit !== undefined) {
      yield { metric, limit: Number.isNaN(limit) ? undefined : limit };
    }
  }
  yield* findComparisons(left);
  yield* findComparisons(right);
}

/** Evaluates constant expressions: "90 - 5" is 85. */
function evaluateConstant(node: Expression): number | undefined {
  if (node.kind === "number") return node.value;
  if (node.kind !== "binary") return undefined;
  const [left, right] = [evaluateConstant(node.left), evaluateConstant(node.right)];
  return left === undefined || right === undefined ? undefined : ARITHMETIC_FUNCTIONS[node.operator]?.(left, right);
}

const ARITHMETIC_FUNCTIONS: Partial<Record<BinaryOperator, (a: number, b: number) => number>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
};
