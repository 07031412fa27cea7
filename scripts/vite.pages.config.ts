/** Builds the browser part of the viewer: viewer/web -> dist/viewer/public. Run by build.mjs. */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import { defineConfig, type Plugin } from "vite";

const OUT_DIR = join(import.meta.dirname, "../dist/viewer/public");
const TEXT = /\.(?:html|js|css|svg)$/;
/** Loaded only by those who write a query. */
const OWN_FILE = /\/web\/pages\/explore\/editor\.ts$/;
/** Pages that few people open. */
const TOOLS = /\/web\/pages\/(?:explore|view|run|people|status)\//;
const isOurs = (id: string) => id.includes("/viewer/web/") && !OWN_FILE.test(id);

/** Smaller files fit in one packet as they are. */
const BYTES_MIN = 1_024;

/** Writes .gz and .br beside each text file, packed as tightly as it gets: it is done once. */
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
      await Promise.all(files.filter((file) => TEXT.test(file)).map((file) => pack(join(outDir, file))));
    },
  };
}

async function pack(path: string): Promise<void> {
  const content = await readFile(path);
  if (content.length < BYTES_MIN) return;
  const quality = { params: { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY } };
  await writeFile(`${path}.gz`, await promisify(gzip)(content, { level: 9 }));
  await writeFile(`${path}.br`, await promisify(brotliCompress)(content, quality));
}

export default defineConfig({
  root: join(import.meta.dirname, "../viewer/web"),
  publicDir: false,
  // The pages may stand below any path: assets find each other by their own address.
  base: "./",
  oxc: { jsx: { runtime: "automatic", importSource: "preact", development: false } },
  build: {
    outDir: OUT_DIR,
    emptyOutDir: true,
    target: ["chrome120", "firefox120", "safari17"],
    // An icon as data in the page would be one rule less strict for nothing.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    license: { fileName: "LICENSES.md" },
    rolldownOptions: {
      checks: { bundlerTimings: false },
      output: {
        codeSplitting: {
          // A file for each page would add 25 kB, because small files compress badly. A group includes what it imports.
          groups: [
            { name: "index", tags: ["$initial"] },
            { name: "pages", test: (id) => isOurs(id) && !TOOLS.test(id) },
            { name: "tools", test: isOurs },
          ],
        },
      },
    },
  },
  plugins: [precompress()],
});
