/** Collects the results of a test run and shows its progress. */

/** @typedef {import("./reporter.mjs").Report} Report */

/** A log file gets a new line after each tenth of the files; a terminal has one line that is rewritten. */
const LOG_STEPS = 10;

/** The totals of all reports so far, which it prints as a line of progress. */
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

  /** Adds a report, and names its failures at once. @param {Report} report */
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

  /** Removes the line of progress from a terminal. */
  clear() {
    if (process.stdout.isTTY) process.stdout.write("\r\u001b[K");
  }

  /** The words differ from the summary's, so that a search for "N passed" finds only the final result. */
  #format() {
    return `files: ${this.files}/${this.#totalFiles}, passing: ${this.passed}, failing: ${this.failures.length}`;
  }
}

/** Formats a number of test files, such as "1 test file". @param {number} count */
export function formatFiles(count) {
  return `${count} test ${count === 1 ? "file" : "files"}`;
}
