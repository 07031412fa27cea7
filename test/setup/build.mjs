/** Keeps dist/ up to date for the tests and benchmarks that start the built program. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

const BUILT = "dist/cli/grate.js";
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
  if (!existsSync(BUILT)) return true;
  // Folders count too, because removing a file changes the time of its folder.
  const { stdout } = spawnSync("find", [...SOURCES, "-newer", BUILT, "-print", "-quit"], { encoding: "utf8" });
  return stdout !== "";
}

/**
 * Builds dist/ if it is missing or older than the sources.
 * @returns {boolean} false if the build failed, in which case it has printed the reason
 */
export function buildIfStale() {
  if (!isStale()) return true;
  process.stdout.write("Building dist/, which is missing or out of date.\n");
  return spawnSync(process.execPath, ["scripts/build.mjs"], { stdio: "inherit" }).status === 0;
}
