import { find, GREATER_THAN, isAt, isTagAt, skipSpace, TRUNCATED } from "./characters.js";

export interface RootLocation {
  /** First position after "<GANGLIA_XML". */
  readonly at: number;
  /** The error message if the root element was not found. */
  readonly error?: string;
}

const ROOT = "<GANGLIA_XML";
const BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
const OPEN_BRACKET = 0x5b;
const SAMPLE_BYTES = 60;

/** Finds the root element, skipping everything before it: the declaration, comments, and the 3 KB DTD. */
export function findRoot(bytes: Uint8Array): RootLocation {
  let at = isAt(bytes, 0, BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0;
  for (;;) {
    at = skipSpace(bytes, at);
    if (isTagAt(bytes, at, ROOT)) return { at: at + ROOT.length };
    if (isAt(bytes, at, "<?")) at = skipPast(bytes, at, "?>");
    else if (isAt(bytes, at, "<!--")) at = skipPast(bytes, at, "-->");
    else if (isAt(bytes, at, "<!DOCTYPE GANGLIA_XML")) at = skipDoctype(bytes, at);
    else return { at, error: describeWrongDocument(bytes, at) };
    if (at === TRUNCATED) return { at, error: "the document ends before its first element" };
  }
}

function skipPast(bytes: Uint8Array, at: number, word: string): number {
  const found = find(bytes, at, word);
  return found === TRUNCATED ? TRUNCATED : found + word.length;
}

function skipDoctype(bytes: Uint8Array, start: number): number {
  let at = start;
  while (at < bytes.length && bytes[at] !== OPEN_BRACKET && bytes[at] !== GREATER_THAN) at++;
  if (bytes[at] === GREATER_THAN) return at + 1;
  for (at = find(bytes, at, "]"); at !== TRUNCATED; at = find(bytes, at + 1, "]")) {
    const close = skipSpace(bytes, at + 1);
    if (bytes[close] === GREATER_THAN) return close + 1;
  }
  return TRUNCATED;
}

function describeWrongDocument(bytes: Uint8Array, at: number): string {
  if (at >= bytes.length) {
    return bytes.length === 0
      ? "expected a Ganglia XML document, got nothing"
      : "the document ends before its first element";
  }
  return `expected a Ganglia XML document, got ${quoteSample(bytes, at)}`;
}

/** Quotes the first few bytes, writing anything other than printable ASCII as \xNN. */
function quoteSample(bytes: Uint8Array, at: number): string {
  let text = "";
  const end = Math.min(bytes.length, at + SAMPLE_BYTES);
  for (let i = at; i < end; i++) {
    const byte = bytes[i] as number;
    const printable = byte >= 0x20 && byte < 0x7f;
    text += printable ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, "0")}`;
  }
  return `"${text}"${end < bytes.length ? "..." : ""}`;
}
