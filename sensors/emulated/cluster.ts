/**
 * A computed cluster: what a host reports depends only on the seed, the host and the time, so that history and current values
 * always agree.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { clamp, hostLoadOf, hostStateOf, serverWorkOf, type Work, workOf } from "./host-state.js";
import { type Job, JobSchedule } from "./job-schedule.js";
import type { HostReading } from "./metrics.js";
import { noise, wandering } from "./noise.js";
import { isPartOf, Racks, type Story, storyOf } from "./scenario.js";

/** After a power cut, hosts take different times to boot, up to this. */
const BOOT_MS_MAX = 4 * MINUTE_MS;

/** The job of the slow hour reaches its full speed within this time. */
const OVERLOAD_MS = 2 * MINUTE_MS;

const FAN_RPM = 8_400;
const CLOCK_MHZ = 2_900;
/** How much hotter and slower a host gets without its fan, and how fast. */
const NO_FAN_CELSIUS = 34;
const NO_FAN_MHZ = 1_200;
const HEATING_MS = 8 * MINUTE_MS;

/** The story's full disk fills from fromPercent to toPercent within fillsMs, then swings around that. */
const DISK = {
  fromPercent: 48,
  toPercent: 91,
  fillsMs: 6 * HOUR_MS,
  swingPercent: 2.5,
  periodMs: 25 * MINUTE_MS,
} as const;

export interface ClusterOptions {
  readonly seed: number;
  readonly hostCount: number;
  readonly hasShortJobs?: boolean;
  /** The present of the story, epoch ms; see storyOf. */
  readonly asOfMs: number;
  /** The start of the slow hour, epoch ms. */
  readonly slowMs?: number | undefined;
}

type Block = ReturnType<JobSchedule["blockAt"]>;

export class EmulatedCluster {
  readonly racks: Racks;
  readonly story: Story;
  readonly schedule: JobSchedule;
  readonly #options: ClusterOptions;
  /** The job that overloads the file server. */
  readonly #writer: Job | undefined;
  /** The last two blocks of each host, because most calls ask about nearly the same time. */
  readonly #blocks: (readonly Block[])[] = [];

  constructor(options: ClusterOptions) {
    const { seed, hostCount, asOfMs, slowMs } = options;
    this.#options = options;
    this.racks = new Racks(hostCount);
    this.story = storyOf(this.racks, asOfMs, slowMs);
    this.schedule = new JobSchedule(seed, this.racks, this.story, asOfMs, options.hasShortJobs);
    this.#writer = this.jobOn(this.story.slowHour.firstHost, this.story.slowHour.fromMs);
  }

  /** @returns since when the host has been silent, epoch ms; undefined while it reports */
  silentSinceMs(host: number, timeMs: number): number | undefined {
    const { outage, maintenance, deadHost } = this.story;
    return [outage, maintenance, deadHost].find(
      (absence) => isPartOf(absence, host) && timeMs >= absence.fromMs && timeMs < absence.toMs + this.#bootMs(host),
    )?.fromMs;
  }

  jobOn(host: number, timeMs: number): Job | undefined {
    const known = this.#blocks[host] ?? [];
    const found = known.find(({ fromMs, toMs }) => timeMs >= fromMs && timeMs < toMs);
    if (found !== undefined) return found.job;
    const block = this.schedule.blockAt(host, timeMs);
    this.#blocks[host] = [block, ...known.slice(0, 1)];
    return block.job;
  }

  /** What the host measures, if it is not silent. */
  readingOf(host: number, timeMs: number): HostReading {
    const { seed } = this.#options;
    const state = hostStateOf(seed, host, timeMs, this.#workOf(host, timeMs));
    const { hotHost } = this.story;
    const withoutFanMs = isPartOf(hotHost, host) ? Math.max(0, timeMs - hotHost.fromMs) : 0;
    const overheating = 1 - Math.exp(-withoutFanMs / HEATING_MS);
    return {
      state,
      loadFive: this.#meanLoad(host, timeMs, 5 * MINUTE_MS),
      loadFifteen: this.#meanLoad(host, timeMs, 15 * MINUTE_MS),
      cpuCelsius: state.cpuCelsius + NO_FAN_CELSIUS * overheating,
      clockMhz: CLOCK_MHZ - NO_FAN_MHZ * overheating,
      fanRpm: withoutFanMs > 0 ? 0 : FAN_RPM + 300 * wandering(seed + 2, host, timeMs, HOUR_MS),
      diskUsedPercent: this.#diskUsedPercent(host, timeMs),
      bootedS: this.#bootedS(host, timeMs),
    };
  }

  #workOf(host: number, timeMs: number): Work {
    const { startMs = 0, endMs = 0 } = this.#writer ?? {};
    const overload = timeMs < endMs ? clamp((timeMs - startMs) / OVERLOAD_MS, 0, 1) : 0;
    const server = this.racks.serverOf(host);
    if (server === undefined) return workOf(host, timeMs, this.jobOn(host, timeMs), overload);
    return serverWorkOf(server, wandering(this.#options.seed + 6, host, timeMs, 12 * MINUTE_MS), overload);
  }

  #meanLoad(host: number, timeMs: number, overMs: number): number {
    let sum = 0;
    for (const agoMs of [0, overMs / 2, overMs]) {
      const atMs = timeMs - agoMs;
      sum += hostLoadOf(this.#options.seed, host, atMs, this.#workOf(host, atMs));
    }
    return sum / 3;
  }

  #diskUsedPercent(host: number, timeMs: number): number {
    const { seed } = this.#options;
    const { fullDisk } = this.story;
    const usual = 30 + 35 * noise(seed + 3, host) + 6 * wandering(seed + 3, host, timeMs, 5 * HOUR_MS);
    const ageMs = timeMs - fullDisk.fromMs;
    if (!isPartOf(fullDisk, host) || ageMs < 0) return usual;
    const { fromPercent, toPercent, fillsMs, swingPercent, periodMs } = DISK;
    if (ageMs < fillsMs) return fromPercent + ((toPercent - fromPercent) * ageMs) / fillsMs;
    return toPercent + swingPercent * Math.sin((2 * Math.PI * (ageMs - fillsMs)) / periodMs);
  }

  #bootedS(host: number, timeMs: number): number {
    const { asOfMs, seed } = this.#options;
    const { outage, maintenance } = this.story;
    const absences = [outage, maintenance].filter((one) => isPartOf(one, host) && timeMs >= one.toMs);
    const usualMs = asOfMs - (20 + 60 * noise(seed + 4, Math.floor(host / this.racks.rackSize))) * DAY_MS;
    return Math.floor(Math.max(usualMs, ...absences.map(({ toMs }) => toMs)) / 1_000);
  }

  #bootMs(host: number): number {
    return noise(this.#options.seed + 5, host) * BOOT_MS_MAX;
  }
}
