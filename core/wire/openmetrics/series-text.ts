/** Parses the part of a line that identifies the series: node_cpu_seconds_total{cpu="0",mode="idle"} */
import type { LabelPair } from "../../model/hosts/column-name.js";
import { decodeText } from "../ganglia/text.js";
import { LF, NINE, QUOTE, SPACE, TAB, ZERO } from "../ganglia/xml/characters.js";

const BACKSLASH = 0x5c;
export const OPEN = 0x7b;
const CLOSE = 0x7d;

const LABEL = /[ \t]*(?:([A-Za-z_][A-Za-z0-9_]*)|"((?:[^"\\]|\\.)*)")[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"[ \t]*(?:,|$)/y;

/** A metric name with other characters is written among the labels: {"http.requests",code="200"} */
const QUOTED_METRIC = /^\{[ \t]*"((?:[^"\\]|\\.)+)"[ \t]*(?:,|(?=\}))/;

/** Maximum length of a valid name. */
const QUOTED_BYTES_MAX = 1_024;

/** Longer labels are invalid, and too much for a regular expression. */
const LABELS_BYTES_MAX = 65_536;

export function skipBlanks(bytes: Uint8Array, at: number): number {
  let next = at;
  while (bytes[next] === SPACE || bytes[next] === TAB) next++;
  return next;
}

/** @returns the position after the metric's name; unchanged if there is none */
export function endOfName(bytes: Uint8Array, start: number): number {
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
 * @param nameEnd the result of endOfName
 * @returns position of the sample's value; -1 if the labels do not end on this line, or no space precedes the value
 */
export function startOfValue(bytes: Uint8Array, nameEnd: number): number {
  let at = skipBlanks(bytes, nameEnd);
  if (bytes[at] !== OPEN) return at === nameEnd ? -1 : at;
  let isQuoted = false;
  for (at++; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === LF) return -1;
    if (byte === BACKSLASH && isQuoted) at++;
    else if (byte === QUOTE) isQuoted = !isQuoted;
    else if (byte === CLOSE && !isQuoted) return skipBlanks(bytes, at + 1);
  }
  return -1;
}

/**
 * @param end the result of startOfValue
 * @returns the labels as sent; undefined if they are invalid
 */
export function labelsOf(bytes: Uint8Array, nameEnd: number, end: number): readonly LabelPair[] | undefined {
  if (end - nameEnd > LABELS_BYTES_MAX) return undefined;
  const text = decodeText(bytes, nameEnd, end).trim();
  if (text === "") return [];
  const inside = text.replace(QUOTED_METRIC, "{").slice(1, -1).trimEnd();
  const labels = new Map<string, string>();
  for (LABEL.lastIndex = 0; LABEL.lastIndex < inside.length; ) {
    const found = LABEL.exec(inside);
    if (found === null) return undefined;
    const [, plain, quoted = "", value = ""] = found;
    const name = plain ?? plainName(unescaped(quoted)).replaceAll(":", "_");
    // Prometheus reserves names that begin like this.
    if (labels.has(name) || name.startsWith("__")) return undefined;
    labels.set(name, unescaped(value));
  }
  return [...labels];
}

/** @returns the metric's name if it is in quotes among the labels, otherwise "" */
export function quotedMetric(bytes: Uint8Array, at: number): string {
  if (bytes[at] !== OPEN) return "";
  const text = decodeText(bytes, at, Math.min(at + QUOTED_BYTES_MAX, bytes.length));
  return plainName(unescaped(QUOTED_METRIC.exec(text)?.[1] ?? ""));
}

/**
 * Since Prometheus 3, names may contain any characters. For other readers, Prometheus replaces all but letters, digits and
 * _ like this.
 */
export function plainName(name: string): string {
  return name.replace(/^\d|[^A-Za-z0-9_:]/gu, "_");
}

export function unescaped(text: string): string {
  return text.replace(/\\([\\"n])/g, (_, char: string) => (char === "n" ? "\n" : char));
}
