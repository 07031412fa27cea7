/** How triggers use what a scheduler reports, in a whole engine. */
import { describe, expect, test } from "vitest";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import { nodeOf, reportOf, ScheduledCluster } from "./scheduled-cluster.js";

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

const notified = ({ kept }: ScheduledCluster) =>
  kept.ops.attempts.flatMap(({ reports }) => reports.map(({ kind, place }) => `${kind} ${place}`));

describe("reports from a silent scheduler are kept, then unknown to", () => {
  test.each([
    // With or without the scheduler, cn1 is idle; cn2 may have a job by now, which is no reason to fire.
    ["load_one < 0.1 unless on (cluster, host) node_allocated == 0", "firing idle cn1"],
    ["load_one < 0.1 and on (cluster, host) node_allocated == 1", "unknown idle cn1"],
  ])("%s", async (when, unknown) => {
    const world = await ScheduledCluster.started([{ name: "idle", when, notify: ["ops"] }]);
    const loads = { cn1: 0, cn2: 0 };
    world.says(nodeOf("cn1", { allocatedCores: 32 }), nodeOf("cn2"));
    await world.frame(0, loads);
    await world.frame(15, loads);
    expect(world.alerts).toEqual(["firing idle cn1"]);
    await world.frame(MINUTE, loads);
    expect(world.alerts).toEqual(["firing idle cn1"]);
    await world.frame(3 * MINUTE, loads);
    expect(world.alerts).toEqual([unknown]);
    expect(notified(world)).toEqual(["firing cn1"]);
    world.says(nodeOf("cn1"), nodeOf("cn2", { allocatedCores: 32 }));
    await world.frame(15, loads);
    expect(world.alerts).toEqual(["firing idle cn2"]);
  });
});

test.each([
  ["drained", "drained: new memory"],
  ["powered-down", "powered down to save energy: new memory"],
] as const)("nobody is notified that a host is down if it is %s", async (state, why) => {
  const world = await ScheduledCluster.started([DOWN]);
  await world.frame(0, { cn1: 1, cn2: 1, cn3: 1 });
  for (let minute = 0; minute < 5; minute++) {
    world.says(nodeOf("cn1", { state, reason: "new memory" }), nodeOf("cn2"), nodeOf("cn3"));
    await world.frame(MINUTE, { cn3: 1 });
  }
  expect(world.alerts.sort()).toEqual(["firing host-down cn1", "firing host-down cn2"]);
  expect(notified(world)).toEqual(["firing cn2"]);
  expect(world.alerting.reporting.incidents().flatMap(({ suppressed }) => suppressed)).toEqual([
    { reason: `planned absence: ${why}`, count: 1 },
  ]);
});

describe("queue-stalled", () => {
  const REASONS = { count: 3, reasons: [] };

  /** @param startedAt minutes at which a job starts @param silentFrom minute from which the scheduler does not answer */
  async function alertsAfter(minutes: number, startable: number, startedAt: readonly number[], silentFrom = minutes) {
    const world = await ScheduledCluster.started([{ name: "queue-stalled", notify: ["ops"] }]);
    const startMs = world.kept.clock.nowMs();
    let startedMs = startMs;
    for (let minute = 0; minute < minutes; minute++) {
      if (startedAt.includes(minute)) startedMs = startMs + minute * 60_000;
      const job = { ...JOB, startMs: startedMs };
      const report = { jobs: [job], waiting: { ...REASONS, startable } };
      if (minute < silentFrom) world.state.accept(reportOf(world.kept.clock.nowMs(), report));
      await world.frame(MINUTE, { cn1: 0 });
    }
    return world.alerts;
  }

  test.each<[string, Parameters<typeof alertsAfter>, string[]]>([
    ["no job has started for half an hour", [33, 2, []], ["firing queue-stalled source slurm"]],
    ["less than half an hour", [25, 2, []], ["pending queue-stalled source slurm"]],
    ["a job has started meanwhile", [33, 2, [15]], ["pending queue-stalled source slurm"]],
    ["nothing fits on idle nodes", [60, 0, []], []],
    ["the scheduler does not answer", [60, 2, [], 10], []],
  ])("%s", async (_what, parameters, expected) => {
    expect(await alertsAfter(...parameters)).toEqual(expected);
  });
});

describe("an alert of a host with a partition continues", () => {
  const HOT = { name: "hot", when: "load_one > 50", notify: ["ops"] };
  const fired = async () => {
    const world = await ScheduledCluster.started([HOT]);
    world.says(nodeOf("cn1", { partitions: ["batch"] }));
    await world.frame(0, { cn1: 90 });
    await world.frame(15, { cn1: 90 });
    expect(world.alerts).toEqual(["firing hot cn1"]);
    return world;
  };

  test("after a restart, although the scheduler has not answered yet", async () => {
    const world = await (await fired()).killed();
    await world.frame(15, { cn1: 90 });
    expect(world.alerts).toEqual(["firing hot cn1"]);
    expect(notified(world)).toEqual(["firing cn1"]);
  });

  test("when the partition changes", async () => {
    const world = await fired();
    world.says(nodeOf("cn1", { partitions: ["long"] }));
    await world.frame(15, { cn1: 90 });
    expect(world.alerts).toEqual(["firing hot cn1"]);
    expect(notified(world)).toEqual(["firing cn1"]);
  });
});
