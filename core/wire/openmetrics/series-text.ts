/** Parses the part of a line that identifies the series: node_cpu_seconds_total{cpu="0",mode="idle"} */
import type { LabelPair } from "../../model/hosts/column-name.js";
import { decodeText } from "../ganglia/text.js";
import { LF, NINE, QUOTE, SPACE, TAB, ZERO } from "../ganglia/xml/characters.js";

const BACKSLASH = 0x5c;
export const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

const LABEL = /[ \t]*(?:([A-Za-z_][A-Za-z0-9_]*)|"((?:[^"\\]|\\.)*)")[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"[ \t]*(?:,|$)/y;

/** Matches a metric name with special characters, which is quoted among the labels: {"http.requests",code="200"} */
const QUOTED_METRIC = /^\{[ \t]*"((?:[^"\\]|\\.)+)"[ \t]*(?:,|(?=\}))/;

/** Maximum length of a quoted metric name. */
const QUOTED_BYTES_MAX = 1_024;

/** Maximum length of a label set. Longer sets are rejected, as they are too expensive to match with a regex. */
const LABELS_BYTES_MAX = 65_536;

/** Returns the first position at or after `at` that is neither a space nor a tab. */
export function skipSpaces(bytes: Uint8Array, at: number): number {
  let next = at;
  while (bytes[next] === SPACE || bytes[next] === TAB) next++;
  return next;
}

/** Returns the position after the metric's name; `start` if there is no name. */
export function findNameEnd(bytes: Uint8Array, start: number): number {
  let at = start;
  if (isDigit(bytes[at] as number)) return start;
  while (isNameByte(bytes[at] as number)) at++;
  return at;
}

function isNameByte(byte: number): boolean {
  const letter = byte | 0x20;
  // Letters, underscore, colon.
  return (letter >= 0x61 && letter <= 0x7a) || byte === 0x5f || byte === 0x3a || isDigit(byte);
}

const isDigit = (byte: number) => byte >= ZERO && byte <= NINE;

/**
 * Returns the position of the sample's value; -1 if the labels do not end on this line, or no space precedes the value.
 * @param nameEnd the result of findNameEnd
 */
export function findValueStart(bytes: Uint8Array, nameEnd: number): number {
  let at = skipSpaces(bytes, nameEnd);
  if (bytes[at] !== OPEN_BRACE) return at === nameEnd ? -1 : at;
  let isQuoted = false;
  for (at++; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === LF) return -1;
    if (byte === BACKSLASH && isQuoted) at++;
    else if (byte === QUOTE) isQuoted = !isQuoted;
    else if (byte === CLOSE_BRACE && !isQuoted) return skipSpaces(bytes, at + 1);
  }
  return -1;
}

/**
 * Parses the labels of a sample. Returns them as sent, or undefined if they are invalid.
 * @param end the result of findValueStart
 */
export function parseLabels(bytes: Uint8Array, nameEnd: number, end: number): readonly LabelPair[] | undefined {
  if (end - nameEnd > LABELS_BYTES_MAX) return undefined;
  const text = decodeText(bytes, nameEnd, end).trim();
  if (text === "") return [];
  const inside = text.replace(QUOTED_METRIC, "{").slice(1, -1).trimEnd();
  const labels = new Map<string, string>();
  for (LABEL.lastIndex = 0; LABEL.lastIndex < inside.length; ) {
    const match = LABEL.exec(inside);
    if (match === null) return undefined;
    const [, plain, quoted = "", value = ""] = match;
    const name = plain ?? toPlainName(unescapeText(quoted)).replaceAll(":", "_");
    // Prometheus reserves names that begin with two underscores.
    if (labels.has(name) || name.startsWith("__")) return undefined;
    labels.set(name, unescapeText(value));
  }
  return [...labels];
}

/** Returns the metric's name if it is quoted among the labels, otherwise "". */
export function parseQuotedMetric(bytes: Uint8Array, at: number): string {
  if (bytes[at] !== OPEN_BRACE) return "";
  const text = decodeText(bytes, at, Math.min(at + QUOTED_BYTES_MAX, bytes.length));
  return toPlainName(unescapeText(QUOTED_METRIC.exec(text)?.[1] ?? ""));
}

/**
 * Replaces the special characters in a name with "_". Since Prometheus 3, names may contain any characters, and
 * Prometheus applies the same escaping for clients that do not support them.
 */
export function toPlainName(name: string): string {
  return name.replace(/^\d|[^A-Za-z0-9_:]/gu, "_");
}

/** Resolves the escape sequences for backslash, double quote and newline. */
export function unescapeText(text: string): string {
  return text.replace(/\\([\\"n])/g, (_, char: string) => (char === "n" ? "\n" : char));
}
