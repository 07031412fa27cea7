import { expect, test } from "vitest";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { type DeclaredUnits, inferUnits } from "../../../core/promql/units.js";

const declaredUnits: DeclaredUnits = (matches) => {
  const matchingUnits = new Set(Object.keys(UNITS).flatMap((metric) => (matches(metric) ? UNITS[metric] : [])));
  return matchingUnits.size === 1 ? [...matchingUnits][0] : undefined;
};

const UNITS: Readonly<Record<string, string>> = { cpu_temp: "Celsius", mem_free: "KB", mem_total: "KB", load_one: "" };

test.each<[string, string]>([
  ["cpu_temp", "Celsius"],
  ["nobody_knows", ""],
  ['avg by (__name__) ({__name__=~"mem_.*"})', "KB"],
  ['{__name__=~"mem_.*|cpu_temp"}', ""],
  ['{host="cn1"}', ""],
  ["load_one", ""],
  ['max by (cluster) (cpu_temp{rack="r1"}) > 80', "Celsius"],
  ["80 < cpu_temp", "Celsius"],
  ["cpu_temp > bool 80", ""],
  ["quantile(0.5, avg_over_time(cpu_temp[10m]))", "Celsius"],
  ["count(cpu_temp)", ""],
  ["rate(mem_free[5m])", "KB/s"],
  ["mem_total - mem_free", "KB"],
  ["100 * mem_free / mem_total", "%"],
  ["mem_free / mem_total * 100", "%"],
  ["100 * cpu_temp / mem_total", ""],
  ["mem_free / 1024", ""],
  ["cpu_temp and on (host) load_one", "Celsius"],
  ["max_over_time(cpu_temp[1h:1m])", "Celsius"],
])("%s has the unit %j", (query, units) => {
  expect(inferUnits(parseQuery(query), declaredUnits)).toBe(units);
});
