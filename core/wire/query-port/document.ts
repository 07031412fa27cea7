/** The root element of Grate's documents, and helpers for formatting tags. */
import { escapeXml } from "../xml/escape.js";
import { parseTree, type XmlElement } from "./element.js";
import { ProtocolError } from "./errors.js";
import { type DocumentFacts, FORMAT_VERSION } from "./facts.js";
import { openJson } from "./json-response.js";
import { formatSeconds } from "./seconds.js";

export type { DocumentFacts } from "./facts.js";

/** Attributes by name, in the order in which they are written. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Formats an opening tag, omitting undefined attributes. */
export function formatOpenTag(name: string, attributes: Attributes = {}): string {
  return `<${name}${formatAttributes(attributes)}>`;
}

/** Formats a self-closing tag, omitting undefined attributes. */
export function formatEmptyTag(name: string, attributes: Attributes = {}): string {
  return `<${name}${formatAttributes(attributes)}/>`;
}

/** Formats an element that contains only text, which is escaped. */
export function formatTextTag(name: string, attributes: Attributes, text: string): string {
  return `<${name}${formatAttributes(attributes)}>${escapeXml(text)}</${name}>`;
}

function formatAttributes(attributes: Attributes): string {
  let text = "";
  for (const name in attributes) {
    const value = attributes[name];
    if (value !== undefined) text += ` ${name}="${typeof value === "number" ? toFinite(value) : escapeXml(value)}"`;
  }
  return text;
}

/** Replaces non-finite numbers with 0, so that one host's invalid TMAX does not make the whole document unreadable. */
const toFinite = (value: number): number => (Number.isFinite(value) ? value : 0);

/** Formats a boolean attribute as "yes" or "no". */
export const formatYesNo = (value: boolean): string => (value ? "yes" : "no");

/** Wraps a body in the root element. Concatenating the chunks produces the document. */
export function* writeDocument(facts: DocumentFacts, body: Iterable<string>): Generator<string> {
  yield '<?xml version="1.0" encoding="UTF-8"?>\n';
  yield `${formatOpenTag("GRATE_XML", { VERSION: FORMAT_VERSION, INSTANCE: facts.instance, NOW: formatSeconds(facts.nowMs) })}\n`;
  yield* body;
  yield "</GRATE_XML>\n";
}

export interface OpenedDocument {
  readonly facts: DocumentFacts;
  /** The requested element. */
  readonly body: XmlElement;
}

/**
 * Parses a document and checks its root element and version.
 * @param bodyName the element that the response must contain
 * @throws ProtocolError for any other document, RejectedError for an error response
 */
export function openDocument(document: string, bodyName: string): OpenedDocument {
  if (document.startsWith("{")) openJson(document);
  const root = parseTree(document);
  if (root.name !== "GRATE_XML") throw new ProtocolError(`the root element is <${root.name}>, expected <GRATE_XML>`);
  const version = root.string("VERSION");
  if (version !== String(FORMAT_VERSION)) {
    throw new ProtocolError(
      `unsupported format version ${JSON.stringify(version.slice(0, 40))}, expected ${FORMAT_VERSION}`,
    );
  }
  return { facts: { instance: root.string("INSTANCE"), nowMs: root.ms("NOW") }, body: root.required(bodyName) };
}
