import { expect, test } from "vitest";
import { findUnknownNames, formatUnknownName } from "../../../../core/promql/parse/names.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";

const KNOWN = [
  "cpu_temp",
  "load_one",
  "temp",
  "temp-cpu0",
  "temp-cpu0-max",
  "disk/part 1",
  "CPU Temp",
  "fan.1",
  "e-2-x",
];

test.each<[string, ...[number, string][]]>([
  ["load_one > 5 and temp < 3"],
  ["cpu_tmep > 40", [0, 'no metric named "cpu_tmep"; did you mean cpu_temp?']],
  ["temp > 1 or quite_another", [12, 'no metric named "quite_another"']],
  ['{__name__=~"nothing"} + {host="n1"}'],
  [
    "rate(lod_one[5m]) / max(laod_one)",
    [5, 'no metric named "lod_one"; did you mean load_one?'],
    [24, 'no metric named "laod_one"; did you mean load_one?'],
  ],
  ["CPU_Temp > 40", [0, 'no metric named "CPU_Temp"; did you mean cpu_temp?']],
  ["fan_1", [0, 'no metric named "fan_1"; did you mean {"fan.1"}?']],
  ["temp-cpu0 > 40", [0, 'no metric named "cpu0"; did you mean {"temp-cpu0"}?']],
  ["2 * temp-cpu0-max", [4, 'no metric named "cpu0"; did you mean {"temp-cpu0-max"}?']],
  ['avg(temp-cpu0{host="n1"})', [4, 'no metric named "cpu0"; did you mean {"temp-cpu0"}?']],
  ["e-2-x", [0, 'no metric named "e"; did you mean {"e-2-x"}?']],
  ["temp - cpu0", [7, 'no metric named "cpu0"']],
  ["(temp)-cpu0", [7, 'no metric named "cpu0"']],
  ["temp-load_one"],
])("finds the unknown names in %s", (text, ...expected) => {
  expect(findUnknownNames(parseQuery(text), KNOWN).map((name) => [name.offset, formatUnknownName(name)])).toEqual(
    expected,
  );
});
