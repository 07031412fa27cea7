/** Parses PromQL into a tree with correct types. */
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
import { childrenOf } from "../children.js";
import { QueryError } from "../error.js";
import { SIGNATURES } from "../functions/signatures.js";
import { durationMs, parseNumber, parseString } from "./literals.js";
import { labelName, NO_SHIFT, readSelector } from "./selector.js";
import { unknownFunction } from "./syntax-error.js";
import { type Token, Tokens } from "./tokens.js";
import { checkTypes } from "./types.js";
import { RESERVED } from "./written.js";

/** Longer than any real query of a person or dashboard. */
const TEXT_MAX = 100_000;

/** Maximum nesting of brackets and operators, because each level needs stack space. */
const DEPTH_MAX = 200;

const PLAIN_MATCHING: Matching = { by: "ignoring", labels: [], group: "none", include: [] };

/** Precedence of operators; higher ones bind more tightly. */
export const STRENGTH: Readonly<Record<BinaryOperator, number>> = {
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

/** @throws QueryError with the position of the error */
export function parseQuery(text: string): Expression {
  if (text.length > TEXT_MAX) throw new QueryError("limit", `a query has at most ${TEXT_MAX} characters`);
  const tokens = new Tokens(text);
  if (tokens.isAtEnd) throw new QueryError("syntax", "the query is empty", 0);
  const expression = new Parser(tokens).expression(0);
  if (!tokens.isAtEnd) throw tokens.unexpected();
  checkDepth(expression);
  checkTypes(expression);
  return expression;
}

const tooDeep = (offset: number) => new QueryError("limit", `more than ${DEPTH_MAX} levels of nesting`, offset);

/** A long a + b + c ... is nested too, although it was parsed without recursion. */
function checkDepth(expression: Expression): void {
  let level: Expression[] = [expression];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > DEPTH_MAX) throw tooDeep((level[0] as Expression).from);
    level = level.flatMap(childrenOf);
  }
}

class Parser {
  readonly #tokens: Tokens;

  constructor(tokens: Tokens) {
    this.#tokens = tokens;
  }

  /** @param least operators with a lower precedence are left to the caller */
  expression(depth: number, least = 0): Expression {
    const tokens = this.#tokens;
    if (depth > DEPTH_MAX) throw tooDeep(tokens.next.from);
    let left = this.#signed(depth);
    for (;;) {
      const operator = OPERATORS.find((known) => tokens.is(known));
      if (operator === undefined || STRENGTH[operator] < least) return left;
      tokens.take();
      const bool = tokens.skip("bool");
      const matching = this.#matching(operator);
      // Operators are left-associative, except ^: 2 ^ 3 ^ 2 is 2 ^ (3 ^ 2).
      const right = this.expression(depth + 1, STRENGTH[operator] + (operator === "^" ? 0 : 1));
      left = { kind: "binary", operator, left, right, bool, matching, from: left.from, to: right.to };
    }
  }

  /** The precedence of a sign is below ^ and above all others. */
  #signed(depth: number): Expression {
    const tokens = this.#tokens;
    if (!tokens.is("-") && !tokens.is("+")) return this.#modified(depth);
    const { text: sign, from } = tokens.take();
    const operand = this.expression(depth + 1, STRENGTH["^"]);
    if (sign === "+") return { ...operand, from };
    if (operand.kind === "number") return { ...operand, value: -operand.value, from };
    return { kind: "negate", operand, from, to: operand.to };
  }

  #modified(depth: number): Expression {
    const tokens = this.#tokens;
    // An expression in brackets takes no modifier, except a subquery.
    let isClosed = tokens.is("(");
    let expression = this.#operand(depth);
    for (;;) {
      if (tokens.is("[")) {
        expression = this.#ranged(expression, isClosed);
        isClosed = false;
      } else if (tokens.is("offset") || tokens.is("@")) expression = this.#shifted(expression, isClosed);
      else return expression;
    }
  }

  #operand(depth: number): Expression {
    const tokens = this.#tokens;
    const { kind, text, from, to } = tokens.next;
    if (tokens.is("{")) return readSelector(tokens, undefined);
    if (tokens.skip("(")) {
      const inner = this.expression(depth + 1);
      if (!tokens.skip(")")) throw tokens.unexpected();
      return { ...inner, from, to: tokens.end };
    }
    if (kind === "sign" || kind === "end") throw tokens.unexpected();
    if (kind === "number" || /^(?:inf|nan)$/i.test(text)) return { kind: "number", value: this.#number(), from, to };
    if (kind === "string") return { kind: "string", text: parseString(tokens.take().text, from), from, to };
    if (RESERVED.has(text.toLowerCase())) throw tokens.unexpected();
    const word = tokens.take();
    const aggregation = AGGREGATIONS.find((name) => name === text.toLowerCase());
    if (aggregation !== undefined && ["(", "by", "without"].some((next) => tokens.is(next))) {
      return this.#aggregation(aggregation, word, depth);
    }
    return tokens.is("(") ? this.#call(word, depth) : readSelector(tokens, word);
  }

  #call({ text: name, from }: Token, depth: number): Call {
    if (!SIGNATURES.has(name)) throw unknownFunction(name, from);
    return { kind: "call", name, parameters: this.#parameters(depth), from, to: this.#tokens.end };
  }

  #parameters(depth: number): Expression[] {
    const tokens = this.#tokens;
    const parameters: Expression[] = [];
    tokens.expect("(");
    if (tokens.skip(")")) return parameters;
    do parameters.push(this.expression(depth + 1));
    while (tokens.skip(","));
    if (!tokens.skip(")")) throw tokens.unexpected();
    return parameters;
  }

  #aggregation(operator: Aggregation["operator"], { from }: Token, depth: number): Aggregation {
    const before = this.#grouping();
    const parameters = this.#parameters(depth);
    const { grouping, labels } = before ?? this.#grouping() ?? { grouping: "by", labels: [] };
    const example = AGGREGATION_EXAMPLES[operator];
    const wanted = example === undefined ? 1 : 2;
    const operand = parameters[wanted - 1];
    if (operand === undefined || parameters.length !== wanted) {
      const takes = `${operator} takes ${wanted === 1 ? "1 argument" : "2 arguments"}, found ${parameters.length}`;
      throw new QueryError("syntax", `${takes}; for example ${example ?? `${operator}(load_one)`}`, from);
    }
    const parameter = wanted === 2 ? parameters[0] : undefined;
    return { kind: "aggregation", operator, operand, parameter, grouping, labels, from, to: this.#tokens.end };
  }

  #grouping(): Pick<Aggregation, "grouping" | "labels"> | undefined {
    for (const grouping of ["by", "without"] as const) {
      if (this.#tokens.skip(grouping)) return { grouping, labels: this.#labels() };
    }
    return undefined;
  }

  #matching(operator: BinaryOperator): Matching {
    const tokens = this.#tokens;
    const { from } = tokens.next;
    const by = (["on", "ignoring"] as const).find((word) => tokens.skip(word));
    if (by === undefined) return PLAIN_MATCHING;
    const labels = this.#labels();
    const group = (["left", "right"] as const).find((side) => tokens.skip(`group_${side}`)) ?? "none";
    if (group === "none") return { by, labels, group, include: [] };
    if ((SET_OPERATORS as readonly string[]).includes(operator)) {
      throw new QueryError("syntax", `"${operator}" matches many with many and takes no group_${group}`, from);
    }
    const include = tokens.is("(") ? this.#labels() : [];
    const twice = by === "on" && include.find((label) => labels.includes(label));
    if (twice) throw new QueryError("syntax", `label "${twice}" is in both on and group_${group}`, from);
    return { by, labels, group, include };
  }

  #labels(): string[] {
    const tokens = this.#tokens;
    const labels: string[] = [];
    tokens.expect("(", "expected labels in brackets, such as (host)");
    while (!tokens.is(")")) {
      labels.push(labelName(tokens, "expected a label, such as host").name);
      if (!tokens.skip(",")) break;
    }
    tokens.expect(")", 'expected "," or ")"');
    return labels;
  }

  #ranged(operand: Expression, isClosed: boolean): Expression {
    const tokens = this.#tokens;
    const { from } = operand;
    tokens.expect("[");
    const rangeMs = this.#duration();
    if (tokens.skip(":")) {
      const stepMs = tokens.is("]") ? undefined : this.#duration();
      tokens.expect("]");
      return { kind: "subquery", operand, rangeMs, stepMs, shift: NO_SHIFT, from, to: tokens.end };
    }
    tokens.expect("]", 'expected "]", or ":" and a step');
    if (operand.kind !== "selector" || isClosed) {
      throw new QueryError(
        "syntax",
        "only a metric has samples in a range; for other expressions, write [5m:1m]",
        from,
      );
    }
    if (operand.shift !== NO_SHIFT) throw new QueryError("syntax", "offset and @ must follow the range", from);
    return { kind: "range", selector: operand, rangeMs, from, to: tokens.end };
  }

  /** The modifier applies to the selector, even if it follows the range. */
  #shifted(operand: Expression, isClosed: boolean): Expression {
    const { text, from } = this.#tokens.next;
    const shift = text === "@" ? { at: this.#at() } : { offsetMs: this.#offset() };
    const to = this.#tokens.end;
    const add = (before: TimeShift): TimeShift => {
      const isTwice = text === "@" ? before.at !== undefined : before.offsetMs !== 0;
      if (isTwice) throw new QueryError("syntax", `${text} is given twice`, from);
      return { ...before, ...shift };
    };
    if (operand.kind === "range" && !isClosed) {
      const { selector } = operand;
      return { ...operand, selector: { ...selector, shift: add(selector.shift) }, to };
    }
    if ((operand.kind === "selector" || operand.kind === "subquery") && !isClosed) {
      return { ...operand, shift: add(operand.shift), to };
    }
    throw new QueryError("syntax", `${text} must follow a metric or a subquery`, from);
  }

  #offset(): number {
    this.#tokens.take();
    return this.#sign() * this.#duration("expected a duration, such as 5m or 1h30m", 0);
  }

  #at(): number | "start" | "end" {
    const tokens = this.#tokens;
    tokens.take();
    for (const named of ["start", "end"] as const) {
      if (!tokens.skip(named)) continue;
      tokens.expect("(");
      tokens.expect(")");
      return named;
    }
    const sign = this.#sign();
    const { kind } = tokens.next;
    if (kind !== "number") throw tokens.unexpected("expected seconds since 1970, start() or end()");
    return Math.round(sign * this.#number() * 1_000);
  }

  #sign(): 1 | -1 {
    if (this.#tokens.skip("-")) return -1;
    this.#tokens.skip("+");
    return 1;
  }

  #number(): number {
    const { text, from } = this.#tokens.take();
    const number = parseNumber(text);
    if (number === undefined) throw new QueryError("syntax", `${text} is not a number`, from);
    return number;
  }

  #duration(expected = "expected a duration above zero, such as 5m or 1h30m", leastMs = 1): number {
    const { kind, text } = this.#tokens.next;
    const ms = kind === "number" ? durationMs(text) : undefined;
    if (ms === undefined || ms < leastMs) throw this.#tokens.unexpected(expected);
    this.#tokens.take();
    return ms;
  }
}

/** Aggregations with a second argument. */
const AGGREGATION_EXAMPLES: Partial<Record<Aggregation["operator"], string>> = {
  topk: "topk(3, load_one)",
  bottomk: "bottomk(3, load_one)",
  quantile: "quantile(0.9, load_one)",
  count_values: 'count_values("value", cpu_num)',
};
