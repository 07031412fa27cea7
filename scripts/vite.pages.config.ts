/** Builds the browser part of the viewer: viewer/web -> dist/viewer/public. Run by build.mjs. */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import { defineConfig, type Plugin } from "vite";

const OUT_DIR = join(import.meta.dirname, "../dist/viewer/public");
const TEXT_FILE = /\.(?:html|js|css|svg)$/;
/** Matches the query editor, which is loaded only when a user writes a query. */
const EDITOR_FILE = /\/web\/pages\/explore\/editor\.ts$/;
/** Matches rarely visited pages. */
const TOOL_PAGES = /\/web\/pages\/(?:explore|view|run|people|status)\//;
const isPageModule = (id: string) => id.includes("/viewer/web/") && !EDITOR_FILE.test(id);

/** Minimum size of a file to compress. Smaller files already fit in a single packet. */
const COMPRESS_BYTES_MIN = 1_024;

/** Writes .gz and .br files next to each text file. It uses maximum compression, because this is done only once. */
function precompress(): Plugin {
  let outDir = OUT_DIR;
  return {
    name: "precompress",
    apply: "build",
    configResolved({ root, build }) {
      outDir = resolve(root, build.outDir);
    },
    async closeBundle() {
      const files = await readdir(outDir, { recursive: true });
      await Promise.all(files.filter((file) => TEXT_FILE.test(file)).map((file) => compress(join(outDir, file))));
    },
  };
}

async function compress(path: string): Promise<void> {
  const content = await readFile(path);
  if (content.length < COMPRESS_BYTES_MIN) return;
  const quality = { params: { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY } };
  await writeFile(`${path}.gz`, await promisify(gzip)(content, { level: 9 }));
  await writeFile(`${path}.br`, await promisify(brotliCompress)(content, quality));
}

export default defineConfig({
  root: join(import.meta.dirname, "../viewer/web"),
  publicDir: false,
  // The pages may be served under any path, so assets refer to each other by relative URLs.
  base: "./",
  oxc: { jsx: { runtime: "automatic", importSource: "preact", development: false } },
  build: {
    outDir: OUT_DIR,
    emptyOutDir: true,
    target: ["chrome120", "firefox120", "safari17"],
    // Inlining icons as data URLs would require a looser content security policy, for no benefit.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    license: { fileName: "LICENSES.md" },
    rolldownOptions: {
      checks: { bundlerTimings: false },
      output: {
        codeSplitting: {
          // Group the pages, because small files compress poorly: one chunk per page would add 25 kB. Each group
          // includes its imports.
          groups: [
            { name: "index", tags: ["$initial"] },
            { name: "pages", test: (id) => isPageModule(id) && !TOOL_PAGES.test(id) },
            { name: "tools", test: isPageModule },
          ],
        },
      },
    },
  },
  plugins: [precompress()],
});
