/** Derives the unit of an expression's values from the units of its metrics. */
import { type Binary, COMPARISON, type Expression, type Matcher, SET_OPERATORS } from "./ast.js";
import { METRIC_NAME } from "./labels.js";
import { matches } from "./parse/matcher.js";

const UNITLESS_AGGREGATIONS = new Set(["count", "group", "count_values", "stdvar"]);
const UNIT_PRESERVING_FUNCTION_PATTERN =
  /^(?:abs|ceil|floor|round|clamp|clamp_max|clamp_min|sort|sort_desc|label_replace|label_join|scalar|delta|idelta|increase|predict_linear|(?:avg|min|max|sum|last|stddev|quantile)_over_time)$/;
const PER_SECOND_FUNCTIONS = new Set(["rate", "irate", "deriv"]);

/**
 * Returns the declared unit of the metrics that match the predicate, or undefined if the unit is unknown or
 * inconsistent.
 */
export type DeclaredUnits = (isSelected: (metric: string) => boolean) => string | undefined;

/** Infers the unit of an expression. Returns "" if the values are unitless or the unit cannot be inferred. */
export function inferUnits(expression: Expression, declared: DeclaredUnits): string {
  const infer = (part: Expression | undefined) => (part === undefined ? "" : inferUnits(part, declared));
  switch (expression.kind) {
    case "selector":
      return declared(createNameTest(expression.matchers)) ?? "";
    case "range":
      return infer(expression.selector);
    case "subquery":
    case "negate":
      return infer(expression.operand);
    case "aggregation":
      return UNITLESS_AGGREGATIONS.has(expression.operator) ? "" : infer(expression.operand);
    case "call": {
      const units = expression.parameters.map(infer).find((candidate) => candidate !== "") ?? "";
      if (PER_SECOND_FUNCTIONS.has(expression.name)) return units === "" ? "" : `${units}/s`;
      return UNIT_PRESERVING_FUNCTION_PATTERN.test(expression.name) ? units : "";
    }
    case "binary": {
      const { operator, left, right } = expression;
      const isFilter = [...COMPARISON, ...SET_OPERATORS].some((candidate) => candidate === operator);
      if (isFilter) return expression.bool ? "" : infer(left) || infer(right);
      if (operator === "+" || operator === "-") return infer(left) || infer(right);
      return isPercentage(expression, infer) ? "%" : "";
    }
    default:
      return "";
  }
}

function createNameTest(matchers: readonly Matcher[]): (metric: string) => boolean {
  const nameMatchers = matchers.filter(({ label }) => label === METRIC_NAME);
  return (metric) => nameMatchers.length > 0 && nameMatchers.every((matcher) => matches(matcher, metric));
}

/** Matches 100 * used / total, with or without parentheses around the quotient. */
function isPercentage({ operator, left, right }: Binary, infer: (part: Expression) => string): boolean {
  if (operator === "/") {
    const part = left.kind === "binary" && left.operator === "*" ? findFactorBesideHundred(left) : undefined;
    return part !== undefined && infer(part) === infer(right);
  }
  const part = operator === "*" ? findFactorBesideHundred({ left, right }) : undefined;
  return part?.kind === "binary" && part.operator === "/" && infer(part.left) === infer(part.right);
}

function findFactorBesideHundred({ left, right }: Pick<Binary, "left" | "right">): Expression | undefined {
  const isHundred = (part: Expression) => part.kind === "number" && part.value === 100;
  return isHundred(left) ? right : isHundred(right) ? left : undefined;
}
