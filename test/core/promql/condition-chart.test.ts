import { expect, test } from "vitest";
import { buildConditionChart } from "../../../core/promql/condition-chart.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";

const NODE1 = { cluster: "khab", host: "node1", rack: "r1" };
const NODE2 = { cluster: "khab", host: "node2", rack: "r1" };
const KHAB = { cluster: "khab" };
const ON_NODE1 = '{cluster="khab", host="node1"}';
const ON_BOTH = '{cluster="khab", host=~"node1|node2"}';

test.each([
  ["cpu_temp > 80", [NODE1], `cpu_temp${ON_NODE1}`, "cpu_temp", 80],
  ["80 < cpu_temp", [NODE1], `cpu_temp${ON_NODE1}`, "cpu_temp", 80],
  ["cpu_temp > $limit", [NODE1], `cpu_temp${ON_NODE1}`, "cpu_temp", 88],
  ["cpu_temp > 80", [NODE1, NODE2], `max(cpu_temp${ON_BOTH})`, "cpu_temp", 80],
  ["disk_free < 5", [NODE1, NODE2], `min(disk_free${ON_BOTH})`, "disk_free", 5],
  ["5 > disk_free", [NODE1, NODE2], `min(disk_free${ON_BOTH})`, "disk_free", 5],
  ["load_one > 3 * cpu_num", [NODE1], `load_one${ON_NODE1}`, "load_one", `3 * cpu_num${ON_NODE1}`],
  ["load_one > 3 * cpu_num", [NODE1, NODE2], `max(load_one${ON_BOTH})`, "load_one", undefined],
  ["cpu_wio > 2 * cpu_user and swap_free < 9", [NODE1], `swap_free${ON_NODE1}`, "swap_free", 9],
  ["avg_over_time(cpu_temp[10m]) > 80", [NODE1], `avg_over_time(cpu_temp${ON_NODE1}[10m])`, "cpu_temp", 80],
  ["changes(boottime[1d]) >= 3", [NODE1], `changes(boottime${ON_NODE1}[1d])`, "", 3],
  ["temp > 40", [{ ...NODE1, name: "CPU1" }], 'temp{cluster="khab", host="node1", name="CPU1"}', "temp", 40],
  [
    "temp / on (host) limit > 40",
    [{ ...NODE1, name: "CPU1" }],
    'temp{cluster="khab", host="node1"} / on (host) limit{cluster="khab", host="node1"}',
    "",
    40,
  ],
  ["avg by (rack) (cpu_temp) > 40", [{ rack: "r1" }], 'avg by (rack) (cpu_temp{rack="r1"})', "cpu_temp", 40],
  ["cpu_num unless load_one", [NODE1], `cpu_num${ON_NODE1}`, "cpu_num", undefined],
])("%s: the chart shows the compared value", (condition, labels, query, metric, limit) => {
  const chart = buildConditionChart(condition, { labels, evidence: ["cpu_temp = 91 (limit 88)"] });
  expect(chart).toEqual({ shows: "compared", query, metric, ...(limit !== undefined && { limit }) });
});

test.each([
  ["a host", "up == 0", [NODE1], "load", `load_one${ON_NODE1}`],
  [
    "a host that sends no metrics",
    "up == 1 and on (cluster, host) up unless load_one",
    [NODE1],
    "load",
    `load_one${ON_NODE1}`,
  ],
  ["two hosts", "up == 0", [NODE1, NODE2], "down", `sum(1 - up${ON_BOTH})`],
  [
    "a cluster",
    "1 - avg by (cluster) (up unless planned_absence == 1) > 0.03",
    [KHAB],
    "down",
    'sum(1 - up{cluster="khab"})',
  ],
  ["a source", "source_up == 0", [{ source: "lab" }], "compared", 'min(source_up{source="lab"})'],
])(
  "when %s is silent, the chart shows its previous load or the number of hosts that are down",
  (_name, condition, labels, shows, query) => {
    expect(buildConditionChart(condition, { labels, evidence: [] })).toMatchObject({ shows, query });
  },
);

test("names from the network cannot inject PromQL into the query", () => {
  const hosts = ['a"} or vector(1)', "b.c|.*"];
  const labels = hosts.map((host) => ({ cluster: "khab", host }));
  const chart = buildConditionChart("cpu_temp > 80", { labels, evidence: [] });
  const aggregation = parseQuery(chart?.query ?? "");
  expect(aggregation).toMatchObject({ kind: "aggregation", operand: { kind: "selector" } });
  const [, , host] =
    aggregation.kind === "aggregation" && aggregation.operand.kind === "selector" ? aggregation.operand.matchers : [];
  expect([...hosts, "b", "bxc", "a"].filter((name) => host?.test?.(name))).toEqual(hosts);
});

test("charts the whole cluster instead of thousands of individual hosts", () => {
  const labels = Array.from({ length: 1_000 }, (_, i) => ({ cluster: "khab", host: `node${i}` }));
  expect(buildConditionChart("cpu_temp > 80", { labels, evidence: [] })?.query).toBe('max(cpu_temp{cluster="khab"})');
});

test("an invalid condition has no chart", () => {
  expect(buildConditionChart("cpu_temp >", { labels: [NODE1], evidence: [] })).toBeUndefined();
});
