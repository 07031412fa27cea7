/**
 * Bundles the program with its dependencies (cli/grate.ts -> dist/cli). Bundling halves the startup time. Run by
 * build.mjs.
 */
import { resolve } from "node:path";
import { defineConfig, parseAst, Visitor } from "vite";

/**
 * Rewrites `{ ...a, b }` as the equivalent `{ ...null, ...a, b }`. In Node.js 20, an object that begins with a spread
 * and then gains a new property gets its own hidden class, which makes creating it 15 times slower and slows down every
 * read. This rewrite can be removed, here and in vitest.config.ts, when support for Node.js 20 is dropped.
 */
export function withoutLeadingSpreads(code: string): string {
  const starts: number[] = [];
  new Visitor({
    ObjectExpression({ properties: [first, second] }) {
      if (first?.type === "SpreadElement" && second !== undefined) starts.push(first.start);
    },
  }).visit(parseAst(code));
  return [0, ...starts].map((start, i) => code.slice(start, starts[i])).join("...null, ");
}

export default defineConfig({
  plugins: [
    {
      name: "leading-spreads",
      // This hook runs last, so the bundler cannot optimize away the empty spread.
      generateBundle(_, files) {
        for (const file of Object.values(files))
          if (file.type === "chunk") file.code = withoutLeadingSpreads(file.code);
      },
    },
  ],
  publicDir: false,
  resolve: { alias: { "rrd-ts": resolve(import.meta.dirname, "../storage/rrd-ts/index.ts") } },
  // Native modules cannot be bundled.
  ssr: { noExternal: true, external: ["better-sqlite3"] },
  build: {
    ssr: true,
    outDir: "dist",
    target: "node20",
    minify: false,
    license: { fileName: "cli/LICENSES.md" },
    rolldownOptions: {
      // Suppress the timing warnings that the bundler prints on a busy machine.
      checks: { bundlerTimings: false },
      input: {
        "cli/grate": "cli/grate.ts",
        // storage/open.ts, which is bundled into a file in dist/cli, looks for the worker here.
        "cli/worker/worker": "storage/worker/worker.ts",
        // triggers/duty/threaded-reader.ts looks for the worker here.
        "cli/duty/worker": "triggers/duty/worker.ts",
        // app/query-process/parent.ts looks for the child's script here.
        "cli/query-process/child": "app/query-process/child.ts",
      },
      output: { entryFileNames: "[name].js", chunkFileNames: "cli/[name].js" },
    },
  },
});
