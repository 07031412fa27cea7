/**
 * `npm run build`: builds the program, the node sensor and the web pages into dist/.
 * The new build replaces dist/ only when it is complete, so a failure leaves the previous one usable.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "vite";

const ROOT = resolve(import.meta.dirname, "..");
const STAGING = join(ROOT, "dist.new");

/** @param {string} configFile @param {string} outDir */
function bundle(configFile, outDir) {
  return build({ configFile, logLevel: "warn", build: { outDir } });
}

process.chdir(ROOT);
rmSync(STAGING, { recursive: true, force: true });

await bundle("scripts/vite.program.config.ts", STAGING);
chmodSync(join(STAGING, "cli/grate.js"), 0o755);
// The image renderer runs as a separate process and loads its font from its own folder, so it is not bundled.
cpSync("core/image/render", join(STAGING, "cli/render"), { recursive: true });
execFileSync(process.execPath, ["sensors/node/build.mjs", join(STAGING, "sensor")], { stdio: "inherit" });
await bundle("scripts/vite.pages.config.ts", join(STAGING, "viewer/public"));

rmSync("dist", { recursive: true, force: true });
renameSync(STAGING, "dist");
