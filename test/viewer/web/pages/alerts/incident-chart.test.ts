import { expect, test } from "vitest";
import type { ChartSeries } from "../../../../../viewer/api/chart.js";
import {
  createIncidentStrip,
  listChartQueries,
  parseEvidenceValue,
} from "../../../../../viewer/web/pages/alerts/incident-chart.js";

const CHART = { shows: "compared", query: "load_one", metric: "load_one" } as const;
const STEPS = { startMs: 0, stepMs: 60_000, count: 2 };
const createSeries = (values: (number | null)[], now: number): ChartSeries => ({ labels: {}, values, now });
const createResponse = (...all: ChartSeries[][]) => ({
  ...STEPS,
  results: all.map((seriesList) => ({ series: seriesList })),
});

test("draws a non-constant threshold as a second line", () => {
  expect(listChartQueries({ ...CHART, limit: 80 })).toEqual(["load_one"]);
  const chart = { ...CHART, limit: "3 * cpu_num" };
  expect(listChartQueries(chart)).toEqual(["load_one", "3 * cpu_num"]);
  const strip = createIncidentStrip(
    chart,
    createResponse([createSeries([5, null], 7)], [createSeries([96, 96], 96)]),
    "",
    false,
  );
  expect(strip.layers).toMatchObject([
    { shape: "line", values: [5, null], now: 7 },
    { shape: "most", values: [96, 96], now: 96 },
  ]);
});

test("draws an empty line instead of failing when there are no values", () => {
  expect(createIncidentStrip(CHART, createResponse([]), "", true).layers).toMatchObject([{ values: [null, null] }]);
});

test.each([
  ["cpu_temp = 95.5 Celsius (limit 90)", "cpu_temp", 95.5],
  ["swap_free = 1.2e+06 KB", "swap_free", 1.2e6],
  ["cpu_temp is unknown", "cpu_temp", undefined],
  ["cpu_temp = 95 Celsius", "cpu", undefined],
  ["", "", undefined],
])("extracts the value from %j", (evidence, metric, value) => {
  expect(parseEvidenceValue(evidence, metric)).toBe(value);
});
