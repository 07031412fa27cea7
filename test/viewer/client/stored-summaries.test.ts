/** Tests how the viewer updates its summaries with each response. */
import { describe, expect, test } from "vitest";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { ChangesDocument } from "../../../core/wire/query-port/changes.js";
import type { SummariesDelta } from "../../../core/wire/query-port/summaries.js";
import { MalformedResponse } from "../../../viewer/client/client.js";
import { Store } from "../../../viewer/client/store.js";
import { getTotal } from "../../../viewer/client/stored-summaries.js";
import { createFakeSummaries, createMetricSum } from "../../support/fake-summaries.js";

function toDelta(full: boolean, { summary, ...rest }: ReportedSummary): SummariesDelta {
  return { ...rest, ...summary, full };
}

/** Creates summaries for the grid "far", with the given sum for each metric. */
function createFarGrid(
  full: boolean,
  summaries: Readonly<Record<string, number>>,
  overrides: Partial<ReportedSummary> = {},
): SummariesDelta {
  const metrics = Object.entries(summaries).map(([name, sum]) => createMetricSum(name, sum, 2));
  return toDelta(
    full,
    createFakeSummaries("grid", "far", { summary: { hostsUp: 2, hostsDown: 1, metrics }, ...overrides }),
  );
}

function createDocument(
  summaries: readonly SummariesDelta[] | undefined,
  overrides: Partial<ChangesDocument> = {},
): ChangesDocument {
  return { instance: "i1", frame: 1, nowMs: 5_000, full: false, clusters: [], summaries, ...overrides };
}

function createStore(...summaries: readonly SummariesDelta[]): Store {
  const store = new Store();
  store.apply(createDocument(summaries, { full: true }));
  return store;
}

const toPlain = (store: Store) =>
  [...store.summaries.values()].map(({ kind, name, timeMs, summary }) => [
    kind,
    name,
    timeMs,
    Object.fromEntries(summary.metrics.map(({ meta, sum }) => [meta.name, sum])),
  ]);
const getLayout = (store: Store) => store.summaries.get("grid far")?.layout ?? -1;

describe("a response", () => {
  test("replaces the metrics that it contains and keeps the others", () => {
    const store = createStore(createFarGrid(true, { load: 1, cpus: 8 }));
    store.apply(createDocument([createFarGrid(false, { load: 2 }, { timeMs: 2_000_000 })]));
    expect(toPlain(store)).toEqual([["grid", "far", 2_000_000, { load: 2, cpus: 8 }]]);
  });

  test("replaces all of a grid's metrics if it is a full update", () => {
    const store = createStore(createFarGrid(true, { load: 1, cpus: 8 }));
    store.apply(createDocument([createFarGrid(true, { load: 2 })]));
    expect(toPlain(store)).toEqual([["grid", "far", 1_000_000, { load: 2 }]]);
  });

  test.each<[string, readonly SummariesDelta[] | undefined]>([
    ["no summary list", undefined],
    ["an empty summary list", []],
  ])("removes all summaries if it has %s", (_label, summaries) => {
    const store = createStore(createFarGrid(true, { load: 1 }));
    store.apply(createDocument(summaries));
    expect(toPlain(store)).toEqual([]);
  });

  test("distinguishes a grid and a cluster with the same name, and preserves the collector's order", () => {
    const store = createStore(createFarGrid(true, {}), createFarGrid(true, {}, { kind: "cluster" }));
    expect([...store.summaries.keys()]).toEqual(["grid far", "cluster far"]);
  });
});

describe("the layout version", () => {
  test.each<[string, SummariesDelta, boolean]>([
    ["changing a value", createFarGrid(false, { load: 2 }), true],
    ["resending the same metrics", createFarGrid(true, { cpus: 1, load: 2 }), true],
    ["adding a metric", createFarGrid(false, { disk: 1 }), false],
    ["removing a metric", createFarGrid(true, { load: 1 }), false],
    ["replacing a metric", createFarGrid(true, { load: 1, disk: 1 }), false],
  ])("changes only if the set of metrics differs after %s", (_label, next, isSame) => {
    const store = createStore(createFarGrid(true, { load: 1, cpus: 8 }));
    const before = getLayout(store);
    store.apply(createDocument([next]));
    expect(getLayout(store) === before).toBe(isSame);
    expect(getLayout(store)).toBeGreaterThanOrEqual(before);
  });

  test("changes for summaries that disappear and return", () => {
    const store = createStore(createFarGrid(true, { load: 1 }));
    const before = getLayout(store);
    store.apply(createDocument([]));
    store.apply(createDocument([createFarGrid(true, { load: 1 })]));
    expect(getLayout(store)).toBeGreaterThan(before);
  });
});

describe("invalid summaries", () => {
  const many = Array.from({ length: 1_025 }, (_, i) => createFarGrid(true, {}, { name: `g${i}` }));
  const names = Object.fromEntries(Array.from({ length: 2 ** 16 }, (_, i) => [`m${i}`, i]));
  test.each<[string, readonly SummariesDelta[], RegExp]>([
    ["a duplicate", [createFarGrid(false, {}), createFarGrid(false, {})], /grid "far": received twice/],
    [
      "a partial update of unknown summaries",
      [createFarGrid(false, {}, { name: "near" })],
      /grid "near": received changes without a full summary/,
    ],
    ["more summaries than a collector can have", many, /received 1025 summaries, but the limit is 1024/],
    ["an empty name", [createFarGrid(true, {}, { name: "" })], /it is empty/],
    ["a name that is too long", [createFarGrid(true, {}, { name: "x".repeat(513) })], /at most 512/],
    ["a metric with a line break", [createFarGrid(true, { "a\nb": 1 })], /a control character/],
    ["too many metrics", [createFarGrid(false, names)], /more than 65536 metrics/],
  ])("rejects %s without modifying the store", (_label, summaries, message) => {
    const store = createStore(createFarGrid(true, { load: 1 }));
    const before = toPlain(store);
    expect(() => store.apply(createDocument(summaries, { frame: 2 }))).toThrow(MalformedResponse);
    expect(() => store.apply(createDocument(summaries, { frame: 2 }))).toThrow(message);
    expect(toPlain(store)).toEqual(before);
    expect(store.version).toBe("i1-1");
  });
});

test.each([
  ["a sum", 1.5, 1.5],
  ["zero", 0, 0],
  ["infinity", Number.POSITIVE_INFINITY, null],
])("returns the total for %s", (_label, sum, expected) => {
  expect(getTotal({ hostsUp: 1, hostsDown: 0, metrics: [createMetricSum("x", sum, 1)] }, "x")).toBe(expected);
  expect(getTotal({ hostsUp: 1, hostsDown: 0, metrics: [] }, "x")).toBeNull();
});
