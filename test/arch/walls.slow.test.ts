/**
 * Tests the import rules: each one must detect a violation in a small example tree, and the check of the real tree must cover
 * its files.
 */
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { cruise, type ICruiseResult } from "dependency-cruiser";
import extractTsConfig from "dependency-cruiser/config-utl/extract-ts-config";
import { afterEach, describe, expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "../..");
const SEEDED = resolve(import.meta.dirname, "seeded");
const ROOMS = ["cli", "app", "core", "sensors", "collector", "viewer", "triggers", "storage", "test"];

const TS_CONFIG = resolve(ROOT, "tsconfig.json");

const { options, ...ruleSet } = createRequire(import.meta.url)(resolve(ROOT, ".dependency-cruiser.cjs"));
const rules: { name: string; comment?: string }[] = ruleSet.forbidden;

/**
 * Paths in the rules are relative to the folder. Runs in this process, because starting the program takes longer than its work.
 */
async function cruiseIn(folder: string, paths: string[]): Promise<ICruiseResult["summary"]> {
  process.chdir(folder);
  const cruiseOptions = { ...options, tsConfig: { fileName: TS_CONFIG }, ruleSet, validate: true };
  const tsConfig = extractTsConfig(TS_CONFIG);
  const { output } = await cruise(paths, cruiseOptions, options.enhancedResolveOptions, { tsConfig });
  return (output as ICruiseResult).summary;
}

describe("import rules", () => {
  afterEach(() => process.chdir(ROOT));

  test("every rule has an example violation, and a comment that explains what to do", () => {
    expect(readdirSync(SEEDED).sort()).toEqual(rules.map((rule) => rule.name).sort());
    expect(rules.filter((rule) => rule.comment === undefined)).toEqual([]);
  });

  test.each(readdirSync(SEEDED))("%s detects its violation", async (rule) => {
    const folder = resolve(SEEDED, rule);
    const { violations } = await cruiseIn(
      folder,
      readdirSync(folder).filter((name) => name !== "package.json"),
    );
    expect(violations.map((violation) => violation.rule.name)).toContain(rule);
  });

  test("the real tree has no violations, and was really checked", async () => {
    const summary = await cruiseIn(ROOT, ROOMS);
    expect(summary.violations).toEqual([]);
    expect(summary.totalCruised).toBeGreaterThan(150);
  });
});
