/** `grate test`: runs unit tests for alerting and recording rules. */
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { systemClock } from "../../../core/base/clock.js";
import {
  ConfigError,
  type ConfigProblem,
  EXIT,
  GrateError,
  getErrorCode,
  getErrorMessage,
} from "../../../core/base/errors.js";
import { expandGlob } from "../../../core/config/config-files.js";
import { loadSingleFile } from "../../../core/config/load.js";
import { ruleFileSchema } from "../../../triggers/rules/rule-group.js";
import { runRuleTests, type TestFailure } from "../../../triggers/unit-test/run-tests.js";
import { testFileSchema } from "../../../triggers/unit-test/test-file.js";
import { pluralize } from "../../terminal/output.js";
import { colorize, shouldUseColor } from "../../terminal/style.js";
import type { CommandDefinition } from "../options.js";
import { printLines } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) => command.argument("<file...>", "test files"),
  examples: [
    "grate test rules/tests.yaml",
    "grate test rules/*.test.yaml && kill -HUP PID     reload the rules only if all tests pass",
  ],
  run: runTests,
};

/**
 * Runs the tests in each file and prints the results.
 * @returns EXIT.runtime if a test failed
 * @throws ConfigError with the problems in all invalid files; the valid files are tested first
 */
export async function runTests(files: readonly string[]): Promise<number> {
  let failed = 0;
  const problems: ConfigProblem[] = [];
  for (const file of files) {
    try {
      failed += await testFile(file);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      problems.push(...error.problems);
    }
  }
  if (problems.length > 0) throw new ConfigError(problems);
  return failed === 0 ? EXIT.ok : EXIT.runtime;
}

/** Runs the tests in one file and returns the number of failed checks. */
async function testFile(file: string): Promise<number> {
  const { config: tests, createProblemAt: faultAt } = loadSingleFile(file, testFileSchema);
  const paths = tests.rule_files.flatMap((pattern, i) => {
    const found = findFiles(dirname(file), pattern);
    if (found.length > 0) return found;
    throw new ConfigError([faultAt(["rule_files", i], `no file matches ${JSON.stringify(pattern)}`)]);
  });
  const groups = paths.flatMap((path) => loadSingleFile(path, ruleFileSchema).config.groups);
  const failures = await runRuleTests(tests, groups, systemClock);
  for (const failure of failures) {
    const { line, column } = faultAt(failure.path, "");
    printLines([`${file}:${line}:${column}: ${failure.what}`, ...formatDifference(failure)]);
  }
  const checks = tests.tests.reduce(
    (sum, testCase) => sum + testCase.alert_rule_test.length + testCase.promql_expr_test.length,
    0,
  );
  printLines([
    `${file}: ${failures.length === 0 ? "good" : `${failures.length} failed`}: ${pluralize(checks, "check")}`,
  ]);
  return failures.length;
}

function findFiles(directory: string, pattern: string): string[] {
  try {
    return expandGlob(directory, pattern, (path) => readdirSync(path));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(getErrorCode(error))) return [];
    throw new GrateError(`cannot list the files that match ${JSON.stringify(pattern)}: ${getErrorMessage(error)}`);
  }
}

/** Formats the diff for a failed check: "-" marks missing lines and "+" marks unexpected lines. */
function formatDifference({ difference }: TestFailure): string[] {
  if (difference === undefined) return [];
  const color = shouldUseColor(process.env, process.stdout.isTTY === true);
  const unexpected = [...difference.found];
  const expected = difference.expected.map((line) => {
    const at = unexpected.indexOf(line);
    if (at >= 0) unexpected.splice(at, 1);
    return at >= 0 ? `    ${line}` : colorize(`  - ${line}`, "bad", color);
  });
  return [...expected, ...unexpected.map((line) => colorize(`  + ${line}`, "good", color))];
}
