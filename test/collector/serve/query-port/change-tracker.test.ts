import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ChangeTracker } from "../../../../collector/serve/query-port/change-tracker.js";
import { ClusterTable } from "../../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../../core/model/hosts/frame.js";
import { newHostFacts } from "../../../../core/model/hosts/host.js";
import type { ReportedSummary } from "../../../../core/model/hosts/summary.js";
import { readChanges, writeChanges } from "../../../../core/wire/query-port/index.js";
import { ChangesMirror, knownOf } from "../../../support/changes-mirror.js";
import { collectGarbage } from "../../../support/collect-garbage.js";
import { MadeCluster, metaOf } from "../../../support/fake-cluster.js";
import { MadeCurrentState } from "../../../support/fake-current-state.js";
import { madeSummaries } from "../../../support/fake-summaries.js";
import { makeFrame } from "../../support.js";

function ask(current: MadeCurrentState, tracker: ChangeTracker, mirror: ChangesMirror): string {
  const changes = tracker.changes(mirror.frame, undefined, () => 0);
  const text = [...writeChanges({ instance: current.instance, nowMs: 0 }, changes)].join("");
  mirror.apply(readChanges(text));
  return text;
}

function known(current: MadeCurrentState): unknown {
  return new Map(current.clusters.map((view) => [view.index.name, knownOf(view)]));
}

/** One cluster of three hosts, and a reader that has it. */
function started() {
  const current = new MadeCurrentState();
  const view = new MadeCluster("khab").frame(1, 1_000_000);
  current.clusters.push(view);
  const tracker = new ChangeTracker(current);
  const temp = metaOf("temp", { units: "C" });
  for (const name of ["a", "b", "c"]) view.host(name);
  for (const name of ["a", "b", "c"]) view.set(name, temp, 20);
  current.taken(view);
  const mirror = new ChangesMirror();
  ask(current, tracker, mirror);
  const next = (atMs: number, change: () => void) => {
    view.frame(current.frameNumber + 1, atMs);
    change();
    current.taken(view);
  };
  return { current, view, tracker, mirror, temp, next, ask: () => ask(current, tracker, mirror) };
}

describe("a reader that has a frame gets", () => {
  test("nothing but the cluster's frame if nothing happened", () => {
    const { ask } = started();
    expect(ask()).not.toMatch(/<(HOST|SEEN|METRIC|NUMBERS|TEXTS)/);
  });

  test("the value that changed and who was seen, not who was not", () => {
    const { view, temp, next, ask, current, mirror } = started();
    next(1_015_000, () => {
      view.host("b");
      view.set("b", temp, 21);
    });
    const text = ask();
    expect(text).toContain('<NUMBERS COL="0" ROWS="1"><V>21</V><AGE>0</AGE></NUMBERS>');
    expect(text).toContain('<SEEN ROWS="1">0</SEEN>');
    expect(text).not.toMatch(/<(HOST|METRIC)/);
    expect(mirror.known()).toEqual(known(current));
  });

  test("everything that it missed", () => {
    const { view, temp, next, ask, current, mirror } = started();
    next(1_015_000, () => view.set("a", temp, 30));
    next(1_030_000, () => view.host("d"));
    next(1_045_000, () => view.set("d", metaOf("os", { type: "string" }), "Linux"));
    ask();
    expect(mirror.known()).toEqual(known(current));
  });

  test("a host that left between two frames, and its metadata when it returns", () => {
    const { view, next, ask, current, mirror } = started();
    next(1_015_000, () => view.set("b", metaOf("temp", { units: "F" }), 70));
    ask();
    view.leave("b");
    expect(ask()).not.toContain('NAME="b"');
    expect(mirror.known()).toEqual(known(current));
    next(1_030_000, () => {
      view.host("b");
      view.set("b", metaOf("temp", { units: "F" }), 71);
    });
    ask();
    expect(mirror.known()).toEqual(known(current));
    expect(mirror.known().get("khab")?.get("b")?.cells.get("number temp")?.meta?.units).toBe("F");
  });

  test("another host in the row of one that left", () => {
    const { view, temp, next, ask, current, mirror } = started();
    view.leave("b");
    view.index.freeRow(1);
    next(1_015_000, () => {
      expect(view.host("e")).toBe(1);
      view.set("e", metaOf("fan"), 900);
    });
    ask();
    expect(mirror.known()).toEqual(known(current));
    expect([...(mirror.known().get("khab")?.get("e")?.cells.keys() ?? [])]).toEqual(["number fan"]);
    next(1_030_000, () => view.set("e", temp, 5));
    ask();
    expect(mirror.known()).toEqual(known(current));
  });

  test("everything of a cluster whose metadata changed", () => {
    const { view, ask, current, mirror, next } = started();
    next(1_015_000, () => view.index.describeMetric(0, 0, metaOf("temp", { units: "K" })));
    const text = ask();
    expect(text).toContain('<OWN ROWS="0" TYPE="float" UNITS="K"');
    expect(text).toContain('<CLUSTER NAME="khab" FULL="yes"');
    expect(mirror.known()).toEqual(known(current));
  });

  test("only the metric if a single host has its labels, also when another metric takes its place", () => {
    const current = new MadeCurrentState();
    const table = new ClusterTable(new ClusterIndex("khab"));
    current.clusters.push(table);
    const tracker = new ChangeTracker(current);
    const mirror = new ChangesMirror();
    const take = (second: number, ...metrics: string[]) => {
      const cells = metrics.map((metric, i) => [`h${i}`, metric, second, second * 1_000] as const);
      const seen = [["h0", second * 1_000] as const, ["h1", second * 1_000] as const];
      table.apply(makeFrame(table.index, { timeMs: second * 1_000, cells, seen }), second, second * 1_000);
      current.taken(table);
      const text = ask(current, tracker, mirror);
      expect(mirror.known()).toEqual(known(current));
      return text;
    };
    expect(take(1, "load", 'bytes{device="veth1"}')).toContain('FULL="yes"');
    const text = take(2, "load", 'bytes{device="veth2"}');
    expect(text).toContain('<METRIC COL="2" NAME="bytes{device=&quot;veth2&quot;}" KIND="number">');
    expect(text).not.toMatch(/<HOST|COL="1"|<CLUSTER [^>]*FULL="yes"/);
    table.expire(3_000, 3, 3_000);
    table.freeColumns(Number.POSITIVE_INFINITY, 4);
    expect(take(5, "load", 'bytes{device="veth3"}')).toContain("veth3");
    expect(take(6, "load", 'bytes{device="veth4"}')).not.toMatch(/<HOST/);
  });

  test("everything of a cluster that is new to it", () => {
    const { ask, current, mirror } = started();
    const late = new MadeCluster("late").frame(2, 1_015_000);
    late.host("x");
    late.set("x", metaOf("temp"), 1);
    current.clusters.push(late);
    current.taken(late);
    expect(ask()).toContain('<CLUSTER NAME="late" FULL="yes"');
    expect(mirror.known()).toEqual(known(current));
  });
});

test("what was restored at the start is sent once", () => {
  const current = new MadeCurrentState();
  const tracker = new ChangeTracker(current);
  const view = new MadeCluster("khab").frame(90, 1_000_000);
  view.host("a");
  view.set("a", metaOf("temp"), 20);
  current.clusters.push(view);
  current.frameNumber = 100;
  const mirror = new ChangesMirror();
  expect(ask(current, tracker, mirror)).toContain('<HOST ROW="0"');
  expect(ask(current, tracker, mirror)).not.toMatch(/FULL="yes"|<HOST|<METRIC|<NUMBERS/);
  expect(mirror.known()).toEqual(known(current));
});

describe("a reader gets the metrics of summaries", () => {
  const far = madeSummaries("grid", "far");
  const near = madeSummaries("grid", "near");

  /** Shows for each grid whether its metrics are sent. */
  function asker() {
    const current = new MadeCurrentState();
    const tracker = new ChangeTracker(current);
    return (frame: number, since: number | undefined, ...all: ReportedSummary[]) => {
      current.frameNumber = frame;
      const { summaries } = tracker.changes(since, undefined, () => 0, all);
      return summaries.map(({ summaries: { kind, name }, full }) => [`${kind} ${name}`, full]);
    };
  }

  test("if it has nothing, and again until the frame that they belong to", () => {
    const ask = asker();
    expect(ask(4, undefined, far)).toEqual([["grid far", true]]);
    expect(ask(4, 4, far)).toEqual([["grid far", true]]);
    expect(ask(5, 4, far)).toEqual([["grid far", true]]);
    expect(ask(5, 5, far)).toEqual([["grid far", false]]);
    expect(ask(9, undefined, far)).toEqual([["grid far", true]]);
  });

  test("if they were reported again", () => {
    const ask = asker();
    ask(4, undefined, far, near);
    expect(ask(8, 7, { ...far }, near)).toEqual([
      ["grid far", true],
      ["grid near", false],
    ]);
  });

  test("if they were missing meanwhile", () => {
    const ask = asker();
    ask(4, undefined, far, near);
    expect(ask(8, 7, far)).toEqual([["grid far", false]]);
    expect(ask(9, 8, far, near)).toEqual([
      ["grid far", false],
      ["grid near", true],
    ]);
  });

  test("for a grid and a cluster with the same name", () => {
    expect(asker()(4, undefined, far, madeSummaries("cluster", "far"))).toEqual([
      ["grid far", true],
      ["cluster far", true],
    ]);
  });
});

test("a single cluster can be requested", () => {
  const { current, tracker } = started();
  current.clusters.push(new MadeCluster("other"));
  const names = (cluster?: string) =>
    tracker.changes(undefined, cluster, () => 0).clusters.map(({ view }) => view.index.name);
  expect(names()).toEqual(["khab", "other"]);
  expect(names("other")).toEqual(["other"]);
  expect(names("nosuch")).toEqual([]);
});

describe("a removed cluster", () => {
  /** Returns only a weak reference, so that the test itself does not keep the cluster in memory. */
  function addCluster(current: MadeCurrentState, name: string): WeakRef<MadeCluster> {
    const view = new MadeCluster(name).frame(current.frameNumber + 1, 1_015_000);
    view.host("x");
    current.clusters.push(view);
    current.taken(view);
    return new WeakRef(view);
  }

  test.each([
    ["all clusters", undefined],
    ["another cluster", "khab"],
  ])("is freed by the next request for %s", async (_what, requested) => {
    const { current, tracker } = started();
    const removed = [addCluster(current, "old1"), addCluster(current, "old2")];
    current.clusters.splice(1);
    tracker.changes(undefined, requested, () => 0);
    // A weak reference keeps its target until the current task is over.
    await setImmediate();
    collectGarbage();
    expect(removed.map((view) => view.deref()?.index.name)).toEqual([undefined, undefined]);
    // The tracker is used again here, because otherwise it could be collected together with the clusters.
    expect(tracker.changes(undefined, undefined, () => 0).clusters).toHaveLength(1);
  });

  test("is sent in full when it returns", () => {
    const { current, view, next, ask, mirror } = started();
    current.clusters.pop();
    ask();
    expect(mirror.known().size).toBe(0);
    current.clusters.push(view);
    next(1_015_000, () => view.host("a"));
    expect(ask()).toContain('<CLUSTER NAME="khab" FULL="yes"');
    expect(mirror.known()).toEqual(known(current));
  });

  test("does not cause the remaining clusters to be sent again", () => {
    const { current, view, tracker, next, ask } = started();
    addCluster(current, "old");
    ask();
    current.clusters.pop();
    next(1_030_000, () => view.host("a"));
    tracker.changes(undefined, "old", () => 0);
    expect(ask()).not.toContain('FULL="yes"');
  });

  test("is not mistaken for a new cluster with the same name", () => {
    const { current, ask, mirror } = started();
    current.clusters.pop();
    addCluster(current, "khab");
    ask();
    expect([...(mirror.known().get("khab")?.keys() ?? [])]).toEqual(["x"]);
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

test("whatever happens to the collector's own tables, each reader has the current state after asking", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const current = new MadeCurrentState();
      const tables = ["one", "two"].map((name) => new ClusterTable(new ClusterIndex(name)));
      current.clusters.push(...tables);
      const tracker = new ChangeTracker(current);
      const readers = [new ChangesMirror(), new ChangesMirror()];
      let nowMs = 1_700_000_000_000;
      for (const one of steps) {
        if (one.do === "pass") {
          nowMs += one.seconds * 1_000;
          for (const table of tables) table.expire(nowMs, current.frameNumber + 1);
        } else if (one.do === "free") {
          for (const table of tables) table.freeGone(Number.POSITIVE_INFINITY);
        } else if (one.do === "frame") {
          const table = tables[one.cluster] as ClusterTable;
          table.apply(frameOf(table, nowMs, one.cells), current.frameNumber + 1, nowMs);
          current.taken(table);
        } else {
          const reader = readers[one.reader] as ChangesMirror;
          ask(current, tracker, reader);
          expect(reader.known()).toEqual(known(current));
        }
      }
    }),
    {
      numRuns: 400,
      verbose: true,
      // A host left, freed its row and returned to it before any reader asked.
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

/** Hosts leave after a minute of silence; the values of the last metric after 20 seconds, and one is a text. */
function frameOf(table: ClusterTable, timeMs: number, cells: [number, number, number, boolean][]): Frame {
  const { index } = table;
  const frame = new Frame(index, "test");
  frame.timeMs = timeMs;
  for (const [host, metric, value, own] of cells) {
    const name = `h${host}`;
    const row = index.row(name);
    index.describeHost(row, { ...newHostFacts(name), dmaxS: 60, tags: own ? "x" : "" });
    const meta = metaOf(`m${metric}`, {
      type: metric === 1 ? "string" : "float",
      units: own ? "own" : "",
      dmaxS: metric === 3 ? 20 : 0,
    });
    const column = index.column(meta.name, metric === 1 ? "text" : "number");
    index.describeMetric(row, column, meta);
    frame.seen(row, timeMs);
    if (metric === 1) frame.pushText(row, column, `t${value}`, timeMs);
    else frame.pushNumber(row, column, value === 9 ? Number.NaN : value, timeMs, 0);
  }
  return frame;
}
