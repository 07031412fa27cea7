import { describe, expect, test } from "vitest";
import type { ClusterTick, OverviewResponse, SummariesResponse, TickEvent } from "../../../../viewer/api/responses.js";
import { applyTick } from "../../../../viewer/web/data/apply-tick.js";

const COUNTS = { firing: 0, pending: 0, critical: 0, warning: 0, info: 0 };
const OVERVIEW: OverviewResponse = {
  version: "i-1",
  collector: { connected: true, address: "", sinceMs: 0, lastAnswerMs: 0, error: "" },
  timeZone: "UTC",
  metric: "load_one",
  metrics: [],
  clusters: [
    {
      name: "khab",
      owner: "",
      url: "",
      layout: 3,
      frameTimeMs: 1_000,
      up: 3,
      down: 0,
      hosts: ["a", "b", "c"],
      values: [1, 2, null],
      states: "uun",
      alerts: "---",
    },
  ],
  summaries: [],
  counts: COUNTS,
  firing: [],
  faults: [],
  notes: [],
};

function createTick(cluster: Partial<ClusterTick> = {}): TickEvent {
  const change: ClusterTick = {
    name: "khab",
    layout: 3,
    frameTimeMs: 2_000,
    up: 2,
    down: 1,
    at: [0, 2],
    values: [null, 7],
    states: "ndu",
    alerts: "-c-",
    ...cluster,
  };
  return {
    version: "i-2",
    nowMs: 2_000,
    clusters: [change],
    summaries: [],
    counts: { ...COUNTS, firing: 1, critical: 1 },
  };
}

test("a tick changes only the values at its positions, and leaves the old overview untouched", () => {
  const next = applyTick(OVERVIEW, createTick());
  expect(next?.clusters[0]).toMatchObject({
    values: [null, 2, 7],
    states: "ndu",
    alerts: "-c-",
    up: 2,
    down: 1,
    frameTimeMs: 2_000,
    hosts: ["a", "b", "c"],
  });
  expect(next).toMatchObject({ version: "i-2", counts: { firing: 1 } });
  expect(OVERVIEW.clusters[0]?.values).toEqual([1, 2, null]);
});

test("a tick without values keeps the same column objects", () => {
  const next = applyTick(OVERVIEW, createTick({ at: [], values: [] }));
  expect(next?.clusters[0]?.values).toBe(OVERVIEW.clusters[0]?.values);
});

describe("a tick that does not match the overview", () => {
  test.each([
    ["hosts were added or removed", createTick({ layout: 4 })],
    ["it is for another cluster", createTick({ name: "other" })],
    ["a cluster was added", { ...createTick(), clusters: [...createTick().clusters, ...createTick().clusters] }],
    ["a cluster was removed", { ...createTick(), clusters: [] }],
  ])("is not applied when %s", (_label, event) => {
    expect(applyTick(OVERVIEW, event)).toBeUndefined();
  });
});

describe("summaries", () => {
  const entry: SummariesResponse = {
    kind: "grid",
    name: "far",
    source: "s",
    url: "",
    layout: 4,
    timeMs: 1_000,
    live: true,
    up: 2,
    down: 0,
    cpus: 8,
    load1: 1.5,
    sum: 1.5,
    num: 2,
  };
  const held = { ...OVERVIEW, summaries: [entry] };

  test("are replaced with each tick", () => {
    const silent = { ...entry, live: false, up: 0, down: 2, cpus: null };
    expect(applyTick(held, { ...createTick(), summaries: [silent] })?.summaries).toEqual([silent]);
  });

  test.each<[string, SummariesResponse[]]>([
    ["are gone", []],
    ["were added", [entry, { ...entry, name: "near" }]],
    ["are of a different kind", [{ ...entry, kind: "cluster" }]],
    ["have different metrics", [{ ...entry, layout: 5 }]],
  ])("make the page reload the overview if they %s", (_label, summaries) => {
    expect(applyTick(held, { ...createTick(), summaries })).toBeUndefined();
  });
});
