/** Formats a query on one line or, if it is too long, with each part on its own line. */
import type { Aggregation, Binary, Expression, Matching, Selector, TimeShift } from "../ast.js";
import { METRIC_NAME } from "../labels.js";
import { quoteString } from "./literals.js";
import { formatLabelName, formatPromDuration, isPlainName } from "./notation.js";
import { PRECEDENCE, parseQuery } from "./parse.js";

/** Maximum line length. */
const LINE_LENGTH_MAX = 100;
const INDENT = "  ";

/**
 * Pretty-prints a query. The meaning does not change, but comments are lost.
 * @throws QueryError
 */
export function formatQuery(text: string): string {
  return new Formatter(text).format(parseQuery(text), "");
}

/**
 * Formats an expression on one line.
 * @param source the text that the expression was parsed from; its numbers are kept as written
 */
export function formatExpression(expression: Expression, source: string): string {
  return new Formatter(source).format(expression);
}

class Formatter {
  /** The source text, which is used to preserve numbers as they were written, such as 5m or 0x1F. */
  readonly #source: string;

  constructor(source: string) {
    this.#source = source;
  }

  /**
   * Formats a node.
   * @param indent indentation of the current line; if undefined, everything goes on one line regardless of length
   */
  format(node: Expression, indent?: string): string {
    if (indent !== undefined) {
      const line = this.format(node);
      if (indent.length + line.length <= LINE_LENGTH_MAX) return line;
    }
    switch (node.kind) {
      case "number":
        return this.#formatNumber(node.value, this.#source.slice(node.from, node.to));
      case "string":
        return quoteString(node.text);
      case "selector":
        return formatSelector(node) + formatShift(node.shift);
      case "range":
        return `${formatSelector(node.selector)}[${formatPromDuration(node.rangeMs)}]${formatShift(node.selector.shift)}`;
      case "subquery": {
        const step = node.stepMs === undefined ? "" : formatPromDuration(node.stepMs);
        const operand = this.#formatOperand(
          node.operand,
          getPrecedence(node.operand) < Number.POSITIVE_INFINITY,
          indent,
        );
        return `${operand}[${formatPromDuration(node.rangeMs)}:${step}]${formatShift(node.shift)}`;
      }
      case "negate":
        return `-${this.#formatOperand(node.operand, getPrecedence(node.operand) < PRECEDENCE["^"], indent)}`;
      case "binary":
        return this.#formatBinary(node, indent);
      case "aggregation": {
        const parameters = node.parameter === undefined ? [node.operand] : [node.parameter, node.operand];
        return `${node.operator}${formatGrouping(node)}${this.#formatList(parameters, indent)}`;
      }
      case "call":
        return `${node.name}${this.#formatList(node.parameters, indent)}`;
    }
  }

  #formatBinary({ operator, left, right, bool, matching }: Binary, indent: string | undefined): string {
    const precedence = PRECEDENCE[operator];
    const isRightAssociative = operator === "^";
    const [a, b] = [getPrecedence(left), getPrecedence(right)];
    const isSigned = right.kind === "negate" || right.kind === "number";
    const before = this.#formatOperand(left, a < precedence || (a === precedence && isRightAssociative), indent);
    const after = this.#formatOperand(
      right,
      !isSigned && (b < precedence || (b === precedence && !isRightAssociative)),
      indent,
    );
    // An opening parenthesis after group_left would be parsed as the start of its labels.
    const noLabels = matching.group !== "none" && matching.include.length === 0 && after.startsWith("(") ? " ()" : "";
    const operatorText = `${operator}${bool ? " bool" : ""}${formatMatching(matching)}${noLabels}`;
    return `${before}${indent === undefined ? " " : `\n${indent}`}${operatorText} ${after}`;
  }

  #formatOperand(node: Expression, needsParentheses: boolean, indent: string | undefined): string {
    if (!needsParentheses) return this.format(node, indent);
    const line = `(${this.format(node)})`;
    return indent === undefined || indent.length + line.length <= LINE_LENGTH_MAX
      ? line
      : this.#formatList([node], indent);
  }

  #formatList(nodes: readonly Expression[], indent: string | undefined): string {
    if (indent === undefined || nodes.length === 0) return `(${nodes.map((node) => this.format(node)).join(", ")})`;
    const inner = indent + INDENT;
    return `(\n${nodes.map((node) => inner + this.format(node, inner)).join(",\n")}\n${indent})`;
  }

  #formatNumber(value: number, source: string): string {
    if (/^-?(?:[\w.]|[eE][-+])+$/.test(source)) return source;
    return (Object.is(value, -0) ? "-0" : String(value)).replace("Infinity", "Inf");
  }
}

/** Returns the precedence of the outermost operator. Unary minus ranks between * and ^. */
function getPrecedence(node: Expression): number {
  if (node.kind === "binary") return PRECEDENCE[node.operator];
  const isNegative =
    node.kind === "negate" || (node.kind === "number" && (node.value < 0 || Object.is(node.value, -0)));
  return isNegative ? PRECEDENCE["^"] - 0.5 : Number.POSITIVE_INFINITY;
}

function formatSelector({ matchers }: Selector): string {
  const [first, ...others] = matchers;
  const isNamed =
    first?.label === METRIC_NAME && first.operator === "=" && others.every(({ label }) => label !== METRIC_NAME);
  const isPlain = isNamed && isPlainName(first.value);
  const parts = (isNamed ? others : matchers).map(
    ({ label, operator, value }) => `${formatLabelName(label)}${operator}${quoteString(value)}`,
  );
  if (isNamed && !isPlain) parts.unshift(quoteString(first.value));
  return `${isPlain ? first.value : ""}${parts.length > 0 ? `{${parts.join(", ")}}` : ""}`;
}

function formatShift({ offsetMs, at }: TimeShift): string {
  const time = at === undefined ? "" : ` @ ${typeof at === "number" ? at / 1_000 : `${at}()`}`;
  return `${time}${offsetMs === 0 ? "" : ` offset ${formatPromDuration(offsetMs)}`}`;
}

const formatLabels = (labels: readonly string[]) => `(${labels.map(formatLabelName).join(", ")})`;

function formatGrouping({ grouping, labels }: Aggregation): string {
  return grouping === "by" && labels.length === 0 ? "" : ` ${grouping} ${formatLabels(labels)} `;
}

function formatMatching({ by, labels, group, include }: Matching): string {
  if (by === "ignoring" && labels.length === 0 && group === "none") return "";
  const side = group === "none" ? "" : ` group_${group}${include.length > 0 ? ` ${formatLabels(include)}` : ""}`;
  return ` ${by} ${formatLabels(labels)}${side}`;
}
