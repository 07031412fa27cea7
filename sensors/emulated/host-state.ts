/** Computes what would be measured on a host of the emulated cluster. */
import { DAY_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import type { Job } from "./job-schedule.js";
import { noise, wandering } from "./noise.js";
import type { SERVERS } from "./scenario.js";

export const CORES = 32;
export const MEMORY_KB = 131_892_736;
export const SWAP_KB = 8_388_604;
export const DISK_GB = 959.2;

const KB_PER_GB = 2 ** 20;

const CHECKPOINT_MS = 4 * MINUTE_MS;
/** A job reads its input for this long before it uses all cores. */
const RAMP_MS = 2 * MINUTE_MS;
/** The maximum throughput of the disks of a host, and of the file server. */
const DISK_BYTES_PER_S = 9e8;
const FILE_SERVER_BYTES_PER_S = 3.7e9;
/** What a host of an ordinary job sends to the file server. */
const STORED_BYTES_PER_S = 4e6;
/** The share of their time that jobs lose while the file server is overloaded. */
const STALLED_PART = 0.6;
/** Interval at which the values change. */
const SAMPLE_MS = 5_000;

export interface HostState {
  /** The four add up to 100. */
  readonly userPercent: number;
  readonly systemPercent: number;
  readonly waitPercent: number;
  readonly idlePercent: number;
  /** Processes that run or wait for the disk. */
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

export function hostStateOf(seed: number, host: number, timeMs: number, work: Work): HostState {
  const jitter = noise(seed, host, Math.floor(timeMs / SAMPLE_MS)) - 0.5;
  const slow = slowNoise(seed, host, timeMs);
  const busy = work.user + work.system;
  const load = loadOf(work, slow);
  const userPercent = clamp(work.user * (1 + 0.04 * jitter) + 0.1 * slow, 0, 98);
  const systemPercent = clamp(work.system * (1 + 0.2 * jitter) + 0.1, 0, 100 - userPercent);
  const waitPercent = clamp(work.wait * (1 + 0.4 * jitter), 0, 100 - userPercent - systemPercent);
  const wantedKb = (3.1 + work.memoryGb * (0.95 + 0.1 * slow)) * KB_PER_GB;
  const usedKb = Math.min(wantedKb, 0.985 * MEMORY_KB);
  const day = Math.sin((2 * Math.PI * (timeMs % DAY_MS)) / DAY_MS - 2);
  const { served = 0, stored = 0 } = work;
  const readBytesPerS = 2e3 + work.read * (0.5 + slow);
  const writtenBytesPerS = 1e4 + work.written * (0.5 + slow) + served * (1 + 0.04 * jitter);
  const diskPart = (readBytesPerS + writtenBytesPerS) / (served > 0 ? FILE_SERVER_BYTES_PER_S : DISK_BYTES_PER_S);
  return {
    userPercent,
    systemPercent,
    waitPercent,
    idlePercent: 100 - userPercent - systemPercent - waitPercent,
    load,
    usedKb,
    cachedKb: Math.min((5 + 9 * slow) * KB_PER_GB, 0.9 * (MEMORY_KB - usedKb)),
    swapUsedKb: Math.min(SWAP_KB * 0.97, wantedKb - usedKb),
    receivedBytesPerS: 3e3 + work.network * (0.8 + 0.4 * slow + 0.1 * jitter) + served * (1 + 0.04 * jitter),
    sentBytesPerS: 2e3 + work.network * (0.78 + 0.4 * slow - 0.1 * jitter) + stored * (1 + 0.04 * jitter),
    readBytesPerS,
    writtenBytesPerS,
    diskBusyPercent: Math.min(98.5 + jitter, 100 * diskPart),
    cpuCelsius: 33 + 1.5 * day + 2 * noise(seed, host) + 0.29 * busy + 1.5 * slow + jitter,
    watts: 118 + 3.1 * busy + 10 * slow + 8 * jitter,
  };
}

/** Only the load, for averages over time. */
export function hostLoadOf(seed: number, host: number, timeMs: number, work: Work): number {
  return loadOf(work, slowNoise(seed, host, timeMs));
}

function loadOf({ user, system, wait }: Work, slow: number): number {
  return ((user + system) / 100) * CORES * (0.98 + 0.04 * slow) + wait / 4 + 0.03 * slow;
}

function slowNoise(seed: number, host: number, timeMs: number): number {
  return wandering(seed + 1, host, timeMs, 10 * MINUTE_MS);
}

/** Shares in %, rates in bytes a second. */
export interface Work {
  readonly user: number;
  readonly system: number;
  readonly wait: number;
  readonly memoryGb: number;
  readonly network: number;
  readonly read: number;
  readonly written: number;
  /** Sent to the file server. */
  readonly stored?: number;
  /** Received and written by the file server. */
  readonly served?: number;
}

const IDLE: Work = { user: 0.1, system: 0.05, wait: 0, memoryGb: 0, network: 0, read: 0, written: 0 };

/**
 * @param swing from 0 to 1: how much the server is used at this time
 * @param overload of the file server, 0 to 1
 */
export function serverWorkOf(server: (typeof SERVERS)[number], swing: number, overload: number): Work {
  const usual = { ...IDLE, memoryGb: 12, read: 2e6, written: 6e6 };
  if (server === "head1") return { ...usual, user: 3 + swing, system: 1, network: 4e6 };
  if (server === "login1") return { ...usual, user: 10 + 6 * swing, system: 2, network: 2.5e7 };
  const [system, wait] = [7 + 2 * swing + 16 * overload, 2 + 40 * overload];
  return { ...usual, user: 1, system, wait, network: 1.5e8, read: 1.5e8, served: 5e8 + 3e8 * swing + 2.9e9 * overload };
}

/**
 * @param job the host's, undefined while it is free
 * @param overload of the file server, 0 to 1
 */
export function workOf(host: number, timeMs: number, job: Job | undefined, overload: number): Work {
  const work = jobWorkOf(host, timeMs, job);
  if (job === undefined || job.program.isLocal === true) return work;
  const { storedBytesPerS } = job.program;
  if (storedBytesPerS !== undefined) return { ...work, stored: (overload * storedBytesPerS) / job.hostCount };
  const stalled = overload * STALLED_PART * work.user;
  return { ...work, user: work.user - stalled, wait: work.wait + stalled, stored: STORED_BYTES_PER_S };
}

function jobWorkOf(host: number, timeMs: number, job: Job | undefined): Work {
  if (job === undefined || timeMs < job.startMs) return IDLE;
  const { program, firstHost, startMs } = job;
  const ageMs = timeMs - startMs;
  if (program.isOnFirstHostAlone === true && host !== firstHost) return { ...IDLE, memoryGb: 1.2 };
  const part = Math.min(job.usedPart, 0.1 + ageMs / RAMP_MS);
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
    user: part * userPercent,
    system: part * systemPercent,
    wait: waitPercent,
    memoryGb: Math.min(1, ageMs / RAMP_MS) * memoryGb,
    network: part * networkBytesPerS,
    read: ageMs < RAMP_MS ? 2e8 : waitPercent * 3e6,
    written: 2e5 + waitPercent * 4e6,
  };
}

export function clamp(value: number, least: number, most: number): number {
  return Math.min(most, Math.max(least, value));
}
