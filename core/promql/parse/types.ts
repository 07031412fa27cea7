/** Checks the types of operands and parameters. */
import { type Expression, isComparison, SET_OPERATORS, type ValueType } from "../ast.js";
import { QueryError } from "../error.js";
import { SIGNATURES, type Signature } from "../functions/signatures.js";

const TYPE_NAMES: Readonly<Record<ValueType, string>> = {
  vector: "an instant vector, such as load_one",
  scalar: "a number",
  string: 'a quoted string, such as "host"',
  matrix: "a range, such as load_one[5m]",
};

/** Returns the type of value that an expression evaluates to. */
export function inferType(expression: Expression): ValueType {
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
      return inferType(expression.operand);
    case "binary":
      return inferType(expression.left) === "scalar" && inferType(expression.right) === "scalar" ? "scalar" : "vector";
    case "call":
      return SIGNATURES.get(expression.name)?.returns ?? "vector";
  }
}

/**
 * Recursively checks that all operands and parameters have the required types.
 * @throws QueryError
 */
export function checkTypes(expression: Expression): void {
  const expect = (operand: Expression, type: ValueType, context: string) => {
    checkTypes(operand);
    const actual = inferType(operand);
    if (actual === type) return;
    const hint = actual === "vector" && type === "matrix" ? "; add a range such as [5m]" : "";
    throw new QueryError(
      "syntax",
      `${context} takes ${TYPE_NAMES[type]}, found ${TYPE_NAMES[actual]}${hint}`,
      operand.from,
    );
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
      const scalars = [left, right].filter((side) => inferType(side) === "scalar").length;
      if (isComparison(operator) && scalars === 2 && !bool) {
        throw new QueryError("syntax", `comparing two numbers requires "${operator} bool"`, from);
      }
      if ((SET_OPERATORS as readonly string[]).includes(operator) && scalars > 0) {
        throw new QueryError("syntax", `"${operator}" takes vectors on both sides, found a number`, from);
      }
      const { matching } = expression;
      if (scalars > 0 && (matching.labels.length > 0 || matching.by === "on" || matching.group !== "none")) {
        throw new QueryError("syntax", "on and ignoring require vectors on both sides", from);
      }
      break;
    }
    case "call":
      checkCall(expression, expect);
      break;
    default:
  }
}

function checkNumeric(operand: Expression, operator: string): void {
  checkTypes(operand);
  const type = inferType(operand);
  if (type === "vector" || type === "scalar") return;
  const hint =
    type === "string" && operator !== "-"
      ? '; match a string value as a label, as in os_name{value="Linux"}, and write a metric name with a space as {"CPU Temp"}'
      : type === "matrix"
        ? "; pass it to a function such as avg_over_time(...)"
        : "";
  throw new QueryError(
    "syntax",
    `"${operator}" takes numbers and vectors, found ${TYPE_NAMES[type]}${hint}`,
    operand.from,
  );
}

function checkCall(
  { name, parameters, from }: Extract<Expression, { kind: "call" }>,
  expect: (operand: Expression, type: ValueType, context: string) => void,
): void {
  const { parameters: types, optional, variadic } = SIGNATURES.get(name) as Signature;
  const [min, max] = [types.length - optional, variadic ? Number.POSITIVE_INFINITY : types.length];
  if (parameters.length < min || parameters.length > max) {
    const count = min === max ? `${min}` : variadic ? `at least ${min}` : `${min} or ${max}`;
    throw new QueryError(
      "syntax",
      `${name} takes ${count} ${count === "1" ? "argument" : "arguments"}, found ${parameters.length}`,
      from,
    );
  }
  for (const [i, operand] of parameters.entries())
    expect(operand, types[Math.min(i, types.length - 1)] as ValueType, name);
}
