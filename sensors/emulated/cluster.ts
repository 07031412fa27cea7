import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import {
  clamp,
  computeHostLoad,
  computeHostState,
  computeServerWork,
  computeWork,
  type Workload,
} from "./host-state.js";
import { type Job, JobSchedule } from "./job-schedule.js";
import type { HostReading } from "./metrics.js";
import { noise, smoothNoise } from "./noise.js";
import { createScenario, involvesHost, Racks, type Scenario } from "./scenario.js";

/** Maximum time for a host to boot after a power outage. The actual time varies from host to host. */
const BOOT_MS_MAX = 4 * MINUTE_MS;

/** Ramp-up time of the job that overloads the file server. */
const OVERLOAD_RAMP_MS = 2 * MINUTE_MS;

const FAN_RPM = 8_400;
const CLOCK_MHZ = 2_900;
/** The temperature rise and clock slowdown of a host whose fan has failed, and how quickly they take effect. */
const NO_FAN_CELSIUS = 34;
const NO_FAN_MHZ = 1_200;
const HEATING_MS = 8 * MINUTE_MS;

/**
 * Disk usage in the full-disk episode. It rises from fromPercent to toPercent within fillMs, then oscillates around
 * toPercent.
 */
const DISK = {
  fromPercent: 48,
  toPercent: 91,
  fillMs: 6 * HOUR_MS,
  swingPercent: 2.5,
  periodMs: 25 * MINUTE_MS,
} as const;

export interface ClusterOptions {
  readonly seed: number;
  readonly hostCount: number;
  readonly hasShortJobs?: boolean;
  /** The scenario's reference time, epoch ms; see createScenario. */
  readonly asOfMs: number;
  /** Start of the hour in which the file server is overloaded, epoch ms. */
  readonly slowMs?: number | undefined;
}

type Block = ReturnType<JobSchedule["getBlockAt"]>;

/**
 * A synthetic cluster. Its values depend only on the seed, the host and the time, so history and current values always
 * agree.
 */
export class EmulatedCluster {
  readonly racks: Racks;
  readonly scenario: Scenario;
  readonly schedule: JobSchedule;
  readonly #options: ClusterOptions;
  /** The job that overloads the file server. */
  readonly #writerJob: Job | undefined;
  /** The last two blocks of each host, cached because most calls are for nearly the same time. */
  readonly #blocks: (readonly Block[])[] = [];

  constructor(options: ClusterOptions) {
    const { seed, hostCount, asOfMs, slowMs } = options;
    this.#options = options;
    this.racks = new Racks(hostCount);
    this.scenario = createScenario(this.racks, asOfMs, slowMs);
    this.schedule = new JobSchedule(seed, this.racks, this.scenario, asOfMs, options.hasShortJobs);
    this.#writerJob = this.findJob(this.scenario.slowHour.firstHost, this.scenario.slowHour.fromMs);
  }

  /** Returns when the host went silent (epoch ms), or undefined if it is reporting. */
  getSilentSinceMs(host: number, timeMs: number): number | undefined {
    const { outage, maintenance, deadHost } = this.scenario;
    return [outage, maintenance, deadHost].find(
      (absence) =>
        involvesHost(absence, host) && timeMs >= absence.fromMs && timeMs < absence.toMs + this.#getBootDelayMs(host),
    )?.fromMs;
  }

  findJob(host: number, timeMs: number): Job | undefined {
    const cached = this.#blocks[host] ?? [];
    const match = cached.find(({ fromMs, toMs }) => timeMs >= fromMs && timeMs < toMs);
    if (match !== undefined) return match.job;
    const block = this.schedule.getBlockAt(host, timeMs);
    this.#blocks[host] = [block, ...cached.slice(0, 1)];
    return block.job;
  }

  /** Computes the host's measurements, assuming that it is not silent. */
  computeReading(host: number, timeMs: number): HostReading {
    const { seed } = this.#options;
    const state = computeHostState(seed, host, timeMs, this.#computeWork(host, timeMs));
    const { hotHost } = this.scenario;
    const withoutFanMs = involvesHost(hotHost, host) ? Math.max(0, timeMs - hotHost.fromMs) : 0;
    const overheating = 1 - Math.exp(-withoutFanMs / HEATING_MS);
    return {
      state,
      loadFive: this.#computeMeanLoad(host, timeMs, 5 * MINUTE_MS),
      loadFifteen: this.#computeMeanLoad(host, timeMs, 15 * MINUTE_MS),
      cpuCelsius: state.cpuCelsius + NO_FAN_CELSIUS * overheating,
      clockMhz: CLOCK_MHZ - NO_FAN_MHZ * overheating,
      fanRpm: withoutFanMs > 0 ? 0 : FAN_RPM + 300 * smoothNoise(seed + 2, host, timeMs, HOUR_MS),
      diskUsedPercent: this.#computeDiskUsedPercent(host, timeMs),
      bootedS: this.#computeBootedS(host, timeMs),
    };
  }

  #computeWork(host: number, timeMs: number): Workload {
    const { startMs = 0, endMs = 0 } = this.#writerJob ?? {};
    const overload = timeMs < endMs ? clamp((timeMs - startMs) / OVERLOAD_RAMP_MS, 0, 1) : 0;
    const server = this.racks.findServer(host);
    if (server === undefined) return computeWork(host, timeMs, this.findJob(host, timeMs), overload);
    return computeServerWork(server, smoothNoise(this.#options.seed + 6, host, timeMs, 12 * MINUTE_MS), overload);
  }

  #computeMeanLoad(host: number, timeMs: number, periodMs: number): number {
    let sum = 0;
    for (const agoMs of [0, periodMs / 2, periodMs]) {
      const atMs = timeMs - agoMs;
      sum += computeHostLoad(this.#options.seed, host, atMs, this.#computeWork(host, atMs));
    }
    return sum / 3;
  }

  #computeDiskUsedPercent(host: number, timeMs: number): number {
    const { seed } = this.#options;
    const { fullDisk } = this.scenario;
    const baseline = 30 + 35 * noise(seed + 3, host) + 6 * smoothNoise(seed + 3, host, timeMs, 5 * HOUR_MS);
    const ageMs = timeMs - fullDisk.fromMs;
    if (!involvesHost(fullDisk, host) || ageMs < 0) return baseline;
    const { fromPercent, toPercent, fillMs, swingPercent, periodMs } = DISK;
    if (ageMs < fillMs) return fromPercent + ((toPercent - fromPercent) * ageMs) / fillMs;
    return toPercent + swingPercent * Math.sin((2 * Math.PI * (ageMs - fillMs)) / periodMs);
  }

  #computeBootedS(host: number, timeMs: number): number {
    const { asOfMs, seed } = this.#options;
    const { outage, maintenance } = this.scenario;
    const absences = [outage, maintenance].filter((absence) => involvesHost(absence, host) && timeMs >= absence.toMs);
    const baselineMs = asOfMs - (20 + 60 * noise(seed + 4, Math.floor(host / this.racks.rackSize))) * DAY_MS;
    return Math.floor(Math.max(baselineMs, ...absences.map(({ toMs }) => toMs)) / 1_000);
  }

  #getBootDelayMs(host: number): number {
    return noise(this.#options.seed + 5, host) * BOOT_MS_MAX;
  }
}
