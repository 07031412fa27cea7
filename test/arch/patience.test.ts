/** A limit that suits an idle machine fails on a busy one, so tests keep the limits of vitest.config.ts or raise them. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listTestFiles } from "../setup/suites.mjs";

const LIMIT_MS_MIN = 180_000;

/** The option of a test, a suite, a poll or a locator; `timeout:` in the configuration of a source or a command is data. */
const OPTION = /(?:\b(?:test|it|describe\w*|poll|waitFor\w*|click)\(|\)\()[^;{]*\{\s*timeout: ([\d_]+)/g;

function shortLimits(source: string): number[] {
  const limitsMs = [...source.matchAll(OPTION)].map(([, digits = ""]) => Number(digits.replaceAll("_", "")));
  return limitsMs.filter((limitMs) => limitMs > 0 && limitMs < LIMIT_MS_MIN);
}

const limit = (digits: string) => `{ timeout: ${digits} }`;

test.each([
  [`describeInChromium("pages", ${limit("60_000")}, () => {`, [60_000]],
  [`await expect.poll(() => cell("a").count(), ${limit("10_000")}).toBe(1);`, [10_000]],
  [`await line().waitFor(${limit("500")});`, [500]],
  [`test("kills", ${limit("600_000")}, () => {`, []],
  [`it("a long series", ${limit("0")}, () => {`, []],
])("short limits in %s", (source, found) => {
  expect(shortLimits(source)).toEqual(found);
});

test("no test shortens a time limit", () => {
  const files = listTestFiles().filter((file) => file.endsWith(".test.ts"));
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((file) => shortLimits(readFileSync(file, "utf8")).length > 0)).toEqual([]);
});
