#!/usr/bin/env node
/**
 * `npm test`: builds if necessary, runs the selected tests and prints a summary. This file is plain JavaScript because
 * it runs before anything is built.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statfsSync } from "node:fs";
import { freemem } from "node:os";
import { relative, resolve } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs, stripVTControlCharacters } from "node:util";
import { buildIfStale } from "./setup/build.mjs";
import { runChecks } from "./setup/checks.mjs";
import {
  CHROMIUM_FLAGS,
  canInstall,
  findProgram,
  installPackages,
  listMissingPackages,
  updatePackageLists,
} from "./setup/peers.mjs";
import { formatFiles, Progress } from "./setup/progress.mjs";
import { findSuite, listTestFiles, SUITES, selectFiles } from "./setup/suites.mjs";
import { ensureSystemdRoot, findSystemdRoot } from "./setup/systemd-root.mjs";

const HELP = `Usage: npm test -- [options] [filter ...]

Runs the tests that need nothing but Node.js. Builds first if dist/ is out of date.

Options:
  --all               run every kind of test and, without a filter, the static checks
  --install           install missing Debian packages first, and create a Debian root
                      for the systemd tests in ~/.cache (needs root; starts no daemon)
  --strict            count a skipped test as a failure
  -t, --name PATTERN  run only the tests whose name matches
  -u, --update        rewrite snapshots
  -h, --help          show this help

A filter is part of a file's path. If it matches no test of the first kind below,
the files that it does match are run, even without --all.

The name of a test file says what it needs:
${Object.values(SUITES)
  .map(({ pattern, needs }) => `  ${pattern.padEnd(20)}${needs}`)
  .join("\n")}

Examples:
  npm test                               the short suite
  npm test -- test/triggers              its tests in one folder
  npm test -- --all test/triggers        all tests in that folder
  npm test -- test/e2e/slurm.test.ts     one file, of any kind
  npm test -- --all                      everything that this machine can run
  npm test -- --all --install --strict   everything, as in CI`;

const OPTIONS = /** @type {const} */ ({
  all: { type: "boolean", default: false },
  install: { type: "boolean", default: false },
  strict: { type: "boolean", default: false },
  name: { type: "string", short: "t" },
  update: { type: "boolean", short: "u", default: false },
  help: { type: "boolean", short: "h", default: false },
});

/**
 * Prints text, stripping colors unless the output is a terminal.
 * @param {string} text
 */
function print(text) {
  process.stdout.write(`${process.stdout.isTTY ? text : stripVTControlCharacters(text)}\n`);
}

/**
 * Prints a usage error and exits.
 * @param {string} message
 * @returns {never}
 */
function exitWithUsageError(message) {
  process.stderr.write(`${message}\nSee: npm test -- --help\n`);
  process.exit(2);
}

function parseArguments() {
  try {
    const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
    // Shell completion produces "./test/..." or absolute paths, so normalize both forms.
    const filters = positionals.map((filter) => (/^\.?\//.test(filter) ? relative(".", filter) : filter));
    return { ...values, filters };
  } catch (error) {
    return exitWithUsageError(/** @type {Error} */ (error).message.replace(/\. To specify .*/s, ""));
  }
}

/**
 * Installs the missing Debian packages, or just lists them if `install` is false.
 * @param {boolean} install
 */
function preparePeers(install) {
  const missing = listMissingPackages();
  if (missing.length === 0) return;
  if (install && canInstall()) {
    print(`Installing missing Debian packages (no daemon is started): ${missing.join(" ")}`);
    if (!installPackages(missing)) print("Some packages could not be installed; their tests will be skipped.");
  } else {
    print(`Tests that need these Debian packages will be skipped: ${missing.join(" ")}`);
    print("To install them, run this as root on Debian, with --install.");
  }
}

/** Creates the root that the systemd tests share. If that fails, they are skipped. */
function prepareSystemdRoot() {
  if (!canInstall() || findSystemdRoot() !== undefined) return;
  try {
    // The mirror's address comes from apt's package lists, which a fresh machine may not have.
    updatePackageLists();
    ensureSystemdRoot();
  } catch (error) {
    print(`Cannot create a Debian root for the systemd tests: ${/** @type {Error} */ (error).message}`);
  }
}

const MEMORY = "/dev/shm";
/** Free space needed to keep test files in memory. Most of it is for RRD files in the tests against real peers. */
const MEMORY_BYTES_MIN = 4 * 2 ** 30;

/**
 * Keeps test files in memory if possible. Tests fsync thousands of files, and each fsync takes milliseconds on a disk.
 */
function keepFilesInMemory() {
  if (process.env["TMPDIR"] !== undefined || !existsSync(MEMORY)) return;
  const { bavail, bsize } = statfsSync(MEMORY);
  const freeBytes = Math.min(bavail * bsize, freemem());
  const mayRun = !/ \/dev\/shm \S+ \S*noexec/.test(readFileSync("/proc/mounts", "utf8"));
  if (mayRun && freeBytes >= MEMORY_BYTES_MIN) process.env["TMPDIR"] = MEMORY;
}

/** Starts one Chromium instance for all browser tests, because each launch takes a second. */
async function startSharedBrowser() {
  const executablePath = findProgram("chromium-headless-shell");
  if (executablePath === undefined) return undefined;
  const { chromium } = await import("playwright-core");
  const browser = await chromium.launchServer({ executablePath, args: CHROMIUM_FLAGS });
  process.env["GRATE_BROWSER"] = browser.wsEndpoint();
  return browser;
}

/**
 * Runs test files in one Vitest process. Its own output is shown only if it stops without reporting why.
 * @param {string[]} files @param {string[]} options for Vitest @param {Progress} progress
 */
async function runVitest(files, options, progress) {
  if (files.length === 0) return;
  const projects = [...new Set(files.map(findSuite))].map((suite) => `--project=${suite}`);
  const args = ["run", "--reporter=./test/setup/reporter.mjs", ...projects, ...files, ...options];
  const vitest = spawn(process.execPath, ["node_modules/vitest/vitest.mjs", ...args], {
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [vitest.stdout, vitest.stderr]) stream?.on("data", (text) => (output += text));
  const exited = once(vitest, "exit");
  let reportedFiles = 0;
  let hasFailures = false;
  for await (const line of createInterface(/** @type {import("node:stream").Readable} */ (vitest.stdio[3]))) {
    const report = JSON.parse(line);
    reportedFiles += report.files;
    hasFailures ||= report.failures.length > 0;
    progress.add(report);
  }
  const [code, signal] = await exited;
  // A process that a test left behind may still hold these pipes open.
  for (const stream of [vitest.stdout, vitest.stderr]) stream?.destroy();
  if (reportedFiles >= files.length && (code === 0 || hasFailures)) return;
  const name = `Vitest exited with ${signal ?? `code ${code}`} after ${reportedFiles} of ${formatFiles(files.length)}`;
  progress.add({ files: 0, passed: 0, skipped: [], failures: [{ name, details: output }] });
}

/** Runs the static checks, each of which counts as one test. @param {Progress} progress */
function runStaticChecks(progress) {
  return runChecks(({ name, ok, output }) => {
    const failures = ok ? [] : [{ name: `static check: ${name}`, details: output }];
    progress.add({ files: 0, passed: ok ? 1 : 0, skipped: [], failures });
  });
}

/** Formats the elapsed time and, on Linux, the CPU time of this process and all its finished descendants. */
function formatTimes() {
  const elapsed = `${Math.round(process.uptime())} s elapsed`;
  if (!existsSync("/proc/self/stat")) return elapsed;
  // Fields 14 to 17 of proc_pid_stat(5), in hundredths of a second. The first field after the name is number 3.
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  return `${elapsed}, ${Math.round(ticks / 100)} s of CPU time`;
}

/**
 * Reports which tests this run omitted.
 * @param {string[]} files
 * @param {string[]} filters
 */
function printOmitted(files, filters) {
  print("\nLeft out:");
  for (const [suite, { pattern, needs }] of Object.entries(SUITES)) {
    const count = files.filter((file) => findSuite(file) === suite).length;
    if (count > 0) print(`  ${formatFiles(count)} that ${count === 1 ? "needs" : "need"} ${needs} (${pattern})`);
  }
  if (filters.length === 0) print("  the static checks (npm run check)");
  print(`To run these too: ${["npm test -- --all", ...filters].join(" ")}`);
}

async function main() {
  const { all, install, strict, name, update, help, filters } = parseArguments();
  if (help) return print(HELP);
  const { selected, leftOut, unmatched } = selectFiles(listTestFiles().filter(findSuite), filters, all);
  if (unmatched.length > 0) exitWithUsageError(`No test file matches ${unmatched.join(" or ")}.`);
  const isEverything = all && filters.length === 0;

  if (install || selected.some((file) => findSuite(file) !== "unit")) preparePeers(install);
  if (install && selected.some((file) => findSuite(file) === "e2e")) prepareSystemdRoot();
  if (!buildIfStale()) {
    print("\nThe build failed, so no test was run.\n0 passed, 1 failed");
    process.exit(1);
  }
  keepFilesInMemory();
  process.env["GRATE_PAGES"] = resolve("dist/viewer/public");
  // A full run deliberately overloads the machine, so use the longer CI timeouts to avoid spurious failures.
  if (isEverything) process.env["GRATE_PATIENT"] = "1";
  const browser = selected.some((file) => findSuite(file) === "browser") ? await startSharedBrowser() : undefined;

  const options = [...(name === undefined ? [] : [`--testNamePattern=${name}`]), ...(update ? ["--update"] : [])];
  const progress = new Progress(selected.length);
  const e2eFiles = selected.filter((file) => findSuite(file) === "e2e");
  const otherFiles = selected.filter((file) => findSuite(file) !== "e2e");
  // Tests against real peers spend most of their time waiting, which leaves the CPU free for the checks and the other
  // tests.
  const e2eRun = runVitest(e2eFiles, options, progress);
  if (isEverything) await runStaticChecks(progress);
  await runVitest(otherFiles, options, progress);
  await e2eRun;
  await browser?.close();
  progress.clear();

  // Vitest reports tests that do not match --name as skipped.
  const skipped = name === undefined ? progress.skipped : [];
  for (const test of skipped) print(`skipped: ${test}`);
  for (const failure of progress.failures) print(`\nFAIL  ${failure.name}\n${failure.details}`);
  const failed = progress.failures.length + (strict ? skipped.length : 0);
  const tail = strict || skipped.length === 0 ? "" : `, ${skipped.length} skipped`;
  print(`\n${progress.passed} passed, ${failed} failed${tail}\n${formatTimes()}`);
  if (leftOut.length > 0) printOmitted(leftOut, filters);
  process.exitCode = failed === 0 && progress.passed > 0 ? 0 : 1;
}

await main();
