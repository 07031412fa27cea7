/** `grate test`: unit tests of alerting and recording rules. */
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { systemClock } from "../../../core/base/clock.js";
import { ConfigError, type ConfigFault, codeOf, EXIT, GrateError, messageOf } from "../../../core/base/errors.js";
import { expandGlob } from "../../../core/config/config-files.js";
import { loadSingleFile } from "../../../core/config/load.js";
import { ruleFileSchema } from "../../../triggers/rules/rule-group.js";
import { runRuleTests, type TestFailure } from "../../../triggers/unit-test/run-tests.js";
import { testFileSchema } from "../../../triggers/unit-test/test-file.js";
import { count } from "../../terminal/output.js";
import { paint, wantsColor } from "../../terminal/style.js";
import type { CommandDefinition } from "../options.js";
import { printLines } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) => command.argument("<file...>", "test files"),
  examples: [
    "grate test rules/tests.yaml",
    "grate test rules/*.test.yaml && kill -HUP PID     reload the rules only if all tests pass",
  ],
  run: test,
};

/**
 * @returns EXIT.runtime if a test failed
 * @throws ConfigError with the faults of all invalid files, after testing the others
 */
export async function test(files: readonly string[]): Promise<number> {
  let failed = 0;
  const faults: ConfigFault[] = [];
  for (const file of files) {
    try {
      failed += await testFile(file);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      faults.push(...error.faults);
    }
  }
  if (faults.length > 0) throw new ConfigError(faults);
  return failed === 0 ? EXIT.ok : EXIT.runtime;
}

/** @returns how many checks failed */
async function testFile(file: string): Promise<number> {
  const { config: tests, faultAt } = loadSingleFile(file, testFileSchema);
  const paths = tests.rule_files.flatMap((pattern, i) => {
    const found = filesOf(dirname(file), pattern);
    if (found.length > 0) return found;
    throw new ConfigError([faultAt(["rule_files", i], `no file matches ${JSON.stringify(pattern)}`)]);
  });
  const groups = paths.flatMap((path) => loadSingleFile(path, ruleFileSchema).config.groups);
  const failures = await runRuleTests(tests, groups, systemClock);
  for (const failure of failures) {
    const { line, column } = faultAt(failure.path, "");
    printLines([`${file}:${line}:${column}: ${failure.what}`, ...differenceLines(failure)]);
  }
  const checks = tests.tests.reduce((sum, one) => sum + one.alert_rule_test.length + one.promql_expr_test.length, 0);
  printLines([`${file}: ${failures.length === 0 ? "good" : `${failures.length} failed`}: ${count(checks, "check")}`]);
  return failures.length;
}

function filesOf(folder: string, pattern: string): string[] {
  try {
    return expandGlob(folder, pattern, (path) => readdirSync(path));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(codeOf(error))) return [];
    throw new GrateError(`cannot list the files that ${JSON.stringify(pattern)} names: ${messageOf(error)}`);
  }
}

/** "-" marks expected lines that are missing, "+" marks unexpected ones. */
function differenceLines({ difference }: TestFailure): string[] {
  if (difference === undefined) return [];
  const color = wantsColor(process.env, process.stdout.isTTY === true);
  const left = [...difference.found];
  const expected = difference.expected.map((line) => {
    const at = left.indexOf(line);
    if (at >= 0) left.splice(at, 1);
    return at >= 0 ? `    ${line}` : paint(`  - ${line}`, "bad", color);
  });
  return [...expected, ...left.map((line) => paint(`  + ${line}`, "good", color))];
}
