import { expect, test } from "vitest";
import {
  computeChange,
  computeSeriesStats,
  createFigureScale,
  findLateStartMs,
  getNearestValue,
} from "../../../../viewer/web/data/figures.js";

const STEPS = { startMs: 0, stepMs: 10, count: 5 };

test("computes statistics over the displayed range only", () => {
  expect(computeSeriesStats([100, 2, null, 4, 100], STEPS, { fromMs: 10, toMs: 30 })).toEqual({
    average: 3,
    highest: 4,
  });
  expect(computeSeriesStats([null, null], STEPS, { fromMs: 0, toMs: 40 })).toEqual({
    average: undefined,
    highest: undefined,
  });
});

test.each([
  [-11, undefined],
  [-9, 1],
  [14, 2],
  [20, undefined],
  [49, 5],
  [51, undefined],
])("the value near %i is %s", (timeMs, value) => {
  expect(getNearestValue([1, 2, null, 4, 5], STEPS, timeMs)).toBe(value);
});

test.each<[string, (number | null)[][], number]>([
  ["begins late", [[null, null, null, 1, 1]], 20],
  ["has only a current value", [[null, null, null, null, null]], 40],
  ["fills half of the range", [[null, null, 1, 1, 1]], 0],
  ["begins late in only one line", [[null, null, null, 1, 1], [1]], 0],
  ["does not exist", [], 0],
])("finds the start of data that %s", (_, lines, startMs) => {
  expect(findLateStartMs(lines, STEPS)).toBe(startMs);
});

test("computes the change between two periods only if both have enough values", () => {
  expect(computeChange([5, 6, null, 8], [4, 4, 4, null])).toBe(1.5);
  expect(computeChange([1, 1, 1, 1, 1, 1, 1, 1], [2, null, null, null, null, null, null, null])).toBeUndefined();
  expect(computeChange([1], [])).toBeUndefined();
});

test.each<[number, string, number | null, string, string]>([
  [96.4, "Celsius", 61, "61.0", "°C"],
  [96.4, "Celsius", -0.04, "0.0", "°C"],
  [96.4, "Celsius", -4.84, "−4.8", "°C"],
  [131_072_000, "KB", 65_536_000, "62.5", "GiB"],
  [0.9, "", 0.123, "0.12", ""],
  [5, "", null, "–", ""],
])("with a maximum of %s %s, %s is scaled to %s %s", (highest, declared, value, text, units) => {
  const scale = createFigureScale(highest, declared);
  expect([scale.format(value), scale.units]).toEqual([text, units]);
});
