/** Parses PromQL into a type-checked syntax tree. */
import {
  AGGREGATIONS,
  type Aggregation,
  ARITHMETIC,
  type BinaryOperator,
  type Call,
  COMPARISON,
  type Expression,
  type Matching,
  SET_OPERATORS,
  type TimeShift,
} from "../ast.js";
import { getChildren } from "../children.js";
import { QueryError } from "../error.js";
import { SIGNATURES } from "../functions/signatures.js";
import { parseDurationOrSeconds, parseNumber, parseString } from "./literals.js";
import { RESERVED_WORDS } from "./notation.js";
import { NO_SHIFT, readLabelName, readSelector } from "./selector.js";
import { createUnknownFunctionError } from "./syntax-error.js";
import { type Token, Tokens } from "./tokens.js";
import { checkTypes } from "./types.js";

/** Maximum query length. It is longer than any real query from a user or dashboard. */
const QUERY_CHARS_MAX = 100_000;

/** Maximum nesting depth of parentheses and operators. It is limited because each level uses stack space. */
const DEPTH_MAX = 200;

const PLAIN_MATCHING: Matching = { by: "ignoring", labels: [], group: "none", include: [] };

/** Operator precedence; operators with higher values bind more tightly. */
export const PRECEDENCE: Readonly<Record<BinaryOperator, number>> = {
  or: 1,
  and: 2,
  unless: 2,
  "==": 3,
  "!=": 3,
  ">": 3,
  "<": 3,
  ">=": 3,
  "<=": 3,
  "+": 4,
  "-": 4,
  "*": 5,
  "/": 5,
  "%": 5,
  atan2: 5,
  "^": 6,
};

const OPERATORS: readonly BinaryOperator[] = [...ARITHMETIC, ...COMPARISON, ...SET_OPERATORS];

/**
 * Parses a query, and checks its size and types.
 * @throws QueryError with the position of the error
 */
export function parseQuery(text: string): Expression {
  if (text.length > QUERY_CHARS_MAX)
    throw new QueryError("limit", `a query can have at most ${QUERY_CHARS_MAX} characters`);
  const tokens = new Tokens(text);
  if (tokens.isAtEnd) throw new QueryError("syntax", "the query is empty", 0);
  const expression = new Parser(tokens).parseExpression(0);
  if (!tokens.isAtEnd) throw tokens.createUnexpectedTokenError();
  checkDepth(expression);
  checkTypes(expression);
  return expression;
}

const createTooDeepError = (offset: number) =>
  new QueryError("limit", `more than ${DEPTH_MAX} levels of nesting`, offset);

/**
 * Checks the depth of the tree. A long chain such as a + b + c also produces a deep tree, even though it is parsed
 * without recursion.
 */
function checkDepth(expression: Expression): void {
  let level: Expression[] = [expression];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > DEPTH_MAX) throw createTooDeepError((level[0] as Expression).from);
    level = level.flatMap(getChildren);
  }
}

class Parser {
  readonly #tokens: Tokens;

  constructor(tokens: Tokens) {
    this.#tokens = tokens;
  }

  /**
   * Parses an expression by precedence climbing.
   * @param minPrecedence operators with a lower precedence are left to the caller
   */
  parseExpression(depth: number, minPrecedence = 0): Expression {
    const tokens = this.#tokens;
    if (depth > DEPTH_MAX) throw createTooDeepError(tokens.next.from);
    let left = this.#parseUnary(depth);
    for (;;) {
      const operator = OPERATORS.find((candidate) => tokens.is(candidate));
      if (operator === undefined || PRECEDENCE[operator] < minPrecedence) return left;
      tokens.take();
      const bool = tokens.skip("bool");
      const matching = this.#parseMatching(operator);
      // Operators are left-associative, except ^: 2 ^ 3 ^ 2 is 2 ^ (3 ^ 2).
      const right = this.parseExpression(depth + 1, PRECEDENCE[operator] + (operator === "^" ? 0 : 1));
      left = { kind: "binary", operator, left, right, bool, matching, from: left.from, to: right.to };
    }
  }

  /**
   * Parses an operand with an optional sign, which binds less tightly than ^ but more tightly than all other operators.
   */
  #parseUnary(depth: number): Expression {
    const tokens = this.#tokens;
    if (!tokens.is("-") && !tokens.is("+")) return this.#parsePostfix(depth);
    const { text: sign, from } = tokens.take();
    const operand = this.parseExpression(depth + 1, PRECEDENCE["^"]);
    if (sign === "+") return { ...operand, from };
    if (operand.kind === "number") return { ...operand, value: -operand.value, from };
    return { kind: "negate", operand, from, to: operand.to };
  }

  #parsePostfix(depth: number): Expression {
    const tokens = this.#tokens;
    // A parenthesized expression accepts no modifiers other than a subquery.
    let isParenthesized = tokens.is("(");
    let expression = this.#parseOperand(depth);
    for (;;) {
      if (tokens.is("[")) {
        expression = this.#parseRange(expression, isParenthesized);
        isParenthesized = false;
      } else if (tokens.is("offset") || tokens.is("@")) expression = this.#parseShift(expression, isParenthesized);
      else return expression;
    }
  }

  #parseOperand(depth: number): Expression {
    const tokens = this.#tokens;
    const { kind, text, from, to } = tokens.next;
    if (tokens.is("{")) return readSelector(tokens, undefined);
    if (tokens.skip("(")) {
      const inner = this.parseExpression(depth + 1);
      if (!tokens.skip(")")) throw tokens.createUnexpectedTokenError();
      return { ...inner, from, to: tokens.end };
    }
    if (kind === "sign" || kind === "end") throw tokens.createUnexpectedTokenError();
    if (kind === "number" || /^(?:inf|nan)$/i.test(text))
      return { kind: "number", value: this.#parseNumber(), from, to };
    if (kind === "string") return { kind: "string", text: parseString(tokens.take().text, from), from, to };
    if (RESERVED_WORDS.has(text.toLowerCase())) throw tokens.createUnexpectedTokenError();
    const word = tokens.take();
    const aggregation = AGGREGATIONS.find((name) => name === text.toLowerCase());
    if (aggregation !== undefined && ["(", "by", "without"].some((next) => tokens.is(next))) {
      return this.#parseAggregation(aggregation, word, depth);
    }
    return tokens.is("(") ? this.#parseCall(word, depth) : readSelector(tokens, word);
  }

  #parseCall({ text: name, from }: Token, depth: number): Call {
    if (!SIGNATURES.has(name)) throw createUnknownFunctionError(name, from);
    return { kind: "call", name, parameters: this.#parseParameters(depth), from, to: this.#tokens.end };
  }

  #parseParameters(depth: number): Expression[] {
    const tokens = this.#tokens;
    const parameters: Expression[] = [];
    tokens.expect("(");
    if (tokens.skip(")")) return parameters;
    do parameters.push(this.parseExpression(depth + 1));
    while (tokens.skip(","));
    if (!tokens.skip(")")) throw tokens.createUnexpectedTokenError();
    return parameters;
  }

  #parseAggregation(operator: Aggregation["operator"], { from }: Token, depth: number): Aggregation {
    const before = this.#parseGrouping();
    const parameters = this.#parseParameters(depth);
    const { grouping, labels } = before ?? this.#parseGrouping() ?? { grouping: "by", labels: [] };
    const example = AGGREGATION_EXAMPLES[operator];
    const arity = example === undefined ? 1 : 2;
    const operand = parameters[arity - 1];
    if (operand === undefined || parameters.length !== arity) {
      const message = `${operator} takes ${arity === 1 ? "1 argument" : "2 arguments"}, found ${parameters.length}`;
      throw new QueryError("syntax", `${message}; for example ${example ?? `${operator}(load_one)`}`, from);
    }
    const parameter = arity === 2 ? parameters[0] : undefined;
    return { kind: "aggregation", operator, operand, parameter, grouping, labels, from, to: this.#tokens.end };
  }

  #parseGrouping(): Pick<Aggregation, "grouping" | "labels"> | undefined {
    for (const grouping of ["by", "without"] as const) {
      if (this.#tokens.skip(grouping)) return { grouping, labels: this.#parseLabels() };
    }
    return undefined;
  }

  #parseMatching(operator: BinaryOperator): Matching {
    const tokens = this.#tokens;
    const { from } = tokens.next;
    const by = (["on", "ignoring"] as const).find((word) => tokens.skip(word));
    if (by === undefined) return PLAIN_MATCHING;
    const labels = this.#parseLabels();
    const group = (["left", "right"] as const).find((side) => tokens.skip(`group_${side}`)) ?? "none";
    if (group === "none") return { by, labels, group, include: [] };
    if ((SET_OPERATORS as readonly string[]).includes(operator)) {
      throw new QueryError("syntax", `"${operator}" matches many-to-many and does not allow group_${group}`, from);
    }
    const include = tokens.is("(") ? this.#parseLabels() : [];
    const duplicate = by === "on" && include.find((label) => labels.includes(label));
    if (duplicate) throw new QueryError("syntax", `label "${duplicate}" is in both on and group_${group}`, from);
    return { by, labels, group, include };
  }

  #parseLabels(): string[] {
    const tokens = this.#tokens;
    const labels: string[] = [];
    tokens.expect("(", "expected labels in parentheses, such as (host)");
    while (!tokens.is(")")) {
      labels.push(readLabelName(tokens, "expected a label, such as host").name);
      if (!tokens.skip(",")) break;
    }
    tokens.expect(")", 'expected "," or ")"');
    return labels;
  }

  #parseRange(operand: Expression, isParenthesized: boolean): Expression {
    const tokens = this.#tokens;
    const { from } = operand;
    tokens.expect("[");
    const rangeMs = this.#parseDuration();
    if (tokens.skip(":")) {
      const stepMs = tokens.is("]") ? undefined : this.#parseDuration();
      tokens.expect("]");
      return { kind: "subquery", operand, rangeMs, stepMs, shift: NO_SHIFT, from, to: tokens.end };
    }
    tokens.expect("]", 'expected "]", or ":" and a step');
    if (operand.kind !== "selector" || isParenthesized) {
      throw new QueryError(
        "syntax",
        "a range can only follow a metric selector; for other expressions, use a subquery such as [5m:1m]",
        from,
      );
    }
    if (operand.shift !== NO_SHIFT) throw new QueryError("syntax", "offset and @ must follow the range", from);
    return { kind: "range", selector: operand, rangeMs, from, to: tokens.end };
  }

  /**
   * Parses an offset or @ modifier. The modifier applies to the selector even when it is written after the range, as in
   * x[5m] offset 1h.
   */
  #parseShift(operand: Expression, isParenthesized: boolean): Expression {
    const { text, from } = this.#tokens.next;
    const shift = text === "@" ? { at: this.#parseAt() } : { offsetMs: this.#parseOffset() };
    const to = this.#tokens.end;
    const add = (before: TimeShift): TimeShift => {
      const isDuplicate = text === "@" ? before.at !== undefined : before.offsetMs !== 0;
      if (isDuplicate) throw new QueryError("syntax", `${text} is specified twice`, from);
      return { ...before, ...shift };
    };
    if (operand.kind === "range" && !isParenthesized) {
      const { selector } = operand;
      return { ...operand, selector: { ...selector, shift: add(selector.shift) }, to };
    }
    if ((operand.kind === "selector" || operand.kind === "subquery") && !isParenthesized) {
      return { ...operand, shift: add(operand.shift), to };
    }
    throw new QueryError("syntax", `${text} must follow a metric or a subquery`, from);
  }

  #parseOffset(): number {
    this.#tokens.take();
    return this.#parseSign() * this.#parseDuration("expected a duration, such as 5m or 1h30m", 0);
  }

  #parseAt(): number | "start" | "end" {
    const tokens = this.#tokens;
    tokens.take();
    for (const keyword of ["start", "end"] as const) {
      if (!tokens.skip(keyword)) continue;
      tokens.expect("(");
      tokens.expect(")");
      return keyword;
    }
    const sign = this.#parseSign();
    const { kind } = tokens.next;
    if (kind !== "number") throw tokens.createUnexpectedTokenError("expected a Unix timestamp, start() or end()");
    return Math.round(sign * this.#parseNumber() * 1_000);
  }

  #parseSign(): 1 | -1 {
    if (this.#tokens.skip("-")) return -1;
    this.#tokens.skip("+");
    return 1;
  }

  #parseNumber(): number {
    const { text, from } = this.#tokens.take();
    const number = parseNumber(text);
    if (number === undefined) throw new QueryError("syntax", `${text} is not a number`, from);
    return number;
  }

  #parseDuration(expected = "expected a positive duration, such as 5m or 1h30m", minMs = 1): number {
    const { kind, text } = this.#tokens.next;
    const ms = kind === "number" ? parseDurationOrSeconds(text) : undefined;
    if (ms === undefined || ms < minMs) throw this.#tokens.createUnexpectedTokenError(expected);
    this.#tokens.take();
    return ms;
  }
}

/** Usage examples for the aggregations that take a second argument. */
const AGGREGATION_EXAMPLES: Partial<Record<Aggregation["operator"], string>> = {
  topk: "topk(3, load_one)",
  bottomk: "bottomk(3, load_one)",
  quantile: "quantile(0.9, load_one)",
  count_values: 'count_values("value", cpu_num)',
};
