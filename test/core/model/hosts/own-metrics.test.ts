/**
 * Tests that third-party series cannot use the metric names that triggers rely on. All series enter through
 * ClusterIndex.column.
 */
import { describe, expect, it } from "vitest";
import { SELF_CLUSTER } from "../../../../core/model/alerts/alert.js";
import { ClusterIndex, NONE } from "../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../core/model/hosts/metric.js";

const isReservedForRule = (metric: string) => metric === "room:power:sum";
const limits = { hostsMax: 10, columnsMax: 10, isReservedForRule };

const createMeta = (name: string): MetricMeta => {
  return { name, type: "double", units: "", slope: "both", tmaxS: 15, dmaxS: 0, extra: [] };
};

const getColumnName = (index: ClusterIndex, metric: string) => index.columnFacts(index.column(metric, "number")).name;

describe("a third-party series", () => {
  it.each([
    ["up", "exported_up"],
    ['up{instance="n1",job="node"}', 'exported_up{instance="n1",job="node"}'],
    ['source_up{source="x"}', 'exported_source_up{source="x"}'],
    ['ALERTS{alertname="x"}', 'exported_ALERTS{alertname="x"}'],
    ["planned_absence", "exported_planned_absence"],
    ["silent_together", "exported_silent_together"],
    ["disk_full_seconds", "exported_disk_full_seconds"],
    ["gmetad_silent", "exported_gmetad_silent"],
    ["node_allocated", "exported_node_allocated"],
    ["cluster:load_one:sum", "exported_cluster:load_one:sum"],
    ["room:power:sum", "exported_room:power:sum"],
  ])("%s is renamed to %s", (metricName, name) => {
    expect(getColumnName(new ClusterIndex("c", limits), metricName)).toBe(name);
  });

  it.each(["uptime", "load_one", 'temperature{name="up"}', "other:power:sum"])("%s is unchanged", (metricName) => {
    expect(getColumnName(new ClusterIndex("c", limits), metricName)).toBe(metricName);
  });

  it("can be looked up and described under its new name", () => {
    const index = new ClusterIndex("c", limits);
    const [row, column] = [index.row("n1"), index.column("up", "number")];
    index.setDefaultMeta(column, createMeta("up"));
    index.setMetricMeta(row, column, { ...createMeta("up"), units: "hosts" });
    expect(index.findColumn("up", "number")).toBe(NONE);
    expect(index.column("up", "number")).toBe(column);
    expect(index.meta(row, column)).toMatchObject({ name: "exported_up", units: "hosts" });
    expect([...index.metrics()]).toEqual(["exported_up"]);
  });
});

it("does not affect the names of Grate's own series", () => {
  const index = new ClusterIndex(SELF_CLUSTER, limits);
  expect(["up", "room:power:sum"].map((name) => getColumnName(index, name))).toEqual(["up", "room:power:sum"]);
});
