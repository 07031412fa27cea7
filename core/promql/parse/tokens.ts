/** Splits PromQL into numbers, strings, words and signs, one token ahead of the parser. */
import { QueryError } from "../error.js";
import { PATTERN_SIZE_MAX } from "./matcher.js";
import { syntaxError, tokenError } from "./syntax-error.js";

export interface Token {
  /** number: including durations. word: a metric, a label, a function or a keyword. */
  readonly kind: "number" | "string" | "word" | "sign" | "end";
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

const SPACE = /(?:\s+|#[^\n]*)*/y;
const TOKEN = new RegExp(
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

export class Tokens {
  readonly #text: string;
  #next: Token;
  /** End of the last token taken. */
  #end = 0;
  #patternsSize = 0;

  /** @throws QueryError if the first token is invalid */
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
    const taken = this.#next;
    this.#end = taken.to;
    this.#next = this.#read(taken.to);
    return taken;
  }

  /** Whether this sign or lowercase keyword is next. */
  is(text: string): boolean {
    const { kind, text: found } = this.#next;
    return kind === "sign" ? found === text : kind === "word" && found.toLowerCase() === text;
  }

  /** Takes the token if it is next. */
  skip(text: string): boolean {
    const isNext = this.is(text);
    if (isNext) this.take();
    return isNext;
  }

  /** @throws QueryError if something else is next */
  expect(sign: string, expected = `expected ${JSON.stringify(sign)}`): void {
    if (!this.skip(sign)) throw this.unexpected(expected);
  }

  /** @param expected by default, what usually follows */
  unexpected(expected?: string): QueryError {
    return syntaxError(this.#text, this.#next.from, expected);
  }

  /** Patterns are compiled during parsing, so their total size is limited. @throws QueryError if it is exceeded */
  countPattern(size: number, offset: number): void {
    this.#patternsSize += size;
    if (this.#patternsSize <= PATTERN_SIZE_MAX) return;
    throw new QueryError(
      "limit",
      `the query's patterns have more than ${PATTERN_SIZE_MAX} characters together`,
      offset,
    );
  }

  #read(offset: number): Token {
    SPACE.lastIndex = offset;
    SPACE.exec(this.#text);
    const from = SPACE.lastIndex;
    if (from === this.#text.length) return { kind: "end", text: "", from, to: from };
    TOKEN.lastIndex = from;
    const groups = TOKEN.exec(this.#text)?.groups;
    if (groups === undefined) throw tokenError(this.#text, from);
    for (const kind of ["number", "string", "word", "sign"] as const) {
      const text = groups[kind];
      if (text !== undefined) return { kind, text, from, to: from + text.length };
    }
    throw new Error("BUG: a token of no kind");
  }
}
