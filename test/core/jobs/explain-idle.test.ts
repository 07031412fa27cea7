/**
 * Tests which cause is diagnosed from the measurements of a 32-core host. The host is allocated to a job unless a case
 * specifies otherwise.
 */
import { describe, expect, test } from "vitest";
import { explainIdle, type HostEvidence, isUnderused } from "../../../core/jobs/explain-idle.js";
import type { HostUsage } from "../../../core/jobs/host-usage.js";
import { formatIdleExplanation, type IdleCause } from "../../../core/model/jobs/idle.js";

const GB = 2 ** 20;

/** An idle host. */
const IDLE_HOST: HostUsage = {
  cpus: 32,
  userPercent: 0.1,
  nicePercent: 0,
  systemPercent: 0.1,
  waitPercent: 0,
  load: 0.05,
  runningProcesses: 0,
  memoryKb: 128 * GB,
  freeKb: 100 * GB,
  buffersKb: 0,
  cachedKb: 20 * GB,
  swapKb: 8 * GB,
  swapFreeKb: 8 * GB,
  networkBytesPerS: 4_000,
  packetsPerS: 20,
};
const MEMORY_FULL: HostUsage = { freeKb: 1 * GB, cachedKb: 1 * GB, swapFreeKb: 1 * GB };
const ONE_PROCESS_WAITING: HostUsage = { waitPercent: 3.1, load: 1 };
const ONE_PROCESS_RUNNING: HostUsage = { userPercent: 3.2, load: 1, runningProcesses: 1 };
const WORKING: HostUsage = { userPercent: 95, cpus: 32 };

const createEvidence = (usage: HostUsage, overrides: Partial<HostEvidence> = {}): HostEvidence => ({
  usage: { ...IDLE_HOST, ...usage },
  others: [],
  cores: 32,
  gpus: 0,
  peakPercent: undefined,
  ...overrides,
});

test.each<[cause: IdleCause, what: string, usage: HostUsage, overrides?: Partial<HostEvidence>]>([
  ["paging", "swap is full, and processes wait for it", { ...MEMORY_FULL, waitPercent: 52, userPercent: 14, load: 20 }],
  ["paging", "pages are swapped, according to vm_stats", { ...MEMORY_FULL, swappedPagesPerS: 3_000 }],
  ["paging", "a single waiting process", { ...MEMORY_FULL, ...ONE_PROCESS_WAITING }],
  ["paging", "not a busy disk, which is a consequence", { ...MEMORY_FULL, waitPercent: 30, diskBusyPercent: 100 }],
  ["unknown", "swap was used once, but there is no traffic now", { ...MEMORY_FULL, swappedPagesPerS: 2 }],
  ["unknown", "memory is full, but there is no swap space", { ...MEMORY_FULL, swapKb: 0, swapFreeKb: 0 }],

  ["local-disk", "the disk is busy", { ...ONE_PROCESS_WAITING, diskBusyPercent: 97 }],
  ["local-disk", "a lot of data is written", { waitPercent: 12, load: 4, diskBytesPerS: 3e8 }],
  ["local-disk", "nothing is known about the disk, and the network is silent", ONE_PROCESS_WAITING],
  [
    "local-disk",
    "the disk is busy, and so is the network",
    { ...ONE_PROCESS_WAITING, diskBusyPercent: 51, networkBytesPerS: 5e7 },
  ],
  [
    "unknown",
    "the network is busy, and nothing is known about the disk",
    { ...ONE_PROCESS_WAITING, networkBytesPerS: 5e7 },
  ],
  [
    "unknown",
    "the disk moves little data, which may be its maximum",
    { ...ONE_PROCESS_WAITING, diskBytesPerS: 1e6, networkBytesPerS: 5e7 },
  ],

  [
    "network-storage",
    "the disk is idle, but the network is busy",
    { ...ONE_PROCESS_WAITING, diskBusyPercent: 2, networkBytesPerS: 5e7 },
  ],
  ["network-storage", "NFS or Lustre is busy", { ...ONE_PROCESS_WAITING, storageOpsPerS: 900 }],
  [
    "network-storage",
    "processes are blocked, and NFS is busy",
    { load: 32, storageOpsPerS: 50, networkBytesPerS: 5e7 },
  ],
  ["unknown", "the disk is idle, and so is the network", { ...ONE_PROCESS_WAITING, diskBusyPercent: 2 }],

  [
    "message-latency",
    "many small packets",
    { userPercent: 6, systemPercent: 9, packetsPerS: 80_000, networkBytesPerS: 1e7 },
  ],
  [
    "message-latency",
    "a few processes",
    { userPercent: 3, systemPercent: 2, packetsPerS: 10_000, networkBytesPerS: 2e6 },
  ],
  ["message-latency", "nothing but messages", { systemPercent: 12, packetsPerS: 2e5, networkBytesPerS: 2e7, load: 4 }],
  [
    "serial-code",
    "large packets, which carry data",
    { ...ONE_PROCESS_RUNNING, systemPercent: 3, packetsPerS: 80_000, networkBytesPerS: 1e8 },
  ],

  [
    "unused-host",
    "only one of eight hosts is working",
    {},
    { others: [WORKING, ...Array<HostUsage>(6).fill(IDLE_HOST)] },
  ],
  ["unused-host", "all other hosts are working", {}, { others: Array<HostUsage>(7).fill(WORKING) }],
  ["unused-host", "the other host runs a single process", {}, { others: [{ ...IDLE_HOST, ...ONE_PROCESS_RUNNING }] }],
  [
    "unused-host",
    "another host is working, even if this one was busy before",
    {},
    { others: [WORKING], peakPercent: 90 },
  ],
  ["serial-code", "this host is one of those that are working", ONE_PROCESS_RUNNING, { others: [WORKING] }],

  ["serial-code", "one process", ONE_PROCESS_RUNNING],
  ["serial-code", "four of 32 cores", { userPercent: 12.5, load: 4.1, runningProcesses: 4 }],
  ["serial-code", "one low-priority process", { nicePercent: 3.1, load: 1 }],
  ["serial-code", "running processes are not measured", { userPercent: 3.1, load: 1.4, runningProcesses: undefined }],
  ["unknown", "less than half a core", { userPercent: 1.2, load: 0.6 }],

  ["hung", "it was busy before", {}, { peakPercent: 95 }],
  ["hung", "one process was busy before", {}, { peakPercent: 3.1 }],
  ["hung", "processes are blocked, and there is no traffic", { load: 32 }],
  ["unknown", "it is unknown whether it was busy before", {}],
  ["unknown", "it was busy before, and data is being copied now", { networkBytesPerS: 5e7 }, { peakPercent: 95 }],

  ["not-started", "it has never been busy", {}, { peakPercent: 0.2 }],
  ["not-started", "none of the hosts has ever been busy", {}, { peakPercent: 0.1, others: [IDLE_HOST, IDLE_HOST] }],
  ["not-started", "a forgotten shell", { load: 0.3, runningProcesses: 1 }, { peakPercent: 1 }],

  ["unknown", "CPU use is not measured", { userPercent: undefined }],
  ["unknown", "GPUs that are not measured", ONE_PROCESS_RUNNING, { gpus: 4 }],
  ["serial-code", "GPUs that are idle", { ...ONE_PROCESS_RUNNING, gpuPercent: 0 }, { gpus: 4 }],
])("finds the cause %s for: %s", (cause, _name, usage, overrides) => {
  const explanation = formatIdleExplanation(explainIdle(createEvidence(usage, overrides)));
  expect(explanation.cause).toBe(cause);
  expect(explanation.evidence.join()).toMatch(cause === "unknown" ? /measured|known|\d/ : /\d/);
  if (cause !== "unknown") expect(explanation.advice).toMatch(/^[A-Z].*\.$/);
});

describe("the explanation", () => {
  const explain = (usage: HostUsage, overrides?: Partial<HostEvidence>) =>
    formatIdleExplanation(explainIdle(createEvidence(usage, overrides)));

  test("describes a serial program", () => {
    expect(explain(ONE_PROCESS_RUNNING)).toMatchObject({
      summary: "is using 1 of its 32 cores",
      evidence: ["CPU: 3.2 % user, 0.1 % system, 0 % I/O wait, across 32 CPUs", "Load: 1, running processes: 1"],
      advice: expect.stringMatching(/OMP_NUM_THREADS.* request only as many cores as it uses\.$/),
    });
  });

  test.each([
    [6, "the job is active on 1 of its 8 hosts", "so that it runs on all 8."],
    [1, "the job is active on 6 of its 8 hosts", "Check the job's output"],
  ])("accounts for %i other idle hosts: %s", (idle, summary, advice) => {
    const others = [...Array<HostUsage>(idle).fill(IDLE_HOST), ...Array<HostUsage>(7 - idle).fill(WORKING)];
    const explanation = explain({}, { others });
    expect([explanation.summary, explanation.advice]).toEqual([
      `is unused: ${summary}`,
      expect.stringContaining(advice),
    ]);
  });

  test("explains how to obtain missing measurements", () => {
    const { summary, evidence } = explain({}, { gpus: 4 });
    expect(summary).toBe("CPU idle, GPU unknown");
    expect(evidence[0]).toBe("GPU: not measured; run grate-sensor install --gpu, or add a DCGM exporter");
    expect(explain({ ...ONE_PROCESS_WAITING, networkBytesPerS: 5e7 }).evidence).toContain(
      "Disk: not measured; enable gmond's diskstat module",
    );
  });
});

test.each<[boolean, string, HostUsage, Partial<HostEvidence>?]>([
  [true, "6 of 32 cores", { userPercent: 19 }],
  [false, "7 of 32 cores", { userPercent: 21 }],
  [false, "a fully used single core", { userPercent: 3.1 }, { cores: 1 }],
  [false, "a busy GPU", { gpuPercent: 80 }],
  [false, "a busy GPU measured as a ratio", { gpuRatio: 0.8 }],
  [true, "an idle GPU", { gpuPercent: 1 }],
  [false, "no measurements", { userPercent: undefined }],
])("isUnderused returns %s for %s", (expected, _name, usage, overrides) => {
  expect(isUnderused(createEvidence(usage, overrides))).toBe(expected);
});
