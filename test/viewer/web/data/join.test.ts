import { expect, test } from "vitest";
import type { ChartResponse } from "../../../../viewer/api/chart.js";
import {
  coversStart,
  dependsOnRange,
  getTailStartMs,
  joinCharts,
  joinHostHistories,
} from "../../../../viewer/web/data/join.js";

const a = { host: "a" };
const b = { host: "b" };

function createChart(startMs: number, count: number, ...series: ChartResponse["results"][0]["series"]): ChartResponse {
  return { startMs, stepMs: 10, count, results: [{ series }] };
}

test("newly fetched values replace the end of the cached values, and values out of view are dropped", () => {
  const cached = createChart(100, 4, { labels: a, values: [1, 2, 3, 4], now: 5 });
  const tail = createChart(120, 4, { labels: a, values: [30, 40, 50, 60], now: 61 });
  expect(joinCharts(cached, tail, 110)).toEqual(
    createChart(110, 5, { labels: a, values: [2, 30, 40, 50, 60], now: 61 }),
  );
});

test("handles series that appear and disappear", () => {
  const cached = createChart(100, 3, { labels: a, values: [1, 2, 3] });
  const tail = createChart(120, 2, { labels: b, values: [7, 8] });
  expect(joinCharts(cached, tail, 100).results[0]?.series).toEqual([
    { labels: a, values: [1, 2, null, null] },
    { labels: b, values: [null, null, 7, 8] },
  ]);
  expect(joinCharts(cached, tail, 120).results[0]?.series).toEqual([{ labels: b, values: [7, 8] }]);
});

test("preserves the unit", () => {
  const { results, ...steps } = createChart(120, 1);
  const tail = { ...steps, results: results.map((result) => ({ ...result, units: "%" })) };
  expect(joinCharts(createChart(100, 3), tail, 100).results).toEqual(tail.results);
});

test("an error replaces the cached values", () => {
  const tail = { ...createChart(120, 1), results: [{ series: [], error: "too many" }] };
  expect(joinCharts(createChart(100, 3, { labels: a, values: [1, 2, 3] }), tail, 100).results).toEqual(tail.results);
});

test("appends new averages to a host's cached history", () => {
  const cached = { startMs: 0, stepMs: 10, count: 2, metrics: [{ name: "m", avg: [1, 2] }] };
  const tail = { startMs: 10, stepMs: 10, count: 2, metrics: [{ name: "m", avg: [2, 5], min: [1, 4], max: [3, 6] }] };
  expect(joinHostHistories(cached, tail, 0)).toEqual({
    startMs: 0,
    stepMs: 10,
    count: 3,
    metrics: [{ name: "m", avg: [1, 2, 5] }],
  });
});

test("cached values can be used if they cover the start of the range with the same step", () => {
  const cached = { startMs: 100, stepMs: 10, count: 5 };
  expect(getTailStartMs(cached)).toBe(130);
  expect([95, 100, 145, 80, 170].map((fromMs) => coversStart(cached, fromMs, 10))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
  expect(coversStart(cached, 100, 20)).toBe(false);
});

test.each([
  ["load_one and topk(5, load_one @ end())", true],
  ["load_one @start()", true],
  ["load_one @ 1700000000", false],
  ["end", false],
])("checks whether %s depends on the range (%s)", (query, expected) => {
  expect(dependsOnRange(query)).toBe(expected);
});
