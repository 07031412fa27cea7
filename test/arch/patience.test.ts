/**
 * A timeout that is long enough on an idle machine can fail on a busy one, so tests must not lower the timeouts in
 * vitest.config.ts.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { listTestFiles } from "../setup/suites.mjs";

const LIMIT_MS_MIN = 180_000;

/**
 * Matches the timeout option of a test, suite, poll or locator. A `timeout:` in the configuration of a source or
 * command is test data.
 */
const TIMEOUT_OPTION = /(?:\b(?:test|it|describe\w*|poll|waitFor\w*|click)\(|\)\()[^;{]*\{\s*timeout: ([\d_]+)/g;

function findShortLimits(source: string): number[] {
  const limitsMs = [...source.matchAll(TIMEOUT_OPTION)].map(([, digits = ""]) => Number(digits.replaceAll("_", "")));
  return limitsMs.filter((limitMs) => limitMs > 0 && limitMs < LIMIT_MS_MIN);
}

const formatOption = (digits: string) => `{ timeout: ${digits} }`;

test.each([
  [`describeInChromium("pages", ${formatOption("60_000")}, () => {`, [60_000]],
  [`await expect.poll(() => cell("a").count(), ${formatOption("10_000")}).toBe(1);`, [10_000]],
  [`await line().waitFor(${formatOption("500")});`, [500]],
  [`test("kills", ${formatOption("600_000")}, () => {`, []],
  [`it("a long series", ${formatOption("0")}, () => {`, []],
])("detects short timeouts in %s", (source, offenders) => {
  expect(findShortLimits(source)).toEqual(offenders);
});

test("no test lowers a timeout", () => {
  const files = listTestFiles().filter((file) => file.endsWith(".test.ts"));
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((file) => findShortLimits(readFileSync(file, "utf8")).length > 0)).toEqual([]);
});
