import { expect, test } from "vitest";
import { nodeFindings } from "../../../../cli/commands/set-up/check-schedulers.js";
import { type HostNamesConfig, PLAIN_HOST_NAMES } from "../../../../core/config/host-names.js";
import type { SchedulerNode } from "../../../../core/model/jobs/scheduler.js";
import { schedulerSchema } from "../../../../sensors/scheduler/config.js";

const node = (name: string): SchedulerNode => {
  const nothing = { reason: "", reasonSinceMs: 0, cores: 1, allocatedCores: 0, partitions: [], features: [] };
  return { name, state: "available", ...nothing };
};
const REPORT = { source: "slurm", clusters: [], timeMs: 0, everyMs: 30_000, jobs: [] };
const seen = (cluster: string, ...hosts: string[]) => hosts.map((host) => ({ cluster, host, isUp: true }));
const HOSTS = seen("khab", "n1", "n2.x.org");
const UNKNOWN = /^1 node of slurm matches no host in Ganglia: (.*)$/;

test.each<[nodes: string[], names: HostNamesConfig, unmatched: string[]]>([
  [["N1", "n2"], PLAIN_HOST_NAMES, []],
  [["n1", "n2", "n3"], PLAIN_HOST_NAMES, ["n3"]],
  [["n1-ib"], PLAIN_HOST_NAMES, ["n1-ib"]],
  [["n1-ib", "c7"], { endings: ["-ib"], aliases: { "n2.x.org": ["c7"] } }, []],
])("nodes %j with host-names %j", (nodes, names, unmatched) => {
  const found = nodeFindings({ ...REPORT, nodes: nodes.map(node) }, HOSTS, names);
  expect(found.map(({ what }) => UNKNOWN.exec(what)?.[1])).toEqual(unmatched);
});

test("nodes that match two clusters: the advice names the line to add, and with it they match", () => {
  const hosts = [...HOSTS, ...seen("my lab", "n1", "n2"), ...seen("other", "x1")];
  const report = { ...REPORT, nodes: ["n1", "n2", "n3"].map(node) };
  expect(nodeFindings(report, hosts, PLAIN_HOST_NAMES)).toMatchObject([
    {
      what: "1 node of slurm could be in several clusters: n1",
      advice: 'Add a line with its own clusters to this source: clusters: ["khab"] or clusters: ["my lab"]',
    },
    { what: expect.stringMatching(UNKNOWN) },
  ]);
  const { clusters } = schedulerSchema.parse({
    name: "slurm",
    type: "scheduler",
    scheduler: "slurm",
    clusters: ["my lab"],
  });
  expect(nodeFindings({ ...report, clusters }, hosts, PLAIN_HOST_NAMES)).toHaveLength(1);
});
