/** The subject of the chart beside an alert: the first metric of the condition, and its limit. */
import { commonLimit } from "../model/alerts/comparison.js";
import { type BinaryOperator, type Expression, isComparison } from "./ast.js";
import { metricNameOf, namesIn } from "./metric-name.js";
import { parseQuery } from "./parse/parse.js";

export interface ChartSubject {
  readonly metric: string;
  /** The number that it is compared with, if any. */
  readonly limit: number | undefined;
}

/** Series of our own that only say whether something holds, or for how long: no chart tells more. */
export const FLAGS: ReadonlySet<string> = new Set(["up", "source_up", "planned_absence", "host_silence_seconds"]);

/**
 * @param condition as configured
 * @param evidence of its alerts, which contains the value of $limit
 * @returns undefined if a chart would not help
 */
export function chartSubject(condition: string, evidence: Iterable<string> = []): ChartSubject | undefined {
  const expression = expressionOf(withLimitOf(condition, evidence));
  if (expression === undefined) return undefined;
  const [compared] = comparisonsIn(expression);
  if (compared !== undefined) return FLAGS.has(compared.metric) ? undefined : compared;
  const metric = namesIn(expression).find((name) => name !== "" && !FLAGS.has(name));
  return metric === undefined ? undefined : { metric, limit: undefined };
}

/** @returns the condition with $limit replaced by its value in the alerts, or by NaN if they differ */
export function withLimitOf(condition: string, evidence: Iterable<string>): string {
  return condition.replace(/\$limit\b/g, String(commonLimit(evidence) ?? Number.NaN));
}

/** @returns undefined if it cannot be parsed, such as a condition of an earlier configuration */
export function expressionOf(condition: string): Expression | undefined {
  try {
    return parseQuery(condition);
  } catch {
    return undefined;
  }
}

/** Lists the metrics that are compared directly with a number. */
function* comparisonsIn(expression: Expression): Generator<ChartSubject> {
  if (expression.kind !== "binary") return;
  const { operator, left, right } = expression;
  const pairs = [
    [left, right],
    [right, left],
  ] as const;
  for (const [one, other] of isComparison(operator) ? pairs : []) {
    const metric = one.kind === "selector" ? metricNameOf(one.matchers) : undefined;
    const limit = constantOf(other);
    if (metric !== undefined && limit !== undefined) {
      yield { metric, limit: Number.isNaN(limit) ? undefined : limit };
    }
  }
  yield* comparisonsIn(left);
  yield* comparisonsIn(right);
}

/** Evaluates constant expressions: "90 - 5" is 85. */
function constantOf(node: Expression): number | undefined {
  if (node.kind === "number") return node.value;
  if (node.kind !== "binary") return undefined;
  const [left, right] = [constantOf(node.left), constantOf(node.right)];
  return left === undefined || right === undefined ? undefined : CALCULATE[node.operator]?.(left, right);
}

const CALCULATE: Partial<Record<BinaryOperator, (a: number, b: number) => number>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
};
