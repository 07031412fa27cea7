/**
 * Explains why a job hardly uses a host that it holds. The result is the first cause whose signs are all present. If some signs
 * are missing, the cause is unknown, and the evidence shows what was checked.
 */
import { formatValue, SPACE } from "../chart/units.js";
import type { IdleExplanation, IdleReason, Measured } from "../model/jobs/idle.js";
import { GPU_USED_PERCENT, LITTLE_USED_PERCENT } from "./conditions.js";
import type { HostUsage } from "./host-usage.js";

/** What is known about a host that a job holds. */
export interface HostEvidence {
  readonly usage: HostUsage;
  /** The job's other hosts, as far as known. */
  readonly others: readonly HostUsage[];
  /** Number of cores that jobs hold on the host. */
  readonly cores: number;
  /** Number of GPUs that its job requested. */
  readonly gpus: number;
  /** Highest use of all CPUs together since the job started, %; undefined if unknown. */
  readonly peakPercent?: number | undefined;
}

/** In cores: one that is always busy, or always waiting, counts as 1. */
interface Work {
  readonly busy: number;
  readonly system: number;
  /** Idle, while a process waits for a disk. */
  readonly waiting: number;
}

/** @returns undefined if CPU use is not measured */
function workOf(usage: HostUsage, cores: number): Work | undefined {
  const { userPercent, nicePercent = 0, systemPercent = 0, waitPercent = 0, cpus = cores } = usage;
  if (userPercent === undefined) return undefined;
  const inCores = (percent: number) => (percent / 100) * cpus;
  return {
    busy: inCores(userPercent + nicePercent),
    system: inCores(systemPercent),
    waiting: inCores(waitPercent),
  };
}

/** Less may be caused by the system itself. */
const WORKING_CORES = 0.5;

/** @param cores used if the number of CPUs is unknown */
const isWorking = (usage: HostUsage, cores: number) => (workOf(usage, cores)?.busy ?? 0) >= WORKING_CORES;

/** @returns the share of memory that is available to programs, 0 to 1; undefined if unknown */
function availableShare(usage: HostUsage): number | undefined {
  const { memoryKb = 0, availableKb, freeKb, buffersKb = 0, cachedKb = 0 } = usage;
  const available = availableKb ?? (freeKb === undefined ? undefined : freeKb + buffersKb + cachedKb);
  return memoryKb > 0 && available !== undefined ? available / memoryKb : undefined;
}

/** @returns 0 to 1; undefined if there is no swap space, or it is not measured */
function swapUsedShare({ swapKb = 0, swapFreeKb }: HostUsage): number | undefined {
  return swapKb > 0 && swapFreeKb !== undefined ? 1 - swapFreeKb / swapKb : undefined;
}

/** @returns use of the busiest GPU, %; undefined if not measured */
function gpuPercentOf({ gpuPercent, gpuRatio }: HostUsage): number | undefined {
  return gpuPercent ?? (gpuRatio === undefined ? undefined : 100 * gpuRatio);
}

/** With a normal space before the unit, for emails and terminals. */
const shown = (value: number | undefined, units: string) =>
  formatValue(value && Math.round(100 * value) / 100, units).replaceAll(SPACE, " ");
const percent = (share: number) => shown(100 * share, "%");

const as = (measure: Measured["measure"], words: Measured["words"] = {}): Measured => ({ measure, words });

/** Measurements in the words of MEASURES, including missing ones. */
const LINES = {
  cpu({ usage: { userPercent, nicePercent = 0, systemPercent, waitPercent, cpus } }) {
    if (userPercent === undefined) return as("cpu-unknown");
    return as("cpu", {
      user: shown(userPercent + nicePercent, "%"),
      system: shown(systemPercent, "%"),
      waiting: shown(waitPercent, "%"),
      cpus: shown(cpus, ""),
    });
  },
  processes({ usage: { load, runningProcesses } }) {
    if (load === undefined) return as("load-unknown");
    return as("load", { load: shown(load, ""), running: shown(runningProcesses, "") });
  },
  memory({ usage }) {
    const share = availableShare(usage);
    if (share === undefined) return as("memory-unknown");
    return as("memory", { available: percent(share), total: shown(usage.memoryKb, "KB") });
  },
  swap({ usage }) {
    const share = swapUsedShare(usage);
    if (share === undefined) return as("swap-unknown");
    const { swappedPagesPerS: pages } = usage;
    const words = { used: percent(share), total: shown(usage.swapKb, "KB") };
    return pages === undefined ? as("swap-traffic-unknown", words) : as("swap", { ...words, pages: shown(pages, "") });
  },
  network({ usage: { networkBytesPerS: bytes, packetsPerS } }) {
    if (bytes === undefined) return as("network-unknown");
    return as("network", { bytes: shown(bytes, "bytes/sec"), packets: shown(packetsPerS, "") });
  },
  disk({ usage: { diskBusyPercent: busy, diskBytesPerS: bytes } }) {
    if (busy === undefined && bytes === undefined) return as("disk-unknown");
    return as("disk", { busy: shown(busy, "%"), bytes: shown(bytes, "bytes/sec") });
  },
  storage({ usage: { storageOpsPerS: operations } }) {
    return operations === undefined ? as("storage-unknown") : as("storage", { operations: shown(operations, "") });
  },
  gpu({ usage }) {
    const busy = gpuPercentOf(usage);
    return busy === undefined ? as("gpu-unknown") : as("gpu", { busy: shown(busy, "%") });
  },
  others({ others, cores }) {
    const working = others.filter((other) => isWorking(other, cores)).length;
    return others.length === 0 ? as("no-others") : as("others", { working, total: others.length });
  },
  past({ peakPercent, usage, cores }) {
    if (peakPercent === undefined) return as("past-unknown");
    const { busy = 0 } = workOf({ ...usage, userPercent: peakPercent, nicePercent: 0 }, cores) ?? {};
    return as("past", { cores: shown(busy, "") });
  },
} satisfies Readonly<Record<string, (evidence: HostEvidence) => Measured>>;

type Line = keyof typeof LINES;

/** @returns the lines in the given order */
export const linesOf = (evidence: HostEvidence, lines: readonly Line[]) => lines.map((line) => LINES[line](evidence));

interface Found extends Pick<IdleExplanation, "words"> {
  readonly reason: IdleReason;
  /** Measurements that support the reason. */
  readonly lines: readonly Line[];
}

interface Signs extends HostEvidence {
  readonly work: Work;
}

/** Always returns a reason, even if it is that nothing explains it. */
export function explainIdle(evidence: HostEvidence): IdleExplanation {
  const { reason, words, lines } = reasonOf(evidence);
  return { reason, words, evidence: linesOf(evidence, lines) };
}

/** Whether jobs use less of the host than they should; false if its use is not measured. */
export function isLittleUsed({ usage, cores }: Pick<HostEvidence, "usage" | "cores">): boolean {
  const work = workOf(usage, cores);
  const isGpuUsed = (gpuPercentOf(usage) ?? 0) > GPU_USED_PERCENT;
  return work !== undefined && work.busy < (LITTLE_USED_PERCENT / 100) * cores && !isGpuUsed;
}

function reasonOf(evidence: HostEvidence): Found {
  const work = workOf(evidence.usage, evidence.cores);
  if (work === undefined) return found("not-measured", ["cpu", "processes", "network"]);
  for (const look of LOOKS) {
    const reason = look({ ...evidence, work });
    if (reason !== undefined) return reason;
  }
  return found("unexplained", ALL_LINES, { used: Number(work.busy.toFixed(1)), cores: evidence.cores });
}

function found(reason: IdleReason, lines: readonly Line[], words: Found["words"] = {}): Found {
  return { reason, lines, words };
}

const ALL_LINES = Object.keys(LINES) as Line[];

/** The order matters: what keeps processes from working comes before how many of them work. */
const LOOKS: readonly ((signs: Signs) => Found | undefined)[] = [
  unknownGpu,
  paging,
  waitingForStorage,
  messageLatency,
  unusedHost,
  serialCode,
  blockedProcesses,
  silence,
];

/** A job that computes on its GPUs needs few cores, so CPU use says nothing without GPU metrics. */
function unknownGpu({ gpus, usage }: Signs): Found | undefined {
  if (gpus === 0 || gpuPercentOf(usage) !== undefined) return undefined;
  return found("gpu-unknown", ["gpu", "cpu", "processes", "memory"]);
}

const MEMORY_FULL_SHARE = 0.05;
const SWAP_USED_SHARE = 0.1;
/** Pages that were swapped out once and are not needed cost nothing. */
const PAGING_PAGES_PER_S = 100;
/** Nearly one process that is always waiting. */
const WAITING_CORES = 0.7;

function paging({ usage, work }: Signs): Found | undefined {
  const { swappedPagesPerS: pages } = usage;
  const isPaging = pages === undefined ? work.waiting >= WAITING_CORES : pages >= PAGING_PAGES_PER_S;
  const isFull = (availableShare(usage) ?? 1) < MEMORY_FULL_SHARE && (swapUsedShare(usage) ?? 0) >= SWAP_USED_SHARE;
  if (!isFull || !isPaging) return undefined;
  return found("paging", ["memory", "swap", "cpu"]);
}

const LOCAL_DISK = found("local-disk", ["cpu", "disk", "network"]);
const NETWORK_STORAGE = found("network-storage", ["cpu", "processes", "storage", "network", "disk"]);

const DISK_BUSY_PERCENT = 50;
const DISK_BUSY_BYTES_PER_S = 2e7;
const DISK_IDLE_BYTES_PER_S = 1e4;
const STORAGE_BUSY_OPS_PER_S = 50;
const NETWORK_BUSY_BYTES_PER_S = 1e6;
const NETWORK_SILENT_BYTES_PER_S = 1e5;

function waitingForStorage({ usage, work }: Signs): Found | undefined {
  if (work.waiting < WAITING_CORES || work.waiting < work.busy) return undefined;
  const isDiskUsed = isDiskBusy(usage);
  if (isDiskUsed === true) return LOCAL_DISK;
  if (isStorageBusy(usage)) return NETWORK_STORAGE;
  // Nothing else is left to wait for.
  const isSilent = (usage.networkBytesPerS ?? Number.POSITIVE_INFINITY) < NETWORK_SILENT_BYTES_PER_S;
  if (isDiskUsed === undefined && isSilent) return LOCAL_DISK;
  return found("files-unknown", ["cpu", "disk", "storage", "network"]);
}

/** @returns undefined if unknown: a few small requests can keep a disk busy */
function isDiskBusy({ diskBusyPercent: busy, diskBytesPerS: bytes }: HostUsage): boolean | undefined {
  if (busy !== undefined) return busy >= DISK_BUSY_PERCENT;
  if (bytes === undefined || (bytes > DISK_IDLE_BYTES_PER_S && bytes < DISK_BUSY_BYTES_PER_S)) return undefined;
  return bytes >= DISK_BUSY_BYTES_PER_S;
}

/** Network traffic may have any cause, unless the host's own disk is known to be idle. */
function isStorageBusy(usage: HostUsage): boolean {
  const { storageOpsPerS: ops = 0, networkBytesPerS: bytes = 0 } = usage;
  return ops >= STORAGE_BUSY_OPS_PER_S || (isDiskBusy(usage) === false && bytes >= NETWORK_BUSY_BYTES_PER_S);
}

const MANY_PACKETS_PER_S = 10_000;
const SMALL_PACKET_BYTES = 400;
const SYSTEM_CORES = 0.3;

function messageLatency({ usage, work }: Signs): Found | undefined {
  const { packetsPerS: packets = 0, networkBytesPerS: bytes } = usage;
  const isSmall = bytes !== undefined && bytes / packets < SMALL_PACKET_BYTES;
  const isSystem = work.system >= SYSTEM_CORES && work.system >= work.busy / 4;
  if (packets < MANY_PACKETS_PER_S || !isSmall || !isSystem) return undefined;
  return found("message-latency", ["network", "cpu"]);
}

const QUIET_CORES = 0.3;
const QUIET_LOAD = 0.5;

const isQuiet = ({ usage: { load = 0 }, work: { busy, system, waiting } }: Signs) =>
  Math.max(busy, system, waiting) < QUIET_CORES && load < QUIET_LOAD;

function unusedHost(signs: Signs): Found | undefined {
  const working = signs.others.filter((other) => isWorking(other, signs.cores)).length;
  if (working === 0 || !isQuiet(signs)) return undefined;
  const total = signs.others.length + 1;
  const reason = working > total / 2 ? "host-left-out" : "few-hosts-used";
  return found(reason, ["cpu", "others"], { working, total });
}

/** Number of processes that wait for neither a CPU nor a disk of this host. */
const BLOCKED_PROCESSES = 1.5;

function blockedOf({ usage: { load = 0, runningProcesses = 0 }, work: { busy, system, waiting } }: Signs): number {
  return load - Math.max(runningProcesses, busy + system + waiting);
}

function serialCode(signs: Signs): Found | undefined {
  const { usage, cores, work } = signs;
  if (!isWorking(usage, cores) || cores < 2 || blockedOf(signs) >= BLOCKED_PROCESSES) return undefined;
  return found("serial-code", ["cpu", "processes"], { used: Math.max(1, Math.round(work.busy)), cores });
}

function blockedProcesses(signs: Signs): Found | undefined {
  const blocked = Math.round(blockedOf(signs));
  if (blockedOf(signs) < BLOCKED_PROCESSES || isWorking(signs.usage, signs.cores)) return undefined;
  if (isStorageBusy(signs.usage)) return NETWORK_STORAGE;
  return found("blocked", ["processes", "cpu", "storage", "network"], { blocked });
}

function silence(signs: Signs): Found | undefined {
  const { usage, peakPercent, cores } = signs;
  if (!isQuiet(signs) || (usage.networkBytesPerS ?? 0) >= NETWORK_SILENT_BYTES_PER_S) return undefined;
  const lines: readonly Line[] = ["cpu", "processes", "network", "past"];
  if (peakPercent === undefined) return found("past-unknown", lines);
  const hasWorked = isWorking({ ...usage, userPercent: peakPercent, nicePercent: 0 }, cores);
  return found(hasWorked ? "stopped" : "not-started", lines);
}
