/** Finds unknown metrics in queries, and suggests similar names. */
import { closest } from "../../config/suggest.js";
import { ARITHMETIC, type Expression, type NumberLiteral } from "../ast.js";
import { childrenOf } from "../children.js";
import { metricNameOf } from "../metric-name.js";
import { writtenMetric } from "./written.js";

export interface UnknownName {
  /** Position in the query. */
  readonly offset: number;
  readonly name: string;
  /** As written in a query; undefined if no name is similar. */
  readonly suggestion: string | undefined;
}

/** @param known names of metrics as they were sent */
export function unknownNames(expression: Expression, known: Iterable<string>): UnknownName[] {
  const names = new Set(known);
  const found: UnknownName[] = [];
  const check = (node: Expression) => {
    const name = node.kind === "selector" ? metricNameOf(node.matchers) : undefined;
    if (name === undefined || names.has(name)) return;
    const suggestion = closest(name, names);
    found.push({ offset: node.from, name, suggestion: suggestion && writtenMetric(suggestion) });
  };
  const visit = (node: Expression): void => {
    const terms = termsOf(node);
    for (let i = 0; i < terms.length; i++) {
      const term = (terms[i] as Term).node;
      const torn = tornName(terms.slice(i, i + WORDS_MAX), names);
      if (torn !== undefined) {
        found.push({ offset: term.from, name: torn.unknown, suggestion: writtenMetric(torn.name) });
        i += torn.terms - 1;
      } else if (term.kind === "selector") check(term);
      else childrenOf(term).forEach(visit);
    }
  };
  visit(expression);
  return found;
}

/** For example: no metric called "cpu_tmep"; did you mean cpu_temp? */
export function unknownNameMessage({ name, suggestion }: UnknownName): string {
  return `no metric called ${JSON.stringify(name)}${suggestion === undefined ? "" : `; did you mean ${suggestion}?`}`;
}

/** Maximum number of terms that are joined to find a name. */
const WORDS_MAX = 8;

interface Term {
  readonly node: Expression;
  /** Between the previous term and this one. */
  readonly operator: string;
}

/** @returns the operands of a chain of arithmetic operators, from left to right */
function termsOf(node: Expression, operator = ""): Term[] {
  if (node.kind !== "binary" || !(ARITHMETIC as readonly string[]).includes(node.operator)) return [{ node, operator }];
  return [...termsOf(node.left, operator), ...termsOf(node.right, node.operator)];
}

/** temp-cpu0 is parsed as a subtraction, but may be the name of a metric. */
function tornName(terms: readonly Term[], names: ReadonlySet<string>) {
  let text = "";
  let unknown: string | undefined;
  let end = terms[0]?.node.from ?? 0;
  let best: { name: string; terms: number; unknown: string } | undefined;
  for (const [i, { node, operator }] of terms.entries()) {
    const isTogether = i === 0 || node.from === end + operator.length;
    if (!isTogether || (node.kind !== "selector" && node.kind !== "number")) break;
    const word = node.kind === "number" ? writtenNumber(node) : metricNameOf(node.matchers);
    if (word === undefined) break;
    text += (i === 0 ? "" : operator) + word;
    if (node.kind === "selector" && !names.has(word)) unknown ??= word;
    if (i > 0 && unknown !== undefined && names.has(text)) best = { name: text, terms: i + 1, unknown };
    // If the last part has labels, the name ends there.
    if (node.to !== node.from + word.length) break;
    end = node.to;
  }
  return best;
}

const writtenNumber = ({ value }: NumberLiteral) => String(value);
