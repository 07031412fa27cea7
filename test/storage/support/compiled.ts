/**
 * Threads and child processes cannot load TypeScript, so tests that need them bundle the current sources into a
 * temporary directory. The build in dist/ is not used because it may be stale.
 */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "vite";
import program from "../../../scripts/vite.program.config.js";
import { createTemporaryDirectory } from "./temporary.js";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

export interface CompiledBundle {
  /**
   * Returns the URL of a compiled module.
   * @param source a path relative to the project root, as passed to compile
   */
  url(source: string): URL;
  remove(): void;
}

/**
 * Bundles the given sources into a temporary directory.
 * @param sources paths relative to the project root
 */
export async function compile(...sources: string[]): Promise<CompiledBundle> {
  const directory = createTemporaryDirectory();
  // The symlink lets the bundle import packages that are not bundled.
  symlinkSync(join(ROOT, "node_modules"), join(directory.path, "node_modules"));
  const input = Object.fromEntries(sources.map((source) => [source.replace(/\.ts$/, ""), join(ROOT, source)]));
  // Shared modules are placed where storage/open.ts expects to find its worker.
  const output = { entryFileNames: "[name].js", chunkFileNames: "storage/[name].js" };
  await build({
    ...program,
    configFile: false,
    logLevel: "error",
    build: {
      ...program.build,
      outDir: directory.path,
      emptyOutDir: false,
      license: false,
      rolldownOptions: { input, output },
    },
  });
  return {
    url: (source) => pathToFileURL(join(directory.path, source.replace(/\.ts$/, ".js"))),
    remove: () => directory.remove(),
  };
}
