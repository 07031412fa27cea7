#!/usr/bin/env node
/**
 * `npm test`: gets the peers, builds, runs every check and every test, and ends
 * with the line "N passed, N failed". Plain JavaScript because it builds the rest.
 */
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { availableParallelism, freemem, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import pLimit from "p-limit";
import { chromium } from "playwright-core";
import { CHROMIUM_FLAGS, canInstall, findProgram, installPackages, missingPackages } from "./setup/peers.mjs";

const HELP = `usage: npm test -- [options] [file filter ...]

  --no-install   do not install missing Debian packages
  --no-e2e       leave out the tests against real peers
  --only-tests   leave out build and static checks
  --strict       a skipped test is a failure (CI)
  --help         this text

examples:
  npm test
  npm test -- --no-install
  npm test -- --only-tests test/triggers`;

/** @typedef {{ name: string, ok: boolean }} Outcome */

/** The next run checks only what has changed since. @param {string} name */
function incremental(name) {
  return ["--incremental", "--tsBuildInfoFile", `node_modules/.cache/types-${name}.tsbuildinfo`];
}

/** It also checks the types of portable folders. `npm ci` builds too, so often nothing has changed since. */
const BUILD = ["npm", "run", "--silent", "build"];
const BUILT = "dist/cli/grate.js";
const BUILT_FROM = [
  "cli",
  "app",
  "core",
  "sensors",
  "collector",
  "viewer",
  "triggers",
  "storage",
  "scripts/vite.pages.config.ts",
  "scripts/vite.program.config.ts",
];

const TSC = ["npm", "run", "--silent", "tsc", "--"];

/** Static checks, each one line of the result. test/arch tests the import rules. */
const CHECKS = Object.freeze({
  "types, tests": [...TSC, "-p", "tsconfig.json", ...incremental("test")],
  "types, browser": [...TSC, "-p", "viewer/web/tsconfig.json", ...incremental("browser")],
  lint: ["npx", "biome", "check", "."],
  "dead code": ["npx", "knip"],
});

/** @param {string[]} argv */
function parseArguments(argv) {
  const flags = new Set(argv.filter((arg) => arg.startsWith("--")));
  const known = ["--no-install", "--no-e2e", "--only-tests", "--strict", "--help"];
  const unknown = [...flags].find((flag) => !known.includes(flag));
  if (unknown !== undefined || flags.has("--help")) {
    process.stdout.write(`${unknown === undefined ? "" : `unknown option ${unknown}\n`}${HELP}\n`);
    process.exit(unknown === undefined ? 0 : 2);
  }
  return { flags, filters: argv.filter((arg) => !arg.startsWith("--")) };
}

/** @param {boolean} mayInstall */
function getPeers(mayInstall) {
  const missing = missingPackages();
  if (missing.length === 0) return;
  if (mayInstall && canInstall()) {
    process.stdout.write(`Installing missing Debian packages (no daemon is started): ${missing.join(" ")}\n`);
    if (!installPackages(missing))
      process.stdout.write("Some packages could not be installed; their tests will be skipped.\n");
  } else {
    process.stdout.write(`Not installed here, tests that need them will be skipped: ${missing.join(" ")}\n`);
  }
}

/** @param {string} name @param {readonly string[]} command @returns {Promise<Outcome>} */
function runCheck(name, command) {
  const [program, ...args] = command;
  return new Promise((resolve) => {
    execFile(/** @type {string} */ (program), args, { maxBuffer: 64 * 2 ** 20 }, (error, stdout, stderr) => {
      const ok = error === null;
      process.stdout.write(`${ok ? "ok  " : "FAIL"}  ${name}\n`);
      if (!ok) process.stdout.write(`${stdout}${stderr}\n`);
      resolve({ name, ok });
    });
  });
}

function isBuilt() {
  // Folders are newer too if a file in them was removed.
  const { stdout } = spawnSync("find", [...BUILT_FROM, "-newer", BUILT, "-print", "-quit"], { encoding: "utf8" });
  return existsSync(BUILT) && stdout === "";
}

const MEMORY = "/dev/shm";
/** Most of it is RRD files of the tests against real peers. */
const MEMORY_BYTES_MIN = 4 * 2 ** 30;

/** Tests sync thousands of files, each of which takes milliseconds on a disk. */
function keepFilesInMemory() {
  if (process.env["TMPDIR"] !== undefined || !existsSync(MEMORY)) return;
  const { bavail, bsize } = statfsSync(MEMORY);
  const freeBytes = Math.min(bavail * bsize, freemem());
  const mayRun = !/ \/dev\/shm \S+ \S*noexec/.test(readFileSync("/proc/mounts", "utf8"));
  if (mayRun && freeBytes >= MEMORY_BYTES_MIN) process.env["TMPDIR"] = MEMORY;
}

/** One for each core at a time. */
function runChecks() {
  const limit = pLimit(availableParallelism());
  return Promise.all(Object.entries(CHECKS).map(([name, command]) => limit(() => runCheck(name, command))));
}

/**
 * Its output is shown as it comes, or as a whole at the end where others run too.
 * @param {string} project @param {string[]} filters @param {string} folder @param {boolean} isAlone
 * @returns {Promise<import("./setup/reporter.mjs").Report>}
 */
async function runTests(project, filters, folder, isAlone) {
  const report = join(folder, `${project}.json`);
  const log = join(folder, `${project}.log`);
  const output = isAlone ? "inherit" : openSync(log, "w");
  const args = ["vitest", "run", "--project", project, "--passWithNoTests"];
  const run = spawn("npx", [...args, "--reporter=default", "--reporter=./test/setup/reporter.mjs", ...filters], {
    stdio: ["ignore", output, output],
    env: { ...process.env, GRATE_TEST_REPORT: report },
  });
  const [status] = await once(run, "exit");
  if (!isAlone) process.stdout.write(readFileSync(log, "utf8"));
  if (!existsSync(report))
    return { passed: 0, failed: 1, skipped: [], failures: [`${project}: ended without a report`] };
  const { failed, ...others } = JSON.parse(readFileSync(report, "utf8"));
  return { ...others, failed: status === 0 ? failed : Math.max(failed, 1) };
}

async function main() {
  const { flags, filters } = parseArguments(process.argv.slice(2));
  const folder = mkdtempSync(join(tmpdir(), "grate-test-"));
  if (!flags.has("--no-e2e")) getPeers(!flags.has("--no-install"));
  keepFilesInMemory();
  const hasChecks = !flags.has("--only-tests");
  const build = hasChecks && !isBuilt() ? [await runCheck("build", BUILD)] : [];
  // Tests in a browser need not build them again.
  if (isBuilt()) process.env["GRATE_PAGES"] = resolve("dist/viewer/public");
  // And share one browser: each start takes a second.
  const executablePath = findProgram("chromium-headless-shell");
  const browser = executablePath && (await chromium.launchServer({ executablePath, args: CHROMIUM_FLAGS }));
  if (browser) process.env["GRATE_BROWSER"] = browser.wsEndpoint();
  // Tests against real peers mostly wait, and leave the processor to the checks and the other tests.
  const withPeers = flags.has("--no-e2e") ? [] : [runTests("e2e", filters, folder, false)];
  const checks = [...build, ...(hasChecks ? await runChecks() : [])];
  const runs = [await runTests("unit", filters, folder, true), ...(await Promise.all(withPeers))];
  if (browser) await browser.close();
  rmSync(folder, { recursive: true });

  for (const failure of runs.flatMap((run) => run.failures)) process.stdout.write(`\nfailed: ${failure}\n`);
  for (const check of checks.filter(({ ok }) => !ok)) process.stdout.write(`\nfailed: ${check.name} (see above)\n`);
  const skipped = runs.flatMap((run) => run.skipped);
  for (const name of skipped) process.stdout.write(`skipped: ${name}\n`);
  const sum = (/** @type {number[]} */ counts) => counts.reduce((total, count) => total + count, 0);
  const passed = sum(runs.map((run) => run.passed)) + checks.filter((check) => check.ok).length;
  const failedTests = sum(runs.map((run) => run.failed)) + checks.filter((check) => !check.ok).length;
  const failed = failedTests + (flags.has("--strict") ? skipped.length : 0);
  const tail = flags.has("--strict") || skipped.length === 0 ? "" : `, ${skipped.length} skipped`;
  process.stdout.write(`\n${passed} passed, ${failed} failed${tail}\n`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
}

await main();
