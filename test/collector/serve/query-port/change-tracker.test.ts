import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ChangeTracker } from "../../../../collector/serve/query-port/change-tracker.js";
import { ClusterTable } from "../../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../../core/model/hosts/frame.js";
import { createHostFacts } from "../../../../core/model/hosts/host.js";
import type { ReportedSummary } from "../../../../core/model/hosts/summary.js";
import { readChanges, writeChanges } from "../../../../core/wire/query-port/index.js";
import { ChangesMirror, snapshotCluster } from "../../../support/changes-mirror.js";
import { collectGarbage } from "../../../support/collect-garbage.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { FakeCurrentState } from "../../../support/fake-current-state.js";
import { createFakeSummaries } from "../../../support/fake-summaries.js";
import { makeFrame } from "../../support.js";

function requestChanges(current: FakeCurrentState, tracker: ChangeTracker, mirror: ChangesMirror): string {
  const changes = tracker.collectChanges(mirror.frame, undefined, () => 0);
  const text = [...writeChanges({ instance: current.instance, nowMs: 0 }, changes)].join("");
  mirror.apply(readChanges(text));
  return text;
}

function getExpectedState(current: FakeCurrentState): unknown {
  return new Map(current.clusters.map((view) => [view.index.name, snapshotCluster(view)]));
}

/** Creates a three-host cluster and a reader that is already in sync with it. */
function setUp() {
  const current = new FakeCurrentState();
  const view = new FakeCluster("khab").frame(1, 1_000_000);
  current.clusters.push(view);
  const tracker = new ChangeTracker(current);
  const temp = createMeta("temp", { units: "C" });
  for (const name of ["a", "b", "c"]) view.host(name);
  for (const name of ["a", "b", "c"]) view.set(name, temp, 20);
  current.emitFrame(view);
  const mirror = new ChangesMirror();
  requestChanges(current, tracker, mirror);
  const next = (atMs: number, change: () => void) => {
    view.frame(current.frameNumber + 1, atMs);
    change();
    current.emitFrame(view);
  };
  return { current, view, tracker, mirror, temp, next, ask: () => requestChanges(current, tracker, mirror) };
}

describe("a reader that is in sync with an earlier frame receives", () => {
  test("only the cluster's frame number when nothing has changed", () => {
    const { ask: requestChanges } = setUp();
    expect(requestChanges()).not.toMatch(/<(HOST|SEEN|METRIC|NUMBERS|TEXTS)/);
  });

  test("only the changed value and the hosts that were seen", () => {
    const { view, temp, next, ask: requestChanges, current, mirror } = setUp();
    next(1_015_000, () => {
      view.host("b");
      view.set("b", temp, 21);
    });
    const text = requestChanges();
    expect(text).toContain('<NUMBERS COL="0" ROWS="1"><V>21</V><AGE>0</AGE></NUMBERS>');
    expect(text).toContain('<SEEN ROWS="1">0</SEEN>');
    expect(text).not.toMatch(/<(HOST|METRIC)/);
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });

  test("all changes that it missed", () => {
    const { view, temp, next, ask: requestChanges, current, mirror } = setUp();
    next(1_015_000, () => view.set("a", temp, 30));
    next(1_030_000, () => view.host("d"));
    next(1_045_000, () => view.set("d", createMeta("os", { type: "string" }), "Linux"));
    requestChanges();
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });

  test("the removal of a host between two frames, and its metadata when it returns", () => {
    const { view, next, ask: requestChanges, current, mirror } = setUp();
    next(1_015_000, () => view.set("b", createMeta("temp", { units: "F" }), 70));
    requestChanges();
    view.leave("b");
    expect(requestChanges()).not.toContain('NAME="b"');
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
    next(1_030_000, () => {
      view.host("b");
      view.set("b", createMeta("temp", { units: "F" }), 71);
    });
    requestChanges();
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
    expect(mirror.getSnapshot().get("khab")?.get("b")?.cells.get("number temp")?.meta?.units).toBe("F");
  });

  test("a new host that reuses the row of a removed host", () => {
    const { view, temp, next, ask: requestChanges, current, mirror } = setUp();
    view.leave("b");
    view.index.freeRow(1);
    next(1_015_000, () => {
      expect(view.host("e")).toBe(1);
      view.set("e", createMeta("fan"), 900);
    });
    requestChanges();
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
    expect([...(mirror.getSnapshot().get("khab")?.get("e")?.cells.keys() ?? [])]).toEqual(["number fan"]);
    next(1_030_000, () => view.set("e", temp, 5));
    requestChanges();
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });

  test("the full state of a cluster whose metadata changed", () => {
    const { view, ask: requestChanges, current, mirror, next } = setUp();
    next(1_015_000, () => view.index.setMetricMeta(0, 0, createMeta("temp", { units: "K" })));
    const text = requestChanges();
    expect(text).toContain('<OWN ROWS="0" TYPE="float" UNITS="K"');
    expect(text).toContain('<CLUSTER NAME="khab" FULL="yes"');
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });

  test("only the new metric when a host adds a labelled series, even if it reuses a freed column", () => {
    const current = new FakeCurrentState();
    const table = new ClusterTable(new ClusterIndex("khab"));
    current.clusters.push(table);
    const tracker = new ChangeTracker(current);
    const mirror = new ChangesMirror();
    const applyFrame = (second: number, ...metrics: string[]) => {
      const cells = metrics.map((metric, i) => [`h${i}`, metric, second, second * 1_000] as const);
      const seen = [["h0", second * 1_000] as const, ["h1", second * 1_000] as const];
      table.apply(makeFrame(table.index, { timeMs: second * 1_000, cells, seen }), second, second * 1_000);
      current.emitFrame(table);
      const text = requestChanges(current, tracker, mirror);
      expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
      return text;
    };
    expect(applyFrame(1, "load", 'bytes{device="veth1"}')).toContain('FULL="yes"');
    const text = applyFrame(2, "load", 'bytes{device="veth2"}');
    expect(text).toContain('<METRIC COL="2" NAME="bytes{device=&quot;veth2&quot;}" KIND="number">');
    expect(text).not.toMatch(/<HOST|COL="1"|<CLUSTER [^>]*FULL="yes"/);
    table.expire(3_000, 3, 3_000);
    table.freeColumns(Number.POSITIVE_INFINITY, 4);
    expect(applyFrame(5, "load", 'bytes{device="veth3"}')).toContain("veth3");
    expect(applyFrame(6, "load", 'bytes{device="veth4"}')).not.toMatch(/<HOST/);
  });

  test("the full state of a cluster that it has not seen before", () => {
    const { ask: requestChanges, current, mirror } = setUp();
    const late = new FakeCluster("late").frame(2, 1_015_000);
    late.host("x");
    late.set("x", createMeta("temp"), 1);
    current.clusters.push(late);
    current.emitFrame(late);
    expect(requestChanges()).toContain('<CLUSTER NAME="late" FULL="yes"');
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });
});

test("sends the state restored at startup only once", () => {
  const current = new FakeCurrentState();
  const tracker = new ChangeTracker(current);
  const view = new FakeCluster("khab").frame(90, 1_000_000);
  view.host("a");
  view.set("a", createMeta("temp"), 20);
  current.clusters.push(view);
  current.frameNumber = 100;
  const mirror = new ChangesMirror();
  expect(requestChanges(current, tracker, mirror)).toContain('<HOST ROW="0"');
  expect(requestChanges(current, tracker, mirror)).not.toMatch(/FULL="yes"|<HOST|<METRIC|<NUMBERS/);
  expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
});

describe("summary metrics are sent", () => {
  const far = createFakeSummaries("grid", "far");
  const near = createFakeSummaries("grid", "near");

  /** Creates a function that requests changes and returns, for each grid, whether its metrics are sent. */
  function createRequester() {
    const current = new FakeCurrentState();
    const tracker = new ChangeTracker(current);
    return (frame: number, since: number | undefined, ...all: ReportedSummary[]) => {
      current.frameNumber = frame;
      const { summaries } = tracker.collectChanges(since, undefined, () => 0, all);
      return summaries.map(({ summaries: { kind, name }, full }) => [`${kind} ${name}`, full]);
    };
  }

  test("to a new reader, and resent until the reader has caught up with their frame", () => {
    const requestChanges = createRequester();
    expect(requestChanges(4, undefined, far)).toEqual([["grid far", true]]);
    expect(requestChanges(4, 4, far)).toEqual([["grid far", true]]);
    expect(requestChanges(5, 4, far)).toEqual([["grid far", true]]);
    expect(requestChanges(5, 5, far)).toEqual([["grid far", false]]);
    expect(requestChanges(9, undefined, far)).toEqual([["grid far", true]]);
  });

  test("again when the source reports them again", () => {
    const requestChanges = createRequester();
    requestChanges(4, undefined, far, near);
    expect(requestChanges(8, 7, { ...far }, near)).toEqual([
      ["grid far", true],
      ["grid near", false],
    ]);
  });

  test("again after they were temporarily missing", () => {
    const requestChanges = createRequester();
    requestChanges(4, undefined, far, near);
    expect(requestChanges(8, 7, far)).toEqual([["grid far", false]]);
    expect(requestChanges(9, 8, far, near)).toEqual([
      ["grid far", false],
      ["grid near", true],
    ]);
  });

  test("separately for a grid and a cluster with the same name", () => {
    expect(createRequester()(4, undefined, far, createFakeSummaries("cluster", "far"))).toEqual([
      ["grid far", true],
      ["cluster far", true],
    ]);
  });
});

test("a single cluster can be requested", () => {
  const { current, tracker } = setUp();
  current.clusters.push(new FakeCluster("other"));
  const names = (cluster?: string) =>
    tracker.collectChanges(undefined, cluster, () => 0).clusters.map(({ view }) => view.index.name);
  expect(names()).toEqual(["khab", "other"]);
  expect(names("other")).toEqual(["other"]);
  expect(names("nosuch")).toEqual([]);
});

describe("a removed cluster", () => {
  /** Returns only a weak reference, so that the test itself does not keep the cluster in memory. */
  function addCluster(current: FakeCurrentState, name: string): WeakRef<FakeCluster> {
    const view = new FakeCluster(name).frame(current.frameNumber + 1, 1_015_000);
    view.host("x");
    current.clusters.push(view);
    current.emitFrame(view);
    return new WeakRef(view);
  }

  test.each([
    ["all clusters", undefined],
    ["another cluster", "khab"],
  ])("is freed by the next request for %s", async (_what, requested) => {
    const { current, tracker } = setUp();
    const removed = [addCluster(current, "old1"), addCluster(current, "old2")];
    current.clusters.splice(1);
    tracker.collectChanges(undefined, requested, () => 0);
    // A weak reference keeps its target alive until the current task finishes.
    await setImmediate();
    collectGarbage();
    expect(removed.map((view) => view.deref()?.index.name)).toEqual([undefined, undefined]);
    // The tracker is used again here, because otherwise it could be collected together with the clusters.
    expect(tracker.collectChanges(undefined, undefined, () => 0).clusters).toHaveLength(1);
  });

  test("is sent in full when it returns", () => {
    const { current, view, next, ask: requestChanges, mirror } = setUp();
    current.clusters.pop();
    requestChanges();
    expect(mirror.getSnapshot().size).toBe(0);
    current.clusters.push(view);
    next(1_015_000, () => view.host("a"));
    expect(requestChanges()).toContain('<CLUSTER NAME="khab" FULL="yes"');
    expect(mirror.getSnapshot()).toEqual(getExpectedState(current));
  });

  test("does not cause the remaining clusters to be sent again", () => {
    const { current, view, tracker, next, ask: requestChanges } = setUp();
    addCluster(current, "old");
    requestChanges();
    current.clusters.pop();
    next(1_030_000, () => view.host("a"));
    tracker.collectChanges(undefined, "old", () => 0);
    expect(requestChanges()).not.toContain('FULL="yes"');
  });

  test("is not mistaken for a new cluster with the same name", () => {
    const { current, ask: requestChanges, mirror } = setUp();
    current.clusters.pop();
    addCluster(current, "khab");
    requestChanges();
    expect([...(mirror.getSnapshot().get("khab")?.keys() ?? [])]).toEqual(["x"]);
  });
});

type Step =
  | { do: "frame"; cluster: number; cells: [host: number, metric: number, value: number, own: boolean][] }
  | { do: "pass"; seconds: number }
  | { do: "free" }
  | { do: "read"; reader: number };

const HOST = fc.integer({ min: 0, max: 5 });
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({
    do: fc.constant("frame" as const),
    cluster: fc.integer({ min: 0, max: 1 }),
    cells: fc.array(fc.tuple(HOST, fc.integer({ min: 0, max: 3 }), fc.integer({ min: 0, max: 9 }), fc.boolean())),
  }),
  fc.record({ do: fc.constant("pass" as const), seconds: fc.integer({ min: 1, max: 90 }) }),
  fc.constant({ do: "free" as const }),
  fc.record({ do: fc.constant("read" as const), reader: fc.integer({ min: 0, max: 1 }) }),
);

test("every reader ends up with the current state after each request, for any sequence of table changes", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const current = new FakeCurrentState();
      const tables = ["one", "two"].map((name) => new ClusterTable(new ClusterIndex(name)));
      current.clusters.push(...tables);
      const tracker = new ChangeTracker(current);
      const readers = [new ChangesMirror(), new ChangesMirror()];
      let nowMs = 1_700_000_000_000;
      for (const entry of steps) {
        if (entry.do === "pass") {
          nowMs += entry.seconds * 1_000;
          for (const table of tables) table.expire(nowMs, current.frameNumber + 1);
        } else if (entry.do === "free") {
          for (const table of tables) table.freeDepartedRows(Number.POSITIVE_INFINITY);
        } else if (entry.do === "frame") {
          const table = tables[entry.cluster] as ClusterTable;
          table.apply(createFrame(table, nowMs, entry.cells), current.frameNumber + 1, nowMs);
          current.emitFrame(table);
        } else {
          const reader = readers[entry.reader] as ChangesMirror;
          requestChanges(current, tracker, reader);
          expect(reader.getSnapshot()).toEqual(getExpectedState(current));
        }
      }
    }),
    {
      numRuns: 400,
      verbose: true,
      // A host is removed, its row is freed, and it returns to the same row before any reader sends a request.
      examples: [
        [
          [
            { do: "frame", cluster: 1, cells: [[0, 0, 0, false]] },
            { do: "read", reader: 0 },
            { do: "pass", seconds: 61 },
            { do: "free" },
            { do: "frame", cluster: 1, cells: [[0, 1, 0, false]] },
            { do: "read", reader: 0 },
          ],
        ],
      ],
    },
  );
});

/**
 * Creates a frame for the property test. Hosts expire after a minute of silence, the last metric's values expire after
 * 20 seconds, and one metric is a string.
 */
function createFrame(table: ClusterTable, timeMs: number, cells: [number, number, number, boolean][]): Frame {
  const { index } = table;
  const frame = new Frame(index, "test");
  frame.timeMs = timeMs;
  for (const [host, metric, value, own] of cells) {
    const name = `h${host}`;
    const row = index.row(name);
    index.setHostFacts(row, { ...createHostFacts(name), dmaxS: 60, tags: own ? "x" : "" });
    const meta = createMeta(`m${metric}`, {
      type: metric === 1 ? "string" : "float",
      units: own ? "own" : "",
      dmaxS: metric === 3 ? 20 : 0,
    });
    const column = index.column(meta.name, metric === 1 ? "text" : "number");
    index.setMetricMeta(row, column, meta);
    frame.markSeen(row, timeMs);
    if (metric === 1) frame.pushText(row, column, `t${value}`, timeMs);
    else frame.pushNumber(row, column, value === 9 ? Number.NaN : value, timeMs, 0);
  }
  return frame;
}
