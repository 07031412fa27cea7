import { expect, test } from "vitest";
import { findGaps } from "../../../storage/history/gaps.js";

const S = 1_000;
const H = 3_600 * S;
const intervals = [
  { fromMs: 10 * H, toMs: 20 * H },
  { fromMs: 30 * H, toMs: 40 * H },
];
const createSeries = (...timesMs: number[]) => ({
  kind: "number" as const,
  timesMs: Float64Array.from(timesMs),
  values: new Float64Array(timesMs.length),
});

// Gaps are written as "from-to" in hours. A "+" marks a gap that follows an interval.
test.each<[name: string, from: number, to: number, gaps: string[]]>([
  ["within an interval", 12, 18, []],
  ["equal to an interval", 10, 20, []],
  ["before the first interval", 1, 9, ["1-9"]],
  ["between two intervals", 22, 25, ["22-25"]],
  ["after the last interval", 41, 50, ["41-50"]],
  ["covering all intervals", 0, 50, ["0-10", "20-30+", "40-50+"]],
  ["overlapping the first interval", 5, 15, ["5-10"]],
  ["overlapping the last interval", 35, 45, ["40-45+"]],
  ["of zero length", 25, 25, []],
])("finds the gaps in a range %s", (_, from, to, gaps) => {
  const found = findGaps(intervals, { fromMs: from * H, toMs: to * H });
  expect(found.map(({ fromMs, toMs, isAfterData }) => `${fromMs / H}-${toMs / H}${isAfterData ? "+" : ""}`)).toEqual(
    gaps,
  );
});

test("returns the whole range if nothing was ever written", () => {
  expect(findGaps([], { fromMs: 1, toMs: 2 })).toEqual([{ fromMs: 1, toMs: 2, isAfterData: false }]);
});

test("extends a gap to the series' first sample if that sample is shortly after the interval begins", () => {
  const range = { fromMs: 25 * H, toMs: 35 * H };
  const findGapEnd = (...timesMs: number[]) => findGaps(intervals, range, createSeries(...timesMs))[0]?.toMs;
  expect(findGapEnd(30 * H + 90 * S, 31 * H)).toBe(30 * H + 90 * S);
  expect(findGapEnd(30 * H + 301 * S)).toBe(30 * H);
  expect(findGapEnd()).toBe(30 * H);
});

test("returns only the eight longest gaps, in order", () => {
  const many = Array.from({ length: 20 }, (_, i) => ({ fromMs: i * H, toMs: i * H + (i % 2 === 0 ? 0.9 : 0.5) * H }));
  const gaps = findGaps(many, { fromMs: 0, toMs: 19 * H });
  expect(gaps.map(({ fromMs }) => Math.floor(fromMs / H))).toEqual([1, 3, 5, 7, 9, 11, 13, 15]);
});
