/** Tests that one node cannot use up the room of the other nodes in its cluster, whichever way its values arrive. */
import { describe, expect, test } from "vitest";
import { TableCells } from "../../../collector/state/table-cells.js";
import { silentLogger } from "../../../core/base/log.js";
import { ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";

const SOURCE = "nodes";

function createIndex({ hosts = 65_536, metrics = 65_536, cells = 3_000_000 }) {
  const limits = { hostsMax: hosts, columnsMax: metrics, cells: new TableCells(cells, silentLogger) };
  return new ClusterIndex("lab", limits, SOURCE);
}

const countAccepted = (count: number, add: (i: number) => number) =>
  Array.from({ length: count }, (_, i) => add(i)).filter((entry) => entry !== NONE).length;

const addMetrics = (index: ClusterIndex, node: string, count: number, suffix = "") =>
  countAccepted(count, (i) => index.column(`${node}_${i}${suffix}`, "number", SOURCE, node));

describe.each([
  ["the limit on metrics", { metrics: 1_000 }, ""],
  ["the limit on cells", { cells: 100_000 }, ""],
  ["the limit on cells with labelled series", { cells: 100_000 }, '{a="b"}'],
  ["the default limits", {}, ""],
])("when a node runs into %s", (_, limits, suffix) => {
  test("a later node can add its own metrics", () => {
    const index = createIndex(limits);
    expect(addMetrics(index, "greedy", 5_000, suffix)).toBeLessThan(5_000);
    expect(addMetrics(index, "later", 20, suffix)).toBe(20);
  });

  test("a later node can add metrics after ten nodes have done the same", () => {
    const index = createIndex(limits);
    for (let i = 0; i < 10; i++) addMetrics(index, `greedy${i}`, 5_000, suffix);
    expect(addMetrics(index, "later", 5, suffix)).toBe(5);
  });

  test("200 later nodes still fit", () => {
    const index = createIndex(limits);
    addMetrics(index, "greedy", 5_000, suffix);
    expect(countAccepted(200, (i) => index.row(`n${i}`, SOURCE, `n${i}`))).toBe(200);
  });

  test("only its own metrics are given up to make room", () => {
    const index = createIndex(limits);
    const honest = index.column(`hourly${suffix}`, "number", SOURCE, "honest");
    addMetrics(index, "greedy", 5_000, suffix);
    expect([index.isSpaceNeeded(honest), index.isSpaceNeeded(honest + 1)]).toEqual([false, true]);
  });
});

test.each([
  ["hosts", { hosts: 1_000 }],
  ["cells", { cells: 100_000 }],
])("an address that invents hosts up to the limit on %s leaves room for real ones", (_, limits) => {
  const index = createIndex(limits);
  addMetrics(index, "first", 40);
  expect(countAccepted(5_000, (i) => index.row(`ghost${i}`, SOURCE, "10.0.0.8"))).toBeLessThan(5_000);
  expect(countAccepted(100, (i) => index.row(`n${i}`, SOURCE, `10.0.1.${i}`))).toBe(100);
});

test("a node gets its share back when its metrics are freed", () => {
  const index = createIndex({ metrics: 1_000 });
  const accepted = addMetrics(index, "greedy", 5_000);
  for (let column = 0; column < accepted; column++) index.freeColumn(column);
  expect(addMetrics(index, "greedy", 5_000, "b")).toBe(accepted);
});

test("a node's metrics count towards its share again after a restart", () => {
  const index = createIndex({ metrics: 1_000 });
  const accepted = addMetrics(createIndex({ metrics: 1_000 }), "greedy", 5_000);
  for (let i = 0; i < accepted; i++) index.column(`greedy_${i}`, "number", "");
  expect(addMetrics(index, "greedy", 5_000)).toBe(accepted);
});
