/** Derives the unit of an expression's values from the units of its metrics. */
import { type Binary, COMPARISON, type Expression, type Matcher, SET_OPERATORS } from "./ast.js";
import { METRIC_NAME } from "./labels.js";
import { matches } from "./parse/matcher.js";

const COUNTS = new Set(["count", "group", "count_values", "stdvar"]);
const KEEPING =
  /^(?:abs|ceil|floor|round|clamp|clamp_max|clamp_min|sort|sort_desc|label_replace|label_join|scalar|delta|idelta|increase|predict_linear|(?:avg|min|max|sum|last|stddev|quantile)_over_time)$/;
const PER_SECOND = new Set(["rate", "irate", "deriv"]);

/** @returns the unit that senders declare for the metrics that pass; undefined if it is unknown or differs between them */
export type DeclaredUnits = (isMeant: (metric: string) => boolean) => string | undefined;

/** @returns "" if the values have no unit, or it cannot be derived */
export function unitsOf(expression: Expression, declared: DeclaredUnits): string {
  const of = (part: Expression | undefined) => (part === undefined ? "" : unitsOf(part, declared));
  switch (expression.kind) {
    case "selector":
      return declared(nameTest(expression.matchers)) ?? "";
    case "range":
      return of(expression.selector);
    case "subquery":
    case "negate":
      return of(expression.operand);
    case "aggregation":
      return COUNTS.has(expression.operator) ? "" : of(expression.operand);
    case "call": {
      const units = expression.parameters.map(of).find((one) => one !== "") ?? "";
      if (PER_SECOND.has(expression.name)) return units === "" ? "" : `${units}/s`;
      return KEEPING.test(expression.name) ? units : "";
    }
    case "binary": {
      const { operator, left, right } = expression;
      const isChoice = [...COMPARISON, ...SET_OPERATORS].some((one) => one === operator);
      if (isChoice) return expression.bool ? "" : of(left) || of(right);
      if (operator === "+" || operator === "-") return of(left) || of(right);
      return isShare(expression, of) ? "%" : "";
    }
    default:
      return "";
  }
}

function nameTest(matchers: readonly Matcher[]): (metric: string) => boolean {
  const ofName = matchers.filter(({ label }) => label === METRIC_NAME);
  return (metric) => ofName.length > 0 && ofName.every((matcher) => matches(matcher, metric));
}

/** Matches 100 * used / total, with or without brackets around the quotient. */
function isShare({ operator, left, right }: Binary, of: (part: Expression) => string): boolean {
  if (operator === "/") {
    const part = left.kind === "binary" && left.operator === "*" ? besideHundred(left) : undefined;
    return part !== undefined && of(part) === of(right);
  }
  const part = operator === "*" ? besideHundred({ left, right }) : undefined;
  return part?.kind === "binary" && part.operator === "/" && of(part.left) === of(part.right);
}

function besideHundred({ left, right }: Pick<Binary, "left" | "right">): Expression | undefined {
  const isHundred = (part: Expression) => part.kind === "number" && part.value === 100;
  return isHundred(left) ? right : isHundred(right) ? left : undefined;
}
