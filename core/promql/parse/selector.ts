/** Parses selectors: load_one{cluster="khab", host=~"n.*"}, or {"CPU Temp", host="n1"}. */
import type { Matcher, Selector, TimeShift } from "../ast.js";
import { QueryError } from "../error.js";
import { METRIC_NAME } from "../labels.js";
import { parseString } from "./literals.js";
import { makeMatcher, patternSize } from "./matcher.js";
import type { Token, Tokens } from "./tokens.js";

export const NO_SHIFT: TimeShift = { offsetMs: 0 };

/** @param name a word that has already been read; undefined if the selector begins with a brace */
export function readSelector(tokens: Tokens, name: Token | undefined): Selector {
  const from = name?.from ?? tokens.next.from;
  const matchers: Matcher[] = name === undefined ? [] : [makeMatcher(METRIC_NAME, "=", name.text)];
  let isNamed = name !== undefined;
  if (tokens.skip("{")) {
    while (!tokens.is("}")) {
      const label = labelName(tokens, 'expected a label, such as host="n1"');
      const isName = label.isQuoted && (tokens.is(",") || tokens.is("}"));
      if (isNamed && (isName || label.name === METRIC_NAME)) {
        throw new QueryError("syntax", "the metric's name is given twice", label.from);
      }
      if (isName) {
        isNamed = true;
        matchers.unshift(makeMatcher(METRIC_NAME, "=", label.name));
      } else matchers.push(readMatcher(tokens, label.name));
      if (!tokens.skip(",")) break;
    }
    tokens.expect("}", 'expected "," or "}"');
  }
  if (matchers.every(matchesNothing)) {
    const hint = 'name a metric, or a label that is not empty, such as {cluster="khab"}';
    throw new QueryError("syntax", `this matches every series there is; ${hint}`, from);
  }
  return { kind: "selector", matchers, shift: NO_SHIFT, from, to: tokens.end };
}

function readMatcher(tokens: Tokens, label: string): Matcher {
  const operator = ["=", "!=", "=~", "!~"].find((sign) => tokens.is(sign)) as Matcher["operator"] | undefined;
  if (operator === undefined) throw tokens.unexpected('expected "=", "!=", "=~" or "!~"');
  tokens.take();
  const { kind, text, from } = tokens.next;
  if (kind !== "string") throw tokens.unexpected('expected a text in quotes, such as "n1"');
  tokens.take();
  const matcher = makeMatcher(label, operator, parseString(text, from), from);
  // Lists of literal texts are not compiled.
  if (matcher.test !== undefined && matcher.texts === undefined) tokens.countPattern(patternSize(matcher.value), from);
  return matcher;
}

/** Whether series without the label match: such a matcher alone would select everything. */
function matchesNothing({ operator, value, test }: Matcher): boolean {
  return test === undefined ? (value === "") === (operator === "=") : test("") === (operator === "=~");
}

/** Reads a label, which may be in quotes. @throws QueryError */
export function labelName(tokens: Tokens, expected: string): { name: string; isQuoted: boolean; from: number } {
  const { kind, text, from } = tokens.next;
  const isQuoted = kind === "string";
  if (!isQuoted && (kind !== "word" || text.includes(":"))) throw tokens.unexpected(expected);
  tokens.take();
  return { name: isQuoted ? parseString(text, from) : text, isQuoted, from };
}
