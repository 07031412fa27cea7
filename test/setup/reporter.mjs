import { writeFileSync } from "node:fs";
import { relative } from "node:path";

const REPORT_FD = 3;

/**
 * @typedef {{ name: string, details: string }} Failure
 * @typedef {{ files: number, passed: number, skipped: string[], failures: Failure[] }} Report
 * @typedef {import("vitest/node").TestModule} TestModule
 * @typedef {import("vitest/node").SerializedError} SerializedError
 */

/**
 * Formats an error with its message, diff, stack and causes.
 * @param {SerializedError} error
 * @returns {string}
 */
function formatError({ name = "Error", message, diff, stacks = [], cause }) {
  const frames = stacks.map(({ file, line, column }) => `  at ${relative(".", file)}:${line}:${column}`);
  const causes = cause?.message === undefined ? [] : [`Caused by ${formatError(cause)}`];
  return [`${name}: ${message}`, ...(diff ? [diff] : []), ...frames, ...causes].join("\n");
}

/**
 * Writes a report as one line of JSON.
 * @param {Report} report
 */
function send(report) {
  writeFileSync(REPORT_FD, `${JSON.stringify(report)}\n`);
}

/**
 * A Vitest reporter that sends results to test/run.mjs, as one line of JSON per test file on file descriptor 3.
 * @implements {import("vitest/node").Reporter}
 */
export default class {
  /** Console output, keyed by the ID of the test, suite or file that wrote it. It is shown only on failure. */
  #output = new Map();

  /** @param {import("vitest").UserConsoleLog} log */
  onUserConsoleLog({ taskId, content }) {
    this.#output.set(taskId, (this.#output.get(taskId) ?? "") + content);
  }

  /** @param {TestModule} module */
  onTestModuleEnd(module) {
    const file = module.relativeModuleId;
    const tests = [...module.children.allTests()];
    const findTests = (/** @type {string} */ state) => tests.filter((test) => test.result().state === state);
    // When a hook fails or a file cannot be loaded, the affected tests are skipped rather than failed, so check the
    // suites too.
    const failedGroups = [module, ...module.children.allSuites()].filter((group) => group.errors().length > 0);
    const failures = [...findTests("failed"), ...failedGroups].map((task) => {
      const errors = task.type === "test" ? (task.result().errors ?? []) : task.errors();
      const output = this.#output.has(task.id) ? [`Console output:\n${this.#output.get(task.id)}`] : [];
      return {
        name: task.type === "module" ? file : `${file} > ${task.fullName}`,
        details: [...errors.map(formatError), ...output].join("\n"),
      };
    });
    const skipped = findTests("skipped").map((test) => `${file} > ${test.fullName}`);
    send({ files: 1, passed: findTests("passed").length, skipped, failures });
  }

  /** @param {readonly TestModule[]} _modules @param {readonly SerializedError[]} unhandled */
  onTestRunEnd(_modules, unhandled) {
    const failures = unhandled.map((error) => ({
      name: `unhandled error in ${error["VITEST_TEST_PATH"] ?? "Vitest"}`,
      details: formatError(error),
    }));
    send({ files: 0, passed: 0, skipped: [], failures });
  }
}
