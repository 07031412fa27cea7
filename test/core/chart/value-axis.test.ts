import { expect, test } from "vitest";
import { computeValueAxis } from "../../../core/chart/value-axis.js";

const getLabels = (low: number, high: number, units: string, steps = 4, include: number[] = []) =>
  computeValueAxis(low, high, { units, steps, include })
    .ticks.map(({ label }) => label.replaceAll("\u202f", " "))
    .join(", ");

test.each([
  [31.2, 32.1, " ", [], "0, 10, 20, 30"],
  [0, 99.4, "%", [100], "0, 50 %, 100 %"],
  [0, 1e8, "bytes/sec", [], "0, 50 MB/s, 100 MB/s"],
  [0, 131_072_000, "KB", [], "0, 32 GiB, 64 GiB, 96 GiB, 128 GiB"],
  [0, 10_485_755, "KB", [], "0, 4 GiB, 8 GiB"],
  [-50, 100, "bytes/sec", [], "−50 B/s, 0, 50 B/s, 100 B/s"],
  [68, 69, "Celsius", [], "50°, 55°, 60°, 65°, 70°"],
  [38, 95, "Celsius", [80], "40°, 60°, 80°"],
  [0, 0, "", [], "0, 0.5, 1"],
  [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, "", [], "0, 0.5, 1"],
])("an axis from %s to %s in %j that includes %j has the labels %s", (low, high, units, include, expected) => {
  expect(getLabels(low, high, units, 4, include)).toBe(expected);
});

test("values drawn downwards are not labelled as negative", () => {
  const { ticks } = computeValueAxis(-50, 50, { units: "", steps: 2, isMirrored: true });
  expect(ticks.map(({ label }) => label)).toEqual(["50", "0", "50"]);
});

test("a small chart uses only a few ticks at round numbers", () => {
  expect(getLabels(0, 34, "%", 2, [100])).toBe("0, 50 %, 100 %");
  expect(getLabels(0, 100.3, "%", 2, [100])).toBe("0, 50 %, 100 %");
  expect(getLabels(0, 431, "W", 2)).toBe("0, 200 W, 400 W");
  expect(getLabels(0, 90, "GB", 2, [126])).toBe("0, 100 GB");
  expect(getLabels(0, 90 * 2 ** 20, "KB", 2, [126 * 2 ** 20])).toBe("0, 64 GiB, 128 GiB");
  expect(getLabels(38, 95, "Celsius", 2)).toBe("40°, 60°, 80°");
  expect(getLabels(-4_300, 4_300, "bytes/sec", 2)).toBe("−4 kB/s, −2 kB/s, 0, 2 kB/s, 4 kB/s");
});

test.each([
  [0, 7.3],
  [3, 99],
  [-4, 12],
  [0.001, 0.002],
])("an axis from %s to %s contains all values and ticks", (low, high) => {
  const { min, max, ticks } = computeValueAxis(low, high, { units: "", steps: 3 });
  expect(min).toBeLessThanOrEqual(low);
  expect(max).toBeGreaterThanOrEqual(high);
  for (const { value } of ticks) expect(value >= min && value <= max).toBe(true);
});
