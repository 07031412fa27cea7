/** The static checks run by `npm run check` and `npm test -- --all`. */
import { execFile } from "node:child_process";
import { availableParallelism } from "node:os";
import pLimit from "p-limit";

/** @typedef {{ name: string, ok: boolean, output: string }} CheckResult */

/**
 * Returns the command for an incremental type check.
 * @param {string} project @param {string} cacheName
 */
function buildTypeCheckCommand(project, cacheName) {
  const cache = ["--incremental", "--tsBuildInfoFile", `node_modules/.cache/types-${cacheName}.tsbuildinfo`];
  return [process.execPath, "node_modules/typescript-native/bin/tsc", "-p", project, ...cache];
}

const FOLDERS = ["cli", "app", "core", "sensors", "collector", "viewer", "triggers", "storage", "test"];

const CHECKS = Object.freeze({
  "types, Node.js": buildTypeCheckCommand("tsconfig.json", "node"),
  "types, browser": buildTypeCheckCommand("viewer/web/tsconfig.json", "browser"),
  "types, portable code": buildTypeCheckCommand("tsconfig.portable.json", "portable"),
  "lint and format": ["node_modules/.bin/biome", "check", "."],
  "import rules": ["node_modules/.bin/depcruise", ...FOLDERS, "--config", ".dependency-cruiser.cjs"],
  "dead code": ["node_modules/.bin/knip"],
});

/**
 * Runs one check and collects its output.
 * @param {string} name
 * @param {readonly string[]} command
 * @returns {Promise<CheckResult>}
 */
function runCheck(name, [program = "", ...args]) {
  return new Promise((resolve) => {
    execFile(program, args, { maxBuffer: 64 * 2 ** 20 }, (error, stdout, stderr) => {
      resolve({ name, ok: error === null, output: `${stdout}${stderr}` || (error?.message ?? "") });
    });
  });
}

/**
 * Runs all static checks in parallel, at most one per core.
 * @param {(result: CheckResult) => void} onResult called as each check finishes
 */
export async function runChecks(onResult) {
  const limit = pLimit(availableParallelism());
  await limit.map(Object.entries(CHECKS), async ([name, command]) => onResult(await runCheck(name, command)));
}
