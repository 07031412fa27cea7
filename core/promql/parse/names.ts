/** Finds unknown metrics in queries, and suggests similar names. */
import { findClosest } from "../../config/suggest.js";
import { ARITHMETIC, type Expression, type NumberLiteral } from "../ast.js";
import { getChildren } from "../children.js";
import { getMetricName } from "../metric-name.js";
import { formatMetricName } from "./notation.js";

export interface UnknownName {
  /** Position in the query. */
  readonly offset: number;
  readonly name: string;
  /** The suggested name as it would be written in a query, or undefined if no name is similar. */
  readonly suggestion: string | undefined;
}

/**
 * Finds the unknown metric names in an expression, and suggests an alternative for each.
 * @param known the known metric names, exactly as they were sent
 */
export function findUnknownNames(expression: Expression, known: Iterable<string>): UnknownName[] {
  const names = new Set(known);
  const results: UnknownName[] = [];
  const check = (node: Expression) => {
    const name = node.kind === "selector" ? getMetricName(node.matchers) : undefined;
    if (name === undefined || names.has(name)) return;
    const suggestion = findClosest(name, names);
    results.push({ offset: node.from, name, suggestion: suggestion && formatMetricName(suggestion) });
  };
  const visit = (node: Expression): void => {
    const terms = listTerms(node);
    for (let i = 0; i < terms.length; i++) {
      const term = (terms[i] as Term).node;
      const split = findSplitName(terms.slice(i, i + TERMS_MAX), names);
      if (split !== undefined) {
        results.push({ offset: term.from, name: split.unknown, suggestion: formatMetricName(split.name) });
        i += split.terms - 1;
      } else if (term.kind === "selector") check(term);
      else getChildren(term).forEach(visit);
    }
  };
  visit(expression);
  return results;
}

/**
 * Finds the unknown metric names that prevent an expression from ever returning a result. A metric is not needed if it
 * is on the right of `unless`, inside absent(), or on one side of an `or` whose other side has all of its metrics.
 */
export function findBlockingNames(expression: Expression, known: Iterable<string>): UnknownName[] {
  const unknown = findUnknownNames(expression, known);
  const visit = (node: Expression): UnknownName[] => {
    if (node.kind === "selector") return unknown.filter(({ offset }) => offset === node.from);
    if (node.kind === "call" && node.name.startsWith("absent")) return [];
    if (node.kind === "binary" && node.operator === "unless") return visit(node.left);
    const byChild = getChildren(node).map(visit);
    const hasAlternative =
      node.kind === "binary" && node.operator === "or" && byChild.some(({ length }) => length === 0);
    return hasAlternative ? [] : byChild.flat();
  };
  return visit(expression);
}

/** Formats a message such as: no metric named "cpu_tmep"; did you mean cpu_temp? */
export function formatUnknownName({ name, suggestion }: UnknownName): string {
  return `no metric named ${JSON.stringify(name)}${suggestion === undefined ? "" : `; did you mean ${suggestion}?`}`;
}

/** Maximum number of terms that are joined when looking for a split name. */
const TERMS_MAX = 8;

interface Term {
  readonly node: Expression;
  /** The operator between the previous term and this one. */
  readonly operator: string;
}

/** Returns the operands of a chain of arithmetic operators, from left to right. */
function listTerms(node: Expression, operator = ""): Term[] {
  if (node.kind !== "binary" || !(ARITHMETIC as readonly string[]).includes(node.operator)) return [{ node, operator }];
  return [...listTerms(node.left, operator), ...listTerms(node.right, node.operator)];
}

/**
 * Finds a metric name that the parser split into terms: temp-cpu0 is parsed as a subtraction, but may be a single name.
 */
function findSplitName(terms: readonly Term[], names: ReadonlySet<string>) {
  let text = "";
  let unknown: string | undefined;
  let end = terms[0]?.node.from ?? 0;
  let best: { name: string; terms: number; unknown: string } | undefined;
  for (const [i, { node, operator }] of terms.entries()) {
    const isAdjacent = i === 0 || node.from === end + operator.length;
    if (!isAdjacent || (node.kind !== "selector" && node.kind !== "number")) break;
    const word = node.kind === "number" ? formatNumberLiteral(node) : getMetricName(node.matchers);
    if (word === undefined) break;
    text += (i === 0 ? "" : operator) + word;
    if (node.kind === "selector" && !names.has(word)) unknown ??= word;
    if (i > 0 && unknown !== undefined && names.has(text)) best = { name: text, terms: i + 1, unknown };
    // Label matchers after a term mark the end of the metric name.
    if (node.to !== node.from + word.length) break;
    end = node.to;
  }
  return best;
}

const formatNumberLiteral = ({ value }: NumberLiteral) => String(value);
