/** The outer element of Grate's documents, and helpers for tags. */
import { escapeXml } from "../xml/escape.js";
import { parseTree, type XmlElement } from "./element.js";
import { ExtensionError } from "./errors.js";
import { type DocumentFacts, FORMAT_VERSION } from "./facts.js";
import { openJson } from "./json-response.js";
import { formatSeconds } from "./seconds.js";

export type { DocumentFacts } from "./facts.js";

/** Attributes by name, in the order in which they are written. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** @returns an open tag, without undefined attributes */
export function openTag(name: string, attributes: Attributes = {}): string {
  return `<${name}${formatAttributes(attributes)}>`;
}

export function emptyTag(name: string, attributes: Attributes = {}): string {
  return `<${name}${formatAttributes(attributes)}/>`;
}

export function textTag(name: string, attributes: Attributes, text: string): string {
  return `<${name}${formatAttributes(attributes)}>${escapeXml(text)}</${name}>`;
}

function formatAttributes(attributes: Attributes): string {
  let text = "";
  for (const name in attributes) {
    const value = attributes[name];
    if (value !== undefined) text += ` ${name}="${typeof value === "number" ? finite(value) : escapeXml(value)}"`;
  }
  return text;
}

/** An invalid TMAX of one host must not make the whole document unreadable. */
const finite = (value: number): number => (Number.isFinite(value) ? value : 0);

export const yesNo = (value: boolean): string => (value ? "yes" : "no");

/** Wraps a body. The joined chunks are the document. */
export function* writeDocument(facts: DocumentFacts, body: Iterable<string>): Generator<string> {
  yield '<?xml version="1.0" encoding="UTF-8"?>\n';
  yield `${openTag("GRATE_XML", { VERSION: FORMAT_VERSION, INSTANCE: facts.instance, NOW: formatSeconds(facts.nowMs) })}\n`;
  yield* body;
  yield "</GRATE_XML>\n";
}

export interface OpenedDocument {
  readonly facts: DocumentFacts;
  /** The requested element. */
  readonly body: XmlElement;
}

/**
 * @param bodyName element that the answer must contain
 * @throws ExtensionError if it is another document, RejectedError if it is an error
 */
export function openDocument(document: string, bodyName: string): OpenedDocument {
  if (document.startsWith("{")) openJson(document);
  const root = parseTree(document);
  if (root.name !== "GRATE_XML") throw new ExtensionError(`a document of <${root.name}>, expected <GRATE_XML>`);
  const version = root.string("VERSION");
  if (version !== String(FORMAT_VERSION)) {
    throw new ExtensionError(`format version ${JSON.stringify(version.slice(0, 40))}, expected ${FORMAT_VERSION}`);
  }
  return { facts: { instance: root.string("INSTANCE"), nowMs: root.ms("NOW") }, body: root.need(bodyName) };
}
