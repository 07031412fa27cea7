import { describe, expect, test } from "vitest";
import { diagnoseJob, type JobEvidence, type JobHistory, type JobMetric } from "../../../core/jobs/diagnosis.js";
import { IDLE_REASONS, type IdleFinding } from "../../../core/model/jobs/idle.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeJob } from "../../viewer/support/fake-control.js";

const NOW_MS = 10 * HOUR_MS;
const HOSTS = ["cn1", "cn2", "cn3", "cn4"];

const createJob = (overrides: Partial<JobRecord> = {}) =>
  makeJob({ id: "1", hosts: HOSTS, startMs: HOUR_MS, ...overrides });
const createEndedJob = (state: JobRecord["state"], overrides: Partial<JobRecord> = {}) =>
  createJob({ state, endMs: NOW_MS, ...overrides });
const createHistory = (metrics: JobHistory["metrics"]): JobHistory => ({ startMs: 0, stepMs: HOUR_MS, metrics });

/** Creates ten hourly values for each host. Only the outlier may differ from cn1. */
function createMetric(valueAt: (host: string, hour: number) => number, outlier?: string): JobMetric {
  const createColumn = (host: string) => ({
    host,
    values: Array.from({ length: 10 }, (_, hour) => valueAt(host, hour)),
  });
  return {
    lines: HOSTS.map(createColumn),
    outlier: outlier === undefined ? undefined : createColumn(outlier),
    median: createColumn("cn1"),
  };
}

const createFinding = (host: string, reason: IdleFinding["reason"]): IdleFinding => ({
  cluster: "khab",
  host,
  jobs: ["1"],
  sinceMs: 9 * HOUR_MS,
  reason,
  words: { working: 1, total: 3 },
  evidence: [{ measure: "gpu", words: { busy: `${host} %` } }],
});

function diagnose(overrides: Partial<JobEvidence>) {
  const nodes = ["n1", "n2", "n3", "n4"];
  return diagnoseJob(
    {
      job: createJob(),
      nodes,
      scheduler: "slurm",
      findings: [],
      history: createHistory({}),
      hasAlerts: false,
      ...overrides,
    },
    NOW_MS,
  );
}

const idle = ["cn2", "cn3", "cn4"].map((host) => createFinding(host, "few-hosts-used"));
const stopped = [createFinding("cn2", "stopped")];

test.each<[string, Partial<JobEvidence>, string | undefined]>([
  ["quiet not-measured", { job: createJob({ usedShares: [null] }) }, undefined],
  ["quiet gpu-unknown", { job: createJob({ gpus: 1, usedShares: [0] }) }, undefined],
  ["quiet idle-hosts", { findings: [createFinding("cn2", "gpu-unknown")], job: createJob({ gpus: 1 }) }, undefined],
  ["warning idle-hosts", { findings: idle }, "#SBATCH --nodes=1"],
  ["warning idle-hosts", { findings: stopped, job: createJob({ id: "slurm/7" }) }, "scancel 7"],
  ["warning idle-hosts", { findings: stopped, job: createJob({ id: "7; rm -r ~" }) }, undefined],
  ["warning idle-hosts", { findings: stopped, scheduler: "pbs" }, undefined],
  ["warning idle-hosts", { findings: stopped, job: createEndedJob("cancelled") }, undefined],
  ["warning idle-hosts", { findings: stopped, job: createEndedJob("failed") }, undefined],
  ["critical out-of-memory", { job: createEndedJob("out-of-memory", { memoryMb: 8_192 }) }, "#SBATCH --mem=4G"],
  ["critical timed-out", { findings: stopped, job: createEndedJob("timed-out") }, "#SBATCH --time=48:00:00"],
  ["critical node-failed", { job: createEndedJob("node-failed") }, "#SBATCH --requeue"],
  ["critical failed", { job: createEndedJob("failed", { exitCode: 3 }) }, undefined],
])("produces the diagnosis %s (case %#)", (expected, evidence, expectedCommand) => {
  const { tone, kind, command } = diagnose(evidence);
  expect([`${tone} ${kind}`, command]).toEqual([expected, expectedCommand]);
});

test.each<[string, Partial<JobEvidence>, string, string | undefined]>([
  ["all data is available and healthy", {}, "good", "no-problem"],
  ["it has just started", { job: createJob({ startMs: NOW_MS - MINUTE_MS }) }, "quiet", "too-short"],
  ["its history is not loaded", { history: undefined }, "quiet", undefined],
  ["its hosts were not examined", { findings: undefined }, "quiet", "not-examined"],
  ["an alert fires on its hosts", { hasAlerts: true }, "warning", undefined],
  ["it uses few of its cores", { job: createJob({ usedShares: [0.3, 0.3, 0.3, 0.3] }) }, "warning", "unexplained"],
  ["one of its hosts is idle", { job: createJob({ usedShares: [1, 1, 1, 0] }) }, "warning", "unexplained"],
])("rates the usage of a job if %s", (_, evidence, tone, remark) => {
  expect(diagnose(evidence)).toMatchObject({ kind: "usage", tone, remark });
});

test("gives the same advice for an out-of-memory job as for a swapping job", () => {
  const advice = [{ job: createEndedJob("out-of-memory") }, { findings: [createFinding("cn2", "paging")] }].map(
    (one) => diagnose(one).advice,
  );
  expect(advice).toEqual([IDLE_REASONS.paging.advice, IDLE_REASONS.paging.advice]);
});

test("reports the most frequent cause with evidence from one host", () => {
  const findings = [
    createFinding("a", "paging"),
    createFinding("b", "few-hosts-used"),
    createFinding("c", "host-left-out"),
  ];
  expect(diagnose({ findings })).toMatchObject({
    hosts: ["b", "c"],
    finding: findings[1],
    advice: expect.stringMatching(/^Request only .* runs on all 3\.$/),
  });
});

test("derives the start time of a cause from the host's CPU usage", () => {
  const cpu = createMetric((host, hour) => (host === "cn2" && hour >= 6 ? 1 : 90));
  expect(diagnose({ findings: stopped, history: createHistory({ cpu }) }).sinceMs).toBe(6 * HOUR_MS);
  expect(diagnose({ findings: stopped }).sinceMs).toBeUndefined();
});

describe("a host with a low clock speed", () => {
  const clock = createMetric((host, hour) => (host === "cn3" && hour >= 7 ? 1_700 : 2_900), "cn3");
  const diagnoseWithCpu = (cpu: JobMetric) => diagnose({ history: createHistory({ clock, cpu }) });

  test("is diagnosed as slow when it is busy", () => {
    expect(diagnoseWithCpu(createMetric((host, hour) => (host !== "cn3" && hour >= 7 ? 58 : 98)))).toMatchObject({
      kind: "slow-host",
      host: "cn3",
      clockMhz: 1_700,
      usualClockMhz: 2_900,
      others: { beforePercent: 98, sincePercent: 58 },
      sinceMs: 7 * HOUR_MS,
      command: "#SBATCH --exclude=n3",
    });
  });

  test("is not blamed for slowing down other hosts if their CPU usage is unchanged", () => {
    expect(diagnoseWithCpu(createMetric(() => 98))).toMatchObject({ kind: "slow-host", others: undefined });
  });

  test("is treated as power saving when it is idle", () => {
    expect(diagnoseWithCpu(createMetric((host) => (host === "cn3" ? 1 : 98))).kind).toBe("usage");
  });
});

describe("host failures that terminated a job", () => {
  const createDowntimeAt = (step: number) => Array.from({ length: 60 }, (_, i) => (i === step ? 0 : null));
  const planned = new Array<number>(60).fill(1);
  const downtimes = {
    startMs: 0,
    stepMs: MINUTE_MS,
    silent: [createDowntimeAt(31), undefined, planned, createDowntimeAt(9)],
  };

  test.each([
    ["node-failed", 30, ["cn1"]],
    ["node-failed", 5, ["cn4"]],
    ["node-failed", 50, []],
    ["node-failed", 500, []],
    ["failed", 30, []],
  ] as const)("attributes a job that ended in state %s after %i min to the hosts %j", (state, minutes, hosts) => {
    const failed = createJob({ state, endMs: minutes * MINUTE_MS });
    expect(diagnose({ job: failed, downtimes }).hosts ?? []).toEqual(hosts);
    expect(diagnose({ job: failed }).hosts ?? []).toEqual([]);
  });
});
