import { describe, expect, test } from "vitest";
import { ClusterIndex, NARROW_COLUMN_ROWS, NONE } from "../../../../core/model/hosts/cluster-index.js";
import type { MetricMeta } from "../../../../core/model/hosts/metric.js";

const load: MetricMeta = { name: "load_one", type: "float", units: " ", slope: "both", tmaxS: 70, dmaxS: 0, extra: [] };

describe("ClusterIndex", () => {
  test("assigns a stable index to each name", () => {
    const index = new ClusterIndex("c");
    expect([index.row("a"), index.row("b"), index.row("a")]).toEqual([0, 1, 0]);
    expect(index.findRow("b")).toBe(1);
    expect(index.findRow("nobody")).toBe(NONE);
    expect(index.rowCount).toBe(2);
  });

  test("a metric that is numeric on one host and text on another has two columns", () => {
    const index = new ClusterIndex("c");
    expect(index.column("x", "number")).not.toBe(index.column("x", "text"));
    expect(index.columnFacts(1)).toEqual({ name: "x", kind: "text" });
  });

  test.each([
    ["an invalid name", "a\nb"],
    ["a very long name", "x".repeat(5_000)],
  ])("%s is rejected and counted", (_name, name) => {
    const index = new ClusterIndex("c");
    expect(index.row(name)).toBe(NONE);
    expect(index.column(name, "number")).toBe(NONE);
    expect(index.discarded).toBe(2);
    expect(index.rowCount + index.columnCount).toBe(0);
  });

  test("rejects new names at the limit but keeps known names valid", () => {
    const index = new ClusterIndex("c", { hostsMax: 2, columnsMax: 1 });
    expect(["a", "b", "c", "a"].map((name) => index.row(name))).toEqual([0, 1, NONE, 0]);
    expect(["x", "y", "x"].map((name) => index.column(name, "number"))).toEqual([0, NONE, 0]);
    expect(index.discarded).toBe(2);
  });

  test("credits released cells to the sender that reserved them", () => {
    const reserved = new Map<string, number>();
    const reserve = (_cluster: string, cells: number, sender: string) => {
      reserved.set(sender, (reserved.get(sender) ?? 0) + cells);
      return true;
    };
    const cells = { take: reserve, move: () => {} };
    const index = new ClusterIndex("c", { hostsMax: 1_000, columnsMax: 9, cells }, "a");
    const columns = [index.column("x", "number", "a")];
    for (let host = 0; host < 100; host++) index.row(`a${host}`, "a");
    columns.push(index.column("y", "number", "b"));
    for (let host = 0; host < 400; host++) index.row(`b${host}`, "b");
    expect([...reserved.values()].reduce((sum, count) => sum + count, 0)).toBe(2 * index.rowCapacity);
    expect(reserved.get("b")).toBeGreaterThan(700);
    for (const column of columns) index.freeColumn(column);
    expect([...reserved]).toEqual([
      ["a", 0],
      ["b", 0],
    ]);
  });

  test("reserves cells for all hosts only when a labelled column is widened, charging the sender that widened it", () => {
    const reserved = new Map<string, number>();
    let isFull = false;
    const reserve = (_cluster: string, cells: number, sender: string) => {
      if (isFull && cells > 0) return false;
      reserved.set(sender, (reserved.get(sender) ?? 0) + cells);
      return true;
    };
    const index = new ClusterIndex(
      "c",
      { hostsMax: 1_000, columnsMax: 9, cells: { take: reserve, move: () => {} } },
      "a",
    );
    const column = index.column('bytes{device="veth1"}', "number", "a");
    for (let host = 0; host < 500; host++) index.row(`h${host}`, "a");
    expect([...reserved]).toEqual([["a", NARROW_COLUMN_ROWS]]);
    isFull = true;
    expect(index.widen(column, "b")).toBe(false);
    expect(index.discarded).toBe(1);
    isFull = false;
    expect(index.widen(column, "b")).toBe(true);
    expect([...reserved]).toEqual([
      ["a", 0],
      ["b", index.rowCapacity],
    ]);
    index.freeColumn(column);
    expect([...reserved.values()]).toEqual([0, 0]);
  });

  test("a freed row is reused without its old data", () => {
    const index = new ClusterIndex("c", { hostsMax: 2, columnsMax: 1 });
    const row = index.row("a");
    const column = index.column("load_one", "number");
    index.setHostFacts(row, {
      ...(index.host(row) as NonNullable<ReturnType<typeof index.host>>),
      ip: "10.0.0.1",
    });
    index.setMetricMeta(row, column, { ...load, units: "odd" });
    index.freeRow(row);
    expect(index.host(row)).toBeUndefined();
    expect(index.findRow("a")).toBe(NONE);
    expect(index.row("z")).toBe(row);
    expect(index.host(row)?.ip).toBe("");
  });

  test("a host without its own metadata falls back to another host's metadata", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    expect(index.meta(a, column)).toBeUndefined();
    index.setMetricMeta(a, column, load);
    expect(index.meta(b, column)).toBe(load);
    index.setMetricMeta(b, column, { ...load, tmaxS: 10 });
    expect(index.meta(a, column)?.tmaxS).toBe(70);
    expect(index.meta(b, column)?.tmaxS).toBe(10);
  });

  test("identical metadata is stored once and does not change the version", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    index.setMetricMeta(a, column, load);
    index.setMetricMeta(b, column, { ...load });
    expect(index.meta(b, column)).toBe(load);
    const { version } = index;
    index.setMetricMeta(b, column, { ...load });
    expect(index.version).toBe(version);
  });

  test("hosts without metadata fall back to the column's metadata, which is set only once", () => {
    const index = new ClusterIndex("c");
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("load_one", "number");
    index.setDefaultMeta(column, load);
    index.setDefaultMeta(column, { ...load, tmaxS: 10 });
    index.setMetricMeta(b, column, { ...load, tmaxS: 20 });
    expect([index.meta(a, column)?.tmaxS, index.meta(b, column)?.tmaxS]).toEqual([70, 20]);
    expect(() => index.setDefaultMeta(column, { ...load, name: "other" })).toThrow("BUG");
  });

  test("treats metadata with a mismatched name as a programming error", () => {
    const index = new ClusterIndex("c");
    const column = index.column("load_one", "text");
    expect(() => index.setMetricMeta(0, column, load)).toThrow("BUG");
    expect(() => index.columnFacts(7)).toThrow("BUG: requested column 7");
  });
});
