import { expect, test } from "vitest";
import type { HostMetric, HostResponse } from "../../../../viewer/api/responses.js";
import { buildHistoryColumns, buildHostColumns, getDisplayUnits } from "../../../../viewer/web/data/host-columns.js";

function createMetric(name: string, fields: Partial<HostMetric> = {}): HostMetric {
  const common = {
    title: name,
    description: "",
    type: "float",
    units: "",
    slope: "both",
    groups: [],
    extra: [],
  } as const;
  return { ...common, name, tmaxS: 60, value: 1, timeMs: 1, stale: false, ...fields };
}

const createHistory = (avg: (number | null)[], other: (number | null)[] = avg.map(() => 1)) => ({
  startMs: 0,
  stepMs: 60_000,
  count: avg.length,
  metrics: [
    { name: "m", avg },
    { name: "other", avg: other },
  ],
});

test("a value stays valid until it becomes overdue after 4 x TMAX", () => {
  const past = (tmaxS: number) =>
    buildHistoryColumns(createHistory([null, 5, null, null, null, null, null, 6]), [createMetric("m", { tmaxS })]).get(
      "m",
    );
  expect(past(60)).toEqual([null, 5, 5, 5, 5, 5, null, 6]);
  expect(past(30)).toEqual([null, 5, 5, 5, null, null, null, 6]);
  expect(past(0)).toEqual([null, 5, null, null, null, null, null, 6]);
});

test("a silent host's values are not carried forward", () => {
  const past = buildHistoryColumns(createHistory([5, null, null, null], [1, 1, null, null]), [createMetric("m")]);
  expect(past.get("m")).toEqual([5, 5, 5, null]);
});

test("does not treat gaps between sparsely stored values as silence", () => {
  const every3 = Array.from({ length: 12 }, (_, i) => (i % 3 === 0 ? i : null));
  const past = buildHistoryColumns(createHistory(every3, every3), [createMetric("m")]).get("m");
  expect(past).toEqual([0, 0, 0, 3, 3, 3, 6, 6, 6, 9, 9, 9]);
});

test("extends a constant metric back to the host's first appearance", () => {
  const response = createHistory([null, null, 32, null, null], [null, 1, 1, 1, 1]);
  const past = buildHistoryColumns(response, [createMetric("m", { slope: "zero", tmaxS: 1 })]);
  expect(past.get("m")).toEqual([null, 32, 32, 32, 32]);
});

test("uses current values only if they are fresh, the host is up, and the range ends now", () => {
  const past = new Map([["a", [1, 2]]]);
  const metrics = [
    createMetric("a", { value: 3 }),
    createMetric("b", { stale: true }),
    createMetric("c", { type: "string", value: "x" }),
  ];
  const host = { state: "up", metrics } as unknown as HostResponse;
  expect([...buildHostColumns(past, host, true)]).toEqual([["a", { values: [1, 2], now: 3 }]]);
  expect([...buildHostColumns(past, host, false)]).toEqual([["a", { values: [1, 2] }]]);
  expect([...buildHostColumns(past, { ...host, state: "down" }, true)]).toEqual([["a", { values: [1, 2] }]]);
});

test("counters are shown as a rate per second, with no value after a reset", () => {
  const counter = createMetric("m", { slope: "positive", units: "bytes" });
  const past = buildHistoryColumns(createHistory([60, 120, null, 360, 30, 90]), [counter]);
  expect(past.get("m")).toEqual([null, 1, null, 2, null, 1]);
  const host = { state: "up", metrics: [counter] } as unknown as HostResponse;
  expect(buildHostColumns(past, host, true).get("m")).toEqual({ values: past.get("m") });
  expect([
    getDisplayUnits(counter),
    getDisplayUnits({ ...counter, units: "s" }),
    getDisplayUnits(createMetric("a", { units: "s" })),
  ]).toEqual(["bytes/s", "", "s"]);
});
