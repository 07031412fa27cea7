import { beforeEach, describe, expect, it } from "vitest";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { DECIMALS_CLEARED } from "../../../core/model/hosts/columns.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { writeCluster } from "../../../core/wire/ganglia/xml-writer.js";
import { type Cell, makeFrame, meta } from "../support.js";

const T = 1_700_000_000_000;
const S = 1_000;

let index: ClusterIndex;
let table: ClusterTable;
let number: number;
beforeEach(() => {
  index = new ClusterIndex("c");
  table = new ClusterTable(index);
  number = 0;
});

function apply(timeMs: number, ...cells: Cell[]): number {
  return table.apply(makeFrame(index, { timeMs, cells }), ++number, timeMs);
}

function markSeen(timeMs: number, ...seen: [host: string, timeMs: number][]): number {
  return table.apply(makeFrame(index, { timeMs, seen }), ++number, timeMs);
}

/** Returns the value, time and frame of a cell. */
function readCell(host: string, metric: string, kind: "number" | "text" = "number") {
  const row = index.findRow(host);
  const column = table.column(index.findColumn(metric, kind));
  if (column === undefined) return undefined;
  const value = column.kind === "number" ? column.values[row] : column.texts[row];
  return [value, column.timesMs[row], column.changedFrames[row]];
}

const getReportedMs = (host: string) => table.reportedMs[index.findRow(host)];

describe("detecting new cells", () => {
  const CURRENT_AGE_S = 5;
  it.each<[name: string, currentValue: number | string, laterMs: number, value: number | string, isNew: boolean]>([
    ["the same sample again", 1.5, 0, 1.5, false],
    ["a different value at the same time", 1.5, 0, 2, false],
    ["an older sample", 1.5, -1, 2, false],
    ["the same value up to a second later", 1.5, 1_000, 1.5, false],
    ["the same value more than a second later", 1.5, 1_001, 1.5, true],
    ["a different value slightly later", 1.5, 1, 2, true],
    ["a missing value slightly later", 1.5, 1, Number.NaN, true],
    ["a value one second after a missing value", Number.NaN, 1_000, 2, false],
    ["a value more than one second after a missing value", Number.NaN, 1_001, 2, true],
    ["the same string up to a second later", "a", 1_000, "a", false],
    ["the same string more than a second later", "a", 1_001, "a", true],
    ["a different string slightly later", "a", 1, "b", true],
    ["a different string with an older timestamp", "a", -1, "b", false],
  ])("decides whether %s counts as a new sample", (_name, currentValue, laterMs, value, isNew) => {
    expect(apply(T, ["h", "m", currentValue, T - CURRENT_AGE_S * S])).toBe(1);
    expect(apply(T + S, ["h", "m", value, T - CURRENT_AGE_S * S + laterMs])).toBe(isNew ? 1 : 0);
    const kind = typeof currentValue === "string" ? "text" : "number";
    expect(readCell("h", "m", kind)).toEqual(
      isNew ? [value, T - CURRENT_AGE_S * S + laterMs, 2] : [currentValue, T - CURRENT_AGE_S * S, 1],
    );
  });

  it("new cells are listed by index", () => {
    apply(T, ["a", "m", 1, T], ["b", "m", 1, T]);
    apply(T + 10 * S, ["a", "m", 1, T], ["b", "m", 2, T + 10 * S], ["c", "m", 3, T + 10 * S]);
    expect([...table.newCells.subarray(0, table.newCount)]).toEqual([1, 2]);
  });

  it("accepts the same cell twice in one frame if the second has a later timestamp", () => {
    expect(apply(T, ["h", "m", 1, T - 5], ["h", "m", 2, T], ["h", "m", 3, T - 2])).toBe(2);
    expect(readCell("h", "m")).toEqual([2, T, 1]);
  });

  it("keeps the newest value when two sources feed one cluster", () => {
    apply(T, ["h", "m", 1, T]);
    apply(T - 30 * S, ["h", "m", 2, T - 31 * S]);
    expect(readCell("h", "m")?.[0]).toBe(1);
    expect(table.frameTimeMs).toBe(T);
  });

  it("keeps decimals as received", () => {
    apply(T, ["h", "m", 1, T]);
    const column = table.column(0);
    expect(column?.kind === "number" && column.decimals[0]).toBe(2);
  });

  it("accepts new samples after the clock was set back", () => {
    apply(T + 3_600 * S, ["h", "m", 1, T + 3_600 * S]);
    expect(apply(T, ["h", "m", 2, T])).toBe(1);
    expect(readCell("h", "m")).toEqual([2, T, 2]);
    expect([getReportedMs("h"), table.frameTimeMs]).toEqual([T, T]);
  });

  it("treats infinity as a missing value", () => {
    apply(T, ["h", "m", 1, T]);
    expect(apply(T + 5, ["h", "m", Number.POSITIVE_INFINITY, T + 5])).toBe(1);
    expect(readCell("h", "m")?.[0]).toBeNaN();
  });
});

describe("malformed cells are counted and skipped", () => {
  const withCell = (row: number, column: number, value: number, timeMs: number) => {
    const frame = new Frame(index, "bad");
    frame.timeMs = T;
    frame.pushNumber(row, column, value, timeMs, 0);
    return frame;
  };
  it.each<[name: string, row: number, column: number, timeMs: number]>([
    ["an unknown row", 7, 0, T],
    ["a rejected row", -1, 0, T],
    ["an unknown column", 0, 7, T],
    ["a rejected column", 0, -1, T],
    ["no time", 0, 0, Number.NaN],
    ["time 0", 0, 0, 0],
    ["a timestamp far in the future", 0, 0, T + 60_001],
    ["a missing string", 0, 1, T],
  ])("%s", (_name, row, column, timeMs) => {
    index.row("h");
    index.column("m", "number");
    index.column("t", "text");
    expect(table.apply(withCell(row, column, 5, timeMs), 1, T)).toBe(0);
    expect(table.malformed).toBe(1);
  });

  it("skips last-seen entries with an impossible time or row", () => {
    index.row("h");
    const frame = new Frame(index, "bad");
    frame.timeMs = T;
    frame.markSeen(-1, T);
    frame.markSeen(3, T);
    frame.markSeen(0, T + 60_001);
    frame.markSeen(0, Number.NaN);
    table.apply(frame, 1, T);
    expect([table.malformed, table.newSeenCount, getReportedMs("h")]).toEqual([4, 0, 0]);
  });
});

describe("a host's last-seen time", () => {
  it("is the latest reported time", () => {
    markSeen(T, ["h", T - 5]);
    markSeen(T, ["h", T - 9]);
    expect(getReportedMs("h")).toBe(T - 5);
    markSeen(T, ["h", T - 9], ["i", T - 1], ["h", T - 2]);
    expect([...table.newSeen.subarray(0, table.newSeenCount)]).toEqual([1, 2]);
    expect(getReportedMs("h")).toBe(T - 2);
  });

  it("is updated when the host sends a value", () => {
    apply(T, ["h", "m", 1, T - 3]);
    expect(getReportedMs("h")).toBe(T - 3);
  });
});

describe("the maximum host silence", () => {
  beforeEach(() => {
    table = new ClusterTable(index, 100 * S);
  });

  it.each<[string, seenMs: number, nowMs: number, expected: number]>([
    ["does not add a host that has been silent for too long", T - 101 * S, T, 0],
    ["adds a host whose silence is exactly at the limit", T - 100 * S, T, T - 100 * S],
    ["measures silence from the document's timestamp during replay", T - 100 * S, T + 1e9, T - 100 * S],
  ])("%s", (_what, seenMs, nowMs, expected) => {
    table.apply(makeFrame(index, { timeMs: T, seen: [["h", seenMs]] }), 1, nowMs);
    expect(getReportedMs("h")).toBe(expected);
  });
});

describe("a growing table", () => {
  it("keeps existing values when rows or columns are added", () => {
    for (let i = 0; i < 300; i++)
      apply(T + i * S, [`h${i}`, `m${i}`, i, T + i * S], [`h${i}`, "t", `t${i}`, T + i * S]);
    expect([table.rowCount, [...table.columns()].length]).toEqual([300, 301]);
    for (let i = 0; i < 300; i++) {
      expect(readCell(`h${i}`, `m${i}`)).toEqual([i, T + i * S, i + 1]);
      expect(readCell(`h${i}`, "t", "text")?.[0]).toBe(`t${i}`);
    }
    expect(readCell("h7", "m8")).toEqual([Number.NaN, 0, 0]);
  });

  it("does not reallocate its arrays in steady state", () => {
    apply(T, ["h", "m", 1, T]);
    const { newCells, reportedMs } = table;
    const values = getCells("m");
    for (let i = 1; i < 100; i++) apply(T + i * 15 * S, ["h", "m", i, T + i * 15 * S]);
    expect(table.newCells).toBe(newCells);
    expect(table.reportedMs).toBe(reportedMs);
    expect(getCells("m")).toBe(values);
  });

  const getCells = (metric: string) => {
    const column = table.column(index.findColumn(metric, "number"));
    return column?.kind === "number" ? column.values : undefined;
  };

  it("allows a metric to be a number on one host and a string on another", () => {
    apply(T, ["a", "m", 1, T], ["b", "m", "one", T]);
    expect([readCell("a", "m")?.[0], readCell("b", "m", "text")?.[0]]).toEqual([1, "one"]);
    expect([readCell("b", "m")?.[0], readCell("a", "m", "text")?.[0]]).toEqual([Number.NaN, undefined]);
  });
});

describe("expired and missing values", () => {
  const listServedMetrics = (nowMs: number) => {
    const metrics = [...writeCluster(table, nowMs)]
      .join("")
      .matchAll(/<(?:HOST|METRIC) NAME="([^"]+)"(?: VAL="([^"]*)")?/g);
    return Array.from(metrics, ([, name, value]) => (value === undefined ? name : `${name}=${value}`)).join(" ");
  };
  const describeMetric = (host: string, metric: string, dmaxS: number) =>
    index.setMetricMeta(index.row(host), index.column(metric, "number"), meta(metric, { dmaxS }));

  it("omits an expired value, even if its age in whole seconds is not past DMAX yet", () => {
    describeMetric("h", "m", 60);
    apply(T, ["h", "m", 1, T], ["h", "n", 2, T]);
    expect(listServedMetrics(T + 60_400)).toBe("h m=1.00 n=2.00");
    table.expire(T + 60_400, ++number);
    expect(listServedMetrics(T + 60_400)).toBe("h n=2.00");
  });

  it("does not revive an expired value when its source repeats it with a slightly newer timestamp", () => {
    describeMetric("h", "m", 60);
    apply(T, ["h", "m", 1, T], ["h", "n", 2, T]);
    table.expire(T + 61_000, ++number);
    expect(apply(T + 61_000, ["h", "m", 1, T + 900])).toBe(0);
    expect(listServedMetrics(T + 61_000)).toBe("h n=2.00");
    apply(T + 75_000, ["h", "m", 3, T + 75_000]);
    expect(listServedMetrics(T + 75_000)).toBe("h m=3.00 n=2.00");
  });

  it("does not revive an expired value when DMAX is raised or the local clock is set back", () => {
    describeMetric("h", "m", 60);
    apply(T, ["h", "m", 1, T], ["h", "n", 2, T]);
    table.expire(T + 61_000, ++number);
    expect(listServedMetrics(T + 30_000)).toBe("h n=2.00");
    describeMetric("h", "m", 0);
    expect(listServedMetrics(T + 61_000)).toBe("h n=2.00");
  });

  it("serves only the values that a host has sent since it came back", () => {
    index.setHostFacts(index.row("h"), { ...createHostFacts("h"), dmaxS: 100 });
    apply(T, ["h", "m", 1, T], ["h", "n", 2, T], ["h", "t", "x", T], ["h", "bad", Number.NaN, T]);
    expect(listServedMetrics(T)).toBe("h m=1.00 n=2.00 t=x bad=nan");
    expect(table.expire(T + 101 * S, ++number)).toEqual(["h"]);
    expect(listServedMetrics(T + 101 * S)).toBe("");
    apply(
      T + 200 * S,
      ["h", "m", 5, T + 200 * S],
      ["h", "n", 2, T + 500],
      ["h", "t", "x", T],
      ["h", "bad", Number.NaN, T],
    );
    expect(listServedMetrics(T + 200 * S)).toBe("h m=5.00");
  });

  it("serves a NaN that the sender actually sent", () => {
    apply(T, ["h", "m", 1, T]);
    apply(T + 5 * S, ["h", "m", Number.NaN, T + 5 * S]);
    expect(listServedMetrics(T + 5 * S)).toBe("h m=nan");
    apply(T + 10 * S, ["h", "m", 2, T + 10 * S]);
    expect(listServedMetrics(T + 10 * S)).toBe("h m=2.00");
    expect(table.notNumbers).toBe(1);
  });

  it("counts non-finite values once, even when they are read twice", () => {
    apply(T, ["h", "m", Number.NaN, T], ["h", "n", Number.POSITIVE_INFINITY, T], ["h", "o", 1, T]);
    apply(T, ["h", "m", Number.NaN, T], ["h", "n", Number.POSITIVE_INFINITY, T + 500]);
    expect(table.notNumbers).toBe(2);
  });

  it("omits a cleared cell that was restored from the log", () => {
    const frame = makeFrame(index, { timeMs: T, cells: [["h", "n", 2, T]], seen: [["h", T]] });
    const row = index.row("h");
    frame.pushNumber(row, index.column("m", "number"), Number.NaN, T, DECIMALS_CLEARED);
    frame.pushNumber(row, index.column("sent", "number"), Number.NaN, T, 2);
    table.restore(frame, 1);
    expect(listServedMetrics(T)).toBe("h n=2.00 sent=nan");
  });
});

describe("when the host limit is reached", () => {
  const MINUTE = 60 * S;

  beforeEach(() => {
    index = new ClusterIndex("c", { hostsMax: 3, columnsMax: 9 });
    table = new ClusterTable(index);
    markSeen(T, ["old", T]);
    markSeen(T + 60 * MINUTE, ["old", T + 60 * MINUTE], ["ghost", T + 60 * MINUTE], ["up", T + 60 * MINUTE]);
    markSeen(T + 75 * MINUTE, ["up", T + 75 * MINUTE]);
  });

  it("evicts a host that has been silent for longer than it was active, even if its source still lists it", () => {
    expect(index.row("new")).toBe(-1);
    expect(table.expire(T + 75 * MINUTE, ++number)).toEqual(["ghost"]);
    markSeen(T + 76 * MINUTE, ["ghost", T + 60 * MINUTE]);
    expect(getReportedMs("ghost")).toBe(0);
    table.freeDepartedRows(Number.POSITIVE_INFINITY);
    expect(index.row("new")).toBe(1);
  });

  it("evicts only when a new host needs a slot, and never evicts a host restored from the log", () => {
    expect(table.expire(T + 75 * MINUTE, ++number)).toEqual([]);
    const restored = new ClusterTable(index);
    restored.restore(makeFrame(index, { timeMs: T + 75 * MINUTE, seen: [["ghost", T + 60 * MINUTE]] }), 1);
    index.row("new");
    expect(restored.expire(T + 75 * MINUTE, 2)).toEqual([]);
  });
});

describe("hosts past their DMAX", () => {
  const describeHost = (host: string, dmaxS: number) =>
    index.setHostFacts(index.row(host), { ...createHostFacts(host), dmaxS });

  beforeEach(() => {
    describeHost("short", 100);
    describeHost("keeps", 0);
    apply(T, ["short", "m", 1, T], ["keeps", "m", 2, T], ["short", "t", "x", T]);
  });

  it("are removed only once DMAX is exceeded, and never when DMAX is 0", () => {
    expect(table.expire(T + 100 * S, 2)).toEqual([]);
    expect(table.expire(T + 100 * S + 1, 2)).toEqual(["short"]);
    expect(table.expire(T + 1e9 * S, 3)).toEqual([]);
    expect([getReportedMs("short"), getReportedMs("keeps")]).toEqual([0, T]);
  });

  it("are removed from the current state immediately, as a change in the next frame", () => {
    table.expire(T + 101 * S, 9);
    expect(readCell("short", "m")).toEqual([Number.NaN, T, 9]);
    expect(readCell("short", "t", "text")).toEqual([undefined, T, 9]);
    expect(readCell("keeps", "m")).toEqual([2, T, 1]);
    expect(table.frameNumber).toBe(9);
  });

  it("are not re-added when a source repeats old data", () => {
    table.expire(T + 101 * S, 2);
    markSeen(T + 102 * S, ["short", T]);
    expect(apply(T + 102 * S, ["short", "m", 1, T], ["short", "m", 1, T + S], ["short", "new", 1, T])).toBe(0);
    expect(getReportedMs("short")).toBe(0);
  });

  it("are re-added without their old values when they are seen again", () => {
    table.expire(T + 101 * S, 2);
    markSeen(T + 200 * S, ["short", T + 199 * S]);
    expect(apply(T + 200 * S, ["short", "t", "x", T], ["short", "m", 7, T + 199 * S])).toBe(1);
    expect(readCell("short", "m")?.[0]).toBe(7);
    expect(readCell("short", "t", "text")?.[0]).toBeUndefined();
    table.freeDepartedRows(Number.POSITIVE_INFINITY);
    expect(index.findRow("short")).toBe(0);
  });

  it("are re-added when they send a single value", () => {
    table.expire(T + 101 * S, 2);
    expect(apply(T + 200 * S, ["short", "m", 7, T + 199 * S])).toBe(1);
    expect(getReportedMs("short")).toBe(T + 199 * S);
  });

  it("free their row once all of their frames have been evicted", () => {
    apply(T + 10 * S, ["keeps", "m", 3, T + 10 * S]);
    table.expire(T + 101 * S, 3);
    table.freeDepartedRows(2);
    expect(index.host(0)?.name).toBe("short");
    table.freeDepartedRows(3);
    expect(index.host(0)).toBeUndefined();
    expect(index.row("another")).toBe(0);
    apply(T + 200 * S, ["another", "m", 5, T + 1]);
    expect(readCell("another", "m")).toEqual([5, T + 1, number]);
    // Readers that still have the previous host must see its removal as a change.
    expect(readCell("another", "t", "text")).toEqual([undefined, 0, 3]);
  });

  it("free their row silently if they were listed but never seen", () => {
    index.row("named");
    markSeen(T, ["keeps", T + 1]);
    expect(table.expire(T + 2, 5)).toEqual([]);
    table.freeDepartedRows(Number.POSITIVE_INFINITY);
    expect(index.findRow("named")).toBe(-1);
  });
});

describe("values past their metric's DMAX", () => {
  it("are cleared separately for each host", () => {
    const [a, b] = [index.row("a"), index.row("b")];
    const column = index.column("m", "number");
    index.setMetricMeta(a, column, meta("m", { dmaxS: 0 }));
    index.setMetricMeta(b, column, meta("m", { dmaxS: 60 }));
    apply(T, ["a", "m", 1, T], ["b", "m", 2, T]);
    table.expire(T + 60 * S, 2);
    expect(readCell("b", "m")?.[0]).toBe(2);
    table.expire(T + 60 * S + 1, 2);
    expect([readCell("a", "m"), readCell("b", "m")]).toEqual([
      [1, T, 1],
      [Number.NaN, T, 2],
    ]);
    expect(apply(T + 70 * S, ["b", "m", 2, T]), "read again").toBe(0);
    expect(apply(T + 70 * S, ["b", "m", 2, T + S]), "read again, rounded").toBe(0);
    expect(apply(T + 71 * S, ["b", "m", 2, T + 71 * S])).toBe(1);
  });

  it("are checked again when metadata changes", () => {
    const column = index.column("m", "number");
    apply(T, ["a", "m", 1, T]);
    table.expire(T + 100 * S, 2);
    index.setMetricMeta(0, column, meta("m", { dmaxS: 60 }));
    table.expire(T + 100 * S, 3);
    expect(readCell("a", "m")).toEqual([Number.NaN, T, 3]);
  });
});

it("treats an identical value one second later as a new sample if timestamps are exact", () => {
  const frame = makeFrame(index, { timeMs: T, cells: [["a", "m", 1, T]] });
  const later = makeFrame(index, { timeMs: T + S, cells: [["a", "m", 1, T + S]] });
  expect(table.apply(frame, 1)).toBe(1);
  expect(table.apply(later, 2)).toBe(0);
  later.hasExactTimes = true;
  expect(table.apply(later, 3)).toBe(1);
});
