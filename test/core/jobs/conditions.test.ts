/** Tests the firing conditions of the triggers for scheduler-managed hosts. */
import { expect, test } from "vitest";
import { triggersSchema } from "../../../triggers/config.js";
import { type Nodes, ScheduledHosts } from "../../triggers/jobs/nodes.js";
import { Harness } from "../../triggers/support/harness.js";

const USED = (percent: number) => ({
  "node1:cpu_user": percent,
  "node1:cpu_nice": 0,
  "node1:load_fifteen": 0,
  "node1:cpu_idle": 99,
});
const ALLOCATED_NODES: Nodes = { node1: { allocated: 32 } };
const FREE_NODES: Nodes = { node1: { allocated: 0 } };

/**
 * A list of phases. Each phase has a duration in minutes, the scheduler's data ("silent" for none), measurements, and
 * whether the trigger is firing afterwards.
 */
type Scenario = readonly (readonly [
  minutes: number,
  nodes: Nodes | "silent",
  values: Record<string, number>,
  fires: boolean,
])[];

test.each<[trigger: string, what: string, scenario: Scenario]>([
  [
    "allocated-but-idle",
    "fires after an hour, until the host is used",
    [
      [59, ALLOCATED_NODES, USED(1), false],
      [3, ALLOCATED_NODES, USED(1), true],
      [1, ALLOCATED_NODES, USED(60), false],
    ],
  ],
  [
    "allocated-but-idle",
    "fires until the job ends",
    [
      [62, ALLOCATED_NODES, USED(1), true],
      [1, FREE_NODES, USED(1), false],
    ],
  ],
  ["allocated-but-idle", "does not fire for a free host", [[90, FREE_NODES, USED(1), false]]],
  [
    "allocated-but-idle",
    "does not fire for one allocated core that is used",
    [[90, { node1: { allocated: 1 } }, USED(3.1), false]],
  ],
  [
    "allocated-but-idle",
    "fires if only one of 16 allocated cores is used",
    [[90, { node1: { allocated: 16 } }, USED(3.1), true]],
  ],
  [
    "allocated-but-idle",
    "does not fire for low-priority processes",
    [[90, ALLOCATED_NODES, { ...USED(1), "node1:cpu_nice": 90 }, false]],
  ],
  [
    "allocated-but-idle",
    "does not fire if gmond measures a busy GPU",
    [[90, ALLOCATED_NODES, { ...USED(1), "node1:gpu0_util": 0, "node1:gpu1_util": 80 }, false]],
  ],
  [
    "allocated-but-idle",
    "does not fire if DCGM measures a busy GPU",
    [[90, ALLOCATED_NODES, { ...USED(1), "node1:DCGM_FI_DEV_GPU_UTIL": 80 }, false]],
  ],
  [
    "allocated-but-idle",
    "does not fire if nvidia-smi measures a busy GPU",
    [[90, ALLOCATED_NODES, { ...USED(1), "node1:nvidia_smi_utilization_gpu_ratio": 0.8 }, false]],
  ],
  [
    "allocated-but-idle",
    "fires if all GPUs are idle",
    [[90, ALLOCATED_NODES, { ...USED(1), "node1:gpu0_util": 0 }, true]],
  ],
  [
    "allocated-but-idle",
    "raises no new alerts while the scheduler is silent",
    [
      [30, ALLOCATED_NODES, USED(1), false],
      [90, "silent", USED(1), false],
    ],
  ],
  [
    "allocated-but-idle",
    "keeps its alerts while the scheduler is silent",
    [
      [62, ALLOCATED_NODES, USED(1), true],
      [90, "silent", USED(1), true],
    ],
  ],
  ["allocated-but-idle", "does not fire without a scheduler", [[90, {}, USED(1), false]]],
  [
    "busy-without-job",
    "fires for a free host that is computing",
    [
      [29, FREE_NODES, USED(50), false],
      [3, FREE_NODES, USED(50), true],
      [1, ALLOCATED_NODES, USED(50), false],
    ],
  ],
  ["busy-without-job", "does not fire without a scheduler", [[90, {}, USED(50), false]]],
  ["idle-node", "fires without a scheduler", [[125, {}, { ...USED(0), "node1:load_five": 0 }, true]]],
  ["idle-node", "does not fire with a scheduler", [[125, FREE_NODES, { ...USED(0), "node1:load_five": 0 }, false]]],
])("%s: %s", async (name, _name, scenario) => {
  const h = await Harness.started({ triggers: [{ name }] });
  const hosts = new ScheduledHosts(h);
  const firingStates: boolean[] = [];
  for (const [minutes, nodes, values] of scenario) {
    hosts.isSilent = nodes === "silent";
    if (nodes !== "silent") hosts.nodes = nodes;
    await hosts.runMinutes(minutes, values);
    firingStates.push(h.alerts.some((alert) => !alert.startsWith("pending")));
  }
  expect(firingStates).toEqual(scenario.map(([, , , fires]) => fires));
});

test("reports a drained host and its drain reason after a week, even though its absence is planned", async () => {
  const [usual] = triggersSchema.parse([{ name: "drained-and-forgotten" }]);
  expect(usual?.forMs).toBe(7 * 24 * 3_600_000);
  const plannedAbsence = [{ file: "/etc/away" }];
  const triggers = [{ name: "drained-and-forgotten", for: "1h", notify: ["ops"] }];
  const h = await Harness.started({ triggers, plannedAbsence, readText: async () => "node1 drained" });
  const hosts = new ScheduledHosts(h);
  hosts.nodes = { node1: { allocated: 0, state: "drained", reason: "bad memory" }, node2: { allocated: 0 } };
  const up = { node1: 1, node2: 1 };
  await hosts.runMinutes(32, up);
  hosts.isSilent = true;
  await hosts.runMinutes(120, up);
  hosts.isSilent = false;
  // The scheduler's last data stays valid for the first two minutes of silence.
  await hosts.runMinutes(25, up);
  expect(h.alerts).toEqual(["pending drained-and-forgotten node1"]);
  await hosts.runMinutes(6, up);
  expect(h.ops.notified).toEqual(["firing drained-and-forgotten node1"]);
  expect(h.ops.attempts[0]?.reports[0]?.items[0]?.description).toBe("drained: bad memory");
  hosts.isSilent = true;
  await hosts.runMinutes(120, up);
  expect(h.alerts).toEqual(["unknown drained-and-forgotten node1"]);
  hosts.isSilent = false;
  hosts.nodes = { node1: { allocated: 0 }, node2: { allocated: 0 } };
  await hosts.runMinutes(2, up);
  expect(h.alerts).toEqual([]);
  expect(h.events).toContain("resolved drained-and-forgotten node1");
});
