/** Tests how conditions evaluate when data is missing. Each guarantee has a one-line case. */
import { describe, expect, test } from "vitest";
import { Harness, START_MS } from "./support/harness.js";

const labels = { rack: { r1: ["n*"] } };
const createConfig = (when: string, overrides: object = {}) => ({
  labels,
  triggers: [{ name: "t", when, notify: ["ops"], ...overrides }],
});

type Values = Readonly<Record<string, number | string>>;

/** Sends a frame every 15 s from `fromS` to `toS`. */
async function sendFrames(h: Harness, fromS: number, toS: number, values: Values): Promise<void> {
  for (let atS = fromS; atS <= toS; atS += 15) await h.frame(atS, values);
}

const setAllHosts = (metric: string, count: number, value: number, first = 1): Values =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`n${i + first}:${metric}`, value]));

describe("conditions on hosts that die", () => {
  test.each<[string, string, Values, Values, string[], string[]]>([
    ["a dead host fires", "up == 0", { "n1:a": 1, "n2:a": 1 }, { "n2:a": 1 }, [], ["firing t n1"]],
    [
      "a firing alert keeps firing",
      "a > 70",
      { "n1:a": 90, "n2:a": 1 },
      { "n2:a": 1 },
      ["firing t n1"],
      ["unknown t n1"],
    ],
    [
      "a metric that was never sent is ignored",
      "a > 70 or b > 80",
      { "n1:a": 90 },
      { "n1:a": 10 },
      ["firing t n1"],
      [],
    ],
    [
      "one dead host does not suppress a rack alert",
      "avg by (rack) (a) > 40",
      { "n1:a": 45, "n2:a": 30 },
      { "n1:a": 60 },
      [],
      ["firing t rack r1"],
    ],
    [
      "losing one of five hosts does not resolve the alert",
      "count by (rack) (a > 70) >= 5",
      setAllHosts("a", 5, 90),
      setAllHosts("a", 4, 90),
      ["firing t rack r1"],
      ["unknown t rack r1"],
    ],
    [
      "a sum is unknown after many hosts have died",
      "sum by (cluster) (a) < 100",
      setAllHosts("a", 20, 10),
      setAllHosts("a", 5, 10),
      [],
      [],
    ],
    [
      "a missing sensor can be detected",
      'absent(a{host="n1"})',
      { "n1:a": 1, "n2:a": 1 },
      { "n2:a": 1 },
      [],
      ["firing t n1"],
    ],
    [
      "a metric that suppresses the alert can itself be missing",
      "a < 1 unless on (host) b == 0",
      { "n1:a": 0, "n1:b": 0 },
      { "n1:a": 0 },
      [],
      [],
    ],
  ])("%s: %s", async (_what, when, before, after, first, last) => {
    const h = await Harness.started(createConfig(when));
    await sendFrames(h, 0, 30, before);
    expect(h.alerts).toEqual(first);
    // Values are overdue after 240 s, and hosts are silent after 80 s.
    await sendFrames(h, 45, 600, after);
    expect(h.alerts).toEqual(last);
  });
});

test("S1: `for` measures how long the condition has held, and restarts when it is unknown", async () => {
  const h = await Harness.started(createConfig("a > 70", { for: "5m" }));
  await sendFrames(h, 0, 120, { "n1:a": 90 });
  expect(h.alerts).toEqual(["pending t n1"]);
  // The host is powered off, and counts as silent 80 s later.
  await sendFrames(h, 135, 600, {});
  expect(h.alerts).toEqual([]);
  await sendFrames(h, 615, 900, { "n1:a": 90 });
  expect(h.alerts).toEqual(["pending t n1"]);
  await sendFrames(h, 915, 915, { "n1:a": 90 });
  expect(h.alerts).toEqual(["firing t n1"]);
});

test("S2: values from before a host went silent stay invalid when it returns", async () => {
  const h = await Harness.started(createConfig("idle > 95"));
  h.table.set("n1", "idle", 10, START_MS, { tmaxS: 1_200 });
  await sendFrames(h, 0, 15, { "n1:b": 1 });
  h.table.set("n1", "idle", 99, START_MS + 30_000, { tmaxS: 1_200 });
  await h.frame(30, { "n1:b": 1 });
  expect(h.alerts).toEqual(["firing t n1"]);
  await sendFrames(h, 45, 300, {});
  // The host has booted but has not measured its idle time yet.
  await h.frame(315, { "n1:b": 1 });
  expect(h.alerts).toEqual(["unknown t n1"]);
  h.table.set("n1", "idle", 20, START_MS + 330_000, { tmaxS: 1_200 });
  await h.frame(330, { "n1:b": 1 });
  expect(h.alerts).toEqual([]);
});

test.each([
  ["a > 70", 70, []],
  ["a >= 70", 70, ["firing t n1"]],
  ["a == 0.3", 0.1 + 0.2, []],
  ["a == 0.3", 0.3, ["firing t n1"]],
])("S3: limits are compared as written: %s for %d", async (when, value, alerts) => {
  const h = await Harness.started(createConfig(when));
  await h.frame(0, { "n1:a": value });
  expect(h.alerts).toEqual(alerts);
});

test("S4: a recovery condition keeps the alert firing between the limits", async () => {
  const h = await Harness.started(createConfig("a > 90", { recover: "a < 85" }));
  for (const [atS, value, alerts] of [
    [0, 95, ["firing t n1"]],
    [15, 88, ["firing t n1"]],
    [30, 95, ["firing t n1"]],
    [45, 84, []],
  ] as const) {
    await h.frame(atS, { "n1:a": value });
    expect(h.alerts).toEqual(alerts);
  }
  expect(h.ops.notified).toEqual(["firing t n1", "ended t n1"]);
});

test("S5: missed evaluations do not restart `for`", async () => {
  const h = await Harness.started(createConfig("a > 70", { for: "5m" }));
  for (const atS of [0, 15, 75, 150, 225, 299]) await h.frame(atS, { "n1:a": 90 });
  expect(h.alerts).toEqual(["pending t n1"]);
  await h.frame(300, { "n1:a": 90 });
  expect(h.alerts).toEqual(["firing t n1"]);
});

test("S6: a dead host raises one alert, and its other alerts expire when it is deleted", async () => {
  const h = await Harness.started({ ...createConfig("a > 70"), builtIn: {} });
  await sendFrames(h, 0, 60, { "n1:a": 90, "n2:a": 1 });
  await sendFrames(h, 75, 900, { "n2:a": 1 });
  expect(h.alerts).toEqual(["unknown t n1", "firing host-down n1"]);
  expect(h.ops.notified).toEqual(["firing t n1", "firing host-down n1"]);
  h.alerting.engine.onHostExpired("khab", "n1");
  await h.clock.advance(0);
  expect([h.alerts, h.events.slice(-2)]).toEqual([[], ["expired t n1", "expired host-down n1"]]);
});

describe("conditions over a time range", () => {
  test.each<[string, string, (atS: number) => number, string[]]>([
    ["an average", "avg_over_time(a[5m]) > 50", (atS) => (atS % 30 === 0 ? 90 : 40), ["firing t n1"]],
    ["a past peak within the range", "max_over_time(a[5m]) > 50", (atS) => (atS === 450 ? 90 : 0), ["firing t n1"]],
    ["a peak before the range", "max_over_time(a[5m]) > 50", (atS) => (atS === 30 ? 90 : 0), []],
    ["a counter", "rate(a[5m]) > 1", (atS) => atS * 2, ["firing t n1"]],
    ["a slower counter", "rate(a[5m]) > 1", (atS) => atS / 2, []],
    ["an earlier value", "a - a offset 5m > 100", (atS) => atS, ["firing t n1"]],
    ["an average of a group", "max_over_time(avg by (rack) (a)[5m:15s]) > 50", () => 60, ["firing t rack r1"]],
  ])("%s: %s", async (_what, when, valueAt, expected) => {
    const h = await Harness.started(createConfig(when));
    for (let atS = 0; atS <= 600; atS += 15) await h.frame(atS, { "n1:a": valueAt(atS) });
    expect(h.alerts).toEqual(expected);
  });
});

test("a silent host's stale values do not trigger an alert when the host returns", async () => {
  const h = await Harness.started(createConfig("avg_over_time(a[10m]) > 50"));
  await sendFrames(h, 0, 15, { "n1:a": 90 });
  expect(h.ops.notified).toEqual(["firing t n1"]);
  await sendFrames(h, 30, 900, { "n1:a": 1 });
  expect(h.alerts).toEqual([]);
  await h.frame(915, { "n1:a": 100 });
  expect(h.alerts).toEqual([]);
  // The host is silent for eight minutes, then idle. The average is 47 if it includes only the time until the host is
  // marked silent. It would be 82 if it included the entire silent period.
  await sendFrames(h, 930, 1_395, {});
  await sendFrames(h, 1_410, 1_425, { "n1:a": 1 });
  expect(h.ops.notified).toEqual(["firing t n1", "ended t n1"]);
});

test("a metric matched by a pattern becomes overdue just like one selected by name", async () => {
  const h = await Harness.started(createConfig('{__name__=~"temp.*"} > 70', { for: "5m" }));
  await sendFrames(h, 0, 60, { "n1:temp1": 90 });
  await sendFrames(h, 75, 900, {});
  expect([h.alerts, h.ops.notified]).toEqual([[], []]);
});

test("lists the triggers of a pack whose metrics nobody sends, without treating them as problems", async () => {
  const h = await Harness.started({ triggers: [], builtIn: { "trigger-packs": ["machine"] } });
  for (const atS of [0, 15]) await h.frame(atS, { "n1:cpu_temp": 50, "n1:part_max_used": 50, "n1:cpu_num": 8 });
  expect(h.alerting.health()).toMatchObject({
    blindSpots: [],
    triggersWithoutData: ["load-too-high", "memory-almost-used-up", "swapping"],
  });
});

test("predicts the notification of a pending alert from the duration for small clusters", async () => {
  const small = { for: "5m", severity: "critical" };
  const h = await Harness.started({ triggers: [{ name: "hot", when: "x > 70", for: "15m", "small-clusters": small }] });
  await h.frame(0, { node1: 90 });
  const [alert] = h.alerting.alerts();
  const waitMs = (alert?.audience?.notices[0]?.atMs ?? 0) - (alert?.activeAtMs ?? 0);
  expect(Math.floor(waitMs / 60_000)).toBe(5);
});

test("reports triggers that can never fire", async () => {
  const triggers = [
    { name: "hot", when: "cpu_tmp > 70" },
    { name: "torn", when: "temp-cpu0 > 40" },
    { name: "text", when: "inlet_temp > 40" },
    { name: "pattern", when: 'max_over_time({__name__=~"cpu.*"}[5m]) > 70' },
    { name: "label", when: 'cpu_temp{hots="n1"} > 70' },
    { name: "host", when: 'max by (cluster) (cpu_temp{host=~"n01|n02"}) > 70' },
    { name: "fine", when: 'cpu_temp{host="n1",rack!="r1"} > 70 or absent(cpu_temp{host="n2"})' },
    { name: "either", when: 'cpu_temp > 70 or gpu_temp{gpu="0"} > 70', recover: "cpu_temp < 60 unless gpu_temp > 60" },
    { name: "fine-too", when: "max_over_time(cpu_temp[5m]) - cpu_temp offset 5m > 70" },
  ];
  const h = await Harness.started({ triggers });
  for (const atS of [0, 15]) {
    await h.frame(atS, { "n1:cpu_temp": 95, "n1:temp-cpu0": 30, "n1:inlet_temp": "60" });
  }
  expect(h.alerting.health().blindSpots).toEqual([
    'trigger hot: no metric named "cpu_tmp"; did you mean cpu_temp?',
    'trigger torn: no metric named "temp"; did you mean {"temp-cpu0"}?',
    'trigger text: inlet_temp is sent as text, so it cannot be compared with a number; match the text instead: inlet_temp{value="..."}',
    "trigger pattern: a condition can query history only for explicitly named metrics, and only relative to the current time",
    'trigger label: cpu_temp has no label "hots"',
    'trigger host: host=~"n01|n02" matches no host',
  ]);
});
