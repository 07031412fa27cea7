/** What the pages weigh over the network, packed. Budget: the first view 70 kB, everything but Explore's editor 160 kB. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "vite";
import { expect, test } from "vitest";

const FIRST_VIEW_BYTES_MAX = 70_000;
const ALL_BYTES_MAX = 160_000;
/** Loaded when somebody writes a query. */
const EDITOR = /^editor-/;

test("weight of the pages", { timeout: 60_000 }, async () => {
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
    const sum = (some: typeof rows) => some.reduce((total, row) => total + row.gzip, 0);
    const page = readFileSync(join(outDir, "index.html"), "utf8");
    // Files that index.html refers to; all others are loaded with the page that needs them.
    const first = sum(rows.filter(({ name }) => name === "index.html" || page.includes(name)));
    const all = sum(rows.filter(({ name }) => !EDITOR.test(name)));
    const line = (name: string, ...cells: (number | string)[]) =>
      process.stdout.write(`${name.padEnd(28)}${cells.map((cell) => String(cell).padStart(9)).join("")}\n`);
    line("file", "plain", "gzip", "brotli");
    for (const row of rows) line(row.name, row.plain, row.gzip, row.brotli);
    process.stdout.write(`first view ${first} bytes gzip, budget ${FIRST_VIEW_BYTES_MAX}\n`);
    process.stdout.write(`everything but the editor ${all} bytes gzip, budget ${ALL_BYTES_MAX}\n`);
    expect(first).toBeLessThan(FIRST_VIEW_BYTES_MAX);
    expect(all).toBeLessThan(ALL_BYTES_MAX);
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
});
