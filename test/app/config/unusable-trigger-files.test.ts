import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";

const folder = mkdtempSync(join(tmpdir(), "grate-trigger-files-"));
afterAll(() => rmSync(folder, { recursive: true }));

const file = join(folder, "grate.yaml");
writeFileSync(join(folder, "good.yml"), "triggers: [{ name: good, when: up == 0 }]");
writeFileSync(join(folder, "syntax.yml"), "triggers: [");
writeFileSync(join(folder, "query.yml"), "groups: [{ name: g, rules: [{ alert: Bad, expr: 'up ==' }] }]");

test.each(["missing.yml", "missing/*.yml", "syntax.yml", "query.yml"])("skips %s only on request", (pattern) => {
  writeFileSync(file, `trigger-files: ["${pattern}", good.yml]`);
  const { config, skipped } = loadConfiguration(file, { skipsUnusableTriggerFiles: true });
  expect(config.triggers.map(({ name }) => name)).toEqual(["good"]);
  expect(JSON.stringify(skipped)).toContain(pattern);
  expect(() => loadConfiguration(file)).toThrow(pattern);
});

test("never skips a problem in the main file", () => {
  writeFileSync(file, "trigger-files: [syntax.yml]\nrecievers: {}");
  expect(() => loadConfiguration(file, { skipsUnusableTriggerFiles: true })).toThrow('unknown key "recievers"');
});
