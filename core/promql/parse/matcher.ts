/**
 * Label matchers. Patterns run in linear time. Because they cannot be interrupted, their duration is limited before they are
 * compiled or run.
 */
import { type Matcher as Match, RE2JS } from "re2js";
import type { Matcher } from "../ast.js";
import { QueryError } from "../error.js";

/** Matches patterns that consist only of text and |, like most patterns. */
const LITERALS = /^(?:[\w :/@%,;~|-]|\\\.)*$/;

/** @throws QueryError for a pattern that RE2 rejects */
export function makeMatcher(label: string, operator: Matcher["operator"], value: string, offset?: number): Matcher {
  if (operator === "=" || operator === "!=") return { label, operator, value };
  if (LITERALS.test(value)) {
    const texts = new Set(value.replaceAll("\\.", ".").split("|"));
    return { label, operator, value, test: (text) => texts.has(text), texts };
  }
  return { label, operator, value, test: patternTest(value, offset) };
}

export function matches(matcher: Matcher, value: string): boolean {
  const { operator, test } = matcher;
  if (test !== undefined) return test(value) === (operator === "=~");
  return (value === matcher.value) === (operator === "=");
}

function patternTest(pattern: string, offset: number | undefined): (text: string) => boolean {
  if (pattern === ".*") return () => true;
  if (pattern === ".+") return (text) => text !== "";
  const compiled = new Pattern(pattern, offset);
  return (text) => compiled.test(text);
}

/** Number of characters, multiplied by repetitions. Such a pattern compiles within about 50 ms. */
export const PATTERN_SIZE_MAX = 10_000;
/** Maximum number of repetitions in RE2, including nested ones. */
const REPEATED_MAX = 1_000;
/** Size of the pattern times length of the text; takes 10 to 50 ms. */
const MATCH_STEPS_MAX = 2 ** 18;

/** @returns at least the number of characters after expanding all repetitions */
export function patternSize(pattern: string): number {
  let repeated = 1;
  for (const [, least, most] of pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g))
    repeated *= Math.max(1, Number(most || least));
  return pattern.length * Math.min(REPEATED_MAX, repeated);
}

/** Matches only whole texts. */
export class Pattern {
  readonly #compiled: RE2JS;
  readonly #size: number;
  readonly #offset: number | undefined;

  /** @throws QueryError */
  constructor(pattern: string, offset?: number) {
    this.#compiled = compilePattern(pattern, offset);
    this.#size = patternSize(pattern);
    this.#offset = offset;
  }

  /** @throws QueryError if it would take too long */
  test(text: string): boolean {
    this.#check(text);
    return this.#compiled.matches(text);
  }

  /** @returns the match with its groups @throws QueryError if it would take too long */
  match(text: string): Match | undefined {
    this.#check(text);
    const match = this.#compiled.matcher(text);
    return match.matches() ? match : undefined;
  }

  #check({ length }: string): void {
    if (this.#size * length <= MATCH_STEPS_MAX) return;
    const message = `a pattern of ${this.#size} characters, with those that are repeated, takes too long for a text of ${length}`;
    throw new QueryError("limit", message, this.#offset);
  }
}

/** @throws QueryError */
export function compilePattern(pattern: string, offset?: number): RE2JS {
  if (patternSize(pattern) > PATTERN_SIZE_MAX) {
    const most = `a pattern has at most ${PATTERN_SIZE_MAX} characters, with those that are repeated`;
    throw new QueryError("limit", `${most}, found ${patternSize(pattern)}`, offset);
  }
  try {
    // Like in Prometheus, a dot also matches a line feed.
    return RE2JS.compile(pattern, RE2JS.DOTALL);
  } catch (error) {
    const reason = String((error as Error).message)
      .replace("error parsing regexp: ", "")
      .replace("`(?s)", "`");
    throw new QueryError("syntax", `${quotedShort(pattern)} is not a valid regular expression: ${reason}`, offset);
  }
}

const quotedShort = (text: string) => JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}...` : text);
