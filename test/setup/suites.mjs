/**
 * Defines the test suites. A test file's name indicates what it requires and determines which Vitest project runs it.
 */
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";

const ROOT = resolve(import.meta.dirname, "../..");

const TEST_FOLDERS = ["test", "storage/rrd-ts/test"];

/**
 * The suites run by `npm test -- --all`. Plain `npm test` runs only `unit`.
 * @type {Readonly<Record<Suite, { pattern: string, needs: string }>>}
 */
export const SUITES = Object.freeze({
  unit: { pattern: "*.test.ts", needs: "nothing but Node.js" },
  slow: { pattern: "*.slow.test.ts", needs: "processes, a C compiler or simulated days" },
  browser: { pattern: "*.browser.test.ts", needs: "Chromium" },
  e2e: { pattern: "test/e2e/", needs: "real peers or root" },
});

/** @typedef {"unit" | "slow" | "browser" | "e2e"} Suite */

/**
 * Finds the suite that a file belongs to.
 * @param {string} file path relative to the project root
 * @returns {Suite | undefined} undefined for helpers, fixtures, benchmarks and torture tests
 */
export function findSuite(file) {
  if (!file.endsWith(".test.ts")) return undefined;
  if (file.startsWith("test/e2e/")) return "e2e";
  if (file.endsWith(".browser.test.ts")) return "browser";
  return file.endsWith(".slow.test.ts") ? "slow" : "unit";
}

/**
 * Recursively lists the files in the given directories, without following symbolic links or entering build output.
 * @param {readonly string[]} folders paths relative to the project root
 * @returns {string[]} paths relative to the project root
 */
export function listFiles(folders) {
  return folders.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
      if (entry.name === "node_modules" || entry.name === "dist") return [];
      const path = `${folder}/${entry.name}`;
      return entry.isDirectory() ? listFiles([path]) : [path];
    }),
  );
}

/** Lists all files in the test directories, including helpers and fixtures. */
export function listTestFiles() {
  return listFiles(TEST_FOLDERS);
}

/**
 * Lists the test files of a suite.
 * @param {Suite} suite
 */
export function listSuite(suite) {
  return listTestFiles().filter((file) => findSuite(file) === suite);
}

/**
 * Selects the test files that `npm test` runs. Without `all`, a filter selects only unit tests, unless it matches none of them.
 * @param {readonly string[]} files all test files
 * @param {readonly string[]} filters path substrings; if empty, every file matches
 * @param {boolean} all
 * @returns {{ selected: string[], leftOut: string[], unmatched: string[] }} `leftOut` are files that match but need `all`;
 *   `unmatched` are filters that match no file
 */
export function selectFiles(files, filters, all) {
  const findMatches = (/** @type {string} */ filter) => files.filter((file) => file.includes(filter));
  const matches = filters.length === 0 ? [[...files]] : filters.map(findMatches);
  const selected = new Set(
    matches.flatMap((matching) => {
      const unit = matching.filter((file) => findSuite(file) === "unit");
      return all || unit.length === 0 ? matching : unit;
    }),
  );
  return {
    selected: [...selected],
    leftOut: [...new Set(matches.flat())].filter((file) => !selected.has(file)),
    unmatched: filters.filter((filter) => findMatches(filter).length === 0),
  };
}
