/** Hosts that jobs have allocated but hardly use, and the reasons. */
import { fillBraces, type Words } from "../util/braces.js";

/** Causes are found in averages over this time. */
export const EXAMINED_MS = 30 * 60_000;

export const IDLE_CAUSES = [
  "local-disk",
  "network-storage",
  "message-latency",
  "paging",
  "serial-code",
  "hung",
  "unused-host",
  "not-started",
  "unknown",
] as const;
export type IdleCause = (typeof IDLE_CAUSES)[number];

interface Reason {
  readonly cause: IdleCause;
  /** Continues a sentence that begins with the host's name. */
  readonly summary: string;
  /** What the job's owner can do; "" if unknown. */
  readonly advice: string;
}

/** Symptoms of the causes, and what helps. */
export const IDLE_REASONS = {
  paging: {
    cause: "paging",
    summary: "needs more memory than the host has, and swaps",
    advice: "Ask for more memory for each process, or start fewer processes on each host.",
  },
  "local-disk": {
    cause: "local-disk",
    summary: "waits for its own disk",
    advice:
      "Read and write fewer, larger pieces; keep many small files in one archive, or in memory (/dev/shm) while the job runs.",
  },
  "network-storage": {
    cause: "network-storage",
    summary: "waits for files on the network",
    advice:
      "Copy the input to the host's own disk first and the results back at the end; write with fewer processes, in larger pieces.",
  },
  "message-latency": {
    cause: "message-latency",
    summary: "exchanges many small messages, and waits for them",
    advice:
      "Use fewer processes on each host and send fewer, larger messages; check that the program uses the fast network.",
  },
  "few-hosts-used": {
    cause: "unused-host",
    summary: "is not used: the job works on {working} of its {total} hosts",
    advice:
      "Ask only for as many hosts as the job uses; or start the program with srun or mpirun, so that it runs on all {total}.",
  },
  "host-left-out": {
    cause: "unused-host",
    summary: "is not used: the job works on {working} of its {total} hosts",
    advice: "Check the job's output: was the program started on this host? If it was, tell the administrators.",
  },
  "serial-code": {
    cause: "serial-code",
    summary: "uses {used} of its {cores} cores",
    advice:
      "If the program can use more cores, tell it so (OMP_NUM_THREADS, or the launcher's number of tasks) and check that its processes are not bound to the same core; if it cannot, ask only for as many cores as it uses.",
  },
  blocked: {
    cause: "hung",
    summary: "is blocked: {blocked} processes are waiting, but not for a CPU",
    advice: "See whether the job's files can still be read: a file system may hang. If they can, cancel the job.",
  },
  stopped: {
    cause: "hung",
    summary: "was working, but is now idle",
    advice:
      "Look at the end of the job's output: it may wait for a licence, for input or for a process that has died. Cancel the job if it does not continue.",
  },
  "not-started": {
    cause: "not-started",
    summary: "has done nothing since the job began",
    advice: "If this is an unused session, end it. Otherwise check the job's output to see why nothing was started.",
  },
  "gpu-unknown": { cause: "unknown", summary: "CPU idle, GPU unknown", advice: "" },
  "files-unknown": {
    cause: "unknown",
    summary: "waits for files, either on its own disk or on the network",
    advice: "",
  },
  "past-unknown": {
    cause: "unknown",
    summary: "is idle; it is unknown whether the job ever worked",
    advice: "",
  },
  "not-measured": { cause: "unknown", summary: "is not measured", advice: "" },
  "not-looked-at": {
    cause: "unknown",
    summary: "is idle; only {most} hosts are analysed in detail",
    advice: "",
  },
  unexplained: {
    cause: "unknown",
    summary: "uses {used} of its {cores} cores; the measurements do not show why",
    advice: "",
  },
} as const satisfies Readonly<Record<string, Reason>>;

export type IdleReason = keyof typeof IDLE_REASONS;

/** Measurements of a host; a dash stands for an unknown value. */
export const MEASURES = {
  cpu: "CPU: {user} user, {system} system, {waiting} waiting for disks of {cpus} CPUs",
  "cpu-unknown": "CPU: not measured",
  load: "Load: {load}, running processes: {running}",
  "load-unknown": "Load: not measured",
  memory: "Memory: {available} available of {total}",
  "memory-unknown": "Memory: not measured",
  swap: "Swap space: {used} used of {total}, {pages} pages/s",
  "swap-traffic-unknown": "Swap space: {used} used of {total}; gmond's module vm_stats would show its traffic",
  "swap-unknown": "Swap space: none, or not measured",
  network: "Network: {bytes}, {packets} packets/s",
  "network-unknown": "Network: not measured",
  disk: "Disk: {busy} busy, {bytes}",
  "disk-unknown": "Disk: not measured; gmond's module diskstat would show it",
  storage: "Network file systems: {operations} operations/s",
  "storage-unknown": "Network file systems: not measured; gmond's module nfsstats or lusclt_llite would show it",
  gpu: "GPU: {busy} busy",
  "gpu-unknown": "GPU: not measured; grate-sensor install --gpu, or a DCGM exporter, would show it",
  others: "{working} of the job's {total} other hosts are working",
  "no-others": "The job has no other hosts",
  past: "Since the job began: at most {cores} cores in use",
  "past-unknown": "It is unknown whether the job worked before",
} as const;

export interface Measured {
  readonly measure: keyof typeof MEASURES;
  /** Formatted values with units. */
  readonly words: Words;
}

export interface IdleExplanation {
  readonly reason: IdleReason;
  /** Values for the texts of the reason. */
  readonly words: Words;
  /** Measurements that support the reason. */
  readonly evidence: readonly Measured[];
}

export interface IdleFinding extends IdleExplanation {
  readonly cluster: string;
  readonly host: string;
  /** Ids of the jobs that have allocated the host. */
  readonly jobs: readonly string[];
  /** Epoch ms. */
  readonly sinceMs: number;
}

/** An explanation in sentences. */
export interface ExplainedIdleness {
  readonly cause: IdleCause;
  /** One sentence: "uses 1 of its 32 cores". */
  readonly summary: string;
  /** Measurements with units, one per line. */
  readonly evidence: readonly string[];
  /** What the job's owner can do; "" if unknown. */
  readonly advice: string;
}

/** Puts an explanation into sentences. */
export function explainedIn(
  { reason, words, evidence }: IdleExplanation,
  formatNumber: (value: number) => string = String,
): ExplainedIdleness {
  const { cause, summary, advice } = IDLE_REASONS[reason];
  return {
    cause,
    summary: fillBraces(summary, words, formatNumber),
    evidence: measuredIn(evidence, formatNumber),
    advice: fillBraces(advice, words, formatNumber),
  };
}

/** Formats measurements, one line for each. */
export function measuredIn(measured: readonly Measured[], formatNumber: (value: number) => string = String): string[] {
  return measured.map(({ measure, words }) => fillBraces(MEASURES[measure], words, formatNumber));
}
