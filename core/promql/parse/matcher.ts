/**
 * Label matchers. Patterns run in linear time, but cannot be interrupted, so their cost is checked before they are
 * compiled or run.
 */
import { type Matcher as Match, RE2JS } from "re2js";
import type { Matcher } from "../ast.js";
import { QueryError } from "../error.js";

/** Matches patterns that consist only of literal alternatives separated by |, which is the most common case. */
const LITERAL_LIST_PATTERN = /^(?:[\w :/@%,;~|-]|\\\.)*$/;

/**
 * Creates a label matcher, compiling its pattern if necessary.
 * @throws QueryError for a pattern that RE2 rejects
 */
export function makeMatcher(label: string, operator: Matcher["operator"], value: string, offset?: number): Matcher {
  if (operator === "=" || operator === "!=") return { label, operator, value };
  if (LITERAL_LIST_PATTERN.test(value)) {
    const texts = new Set(value.replaceAll("\\.", ".").split("|"));
    return { label, operator, value, test: (text) => texts.has(text), texts };
  }
  return { label, operator, value, test: createPatternTest(value, offset) };
}

/** Returns whether a label value satisfies a matcher. */
export function matches(matcher: Matcher, value: string): boolean {
  const { operator, test } = matcher;
  if (test !== undefined) return test(value) === (operator === "=~");
  return (value === matcher.value) === (operator === "=");
}

function createPatternTest(pattern: string, offset: number | undefined): (text: string) => boolean {
  if (pattern === ".*") return () => true;
  if (pattern === ".+") return (text) => text !== "";
  const compiled = new Pattern(pattern, offset);
  return (text) => compiled.test(text);
}

/** Maximum pattern size in characters, with repetitions expanded. A pattern of this size compiles in about 50 ms. */
export const PATTERN_SIZE_MAX = 10_000;
/** Maximum number of repetitions in RE2, including nested ones. */
const REPETITIONS_MAX = 1_000;
/** Maximum product of pattern size and string length. A match of this size takes 10 to 50 ms. */
const MATCH_STEPS_MAX = 2 ** 18;

/** Returns an upper bound on the number of characters after expanding all repetitions. */
export function estimatePatternSize(pattern: string): number {
  let repetitions = 1;
  for (const [, min, max] of pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) repetitions *= Math.max(1, Number(max || min));
  return pattern.length * Math.min(REPETITIONS_MAX, repetitions);
}

/** A compiled regular expression that only matches whole strings. */
export class Pattern {
  readonly #compiled: RE2JS;
  readonly #size: number;
  readonly #offset: number | undefined;

  /**
   * Compiles the pattern.
   * @throws QueryError if it is invalid or too large
   */
  constructor(pattern: string, offset?: number) {
    this.#compiled = compilePattern(pattern, offset);
    this.#size = estimatePatternSize(pattern);
    this.#offset = offset;
  }

  /**
   * Returns whether the string matches.
   * @throws QueryError if matching would take too long
   */
  test(text: string): boolean {
    this.#check(text);
    return this.#compiled.matches(text);
  }

  /**
   * Returns the match with its capture groups, if any.
   * @throws QueryError if matching would take too long
   */
  match(text: string): Match | undefined {
    this.#check(text);
    const match = this.#compiled.matcher(text);
    return match.matches() ? match : undefined;
  }

  #check({ length }: string): void {
    if (this.#size * length <= MATCH_STEPS_MAX) return;
    const message = `a pattern of ${this.#size} characters, including repetitions, takes too long for a string of length ${length}`;
    throw new QueryError("limit", message, this.#offset);
  }
}

/**
 * Compiles a pattern with RE2.
 * @throws QueryError if it is invalid or too large
 */
export function compilePattern(pattern: string, offset?: number): RE2JS {
  if (estimatePatternSize(pattern) > PATTERN_SIZE_MAX) {
    const limitText = `a pattern can have at most ${PATTERN_SIZE_MAX} characters, including repetitions`;
    throw new QueryError("limit", `${limitText}, found ${estimatePatternSize(pattern)}`, offset);
  }
  try {
    // As in Prometheus, a dot also matches a newline.
    return RE2JS.compile(pattern, RE2JS.DOTALL);
  } catch (error) {
    const reason = String((error as Error).message)
      .replace("error parsing regexp: ", "")
      .replace("`(?s)", "`");
    throw new QueryError("syntax", `${quoteTruncated(pattern)} is not a valid regular expression: ${reason}`, offset);
  }
}

const quoteTruncated = (text: string) => JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}...` : text);
