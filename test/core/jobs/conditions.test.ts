/** When triggers about a scheduler's hosts fire. */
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
const HELD: Nodes = { node1: { allocated: 32 } };
const FREE: Nodes = { node1: { allocated: 0 } };

/** Minutes, the scheduler's data ("silent" for none), measurements, and whether the trigger fires then. */
type Story = readonly (readonly [
  minutes: number,
  nodes: Nodes | "silent",
  values: Record<string, number>,
  fires: boolean,
])[];

test.each<[trigger: string, what: string, story: Story]>([
  [
    "allocated-but-idle",
    "after an hour, until it is used",
    [
      [59, HELD, USED(1), false],
      [3, HELD, USED(1), true],
      [1, HELD, USED(60), false],
    ],
  ],
  [
    "allocated-but-idle",
    "until the job ends",
    [
      [62, HELD, USED(1), true],
      [1, FREE, USED(1), false],
    ],
  ],
  ["allocated-but-idle", "not for a free host", [[90, FREE, USED(1), false]]],
  [
    "allocated-but-idle",
    "not for one allocated core that is used",
    [[90, { node1: { allocated: 1 } }, USED(3.1), false]],
  ],
  [
    "allocated-but-idle",
    "for 16 allocated cores, one of them used",
    [[90, { node1: { allocated: 16 } }, USED(3.1), true]],
  ],
  ["allocated-but-idle", "not for low-priority processes", [[90, HELD, { ...USED(1), "node1:cpu_nice": 90 }, false]]],
  [
    "allocated-but-idle",
    "not if gmond measures a busy GPU",
    [[90, HELD, { ...USED(1), "node1:gpu0_util": 0, "node1:gpu1_util": 80 }, false]],
  ],
  [
    "allocated-but-idle",
    "not if DCGM measures a busy GPU",
    [[90, HELD, { ...USED(1), "node1:DCGM_FI_DEV_GPU_UTIL": 80 }, false]],
  ],
  [
    "allocated-but-idle",
    "not if nvidia-smi measures a busy GPU",
    [[90, HELD, { ...USED(1), "node1:nvidia_smi_utilization_gpu_ratio": 0.8 }, false]],
  ],
  ["allocated-but-idle", "if all GPUs are idle", [[90, HELD, { ...USED(1), "node1:gpu0_util": 0 }, true]]],
  [
    "allocated-but-idle",
    "no new alerts while the scheduler is silent",
    [
      [30, HELD, USED(1), false],
      [90, "silent", USED(1), false],
    ],
  ],
  [
    "allocated-but-idle",
    "alerts remain while the scheduler is silent",
    [
      [62, HELD, USED(1), true],
      [90, "silent", USED(1), true],
    ],
  ],
  ["allocated-but-idle", "not without a scheduler", [[90, {}, USED(1), false]]],
  [
    "busy-without-job",
    "a free host that is computing",
    [
      [29, FREE, USED(50), false],
      [3, FREE, USED(50), true],
      [1, HELD, USED(50), false],
    ],
  ],
  ["busy-without-job", "not without a scheduler", [[90, {}, USED(50), false]]],
  ["idle-node", "without a scheduler", [[125, {}, { ...USED(0), "node1:load_five": 0 }, true]]],
  ["idle-node", "not with one", [[125, FREE, { ...USED(0), "node1:load_five": 0 }, false]]],
])("%s: %s", async (name, _what, story) => {
  const h = await Harness.started({ triggers: [{ name }] });
  const hosts = new ScheduledHosts(h);
  const seen: boolean[] = [];
  for (const [minutes, nodes, values] of story) {
    hosts.isSilent = nodes === "silent";
    if (nodes !== "silent") hosts.nodes = nodes;
    await hosts.minutes(minutes, values);
    seen.push(h.alerts.some((alert) => !alert.startsWith("pending")));
  }
  expect(seen).toEqual(story.map(([, , , fires]) => fires));
});

test("a drained host is reported after a week, with its reason, although it is absent on purpose", async () => {
  const [usual] = triggersSchema.parse([{ name: "drained-and-forgotten" }]);
  expect(usual?.forMs).toBe(7 * 24 * 3_600_000);
  const plannedAbsence = [{ file: "/etc/away" }];
  const triggers = [{ name: "drained-and-forgotten", for: "1h", notify: ["ops"] }];
  const h = await Harness.started({ triggers, plannedAbsence, readText: async () => "node1 drained" });
  const hosts = new ScheduledHosts(h);
  hosts.nodes = { node1: { allocated: 0, state: "drained", reason: "bad memory" }, node2: { allocated: 0 } };
  const up = { node1: 1, node2: 1 };
  await hosts.minutes(32, up);
  hosts.isSilent = true;
  await hosts.minutes(120, up);
  hosts.isSilent = false;
  // The last data is valid for the first two minutes of the silence.
  await hosts.minutes(25, up);
  expect(h.alerts).toEqual(["pending drained-and-forgotten node1"]);
  await hosts.minutes(6, up);
  expect(h.ops.notified).toEqual(["firing drained-and-forgotten node1"]);
  expect(h.ops.attempts[0]?.reports[0]?.items[0]?.description).toBe("drained: bad memory");
  hosts.isSilent = true;
  await hosts.minutes(120, up);
  expect(h.alerts).toEqual(["unknown drained-and-forgotten node1"]);
  hosts.isSilent = false;
  hosts.nodes = { node1: { allocated: 0 }, node2: { allocated: 0 } };
  await hosts.minutes(2, up);
  expect(h.alerts).toEqual([]);
  expect(h.events).toContain("resolved drained-and-forgotten node1");
});
