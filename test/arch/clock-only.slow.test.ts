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

// The check of the import rules, which may run at the same time, ignores this name.
const folder = mkdtempSync(join(import.meta.dirname, "seeded-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** One run for all files, because each run first reads the whole project. A complaint is a line with the name of its file. */
let complaints: string[];
beforeAll(() => {
  const sources = [...REJECTED.map(([, source]) => source), ACCEPTED];
  for (const [i, source] of sources.entries()) writeFileSync(join(folder, `${i}.ts`), source);
  const args = ["lint", "--reporter=github", folder];
  const run = spawnSync(resolve(ROOT, "node_modules/.bin/biome"), args, { cwd: ROOT, encoding: "utf8" });
  complaints = run.stdout.split("\n").filter((line) => line.startsWith("::"));
});

const about = (file: number) => complaints.filter((line) => line.includes(join(folder, `${file}.ts`))).join("\n");

test.each(REJECTED.map(([name, , complaint], i) => [name, i, complaint] as const))(
  "lint rejects %s",
  (_, file, complaint) => {
    expect(about(file)).toContain(complaint);
  },
);

test("lint accepts a date created from a given time", () => {
  expect(about(REJECTED.length)).not.toContain("Take a Clock");
});
