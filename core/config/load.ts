/**
 * Loads a configuration into a typed, frozen object, or reports all problems with their positions. The main file,
 * conf.d/*.yaml in the same directory, and the files listed in trigger-files form one configuration.
 */
import { dirname, join } from "node:path";
import type { z } from "zod";
import { ConfigError, type ConfigProblem, getErrorCode, getErrorMessage } from "../base/errors.js";
import { type ConfigFiles, expandGlob, nodeConfigFiles } from "./config-files.js";
import { convertIssues, createProblemAt, describeExpectation } from "./issues.js";
import { toJsonSchema } from "./json-schema.js";
import {
  describe,
  formatPosition,
  type Located,
  type LocatedEntry,
  type LocatedMap,
  preserveNonStandardScalar,
  SourceText,
  toPlainValue,
} from "./located.js";
import { parseYaml } from "./parse-yaml.js";

/** Maximum size of a configuration file. 1 MiB is enough for about 20,000 triggers, so a larger file is a mistake. */
export const FILE_BYTES_MAX = 2 ** 20;
/** Maximum number of files in conf.d and trigger-files together. */
export const FILES_MAX = 1_000;
/** Maximum number of reported problems. Additional problems are usually caused by the earlier ones. */
const PROBLEMS_MAX = 100;

export interface LoadOptions {
  readonly files?: ConfigFiles;
  /**
   * Whether to load the configuration without the trigger files that are missing or invalid. A service that is starting
   * does that, because it has no previous configuration to fall back on.
   */
  readonly skipsUnusableTriggerFiles?: boolean;
}

export interface LoadedConfig<T> {
  /** The validated configuration, deeply frozen. */
  readonly config: T;
  /** Merged contents of all files, without defaults. */
  readonly written: unknown;
  /** All files that were read, starting with the main file. */
  readonly files: readonly string[];
  /** Problems of the trigger files that were skipped. */
  readonly skipped: readonly ConfigProblem[];
  /** Creates a problem that points to the value at the given path, to its key, or to an offset within the value. */
  readonly createProblemAt: (path: readonly PropertyKey[], message: string, offset?: number | "key") => ConfigProblem;
}

/**
 * Loads, merges and validates the main file and the files that belong to it.
 * @throws ConfigError with all problems, ordered by file, line and column
 */
export function loadConfigFiles<S extends z.ZodType>(
  file: string,
  schema: S,
  options: LoadOptions = {},
): LoadedConfig<z.output<S>> {
  const skipped: ConfigProblem[] = [];
  for (;;) {
    const loader = new Loader(options.files ?? nodeConfigFiles, skipped);
    const root = loader.load(file);
    try {
      return { ...validate(file, schema, loader, root, toPlainValue(root)), skipped };
    } catch (error) {
      if (!options.skipsUnusableTriggerFiles || !(error instanceof ConfigError)) throw error;
      const skippable = error.problems.filter((problem) => loader.isAboutTriggerFile(problem));
      if (skippable.length === 0) throw new ConfigError([...error.problems, ...skipped]);
      skipped.push(...skippable);
    }
  }
}

/**
 * Loads a single third-party file, without conf.d. Numbers in an unusual notation, such as 0x5, are returned as
 * strings.
 * @throws ConfigError with all problems
 */
export function loadSingleFile<S extends z.ZodType>(file: string, schema: S): LoadedConfig<z.output<S>> {
  const loader = new Loader(nodeConfigFiles);
  const root = loader.readRoot(file);
  return validate(file, schema, loader, root, toPlainValue(root, preserveNonStandardScalar));
}

function validate<S extends z.ZodType>(
  file: string,
  schema: S,
  loader: Loader,
  root: LocatedMap,
  written: unknown,
): LoadedConfig<z.output<S>> {
  loader.throwProblems();
  const result = schema.safeParse(written, { error: describeExpectation });
  if (!result.success) {
    loader.problems.push(...convertIssues(result.error.issues, root, () => toJsonSchema(schema)));
    loader.throwProblems();
    throw new ConfigError([{ file, line: 1, column: 1, message: "the configuration is invalid" }]);
  }
  return {
    config: deepFreeze(result.data),
    written,
    files: loader.paths,
    skipped: [],
    createProblemAt: (path, message, offset) => createProblemAt(root, path, message, offset),
  };
}

const TRIGGER_SECTIONS = ["triggers", "groups"] as const;
type TriggerSection = (typeof TRIGGER_SECTIONS)[number];

/** Applies a trigger file's defaults, as set in its trigger-files entry, to one item from that file. */
function withDefaults(item: Located, defaults: ReadonlyMap<string, LocatedEntry>): Located {
  if (item.kind !== "map") return item;
  const missing = [...defaults].filter(([key]) => key !== "path" && !item.entries.has(key));
  return missing.length === 0 ? item : { ...item, entries: new Map([...item.entries, ...missing]) };
}

class Loader {
  readonly problems: ConfigProblem[] = [];
  readonly paths: string[] = [];
  readonly #files: ConfigFiles;
  /** Problems that an earlier attempt found. The trigger files that they are about are left out. */
  readonly #skipped: readonly ConfigProblem[];
  readonly #triggerFiles = new Set<string>();
  /** Messages about patterns in trigger-files that could not be expanded. */
  readonly #listingErrors = new Set<string>();

  constructor(files: ConfigFiles, skipped: readonly ConfigProblem[] = []) {
    this.#files = files;
    this.#skipped = skipped;
  }

  /** Returns whether the problem would disappear if an entry of trigger-files, or one of its files, were left out. */
  isAboutTriggerFile({ file, message }: ConfigProblem): boolean {
    return this.#triggerFiles.has(file) || this.#listingErrors.has(message);
  }

  load(file: string): LocatedMap {
    const roots: [LocatedMap, ...LocatedMap[]] = [this.readRoot(file)];
    const directory = join(dirname(file), "conf.d");
    for (const name of this.#listYamlFiles(directory)) roots.push(this.readRoot(join(directory, name)));
    return this.#withTriggerFiles(mergeConfigs(roots, this.problems));
  }

  /** Throws a ConfigError if there are any problems, sorted by position. */
  throwProblems(): void {
    if (this.problems.length === 0) return;
    const rank = (problem: ConfigProblem): number => this.paths.indexOf(problem.file);
    const sorted = this.problems.toSorted((a, b) => rank(a) - rank(b) || a.line - b.line || a.column - b.column);
    const shown = sorted.slice(0, PROBLEMS_MAX);
    const last = shown.at(-1) as ConfigProblem;
    if (sorted.length > shown.length) {
      shown[PROBLEMS_MAX - 1] = {
        ...last,
        message: `${last.message} (${sorted.length - PROBLEMS_MAX} more problems not shown)`,
      };
    }
    throw new ConfigError(shown);
  }

  #listYamlFiles(directory: string): string[] {
    try {
      // Skip dotfiles, which are temporary files created by editors and package managers.
      return [...this.#files.list(directory)].filter((name) => /^[^.].*\.yaml$/.test(name)).sort();
    } catch (error) {
      // The directory is optional.
      if (!["ENOENT", "ENOTDIR"].includes(getErrorCode(error))) this.#addProblem(directory, formatReadError(error));
      return [];
    }
  }

  readRoot(file: string): LocatedMap {
    const root = this.#read(file);
    if (root?.kind === "map") return root;
    const source = root?.source ?? new SourceText(file, "");
    if (root !== undefined) {
      const message = `expected a map of sections such as "sources:", found ${describe(root)}`;
      this.problems.push({ ...source.getPosition(root.offset), message });
    }
    return { kind: "map", source, offset: 0, entries: new Map() };
  }

  /** Reads and parses a file. Returns undefined if it is empty or has problems, which are recorded. */
  #read(path: string): Located | undefined {
    if (this.paths.length >= FILES_MAX) {
      if (this.paths.length === FILES_MAX)
        this.#addProblem(path, `the configuration consists of more than ${FILES_MAX} files`);
      return undefined;
    }
    this.paths.push(path);
    let bytes: Uint8Array;
    try {
      bytes = this.#files.read(path, FILE_BYTES_MAX + 1);
    } catch (error) {
      return this.#addProblem(path, formatReadError(error));
    }
    if (bytes.length > FILE_BYTES_MAX) {
      return this.#addProblem(
        path,
        `the file is larger than ${FILE_BYTES_MAX} bytes, which is too large for a configuration`,
      );
    }
    const source = new SourceText(path, new TextDecoder().decode(bytes));
    const invalid = findInvalidUtf8(bytes, source.text);
    if (invalid !== undefined) {
      this.problems.push({ ...source.getPosition(invalid), message: "expected UTF-8 text" });
      return undefined;
    }
    const parsed = parseYaml(source);
    this.problems.push(...parsed.problems);
    return parsed.root;
  }

  /** Appends the triggers and rule groups from all files listed in trigger-files to the corresponding sections. */
  #withTriggerFiles(root: LocatedMap): LocatedMap {
    const patterns = root.entries.get("trigger-files")?.value;
    // The schema will reject anything except a list.
    if (patterns?.kind !== "list") return root;
    const itemsBySection: Record<TriggerSection, Located[]> = { triggers: [], groups: [] };
    const seen = new Set(this.#skipped.map(({ file }) => file));
    for (const item of patterns.items) {
      const defaults = item.kind === "map" ? item.entries : new Map<string, LocatedEntry>();
      for (const path of this.#expand(defaults.get("path")?.value ?? item)) {
        if (!seen.has(path)) this.#readTriggers(path, defaults, itemsBySection);
        seen.add(path);
      }
    }
    const entries = new Map(root.entries);
    for (const section of TRIGGER_SECTIONS) {
      const existing = root.entries.get(section);
      if ((existing !== undefined && existing.value.kind !== "list") || itemsBySection[section].length === 0) continue;
      const items = [...(existing?.value.kind === "list" ? existing.value.items : []), ...itemsBySection[section]];
      const entry: LocatedEntry = existing ?? (root.entries.get("trigger-files") as LocatedEntry);
      entries.set(section, { ...entry, value: { ...(existing?.value ?? patterns), kind: "list", items } });
    }
    return { ...root, entries };
  }

  #expand(pattern: Located): string[] {
    if (pattern.kind !== "scalar" || typeof pattern.value !== "string") return [];
    const base = dirname(pattern.source.file);
    try {
      return expandGlob(base, pattern.value, (directory) => this.#files.list(directory));
    } catch (error) {
      // An unreadable directory is an error, because its triggers would be missing. An empty directory is valid.
      const message = `cannot list the files matching ${JSON.stringify(pattern.value)}: ${describeSystemError(error)}`;
      if (this.#skipped.some((problem) => problem.message === message)) return [];
      this.#listingErrors.add(message);
      this.problems.push({ ...pattern.source.getPosition(pattern.offset), message });
      return [];
    }
  }

  /** Reads a trigger file in Grate's format, or a Prometheus rule file, which is recognised by its groups. */
  #readTriggers(
    path: string,
    defaults: ReadonlyMap<string, LocatedEntry>,
    itemsBySection: Record<TriggerSection, Located[]>,
  ): void {
    this.#triggerFiles.add(path);
    const root = this.#read(path);
    if (root === undefined) return;
    const add = (section: TriggerSection, list: Located) => {
      if (list.kind === "list") itemsBySection[section].push(...list.items.map((item) => withDefaults(item, defaults)));
      else {
        const message = `expected a list of ${section}, found ${describe(list)}`;
        this.problems.push({ ...list.source.getPosition(list.offset), message });
      }
    };
    if (root.kind !== "map") {
      add("triggers", root);
      return;
    }
    for (const [key, entry] of root.entries) {
      const section = TRIGGER_SECTIONS.find((name) => name === key);
      if (section !== undefined) add(section, entry.value);
      else {
        const message = `unknown key ${JSON.stringify(key)} in a trigger file, expected "triggers", or "groups" of rules`;
        this.problems.push({ ...entry.source.getPosition(entry.keyOffset), message });
      }
    }
  }

  #addProblem(file: string, message: string): undefined {
    this.problems.push({ file, line: 1, column: 1, message });
    return undefined;
  }
}

/**
 * Returns the offset of the first invalid UTF-8 sequence, if any. Decodes again in strict mode, because a U+FFFD in the
 * text may be intentional.
 */
function findInvalidUtf8(bytes: Uint8Array, text: string): number | undefined {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return undefined;
  } catch {
    return Math.max(0, text.indexOf("\uFFFD"));
  }
}

const REASONS: Readonly<Record<string, string>> = Object.freeze({
  ENOENT: "no such file",
  ENOTDIR: "no such directory",
  EISDIR: "it is a directory, expected a file",
  EACCES: "permission denied",
  EPERM: "permission denied",
});

function formatReadError(error: unknown): string {
  return `cannot read the configuration: ${describeSystemError(error)}`;
}

function describeSystemError(error: unknown): string {
  return REASONS[getErrorCode(error)] ?? getErrorMessage(error);
}

/** Recursively freezes plain objects and arrays, but not other objects such as compiled expressions. */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null && !Array.isArray(value)) return value;
  Object.freeze(value);
  for (const inner of Object.values(value)) deepFreeze(inner);
  return value;
}

/**
 * Number of levels that are merged: the root and its sections. Each named object in a section must be defined in a
 * single file.
 */
const MERGE_DEPTH = 2;

/**
 * Merges several files into one configuration. Sections (maps at the top level) are merged by key and lists are
 * appended, so that packages and users can add files. Any other duplicate is an error, because the order of files must
 * not decide which value is used.
 * @param problems collects the problems
 */
function mergeConfigs(
  [first, ...others]: readonly [LocatedMap, ...LocatedMap[]],
  problems: ConfigProblem[],
): LocatedMap {
  return others.reduce((merged, other) => mergeMaps(merged, other, MERGE_DEPTH, "", problems), first);
}

function mergeMaps(a: LocatedMap, b: LocatedMap, depth: number, path: string, problems: ConfigProblem[]): LocatedMap {
  const entries = new Map(a.entries);
  for (const [key, entry] of b.entries) {
    const earlier = entries.get(key);
    entries.set(key, earlier === undefined ? entry : mergeEntries(earlier, entry, depth, `${path}${key}`, problems));
  }
  return { ...a, entries };
}

function mergeEntries(
  a: LocatedEntry,
  b: LocatedEntry,
  depth: number,
  path: string,
  problems: ConfigProblem[],
): LocatedEntry {
  const merged = mergeValues(a.value, b.value, depth, path, problems);
  if (merged !== undefined) return { ...a, value: merged };
  const first = formatPosition(a.source.getPosition(a.keyOffset));
  const message = `${path} is set twice, first at ${first}; it must be set only once`;
  problems.push({ ...b.source.getPosition(b.keyOffset), message });
  return a;
}

function mergeValues(
  a: Located,
  b: Located,
  depth: number,
  path: string,
  problems: ConfigProblem[],
): Located | undefined {
  if (a.kind === "list" && b.kind === "list") return { ...a, items: [...a.items, ...b.items] };
  if (a.kind === "map" && b.kind === "map" && depth > 1) return mergeMaps(a, b, depth - 1, `${path}.`, problems);
  return undefined;
}
