/**
 * `npm run build`: builds the program, the node sensor and the web pages into dist/. The new build replaces dist/ only
 * when it is complete, so a failure leaves the previous build usable.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "vite";

const ROOT = resolve(import.meta.dirname, "..");
const STAGING_DIR = join(ROOT, "dist.new");

/**
 * Runs Vite with a configuration file.
 * @param {string} configFile
 * @param {string} outDir
 */
function bundle(configFile, outDir) {
  return build({ configFile, logLevel: "warn", build: { outDir } });
}

process.chdir(ROOT);
rmSync(STAGING_DIR, { recursive: true, force: true });

await bundle("scripts/vite.program.config.ts", STAGING_DIR);
chmodSync(join(STAGING_DIR, "cli/grate.js"), 0o755);
// The image renderer runs as a separate process and loads its font from its own directory, so it is not bundled.
cpSync("core/image/render", join(STAGING_DIR, "cli/render"), { recursive: true });
execFileSync(process.execPath, ["sensors/node/build.mjs", join(STAGING_DIR, "sensor")], { stdio: "inherit" });
await bundle("scripts/vite.pages.config.ts", join(STAGING_DIR, "viewer/public"));

rmSync("dist", { recursive: true, force: true });
renameSync(STAGING_DIR, "dist");
