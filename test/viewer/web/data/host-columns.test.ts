import { expect, test } from "vitest";
import type { HostAnswer, HostMetric } from "../../../../viewer/api/responses.js";
import { hostColumns, pastColumns, shownUnits } from "../../../../viewer/web/data/host-columns.js";

function metric(name: string, fields: Partial<HostMetric> = {}): HostMetric {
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

const history = (avg: (number | null)[], other: (number | null)[] = avg.map(() => 1)) => ({
  startMs: 0,
  stepMs: 60_000,
  count: avg.length,
  metrics: [
    { name: "m", avg },
    { name: "other", avg: other },
  ],
});

test("a value holds until it is overdue, 4 x TMAX", () => {
  const past = (tmaxS: number) =>
    pastColumns(history([null, 5, null, null, null, null, null, 6]), [metric("m", { tmaxS })]).get("m");
  expect(past(60)).toEqual([null, 5, 5, 5, 5, 5, null, 6]);
  expect(past(30)).toEqual([null, 5, 5, 5, null, null, null, 6]);
  expect(past(0)).toEqual([null, 5, null, null, null, null, null, 6]);
});

test("values of a silent host do not hold", () => {
  const past = pastColumns(history([5, null, null, null], [1, 1, null, null]), [metric("m")]);
  expect(past.get("m")).toEqual([5, 5, 5, null]);
});

test("values that were stored less often do not count as silence", () => {
  const every3 = Array.from({ length: 12 }, (_, i) => (i % 3 === 0 ? i : null));
  const past = pastColumns(history(every3, every3), [metric("m")]).get("m");
  expect(past).toEqual([0, 0, 0, 3, 3, 3, 6, 6, 6, 9, 9, 9]);
});

test("a constant also holds before its first value, as long as the host was there", () => {
  const answer = history([null, null, 32, null, null], [null, 1, 1, 1, 1]);
  const past = pastColumns(answer, [metric("m", { slope: "zero", tmaxS: 1 })]);
  expect(past.get("m")).toEqual([null, 32, 32, 32, 32]);
});

test("current values are used if the host is up, they are fresh, and the shown time ends now", () => {
  const past = new Map([["a", [1, 2]]]);
  const metrics = [
    metric("a", { value: 3 }),
    metric("b", { stale: true }),
    metric("c", { type: "string", value: "x" }),
  ];
  const host = { state: "up", metrics } as unknown as HostAnswer;
  expect([...hostColumns(past, host, true)]).toEqual([["a", { values: [1, 2], now: 3 }]]);
  expect([...hostColumns(past, host, false)]).toEqual([["a", { values: [1, 2] }]]);
  expect([...hostColumns(past, { ...host, state: "down" }, true)]).toEqual([["a", { values: [1, 2] }]]);
});

test("counters are shown as growth per second, without a value after a reset", () => {
  const counter = metric("m", { slope: "positive", units: "bytes" });
  const past = pastColumns(history([60, 120, null, 360, 30, 90]), [counter]);
  expect(past.get("m")).toEqual([null, 1, null, 2, null, 1]);
  const host = { state: "up", metrics: [counter] } as unknown as HostAnswer;
  expect(hostColumns(past, host, true).get("m")).toEqual({ values: past.get("m") });
  expect([
    shownUnits(counter),
    shownUnits({ ...counter, units: "s" }),
    shownUnits(metric("a", { units: "s" })),
  ]).toEqual(["bytes/s", "", "s"]);
});
