import { expect, test } from "vitest";
import { checkNodes } from "../../../../cli/commands/set-up/check-schedulers.js";
import { type HostNamesConfig, PLAIN_HOST_NAMES } from "../../../../core/config/host-names.js";
import type { SchedulerNode } from "../../../../core/model/jobs/scheduler.js";
import { schedulerSchema } from "../../../../sensors/scheduler/config.js";

const createNode = (name: string): SchedulerNode => {
  const defaults = { reason: "", reasonSinceMs: 0, cores: 1, allocatedCores: 0, partitions: [], features: [] };
  return { name, state: "available", ...defaults };
};
const REPORT = { source: "slurm", clusters: [], timeMs: 0, everyMs: 30_000, jobs: [] };
const createHosts = (cluster: string, ...hosts: string[]) => hosts.map((host) => ({ cluster, host, isUp: true }));
const HOSTS = createHosts("khab", "n1", "n2.x.org");
const UNKNOWN = /^1 node of slurm matches no host in Ganglia: (.*)$/;

test.each<[nodes: string[], names: HostNamesConfig, unmatched: string[]]>([
  [["N1", "n2"], PLAIN_HOST_NAMES, []],
  [["n1", "n2", "n3"], PLAIN_HOST_NAMES, ["n3"]],
  [["n1-ib"], PLAIN_HOST_NAMES, ["n1-ib"]],
  [["n1-ib", "c7"], { domains: [], endings: ["-ib"], aliases: { "n2.x.org": ["c7"] } }, []],
])("reports the unmatched nodes among %j with host-names %j", (nodes, names, unmatched) => {
  const findings = checkNodes({ ...REPORT, nodes: nodes.map(createNode) }, HOSTS, names);
  expect(findings.map(({ what }) => UNKNOWN.exec(what)?.[1])).toEqual(unmatched);
});

test("suggests a configuration line that resolves the ambiguity when nodes match two clusters", () => {
  const hosts = [...HOSTS, ...createHosts("my lab", "n1", "n2"), ...createHosts("other", "x1")];
  const report = { ...REPORT, nodes: ["n1", "n2", "n3"].map(createNode) };
  expect(checkNodes(report, hosts, PLAIN_HOST_NAMES)).toMatchObject([
    {
      what: "1 node of slurm could be in several clusters: n1",
      advice: 'Add one of these lines to the source: clusters: ["khab"] or clusters: ["my lab"]',
    },
    { what: expect.stringMatching(UNKNOWN) },
  ]);
  const { clusters } = schedulerSchema.parse({
    name: "slurm",
    type: "scheduler",
    scheduler: "slurm",
    clusters: ["my lab"],
  });
  expect(checkNodes({ ...report, clusters }, hosts, PLAIN_HOST_NAMES)).toHaveLength(1);
});
