/** Formats a query: on one line, or if it is too long, with one line for each part. */
import type { Aggregation, Binary, Expression, Matching, Selector, TimeShift } from "../ast.js";
import { METRIC_NAME } from "../labels.js";
import { quoted } from "./literals.js";
import { parseQuery, STRENGTH } from "./parse.js";
import { isPlainName, writtenDuration, writtenLabel } from "./written.js";

/** Maximum length of a line. */
const WIDTH = 100;
const INDENT = "  ";

/**
 * The meaning does not change, but comments are lost.
 * @throws QueryError
 */
export function formatQuery(text: string): string {
  return new Formatter(text).written(parseQuery(text), "");
}

/** @param source the text that the expression was parsed from; its numbers are kept as written */
export function writtenExpression(expression: Expression, source: string): string {
  return new Formatter(source).written(expression);
}

class Formatter {
  /** Numbers are kept as written: 5m, 0x1F. */
  readonly #source: string;

  constructor(source: string) {
    this.#source = source;
  }

  /** @param indent indentation of the current line; undefined: everything on one line, however long */
  written(node: Expression, indent?: string): string {
    if (indent !== undefined) {
      const line = this.written(node);
      if (indent.length + line.length <= WIDTH) return line;
    }
    switch (node.kind) {
      case "number":
        return this.#number(node.value, this.#source.slice(node.from, node.to));
      case "string":
        return quoted(node.text);
      case "selector":
        return writtenSelector(node) + writtenShift(node.shift);
      case "range":
        return `${writtenSelector(node.selector)}[${writtenDuration(node.rangeMs)}]${writtenShift(node.selector.shift)}`;
      case "subquery": {
        const step = node.stepMs === undefined ? "" : writtenDuration(node.stepMs);
        const operand = this.#operand(node.operand, strengthOf(node.operand) < Number.POSITIVE_INFINITY, indent);
        return `${operand}[${writtenDuration(node.rangeMs)}:${step}]${writtenShift(node.shift)}`;
      }
      case "negate":
        return `-${this.#operand(node.operand, strengthOf(node.operand) < STRENGTH["^"], indent)}`;
      case "binary":
        return this.#binary(node, indent);
      case "aggregation": {
        const parameters = node.parameter === undefined ? [node.operand] : [node.parameter, node.operand];
        return `${node.operator}${writtenGrouping(node)}${this.#list(parameters, indent)}`;
      }
      case "call":
        return `${node.name}${this.#list(node.parameters, indent)}`;
    }
  }

  #binary({ operator, left, right, bool, matching }: Binary, indent: string | undefined): string {
    const strength = STRENGTH[operator];
    const isFromRight = operator === "^";
    const [a, b] = [strengthOf(left), strengthOf(right)];
    const isSigned = right.kind === "negate" || right.kind === "number";
    const before = this.#operand(left, a < strength || (a === strength && isFromRight), indent);
    const after = this.#operand(right, !isSigned && (b < strength || (b === strength && !isFromRight)), indent);
    // An opening bracket after group_left would be parsed as its labels.
    const noLabels = matching.group !== "none" && matching.include.length === 0 && after.startsWith("(") ? " ()" : "";
    const sign = `${operator}${bool ? " bool" : ""}${writtenMatching(matching)}${noLabels}`;
    return `${before}${indent === undefined ? " " : `\n${indent}`}${sign} ${after}`;
  }

  #operand(node: Expression, needsBrackets: boolean, indent: string | undefined): string {
    if (!needsBrackets) return this.written(node, indent);
    const line = `(${this.written(node)})`;
    return indent === undefined || indent.length + line.length <= WIDTH ? line : this.#list([node], indent);
  }

  #list(nodes: readonly Expression[], indent: string | undefined): string {
    if (indent === undefined || nodes.length === 0) return `(${nodes.map((node) => this.written(node)).join(", ")})`;
    const inner = indent + INDENT;
    return `(\n${nodes.map((node) => inner + this.written(node, inner)).join(",\n")}\n${indent})`;
  }

  #number(value: number, source: string): string {
    if (/^-?(?:[\w.]|[eE][-+])+$/.test(source)) return source;
    return (Object.is(value, -0) ? "-0" : String(value)).replace("Infinity", "Inf");
  }
}

/** Precedence of the outermost operator; that of a sign is between * and ^. */
function strengthOf(node: Expression): number {
  if (node.kind === "binary") return STRENGTH[node.operator];
  const isNegative =
    node.kind === "negate" || (node.kind === "number" && (node.value < 0 || Object.is(node.value, -0)));
  return isNegative ? STRENGTH["^"] - 0.5 : Number.POSITIVE_INFINITY;
}

function writtenSelector({ matchers }: Selector): string {
  const [first, ...others] = matchers;
  const isNamed =
    first?.label === METRIC_NAME && first.operator === "=" && others.every(({ label }) => label !== METRIC_NAME);
  const isPlain = isNamed && isPlainName(first.value);
  const parts = (isNamed ? others : matchers).map(
    ({ label, operator, value }) => `${writtenLabel(label)}${operator}${quoted(value)}`,
  );
  if (isNamed && !isPlain) parts.unshift(quoted(first.value));
  return `${isPlain ? first.value : ""}${parts.length > 0 ? `{${parts.join(", ")}}` : ""}`;
}

function writtenShift({ offsetMs, at }: TimeShift): string {
  const time = at === undefined ? "" : ` @ ${typeof at === "number" ? at / 1_000 : `${at}()`}`;
  return `${time}${offsetMs === 0 ? "" : ` offset ${writtenDuration(offsetMs)}`}`;
}

const writtenLabels = (labels: readonly string[]) => `(${labels.map(writtenLabel).join(", ")})`;

function writtenGrouping({ grouping, labels }: Aggregation): string {
  return grouping === "by" && labels.length === 0 ? "" : ` ${grouping} ${writtenLabels(labels)} `;
}

function writtenMatching({ by, labels, group, include }: Matching): string {
  if (by === "ignoring" && labels.length === 0 && group === "none") return "";
  const side = group === "none" ? "" : ` group_${group}${include.length > 0 ? ` ${writtenLabels(include)}` : ""}`;
  return ` ${by} ${writtenLabels(labels)}${side}`;
}
