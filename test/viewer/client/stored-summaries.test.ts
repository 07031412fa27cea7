/** How the viewer updates its summaries with each answer. */
import { describe, expect, test } from "vitest";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { ChangesDocument } from "../../../core/wire/query-port/changes.js";
import type { SummariesDelta } from "../../../core/wire/query-port/summaries.js";
import { MalformedAnswer } from "../../../viewer/client/client.js";
import { Store } from "../../../viewer/client/store.js";
import { totalOf } from "../../../viewer/client/stored-summaries.js";
import { madeSum, madeSummaries } from "../../support/fake-summaries.js";

function delta(full: boolean, { summary, ...rest }: ReportedSummary): SummariesDelta {
  return { ...rest, ...summary, full };
}

/** Summaries of a grid "far", with these sums by metric. */
function far(
  full: boolean,
  summaries: Readonly<Record<string, number>>,
  more: Partial<ReportedSummary> = {},
): SummariesDelta {
  const metrics = Object.entries(summaries).map(([name, sum]) => madeSum(name, sum, 2));
  return delta(full, madeSummaries("grid", "far", { summary: { hostsUp: 2, hostsDown: 1, metrics }, ...more }));
}

function document(
  summaries: readonly SummariesDelta[] | undefined,
  more: Partial<ChangesDocument> = {},
): ChangesDocument {
  return { instance: "i1", frame: 1, nowMs: 5_000, full: false, clusters: [], summaries, ...more };
}

function storeWith(...summaries: readonly SummariesDelta[]): Store {
  const store = new Store();
  store.apply(document(summaries, { full: true }));
  return store;
}

const plain = (store: Store) =>
  [...store.summaries.values()].map(({ kind, name, timeMs, summary }) => [
    kind,
    name,
    timeMs,
    Object.fromEntries(summary.metrics.map(({ meta, sum }) => [meta.name, sum])),
  ]);
const layoutOf = (store: Store) => store.summaries.get("grid far")?.layout ?? -1;

describe("an answer", () => {
  test("replaces the metrics that it contains and keeps the others", () => {
    const store = storeWith(far(true, { load: 1, cpus: 8 }));
    store.apply(document([far(false, { load: 2 }, { timeMs: 2_000_000 })]));
    expect(plain(store)).toEqual([["grid", "far", 2_000_000, { load: 2, cpus: 8 }]]);
  });

  test("that is full for a grid replaces all its metrics", () => {
    const store = storeWith(far(true, { load: 1, cpus: 8 }));
    store.apply(document([far(true, { load: 2 })]));
    expect(plain(store)).toEqual([["grid", "far", 1_000_000, { load: 2 }]]);
  });

  test.each<[string, readonly SummariesDelta[] | undefined]>([
    ["no list", undefined],
    ["an empty list", []],
  ])("with %s removes all summaries", (_what, summaries) => {
    const store = storeWith(far(true, { load: 1 }));
    store.apply(document(summaries));
    expect(plain(store)).toEqual([]);
  });

  test("keeps a grid and a cluster with the same name apart, in the collector's order", () => {
    const store = storeWith(far(true, {}), far(true, {}, { kind: "cluster" }));
    expect([...store.summaries.keys()]).toEqual(["grid far", "cluster far"]);
  });
});

describe("the layout", () => {
  test.each<[string, SummariesDelta, boolean]>([
    ["another value", far(false, { load: 2 }), true],
    ["the same metrics again", far(true, { cpus: 1, load: 2 }), true],
    ["a metric more", far(false, { disk: 1 }), false],
    ["a metric less", far(true, { load: 1 }), false],
    ["another metric instead", far(true, { load: 1, disk: 1 }), false],
  ])("after %s", (_what, next, same) => {
    const store = storeWith(far(true, { load: 1, cpus: 8 }));
    const before = layoutOf(store);
    store.apply(document([next]));
    expect(layoutOf(store) === before).toBe(same);
    expect(layoutOf(store)).toBeGreaterThanOrEqual(before);
  });

  test("of summaries that return is a new one", () => {
    const store = storeWith(far(true, { load: 1 }));
    const before = layoutOf(store);
    store.apply(document([]));
    store.apply(document([far(true, { load: 1 })]));
    expect(layoutOf(store)).toBeGreaterThan(before);
  });
});

describe("rejected without changing anything", () => {
  const many = Array.from({ length: 1_025 }, (_, i) => far(true, {}, { name: `g${i}` }));
  const names = Object.fromEntries(Array.from({ length: 2 ** 16 }, (_, i) => [`m${i}`, i]));
  test.each<[string, readonly SummariesDelta[], RegExp]>([
    ["the same twice", [far(false, {}), far(false, {})], /grid "far": they were received twice/],
    ["a part of unknown summaries", [far(false, {}, { name: "near" })], /grid "near": changes were received/],
    ["more than a collector has", many, /summaries of 1025 were received, at most 1024/],
    ["an empty name", [far(true, {}, { name: "" })], /it is empty/],
    ["a name that is too long", [far(true, {}, { name: "x".repeat(513) })], /at most 512/],
    ["a metric that breaks lines", [far(true, { "a\nb": 1 })], /a control character/],
    ["too many metrics", [far(false, names)], /more than 65536 metrics/],
  ])("%s", (_what, summaries, message) => {
    const store = storeWith(far(true, { load: 1 }));
    const before = plain(store);
    expect(() => store.apply(document(summaries, { frame: 2 }))).toThrow(MalformedAnswer);
    expect(() => store.apply(document(summaries, { frame: 2 }))).toThrow(message);
    expect(plain(store)).toEqual(before);
    expect(store.version).toBe("i1-1");
  });
});

test.each([
  ["a sum", 1.5, 1.5],
  ["zero", 0, 0],
  ["infinity", Number.POSITIVE_INFINITY, null],
])("the total of %s", (_what, sum, expected) => {
  expect(totalOf({ hostsUp: 1, hostsDown: 0, metrics: [madeSum("x", sum, 1)] }, "x")).toBe(expected);
  expect(totalOf({ hostsUp: 1, hostsDown: 0, metrics: [] }, "x")).toBeNull();
});
