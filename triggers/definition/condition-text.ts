/** Conditions in the configuration. */
import { z } from "zod";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { type Expression, SET_OPERATORS } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { typeOf } from "../../core/promql/parse/types.js";
import { parsedBy } from "./parsed-text.js";

export interface Condition {
  readonly text: string;
  readonly expression: Expression;
}

/** Whether a condition is currently true for a host; undefined if unknown. */
export type IsTrue = (condition: Condition, labels: AlertLabels) => boolean | undefined;

/** Stands for the number that `limits` gives for each host. */
const LIMIT = /\$limit\b/g;

/** As long as $limit, so that errors point to the right place in the original text. */
const ANY_LIMIT = "100000";

/** @throws QueryError with the offset of the error */
export function parseCondition(text: string): Condition {
  const expression = parseQuery(text);
  if (typeOf(expression) !== "vector") {
    const message =
      "this is one value, not a condition about hosts or other series, expected for example cpu_temp > 90";
    throw new QueryError("syntax", message, expression.from);
  }
  return { text, expression };
}

/**
 * Parses a condition that may contain $limit; the expression has a placeholder number instead.
 * @throws QueryError with the offset of the error
 */
export function parseWithLimit(text: string): Condition {
  return { text, expression: parseCondition(text.replace(LIMIT, ANY_LIMIT)).expression };
}

/** @returns the condition with the number in place of $limit */
export function withLimit({ text }: Condition, limit: number): Condition {
  return parseCondition(text.replace(LIMIT, String(limit)));
}

/** @returns the offset of the first $limit, or -1 */
export function limitIn({ text }: Condition): number {
  return text.search(LIMIT);
}

export const CONDITION_EXPECTED = 'expected a condition such as "cpu_temp > 90"';

/** Turns text into a Condition. Errors carry params.offset, the position in the text. */
export const condition = (parse: (text: string) => Condition = parseCondition) =>
  z.string(CONDITION_EXPECTED).transform(parsedBy(parse)).meta({ description: "PromQL, for example cpu_temp > 90" });

const HOST = "host";

/**
 * Whether a condition has a result for each host, not only for something larger such as a rack.
 * @returns false only if no series of the result can have the label `host`
 */
export function hasHost(node: Expression): boolean {
  switch (node.kind) {
    case "number":
    case "string":
      return false;
    case "negate":
      return hasHost(node.operand);
    case "call":
      // label_replace and label_join can create the label.
      return node.name.startsWith("label_") || node.parameters.some(hasHost);
    case "aggregation": {
      const { operator, grouping, labels, operand } = node;
      const isKept = operator === "topk" || operator === "bottomk" || labels.includes(HOST) === (grouping === "by");
      return isKept && hasHost(operand);
    }
    case "binary": {
      const { operator, left, right, matching } = node;
      const [isLeft, isRight] = [hasHost(left), hasHost(right)];
      if (operator === "or") return isLeft || isRight;
      if ((SET_OPERATORS as readonly string[]).includes(operator)) return isLeft;
      if (matching.group !== "none") return matching.include.includes(HOST) || isLeft || isRight;
      return matching.labels.includes(HOST) === (matching.by === "on") && (isLeft || isRight);
    }
    default:
      return true;
  }
}
