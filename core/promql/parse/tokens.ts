import { QueryError } from "../error.js";
import { PATTERN_SIZE_MAX } from "./matcher.js";
import { createSyntaxError, createTokenError } from "./syntax-error.js";

export interface Token {
  /**
   * The kind of token. "number" includes durations, and "word" is a metric name, label name, function name or keyword.
   */
  readonly kind: "number" | "string" | "word" | "sign" | "end";
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

const WHITESPACE_PATTERN = /(?:\s+|#[^\n]*)*/y;
const TOKEN_PATTERN = new RegExp(
  [
    /(?<number>(?:0[xX][\da-fA-F_]+|(?:\d+(?:ms|[smhdwy]))+|(?:\d[\d_]*(?:\.[\d_]*)?|\.\d[\d_]*)(?:[eE][-+]?\d+)?)(?![\w.]))/,
    /(?<string>"(?:[^"\\\n]|\\[^\n])*"|'(?:[^'\\\n]|\\[^\n])*'|`[^`]*`)/,
    /(?<word>:*[A-Za-z_][\w:]*)/,
    /(?<sign>==|!=|=~|!~|>=|<=|[-+*/%^<>=@(){}[\],:])/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "y",
);

/** Splits PromQL into numbers, strings, words and symbols, with one token of lookahead. */
export class Tokens {
  readonly #text: string;
  #next: Token;
  /** End offset of the last consumed token. */
  #end = 0;
  #totalPatternSize = 0;

  /**
   * Reads the first token.
   * @throws QueryError if it is invalid
   */
  constructor(text: string) {
    this.#text = text;
    this.#next = this.#read(0);
  }

  get next(): Token {
    return this.#next;
  }

  get isAtEnd(): boolean {
    return this.#next.kind === "end";
  }

  get end(): number {
    return this.#end;
  }

  take(): Token {
    const token = this.#next;
    this.#end = token.to;
    this.#next = this.#read(token.to);
    return token;
  }

  /** Returns whether the next token is this symbol or lowercase keyword. */
  is(text: string): boolean {
    const { kind, text: actual } = this.#next;
    return kind === "sign" ? actual === text : kind === "word" && actual.toLowerCase() === text;
  }

  /** Consumes the next token if it matches, and returns whether it did. */
  skip(text: string): boolean {
    const isNext = this.is(text);
    if (isNext) this.take();
    return isNext;
  }

  /**
   * Consumes a required token.
   * @throws QueryError if the next token is different
   */
  expect(sign: string, expected = `expected ${JSON.stringify(sign)}`): void {
    if (!this.skip(sign)) throw this.createUnexpectedTokenError(expected);
  }

  /**
   * Creates a syntax error for the next token.
   * @param expected what is allowed at this position; by default, it is inferred from the preceding text
   */
  createUnexpectedTokenError(expected?: string): QueryError {
    return createSyntaxError(this.#text, this.#next.from, expected);
  }

  /**
   * Adds a pattern's size to the query's running total. The total is limited because patterns are compiled during
   * parsing.
   * @throws QueryError if the limit is exceeded
   */
  countPattern(size: number, offset: number): void {
    this.#totalPatternSize += size;
    if (this.#totalPatternSize <= PATTERN_SIZE_MAX) return;
    throw new QueryError(
      "limit",
      `the query's patterns have more than ${PATTERN_SIZE_MAX} characters in total`,
      offset,
    );
  }

  #read(offset: number): Token {
    WHITESPACE_PATTERN.lastIndex = offset;
    WHITESPACE_PATTERN.exec(this.#text);
    const from = WHITESPACE_PATTERN.lastIndex;
    if (from === this.#text.length) return { kind: "end", text: "", from, to: from };
    TOKEN_PATTERN.lastIndex = from;
    const groups = TOKEN_PATTERN.exec(this.#text)?.groups;
    if (groups === undefined) throw createTokenError(this.#text, from);
    for (const kind of ["number", "string", "word", "sign"] as const) {
      const text = groups[kind];
      if (text !== undefined) return { kind, text, from, to: from + text.length };
    }
    throw new Error("BUG: unknown token kind");
  }
}
