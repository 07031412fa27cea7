/**
 * Measures the compressed size of the pages. The budget is 70 kB for the first view, and 160 kB for everything but
 * Explore's editor.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "vite";
import { expect, test } from "vitest";

const FIRST_VIEW_BYTES_MAX = 70_000;
const ALL_BYTES_MAX = 160_000;
/** Matches the editor's files, which are loaded only when a user writes a query. */
const EDITOR = /^editor-/;

test("the pages stay within their size budgets", { timeout: 60_000 }, async () => {
  const outDir = mkdtempSync(join(tmpdir(), "grate-weight-"));
  try {
    const configFile = join(import.meta.dirname, "../../scripts/vite.pages.config.ts");
    await build({ configFile, logLevel: "error", build: { outDir, emptyOutDir: true } });
    const files = ["index.html", ...readdirSync(join(outDir, "assets")).map((name) => join("assets", name))]
      .filter((name) => !/\.(gz|br)$/.test(name))
      .map((name) => ({ name, content: readFileSync(join(outDir, name)) }));
    const rows = files.map(({ name, content }) => ({
      name: name.replace(/^assets\//, ""),
      plain: content.length,
      gzip: gzipSync(content, { level: 9 }).length,
      brotli: brotliCompressSync(content).length,
    }));
    const sum = (subset: typeof rows) => subset.reduce((total, row) => total + row.gzip, 0);
    const page = readFileSync(join(outDir, "index.html"), "utf8");
    // The first view consists of the files that index.html references. All other files are loaded on demand.
    const first = sum(rows.filter(({ name }) => name === "index.html" || page.includes(name)));
    const all = sum(rows.filter(({ name }) => !EDITOR.test(name)));
    const printRow = (name: string, ...cells: (number | string)[]) =>
      process.stdout.write(`${name.padEnd(28)}${cells.map((cell) => String(cell).padStart(9)).join("")}\n`);
    printRow("file", "plain", "gzip", "brotli");
    for (const row of rows) printRow(row.name, row.plain, row.gzip, row.brotli);
    process.stdout.write(`first view ${first} bytes gzip, budget ${FIRST_VIEW_BYTES_MAX}\n`);
    process.stdout.write(`everything but the editor ${all} bytes gzip, budget ${ALL_BYTES_MAX}\n`);
    expect(first).toBeLessThan(FIRST_VIEW_BYTES_MAX);
    expect(all).toBeLessThan(ALL_BYTES_MAX);
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
});
