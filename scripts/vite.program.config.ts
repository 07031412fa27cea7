/**
 * Bundles the program with the packages that it uses, because it then starts in half the time: cli/grate.ts -> dist/cli.
 * Run by build.mjs.
 */
import { resolve } from "node:path";
import { defineConfig, parseAst, Visitor } from "vite";

/**
 * Rewrites `{ ...a, b }` as `{ ...null, ...a, b }`, which means the same. In Node.js 20, an object that begins with a spread and then
 * gets a new property has a hidden class of its own: creating it takes 15 times as long, and reading it is slow everywhere.
 * This rewrite can be removed, here and in vitest.config.ts, when support for Node.js 20 is dropped.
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
      // This hook runs last, so the bundler cannot simplify the empty spread away.
      generateBundle(_, files) {
        for (const file of Object.values(files))
          if (file.type === "chunk") file.code = withoutLeadingSpreads(file.code);
      },
    },
  ],
  publicDir: false,
  resolve: { alias: { "rrd-ts": resolve(import.meta.dirname, "../storage/rrd-ts/index.ts") } },
  // Compiled code stays where its package has it.
  ssr: { noExternal: true, external: ["better-sqlite3"] },
  build: {
    ssr: true,
    outDir: "dist",
    target: "node20",
    minify: false,
    license: { fileName: "cli/LICENSES.md" },
    rolldownOptions: {
      // On a busy machine it would be said how long each part took.
      checks: { bundlerTimings: false },
      input: {
        "cli/grate": "cli/grate.ts",
        // Where storage/open.ts, which becomes a part of a file in dist/cli, looks for it.
        "cli/worker/worker": "storage/worker/worker.ts",
        // Where triggers/duty/read-aside.ts looks for it.
        "cli/duty/worker": "triggers/duty/worker.ts",
        // Where app/query-process/parent.ts looks for it.
        "cli/query-process/child": "app/query-process/child.ts",
      },
      output: { entryFileNames: "[name].js", chunkFileNames: "cli/[name].js" },
    },
  },
});
