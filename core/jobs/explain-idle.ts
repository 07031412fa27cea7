/**
 * Explains why a job barely uses one of its allocated hosts. The result is the first cause whose symptoms are all
 * present. If no cause matches completely, the cause is unknown, and the evidence shows what was checked.
 */
import { formatValue, SPACE } from "../chart/units.js";
import type { IdleExplanation, IdleMeasurement, IdleReason } from "../model/jobs/idle.js";
import { GPU_USED_PERCENT, UNDERUSED_PERCENT } from "./conditions.js";
import type { HostUsage } from "./host-usage.js";

/** The data used to explain why an allocated host is idle. */
export interface HostEvidence {
  readonly usage: HostUsage;
  /** The usage of the job's other hosts, where known. */
  readonly others: readonly HostUsage[];
  /** Number of the host's cores that are allocated to jobs. */
  readonly cores: number;
  /** Number of GPUs that the host's job requested. */
  readonly gpus: number;
  /** Peak total CPU usage since the job started, in %; undefined if unknown. */
  readonly peakPercent?: number | undefined;
}

/** CPU usage in cores: a core that is always busy, or always waiting, counts as 1. */
interface Work {
  readonly busy: number;
  readonly system: number;
  /** Time spent idle while a process waits for disk I/O. */
  readonly waiting: number;
}

/** Converts CPU percentages to cores. Returns undefined if CPU usage is not measured. */
function computeWork(usage: HostUsage, cores: number): Work | undefined {
  const { userPercent, nicePercent = 0, systemPercent = 0, waitPercent = 0, cpus = cores } = usage;
  if (userPercent === undefined) return undefined;
  const toCores = (percent: number) => (percent / 100) * cpus;
  return {
    busy: toCores(userPercent + nicePercent),
    system: toCores(systemPercent),
    waiting: toCores(waitPercent),
  };
}

/** Minimum number of busy cores that counts as real work. Less activity may be caused by the operating system alone. */
const WORKING_CORES = 0.5;

/**
 * Checks whether a host is doing real work.
 * @param cores used if the number of CPUs is unknown
 */
const isWorking = (usage: HostUsage, cores: number) => (computeWork(usage, cores)?.busy ?? 0) >= WORKING_CORES;

/** Returns the fraction of memory that is available to processes, from 0 to 1, or undefined if unknown. */
function computeAvailableFraction(usage: HostUsage): number | undefined {
  const { memoryKb = 0, availableKb, freeKb, buffersKb = 0, cachedKb = 0 } = usage;
  const available = availableKb ?? (freeKb === undefined ? undefined : freeKb + buffersKb + cachedKb);
  return memoryKb > 0 && available !== undefined ? available / memoryKb : undefined;
}

/**
 * Returns the fraction of swap space in use, from 0 to 1, or undefined if there is no swap space or it is not measured.
 */
function computeSwapUsedFraction({ swapKb = 0, swapFreeKb }: HostUsage): number | undefined {
  return swapKb > 0 && swapFreeKb !== undefined ? 1 - swapFreeKb / swapKb : undefined;
}

/** Returns the utilisation of the busiest GPU in %, or undefined if it is not measured. */
function getGpuPercent({ gpuPercent, gpuRatio }: HostUsage): number | undefined {
  return gpuPercent ?? (gpuRatio === undefined ? undefined : 100 * gpuRatio);
}

/** Formats a value with a normal space before the unit, for emails and terminals. */
const formatPlain = (value: number | undefined, units: string) =>
  formatValue(value && Math.round(100 * value) / 100, units).replaceAll(SPACE, " ");
const percent = (fraction: number) => formatPlain(100 * fraction, "%");

const toMeasurement = (measure: IdleMeasurement["measure"], words: IdleMeasurement["words"] = {}): IdleMeasurement => ({
  measure,
  words,
});

/** One formatter per measurement. Each uses the wording in MEASURES and also handles missing values. */
const MEASUREMENT_FORMATTERS = {
  cpu({ usage: { userPercent, nicePercent = 0, systemPercent, waitPercent, cpus } }) {
    if (userPercent === undefined) return toMeasurement("cpu-unknown");
    return toMeasurement("cpu", {
      user: formatPlain(userPercent + nicePercent, "%"),
      system: formatPlain(systemPercent, "%"),
      waiting: formatPlain(waitPercent, "%"),
      cpus: formatPlain(cpus, ""),
    });
  },
  processes({ usage: { load, runningProcesses } }) {
    if (load === undefined) return toMeasurement("load-unknown");
    return toMeasurement("load", { load: formatPlain(load, ""), running: formatPlain(runningProcesses, "") });
  },
  memory({ usage }) {
    const fraction = computeAvailableFraction(usage);
    if (fraction === undefined) return toMeasurement("memory-unknown");
    return toMeasurement("memory", { available: percent(fraction), total: formatPlain(usage.memoryKb, "KB") });
  },
  swap({ usage }) {
    const fraction = computeSwapUsedFraction(usage);
    if (fraction === undefined) return toMeasurement("swap-unknown");
    const { swappedPagesPerS: pages } = usage;
    const words = { used: percent(fraction), total: formatPlain(usage.swapKb, "KB") };
    return pages === undefined
      ? toMeasurement("swap-traffic-unknown", words)
      : toMeasurement("swap", { ...words, pages: formatPlain(pages, "") });
  },
  network({ usage: { networkBytesPerS: bytes, packetsPerS } }) {
    if (bytes === undefined) return toMeasurement("network-unknown");
    return toMeasurement("network", { bytes: formatPlain(bytes, "bytes/sec"), packets: formatPlain(packetsPerS, "") });
  },
  disk({ usage: { diskBusyPercent: busy, diskBytesPerS: bytes } }) {
    if (busy === undefined && bytes === undefined) return toMeasurement("disk-unknown");
    return toMeasurement("disk", { busy: formatPlain(busy, "%"), bytes: formatPlain(bytes, "bytes/sec") });
  },
  storage({ usage: { storageOpsPerS: operations } }) {
    return operations === undefined
      ? toMeasurement("storage-unknown")
      : toMeasurement("storage", { operations: formatPlain(operations, "") });
  },
  gpu({ usage }) {
    const busy = getGpuPercent(usage);
    return busy === undefined ? toMeasurement("gpu-unknown") : toMeasurement("gpu", { busy: formatPlain(busy, "%") });
  },
  others({ others, cores }) {
    const working = others.filter((other) => isWorking(other, cores)).length;
    return others.length === 0
      ? toMeasurement("no-others")
      : toMeasurement("others", { working, total: others.length });
  },
  past({ peakPercent, usage, cores }) {
    if (peakPercent === undefined) return toMeasurement("past-unknown");
    const { busy = 0 } = computeWork({ ...usage, userPercent: peakPercent, nicePercent: 0 }, cores) ?? {};
    return toMeasurement("past", { cores: formatPlain(busy, "") });
  },
} satisfies Readonly<Record<string, (evidence: HostEvidence) => IdleMeasurement>>;

type MeasurementName = keyof typeof MEASUREMENT_FORMATTERS;

/** Describes the given measurements of a host, in the given order. */
export const describeMeasurements = (evidence: HostEvidence, lines: readonly MeasurementName[]) =>
  lines.map((line) => MEASUREMENT_FORMATTERS[line](evidence));

interface Cause extends Pick<IdleExplanation, "words"> {
  readonly reason: IdleReason;
  /** Measurements that support the reason. */
  readonly lines: readonly MeasurementName[];
}

interface Symptoms extends HostEvidence {
  readonly work: Work;
}

/** Explains why a host is idle. Always returns a reason, even if it is only "unexplained". */
export function explainIdle(evidence: HostEvidence): IdleExplanation {
  const { reason, words, lines } = findCause(evidence);
  return { reason, words, evidence: describeMeasurements(evidence, lines) };
}

/** Checks whether jobs are underusing the host. Returns false if its usage is not measured. */
export function isUnderused({ usage, cores }: Pick<HostEvidence, "usage" | "cores">): boolean {
  const work = computeWork(usage, cores);
  const isGpuUsed = (getGpuPercent(usage) ?? 0) > GPU_USED_PERCENT;
  return work !== undefined && work.busy < (UNDERUSED_PERCENT / 100) * cores && !isGpuUsed;
}

function findCause(evidence: HostEvidence): Cause {
  const work = computeWork(evidence.usage, evidence.cores);
  if (work === undefined) return createCause("not-measured", ["cpu", "processes", "network"]);
  for (const detect of DETECTORS) {
    const reason = detect({ ...evidence, work });
    if (reason !== undefined) return reason;
  }
  return createCause("unexplained", ALL_MEASUREMENT_NAMES, {
    used: Number(work.busy.toFixed(1)),
    cores: evidence.cores,
  });
}

function createCause(reason: IdleReason, lines: readonly MeasurementName[], words: Cause["words"] = {}): Cause {
  return { reason, lines, words };
}

const ALL_MEASUREMENT_NAMES = Object.keys(MEASUREMENT_FORMATTERS) as MeasurementName[];

/**
 * The detectors, in order of precedence. Detectors for blocked processes come before those that count active processes.
 */
const DETECTORS: readonly ((symptoms: Symptoms) => Cause | undefined)[] = [
  detectUnknownGpu,
  detectPaging,
  detectStorageWait,
  detectMessageLatency,
  detectUnusedHost,
  detectSerialCode,
  detectBlockedProcesses,
  detectInactivity,
];

/**
 * Detects a GPU job without GPU metrics. A job that computes on its GPUs needs few cores, so CPU usage alone is
 * inconclusive.
 */
function detectUnknownGpu({ gpus, usage }: Symptoms): Cause | undefined {
  if (gpus === 0 || getGpuPercent(usage) !== undefined) return undefined;
  return createCause("gpu-unknown", ["gpu", "cpu", "processes", "memory"]);
}

const MEMORY_FULL_FRACTION = 0.05;
const SWAP_USED_FRACTION = 0.1;
/**
 * Minimum swap rate that counts as paging. Pages that were swapped out once and are never needed again are harmless.
 */
const PAGING_PAGES_PER_S = 100;
/**
 * Minimum I/O wait, in cores, that counts as waiting for storage. A single process that is always waiting contributes
 * 1.
 */
const WAITING_CORES = 0.7;

function detectPaging({ usage, work }: Symptoms): Cause | undefined {
  const { swappedPagesPerS: pages } = usage;
  const isPaging = pages === undefined ? work.waiting >= WAITING_CORES : pages >= PAGING_PAGES_PER_S;
  const isFull =
    (computeAvailableFraction(usage) ?? 1) < MEMORY_FULL_FRACTION &&
    (computeSwapUsedFraction(usage) ?? 0) >= SWAP_USED_FRACTION;
  if (!isFull || !isPaging) return undefined;
  return createCause("paging", ["memory", "swap", "cpu"]);
}

const LOCAL_DISK = createCause("local-disk", ["cpu", "disk", "network"]);
const NETWORK_STORAGE = createCause("network-storage", ["cpu", "processes", "storage", "network", "disk"]);

const DISK_BUSY_PERCENT = 50;
const DISK_BUSY_BYTES_PER_S = 2e7;
const DISK_IDLE_BYTES_PER_S = 1e4;
const STORAGE_BUSY_OPS_PER_S = 50;
const NETWORK_BUSY_BYTES_PER_S = 1e6;
const NETWORK_SILENT_BYTES_PER_S = 1e5;

function detectStorageWait({ usage, work }: Symptoms): Cause | undefined {
  if (work.waiting < WAITING_CORES || work.waiting < work.busy) return undefined;
  const isDiskUsed = isDiskBusy(usage);
  if (isDiskUsed === true) return LOCAL_DISK;
  if (isStorageBusy(usage)) return NETWORK_STORAGE;
  // If the network is idle, the local disk is the only thing left to wait for.
  const isSilent = (usage.networkBytesPerS ?? Number.POSITIVE_INFINITY) < NETWORK_SILENT_BYTES_PER_S;
  if (isDiskUsed === undefined && isSilent) return LOCAL_DISK;
  return createCause("files-unknown", ["cpu", "disk", "storage", "network"]);
}

/**
 * Checks whether the disk is busy, using its utilisation or, failing that, its throughput. Returns undefined if the
 * throughput is missing or moderate, because even a few small requests can saturate a disk.
 */
function isDiskBusy({ diskBusyPercent: busy, diskBytesPerS: bytes }: HostUsage): boolean | undefined {
  if (busy !== undefined) return busy >= DISK_BUSY_PERCENT;
  if (bytes === undefined || (bytes > DISK_IDLE_BYTES_PER_S && bytes < DISK_BUSY_BYTES_PER_S)) return undefined;
  return bytes >= DISK_BUSY_BYTES_PER_S;
}

/**
 * Checks whether network storage is busy. Network traffic alone counts only if the host's own disk is known to be idle.
 */
function isStorageBusy(usage: HostUsage): boolean {
  const { storageOpsPerS: ops = 0, networkBytesPerS: bytes = 0 } = usage;
  return ops >= STORAGE_BUSY_OPS_PER_S || (isDiskBusy(usage) === false && bytes >= NETWORK_BUSY_BYTES_PER_S);
}

const MANY_PACKETS_PER_S = 10_000;
const SMALL_PACKET_BYTES = 400;
const SYSTEM_CORES = 0.3;

function detectMessageLatency({ usage, work }: Symptoms): Cause | undefined {
  const { packetsPerS: packets = 0, networkBytesPerS: bytes } = usage;
  const isSmall = bytes !== undefined && bytes / packets < SMALL_PACKET_BYTES;
  const isSystem = work.system >= SYSTEM_CORES && work.system >= work.busy / 4;
  if (packets < MANY_PACKETS_PER_S || !isSmall || !isSystem) return undefined;
  return createCause("message-latency", ["network", "cpu"]);
}

const QUIET_CORES = 0.3;
const QUIET_LOAD = 0.5;

const isQuiet = ({ usage: { load = 0 }, work: { busy, system, waiting } }: Symptoms) =>
  Math.max(busy, system, waiting) < QUIET_CORES && load < QUIET_LOAD;

function detectUnusedHost(symptoms: Symptoms): Cause | undefined {
  const working = symptoms.others.filter((other) => isWorking(other, symptoms.cores)).length;
  if (working === 0 || !isQuiet(symptoms)) return undefined;
  const total = symptoms.others.length + 1;
  const reason = working > total / 2 ? "host-left-out" : "few-hosts-used";
  return createCause(reason, ["cpu", "others"], { working, total });
}

/** Threshold for the number of processes that are waiting for something other than a CPU or a local disk. */
const BLOCKED_PROCESSES = 1.5;

function countBlocked({
  usage: { load = 0, runningProcesses = 0 },
  work: { busy, system, waiting },
}: Symptoms): number {
  return load - Math.max(runningProcesses, busy + system + waiting);
}

function detectSerialCode(symptoms: Symptoms): Cause | undefined {
  const { usage, cores, work } = symptoms;
  if (!isWorking(usage, cores) || cores < 2 || countBlocked(symptoms) >= BLOCKED_PROCESSES) return undefined;
  return createCause("serial-code", ["cpu", "processes"], { used: Math.max(1, Math.round(work.busy)), cores });
}

function detectBlockedProcesses(symptoms: Symptoms): Cause | undefined {
  const blocked = Math.round(countBlocked(symptoms));
  if (countBlocked(symptoms) < BLOCKED_PROCESSES || isWorking(symptoms.usage, symptoms.cores)) return undefined;
  if (isStorageBusy(symptoms.usage)) return NETWORK_STORAGE;
  return createCause("blocked", ["processes", "cpu", "storage", "network"], { blocked });
}

function detectInactivity(symptoms: Symptoms): Cause | undefined {
  const { usage, peakPercent, cores } = symptoms;
  if (!isQuiet(symptoms) || (usage.networkBytesPerS ?? 0) >= NETWORK_SILENT_BYTES_PER_S) return undefined;
  const lines: readonly MeasurementName[] = ["cpu", "processes", "network", "past"];
  if (peakPercent === undefined) return createCause("past-unknown", lines);
  const hasWorked = isWorking({ ...usage, userPercent: peakPercent, nicePercent: 0 }, cores);
  return createCause(hasWorked ? "stopped" : "not-started", lines);
}
