/** Collects the results of a test run and shows its progress. */

/** @typedef {import("./reporter.mjs").Report} Report */

/**
 * Number of progress lines written to a log file, one per 10% of the test files. On a terminal, a single line is
 * updated in place.
 */
const LOG_STEPS = 10;

/** Accumulates the totals of all reports, and prints them as a progress line. */
export class Progress {
  files = 0;
  passed = 0;
  /** @type {string[]} */
  skipped = [];
  /** @type {Report["failures"]} */
  failures = [];
  #totalFiles;
  #loggedStep = 0;

  /** @param {number} totalFiles */
  constructor(totalFiles) {
    this.#totalFiles = totalFiles;
    if (process.stdout.isTTY) process.stdout.write(this.#format());
    else process.stdout.write(`Running ${formatFiles(totalFiles)}.\n`);
  }

  /**
   * Adds a report, and prints the names of its failures immediately.
   * @param {Report} report
   */
  add({ files, passed, skipped, failures }) {
    this.files += files;
    this.passed += passed;
    this.skipped.push(...skipped);
    this.failures.push(...failures);
    this.clear();
    for (const { name } of failures) process.stdout.write(`FAIL  ${name}\n`);
    const step = Math.floor((LOG_STEPS * this.files) / this.#totalFiles);
    if (process.stdout.isTTY) process.stdout.write(this.#format());
    else if (step > this.#loggedStep) process.stdout.write(`${this.#format()}\n`);
    this.#loggedStep = step;
  }

  /** Removes the progress line from a terminal. */
  clear() {
    if (process.stdout.isTTY) process.stdout.write("\r\u001b[K");
  }

  /**
   * Formats the progress line. The wording deliberately differs from the summary, so that searching for "N passed"
   * finds only the final result.
   */
  #format() {
    return `files: ${this.files}/${this.#totalFiles}, passing: ${this.passed}, failing: ${this.failures.length}`;
  }
}

/** Formats a number of test files, such as "1 test file". @param {number} count */
export function formatFiles(count) {
  return `${count} test ${count === 1 ? "file" : "files"}`;
}
