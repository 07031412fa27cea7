import { describe, expect, test } from "vitest";
import { ClusterIndex, FEW_ROWS, NONE } from "../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../core/model/hosts/metric.js";

const load: MetricMeta = { name: "load_one", type: "float", units: " ", slope: "both", tmaxS: 70, dmaxS: 0, extra: [] };

describe("ClusterIndex", () => {
  test("a name keeps its number", () => {
    const index = new ClusterIndex("c");
    expect([index.row("a"), index.row("b"), index.row("a")]).toEqual([0, 1, 0]);
    expect(index.findRow("b")).toBe(1);
    expect(index.findRow("nobody")).toBe(NONE);
    expect(index.rowCount).toBe(2);
  });

  test("a metric that is a number on one host and a text on another has two columns", () => {
    const index = new ClusterIndex("c");
    expect(index.column("x", "number")).not.toBe(index.column("x", "text"));
    expect(index.columnFacts(1)).toEqual({ name: "x", kind: "text" });
  });

  test.each([
    ["an invalid name", "a\nb"],
    ["a very long name", "x".repeat(5_000)],
  ])("%s is rejected and counted", (_what, name) => {
    const index = new ClusterIndex("c");
    expect(index.row(name)).toBe(NONE);
    expect(index.column(name, "number")).toBe(NONE);
    expect(index.discarded).toBe(2);
    expect(index.rowCount + index.columnCount).toBe(0);
  });

  test("at the limit, new names are rejected and known ones remain valid", () => {
    const index = new ClusterIndex("c", { hostsMax: 2, columnsMax: 1 });
    expect(["a", "b", "c", "a"].map((name) => index.row(name))).toEqual([0, 1, NONE, 0]);
    expect(["x", "y", "x"].map((name) => index.column(name, "number"))).toEqual([0, NONE, 0]);
    expect(index.discarded).toBe(2);
  });

  test("cells are released for the sender that took them", () => {
    const taken = new Map<string, number>();
    const take = (_cluster: string, cells: number, sender: string) => {
      taken.set(sender, (taken.get(sender) ?? 0) + cells);
      return true;
    };
    const cells = { take, move: () => {} };
    const index = new ClusterIndex("c", { hostsMax: 1_000, columnsMax: 9, cells }, "a");
    const columns = [index.column("x", "number", "a")];
    for (let host = 0; host < 100; host++) index.row(`a${host}`, "a");
    columns.push(index.column("y", "number", "b"));
    for (let host = 0; host < 400; host++) index.row(`b${host}`, "b");
    expect([...taken.values()].reduce((sum, one) => sum + one, 0)).toBe(2 * index.rowCapacity);
    expect(taken.get("b")).toBeGreaterThan(700);
    for (const column of columns) index.freeColumn(column);
    expect([...taken]).toEqual([
      ["a", 0],
      ["b", 0],
    ]);
  });

  test("a metric with labels needs cells for all hosts only once many have it, charged to the last sender", () => {
    const taken = new Map<string, number>();
    let isFull = false;
    const take = (_cluster: string, cells: number, sender: string) => {
      if (isFull && cells > 0) return false;
      taken.set(sender, (taken.get(sender) ?? 0) + cells);
      return true;
    };
    const index = new ClusterIndex("c", { hostsMax: 1_000, columnsMax: 9, cells: { take, move: () => {} } }, "a");
    const column = index.column('bytes{device="veth1"}', "number", "a");
    for (let host = 0; host < 500; host++) index.row(`h${host}`, "a");
    expect([...taken]).toEqual([["a", FEW_ROWS]]);
    isFull = true;
    expect(index.widen(column, "b")).toBe(false);
    expect(index.discarded).toBe(1);
    isFull = false;
    expect(index.widen(column, "b")).toBe(true);
    expect([...taken]).toEqual([
      ["a", 0],
      ["b", index.rowCapacity],
    ]);
    index.freeColumn(column);
    expect([...taken.values()]).toEqual([0, 0]);
  });

  test("a freed row is reused without its old data", () => {
    const index = new ClusterIndex("c", { hostsMax: 2, columnsMax: 1 });
    const row = index.row("a");
    const column = index.column("load_one", "number");
    index.describeHost(row, {
      ...(index.host(row) as NonNullable<ReturnType<typeof index.host>>),
      ip: "10.0.0.1",
    });
    index.describeMetric(row, column, { ...load, units: "odd" });
    index.freeRow(row);
    expect(index.host(row)).toBeUndefined();
    expect(index.findRow("a")).toBe(NONE);
    expect(index.row("z")).toBe(row);
    expect(index.host(row)?.ip).toBe("");
  });

  test("a host without its own metadata gets another host's", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    expect(index.meta(a, column)).toBeUndefined();
    index.describeMetric(a, column, load);
    expect(index.meta(b, column)).toBe(load);
    index.describeMetric(b, column, { ...load, tmaxS: 10 });
    expect(index.meta(a, column)?.tmaxS).toBe(70);
    expect(index.meta(b, column)?.tmaxS).toBe(10);
  });

  test("equal metadata is stored once and does not change the version", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    index.describeMetric(a, column, load);
    index.describeMetric(b, column, { ...load });
    expect(index.meta(b, column)).toBe(load);
    const { version } = index;
    index.describeMetric(b, column, { ...load });
    expect(index.version).toBe(version);
  });

  test("hosts without metadata get the column's, which is only set once", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    index.describeColumn(column, load);
    index.describeColumn(column, { ...load, tmaxS: 10 });
    index.describeMetric(b, column, { ...load, tmaxS: 20 });
    expect([index.meta(a, column)?.tmaxS, index.meta(b, column)?.tmaxS]).toEqual([70, 20]);
    expect(() => index.describeColumn(column, { ...load, name: "other" })).toThrow("BUG");
  });

  test("metadata with the wrong name is reported as a bug", () => {
    const index = new ClusterIndex("c");
    const column = index.column("load_one", "text");
    expect(() => index.describeMetric(0, column, load)).toThrow("BUG");
    expect(() => index.columnFacts(7)).toThrow("BUG: column 7");
  });
});
