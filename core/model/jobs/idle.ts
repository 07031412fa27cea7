/** Hosts that are allocated to jobs but barely used, and the reasons why. */
import { fillTemplate, type TemplateValues } from "../util/braces.js";

/** Period over which values are averaged to diagnose a cause. */
export const ANALYSIS_WINDOW_MS = 30 * 60_000;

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
  /** The rest of a sentence that begins with the host name, such as "is using 1 of its 32 cores". */
  readonly summary: string;
  /** Recommended action for the job's owner; "" if there is none. */
  readonly advice: string;
}

/** The symptoms and remedy for each cause. */
export const IDLE_REASONS = {
  paging: {
    cause: "paging",
    summary: "needs more memory than the host has and is swapping",
    advice: "Request more memory per process, or start fewer processes per host.",
  },
  "local-disk": {
    cause: "local-disk",
    summary: "is waiting for its local disk",
    advice:
      "Read and write fewer, larger blocks; keep many small files in one archive, or in memory (/dev/shm) while the job runs.",
  },
  "network-storage": {
    cause: "network-storage",
    summary: "is waiting for network storage",
    advice:
      "Copy the input to the host's local disk first and the results back at the end; write with fewer processes, in larger blocks.",
  },
  "message-latency": {
    cause: "message-latency",
    summary: "is waiting on many small network messages",
    advice:
      "Use fewer processes on each host and send fewer, larger messages; check that the program uses the fast network.",
  },
  "few-hosts-used": {
    cause: "unused-host",
    summary: "is unused: the job is active on {working} of its {total} hosts",
    advice:
      "Request only as many hosts as the job uses, or start the program with srun or mpirun, so that it runs on all {total}.",
  },
  "host-left-out": {
    cause: "unused-host",
    summary: "is unused: the job is active on {working} of its {total} hosts",
    advice: "Check the job's output: was the program started on this host? If it was, notify the administrators.",
  },
  "serial-code": {
    cause: "serial-code",
    summary: "is using {used} of its {cores} cores",
    advice:
      "If the program can use more cores, increase OMP_NUM_THREADS or the launcher's task count, and check that its processes are not bound to the same core. Otherwise, request only as many cores as it uses.",
  },
  blocked: {
    cause: "hung",
    summary: "is blocked: {blocked} processes are waiting, but not for a CPU",
    advice:
      "Check whether the job's files can still be read: a file system may be hung. If the files are readable, cancel the job.",
  },
  stopped: {
    cause: "hung",
    summary: "was working, but is now idle",
    advice:
      "Look at the end of the job's output: it may be waiting for a licence, for input or for a process that has died. Cancel the job if it does not continue.",
  },
  "not-started": {
    cause: "not-started",
    summary: "has been idle since the job started",
    advice: "If this is an unused session, end it. Otherwise check the job's output to see why nothing was started.",
  },
  "gpu-unknown": { cause: "unknown", summary: "CPU idle, GPU unknown", advice: "" },
  "files-unknown": {
    cause: "unknown",
    summary: "is waiting for its local disk or for network storage",
    advice: "",
  },
  "past-unknown": {
    cause: "unknown",
    summary: "is idle; it is unknown whether the job was ever active",
    advice: "",
  },
  "not-measured": { cause: "unknown", summary: "is not being measured", advice: "" },
  "not-looked-at": {
    cause: "unknown",
    summary: "is idle; only {most} hosts are analysed in detail",
    advice: "",
  },
  unexplained: {
    cause: "unknown",
    summary: "is using {used} of its {cores} cores; the measurements do not show why",
    advice: "",
  },
} as const satisfies Readonly<Record<string, Reason>>;

export type IdleReason = keyof typeof IDLE_REASONS;

/** Templates for a host's measurements. Unknown values are shown as a dash. */
export const MEASUREMENT_TEMPLATES = {
  cpu: "CPU: {user} user, {system} system, {waiting} I/O wait, across {cpus} CPUs",
  "cpu-unknown": "CPU: not measured",
  load: "Load: {load}, running processes: {running}",
  "load-unknown": "Load: not measured",
  memory: "Memory: {available} of {total} available",
  "memory-unknown": "Memory: not measured",
  swap: "Swap space: {used} of {total} used, {pages} pages/s",
  "swap-traffic-unknown": "Swap space: {used} of {total} used; enable gmond's vm_stats module to see swap activity",
  "swap-unknown": "Swap space: none, or not measured",
  network: "Network: {bytes}, {packets} packets/s",
  "network-unknown": "Network: not measured",
  disk: "Disk: {busy} busy, {bytes}",
  "disk-unknown": "Disk: not measured; enable gmond's diskstat module",
  storage: "Network file systems: {operations} operations/s",
  "storage-unknown": "Network file systems: not measured; enable gmond's nfsstats or lusclt_llite module",
  gpu: "GPU: {busy} busy",
  "gpu-unknown": "GPU: not measured; run grate-sensor install --gpu, or add a DCGM exporter",
  others: "{working} of the job's {total} other hosts are working",
  "no-others": "The job has no other hosts",
  past: "Since the job began: at most {cores} cores in use",
  "past-unknown": "It is unknown whether the job was active earlier",
} as const;

export interface IdleMeasurement {
  readonly measure: keyof typeof MEASUREMENT_TEMPLATES;
  /** Formatted values with units. */
  readonly words: TemplateValues;
}

export interface IdleExplanation {
  readonly reason: IdleReason;
  /** Values for the variables in the reason's templates. */
  readonly words: TemplateValues;
  /** Measurements that support the reason. */
  readonly evidence: readonly IdleMeasurement[];
}

export interface IdleFinding extends IdleExplanation {
  readonly cluster: string;
  readonly host: string;
  /** IDs of the jobs that the host is allocated to. */
  readonly jobs: readonly string[];
  /** When the host became idle, in epoch ms. */
  readonly sinceMs: number;
}

/** An explanation formatted as sentences. */
export interface FormattedIdleExplanation {
  readonly cause: IdleCause;
  /** A one-sentence summary, such as "is using 1 of its 32 cores". */
  readonly summary: string;
  /** Measurements with units, one per line. */
  readonly evidence: readonly string[];
  /** Recommended action for the job's owner; "" if there is none. */
  readonly advice: string;
}

/** Formats an explanation as sentences. */
export function formatIdleExplanation(
  { reason, words, evidence }: IdleExplanation,
  formatNumber: (value: number) => string = String,
): FormattedIdleExplanation {
  const { cause, summary, advice } = IDLE_REASONS[reason];
  return {
    cause,
    summary: fillTemplate(summary, words, formatNumber),
    evidence: formatIdleMeasurements(evidence, formatNumber),
    advice: fillTemplate(advice, words, formatNumber),
  };
}

/** Formats measurements, one per line. */
export function formatIdleMeasurements(
  measurements: readonly IdleMeasurement[],
  formatNumber: (value: number) => string = String,
): string[] {
  return measurements.map(({ measure, words }) => fillTemplate(MEASUREMENT_TEMPLATES[measure], words, formatNumber));
}
