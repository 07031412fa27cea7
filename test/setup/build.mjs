/** Keeps dist/ up to date for the tests and benchmarks that start the built program. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

const BUILT_CLI_PATH = "dist/cli/grate.js";
const SOURCES = [
  "cli",
  "app",
  "core",
  "sensors",
  "collector",
  "viewer",
  "triggers",
  "storage",
  "package-lock.json",
  "scripts/build.mjs",
  "scripts/vite.pages.config.ts",
  "scripts/vite.program.config.ts",
];

function isStale() {
  if (!existsSync(BUILT_CLI_PATH)) return true;
  // Directories are checked too, because removing a file changes its directory's modification time.
  const { stdout } = spawnSync("find", [...SOURCES, "-newer", BUILT_CLI_PATH, "-print", "-quit"], { encoding: "utf8" });
  return stdout !== "";
}

/**
 * Builds dist/ if it is missing or older than the sources.
 * @returns {boolean} false if the build failed, in which case the reason has already been printed
 */
export function buildIfStale() {
  if (!isStale()) return true;
  process.stdout.write("Building dist/, which is missing or out of date.\n");
  return spawnSync(process.execPath, ["scripts/build.mjs"], { stdio: "inherit" }).status === 0;
}
