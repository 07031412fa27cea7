import { expect, test } from "vitest";
import {
  formatColumnName,
  isGangliaMetric,
  type LabelPair,
  parseColumnName,
} from "../../../../core/model/hosts/column-name.js";

test.each<[string, LabelPair[], string]>([
  ["load_one", [], "load_one"],
  ["t", [["name", "CPU1 Temp"]], 't{name="CPU1 Temp"}'],
  ["t", [["b", "2"], ["a", "1"]], 't{a="1",b="2"}'], // biome-ignore format: a case
  ["t", [["a", ""]], "t"],
  ["t", [["a", 'a"b\\c\nd,e="f"}']], 't{a="a\\"b\\\\c\\nd,e=\\"f\\"}"}'],
])("%s with %j becomes the column %s, which parses back to the same parts", (metric, labels, name) => {
  expect(formatColumnName(metric, labels)).toBe(name);
  const nonEmptyLabels = labels.filter(([, value]) => value !== "").sort(([a], [b]) => (a < b ? -1 : 1));
  expect(parseColumnName(name)).toEqual({ metric, labels: nonEmptyLabels });
  expect(isGangliaMetric(name)).toBe(nonEmptyLabels.length === 0);
});

test.each(["disk{x}", 'a b{c="d"}', '9a{c="d"}', 't{a="1",}', 't{a="\\x"}', 't{a="1"}}', '{a="1"}'])(
  "leaves a Ganglia name unchanged if it only appears to have labels: %s",
  (name) => {
    expect(parseColumnName(name)).toEqual({ metric: name, labels: [] });
    expect(isGangliaMetric(name)).toBe(true);
  },
);
