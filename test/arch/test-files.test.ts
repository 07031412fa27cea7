/** Checks that each test file's name reflects its requirements, and that every file is run by some command. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import config from "../../vitest.config.js";
import { findSuite, listFiles, listSuite, SUITES, selectFiles } from "../setup/suites.mjs";
import { WORKLOADS } from "../setup/workloads.mjs";

const folders = readdirSync(".", { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$|dist|release$)/.test(entry.name))
  .map((entry) => entry.name);
const allFiles = listFiles(folders);

/** Imports that make a test depend on more than Node.js. */
const EXTERNAL_IMPORTS = ["node:child_process", "playwright-core", "test/setup/peers.mjs"];
const CONDITIONAL = /\b(?:describe|test|it)\.(?:skip|skipIf|runIf)\b/;

/** Lists the packages and the test code that a file imports at run time. */
function listImports(file: string): string[] {
  const imports = readFileSync(file, "utf8").matchAll(/^(?:import|export) (?!type )[^;"]*from "([^"]+)";/gm);
  return [...imports].flatMap(([, specifier = ""]) => {
    if (!specifier.startsWith(".")) return [specifier];
    const path = join(dirname(file), specifier).replace(/\.js$/, ".ts");
    return /(^|\/)test\//.test(path) ? [path] : [];
  });
}

/** Lists everything that a test imports, directly or through its helpers. */
function listDependencies(file: string): string[] {
  const dependencies = new Set([file]);
  for (const current of dependencies) {
    if (current.endsWith(".ts") && existsSync(current))
      for (const imported of listImports(current)) dependencies.add(imported);
  }
  return [...dependencies];
}

/** Returns the reasons why a file cannot be part of the short suite. */
function findRequirements(file: string): string[] {
  const requirements = listDependencies(file).filter((dependency) => EXTERNAL_IMPORTS.includes(dependency));
  return CONDITIONAL.test(readFileSync(file, "utf8")) ? [...requirements, "skips tests"] : requirements;
}

describe("test file names", () => {
  test("plain *.test.ts files other than the smoke test do not spawn programs or skip tests", () => {
    const offenders = listSuite("unit")
      .filter((file) => file !== "test/smoke.test.ts")
      .flatMap((file) => findRequirements(file).map((requirement) => `${file}: ${requirement}`));
    expect(offenders, "rename these to *.slow.test.ts, or move them to test/e2e").toEqual([]);
  });

  test("only browser and end-to-end tests use Chromium", () => {
    expect(listSuite("slow").filter((file) => findRequirements(file).includes("playwright-core"))).toEqual([]);
  });

  test.each([
    ["test/core/net/tls-files.slow.test.ts", "node:child_process"],
    ["test/core/net/tls-files.slow.test.ts", "skips tests"],
    ["test/e2e/standalone.test.ts", "playwright-core"],
  ])("the rule would reject %s: %s", (file, requirement) => {
    expect(findRequirements(file)).toContain(requirement);
  });
});

test("every test file belongs to exactly one of the projects run by --all", () => {
  const projects = (config.test?.projects ?? []) as { test: { name: string; include: string[] } }[];
  const included = projects.filter(({ test }) => test.name in SUITES).flatMap(({ test }) => test.include);
  const testFiles = allFiles.filter((file) => /\.(?:test|spec)\.[cm]?[jt]sx?$/.test(file));
  expect(testFiles.length).toBeGreaterThan(500);
  expect(included.toSorted()).toEqual(testFiles.toSorted());
});

describe("file selection", () => {
  const [unit, slow, browser, e2e] = ["a/x.test.ts", "a/y.slow.test.ts", "b/z.browser.test.ts", "test/e2e/w.test.ts"];
  const files = [unit, slow, browser, e2e];

  test.each([
    { filters: [], all: false, selected: [unit], leftOut: [slow, browser, e2e] },
    { filters: [], all: true, selected: files, leftOut: [] },
    { filters: ["a/"], all: false, selected: [unit], leftOut: [slow] },
    { filters: ["a/"], all: true, selected: [unit, slow], leftOut: [] },
    { filters: ["a/", slow, "e2e"], all: false, selected: [unit, slow, e2e], leftOut: [] },
  ])("selects the expected files (filters: $filters, all: $all)", ({ filters, all, selected, leftOut }) => {
    expect(selectFiles(files, filters, all)).toEqual({ selected, leftOut, unmatched: [] });
  });

  test("reports a filter that does not match any file", () => {
    expect(selectFiles(files, ["a/", "typo"], false).unmatched).toEqual(["typo"]);
  });
});

describe.each(["bench", "torture"] as const)("npm run %s", (kind) => {
  const steps = Object.values(WORKLOADS[kind]).flatMap((workload) => workload.steps);
  const filters = steps.flatMap((step) => step.files ?? []);
  const ownFiles = allFiles.filter((file) => file.endsWith(`.${kind}.ts`));

  test(`covers every *.${kind}.ts file`, () => {
    expect(ownFiles.length).toBeGreaterThan(5);
    expect(ownFiles.filter((file) => !filters.some((filter) => file.includes(filter)))).toEqual([]);
  });

  test("refers only to files that exist", () => {
    const runnable = [...ownFiles, ...allFiles.filter(findSuite)];
    expect(filters.filter((filter) => !runnable.some((file) => file.includes(filter)))).toEqual([]);
    expect(steps.filter(({ script }) => script !== undefined && !existsSync(script))).toEqual([]);
  });
});
