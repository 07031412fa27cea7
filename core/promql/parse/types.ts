/** Checks the types of operands and parameters. */
import { type Expression, isComparison, SET_OPERATORS, type ValueType } from "../ast.js";
import { QueryError } from "../error.js";
import { SIGNATURES, type Signature } from "../functions/signatures.js";

const TYPE_NAMES: Readonly<Record<ValueType, string>> = {
  vector: "an instant vector, such as load_one",
  scalar: "a number",
  string: 'a text in quotes, such as "host"',
  matrix: "a range, such as load_one[5m]",
};

export function typeOf(expression: Expression): ValueType {
  switch (expression.kind) {
    case "selector":
    case "aggregation":
      return "vector";
    case "range":
    case "subquery":
      return "matrix";
    case "number":
      return "scalar";
    case "string":
      return "string";
    case "negate":
      return typeOf(expression.operand);
    case "binary":
      return typeOf(expression.left) === "scalar" && typeOf(expression.right) === "scalar" ? "scalar" : "vector";
    case "call":
      return SIGNATURES.get(expression.name)?.returns ?? "vector";
  }
}

/** @throws QueryError */
export function checkTypes(expression: Expression): void {
  const expect = (part: Expression, type: ValueType, what: string) => {
    checkTypes(part);
    const found = typeOf(part);
    if (found === type) return;
    const hint = found === "vector" && type === "matrix" ? "; add a range such as [5m]" : "";
    throw new QueryError("syntax", `${what} takes ${TYPE_NAMES[type]}, found ${TYPE_NAMES[found]}${hint}`, part.from);
  };
  switch (expression.kind) {
    case "negate":
      checkNumeric(expression.operand, "-");
      break;
    case "subquery":
      expect(expression.operand, "vector", "a subquery");
      break;
    case "aggregation": {
      const { operator, operand, parameter } = expression;
      expect(operand, "vector", operator);
      if (parameter !== undefined) expect(parameter, operator === "count_values" ? "string" : "scalar", operator);
      break;
    }
    case "binary": {
      const { operator, left, right, bool, from } = expression;
      checkNumeric(left, operator);
      checkNumeric(right, operator);
      if (bool && !isComparison(operator)) throw new QueryError("syntax", "bool can only follow a comparison", from);
      const scalars = [left, right].filter((side) => typeOf(side) === "scalar").length;
      if (isComparison(operator) && scalars === 2 && !bool) {
        throw new QueryError("syntax", `two numbers are compared with "${operator} bool"`, from);
      }
      if ((SET_OPERATORS as readonly string[]).includes(operator) && scalars > 0) {
        throw new QueryError("syntax", `"${operator}" takes vectors on both sides, found a number`, from);
      }
      const { matching } = expression;
      if (scalars > 0 && (matching.labels.length > 0 || matching.by === "on" || matching.group !== "none")) {
        throw new QueryError("syntax", "on and ignoring need vectors on both sides", from);
      }
      break;
    }
    case "call":
      checkCall(expression, expect);
      break;
    default:
  }
}

function checkNumeric(part: Expression, operator: string): void {
  checkTypes(part);
  const type = typeOf(part);
  if (type === "vector" || type === "scalar") return;
  const hint =
    type === "string" && operator !== "-"
      ? '; a text is a label: os_name{value="Linux"}, and a metric with a space is {"CPU Temp"}'
      : type === "matrix"
        ? "; put it into a function such as avg_over_time(...)"
        : "";
  throw new QueryError(
    "syntax",
    `"${operator}" takes numbers and vectors, found ${TYPE_NAMES[type]}${hint}`,
    part.from,
  );
}

function checkCall(
  { name, parameters, from }: Extract<Expression, { kind: "call" }>,
  expect: (part: Expression, type: ValueType, what: string) => void,
): void {
  const { parameters: wanted, optional, variadic } = SIGNATURES.get(name) as Signature;
  const [least, most] = [wanted.length - optional, variadic ? Number.POSITIVE_INFINITY : wanted.length];
  if (parameters.length < least || parameters.length > most) {
    const count = least === most ? `${least}` : variadic ? `at least ${least}` : `${least} or ${most}`;
    throw new QueryError(
      "syntax",
      `${name} takes ${count} ${count === "1" ? "argument" : "arguments"}, found ${parameters.length}`,
      from,
    );
  }
  for (const [i, part] of parameters.entries()) expect(part, wanted[Math.min(i, wanted.length - 1)] as ValueType, name);
}
