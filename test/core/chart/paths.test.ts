import { expect, test } from "vitest";
import { buildAreaPath, buildLinePath } from "../../../core/chart/paths.js";

const x = (i: number) => i * 10;
const y = (value: number) => 100 - value;

test.each([
  [[1, 2, 3], "M0 99L10 98L20 97"],
  [[1, null, 3, 4], "M0 99h0M20 97L30 96"],
  [[null, null], ""],
  [[1.239], "M0 98.8h0"],
])("the line through %j is %s", (values, path) => {
  expect(buildLinePath(values, x, y)).toBe(path);
});

test("an area extends down to the baseline, or to the area below it", () => {
  expect(buildAreaPath([1, 2, null, 5], undefined, 0, x, y)).toBe("M0 99L10 98L10 100L0 100ZM30 95L30 100Z");
  expect(buildAreaPath([3, 4], [1, null], 0, x, y)).toBe("M0 97L10 96L10 100L0 99Z");
});
