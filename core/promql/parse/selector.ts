/** Parses selectors: load_one{cluster="khab", host=~"n.*"}, or {"CPU Temp", host="n1"}. */
import type { Matcher, Selector, TimeShift } from "../ast.js";
import { QueryError } from "../error.js";
import { METRIC_NAME } from "../labels.js";
import { parseString } from "./literals.js";
import { estimatePatternSize, makeMatcher } from "./matcher.js";
import type { Token, Tokens } from "./tokens.js";

export const NO_SHIFT: TimeShift = { offsetMs: 0 };

/**
 * Parses a selector with its label matchers.
 * @param name the name token, which has already been consumed; undefined if the selector begins with a brace
 */
export function readSelector(tokens: Tokens, name: Token | undefined): Selector {
  const from = name?.from ?? tokens.next.from;
  const matchers: Matcher[] = name === undefined ? [] : [makeMatcher(METRIC_NAME, "=", name.text)];
  let isNamed = name !== undefined;
  if (tokens.skip("{")) {
    while (!tokens.is("}")) {
      const label = readLabelName(tokens, 'expected a label, such as host="n1"');
      const isName = label.isQuoted && (tokens.is(",") || tokens.is("}"));
      if (isNamed && (isName || label.name === METRIC_NAME)) {
        throw new QueryError("syntax", "the metric name is specified twice", label.from);
      }
      if (isName) {
        isNamed = true;
        matchers.unshift(makeMatcher(METRIC_NAME, "=", label.name));
      } else matchers.push(readMatcher(tokens, label.name));
      if (!tokens.skip(",")) break;
    }
    tokens.expect("}", 'expected "," or "}"');
  }
  if (matchers.every(matchesEmpty)) {
    const hint = 'specify a metric or a non-empty label, such as {cluster="khab"}';
    throw new QueryError("syntax", `this matches every series; ${hint}`, from);
  }
  return { kind: "selector", matchers, shift: NO_SHIFT, from, to: tokens.end };
}

function readMatcher(tokens: Tokens, label: string): Matcher {
  const operator = ["=", "!=", "=~", "!~"].find((symbol) => tokens.is(symbol)) as Matcher["operator"] | undefined;
  if (operator === undefined) throw tokens.createUnexpectedTokenError('expected "=", "!=", "=~" or "!~"');
  tokens.take();
  const { kind, text, from } = tokens.next;
  if (kind !== "string") throw tokens.createUnexpectedTokenError('expected a quoted string, such as "n1"');
  tokens.take();
  const matcher = makeMatcher(label, operator, parseString(text, from), from);
  // A list of literal strings is not compiled as a regex, so it does not count towards the pattern size limit.
  if (matcher.test !== undefined && matcher.texts === undefined)
    tokens.countPattern(estimatePatternSize(matcher.value), from);
  return matcher;
}

/**
 * Returns whether the matcher matches series that lack the label. On its own, such a matcher would select everything.
 */
function matchesEmpty({ operator, value, test }: Matcher): boolean {
  return test === undefined ? (value === "") === (operator === "=") : test("") === (operator === "=~");
}

/**
 * Reads a label name, which may be quoted.
 * @throws QueryError
 */
export function readLabelName(tokens: Tokens, expected: string): { name: string; isQuoted: boolean; from: number } {
  const { kind, text, from } = tokens.next;
  const isQuoted = kind === "string";
  if (!isQuoted && (kind !== "word" || text.includes(":"))) throw tokens.createUnexpectedTokenError(expected);
  tokens.take();
  return { name: isQuoted ? parseString(text, from) : text, isQuoted, from };
}
