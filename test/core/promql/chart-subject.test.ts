import { expect, test } from "vitest";
import { findChartSubject } from "../../../core/promql/chart-subject.js";

test.each([
  ["cpu_temp > 70", "cpu_temp", 70],
  ["70 < cpu_temp{rack='r1'}", "cpu_temp", 70],
  ["load_one > 2 * cpu_num and cpu_temp > 70", "cpu_temp", 70],
  ["avg_over_time(load_one[10m]) > 2 * cpu_num", "load_one", undefined],
  ['{"CPU Temp"} > 90', "CPU Temp", 90],
  ["cpu_temp < 90 - 5", "cpu_temp", 85],
  ["load_one > 2 * (8 + 8) / 4", "load_one", 8],
])("the condition %s is charted as %s with the threshold %s", (condition, metric, limit) => {
  expect(findChartSubject(condition)).toEqual({ metric, limit });
});

test.each(["up == 0", "max by (cluster) (up) == 0", "vector(1)", "no condition ("])("%s has no chart", (condition) => {
  expect(findChartSubject(condition)).toBeUndefined();
});

test.each([
  ["one limit", ["cpu_temp = 91 Celsius (limit 88)", "cpu_temp = 95 Celsius (limit 88)"], 88],
  ["different limits", ["cpu_temp = 91 Celsius (limit 88)", "cpu_temp = 95 Celsius (limit 90)"], undefined],
  ["no evidence", [], undefined],
])("resolves $limit given %s", (_name, evidence, limit) => {
  expect(findChartSubject("cpu_temp > $limit", evidence)).toEqual({ metric: "cpu_temp", limit });
});
