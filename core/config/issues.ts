/** Converts zod errors to user-facing messages that state the position, what was expected, and what was found. */
import type { z } from "zod";
import type { ConfigProblem } from "../base/errors.js";
import { type JsonSchema, listKnownKeys } from "./json-schema.js";
import {
  describe,
  type Located,
  type LocatedEntry,
  type SourcePosition,
  toPlainValue,
  toSourceOffset,
} from "./located.js";
import { isSecretKey, maskUrls } from "./secrets.js";
import { findClosest } from "./suggest.js";

type Issue = z.core.$ZodIssue;
type Path = readonly PropertyKey[];

const TYPE_NAMES: Readonly<Record<string, string>> = Object.freeze({
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  object: "a map",
  record: "a map",
  array: "a list",
  null: "nothing",
});

/** Describes what was expected. Passed to zod to supply messages for fields that have none of their own. */
export function describeExpectation(issue: z.core.$ZodRawIssue): string {
  switch (issue.code) {
    case "invalid_type":
      return `expected ${TYPE_NAMES[issue.expected] ?? issue.expected}`;
    case "invalid_value":
      return `expected ${joinWithOr(issue.values.map(String))}`;
    case "too_small":
      return `expected ${issue.inclusive === false ? "more than" : "at least"} ${formatAmount(issue.minimum, issue.origin)}`;
    case "too_big":
      return `expected ${issue.inclusive === false ? "less than" : "at most"} ${formatAmount(issue.maximum, issue.origin)}`;
    case "not_multiple_of":
      return `expected a multiple of ${issue.divisor}`;
    case "invalid_format":
      return issue.format === "regex" ? `expected a string that matches ${issue.pattern}` : `expected ${issue.format}`;
    default:
      // Messages for unions and keys are created later, when the alternatives are known.
      return "";
  }
}

function formatAmount(limit: number | bigint, origin: string): string {
  const isSingular = Number(limit) === 1;
  if (origin === "string") return `${limit} character${isSingular ? "" : "s"}`;
  if (origin === "array" || origin === "set") return `${limit} entr${isSingular ? "y" : "ies"}`;
  return String(limit);
}

/** Joins words into a list of the form "a, b or c". */
export function joinWithOr(words: readonly string[]): string {
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}

/**
 * Converts zod's issues to configuration problems with positions.
 * @param jsonSchema only called if a key is unknown
 */
export function convertIssues(issues: readonly Issue[], root: Located, jsonSchema: () => JsonSchema): ConfigProblem[] {
  return issues
    .flatMap((issue) => convertIssue(issue, issue.path, root, jsonSchema))
    .map((problem) => ({ ...problem, message: maskUrls(problem.message) }));
}

function convertIssue(issue: Issue, path: Path, root: Located, jsonSchema: () => JsonSchema): ConfigProblem[] {
  const location = find(root, path);
  if (issue.code === "unrecognized_keys") {
    const known = listKnownKeys(jsonSchema(), toPlainValue(root), path);
    return issue.keys.map((key) => {
      const at = find(root, [...path, key]);
      return { ...at.keyPosition, message: `unknown key ${JSON.stringify(key)}, ${formatHint(key, known)}` };
    });
  }
  if (issue.code === "invalid_key") {
    const reason = issue.issues.map((inner) => inner.message).join("; ");
    return [{ ...location.keyPosition, message: `invalid name ${JSON.stringify(String(path.at(-1)))}, ${reason}` }];
  }
  if (location.node === undefined) {
    const missing = path.slice(location.depth).map(String).join(".");
    return [{ ...location.place, message: `${JSON.stringify(missing)} is missing, ${formatExpected(issue)}` }];
  }
  if (issue.code === "custom") {
    const offset: unknown = issue.params?.["offset"];
    if (typeof offset === "number" && location.node.kind === "scalar") {
      return [{ ...location.node.source.getPosition(toSourceOffset(location.node, offset)), message: issue.message }];
    }
    return [{ ...location.place, message: issue.message }];
  }
  if (issue.code === "invalid_union" && issue.message === "" && issue.errors.length > 0) {
    const branch = guessIntendedBranch(issue.errors);
    if (branch !== undefined) {
      return branch.flatMap((inner) => convertIssue(inner, [...path, ...inner.path], root, jsonSchema));
    }
  }
  return [{ ...location.place, message: `${formatExpected(issue)}, found ${formatFound(location.node, path)}` }];
}

/**
 * Selects the union branch that the author probably intended: the one with the fewest errors among those that accept
 * the value's type.
 * @returns undefined if no branch qualifies or there is a tie
 */
function guessIntendedBranch(branches: readonly (readonly Issue[])[]): readonly Issue[] | undefined {
  const candidates = branches.filter((issues) => !issues.some(isRejection));
  const [best, second] = candidates.toSorted((a, b) => a.length - b.length);
  return best?.length === second?.length ? undefined : best;
}

function isRejection(issue: Issue): boolean {
  return issue.path.length === 0 && (issue.code === "invalid_type" || issue.code === "invalid_value");
}

function formatExpected(issue: Issue): string {
  if (issue.message !== "" || issue.code !== "invalid_union") return issue.message;
  const options = (issue as { options?: readonly unknown[] }).options;
  if (options !== undefined && options.length > 0) return `expected ${joinWithOr(options.map(String))}`;
  const expectations = issue.errors.flatMap((branch) => branch.map((inner) => inner.message.replace(/^expected /, "")));
  return `expected ${joinWithOr([...new Set(expectations)])}`;
}

/** Describes the value that was found. Values that may be secret are not quoted, because messages are logged. */
function formatFound(node: Located, path: Path): string {
  const isSecret = path.some((step) => typeof step === "string" && isSecretKey(step));
  return isSecret && node.kind === "scalar" && typeof node.value === "string" ? "a string" : describe(node);
}

function formatHint(key: string, known: readonly string[]): string {
  const suggestion = findClosest(key, known);
  if (suggestion !== undefined) return `did you mean ${JSON.stringify(suggestion)}?`;
  return known.length > 0 ? `expected ${joinWithOr(known)}` : "no keys are allowed here";
}

/**
 * Creates a problem for an error that the schema did not detect. It points to the value at the given path, or to its
 * parent if the value is missing.
 * @param offset position within a string value, or "key" for the position of the value's key
 */
export function createProblemAt(root: Located, path: Path, message: string, offset?: number | "key"): ConfigProblem {
  const { node, place: position, keyPosition } = find(root, path);
  if (offset === "key") return { ...keyPosition, message: maskUrls(message) };
  const inText =
    offset !== undefined && node?.kind === "scalar" ? node.source.getPosition(toSourceOffset(node, offset)) : position;
  return { ...inText, message: maskUrls(message) };
}

interface PathLocation {
  /** The value at the path, or undefined if there is none. */
  readonly node: Located | undefined;
  /** Number of leading path segments that exist. */
  readonly depth: number;
  /** Position of the value, or of its closest existing parent. */
  readonly place: SourcePosition;
  /** Position of the key, if the last path segment is a key. */
  readonly keyPosition: SourcePosition;
}

function find(root: Located, path: Path): PathLocation {
  let node: Located = root;
  let entry: LocatedEntry | undefined;
  for (const [depth, step] of path.entries()) {
    let next: Located | undefined;
    let nextEntry: LocatedEntry | undefined;
    if (node.kind === "map") {
      nextEntry = node.entries.get(String(step));
      next = nextEntry?.value;
    } else if (node.kind === "list") {
      next = node.items[Number(step)];
    }
    if (next === undefined) {
      const position = getKeyPosition(node, entry);
      return { node: undefined, depth, place: position, keyPosition: position };
    }
    node = next;
    entry = nextEntry;
  }
  const position = node.source.getPosition(node.offset);
  return { node, depth: path.length, place: position, keyPosition: getKeyPosition(node, entry) };
}

function getKeyPosition(node: Located, entry: LocatedEntry | undefined): SourcePosition {
  return entry === undefined ? node.source.getPosition(node.offset) : entry.source.getPosition(entry.keyOffset);
}
