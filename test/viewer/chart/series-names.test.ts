import { expect, test } from "vitest";
import { nameSeries } from "../../../viewer/chart/series-names.js";

type Series = readonly [query: string, labels: Record<string, string>];

const createSeries = (host: string, extraLabels: Record<string, string> = {}) => ({
  __name__: "load_one",
  cluster: "khab",
  host,
  ...extraLabels,
});

test.each<[string, readonly Series[], string[]]>([
  [
    "hosts",
    [
      ["load_one", createSeries("cn1")],
      ["load_one", createSeries("cn2")],
    ],
    ["cn1", "cn2"],
  ],
  ["one series", [["load_one", createSeries("cn1")]], ["cn1 load_one"]],
  ["a single series without labels", [["sum(load_one)", {}]], ["sum(load_one)"]],
  [
    "queries without labels",
    [
      ["sum(a)", {}],
      ["max(a)", {}],
    ],
    ["sum(a)", "max(a)"],
  ],
  [
    "the same series from two queries",
    [
      ["a", createSeries("cn1")],
      ["a offset 1d", createSeries("cn1")],
    ],
    ["cn1 load_one: a", "cn1 load_one: a offset 1d"],
  ],
  [
    "racks",
    [
      ["a", { rack: "r1" }],
      ["a", { rack: "r2" }],
    ],
    ["rack=r1", "rack=r2"],
  ],
  [
    "host metrics",
    [
      ["a", createSeries("cn1")],
      ["a", createSeries("cn2", { __name__: "b" })],
    ],
    ["cn1 load_one", "cn2 b"],
  ],
])("names the series for %s", (_label, series, names) => {
  expect(nameSeries(series.map(([query, labels]) => ({ query, labels })))).toEqual(names);
});
