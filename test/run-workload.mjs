/** `npm run bench -- NAME` and `npm run torture -- NAME`: runs one workload, or lists them all. */
import { spawnSync } from "node:child_process";
import { buildIfStale } from "./setup/build.mjs";
import { WORKLOADS } from "./setup/workloads.mjs";

const [kind, name, ...extraArgs] = process.argv.slice(2);
const workloads = WORKLOADS[/** @type {keyof typeof WORKLOADS} */ (kind)];

function formatUsage() {
  return [
    `Usage: npm run ${kind} -- NAME [options for Vitest]\n`,
    ...Object.entries(workloads).map(([each, { description }]) => `  ${each.padEnd(17)}${description}`),
    "\nMost take minutes, and many need root and the packages that `npm test -- --all --install` installs.\n",
  ].join("\n");
}

/**
 * Runs one step of a workload.
 * @param {import("./setup/workloads.mjs").Step} step
 * @param {string[]} args
 * @returns {number} its exit code
 */
function runStep({ files = [], testName, script, env }, args) {
  const selection = [...files, ...(testName === undefined ? [] : ["-t", testName])];
  const command = script === undefined ? ["node_modules/vitest/vitest.mjs", "run", ...selection] : [script];
  const { status } = spawnSync(process.execPath, [...command, ...args], {
    stdio: "inherit",
    env: { GRATE_PATIENT: "1", ...env, ...process.env },
  });
  return status ?? 1;
}

function main() {
  if (name === undefined || name === "--help" || name === "-h") {
    process.stdout.write(formatUsage());
    return 0;
  }
  const workload = Object.hasOwn(workloads, name) ? workloads[name] : undefined;
  if (workload === undefined) {
    process.stderr.write(`Unknown name: ${name}\n\n${formatUsage()}`);
    return 2;
  }
  if (!buildIfStale()) return 1;
  for (const step of workload.steps) {
    // A script that only prepares a later step does not understand Vitest's options.
    const isPreparation = step.script !== undefined && step !== workload.steps.at(-1);
    const code = runStep(step, isPreparation ? [] : extraArgs);
    if (code !== 0) return code;
  }
  return 0;
}

process.exitCode = main();
