/** Tests the control port's responses about idle hosts, and about a single host. */

import { describe, expect, test } from "vitest";
import { PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import { explainResponseSchema, idleResponseSchema } from "../../../core/control-port/idle-response.js";
import { ALLOCATED_BUT_IDLE } from "../../../core/jobs/conditions.js";
import type { Alert } from "../../../core/model/alerts/alert.js";
import type { ClusterReachability } from "../../../core/model/hosts/liveness.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { IdleExplainer } from "../../../triggers/jobs/idle-explainer.js";
import { IdleHandlers } from "../../../triggers/jobs/idle-handlers.js";
import { createCaller } from "../../support/callers.js";
import { createMemoryQueryPort } from "../../support/memory-query-port.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { BUSY, createAllocation, createJob, createMeasurements, IDLE } from "./cluster.js";

const EVA = createCaller("eva");

const createAlert = (host: string, activeAtMs: number, changes: Partial<Alert> = {}): Alert => ({
  trigger: ALLOCATED_BUT_IDLE,
  labels: { cluster: "khab", host },
  severity: "warning",
  state: "firing",
  condition: "",
  evidence: "cpu_user = 0.1 %",
  activeAtMs,
  firedAtMs: activeAtMs,
  incident: "1",
  ...changes,
});

function setUp(
  alerts: (nowMs: number) => Alert[],
  triggers = [ALLOCATED_BUT_IDLE],
  response: ClusterReachability = {},
) {
  const clock = new VirtualClock();
  const nowMs = clock.nowMs();
  const series = [
    ...createMeasurements(nowMs, {
      node1: IDLE,
      node2: { ...BUSY, disk_full_seconds: 7_200 },
      node3: IDLE,
      node4: { ...IDLE, host_silence_seconds: 600 },
    }),
  ];
  const port = createMemoryQueryPort(series, clock);
  let queries = 0;
  const countingQueries = {
    query(...executed: Parameters<typeof port.query>) {
      queries++;
      return port.query(...executed);
    },
  };
  const job = createJob({ hosts: ["node1", "node2"], startMs: nowMs - 9 * HOUR_MS });
  const allocation = createAllocation(() => [job]);
  const handlers = new IdleHandlers({
    alerts: () => alerts(nowMs),
    triggers: () => triggers,
    notes: () => [],
    allocation,
    queries: countingQueries,
    clock,
    names: PLAIN_HOST_NAMES,
    explainer: new IdleExplainer({ queries: countingQueries, allocation, clock }),
    hosts: () => new Map([["khab", ["node1", "node2", "node3", "node4"]]]),
    getReachability: () => response,
    findJob: () => job,
    createRedactor:
      ({ name }) =>
      (job) =>
        name === EVA.name ? job : { ...job, id: "key", name: "", user: "" },
  });
  return { handlers, clock, nowMs, job, queries: () => queries };
}

describe("GET /explain-job", () => {
  test("explains a job's underused hosts without an alert, and needs few queries for busy hosts", async () => {
    const { handlers, job, queries } = setUp(() => []);
    expect(await handlers.explainJob({ ...job, id: "1", hosts: ["node2"], cores: 32 })).toEqual({ idle: [] });
    expect(queries()).toBe(3);
    const { idle } = await handlers.reads["/explain-job"].read(new URLSearchParams(), EVA);
    expect(idle).toMatchObject([{ host: "node1", jobs: ["48213"], reason: "few-hosts-used" }]);
    const initialQueryCount = queries();
    await handlers.explainJob(job);
    expect(queries()).toBe(initialQueryCount);
  });

  test("explains a finished job even though its hosts are no longer allocated to it", async () => {
    const { handlers, job, nowMs } = setUp(() => []);
    const { idle } = await handlers.explainJob({ ...job, id: "1", hosts: ["node2", "node3"], endMs: nowMs - 60_000 });
    expect(idle).toMatchObject([{ host: "node3", jobs: ["1"], sinceMs: nowMs - 31 * 60_000 }]);
  });

  test("does not blame a short job for idle time before it started, unless an alert is firing", async () => {
    for (const hosts of [[], ["node1"]]) {
      const { handlers, job, nowMs } = setUp((now) => hosts.map((host) => createAlert(host, now)));
      const { idle } = await handlers.explainJob({ ...job, startMs: nowMs - 29 * 60_000 });
      expect(idle.map(({ host }) => host)).toEqual(hosts);
    }
  });
});

describe("GET /idle", () => {
  test("lists the idle hosts found by the trigger, along with their jobs", async () => {
    const { handlers, nowMs } = setUp((now) => [
      createAlert("node1", now - 2 * HOUR_MS),
      createAlert("node3", now, { state: "pending" }),
      createAlert("node2", now, { trigger: "cpu-too-hot" }),
    ]);
    const response = idleResponseSchema.parse(
      JSON.parse(JSON.stringify(await handlers.reads["/idle"].read(new URLSearchParams(), EVA))),
    );
    expect(response).toMatchObject({
      idle: [
        { cluster: "khab", host: "node1", jobs: ["48213"], sinceMs: nowMs - 2 * HOUR_MS, reason: "few-hosts-used" },
      ],
      jobs: [{ id: "48213", user: "eva", hosts: 2 }],
      isWatched: true,
    });
  });

  test("hides names that a reader may not see, without repeating the queries for each reader", async () => {
    const { handlers, queries } = setUp((now) => [createAlert("node1", now)]);
    await handlers.idle(EVA);
    const initialQueryCount = queries();
    const { idle, jobs } = await handlers.idle(createCaller("tom", "user", "own"));
    expect([idle[0]?.jobs, jobs]).toEqual([["key"], [expect.objectContaining({ id: "key", name: "", user: "" })]]);
    expect(queries()).toBe(initialQueryCount);
  });

  test("recomputes the list only every few seconds, regardless of the number of readers", async () => {
    const { handlers, clock, queries } = setUp((now) => [createAlert("node1", now)]);
    await Promise.all([handlers.idle(EVA), handlers.idle(EVA)]);
    const initialQueryCount = queries();
    await clock.advance(14_000);
    await handlers.idle(EVA);
    expect(queries()).toBe(initialQueryCount);
    await clock.advance(2_000);
    await handlers.idle(EVA);
    expect(queries()).toBe(2 * initialQueryCount);
  });

  test("runs no queries if no host is idle, and reports whether the trigger is enabled", async () => {
    const { handlers, queries } = setUp(() => [], []);
    expect(await handlers.idle(EVA)).toEqual({ idle: [], jobs: [], isWatched: false });
    expect(queries()).toBe(0);
  });

  test("lists hosts beyond the limit without explaining them", async () => {
    const { handlers } = setUp((now) => Array.from({ length: 502 }, (_, i) => createAlert(`x${i}`, now)));
    const { idle } = await handlers.idle(EVA);
    expect(idle).toHaveLength(502);
    expect(idle.at(-1)).toMatchObject({ reason: "not-looked-at", words: { most: 500 } });
  });
});

describe("GET /explain", () => {
  const explainHost = async (host: string, alerts: (now: number) => Alert[] = () => []) => {
    const found = await setUp(alerts).handlers.reads["/explain"].read(new URLSearchParams({ host }), EVA);
    return explainResponseSchema.parse(JSON.parse(JSON.stringify(found))).hosts;
  };

  test.each<[string, string, object]>([
    ["an idle host", "node1", { silentS: 0, jobs: [{ id: "48213" }], finding: { reason: "few-hosts-used" } }],
    [
      "a busy host whose disk is filling up",
      "node2",
      { silentS: 0, diskFullS: 7_200, jobs: [{ id: "48213" }], finding: null },
    ],
    ["a free host", "node3", { diskFullS: null, jobs: [], finding: null, node: { allocatedCores: 0 } }],
    ["a dead host", "node4", { silentS: 600, finding: null }],
    ["a host given by the scheduler's name", "NODE1.cluster.local", { host: "node1" }],
  ])("explains %s", async (_what, host, expected) => {
    expect(await explainHost(host)).toMatchObject([expected]);
  });

  test("omits the names of other users' jobs", async () => {
    const tom = createCaller("tom", "user", "own");
    const { hosts } = await setUp(() => []).handlers.explain("node1", tom);
    expect(hosts).toMatchObject([{ jobs: [{ id: "key", name: "", user: "" }], finding: { jobs: ["key"] } }]);
  });

  test("includes the host's alerts", async () => {
    const createHotAlerts = (now: number) => [
      createAlert("node2", now, { trigger: "cpu-too-hot" }),
      createAlert("node1", now),
    ];
    expect((await explainHost("node2", createHotAlerts))[0]?.alerts).toMatchObject([
      { trigger: "cpu-too-hot", state: "firing" },
    ]);
  });

  test("includes alerts that have no cluster", async () => {
    const createClusterlessAlerts = (now: number) => [
      createAlert("node2", now, { trigger: "hot", labels: { host: "node2" } }),
    ];
    expect((await explainHost("node2", createClusterlessAlerts))[0]?.alerts).toMatchObject([{ trigger: "hot" }]);
    expect((await explainHost("node1", createClusterlessAlerts))[0]?.alerts).toEqual([]);
  });

  test("reports when no source is responding for the host's cluster", async () => {
    const silent = { answeredMs: 5_000, silentSources: ["gmond1"] };
    const { hosts } = await setUp(() => [], [], silent).handlers.explain("node2", EVA);
    expect(hosts).toMatchObject([{ host: "node2", silentS: 0, unanswered: silent }]);
  });

  test("handles an unknown host", async () => {
    expect(await explainHost("node99")).toEqual([]);
    await expect(explainHost("")).rejects.toThrow("a host name is required");
  });
});
