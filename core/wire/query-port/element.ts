/** Parses a document into a tree with typed attributes. */
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { CHARACTERS } from "../xml/escape.js";
import { ExtensionError } from "./errors.js";
import { parseSeconds } from "./seconds.js";

/** UTF-16 units: 50,000 hosts with 100 metrics take 40 Mi. */
const CHARACTERS_MAX = 2 ** 27;

/** Valid documents nest 6 elements. */
const DEPTH_MAX = 16;

/** Before the names of attributes, so that none is a member of all objects, such as "toString". */
const PREFIX = "@";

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

  /** @returns the first child with this name */
  first(name: string): XmlElement | undefined {
    return this.children.find((child) => child.name === name);
  }

  need(name: string): XmlElement {
    const child = this.first(name);
    if (child === undefined) throw new ExtensionError(`<${this.name}> without <${name}>`);
    return child;
  }

  optional(attribute: string): string | undefined {
    return this.#attributes[PREFIX + attribute];
  }

  string(attribute: string): string {
    const value = this.#attributes[PREFIX + attribute];
    if (value === undefined) throw new ExtensionError(`<${this.name}> without ${attribute}`);
    return value;
  }

  /** A non-negative integer. */
  count(attribute: string, max = Number.MAX_SAFE_INTEGER): number {
    const value = this.string(attribute);
    const count = /^\d{1,16}$/.test(value) ? Number(value) : Number.NaN;
    if (!(count <= max)) throw this.#unexpected(attribute, `a whole number up to ${max}`);
    return count;
  }

  /** Any finite number. */
  number(attribute: string): number {
    const value = this.string(attribute);
    const number = /^-?[\d.]+(?:e[+-]?\d+)?$/.test(value) ? Number(value) : Number.NaN;
    if (!Number.isFinite(number)) throw this.#unexpected(attribute, "a number");
    return number;
  }

  /** Milliseconds, from seconds in the document. */
  ms(attribute: string): number {
    const valueMs = parseSeconds(this.string(attribute));
    if (Number.isNaN(valueMs)) throw this.#unexpected(attribute, "seconds");
    return valueMs;
  }

  flag(attribute: string): boolean {
    const value = this.string(attribute);
    if (value !== "yes" && value !== "no") throw this.#unexpected(attribute, "yes or no");
    return value === "yes";
  }

  #unexpected(attribute: string, expected: string): ExtensionError {
    const value = JSON.stringify(this.string(attribute).slice(0, 40));
    return new ExtensionError(`<${this.name}> with ${attribute} ${value}, expected ${expected}`);
  }
}

/** The declaration and a DTD, which are skipped. */
const PROLOGUE = /^(?:<\?xml\s[^>]*\?>)?\s*(?:<!DOCTYPE\s[^[>]*(?:\[[^\]]*\]\s*)?>)?/;

/** Characters that XML forbids, even as references. */
const FORBIDDEN = /[\0-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]/u;

/** XMLValidator allows DTDs anywhere, and its time grows with the square of the blanks at the end of a tag. */
const NOT_VALIDATED = /<!DOCTYPE|(?<!\s)\s{1000,}\/?[=>]/;

const REFERENCE = /&(?:(lt|gt|amp|quot|apos)|#(\d{1,7})|#x([\da-fA-F]{1,6}));|[&<]/g;

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: PREFIX,
  attributeValueProcessor: (_name, value) => unescapeXml(value),
  cdataPropName: "#cdata",
  ignorePiTags: true,
  parseTagValue: false,
  trimValues: false,
  processEntities: false,
});

/** What XMLParser returns for an element, a text or CDATA: its content by its name, and its attributes. */
interface Parsed {
  readonly [name: string]: unknown;
  readonly ":@"?: Readonly<Record<string, string>>;
}

/**
 * Strict, because an incomplete document must never be accepted. Custom entities are rejected.
 * @throws ExtensionError if the document is incomplete, not well-formed, or exceeds a limit
 */
export function parseTree(document: string): XmlElement {
  if (document.length > CHARACTERS_MAX)
    throw new ExtensionError(`a document of more than ${CHARACTERS_MAX} characters`);
  try {
    const { children, text } = parseContent(document.replace(PROLOGUE, ""));
    const [element] = children;
    if (element === undefined || children.length > 1 || text.trim() !== "") {
      throw new Error("expected one element and nothing around it");
    }
    return element;
  } catch (error) {
    throw new ExtensionError(`the document is cut off or malformed: ${(error as Error).message}`);
  }
}

/** @returns an element around the content, because XMLParser ignores text that is in none */
function parseContent(content: string): XmlElement {
  const unexpected = FORBIDDEN.exec(content) ?? NOT_VALIDATED.exec(content);
  if (unexpected !== null) throw new Error(`unexpected ${JSON.stringify(unexpected[0].slice(0, 40))}`);
  const document = `<top>${content}</top>`;
  const [top]: [{ top: Parsed[] }] = parser.parse(document);
  // Only now, because XMLParser has limited the depth.
  const valid = XMLValidator.validate(document);
  if (valid !== true) throw new Error(valid.err.msg);
  return toElement("", undefined, top.top, 0);
}

function toElement(name: string, attributes: Parsed[":@"], parts: readonly Parsed[], depth: number): XmlElement {
  if (depth > DEPTH_MAX) throw new Error(`more than ${DEPTH_MAX} elements inside each other`);
  const element = new XmlElement(name, attributes ?? {});
  for (const part of parts) {
    const [kind] = Object.keys(part) as [string];
    if (kind === "#text") element.text += unescapeXml(part[kind] as string);
    else if (kind === "#cdata") element.text += (part[kind] as [Parsed])[0]["#text"];
    else element.children.push(toElement(kind, part[":@"], part[kind] as readonly Parsed[], depth + 1));
  }
  return element;
}

/** @throws Error for an unknown entity, and for "&" and "<" alone */
function unescapeXml(text: string): string {
  return text.replace(REFERENCE, (reference, name, decimal, hex) => {
    if (name !== undefined) return CHARACTERS[name] as string;
    const code = hex === undefined ? Number(decimal) : Number.parseInt(hex, 16);
    if (!(code <= 0x10ffff) || FORBIDDEN.test(String.fromCodePoint(code))) throw new Error(`unexpected ${reference}`);
    return String.fromCodePoint(code);
  });
}
