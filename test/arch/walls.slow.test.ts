/**
 * Tests the import rules. Each rule must detect a violation in a small example tree, and the check must actually cover
 * the files of the real source tree.
 */
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { cruise, type ICruiseResult } from "dependency-cruiser";
import extractTsConfig from "dependency-cruiser/config-utl/extract-ts-config";
import { afterEach, describe, expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "../..");
const SEEDED = resolve(import.meta.dirname, "seeded");
const COMPONENTS = ["cli", "app", "core", "sensors", "collector", "viewer", "triggers", "storage", "test"];

const TS_CONFIG = resolve(ROOT, "tsconfig.json");

const { options, ...ruleSet } = createRequire(import.meta.url)(resolve(ROOT, ".dependency-cruiser.cjs"));
const rules: { name: string; comment?: string }[] = ruleSet.forbidden;

/**
 * Checks the import rules, whose paths are relative to the given directory. Runs in this process, because starting the
 * program takes longer than the check itself.
 */
async function checkImportRules(folder: string, paths: string[]): Promise<ICruiseResult["summary"]> {
  process.chdir(folder);
  const cruiseOptions = { ...options, tsConfig: { fileName: TS_CONFIG }, ruleSet, validate: true };
  const tsConfig = extractTsConfig(TS_CONFIG);
  const { output } = await cruise(paths, cruiseOptions, options.enhancedResolveOptions, { tsConfig });
  return (output as ICruiseResult).summary;
}

describe("import rules", () => {
  afterEach(() => process.chdir(ROOT));

  test("every rule has an example violation and a comment that explains how to fix it", () => {
    expect(readdirSync(SEEDED).sort()).toEqual(rules.map((rule) => rule.name).sort());
    expect(rules.filter((rule) => rule.comment === undefined)).toEqual([]);
  });

  test.each(readdirSync(SEEDED))("rule %s detects its example violation", async (rule) => {
    const folder = resolve(SEEDED, rule);
    const { violations } = await checkImportRules(
      folder,
      readdirSync(folder).filter((name) => name !== "package.json"),
    );
    expect(violations.map((violation) => violation.rule.name)).toContain(rule);
  });

  test("the real source tree is actually checked and has no violations", async () => {
    const summary = await checkImportRules(ROOT, COMPONENTS);
    expect(summary.violations).toEqual([]);
    expect(summary.totalCruised).toBeGreaterThan(150);
  });
});
