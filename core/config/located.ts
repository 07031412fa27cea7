/**
 * Configuration values annotated with their source positions. In a merged configuration, each value still refers to the
 * file it came from.
 */
import { LineCounter } from "yaml";

export interface SourcePosition {
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  /** The 1-based column number, in UTF-16 code units. */
  readonly column: number;
}

/** The text of a file. Converts offsets to lines and columns. */
export class SourceText {
  readonly file: string;
  readonly text: string;
  #lines: LineCounter | undefined;

  constructor(file: string, text: string) {
    this.file = file;
    this.text = text;
  }

  /**
   * Converts an offset to a line and column.
   * @param offset in UTF-16 code units; offsets past the end are clamped
   */
  getPosition(offset: number): SourcePosition {
    this.#lines ??= indexLines(this.text);
    const { line, col: column } = this.#lines.linePos(Math.max(0, Math.min(offset, this.text.length)));
    return { file: this.file, line, column };
  }
}

function indexLines(text: string): LineCounter {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return lines;
}

/** Formats a position for messages: "file:line:column". */
export function formatPosition(position: SourcePosition): string {
  return `${position.file}:${position.line}:${position.column}`;
}

interface LocatedBase {
  readonly source: SourceText;
  /** Start of the value in the source. */
  readonly offset: number;
}

export interface LocatedScalar extends LocatedBase {
  readonly kind: "scalar";
  readonly value: string | number | boolean | null;
  readonly style: "plain" | "single" | "double" | "literal" | "folded";
  /** Offset just past the end of the value. */
  readonly end: number;
}

export interface LocatedList extends LocatedBase {
  readonly kind: "list";
  readonly items: readonly Located[];
}

export interface LocatedEntry {
  readonly source: SourceText;
  readonly keyOffset: number;
  readonly value: Located;
}

export interface LocatedMap extends LocatedBase {
  readonly kind: "map";
  readonly entries: ReadonlyMap<string, LocatedEntry>;
}

export type Located = LocatedScalar | LocatedList | LocatedMap;

/** Returns the plain value, without position information. */
export function toPlainValue(
  node: Located,
  scalar: (node: LocatedScalar) => LocatedScalar["value"] = ({ value }) => value,
): unknown {
  switch (node.kind) {
    case "scalar":
      return scalar(node);
    case "list":
      return node.items.map((item) => toPlainValue(item, scalar));
    case "map":
      return Object.fromEntries([...node.entries].map(([key, entry]) => [key, toPlainValue(entry.value, scalar)]));
  }
}

/**
 * Returns a scalar with numbers and booleans in non-standard notation, such as 0x5 or True, kept as strings. This
 * matches how some other programs read YAML.
 */
export function preserveNonStandardScalar({ value, source, offset, end }: LocatedScalar): LocatedScalar["value"] {
  const text = source.text.slice(offset, end);
  return ["number", "boolean"].includes(typeof value) && String(value) !== text ? text : value;
}

/** Describes the value for the "found ..." part of a message. Long strings are truncated. */
export function describe(node: Located): string {
  if (node.kind !== "scalar") return node.kind === "map" ? "a map" : "a list";
  if (node.value === null) return "nothing";
  if (typeof node.value !== "string") return String(node.value);
  return JSON.stringify(node.value.length > 60 ? `${node.value.slice(0, 60)}...` : node.value);
}

interface Token {
  /** Position in the source. */
  readonly offset: number;
  /** Length in the source, in UTF-16 code units. */
  readonly sourceLength: number;
  readonly valueLength: number;
}

const WHITESPACE = /[ \t\r\n]/;
/**
 * Escape sequences in double-quoted strings that produce whitespace or, in the case of an escaped line break, no
 * output.
 */
const WHITESPACE_ESCAPES = new Set([" ", "t", "\t", "r", "n", "\r", "\n"]);
const HEX_ESCAPES: Readonly<Record<string, number>> = Object.freeze({ x: 2, u: 4, U: 8 });

/**
 * Returns the offset in scalar.source of the character at valueOffset in the string value. A string value differs from
 * its source because of quotes, escapes, folded lines and indentation. YAML may add, remove and fold whitespace, but
 * all other characters appear in the source in the same order, so the offset is found by counting those characters in
 * both the value and the source.
 */
export function toSourceOffset(scalar: LocatedScalar, valueOffset: number): number {
  if (typeof scalar.value !== "string") return scalar.offset;
  const tokens = tokenize(scalar);
  const { value } = scalar;
  const target = Math.max(0, Math.min(valueOffset, value.length));
  let last: Token | undefined;
  /** End of the last token in the value. */
  let endInValue = 0;
  let at = 0;
  for (const token of tokens) {
    while (at < value.length && WHITESPACE.test(value[at] as string)) at++;
    if (target < at) break;
    if (target < at + token.valueLength) return token.offset;
    at += token.valueLength;
    endInValue = at;
    last = token;
  }
  const base = last === undefined ? findContentStart(scalar) : last.offset + last.sourceLength;
  // If the offset is within whitespace, keep its distance from the preceding token, clamped to the end of the line.
  const lineEnd = scalar.source.text.indexOf("\n", base);
  const limit = Math.min(scalar.end, lineEnd < 0 ? scalar.end : lineEnd);
  return Math.max(base, Math.min(base + target - endInValue, limit));
}

function findContentStart(scalar: LocatedScalar): number {
  if (scalar.style === "plain") return scalar.offset;
  if (scalar.style === "single" || scalar.style === "double") return scalar.offset + 1;
  const headerEnd = scalar.source.text.indexOf("\n", scalar.offset);
  return headerEnd < 0 ? scalar.end : headerEnd + 1;
}

function tokenize(scalar: LocatedScalar): Token[] {
  const { text } = scalar.source;
  const tokens: Token[] = [];
  let i = findContentStart(scalar);
  while (i < scalar.end) {
    const char = text[i] as string;
    if (WHITESPACE.test(char)) {
      i++;
    } else if (scalar.style === "double" && char === "\\") {
      const kind = text[i + 1] ?? "";
      const hexDigits = HEX_ESCAPES[kind] ?? 0;
      const sourceLength = 2 + hexDigits;
      const code = hexDigits > 0 ? Number.parseInt(text.slice(i + 2, i + sourceLength), 16) : 0;
      const isWhitespace =
        hexDigits > 0 ? WHITESPACE.test(String.fromCharCode(code)) && code < 0x80 : WHITESPACE_ESCAPES.has(kind);
      if (!isWhitespace) tokens.push({ offset: i, sourceLength, valueLength: code > 0xffff ? 2 : 1 });
      i += sourceLength;
    } else if (scalar.style === "double" && char === '"') {
      break;
    } else if (scalar.style === "single" && char === "'") {
      if (text[i + 1] !== "'") break;
      tokens.push({ offset: i, sourceLength: 2, valueLength: 1 });
      i += 2;
    } else {
      tokens.push({ offset: i, sourceLength: 1, valueLength: 1 });
      i++;
    }
  }
  return tokens;
}
