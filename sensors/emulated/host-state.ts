/** Computes the measurements of a host in the emulated cluster. */
import { DAY_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import type { Job } from "./job-schedule.js";
import { noise, smoothNoise } from "./noise.js";
import type { SERVERS } from "./scenario.js";

export const CORES = 32;
export const MEMORY_KB = 131_892_736;
export const SWAP_KB = 8_388_604;
export const DISK_GB = 959.2;

const KB_PER_GB = 2 ** 20;

const CHECKPOINT_MS = 4 * MINUTE_MS;
/** How long a job spends reading its input before it uses all cores. */
const RAMP_MS = 2 * MINUTE_MS;
/** Maximum disk throughput of a compute host and of the file server. */
const DISK_BYTES_PER_S = 9e8;
const FILE_SERVER_BYTES_PER_S = 3.7e9;
/** The rate at which a host running an ordinary job writes to the file server. */
const JOB_WRITE_BYTES_PER_S = 4e6;
/** The fraction of time that jobs are stalled while the file server is overloaded. */
const STALLED_FRACTION = 0.6;
/** Interval at which the values change. */
const SAMPLE_MS = 5_000;

export interface HostState {
  /** The four percentages add up to 100. */
  readonly userPercent: number;
  readonly systemPercent: number;
  readonly waitPercent: number;
  readonly idlePercent: number;
  /** Number of processes that are running or waiting for the disk. */
  readonly load: number;
  readonly usedKb: number;
  readonly cachedKb: number;
  readonly swapUsedKb: number;
  readonly receivedBytesPerS: number;
  readonly sentBytesPerS: number;
  readonly readBytesPerS: number;
  readonly writtenBytesPerS: number;
  readonly diskBusyPercent: number;
  readonly cpuCelsius: number;
  readonly watts: number;
}

/** Computes a host's measurements from its workload, with deterministic noise added. */
export function computeHostState(seed: number, host: number, timeMs: number, work: Workload): HostState {
  const jitter = noise(seed, host, Math.floor(timeMs / SAMPLE_MS)) - 0.5;
  const slowNoise = computeSlowNoise(seed, host, timeMs);
  const busyPercent = work.user + work.system;
  const load = computeLoad(work, slowNoise);
  const userPercent = clamp(work.user * (1 + 0.04 * jitter) + 0.1 * slowNoise, 0, 98);
  const systemPercent = clamp(work.system * (1 + 0.2 * jitter) + 0.1, 0, 100 - userPercent);
  const waitPercent = clamp(work.wait * (1 + 0.4 * jitter), 0, 100 - userPercent - systemPercent);
  const wantedKb = (3.1 + work.memoryGb * (0.95 + 0.1 * slowNoise)) * KB_PER_GB;
  const usedKb = Math.min(wantedKb, 0.985 * MEMORY_KB);
  const dailyCycle = Math.sin((2 * Math.PI * (timeMs % DAY_MS)) / DAY_MS - 2);
  const { served = 0, stored = 0 } = work;
  const readBytesPerS = 2e3 + work.read * (0.5 + slowNoise);
  const writtenBytesPerS = 1e4 + work.written * (0.5 + slowNoise) + served * (1 + 0.04 * jitter);
  const diskFraction = (readBytesPerS + writtenBytesPerS) / (served > 0 ? FILE_SERVER_BYTES_PER_S : DISK_BYTES_PER_S);
  return {
    userPercent,
    systemPercent,
    waitPercent,
    idlePercent: 100 - userPercent - systemPercent - waitPercent,
    load,
    usedKb,
    cachedKb: Math.min((5 + 9 * slowNoise) * KB_PER_GB, 0.9 * (MEMORY_KB - usedKb)),
    swapUsedKb: Math.min(SWAP_KB * 0.97, wantedKb - usedKb),
    receivedBytesPerS: 3e3 + work.network * (0.8 + 0.4 * slowNoise + 0.1 * jitter) + served * (1 + 0.04 * jitter),
    sentBytesPerS: 2e3 + work.network * (0.78 + 0.4 * slowNoise - 0.1 * jitter) + stored * (1 + 0.04 * jitter),
    readBytesPerS,
    writtenBytesPerS,
    diskBusyPercent: Math.min(98.5 + jitter, 100 * diskFraction),
    cpuCelsius: 33 + 1.5 * dailyCycle + 2 * noise(seed, host) + 0.29 * busyPercent + 1.5 * slowNoise + jitter,
    watts: 118 + 3.1 * busyPercent + 10 * slowNoise + 8 * jitter,
  };
}

/** Computes only the load, for use in averages over time. */
export function computeHostLoad(seed: number, host: number, timeMs: number, work: Workload): number {
  return computeLoad(work, computeSlowNoise(seed, host, timeMs));
}

function computeLoad({ user, system, wait }: Workload, slowNoise: number): number {
  return ((user + system) / 100) * CORES * (0.98 + 0.04 * slowNoise) + wait / 4 + 0.03 * slowNoise;
}

function computeSlowNoise(seed: number, host: number, timeMs: number): number {
  return smoothNoise(seed + 1, host, timeMs, 10 * MINUTE_MS);
}

/** The workload of a host. CPU usage is in percent, and rates are in bytes per second. */
export interface Workload {
  readonly user: number;
  readonly system: number;
  readonly wait: number;
  readonly memoryGb: number;
  readonly network: number;
  readonly read: number;
  readonly written: number;
  /** Bytes per second sent to the file server. */
  readonly stored?: number;
  /** Bytes per second that the file server receives and writes to disk. */
  readonly served?: number;
}

const IDLE: Workload = { user: 0.1, system: 0.05, wait: 0, memoryGb: 0, network: 0, read: 0, written: 0 };

/**
 * Computes the workload of one of the servers.
 * @param activity how busy the server is at this time, 0 to 1
 * @param overload how overloaded the file server is, 0 to 1
 */
export function computeServerWork(server: (typeof SERVERS)[number], activity: number, overload: number): Workload {
  const baseline = { ...IDLE, memoryGb: 12, read: 2e6, written: 6e6 };
  if (server === "head1") return { ...baseline, user: 3 + activity, system: 1, network: 4e6 };
  if (server === "login1") return { ...baseline, user: 10 + 6 * activity, system: 2, network: 2.5e7 };
  const [system, wait] = [7 + 2 * activity + 16 * overload, 2 + 40 * overload];
  return {
    ...baseline,
    user: 1,
    system,
    wait,
    network: 1.5e8,
    read: 1.5e8,
    served: 5e8 + 3e8 * activity + 2.9e9 * overload,
  };
}

/**
 * Computes the workload of a compute host, including the effect of an overloaded file server.
 * @param job the host's job, undefined while it is free
 * @param overload how overloaded the file server is, 0 to 1
 */
export function computeWork(host: number, timeMs: number, job: Job | undefined, overload: number): Workload {
  const work = computeJobWork(host, timeMs, job);
  if (job === undefined || job.program.isLocal === true) return work;
  const { storedBytesPerS } = job.program;
  if (storedBytesPerS !== undefined) return { ...work, stored: (overload * storedBytesPerS) / job.hostCount };
  const stalled = overload * STALLED_FRACTION * work.user;
  return { ...work, user: work.user - stalled, wait: work.wait + stalled, stored: JOB_WRITE_BYTES_PER_S };
}

function computeJobWork(host: number, timeMs: number, job: Job | undefined): Workload {
  if (job === undefined || timeMs < job.startMs) return IDLE;
  const { program, firstHost, startMs } = job;
  const ageMs = timeMs - startMs;
  if (program.usesOnlyFirstHost === true && host !== firstHost) return { ...IDLE, memoryGb: 1.2 };
  const fraction = Math.min(job.usedFraction, 0.1 + ageMs / RAMP_MS);
  const { userPercent, systemPercent, waitPercent = 0, memoryGb, networkBytesPerS, checkpointEveryMs } = program;
  if (checkpointEveryMs !== undefined && ageMs > checkpointEveryMs && ageMs % checkpointEveryMs < CHECKPOINT_MS) {
    return {
      user: 0.35 * userPercent,
      system: 2 * systemPercent,
      wait: 30,
      memoryGb,
      network: 0.3 * networkBytesPerS,
      read: 0,
      written: 4.5e8,
    };
  }
  return {
    user: fraction * userPercent,
    system: fraction * systemPercent,
    wait: waitPercent,
    memoryGb: Math.min(1, ageMs / RAMP_MS) * memoryGb,
    network: fraction * networkBytesPerS,
    read: ageMs < RAMP_MS ? 2e8 : waitPercent * 3e6,
    written: 2e5 + waitPercent * 4e6,
  };
}

/** Limits a value to the range from min to max. */
export function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
