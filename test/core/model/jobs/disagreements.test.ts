import { expect, test } from "vitest";
import { findDisagreements, type ScheduledNodes } from "../../../../core/model/jobs/disagreements.js";
import type { NodeState } from "../../../../core/model/jobs/scheduler.js";

const createNode = (host: string, state: NodeState = "available", allocatedCores = 0, cluster = "khab") => {
  return { cluster, host, state, allocatedCores };
};

const createScheduler = (nodes: ScheduledNodes["nodes"], overrides: Partial<ScheduledNodes> = {}): ScheduledNodes => {
  return { source: "slurm", timeMs: 0, everyMs: 30_000, nodes, unmatched: [], ...overrides };
};

/** Creates hosts from space-separated names. A leading minus sign marks a host as down. */
const createHosts = (names: string, cluster = "khab") =>
  names.split(" ").map((name) => ({ cluster, host: name.replace(/^-/, ""), isUp: !name.startsWith("-") }));

test.each<[name: string, scheduler: ScheduledNodes, monitored: string, expected: string[]]>([
  ["both agree", createScheduler([createNode("n1"), createNode("n2", "down")]), "n1 -n2", []],
  [
    "reports jobs on a dead host",
    createScheduler([createNode("n1", "available", 8)]),
    "-n1",
    ["allocated-but-dead n1"],
  ],
  [
    "reports the last jobs on a dead, draining host",
    createScheduler([createNode("n1", "draining", 8)]),
    "-n1",
    ["allocated-but-dead n1"],
  ],
  ["ignores jobs that the scheduler will kill anyway", createScheduler([createNode("n1", "down", 8)]), "-n1", []],
  [
    "reports a dead host that can still be assigned jobs",
    createScheduler([createNode("n1")]),
    "-n1",
    ["free-but-dead n1"],
  ],
  [
    "reports a host that is down only in the scheduler",
    createScheduler([createNode("n1", "down")]),
    "n1",
    ["down-but-up n1"],
  ],
  ["ignores a host that is drained and switched off", createScheduler([createNode("n1", "drained")]), "-n1", []],
  [
    "ignores a host that is powered down to save energy",
    createScheduler([createNode("n1", "powered-down")]),
    "-n1",
    [],
  ],
  ["ignores a host that has no data yet", createScheduler([createNode("n1", "available", 8)]), "n2x", []],
  [
    "reports scheduler nodes without a monitored host",
    createScheduler([], { unmatched: ["a", "b"] }),
    "n1",
    ["unknown-to-ganglia a,b"],
  ],
  [
    "reports a host that is unknown to the scheduler but named like a compute node",
    createScheduler([createNode("n1.x.org")]),
    "n1.x.org N2.y.org",
    ["unknown-to-scheduler N2.y.org"],
  ],
  ["ignores a head node", createScheduler([createNode("n1")]), "n1 head1 n", []],
  [
    "does not shorten IP addresses as if they were host names",
    createScheduler([createNode("10.0.0.1")]),
    "10.0.0.1 10.0.0.2",
    ["unknown-to-scheduler 10.0.0.2"],
  ],
  [
    "reports a silent scheduler",
    createScheduler([createNode("n1")], { timeMs: -60_001, unmatched: ["a"] }),
    "-n1",
    ["silent "],
  ],
  [
    "still uses a scheduler's data when its update is late",
    createScheduler([createNode("n1")], { timeMs: -60_000 }),
    "-n1",
    ["free-but-dead n1"],
  ],
])("%s", (_, scheduler, monitored, expected) => {
  const disagreements = findDisagreements([scheduler], createHosts(monitored), 0);
  expect(disagreements.map(({ kind, hosts }) => `${kind} ${hosts.join(",")}`)).toEqual(expected);
});

test("a host managed by one scheduler is not reported as unknown to another", () => {
  const others = createScheduler([createNode("n2")], { source: "pbs" });
  expect(findDisagreements([createScheduler([createNode("n1")]), others], createHosts("n1 n2"), 0)).toEqual([]);
});

test("hosts with the same name in different clusters are distinct", () => {
  const monitored = [...createHosts("n1"), ...createHosts("-n1", "gpu")];
  expect(
    findDisagreements([createScheduler([createNode("n1"), createNode("n1", "available", 1, "gpu")])], monitored, 0),
  ).toEqual([{ kind: "allocated-but-dead", source: "slurm", hosts: ["n1"] }]);
});

test("findings from all schedulers are sorted by severity", () => {
  const first = createScheduler([], { unmatched: ["x"] });
  const second = createScheduler([createNode("n1", "available", 1)], { source: "pbs" });
  expect(findDisagreements([first, second], createHosts("-n1"), 0).map(({ source }) => source)).toEqual([
    "pbs",
    "slurm",
  ]);
});
