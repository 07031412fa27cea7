/** Parses configuration files as YAML 1.2. */
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseDocument,
  type YAMLMap,
} from "yaml";
import type { ConfigProblem } from "../base/errors.js";
import { formatPosition, type Located, type LocatedEntry, type LocatedScalar, type SourceText } from "./located.js";

/** Maximum number of values in a file after expanding aliases. Enough for 10,000 triggers with ten keys each. */
export const VALUES_MAX = 200_000;
/**
 * Maximum nesting depth. It is more than any real configuration needs, and low enough that the recursion below cannot
 * overflow the stack.
 */
const DEPTH_MAX = 50;

const STYLES: Readonly<Record<string, LocatedScalar["style"]>> = Object.freeze({
  PLAIN: "plain",
  QUOTE_SINGLE: "single",
  QUOTE_DOUBLE: "double",
  BLOCK_LITERAL: "literal",
  BLOCK_FOLDED: "folded",
});

export interface ParsedYaml {
  /** The root value, or undefined if the file is empty or has problems. */
  readonly root: Located | undefined;
  readonly problems: readonly ConfigProblem[];
}

/**
 * Parses YAML into values with their positions. Rejects features that a configuration does not need: tags, non-string
 * keys, duplicate keys, and aliases that are recursive or expand excessively.
 */
export function parseYaml(source: SourceText): ParsedYaml {
  let document: Document.Parsed;
  try {
    document = parseDocument(source.text, { prettyErrors: false, uniqueKeys: false, schema: "core", version: "1.2" });
  } catch (error) {
    // The parser is recursive, so a file full of brackets overflows the stack.
    const reason = error instanceof RangeError ? "it is nested too deeply" : String(error);
    return {
      root: undefined,
      problems: [{ ...source.getPosition(0), message: `cannot parse the file as YAML: ${reason}` }],
    };
  }
  const parserErrors = [...document.errors, ...document.warnings];
  if (parserErrors.length > 0) {
    return {
      root: undefined,
      problems: parserErrors.map((problem) => ({
        ...source.getPosition(problem.pos[0]),
        message: `invalid YAML: ${MESSAGE_OVERRIDES[problem.code] ?? problem.message}`,
      })),
    };
  }
  if (document.directives?.yaml.version !== "1.2") {
    return {
      root: undefined,
      problems: [{ ...source.getPosition(0), message: "invalid YAML: only YAML 1.2 is supported" }],
    };
  }
  if (document.contents === null) return { root: undefined, problems: [] };
  const converter = new Converter(source);
  const root = converter.convert(document.contents, 0);
  return converter.problems.length > 0 ? { root: undefined, problems: converter.problems } : { root, problems: [] };
}

/** User-friendly replacements for YAML parser messages that were written for programmers. */
const MESSAGE_OVERRIDES: Readonly<Record<string, string>> = Object.freeze({
  MULTIPLE_DOCS: "a second document begins here; only one is allowed per file",
  TAB_AS_INDENT: "a tab is used as indentation, expected spaces",
  BLOCK_AS_IMPLICIT_KEY: 'a second ":" on this line; quote the value, or put the nested map on separate lines',
  BAD_SCALAR_START:
    "a value that begins with this character needs quotes; a metric name with a space is written as '{\"CPU Temp\"} > 70'",
  BAD_ALIAS: 'a value that begins with * needs quotes: "*"',
  TAG_RESOLVE_FAILED: "tags (!name) are not supported",
});

class Converter {
  readonly problems: ConfigProblem[] = [];
  readonly #source: SourceText;
  /**
   * The most recent node for each anchor. This avoids the parser's own lookup, which searches the whole document for
   * every alias.
   */
  readonly #anchors = new Map<string, Node>();
  #expanding = 0;
  #valueCount = 0;

  constructor(source: SourceText) {
    this.#source = source;
  }

  /** Converts a node. Returns undefined if a problem was reported. */
  convert(node: Node, depth: number): Located | undefined {
    const source = this.#source;
    const offset = node.range?.[0] ?? 0;
    if (++this.#valueCount > VALUES_MAX) {
      if (this.#valueCount === VALUES_MAX + 1)
        this.#addProblem(offset, `more than ${VALUES_MAX} values after expanding aliases`);
      return undefined;
    }
    if (depth > DEPTH_MAX)
      return this.#addProblem(offset, `nested more than ${DEPTH_MAX} levels deep, or a recursive alias`);
    if (isAlias(node)) {
      const target = this.#anchors.get(node.source);
      if (target === undefined) return this.#addProblem(offset, `the alias *${node.source} has no preceding anchor`);
      this.#expanding++;
      const value = this.convert(target, depth + 1);
      this.#expanding--;
      // Scalars keep their original position, so that offsets within them can be located.
      return value === undefined || value.kind === "scalar" ? value : { ...value, offset };
    }
    this.#recordAnchor(node);
    if (node.tag !== undefined) return this.#addProblem(offset, "tags (!name) are not supported");
    if (isMap(node)) return this.#convertMap(node, offset, depth);
    if (isSeq(node)) {
      const items: Located[] = [];
      for (const item of node.items) {
        const value = this.convert(item as Node, depth + 1);
        if (value !== undefined) items.push(value);
      }
      return { kind: "list", source, offset, items };
    }
    if (!isScalar(node)) return this.#addProblem(offset, "expected a value");
    const { value } = node;
    const isSupported = value === null || ["string", "number", "boolean"].includes(typeof value);
    if (!isSupported) return this.#addProblem(offset, "expected a string, a number, true or false");
    return {
      kind: "scalar",
      source,
      offset,
      end: node.range?.[1] ?? offset,
      value: value as LocatedScalar["value"],
      style: STYLES[node.type ?? "PLAIN"] ?? "plain",
    };
  }

  #convertMap(node: YAMLMap, offset: number, depth: number): Located {
    const entries = new Map<string, LocatedEntry>();
    for (const pair of node.items as Pair<Node, Node | null>[]) {
      const keyOffset = pair.key.range?.[0] ?? offset;
      const key = this.#convertKey(pair.key);
      if (key === undefined) continue;
      const earlier = entries.get(key);
      if (earlier !== undefined) {
        const first = formatPosition(this.#source.getPosition(earlier.keyOffset));
        this.#addProblem(keyOffset, `the key ${JSON.stringify(key)} is defined twice, first at ${first}`);
        continue;
      }
      const value =
        pair.value === null ? this.#createNull(keyOffset + key.length) : this.convert(pair.value, depth + 1);
      if (value !== undefined) entries.set(key, { source: this.#source, keyOffset, value });
    }
    return { kind: "map", source: this.#source, offset, entries };
  }

  #recordAnchor(node: Node): void {
    const { anchor } = node as { anchor?: string };
    // While an alias is being expanded, anchors in its target must not replace newer anchors.
    if (anchor !== undefined && this.#expanding === 0) this.#anchors.set(anchor, node);
  }

  #convertKey(node: Node): string | undefined {
    const offset = node.range?.[0] ?? 0;
    this.#recordAnchor(node);
    if (!isScalar(node) || node.tag !== undefined) {
      this.#addProblem(offset, "expected a name as the key");
      return undefined;
    }
    // A key such as 007 or 1e3 is used as written, not as a number.
    const key = typeof node.value === "string" ? node.value : (node.source ?? "");
    if (key === "__proto__") {
      this.#addProblem(offset, "__proto__ cannot be used as a key");
      return undefined;
    }
    return key;
  }

  /** Creates the null value for a bare "key:" in a flow mapping, for which the parser produces no node. */
  #createNull(offset: number): LocatedScalar {
    return { kind: "scalar", source: this.#source, offset, end: offset, value: null, style: "plain" };
  }

  #addProblem(offset: number, message: string): undefined {
    this.problems.push({ ...this.#source.getPosition(offset), message });
    return undefined;
  }
}
