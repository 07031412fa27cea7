import { expect, test } from "vitest";
import { disagreementsOf, type ScheduledNodes } from "../../../../core/model/jobs/disagreements.js";
import type { NodeState } from "../../../../core/model/jobs/scheduler.js";

const node = (host: string, state: NodeState = "available", allocatedCores = 0, cluster = "khab") => {
  return { cluster, host, state, allocatedCores };
};

const slurm = (nodes: ScheduledNodes["nodes"], more: Partial<ScheduledNodes> = {}): ScheduledNodes => {
  return { source: "slurm", timeMs: 0, everyMs: 30_000, nodes, unmatched: [], ...more };
};

/** Creates hosts from names separated by spaces; those with a minus are down. */
const hosts = (names: string, cluster = "khab") =>
  names.split(" ").map((name) => ({ cluster, host: name.replace(/^-/, ""), isUp: !name.startsWith("-") }));

test.each<[name: string, scheduler: ScheduledNodes, seen: string, expected: string[]]>([
  ["both agree", slurm([node("n1"), node("n2", "down")]), "n1 -n2", []],
  ["jobs on a dead host", slurm([node("n1", "available", 8)]), "-n1", ["allocated-but-dead n1"]],
  ["its last jobs on a dead host", slurm([node("n1", "draining", 8)]), "-n1", ["allocated-but-dead n1"]],
  ["jobs that the scheduler will end anyway", slurm([node("n1", "down", 8)]), "-n1", []],
  ["a dead host that may get jobs", slurm([node("n1")]), "-n1", ["free-but-dead n1"]],
  ["down only in the scheduler", slurm([node("n1", "down")]), "n1", ["down-but-up n1"]],
  ["drained and switched off", slurm([node("n1", "drained")]), "-n1", []],
  ["powered down to save energy", slurm([node("n1", "powered-down")]), "-n1", []],
  ["a host without any data yet", slurm([node("n1", "available", 8)]), "n2x", []],
  ["nodes without a host", slurm([], { unmatched: ["a", "b"] }), "n1", ["unknown-to-ganglia a,b"]],
  [
    "a host with a name like the nodes",
    slurm([node("n1.x.org")]),
    "n1.x.org N2.y.org",
    ["unknown-to-scheduler N2.y.org"],
  ],
  ["a head node", slurm([node("n1")]), "n1 head1 n", []],
  [
    "addresses are not compared like names",
    slurm([node("10.0.0.1")]),
    "10.0.0.1 10.0.0.2",
    ["unknown-to-scheduler 10.0.0.2"],
  ],
  ["a silent scheduler", slurm([node("n1")], { timeMs: -60_001, unmatched: ["a"] }), "-n1", ["silent "]],
  ["a late scheduler", slurm([node("n1")], { timeMs: -60_000 }), "-n1", ["free-but-dead n1"]],
])("%s", (_, scheduler, seen, expected) => {
  const found = disagreementsOf([scheduler], hosts(seen), 0);
  expect(found.map(({ kind, hosts }) => `${kind} ${hosts.join(",")}`)).toEqual(expected);
});

test("a host of one scheduler is not reported as unknown to another", () => {
  const others = slurm([node("n2")], { source: "pbs" });
  expect(disagreementsOf([slurm([node("n1")]), others], hosts("n1 n2"), 0)).toEqual([]);
});

test("hosts with the same name in different clusters are distinct", () => {
  const seen = [...hosts("n1"), ...hosts("-n1", "gpu")];
  expect(disagreementsOf([slurm([node("n1"), node("n1", "available", 1, "gpu")])], seen, 0)).toEqual([
    { kind: "allocated-but-dead", source: "slurm", hosts: ["n1"] },
  ]);
});

test("findings of all schedulers are sorted by severity", () => {
  const first = slurm([], { unmatched: ["x"] });
  const second = slurm([node("n1", "available", 1)], { source: "pbs" });
  expect(disagreementsOf([first, second], hosts("-n1"), 0).map(({ source }) => source)).toEqual(["pbs", "slurm"]);
});
