/** Messages for syntax errors: what was found, what was expected, and what was probably meant. */
import { findClosest } from "../../config/suggest.js";
import { AGGREGATIONS } from "../ast.js";
import { QueryError } from "../error.js";
import { SIGNATURES } from "../functions/signatures.js";
import { RESERVED_WORDS } from "./notation.js";

/** Operators from other languages, and their equivalents in PromQL. */
const OPERATOR_HINTS: readonly (readonly [RegExp, string])[] = [
  [/^=>/, 'write ">="'],
  [/^=</, 'write "<="'],
  [/^<>/, 'write "!="'],
  [/^===?/, 'write "=="'],
  [/^=/, 'write "==" to compare'],
  [/^&&?/, 'write "and"'],
  [/^\|\|?/, 'write "or"'],
  [/^!/, 'write "unless", or "!=" to compare'],
  [/^not\b/i, 'write "unless"'],
];

/**
 * Creates an error for an unexpected token, with a hint.
 * @param expected what is allowed at this position; by default, it is inferred from the preceding text
 */
export function createSyntaxError(text: string, from: number, expected?: string): QueryError {
  const rest = text.slice(from);
  const found = rest === "" ? "the end of the query" : JSON.stringify(extractToken(rest));
  const hint =
    expected ?? suggestOperator(text, from) ?? suggestQuotes(text, from) ?? describeExpected(text.slice(0, from), rest);
  return new QueryError("syntax", `found ${found}, ${hint}`, from);
}

/** Creates an error for a position where no valid token begins. */
export function createTokenError(text: string, from: number): QueryError {
  const rest = text.slice(from);
  if (/^["'`]/.test(rest)) return new QueryError("syntax", "the string that begins here has no closing quote", from);
  if (!/^\d/.test(rest)) return createSyntaxError(text, from);
  return new QueryError("syntax", `${extractToken(rest)} is neither a number nor a duration such as 5m or 1h30m`, from);
}

function describeExpected(before: string, rest: string): string {
  const unclosed = findMissingCloser(before);
  if (rest === "" && unclosed !== undefined) return `expected ${JSON.stringify(unclosed)}`;
  if (!canEndHere(before.trimEnd())) return "expected a metric, a number or a function";
  return `expected an operator such as ">" or "and", or ${unclosed === undefined ? "the end" : JSON.stringify(unclosed)}`;
}

/** Detects metric names that need quotes: two consecutive words, or a dot in a word. */
function suggestQuotes(text: string, from: number): string | undefined {
  const [, before, between] = /([A-Za-z_][\w.]*)(\s*)$/.exec(text.slice(0, from)) ?? [];
  const after = /^\.?[A-Za-z_][\w.]*/.exec(text.slice(from))?.[0];
  if (before === undefined || after === undefined) return undefined;
  if ([before, after].some((word) => RESERVED_WORDS.has(word.toLowerCase()))) return undefined;
  if (before.toLowerCase() === "not") return 'write "unless" instead of "and not"';
  return `expected an operator; if this is a metric name, write it as {"${before}${between}${after}"}`;
}

/** Creates an error for an unknown function, suggesting a similar name if there is one. */
export function createUnknownFunctionError(name: string, offset: number): QueryError {
  const suggestion = findClosest(name, [...SIGNATURES.keys(), ...AGGREGATIONS]);
  const hint = suggestion === undefined ? "" : `; did you mean ${suggestion}?`;
  return new QueryError("syntax", `unknown function ${name}${hint}`, offset);
}

/**
 * Suggests the PromQL equivalent of an operator from another language. The previous character is checked too, because
 * the parser may already have consumed it as a valid operator.
 */
function suggestOperator(text: string, from: number): string | undefined {
  const isMidOperator = /[=<>&|!]/.test(text[from - 1] ?? "");
  const findHint = (offset: number) => OPERATOR_HINTS.find(([pattern]) => pattern.test(text.slice(offset)))?.[1];
  return findHint(from) ?? (isMidOperator ? findHint(from - 1) : undefined);
}

function extractToken(rest: string): string {
  return (/^(?:[\w.:]+|"[^"]*"?|'[^']*'?|`[^`]*`?|[=!<>&|~]+|[\s\S])/u.exec(rest)?.[0] ?? "").slice(0, 40);
}

/** Returns whether an expression could end here. */
function canEndHere(before: string): boolean {
  return (
    /[\w)\]}"'`]$/.test(before) && !/(?:^|[^\w.])(?:and|or|unless|bool|by|on|ignoring|without|offset)$/i.test(before)
  );
}

/** Returns the missing closing bracket or quote, if any. */
function findMissingCloser(before: string): string | undefined {
  const open: string[] = [];
  const closing: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };
  let quote: string | undefined;
  for (let i = 0; i < before.length; i++) {
    const character = before[i] as string;
    if (quote !== undefined) {
      if (character === "\\" && quote !== "`") i++;
      else if (character === quote) quote = undefined;
    } else if (/["'`]/.test(character)) quote = character;
    else if (closing[character] !== undefined) open.push(closing[character]);
    else if (character === open.at(-1)) open.pop();
  }
  return quote ?? open.at(-1);
}
