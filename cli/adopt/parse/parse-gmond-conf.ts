import type { ParsedSettings, Setting } from "../setting.js";

interface Token {
  readonly text: string;
  /** Whether the token is punctuation, such as a brace, rather than a quoted word with the same text. */
  readonly isPunctuation: boolean;
  readonly line: number;
}

/**
 * Parses gmond.conf, which uses libconfuse syntax: sections in braces, name = value, include ("..."), and three kinds
 * of comments.
 */
export function parseGmondConf(text: string): ParsedSettings {
  return new Parser(tokenize(text)).read();
}

const SPACE_OR_COMMENT = /\s+|#.*|\/\/.*/y;
const PUNCTUATION = /[{}()=,]/y;
const QUOTED_STRING = /"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'/y;
const BARE_WORD = /[^\s{}()=,"'#]+/y;

function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  let line = 1;
  const matchHere = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  const advance = (length: number) => {
    for (const end = at + length; at < end; at++) if (text[at] === "\n") line++;
  };
  while (at < text.length) {
    if (text.startsWith("/*", at)) {
      const end = text.indexOf("*/", at + 2);
      advance((end < 0 ? text.length : end + 2) - at);
      continue;
    }
    const ignored = matchHere(SPACE_OR_COMMENT);
    if (ignored !== null) {
      advance(ignored[0].length);
      continue;
    }
    const punctuation = matchHere(PUNCTUATION);
    const word = punctuation ?? matchHere(QUOTED_STRING) ?? matchHere(BARE_WORD);
    // As in gmond, an unterminated quote extends to the end of the file.
    const [raw = text.slice(at), double, single] = word ?? [];
    const content = (double ?? single)?.replaceAll(/\\([\s\S])/g, "$1");
    tokens.push({ text: content ?? raw, isPunctuation: punctuation !== null || word === null, line });
    advance(raw.length);
  }
  return tokens;
}

class Parser {
  readonly #tokens: readonly Token[];
  readonly #settings: Setting[] = [];
  readonly #includes: string[] = [];
  readonly #invalidLines = new Set<number>();
  readonly #sections: { readonly name: string; readonly group: number }[] = [];
  #groupCount = 0;
  #position = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  read(): ParsedSettings {
    while (this.#position < this.#tokens.length) this.#readStatement(this.#tokens[this.#position++] as Token);
    return { settings: this.#settings, includes: this.#includes, invalidLines: [...this.#invalidLines] };
  }

  #readStatement(token: Token): void {
    const { text, isPunctuation, line } = token;
    if (isPunctuation) {
      if (text !== "}" || this.#sections.pop() === undefined) this.#invalidLines.add(line);
    } else if (this.#accept("=")) {
      const values = this.#accept("{") ? this.#readUntil("}") : this.#readWord();
      this.#settings.push({ name: this.#qualifyName(text), values, line, group: this.#sections.at(-1)?.group ?? 0 });
    } else if (this.#accept("(")) {
      const args = this.#readUntil(")");
      if (text.toLowerCase() === "include") this.#includes.push(...args);
      else this.#invalidLines.add(line);
    } else {
      // A section may have a title.
      if (this.#tokens[this.#position]?.isPunctuation === false && this.#isPunctuation(1, "{")) this.#position++;
      if (this.#accept("{")) this.#sections.push({ name: this.#qualifyName(text), group: ++this.#groupCount });
      else this.#invalidLines.add(line);
    }
  }

  #qualifyName(name: string): string {
    const section = this.#sections.at(-1)?.name;
    return `${section === undefined ? "" : `${section}.`}${name.toLowerCase()}`;
  }

  #isPunctuation(offset: number, text: string): boolean {
    const token = this.#tokens[this.#position + offset];
    return token?.isPunctuation === true && token.text === text;
  }

  #accept(punctuation: string): boolean {
    const isMatch = this.#isPunctuation(0, punctuation);
    if (isMatch) this.#position++;
    return isMatch;
  }

  #readWord(): string[] {
    const token = this.#tokens[this.#position];
    if (token === undefined || token.isPunctuation) return [];
    this.#position++;
    return [token.text];
  }

  /** Consumes tokens up to and including the given punctuation. Returns the consumed words, without commas. */
  #readUntil(punctuation: string): string[] {
    const words: string[] = [];
    while (this.#position < this.#tokens.length && !this.#accept(punctuation)) {
      const token = this.#tokens[this.#position++] as Token;
      if (!token.isPunctuation) words.push(token.text);
    }
    return words;
  }
}
