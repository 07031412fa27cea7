/**
 * Threads and child processes cannot load TypeScript, so tests that need them bundle the current sources into a temporary
 * directory. A build in dist/ might be older.
 */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "vite";
import program from "../../../scripts/vite.program.config.js";
import { temporaryDirectory } from "./temporary.js";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

export interface Compiled {
  /** @param source path from the root of the project, as given to compile */
  url(source: string): URL;
  remove(): void;
}

/** @param sources paths from the root of the project */
export async function compile(...sources: string[]): Promise<Compiled> {
  const directory = temporaryDirectory();
  // For packages that are not bundled.
  symlinkSync(join(ROOT, "node_modules"), join(directory.path, "node_modules"));
  const input = Object.fromEntries(sources.map((source) => [source.replace(/\.ts$/, ""), join(ROOT, source)]));
  // Shared modules are placed where storage/open.ts finds its worker.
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
