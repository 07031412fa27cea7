/**
 * Makes untrusted strings safe to print. Names and messages come from the network, and terminals interpret control
 * characters, so any character that could move the cursor, change colors or reverse the text direction is escaped.
 */
import { stripVTControlCharacters } from "node:util";
import { escapeJson } from "../../core/base/printable.js";

/** Matches C0 and C1 controls, DEL, line separators, direction marks, invisible characters and lone surrogates. */
const UNSAFE_CHARS =
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/** Replaces characters that are unsafe for a terminal with \x or \u escapes. */
export function printable(text: string): string {
  return text.replace(UNSAFE_CHARS, (char) => {
    const code = char.charCodeAt(0);
    return code < 0x100 ? `\\x${toHex(code, 2)}` : `\\u${toHex(code, 4)}`;
  });
}

/** Serializes a value as indented JSON, escaping characters that affect a terminal. */
export function printableJson(value: unknown): string {
  return escapeJson(JSON.stringify(value, null, 2));
}

function toHex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, "0");
}

/** Matches the Unicode blocks of double-width characters: CJK, Hangul, fullwidth forms and emoji. */
const WIDE_CHARS =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|[\u{1f300}-\u{1faff}\u{20000}-\u{3fffd}]/u;

/** Returns the width of a character in terminal cells. */
export function getCharWidth(char: string): number {
  if (/^\p{M}$/u.test(char)) return 0;
  return WIDE_CHARS.test(char) ? 2 : 1;
}

/** Returns the width of printable text in terminal cells. Color codes take no space. */
export function getTextWidth(text: string): number {
  // Fast path for ASCII, where each character takes one cell.
  if (/^[ -~]*$/.test(text)) return text.length;
  let width = 0;
  for (const char of stripVTControlCharacters(text)) width += getCharWidth(char);
  return width;
}
