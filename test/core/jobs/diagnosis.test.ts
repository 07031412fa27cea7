import { describe, expect, test } from "vitest";
import { diagnoseJob, type JobEvidence, type JobHistory, type JobMetric } from "../../../core/jobs/diagnosis.js";
import { IDLE_REASONS, type IdleFinding } from "../../../core/model/jobs/idle.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeJob } from "../../viewer/support/fake-control.js";

const NOW_MS = 10 * HOUR_MS;
const HOSTS = ["cn1", "cn2", "cn3", "cn4"];

const job = (more: Partial<JobRecord> = {}) => makeJob({ id: "1", hosts: HOSTS, startMs: HOUR_MS, ...more });
const ended = (state: JobRecord["state"], more: Partial<JobRecord> = {}) => job({ state, endMs: NOW_MS, ...more });
const history = (metrics: JobHistory["metrics"]): JobHistory => ({ startMs: 0, stepMs: HOUR_MS, metrics });

/** Creates ten hourly values for each host. Only the outlier may differ from cn1. */
function metric(valueAt: (host: string, hour: number) => number, outlier?: string): JobMetric {
  const column = (host: string) => ({ host, values: Array.from({ length: 10 }, (_, hour) => valueAt(host, hour)) });
  return {
    lines: HOSTS.map(column),
    outlier: outlier === undefined ? undefined : column(outlier),
    median: column("cn1"),
  };
}

const finding = (host: string, reason: IdleFinding["reason"]): IdleFinding => ({
  cluster: "khab",
  host,
  jobs: ["1"],
  sinceMs: 9 * HOUR_MS,
  reason,
  words: { working: 1, total: 3 },
  evidence: [{ measure: "gpu", words: { busy: `${host} %` } }],
});

function diagnose(more: Partial<JobEvidence>) {
  const nodes = ["n1", "n2", "n3", "n4"];
  return diagnoseJob(
    { job: job(), nodes, scheduler: "slurm", findings: [], history: history({}), hasAlerts: false, ...more },
    NOW_MS,
  );
}

const idle = ["cn2", "cn3", "cn4"].map((host) => finding(host, "few-hosts-used"));
const stopped = [finding("cn2", "stopped")];

test.each<[string, Partial<JobEvidence>, string | undefined]>([
  ["quiet not-measured", { job: job({ usedShares: [null] }) }, undefined],
  ["quiet gpu-unknown", { job: job({ gpus: 1, usedShares: [0] }) }, undefined],
  ["quiet idle-hosts", { findings: [finding("cn2", "gpu-unknown")], job: job({ gpus: 1 }) }, undefined],
  ["warning idle-hosts", { findings: idle }, "#SBATCH --nodes=1"],
  ["warning idle-hosts", { findings: stopped, job: job({ id: "slurm/7" }) }, "scancel 7"],
  ["warning idle-hosts", { findings: stopped, job: job({ id: "7; rm -r ~" }) }, undefined],
  ["warning idle-hosts", { findings: stopped, scheduler: "pbs" }, undefined],
  ["warning idle-hosts", { findings: stopped, job: ended("cancelled") }, undefined],
  ["warning idle-hosts", { findings: stopped, job: ended("failed") }, undefined],
  ["critical out-of-memory", { job: ended("out-of-memory", { memoryMb: 8_192 }) }, "#SBATCH --mem=4G"],
  ["critical timed-out", { findings: stopped, job: ended("timed-out") }, "#SBATCH --time=48:00:00"],
  ["critical node-failed", { job: ended("node-failed") }, "#SBATCH --requeue"],
  ["critical failed", { job: ended("failed", { exitCode: 3 }) }, undefined],
])("diagnoses %s (%#)", (expected, evidence, expectedCommand) => {
  const { tone, kind, command } = diagnose(evidence);
  expect([`${tone} ${kind}`, command]).toEqual([expected, expectedCommand]);
});

test.each<[string, Partial<JobEvidence>, string, string | undefined]>([
  ["everything is known and fine", {}, "good", "no-problem"],
  ["it has just started", { job: job({ startMs: NOW_MS - MINUTE_MS }) }, "quiet", "too-short"],
  ["its history is not loaded", { history: undefined }, "quiet", undefined],
  ["its hosts were not examined", { findings: undefined }, "quiet", "not-examined"],
  ["an alert fires on its hosts", { hasAlerts: true }, "warning", undefined],
  ["it uses few of its cores", { job: job({ usedShares: [0.3, 0.3, 0.3, 0.3] }) }, "warning", "unexplained"],
  ["one of its hosts is idle", { job: job({ usedShares: [1, 1, 1, 0] }) }, "warning", "unexplained"],
])("rates the usage of a job if %s", (_, evidence, tone, remark) => {
  expect(diagnose(evidence)).toMatchObject({ kind: "usage", tone, remark });
});

test("gives a job that ran out of memory the same advice as one that swaps", () => {
  const advice = [{ job: ended("out-of-memory") }, { findings: [finding("cn2", "paging")] }].map(
    (one) => diagnose(one).advice,
  );
  expect(advice).toEqual([IDLE_REASONS.paging.advice, IDLE_REASONS.paging.advice]);
});

test("names the most frequent cause, with the evidence of one host", () => {
  const findings = [finding("a", "paging"), finding("b", "few-hosts-used"), finding("c", "host-left-out")];
  expect(diagnose({ findings })).toMatchObject({
    hosts: ["b", "c"],
    finding: findings[1],
    advice: expect.stringMatching(/^Ask only .* runs on all 3\.$/),
  });
});

test("dates a cause by the CPU use of its host", () => {
  const cpu = metric((host, hour) => (host === "cn2" && hour >= 6 ? 1 : 90));
  expect(diagnose({ findings: stopped, history: history({ cpu }) }).sinceMs).toBe(6 * HOUR_MS);
  expect(diagnose({ findings: stopped }).sinceMs).toBeUndefined();
});

describe("a host with a low clock", () => {
  const clock = metric((host, hour) => (host === "cn3" && hour >= 7 ? 1_700 : 2_900), "cn3");
  const diagnoseWith = (cpu: JobMetric) => diagnose({ history: history({ clock, cpu }) });

  test("is slow if it is busy", () => {
    expect(diagnoseWith(metric((host, hour) => (host !== "cn3" && hour >= 7 ? 58 : 98)))).toMatchObject({
      kind: "slow-host",
      host: "cn3",
      clockMhz: 1_700,
      usualClockMhz: 2_900,
      others: { beforePercent: 98, sincePercent: 58 },
      sinceMs: 7 * HOUR_MS,
      command: "#SBATCH --exclude=n3",
    });
  });

  test("does not always hold up the others", () => {
    expect(diagnoseWith(metric(() => 98))).toMatchObject({ kind: "slow-host", others: undefined });
  });

  test("only saves power if it is idle", () => {
    expect(diagnoseWith(metric((host) => (host === "cn3" ? 1 : 98))).kind).toBe("usage");
  });
});

describe("the hosts whose failure ended a job", () => {
  const down = (step: number) => Array.from({ length: 60 }, (_, i) => (i === step ? 0 : null));
  const planned = new Array<number>(60).fill(1);
  const downtimes = { startMs: 0, stepMs: MINUTE_MS, silent: [down(31), undefined, planned, down(9)] };

  test.each([
    ["node-failed", 30, ["cn1"]],
    ["node-failed", 5, ["cn4"]],
    ["node-failed", 50, []],
    ["node-failed", 500, []],
    ["failed", 30, []],
  ] as const)("%s after %i min: %j", (state, minutes, hosts) => {
    const failed = job({ state, endMs: minutes * MINUTE_MS });
    expect(diagnose({ job: failed, downtimes }).hosts ?? []).toEqual(hosts);
    expect(diagnose({ job: failed }).hosts ?? []).toEqual([]);
  });
});
