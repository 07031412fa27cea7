import { describe, expect, test } from "vitest";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import { buildLabels, buildSelector, getColumnName, getHostName } from "../../../storage/remote/names.js";

const NAMING = { prefix: "ganglia_", labels: { site: "north", zone: "z" } };

describe("labels", () => {
  const cases: [metric: string, name: string, original: string | undefined][] = [
    ["load_one", "ganglia_load_one", undefined],
    ["CPU_idle9", "ganglia_CPU_idle9", undefined],
    ["9lives", "ganglia_9lives", undefined],
    ["a/b", "ganglia_a_b", "a/b"],
    ["a:b", "ganglia_a_b", "a:b"],
    ["a-b.c", "ganglia_a_b_c", "a-b.c"],
    ["é", "ganglia__", "é"],
    ["🐧", "ganglia__", "🐧"],
    [" ", "ganglia__", " "],
  ];
  test.each(cases)("converts the metric name %j to labels", (metric, name, original) => {
    const labels = buildLabels({ cluster: "khab", host: "n1", metric }, NAMING);
    expect(labels.map(([label]) => label)).toEqual([...labels.map(([label]) => label)].sort());
    expect(Object.fromEntries(labels)).toEqual({
      __name__: name,
      cluster: "khab",
      host: "n1",
      site: "north",
      zone: "z",
      ...(original === undefined ? {} : { metric: original }),
    });
  });
});

test("preserves a metric's own labels", () => {
  const metric = 'ipmi:temp{metric="x",name="CPU1 \\"Temp\\""}';
  const labels = Object.fromEntries(buildLabels({ cluster: "c", host: "h", metric }, NAMING));
  const own = { metric: "x", name: 'CPU1 "Temp"' };
  expect(labels).toEqual({ __name__: "ganglia_ipmi:temp", cluster: "c", host: "h", site: "north", zone: "z", ...own });
  expect(getColumnName(labels, NAMING)).toBe(metric);
});

describe("selectors", () => {
  const key = { cluster: "khab", host: "n1", metric: "load_one" };
  const cases: [name: string, part: Partial<typeof key>, selector: string][] = [
    ["a plain name", {}, '{__name__="g_load_one",cluster="khab",host="n1",metric=""}'],
    ["labels", { metric: 't{x="1"}' }, '{__name__="g_t",cluster="khab",host="n1",metric="",x="1"}'],
    ["a converted name", { metric: "a/b" }, '{__name__="g_a_b",cluster="khab",host="n1",metric="a/b"}'],
    ["a quote and a backslash", { host: 'a"}\\' }, '{__name__="g_load_one",cluster="khab",host="a\\"}\\\\",metric=""}'],
  ];
  test.each(cases)("builds the selector for %s", (_, part, selector) => {
    expect(buildSelector({ ...key, ...part }, { prefix: "g_", labels: {} })).toBe(selector);
  });

  test("includes configured labels and escapes their line breaks", () => {
    expect(buildSelector(key, { prefix: "g_", labels: { a: "1\n2" } })).toBe(
      '{__name__="g_load_one",a="1\\n2",cluster="khab",host="n1",metric=""}',
    );
  });
});

describe("multi-series selectors", () => {
  const naming = { prefix: "g_", labels: { site: 'n"' } };
  const cases: [names: { host?: string; metric?: string }, selector: string][] = [
    [{ metric: "load_one" }, '{__name__="g_load_one",site="n\\"",cluster="k\\\\",metric=""}'],
    [{ metric: 't{x="1"}' }, '{__name__="g_t",site="n\\"",cluster="k\\\\",metric="",x="1"}'],
    [{ metric: "a/b" }, '{__name__="g_a_b",site="n\\"",cluster="k\\\\",metric="a/b"}'],
    [{ host: 'h"' }, '{__name__=~"g_.*",site="n\\"",cluster="k\\\\",host="h\\""}'],
  ];
  test.each(cases)("builds the selector for %j", (names, selector) => {
    expect(buildSelector({ cluster: "k\\", ...names }, naming)).toBe(selector);
  });

  test("selects Grate's own series by their subject's labels", () => {
    const host = '{"cluster":"c","host":"h"}';
    const labels = Object.fromEntries(buildLabels({ cluster: SELF_CLUSTER, host, metric: "up" }, naming));
    expect(getHostName(SELF_CLUSTER, labels, naming)).toBe(host);
    expect(buildSelector({ cluster: SELF_CLUSTER, metric: "up" }, naming)).toBe(
      '{__name__="g_up",site="n\\"",metric=""}',
    );
  });

  test.each(["load_one", "a/b", "é", "_"])("reconstructs the name %j from its labels", (metric) => {
    expect(getColumnName(Object.fromEntries(buildLabels({ cluster: "c", host: "h", metric }, naming)), naming)).toBe(
      metric,
    );
  });
});
