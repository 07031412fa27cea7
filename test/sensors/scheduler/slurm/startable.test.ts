/** Tests which waiting jobs could start immediately. The stalled-queue alert must not fire for a healthy queue. */
import { expect, test } from "vitest";
import { createSlurmReaderWith } from "../../../../sensors/scheduler/slurm/index.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { formatNodesDocument, type NodeFacts, VERSIONS, type Version } from "./documents.js";
import { type JobFacts, squeue } from "./squeue.js";

async function countStartable(jobs: readonly JobFacts[], nodes: readonly NodeFacts[], version: Version = "24.11") {
  const runCommand = async (argv: readonly string[]) =>
    argv[0] === "sinfo" ? formatNodesDocument(version, nodes) : squeue(argv, jobs);
  const { waiting, nodes: shown } = await createSlurmReaderWith(runCommand, new VirtualClock()).read(
    new AbortController().signal,
  );
  expect(shown.some((node) => "idleMemoryMb" in node)).toBe(false);
  return waiting?.startable;
}

const IDLE: readonly NodeFacts[] = [
  { name: "cn1", states: ["IDLE"] },
  { name: "cn2", states: ["IDLE"], partitions: ["batch", "long"] },
];
const JOB: JobFacts = { State: "PENDING", NodeList: "", Reason: "Resources", NumCPUs: "64" };

test.each(VERSIONS)(
  "with Slurm %s, counts a job as startable when it is waiting for resources despite idle nodes",
  async (version) => {
    expect(await countStartable([JOB, { ...JOB, NumNodes: "2-4", NumCPUs: "128" }], IDLE, version)).toBe(2);
  },
);

test.each<[string, JobFacts]>([
  ["its turn", { Reason: "Priority" }],
  ["another job", { Reason: "Dependency" }],
  ["its release", { Reason: "JobHeldUser" }],
  ["a licence", { Reason: "Licenses" }],
  ["a reservation", { Reason: "Reservation" }],
  ["the end of maintenance", { Reason: "ReqNodeNotAvail, Reserved for maintenance" }],
  ["the same user's other jobs", { Reason: "QOSMaxCpuPerUserLimit" }],
  ["more nodes", { NumNodes: "3", NumCPUs: "96" }],
  ["larger nodes", { NumCPUs: "65" }],
  ["more memory", { MinMemory: "300G", NumCPUs: "1" }],
  ["more memory per core", { MinMemory: "5G" }],
  ["nodes in another partition", { Partition: "gpu" }],
  ["GPUs", { "tres-per-node": "gres:gpu:2" }],
  ["nodes with a feature", { Feature: "ib" }],
  ["a specific node", { ReqNodes: "cn7" }],
  ["an unknown reason", { NumNodes: "?", MinMemory: "?" }],
])("does not count a job that is waiting for %s", async (_what, facts) => {
  expect(await countStartable([{ ...JOB, ...facts }], IDLE)).toBe(0);
});

test.each<[string, Partial<NodeFacts>]>([
  ["has jobs", { states: ["MIXED"], allocated: 1 }],
  ["is planned for a larger job", { states: ["IDLE", "PLANNED"] }],
  ["is drained", { states: ["IDLE", "DRAIN"] }],
  ["is reserved", { states: ["IDLE", "RESERVED"] }],
  ["is powered down", { states: ["IDLE", "POWERED_DOWN"] }],
])("does not treat a node that %s as idle", async (_what, facts) => {
  expect(await countStartable([JOB], [{ name: "cn1", states: ["IDLE"], ...facts }])).toBe(0);
});

test("quickly checks 100,000 waiting jobs that do not fit on 10,000 idle nodes", async () => {
  const nodes = Array.from({ length: 10_000 }, (_, i) => ({ name: `cn${i}`, states: ["IDLE"] }));
  const jobs = Array.from({ length: 100_000 }, () => ({ ...JOB, NumCPUs: "65" }));
  expect(await countStartable(jobs, nodes)).toBe(0);
});
