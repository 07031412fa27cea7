/** Parses Ganglia documents into trees, so that the output of two servers can be compared element by element. */
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { CHARACTER_BY_ENTITY } from "../../core/wire/xml/escape.js";

export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: Element[];
}

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: "",
  ignoreDeclaration: true,
  trimValues: false,
  // Entity processing would replace non-breaking spaces with regular spaces.
  processEntities: false,
  attributeValueProcessor: (_name, value) =>
    value.replace(/&(?:#(\d+)|(\w+));/g, (whole, code, name) =>
      code === undefined ? (CHARACTER_BY_ENTITY[name] ?? whole) : String.fromCodePoint(Number(code)),
    ),
});

/**
 * Parses a document and returns its root element.
 * @throws Error if the XML is malformed
 */
export function parseTree(document: string): Element {
  const validation = XMLValidator.validate(document);
  if (validation !== true) throw new Error(validation.err.msg);
  return toElements(parser.parse(document))[0] as Element;
}

/** The parser's output for an element: its children, keyed by the element's name, and its attributes. */
interface ParsedElement {
  readonly [name: string]: unknown;
  readonly ":@"?: Readonly<Record<string, string>>;
}

function toElements(parts: readonly ParsedElement[]): Element[] {
  return parts.flatMap(({ ":@": attributes = {}, ...content }) =>
    Object.entries(content).flatMap(([name, children]) =>
      name === "#text" ? [] : [{ name, attributes, children: toElements(children as ParsedElement[]) }],
    ),
  );
}

interface Comparable {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** Attributes whose values are not compared. */
  readonly times: readonly string[];
  readonly children: readonly Comparable[];
}

/**
 * Removes the values that may differ between two servers: gmetad repeats the last LOCALTIME it read, and re-rounds ages
 * to whole seconds.
 * @param ignored additional attributes that are only checked for presence
 */
export function toComparable(element: Element, ignored: readonly string[] = []): Comparable {
  const masked = ["LOCALTIME", "REPORTED", ...ignored];
  const attributes = Object.fromEntries(Object.entries(element.attributes).filter(([key]) => !masked.includes(key)));
  const children = element.children.map((child) => toComparable(child, ignored));
  // Child order matters only for extra data.
  const toSortKey = (child: unknown) => JSON.stringify(child);
  if (element.name !== "EXTRA_DATA") children.sort((a, b) => (toSortKey(a) < toSortKey(b) ? -1 : 1));
  const times = Object.keys(element.attributes)
    .filter((name) => masked.includes(name))
    .sort();
  return { name: element.name, attributes, times, children };
}

/** Yields all descendants with the given name, in document order. */
export function* findElements(element: Element, name: string): Generator<Element> {
  for (const child of element.children) {
    if (child.name === name) yield child;
    yield* findElements(child, name);
  }
}
