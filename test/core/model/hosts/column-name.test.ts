import { expect, test } from "vitest";
import { columnName, columnParts, isGangliaMetric, type LabelPair } from "../../../../core/model/hosts/column-name.js";

test.each<[string, LabelPair[], string]>([
  ["load_one", [], "load_one"],
  ["t", [["name", "CPU1 Temp"]], 't{name="CPU1 Temp"}'],
  ["t", [["b", "2"], ["a", "1"]], 't{a="1",b="2"}'], // biome-ignore format: a case
  ["t", [["a", ""]], "t"],
  ["t", [["a", 'a"b\\c\nd,e="f"}']], 't{a="a\\"b\\\\c\\nd,e=\\"f\\"}"}'],
])("%s with %j is the column %s, which is parsed to the same parts", (metric, labels, name) => {
  expect(columnName(metric, labels)).toBe(name);
  const kept = labels.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : 1));
  expect(columnParts(name)).toEqual({ metric, labels: kept });
  expect(isGangliaMetric(name)).toBe(kept.length === 0);
});

test.each(["disk{x}", 'a b{c="d"}', '9a{c="d"}', 't{a="1",}', 't{a="\\x"}', 't{a="1"}}', '{a="1"}'])(
  "a Ganglia name that only resembles one with labels is unchanged: %s",
  (name) => {
    expect(columnParts(name)).toEqual({ metric: name, labels: [] });
    expect(isGangliaMetric(name)).toBe(true);
  },
);
