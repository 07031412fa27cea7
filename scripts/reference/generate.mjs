/** Writes the generated pages of docs/reference. `npm run format` runs it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createServer } from "vite";

const root = join(import.meta.dirname, "../..");
process.chdir(root);

// Node.js 20 cannot load TypeScript. A Vite server is used because runnerImport cannot handle dynamic imports.
const server = await createServer({
  configFile: false,
  logLevel: "error",
  resolve: { alias: { "rrd-ts": join(root, "storage/rrd-ts/index.ts") } },
  server: { middlewareMode: true, ws: false, watch: null },
  optimizeDeps: { noDiscovery: true },
});
try {
  const { GENERATED_PAGES } = /** @type {typeof import("./pages.js")} */ (
    await server.ssrLoadModule("/scripts/reference/pages.ts")
  );
  for (const [path, generate] of Object.entries(GENERATED_PAGES)) writeFileSync(path, await generate());
} finally {
  await server.close();
}
