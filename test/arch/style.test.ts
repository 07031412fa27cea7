/** Enforces those rules of the style guide in CONTRIBUTING.md that can be checked with a regular expression. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listFiles } from "../setup/suites.mjs";

const FOLDERS = ["cli", "app", "core", "sensors", "collector", "viewer", "triggers", "storage", "scripts", "test"];
const THIS_FILE = "test/arch/style.test.ts";

const files = listFiles(FOLDERS).filter(
  (file) => /\.(?:tsx?|mjs)$/.test(file) && file !== THIS_FILE && !file.startsWith("test/arch/seeded/"),
);
const sources = files.map((file) => ({ file, text: readFileSync(file, "utf8") }));

/** Matches an exported function or class. The formatter starts every top-level declaration in the first column. */
const EXPORTED_FUNCTION_OR_CLASS =
  /^export (?:(?:async |abstract )?(?:function\*?|class) (\w+)|const (\w+) =\s+(?:async )?(?:<[^>]*>)?\((?:[^()]|\([^()]*\))*\)(?::[^=;]+)? =>)/gm;

/** Lists the exported functions and classes whose docstring is missing or does not begin with a summary. */
function findMissingSummaries(text: string): string[] {
  const seen = new Set<string>();
  return [...text.matchAll(EXPORTED_FUNCTION_OR_CLASS)].flatMap((match) => {
    const name = match[1] ?? match[2] ?? "";
    // Overloads share the docstring of their first signature.
    if (seen.has(name)) return [];
    seen.add(name);
    const before = text.slice(0, match.index).replace(/(?<=\n)\/\/ biome-ignore.*\n$/, "");
    const hasSummary =
      before.endsWith("*/\n") && /^\/\*\*[\s*]*[^\s*@]/.test(before.slice(before.lastIndexOf("\n/**") + 1));
    return hasSummary ? [] : [name];
  });
}

/** Returns a function that lists all matches of a pattern. */
const findAll = (pattern: RegExp) => (text: string) => text.match(pattern) ?? [];

interface Rule {
  readonly title: string;
  readonly find: (text: string) => string[];
  readonly good: string;
  readonly bad: string;
  /** The one file that may break the rule. */
  readonly exception?: string;
}

const RULES: Rule[] = [
  {
    title: "every exported function and class has a summary",
    find: findMissingSummaries,
    good: "/**\n * Adds one.\n * @param n any number\n */\nexport const increment = (n: number) => n + 1;",
    bad: "/** @returns the next number */\nexport function increment(n: number) {}",
  },
  {
    title: "no function is called somethingOf",
    find: findAll(
      /(?<=\b(?:function\*?|const) |^ +(?:async |static )?)#?(?!indexOf|lastIndexOf)[a-z]\w*Of(?= = (?:async )?[(<]|[(<].*[{(]$)/gm,
    ),
    good: "function findOwners(job: Job) {",
    bad: "function ownersOf(job: Job) {",
  },
  {
    title: "exported names use the standard terms",
    find: findAll(/(?<=^export (?:async )?\w+ )\w*(?:answer|question|picture|asker|asked)\w*/gim),
    good: "export interface JobsResponse {",
    bad: "export interface JobsAnswer {",
  },
  {
    title: "no object literal is spread into another",
    find: findAll(/\.\.\.\{ \w.*/g),
    good: "const b = { ...a, x, y };",
    bad: "const b = { ...a, ...{ x, y } };",
    exception: "test/arch/leading-spreads.test.ts",
  },
  {
    title: "units of time are defined only once",
    find: findAll(/\bconst (?:MINUTE|HOUR|DAY)_MS\b/g),
    good: "const TIMEOUT_MS = 2 * HOUR_MS;",
    bad: "const HOUR_MS = 3_600_000;",
    exception: "core/model/util/duration.ts",
  },
];

test.each(RULES)("$title", ({ find, good, bad, exception }) => {
  expect(find(good)).toEqual([]);
  expect(find(bad)).toHaveLength(1);
  expect(sources.length).toBeGreaterThan(1_000);
  const violations = sources
    .filter(({ file }) => file !== exception)
    .flatMap(({ file, text }) => find(text).map((match) => `${file}: ${match}`));
  expect(violations).toEqual([]);
});

test("file names use the standard terms", () => {
  expect(files.filter((file) => /answer|question|picture|-of\./.test(file))).toEqual([]);
});
