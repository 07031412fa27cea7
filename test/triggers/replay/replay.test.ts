import { describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { compileHostPatterns, toHostRegex } from "../../../core/config/host-pattern.js";
import { formatAlertSubject } from "../../../core/model/alerts/alert-location.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import type { SeriesData } from "../../../core/promql/data.js";
import { QueryError } from "../../../core/promql/error.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { type TriggerConfig, triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { countNotifications } from "../../../triggers/replay/notifications.js";
import {
  AlertTimeline,
  type RangeQuery,
  type ReplayedIncident,
  type ReplayedTrigger,
  replayTrigger,
} from "../../../triggers/replay/replay.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { Harness, START_MS } from "../support/harness.js";

/** The interval between frames. If frames were less frequent, the engine would also evaluate between them. */
const POLL_MS = 15_000;

function createHistoryQuery(series: readonly SeriesData[], stepsMax = Number.POSITIVE_INFINITY): RangeQuery {
  const data = createMemoryQueryData(series);
  return async (query, { fromMs: startMs, toMs: endMs, stepMs }) => {
    if ((endMs - startMs) / stepMs > stepsMax) throw new QueryError("limit", "too much");
    const { value, timesMs } = await runQuery(
      { expression: parseQuery(query), startMs, endMs, stepMs },
      { data, clock: systemClock },
    );
    if (value.kind !== "vector") throw new Error("no vector");
    const steps = timesMs.length;
    return value.rows.labels.map((labels, row) => ({
      labels,
      present: value.present.slice(row * steps, (row + 1) * steps),
    }));
  };
}

const parseTrigger = (trigger: object) =>
  triggersSchema.parse([{ name: "hot", notify: ["ops"], ...trigger }])[0] as TriggerConfig;

async function replayIncidents(
  trigger: object,
  series: readonly SeriesData[],
  steps: number,
  stepsMax?: number,
  stepMs = MINUTE_MS,
) {
  const range = { fromMs: 0, toMs: (steps - 1) * stepMs, stepMs };
  const replayed = await replayTrigger(parseTrigger(trigger), range, createHistoryQuery(series, stepsMax));
  const reported = replayed.incidents.map(
    ({ labels, fromMs, toMs }) =>
      `${formatAlertSubject(labels)} ${fromMs / MINUTE_MS}-${toMs === undefined ? "" : toMs / MINUTE_MS}`,
  );
  return { ...replayed, reported };
}

describe("a replayed trigger", () => {
  const _ = undefined;
  const gap = [_, _, _, _, _, _, _, _];
  test.each<[string, object, (number | undefined)[], string[]]>([
    ["fires and resolves", { when: "x > 5" }, [1, 9, 9, 1], ["n1 1-3"]],
    ["waits for its `for` duration before firing", { when: "x > 5", for: "2m" }, [9, 9, 1, 9, 9, 9, 9, 1], ["n1 5-7"]],
    [
      "resolves only when its recover condition holds",
      { when: "x > 5", recover: "x < 3" },
      [9, 4, 4, 2, 4, 6],
      ["n1 0-3", "n1 5-"],
    ],
    ["does not resolve while data is missing", { when: "x > 5" }, [9, ...gap, 9, 1], ["n1 0-10"]],
    ["resolves when data resumes below the limit", { when: "x > 5" }, [9, ...gap, 1], ["n1 0-9"]],
    ["applies only to its selected hosts", { when: "x > 5", on: { host: "n[2-9]" } }, [9, 9], []],
    [
      "resolves when count() no longer matches any series",
      { when: "count by (cluster) (x > 5) > 0" },
      [9, 1],
      ["cluster c 0-1"],
    ],
    [
      "applies its per-host limits",
      { when: "x > $limit", limits: { "n[2-9]": 1, n1: 5, default: 1 } },
      [9, 3],
      ["n1 0-1"],
    ],
    ["skips its excluded hosts", { when: "x > 5", on: { host: "n[1-3]", except: "n2" } }, [9, 1], ["n1 0-1"]],
  ])("%s", async (_name, trigger, values, expected) => {
    const { reported } = await replayIncidents(
      trigger,
      [createFakeSeries("x", { cluster: "c", host: "n1" }, values)],
      values.length,
    );
    expect(reported).toEqual(expected);
  });

  test("reports when the data begins", async () => {
    const series = [createFakeSeries("x", { host: "n1" }, [_, _, _, 1, 1])];
    expect(await replayIncidents({ when: "x > 5" }, series, 5)).toMatchObject({
      knownFromMs: 3 * MINUTE_MS,
      incidents: [],
    });
    expect(await replayIncidents({ when: "y > 5" }, series, 5)).toMatchObject({ knownFromMs: undefined });
  });

  test("retries with shorter time ranges when a query is too large", async () => {
    const series = [
      createFakeSeries(
        "x",
        { host: "n1" },
        Array.from({ length: 3_000 }, (_, i) => (i % 1_000 < 100 ? 9 : 1)),
      ),
    ];
    const { reported } = await replayIncidents({ when: "x > 5" }, series, 3_000, 100);
    expect(reported).toEqual(["n1 0-100", "n1 1000-1100", "n1 2000-2100"]);
    await expect(replayIncidents({ when: "x > 5" }, series, 3_000, 10)).rejects.toThrow("too much");
  });

  test("produces one notification for alerts that fire together, and one when they resolve", async () => {
    const series = ["n1", "n2"].map((host) =>
      createFakeSeries("x", { cluster: "c", host }, [1, 9, 9, host === "n1" ? 1 : 9, 1, 1, 1, 1, 1, 1, 1, 1]),
    );
    const replayed = await replayIncidents({ when: "x > 5" }, series, 12);
    const sent = countNotifications([replayed], policySchema.parse({}), ["ops"], 12 * MINUTE_MS);
    expect([sent.total, sent.byTrigger.get("hot")]).toEqual([2, 2]);
    // Without pacing, the two ends are reported separately.
    expect(countNotifications([replayed], policySchema.parse({}), ["ops"], 12 * MINUTE_MS, [], ["ops"]).total).toBe(3);
  });
});

test("predicts the same number of notifications as the engine sends", async () => {
  const triggers = [
    { name: "hot", when: "x > 70", severity: "critical" },
    { name: "asked-for", when: "x > 90", notify: ["ops"] },
    { name: "weekly", when: "x > 60" },
    { name: "host-down", when: "y > 1", severity: "critical" },
  ];
  const h = await Harness.started({ triggers, notifications: {} });
  const hosts = Array.from({ length: 40 }, (_, i) => `n${i}`);
  for (let minute = 0; minute < 30 * 60; minute++) {
    // First, a spike passes across all hosts. Then one host flaps, and another overheats for an unrelated reason.
    const values = Object.fromEntries(hosts.map((host, i) => [host, minute >= 7 * i && minute < 600 ? 80 : 20]));
    const n0 = minute > 900 && minute < 1_000 && minute % 10 < 6 ? 95 : (values["n0"] as number);
    const n1 = minute > 1_200 ? 75 : (values["n1"] as number);
    await h.frame(minute * 60, { ...values, n0, n1, "n1:y": minute > 1_100 && minute < 1_500 ? 5 : 0 });
  }
  const replayed = triggersSchema.parse(triggers).map((trigger): ReplayedTrigger => {
    const incidents: ReplayedIncident[] = [];
    for (const { kind, trigger: name, labels, severity, timeMs } of h.allEvents) {
      if (name !== trigger.name) continue;
      const open = incidents.find(
        (entry) => entry.toMs === undefined && formatAlertSubject(entry.labels) === formatAlertSubject(labels),
      );
      if (kind === "fired") incidents.push({ trigger: name, labels, severity, fromMs: timeMs, toMs: undefined });
      else if (kind === "resolved" && open !== undefined) open.toMs = timeMs;
    }
    return { trigger, incidents, knownFromMs: START_MS };
  });
  const { total, byTrigger } = countNotifications(replayed, policySchema.parse({}), ["ops"], h.clock.nowMs());
  const sent = h.ops.attempts.flatMap(({ reports }) => reports.map(({ trigger }) => trigger));
  const counts = new Map(sent.map((name) => [name, sent.filter((other) => other === name).length]));
  expect(byTrigger).toEqual(counts);
  expect([total, [...counts.keys()].sort()]).toEqual([h.ops.attempts.length, ["asked-for", "host-down", "hot"]]);
});

test.each([
  ["silence", "up == 0", 0],
  ["a fault", "x > 70", 1],
])("counts the notifications about %s during a planned absence", (_what, when, expected) => {
  const [trigger] = triggersSchema.parse([{ name: "t", when, severity: "critical" }]);
  const labels = { cluster: "khab", host: "n1" };
  const incidents = [{ trigger: "t", labels, severity: "critical" as const, fromMs: START_MS, toMs: undefined }];
  const replayed = trigger === undefined ? [] : [{ trigger, incidents, knownFromMs: START_MS }];
  const untilMs = START_MS + 10 * MINUTE_MS;
  expect(countNotifications(replayed, policySchema.parse({}), ["ops"], untilMs, incidents).total).toBe(expected);
});

test.each<[string, object, known: string]>([
  ["for half an hour", { for: "30m" }, "x"],
  ["for two hours", { for: "2h", recover: "x < 2" }, "x"],
  ["at once", {}, "x"],
  [
    "for all hosts together",
    { when: "count by (cluster) (x > 5) > 1", for: "20m" },
    "count by (cluster) (x > 5) > bool 1",
  ],
  ["with a condition that looks back", { when: "x > 3 and max_over_time(x[2h]) > 7", for: "15m" }, "x"],
])("does not miss alerts between two coarse steps: %s", async (_what, changes, decided) => {
  const random = new SeededRandom(7);
  const hosts = Array.from({ length: 5 }, (_, i) => `n${i}`);
  // Generate periods of all lengths, with gaps, over two and a half days.
  const values = hosts.map(() => {
    const generated: (number | undefined)[] = [];
    while (generated.length < 3_600) {
      const value = random.chance(0.1) ? undefined : random.next() * 10;
      generated.push(...new Array(1 + random.below(random.chance(0.3) ? 400 : 45)).fill(value));
    }
    return generated.slice(0, 3_600);
  });
  const series = hosts.map((host, i) => createFakeSeries("x", { cluster: "c", host }, values[i] ?? []));
  const trigger = { when: "x > 5", ...changes };
  const { incidents } = await replayIncidents(trigger, series, 3_600);
  // Evaluate step by step, without splitting the range.
  const config = parseTrigger(trigger);
  const queryHistory = createHistoryQuery(series);
  const queryFullRange = async (query: string) =>
    await queryHistory(query, { fromMs: 0, toMs: 3_599 * MINUTE_MS, stepMs: MINUTE_MS });
  const text = config.when.text;
  const [holds, known, recovers] = [
    await queryFullRange(text),
    await queryFullRange(decided),
    await queryFullRange(config.recover?.text ?? "x"),
  ];
  const expected = holds.flatMap(({ labels }) => {
    const key = JSON.stringify([...labels.entries()]);
    const findPresence = (found: Awaited<ReturnType<RangeQuery>>) =>
      found.find((entry) => JSON.stringify([...entry.labels.entries()]) === key)?.present;
    const timeline = new AlertTimeline(config, Object.fromEntries(labels.entries()));
    for (let step = 0; step < 3_600; step++) {
      timeline.step(step * MINUTE_MS, {
        holds: findPresence(holds)?.[step] === 1,
        isKnown: findPresence(known)?.[step] === 1,
        recovers: config.recover === undefined || findPresence(recovers)?.[step] === 1,
      });
    }
    return timeline.incidents;
  });
  expect(incidents).toEqual(expected.sort((a, b) => a.fromMs - b.fromMs));
  expect(incidents.length).toBeGreaterThan(3);
});

test("produces the same result as the engine", async () => {
  const random = new SeededRandom(Number(process.env["GRATE_SEED"] ?? 1));
  const hosts = ["n1", "n2", "n3"];
  const triggers = [
    { name: "plain", when: "x > 6" },
    { name: "patient", when: "x > 4", for: "45s" },
    { name: "steady", when: "x > 6 and y < 8", for: "15s", recover: "x < 3" },
    { name: "whole", when: "avg by (cluster) (x) > 5" },
  ];
  const steps = Array.from({ length: 200 }, () => hosts.map(() => [random.next() * 10, random.next() * 10] as const));
  const h = await Harness.started({ triggers });
  for (const [i, values] of steps.entries()) {
    const frame = values.flatMap(([x, y], host) => [
      [`${hosts[host]}:x`, x] as const,
      [`${hosts[host]}:y`, y] as const,
    ]);
    await h.frame(i * 15, Object.fromEntries(frame));
  }
  const events = h.allEvents.filter(({ kind }) => kind === "fired" || kind === "resolved");
  const engineEvents = events.map(
    ({ timeMs, kind, trigger, labels }) =>
      `${(timeMs - START_MS) / POLL_MS} ${kind} ${trigger} ${formatAlertSubject(labels)}`,
  );
  const series = hosts.flatMap((host, i) =>
    ["x", "y"].map((name, j) =>
      createFakeSeries(
        name,
        { cluster: "khab", host },
        steps.map((values) => values[i]?.[j]),
        POLL_MS,
      ),
    ),
  );
  const replayEvents: string[] = [];
  for (const trigger of triggers) {
    for (const { labels, fromMs, toMs } of (await replayIncidents(trigger, series, steps.length, undefined, POLL_MS))
      .incidents) {
      const what = `${trigger.name} ${formatAlertSubject(labels)}`;
      replayEvents.push(
        `${fromMs / POLL_MS} fired ${what}`,
        ...(toMs === undefined ? [] : [`${toMs / POLL_MS} resolved ${what}`]),
      );
    }
  }
  expect(replayEvents.sort()).toEqual(engineEvents.sort());
  expect(engineEvents.length).toBeGreaterThan(100);
});

test.each(["*", "n?", "n1", "*1", "n*", "n[1-3]", "10", "n1.a", "node[01-12,20]", "n[1-3]x*", "a.b,c+d", "[7]"])(
  "%s matches the same names as its regular expression",
  (pattern) => {
    const names = [
      "n1",
      "n1.a.org",
      "n1.7",
      "x.n1.org",
      "x.n1",
      "n10.a.org",
      "10.0.0.1",
      "n2x",
      "n2xy",
      "node01",
      "node1",
      "node12",
      "node13",
      "node20",
      "a.b",
      "aXb",
      "c+d",
      "ccd",
      "7",
      "[7]x",
    ];
    const expression = new RegExp(`^(?:${toHostRegex([pattern])})$`);
    expect(names.filter((name) => expression.test(name))).toEqual(names.filter(compileHostPatterns([pattern])));
  },
);
