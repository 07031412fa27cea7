/** The cause found for given measurements of a host with 32 cores, which a job holds unless a case says otherwise. */
import { describe, expect, test } from "vitest";
import { explainIdle, type HostEvidence, isLittleUsed } from "../../../core/jobs/explain-idle.js";
import type { HostUsage } from "../../../core/jobs/host-usage.js";
import { explainedIn, type IdleCause } from "../../../core/model/jobs/idle.js";

const GB = 2 ** 20;

/** An idle host. */
const QUIET: HostUsage = {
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
const FULL: HostUsage = { freeKb: 1 * GB, cachedKb: 1 * GB, swapFreeKb: 1 * GB };
const ONE_WAITS: HostUsage = { waitPercent: 3.1, load: 1 };
const ONE_WORKS: HostUsage = { userPercent: 3.2, load: 1, runningProcesses: 1 };
const WORKING: HostUsage = { userPercent: 95, cpus: 32 };

const evidenceOf = (usage: HostUsage, more: Partial<HostEvidence> = {}): HostEvidence => ({
  usage: { ...QUIET, ...usage },
  others: [],
  cores: 32,
  gpus: 0,
  peakPercent: undefined,
  ...more,
});

test.each<[cause: IdleCause, what: string, usage: HostUsage, more?: Partial<HostEvidence>]>([
  ["paging", "swap is full, and processes wait for it", { ...FULL, waitPercent: 52, userPercent: 14, load: 20 }],
  ["paging", "pages are swapped, according to vm_stats", { ...FULL, swappedPagesPerS: 3_000 }],
  ["paging", "a single waiting process", { ...FULL, ...ONE_WAITS }],
  ["paging", "not a busy disk, which is a consequence", { ...FULL, waitPercent: 30, diskBusyPercent: 100 }],
  ["unknown", "swap was used once, but there is no traffic now", { ...FULL, swappedPagesPerS: 2 }],
  ["unknown", "memory is full, but there is no swap space", { ...FULL, swapKb: 0, swapFreeKb: 0 }],

  ["local-disk", "the disk is busy", { ...ONE_WAITS, diskBusyPercent: 97 }],
  ["local-disk", "much is written", { waitPercent: 12, load: 4, diskBytesPerS: 3e8 }],
  ["local-disk", "nothing is known about the disk, and the network is silent", ONE_WAITS],
  [
    "local-disk",
    "the disk is busy, and so is the network",
    { ...ONE_WAITS, diskBusyPercent: 51, networkBytesPerS: 5e7 },
  ],
  ["unknown", "the network is busy, and nothing is known about the disk", { ...ONE_WAITS, networkBytesPerS: 5e7 }],
  [
    "unknown",
    "the disk moves little data, which may be its maximum",
    { ...ONE_WAITS, diskBytesPerS: 1e6, networkBytesPerS: 5e7 },
  ],

  [
    "network-storage",
    "the disk is idle, but the network is busy",
    { ...ONE_WAITS, diskBusyPercent: 2, networkBytesPerS: 5e7 },
  ],
  ["network-storage", "NFS or Lustre is busy", { ...ONE_WAITS, storageOpsPerS: 900 }],
  [
    "network-storage",
    "processes are blocked, and NFS is busy",
    { load: 32, storageOpsPerS: 50, networkBytesPerS: 5e7 },
  ],
  ["unknown", "the disk is idle, and so is the network", { ...ONE_WAITS, diskBusyPercent: 2 }],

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
    "large packets are data",
    { ...ONE_WORKS, systemPercent: 3, packetsPerS: 80_000, networkBytesPerS: 1e8 },
  ],

  ["unused-host", "one of eight works", {}, { others: [WORKING, ...Array<HostUsage>(6).fill(QUIET)] }],
  ["unused-host", "all others work", {}, { others: Array<HostUsage>(7).fill(WORKING) }],
  ["unused-host", "the other one has a single process", {}, { others: [{ ...QUIET, ...ONE_WORKS }] }],
  ["unused-host", "whatever it did before", {}, { others: [WORKING], peakPercent: 90 }],
  ["serial-code", "this is the one that works", ONE_WORKS, { others: [WORKING] }],

  ["serial-code", "one process", ONE_WORKS],
  ["serial-code", "four of 32 cores", { userPercent: 12.5, load: 4.1, runningProcesses: 4 }],
  ["serial-code", "with a low priority", { nicePercent: 3.1, load: 1 }],
  ["serial-code", "running processes are not measured", { userPercent: 3.1, load: 1.4, runningProcesses: undefined }],
  ["unknown", "less than half a core", { userPercent: 1.2, load: 0.6 }],

  ["hung", "it worked before", {}, { peakPercent: 95 }],
  ["hung", "one process worked before", {}, { peakPercent: 3.1 }],
  ["hung", "processes are blocked, and there is no traffic", { load: 32 }],
  ["unknown", "it is unknown whether it worked before", {}],
  ["unknown", "it worked before, and data is being copied now", { networkBytesPerS: 5e7 }, { peakPercent: 95 }],

  ["not-started", "it has never worked", {}, { peakPercent: 0.2 }],
  ["not-started", "neither have the others", {}, { peakPercent: 0.1, others: [QUIET, QUIET] }],
  ["not-started", "a forgotten shell", { load: 0.3, runningProcesses: 1 }, { peakPercent: 1 }],

  ["unknown", "CPU use is not measured", { userPercent: undefined }],
  ["unknown", "GPUs that are not measured", ONE_WORKS, { gpus: 4 }],
  ["serial-code", "GPUs that are idle", { ...ONE_WORKS, gpuPercent: 0 }, { gpus: 4 }],
])("%s: %s", (cause, _what, usage, more) => {
  const found = explainedIn(explainIdle(evidenceOf(usage, more)));
  expect(found.cause).toBe(cause);
  expect(found.evidence.join()).toMatch(cause === "unknown" ? /measured|known|\d/ : /\d/);
  if (cause !== "unknown") expect(found.advice).toMatch(/^[A-Z].*\.$/);
});

describe("in words", () => {
  const said = (usage: HostUsage, more?: Partial<HostEvidence>) => explainedIn(explainIdle(evidenceOf(usage, more)));

  test("a serial program", () => {
    expect(said(ONE_WORKS)).toMatchObject({
      summary: "uses 1 of its 32 cores",
      evidence: ["CPU: 3.2 % user, 0.1 % system, 0 % waiting for disks of 32 CPUs", "Load: 1, running processes: 1"],
      advice: expect.stringMatching(/OMP_NUM_THREADS.* ask only for as many cores as it uses\.$/),
    });
  });

  test.each([
    [6, "the job works on 1 of its 8 hosts", "so that it runs on all 8."],
    [1, "the job works on 6 of its 8 hosts", "Check the job's output"],
  ])("with %i other idle hosts: %s", (idle, summary, advice) => {
    const others = [...Array<HostUsage>(idle).fill(QUIET), ...Array<HostUsage>(7 - idle).fill(WORKING)];
    const found = said({}, { others });
    expect([found.summary, found.advice]).toEqual([`is not used: ${summary}`, expect.stringContaining(advice)]);
  });

  test("how to get missing measurements", () => {
    const { summary, evidence } = said({}, { gpus: 4 });
    expect(summary).toBe("CPU idle, GPU unknown");
    expect(evidence[0]).toBe("GPU: not measured; grate-sensor install --gpu, or a DCGM exporter, would show it");
    expect(said({ ...ONE_WAITS, networkBytesPerS: 5e7 }).evidence).toContain(
      "Disk: not measured; gmond's module diskstat would show it",
    );
  });
});

test.each<[boolean, string, HostUsage, Partial<HostEvidence>?]>([
  [true, "6 of 32 cores", { userPercent: 19 }],
  [false, "7 of 32 cores", { userPercent: 21 }],
  [false, "all of its only core", { userPercent: 3.1 }, { cores: 1 }],
  [false, "a busy GPU", { gpuPercent: 80 }],
  [false, "the same as a ratio", { gpuRatio: 0.8 }],
  [true, "an idle GPU", { gpuPercent: 1 }],
  [false, "no measurements", { userPercent: undefined }],
])("little used is %s: %s", (expected, _what, usage, more) => {
  expect(isLittleUsed(evidenceOf(usage, more))).toBe(expected);
});
