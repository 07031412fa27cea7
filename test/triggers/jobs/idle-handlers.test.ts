/** What the control port answers about idle hosts, and about a single host. */

import { describe, expect, test } from "vitest";
import { PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import { explainAnswerSchema, idleAnswerSchema } from "../../../core/control-port/idle-response.js";
import { ALLOCATED_BUT_IDLE } from "../../../core/jobs/conditions.js";
import type { Alert } from "../../../core/model/alerts/alert.js";
import type { ClusterAnswer } from "../../../core/model/hosts/liveness.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { IdleExplainer } from "../../../triggers/jobs/idle-explainer.js";
import { IdleAnswers } from "../../../triggers/jobs/idle-handlers.js";
import { caller } from "../../support/callers.js";
import { memoryQueryPort } from "../../support/memory-query-port.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { allocationOf, BUSY, IDLE, jobOf, measured } from "./cluster.js";

const EVA = caller("eva");

const alertOf = (host: string, activeAtMs: number, changes: Partial<Alert> = {}): Alert => ({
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

function made(alerts: (nowMs: number) => Alert[], triggers = [ALLOCATED_BUT_IDLE], answer: ClusterAnswer = {}) {
  const clock = new VirtualClock();
  const nowMs = clock.nowMs();
  const series = [
    ...measured(nowMs, {
      node1: IDLE,
      node2: { ...BUSY, disk_full_seconds: 7_200 },
      node3: IDLE,
      node4: { ...IDLE, host_silence_seconds: 600 },
    }),
  ];
  const port = memoryQueryPort(series, clock);
  let queries = 0;
  const counted = {
    query(...asked: Parameters<typeof port.query>) {
      queries++;
      return port.query(...asked);
    },
  };
  const job = jobOf({ hosts: ["node1", "node2"], startMs: nowMs - 9 * HOUR_MS });
  const allocation = allocationOf(() => [job]);
  const answers = new IdleAnswers({
    alerts: () => alerts(nowMs),
    triggers: () => triggers,
    notes: () => [],
    allocation,
    queries: counted,
    clock,
    names: PLAIN_HOST_NAMES,
    explainer: new IdleExplainer({ queries: counted, allocation, clock }),
    hosts: () => new Map([["khab", ["node1", "node2", "node3", "node4"]]]),
    answerOf: () => answer,
    jobOf: () => job,
    shownTo:
      ({ name }) =>
      (job) =>
        name === EVA.name ? job : { ...job, id: "key", name: "", user: "" },
  });
  return { answers, clock, nowMs, job, queries: () => queries };
}

describe("GET /explain-job", () => {
  test("explains the hosts that a job hardly uses, without an alert and with few queries for the others", async () => {
    const { answers, job, queries } = made(() => []);
    expect(await answers.explainJob({ ...job, id: "1", hosts: ["node2"], cores: 32 })).toEqual({ idle: [] });
    expect(queries()).toBe(3);
    const { idle } = await answers.reads["/explain-job"].read(new URLSearchParams(), EVA);
    expect(idle).toMatchObject([{ host: "node1", jobs: ["48213"], reason: "few-hosts-used" }]);
    const once = queries();
    await answers.explainJob(job);
    expect(queries()).toBe(once);
  });

  test("an ended job is explained, although its hosts are no longer allocated to it", async () => {
    const { answers, job, nowMs } = made(() => []);
    const { idle } = await answers.explainJob({ ...job, id: "1", hosts: ["node2", "node3"], endMs: nowMs - 60_000 });
    expect(idle).toMatchObject([{ host: "node3", jobs: ["1"], sinceMs: nowMs - 31 * 60_000 }]);
  });

  test("a short job is not blamed for the time before it, unless an alert fires", async () => {
    for (const hosts of [[], ["node1"]]) {
      const { answers, job, nowMs } = made((now) => hosts.map((host) => alertOf(host, now)));
      const { idle } = await answers.explainJob({ ...job, startMs: nowMs - 29 * 60_000 });
      expect(idle.map(({ host }) => host)).toEqual(hosts);
    }
  });
});

describe("GET /idle", () => {
  test("lists hosts that the trigger has found, with their jobs", async () => {
    const { answers, nowMs } = made((now) => [
      alertOf("node1", now - 2 * HOUR_MS),
      alertOf("node3", now, { state: "pending" }),
      alertOf("node2", now, { trigger: "cpu-too-hot" }),
    ]);
    const answer = idleAnswerSchema.parse(
      JSON.parse(JSON.stringify(await answers.reads["/idle"].read(new URLSearchParams(), EVA))),
    );
    expect(answer).toMatchObject({
      idle: [
        { cluster: "khab", host: "node1", jobs: ["48213"], sinceMs: nowMs - 2 * HOUR_MS, reason: "few-hosts-used" },
      ],
      jobs: [{ id: "48213", user: "eva", hosts: 2 }],
      isWatched: true,
    });
  });

  test("shows each reader only permitted names, with a single search", async () => {
    const { answers, queries } = made((now) => [alertOf("node1", now)]);
    await answers.idle(EVA);
    const once = queries();
    const { idle, jobs } = await answers.idle(caller("tom", "user", "own"));
    expect([idle[0]?.jobs, jobs]).toEqual([["key"], [expect.objectContaining({ id: "key", name: "", user: "" })]]);
    expect(queries()).toBe(once);
  });

  test("is recalculated after some seconds, however many readers ask", async () => {
    const { answers, clock, queries } = made((now) => [alertOf("node1", now)]);
    await Promise.all([answers.idle(EVA), answers.idle(EVA)]);
    const once = queries();
    await clock.advance(14_000);
    await answers.idle(EVA);
    expect(queries()).toBe(once);
    await clock.advance(2_000);
    await answers.idle(EVA);
    expect(queries()).toBe(2 * once);
  });

  test("needs no query if nothing is idle, and says whether the trigger is on", async () => {
    const { answers, queries } = made(() => [], []);
    expect(await answers.idle(EVA)).toEqual({ idle: [], jobs: [], isWatched: false });
    expect(queries()).toBe(0);
  });

  test("lists hosts beyond the limit without explaining them", async () => {
    const { answers } = made((now) => Array.from({ length: 502 }, (_, i) => alertOf(`x${i}`, now)));
    const { idle } = await answers.idle(EVA);
    expect(idle).toHaveLength(502);
    expect(idle.at(-1)).toMatchObject({ reason: "not-looked-at", words: { most: 500 } });
  });
});

describe("GET /explain", () => {
  const explained = async (host: string, alerts: (now: number) => Alert[] = () => []) => {
    const found = await made(alerts).answers.reads["/explain"].read(new URLSearchParams({ host }), EVA);
    return explainAnswerSchema.parse(JSON.parse(JSON.stringify(found))).hosts;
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
    ["by the scheduler's name", "NODE1.cluster.local", { host: "node1" }],
  ])("%s", async (_what, host, expected) => {
    expect(await explained(host)).toMatchObject([expected]);
  });

  test("without the names of other people's jobs", async () => {
    const tom = caller("tom", "user", "own");
    const { hosts } = await made(() => []).answers.explain("node1", tom);
    expect(hosts).toMatchObject([{ jobs: [{ id: "key", name: "", user: "" }], finding: { jobs: ["key"] } }]);
  });

  test("with its alerts", async () => {
    const hot = (now: number) => [alertOf("node2", now, { trigger: "cpu-too-hot" }), alertOf("node1", now)];
    expect((await explained("node2", hot))[0]?.alerts).toMatchObject([{ trigger: "cpu-too-hot", state: "firing" }]);
  });

  test("with alerts that have no cluster", async () => {
    const mean = (now: number) => [alertOf("node2", now, { trigger: "hot", labels: { host: "node2" } })];
    expect((await explained("node2", mean))[0]?.alerts).toMatchObject([{ trigger: "hot" }]);
    expect((await explained("node1", mean))[0]?.alerts).toEqual([]);
  });

  test("while no source answers for its cluster", async () => {
    const silent = { answeredMs: 5_000, silentSources: ["gmond1"] };
    const { hosts } = await made(() => [], [], silent).answers.explain("node2", EVA);
    expect(hosts).toMatchObject([{ host: "node2", silentS: 0, unanswered: silent }]);
  });

  test("an unknown host", async () => {
    expect(await explained("node99")).toEqual([]);
    await expect(explained("")).rejects.toThrow("expected the name of a host");
  });
});
