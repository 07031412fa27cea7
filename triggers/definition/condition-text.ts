/** Parses and inspects the conditions in the configuration. */
import { z } from "zod";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { type Expression, SET_OPERATORS } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { inferType } from "../../core/promql/parse/types.js";
import { createParseTransform } from "./parsed-text.js";

export interface Condition {
  readonly text: string;
  readonly expression: Expression;
}

/** Whether a condition is currently true for a host; undefined if unknown. */
export type ConditionTest = (condition: Condition, labels: AlertLabels) => boolean | undefined;

/** Matches $limit, the placeholder for the per-host threshold from `limits`. */
const LIMIT_PATTERN = /\$limit\b/g;

/** Stand-in value for $limit. It has the same length as "$limit", so that error positions match the original text. */
const DUMMY_LIMIT = "100000";

/**
 * Parses a PromQL condition, which must evaluate to an instant vector.
 * @throws QueryError with the offset of the error
 */
export function parseCondition(text: string): Condition {
  const expression = parseQuery(text);
  if (inferType(expression) !== "vector") {
    const message =
      "this expression returns a single value rather than series; expected a condition such as cpu_temp > 90";
    throw new QueryError("syntax", message, expression.from);
  }
  return { text, expression };
}

/**
 * Parses a condition that may contain $limit, which is replaced with a dummy number in the parsed expression.
 * @throws QueryError with the offset of the error
 */
export function parseWithLimit(text: string): Condition {
  return { text, expression: parseCondition(text.replace(LIMIT_PATTERN, DUMMY_LIMIT)).expression };
}

/** Returns the condition with the number substituted for $limit. */
export function withLimit({ text }: Condition, limit: number): Condition {
  return parseCondition(text.replace(LIMIT_PATTERN, String(limit)));
}

/** Returns the offset of the first $limit, or -1 if there is none. */
export function findLimitOffset({ text }: Condition): number {
  return text.search(LIMIT_PATTERN);
}

export const CONDITION_EXPECTED = 'expected a condition such as "cpu_temp > 90"';

/** Creates a schema that parses a string into a Condition. Errors include params.offset, the position in the string. */
export const condition = (parse: (text: string) => Condition = parseCondition) =>
  z
    .string(CONDITION_EXPECTED)
    .transform(createParseTransform(parse))
    .meta({ description: "PromQL, for example cpu_temp > 90" });

const HOST = "host";

/**
 * Whether a condition produces per-host results, as opposed to only aggregates such as per-rack results.
 * @returns false only if no series in the result can have the label `host`
 */
export function hasHost(node: Expression): boolean {
  switch (node.kind) {
    case "number":
    case "string":
      return false;
    case "negate":
      return hasHost(node.operand);
    case "call":
      // label_replace and label_join can add a `host` label.
      return node.name.startsWith("label_") || node.parameters.some(hasHost);
    case "aggregation": {
      const { operator, grouping, labels, operand } = node;
      const keepsHost = operator === "topk" || operator === "bottomk" || labels.includes(HOST) === (grouping === "by");
      return keepsHost && hasHost(operand);
    }
    case "binary": {
      const { operator, left, right, matching } = node;
      const [leftHasHost, rightHasHost] = [hasHost(left), hasHost(right)];
      if (operator === "or") return leftHasHost || rightHasHost;
      if ((SET_OPERATORS as readonly string[]).includes(operator)) return leftHasHost;
      if (matching.group !== "none") return matching.include.includes(HOST) || leftHasHost || rightHasHost;
      return matching.labels.includes(HOST) === (matching.by === "on") && (leftHasHost || rightHasHost);
    }
    default:
      return true;
  }
}
