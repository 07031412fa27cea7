/** Tests how triggers use scheduler reports, in a full engine. */
import { describe, expect, test } from "vitest";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import { createNode, createReport, ScheduledCluster } from "./scheduled-cluster.js";

const MINUTE = 60;
const JOB: Job = {
  id: "1",
  name: "wrf",
  user: "eva",
  account: "",
  partition: "batch",
  state: "running",
  nodes: ["cn1"],
  cores: 32,
  gpus: 0,
  submitMs: 0,
  startMs: 0,
  endMs: 0,
  limitMs: 0,
};
const DOWN = { name: "host-down", when: "up == 0", notify: ["ops"] };

const listNotifications = ({ surviving }: ScheduledCluster) =>
  surviving.ops.attempts.flatMap(({ reports }) => reports.map(({ kind, place }) => `${kind} ${place}`));

describe("a silent scheduler's values are retained temporarily and then become unknown", () => {
  test.each([
    // cn1 is idle regardless of the scheduler. cn2 may have a job by now, but that possibility must not fire an alert.
    ["load_one < 0.1 unless on (cluster, host) node_allocated == 0", "firing idle cn1"],
    ["load_one < 0.1 and on (cluster, host) node_allocated == 1", "unknown idle cn1"],
  ])("evaluates %s", async (when, expectedAlert) => {
    const cluster = await ScheduledCluster.start([{ name: "idle", when, notify: ["ops"] }]);
    const loads = { cn1: 0, cn2: 0 };
    cluster.reportNodes(createNode("cn1", { allocatedCores: 32 }), createNode("cn2"));
    await cluster.deliverFrame(0, loads);
    await cluster.deliverFrame(15, loads);
    expect(cluster.alerts).toEqual(["firing idle cn1"]);
    await cluster.deliverFrame(MINUTE, loads);
    expect(cluster.alerts).toEqual(["firing idle cn1"]);
    await cluster.deliverFrame(3 * MINUTE, loads);
    expect(cluster.alerts).toEqual([expectedAlert]);
    expect(listNotifications(cluster)).toEqual(["firing cn1"]);
    cluster.reportNodes(createNode("cn1"), createNode("cn2", { allocatedCores: 32 }));
    await cluster.deliverFrame(15, loads);
    expect(cluster.alerts).toEqual(["firing idle cn2"]);
  });
});

test.each([
  ["drained", "drained: new memory"],
  ["powered-down", "powered down to save energy: new memory"],
] as const)("does not send a host-down notification for a host that is %s", async (state, reason) => {
  const cluster = await ScheduledCluster.start([DOWN]);
  await cluster.deliverFrame(0, { cn1: 1, cn2: 1, cn3: 1 });
  for (let minute = 0; minute < 5; minute++) {
    cluster.reportNodes(createNode("cn1", { state, reason: "new memory" }), createNode("cn2"), createNode("cn3"));
    await cluster.deliverFrame(MINUTE, { cn3: 1 });
  }
  expect(cluster.alerts.sort()).toEqual(["firing host-down cn1", "firing host-down cn2"]);
  expect(listNotifications(cluster)).toEqual(["firing cn2"]);
  expect(cluster.alerting.reporting.incidents().flatMap(({ suppressed }) => suppressed)).toEqual([
    { reason: `planned absence: ${reason}`, count: 1 },
  ]);
});

describe("queue-stalled", () => {
  const REASONS = { count: 3, reasons: [] };

  /**
   * Runs the cluster for the given number of minutes and returns its alerts.
   * @param startedAt the minutes at which a job starts
   * @param silentFrom the minute from which the scheduler does not respond
   */
  async function getAlertsAfter(
    minutes: number,
    startable: number,
    startedAt: readonly number[],
    silentFrom = minutes,
  ) {
    const cluster = await ScheduledCluster.start([{ name: "queue-stalled", notify: ["ops"] }]);
    const startMs = cluster.surviving.clock.nowMs();
    let startedMs = startMs;
    for (let minute = 0; minute < minutes; minute++) {
      if (startedAt.includes(minute)) startedMs = startMs + minute * 60_000;
      const job = { ...JOB, startMs: startedMs };
      const report = { jobs: [job], waiting: { ...REASONS, startable } };
      if (minute < silentFrom) cluster.state.accept(createReport(cluster.surviving.clock.nowMs(), report));
      await cluster.deliverFrame(MINUTE, { cn1: 0 });
    }
    return cluster.alerts;
  }

  test.each<[string, Parameters<typeof getAlertsAfter>, string[]]>([
    ["fires when no job has started for half an hour", [33, 2, []], ["firing queue-stalled source slurm"]],
    ["is pending for the first half hour", [25, 2, []], ["pending queue-stalled source slurm"]],
    ["stays pending when a job starts in the meantime", [33, 2, [15]], ["pending queue-stalled source slurm"]],
    ["does not fire when no waiting job fits on the idle nodes", [60, 0, []], []],
    ["does not fire when the scheduler is not responding", [60, 2, [], 10], []],
  ])("%s", async (_what, parameters, expected) => {
    expect(await getAlertsAfter(...parameters)).toEqual(expected);
  });
});

describe("an alert on a host with a partition keeps firing", () => {
  const HOT = { name: "hot", when: "load_one > 50", notify: ["ops"] };
  const startWithFiringAlert = async () => {
    const cluster = await ScheduledCluster.start([HOT]);
    cluster.reportNodes(createNode("cn1", { partitions: ["batch"] }));
    await cluster.deliverFrame(0, { cn1: 90 });
    await cluster.deliverFrame(15, { cn1: 90 });
    expect(cluster.alerts).toEqual(["firing hot cn1"]);
    return cluster;
  };

  test("after a restart, before the scheduler has responded", async () => {
    const cluster = await (await startWithFiringAlert()).killAndRestart();
    await cluster.deliverFrame(15, { cn1: 90 });
    expect(cluster.alerts).toEqual(["firing hot cn1"]);
    expect(listNotifications(cluster)).toEqual(["firing cn1"]);
  });

  test("when the partition changes", async () => {
    const cluster = await startWithFiringAlert();
    cluster.reportNodes(createNode("cn1", { partitions: ["long"] }));
    await cluster.deliverFrame(15, { cn1: 90 });
    expect(cluster.alerts).toEqual(["firing hot cn1"]);
    expect(listNotifications(cluster)).toEqual(["firing cn1"]);
  });
});
