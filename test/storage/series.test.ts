import { describe, expect, test } from "vitest";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series } from "../../core/model/history/series.js";
import { findFirstAfter, findFirstAtOrAfter, sliceByTime, sliceSeries } from "../../storage/series.js";

const createNumberSeries = (...timesMs: number[]): Series => ({
  kind: "number",
  timesMs: Float64Array.from(timesMs),
  values: Float64Array.from(timesMs),
});
const createTextSeries = (...timesMs: number[]): Series => ({
  kind: "text",
  timesMs: Float64Array.from(timesMs),
  texts: timesMs.map(String),
});

const searches: [timesMs: number[], instantMs: number, atOrAfter: number, after: number][] = [
  [[], 5, 0, 0],
  [[5], 4, 0, 0],
  [[5], 5, 0, 1],
  [[5], 6, 1, 1],
  [[1, 3, 5, 7], 3, 1, 2],
  [[1, 3, 5, 7], 4, 2, 2],
  [[1, 3, 5, 7], 7, 3, 4],
  [[1, 3, 5], Number.NEGATIVE_INFINITY, 0, 0],
  [[1, 3, 5], Number.POSITIVE_INFINITY, 3, 3],
];
test.each(searches)(
  "searching %j for %d gives lower bound %d and upper bound %d",
  (timesMs, instantMs, atOrAfter, after) => {
    expect(findFirstAtOrAfter(Float64Array.from(timesMs), instantMs)).toBe(atOrAfter);
    expect(findFirstAfter(Float64Array.from(timesMs), instantMs)).toBe(after);
  },
);

describe.each([
  ["numeric series", createNumberSeries],
  ["text series", createTextSeries],
])("%s", (_, create) => {
  test("slices by index", () => {
    expect(sliceSeries(create(1, 2, 3, 4), 1, 3)).toEqual(create(2, 3));
    expect(sliceSeries(create(1, 2), 2)).toEqual(create());
  });
  test("slices by time", () => {
    expect(sliceByTime(create(1, 2, 3, 4), 2, 4)).toEqual(create(2, 3));
    expect(sliceByTime(create(1, 2), 3, 1)).toEqual(create());
  });
  test("joins several series", () => expect(joinSeries([create(1), create(), create(2, 3)])).toEqual(create(1, 2, 3)));
  test("returns a copy when joining a single series", () => {
    const original = create(1, 2);
    const joined = joinSeries([original]);
    expect(joined).toEqual(original);
    expect(joined?.timesMs.buffer).not.toBe(original.timesMs.buffer);
  });
  test("returns undefined when joining only empty series", () =>
    expect(joinSeries([create(), create()])).toBeUndefined());
});

test("uses the newest series' kind when joining numeric and text series", () => {
  expect(joinSeries([createNumberSeries(1), createTextSeries(2), createNumberSeries(3)])).toEqual(
    createNumberSeries(1, 3),
  );
  expect(joinSeries([createTextSeries(1), createNumberSeries(2), createTextSeries()])).toEqual(createNumberSeries(2));
});
