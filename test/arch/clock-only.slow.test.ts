/** Tests the lint rules: only core/base/clock.ts may read the time, and only core/net/outgoing.ts may send requests. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "../..");

const REJECTED = [
  ["the wall clock", "export const now = Date.now();\n", "Take a Clock"],
  ["the current time as a date", "export const now = new Date();\n", "Take a Clock"],
  ["a promise nobody waits for", "async function f(): Promise<void> {}\nf();\n", "noFloatingPromises"],
  ["fetch", "export const answer = fetch('http://peer');\n", "global variable fetch"],
  ["a request of the system's library", 'export { request } from "node:http";\n', "follows no redirects"],
  ["an encrypted one", 'import { get } from "node:https";\nexport const ask = get;\n', "follows no redirects"],
] as const;
const ACCEPTED = "export const text = (timeMs: number) => new Date(timeMs).toISOString();\n";

// The import rule check may be running concurrently, but it ignores directories with this prefix.
const folder = mkdtempSync(join(import.meta.dirname, "seeded-"));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * All files are linted in a single run, because every run starts by reading the whole project. Each diagnostic is one
 * line that includes the file name.
 */
let diagnostics: string[];
beforeAll(() => {
  const sources = [...REJECTED.map(([, source]) => source), ACCEPTED];
  for (const [i, source] of sources.entries()) writeFileSync(join(folder, `${i}.ts`), source);
  const args = ["lint", "--reporter=github", folder];
  const run = spawnSync(resolve(ROOT, "node_modules/.bin/biome"), args, { cwd: ROOT, encoding: "utf8" });
  diagnostics = run.stdout.split("\n").filter((line) => line.startsWith("::"));
});

const getDiagnostics = (file: number) =>
  diagnostics.filter((line) => line.includes(join(folder, `${file}.ts`))).join("\n");

test.each(REJECTED.map(([name, , diagnostic], i) => [name, i, diagnostic] as const))(
  "lint rejects %s",
  (_, file, diagnostic) => {
    expect(getDiagnostics(file)).toContain(diagnostic);
  },
);

test("lint accepts a Date constructed from an explicit timestamp", () => {
  expect(getDiagnostics(REJECTED.length)).not.toContain("Take a Clock");
});
