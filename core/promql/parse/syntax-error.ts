/** Messages for syntax errors: what was found, what was expected, and what was probably meant. */
import { closest } from "../../config/suggest.js";
import { AGGREGATIONS } from "../ast.js";
import { QueryError } from "../error.js";
import { SIGNATURES } from "../functions/signatures.js";
import { RESERVED } from "./written.js";

/** Operators of other languages, and the equivalent in PromQL. */
const MEANT: readonly (readonly [RegExp, string])[] = [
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

/** @param expected what is allowed there; by default it is derived from the preceding text */
export function syntaxError(text: string, from: number, expected?: string): QueryError {
  const rest = text.slice(from);
  const found = rest === "" ? "the end of the query" : JSON.stringify(tokenOf(rest));
  const hint = expected ?? meantAt(text, from) ?? unquotedAt(text, from) ?? expectedAfter(text.slice(0, from), rest);
  return new QueryError("syntax", `found ${found}, ${hint}`, from);
}

/** For a position where no token begins. */
export function tokenError(text: string, from: number): QueryError {
  const rest = text.slice(from);
  if (/^["'`]/.test(rest)) return new QueryError("syntax", "the text that begins here has no closing quote", from);
  if (!/^\d/.test(rest)) return syntaxError(text, from);
  return new QueryError("syntax", `${tokenOf(rest)} is neither a number nor a duration such as 5m or 1h30m`, from);
}

function expectedAfter(before: string, rest: string): string {
  const unclosed = openBracket(before);
  if (rest === "" && unclosed !== undefined) return `expected ${JSON.stringify(unclosed)}`;
  if (!endsComplete(before.trimEnd())) return "expected a metric, a number or a function";
  return `expected an operator such as ">" or "and", or ${unclosed === undefined ? "the end" : JSON.stringify(unclosed)}`;
}

/** Detects metric names that need quotes: two consecutive words, or a dot in a word. */
function unquotedAt(text: string, from: number): string | undefined {
  const [, before, between] = /([A-Za-z_][\w.]*)(\s*)$/.exec(text.slice(0, from)) ?? [];
  const after = /^\.?[A-Za-z_][\w.]*/.exec(text.slice(from))?.[0];
  if (before === undefined || after === undefined) return undefined;
  if ([before, after].some((word) => RESERVED.has(word.toLowerCase()))) return undefined;
  if (before.toLowerCase() === "not") return 'write "unless" for "and not"';
  return `expected an operator; a metric with such a name is written {"${before}${between}${after}"}`;
}

export function unknownFunction(name: string, offset: number): QueryError {
  const known = closest(name, [...SIGNATURES.keys(), ...AGGREGATIONS]);
  const meant = known === undefined ? "" : `; did you mean ${known}?`;
  return new QueryError("syntax", `there is no function ${name}${meant}`, offset);
}

/** The parser may have accepted the first character of an operator as a whole one. */
function meantAt(text: string, from: number): string | undefined {
  const isHalf = /[=<>&|!]/.test(text[from - 1] ?? "");
  const hintAt = (offset: number) => MEANT.find(([pattern]) => pattern.test(text.slice(offset)))?.[1];
  return hintAt(from) ?? (isHalf ? hintAt(from - 1) : undefined);
}

function tokenOf(rest: string): string {
  return (/^(?:[\w.:]+|"[^"]*"?|'[^']*'?|`[^`]*`?|[=!<>&|~]+|[\s\S])/u.exec(rest)?.[0] ?? "").slice(0, 40);
}

/** Whether an expression could end here. */
function endsComplete(before: string): boolean {
  return (
    /[\w)\]}"'`]$/.test(before) && !/(?:^|[^\w.])(?:and|or|unless|bool|by|on|ignoring|without|offset)$/i.test(before)
  );
}

/** @returns the missing closing bracket or quote, if any */
function openBracket(before: string): string | undefined {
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
