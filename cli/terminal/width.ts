/** Determines the width of the output, and wraps text to fit it. */
import { getCharWidth, getTextWidth } from "./printable.js";

/** The width of a terminal that does not report its size, such as a serial console. */
const DEFAULT_WIDTH = 80;
/** Narrower terminals are treated as having this width, because nothing would be readable in them anyway. */
const WIDTH_MIN = 20;
const HANGING_INDENT = "  ";

/** The properties of stdout or stderr that determine its width. */
interface Stream {
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/**
 * Returns the width of a stream in terminal cells. COLUMNS takes precedence over the terminal's size. Without either,
 * the width is infinite, so that tools such as grep get each record on one line.
 */
export function getWidth({ isTTY, columns }: Stream, env: NodeJS.ProcessEnv): number {
  const requested = /^[1-9]\d*$/.test(env["COLUMNS"] ?? "") ? Number(env["COLUMNS"]) : undefined;
  return Math.max(WIDTH_MIN, requested ?? (isTTY ? columns || DEFAULT_WIDTH : Number.POSITIVE_INFINITY));
}

/**
 * Wraps a line that is too wide, indenting its continuation. Words are never split, so that links and paths can be
 * copied. Text that already has several lines, such as JSON, is preformatted and is returned unchanged.
 */
export function fitLine(line: string, width: number): string[] {
  if (line.includes("\n") || getTextWidth(line) <= width) return [line];
  const text = line.trimStart();
  const indent = line.slice(0, Math.min(line.length - text.length, width / 2));
  const limit = width - indent.length - HANGING_INDENT.length;
  return joinWords(splitWords(text), limit).map((part, i) => indent + (i > 0 ? HANGING_INDENT : "") + part);
}

/**
 * Wraps text by breaking after spaces and commas. Always returns at least one line, and no line is wider than the
 * limit.
 */
export function wrap(text: string, limit: number): string[] {
  if (getTextWidth(text) <= limit) return [text.trimEnd()];
  return joinWords(
    splitWords(text).flatMap((word) => splitLongWord(word, limit)),
    limit,
  );
}

/** Splits text after spaces and commas. A space that follows a comma stays with it. */
export function splitWords(text: string): string[] {
  return text.split(/(?<=[ ,])(?! )/);
}

function splitLongWord(word: string, limit: number): string[] {
  const pieces: string[] = [];
  let [piece, width] = ["", 0];
  for (const char of word) {
    if (char !== " " && piece !== "" && width + getCharWidth(char) > limit) {
      pieces.push(piece);
      [piece, width] = ["", 0];
    }
    piece += char;
    width += getCharWidth(char);
  }
  return [...pieces, piece];
}

function joinWords(words: readonly string[], limit: number): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of words) {
    if (line.trim() !== "" && getTextWidth((line + word).trimEnd()) > limit) {
      lines.push(line.trimEnd());
      line = "";
    }
    line += word;
  }
  return [...lines, line.trimEnd()];
}
