/** Parses a document into a tree with typed attributes. */
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { CHARACTER_BY_ENTITY } from "../xml/escape.js";
import { ProtocolError } from "./errors.js";
import { parseSeconds } from "./seconds.js";

/** Maximum document length in UTF-16 code units; 50,000 hosts with 100 metrics each need 40 Mi. */
const CHARACTERS_MAX = 2 ** 27;

/** Maximum nesting depth. Valid documents are 6 elements deep. */
const DEPTH_MAX = 16;

/** Prepended to attribute names, so that none collides with a member of Object.prototype, such as "toString". */
const ATTRIBUTE_PREFIX = "@";

/** A parsed element. Its typed accessors throw ProtocolError if a required attribute or child is missing or invalid. */
export class XmlElement {
  readonly name: string;
  readonly #attributes: Readonly<Record<string, string>>;
  readonly children: XmlElement[] = [];
  /** The text of the element, without its children. */
  text = "";

  constructor(name: string, attributes: Readonly<Record<string, string>>) {
    this.name = name;
    this.#attributes = attributes;
  }

  *all(name: string): Generator<XmlElement> {
    for (const child of this.children) if (child.name === name) yield child;
  }

  /** Returns the first child with this name. */
  first(name: string): XmlElement | undefined {
    return this.children.find((child) => child.name === name);
  }

  required(name: string): XmlElement {
    const child = this.first(name);
    if (child === undefined) throw new ProtocolError(`<${this.name}> without <${name}>`);
    return child;
  }

  optional(attribute: string): string | undefined {
    return this.#attributes[ATTRIBUTE_PREFIX + attribute];
  }

  string(attribute: string): string {
    const value = this.#attributes[ATTRIBUTE_PREFIX + attribute];
    if (value === undefined) throw new ProtocolError(`<${this.name}> is missing ${attribute}`);
    return value;
  }

  /** Reads an attribute as a non-negative integer. */
  count(attribute: string, max = Number.MAX_SAFE_INTEGER): number {
    const value = this.string(attribute);
    const count = /^\d{1,16}$/.test(value) ? Number(value) : Number.NaN;
    if (!(count <= max)) throw this.#createAttributeError(attribute, `an integer up to ${max}`);
    return count;
  }

  /** Reads an attribute as a finite number. */
  number(attribute: string): number {
    const value = this.string(attribute);
    const number = /^-?[\d.]+(?:e[+-]?\d+)?$/.test(value) ? Number(value) : Number.NaN;
    if (!Number.isFinite(number)) throw this.#createAttributeError(attribute, "a number");
    return number;
  }

  /** Reads an attribute in seconds, and returns it in milliseconds. */
  ms(attribute: string): number {
    const valueMs = parseSeconds(this.string(attribute));
    if (Number.isNaN(valueMs)) throw this.#createAttributeError(attribute, "seconds");
    return valueMs;
  }

  flag(attribute: string): boolean {
    const value = this.string(attribute);
    if (value !== "yes" && value !== "no") throw this.#createAttributeError(attribute, "yes or no");
    return value === "yes";
  }

  #createAttributeError(attribute: string, expected: string): ProtocolError {
    const value = JSON.stringify(this.string(attribute).slice(0, 40));
    return new ProtocolError(`<${this.name}> has ${attribute} ${value}, expected ${expected}`);
  }
}

/** Matches the XML declaration and DTD, which are skipped. */
const PROLOGUE = /^(?:<\?xml\s[^>]*\?>)?\s*(?:<!DOCTYPE\s[^[>]*(?:\[[^\]]*\]\s*)?>)?/;

/** Characters that XML forbids, even as references. */
const FORBIDDEN_CHARACTER = /[\0-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]/u;

/**
 * Matches input that is unsafe to pass to XMLValidator. The validator accepts a DTD anywhere, and its running time is
 * quadratic in the number of trailing spaces in a tag.
 */
const UNSAFE_TO_VALIDATE = /<!DOCTYPE|(?<!\s)\s{1000,}\/?[=>]/;

const REFERENCE = /&(?:(lt|gt|amp|quot|apos)|#(\d{1,7})|#x([\da-fA-F]{1,6}));|[&<]/g;

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: ATTRIBUTE_PREFIX,
  attributeValueProcessor: (_name, value) => unescapeXml(value),
  cdataPropName: "#cdata",
  ignorePiTags: true,
  parseTagValue: false,
  trimValues: false,
  processEntities: false,
});

/** What XMLParser returns for an element, text or CDATA: the content keyed by name, and the attributes. */
interface ParsedNode {
  readonly [name: string]: unknown;
  readonly ":@"?: Readonly<Record<string, string>>;
}

/**
 * Parses a document and returns its root element. Parsing is strict, because an incomplete document must never be
 * accepted. Custom entities are rejected.
 * @throws ProtocolError if the document is incomplete, not well-formed, or exceeds a limit
 */
export function parseTree(document: string): XmlElement {
  if (document.length > CHARACTERS_MAX) throw new ProtocolError(`document exceeds ${CHARACTERS_MAX} characters`);
  try {
    const { children, text } = parseContent(document.replace(PROLOGUE, ""));
    const [element] = children;
    if (element === undefined || children.length > 1 || text.trim() !== "") {
      throw new Error("expected a single root element and nothing else");
    }
    return element;
  } catch (error) {
    throw new ProtocolError(`the document is truncated or malformed: ${(error as Error).message}`);
  }
}

/** Parses the content inside a wrapper element, because XMLParser ignores text outside elements. */
function parseContent(content: string): XmlElement {
  const unexpected = FORBIDDEN_CHARACTER.exec(content) ?? UNSAFE_TO_VALIDATE.exec(content);
  if (unexpected !== null) throw new Error(`unexpected ${JSON.stringify(unexpected[0].slice(0, 40))}`);
  const document = `<top>${content}</top>`;
  const [top]: [{ top: ParsedNode[] }] = parser.parse(document);
  // Parse before validating, so that XMLParser's depth limit also protects the validator.
  const valid = XMLValidator.validate(document);
  if (valid !== true) throw new Error(valid.err.msg);
  return toElement("", undefined, top.top, 0);
}

function toElement(
  name: string,
  attributes: ParsedNode[":@"],
  parts: readonly ParsedNode[],
  depth: number,
): XmlElement {
  if (depth > DEPTH_MAX) throw new Error(`more than ${DEPTH_MAX} levels of nested elements`);
  const element = new XmlElement(name, attributes ?? {});
  for (const part of parts) {
    const [kind] = Object.keys(part) as [string];
    if (kind === "#text") element.text += unescapeXml(part[kind] as string);
    else if (kind === "#cdata") element.text += (part[kind] as [ParsedNode])[0]["#text"];
    else element.children.push(toElement(kind, part[":@"], part[kind] as readonly ParsedNode[], depth + 1));
  }
  return element;
}

/**
 * Resolves character and entity references.
 * @throws Error for an unknown entity, or a bare "&" or "<"
 */
function unescapeXml(text: string): string {
  return text.replace(REFERENCE, (reference, name, decimal, hex) => {
    if (name !== undefined) return CHARACTER_BY_ENTITY[name] as string;
    const code = hex === undefined ? Number(decimal) : Number.parseInt(hex, 16);
    if (!(code <= 0x10ffff) || FORBIDDEN_CHARACTER.test(String.fromCodePoint(code)))
      throw new Error(`unexpected ${reference}`);
    return String.fromCodePoint(code);
  });
}
