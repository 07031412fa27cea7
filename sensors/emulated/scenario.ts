/**
 * Defines what goes wrong in the emulated cluster, and when. The scenario spans one day and gives every page something
 * to show.
 */
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";

const RACK_SIZE_MAX = 40;
/** Target number of racks. Even small clusters are divided into racks, so that each page has something to group by. */
const RACK_COUNT_TARGET = 5;

/** The servers, which run no jobs and are not in a rack. They are numbered after the compute hosts. */
export const SERVERS = ["head1", "login1", "nfs1"] as const;

/** Names, addresses and locations of the hosts. */
export class Racks {
  readonly hostCount: number;
  readonly rackSize: number;
  readonly rackCount: number;
  readonly #digits: number;

  constructor(hostCount: number) {
    this.hostCount = hostCount;
    this.rackSize = Math.min(RACK_SIZE_MAX, Math.ceil(hostCount / RACK_COUNT_TARGET));
    this.rackCount = Math.ceil(hostCount / this.rackSize);
    this.#digits = Math.max(3, String(hostCount).length);
  }

  /** Returns the host's name, such as "cn001" for host 0. */
  getHostName(host: number): string {
    return this.findServer(host) ?? `cn${String(host + 1).padStart(this.#digits, "0")}`;
  }

  /** Returns the server's name, or undefined for a compute host. */
  findServer(host: number): (typeof SERVERS)[number] | undefined {
    return host < this.hostCount ? undefined : SERVERS[host - this.hostCount];
  }

  getIp(host: number): string {
    return `10.1.${Math.floor(host / this.rackSize) + 1}.${(host % this.rackSize) + 1}`;
  }

  /** Returns the host's location in gmond's format: rack, rank and plane. */
  getLocation(host: number): string {
    if (host >= this.hostCount) return "unspecified";
    return `${Math.floor(host / this.rackSize) + 1},${(host % this.rackSize) + 1},0`;
  }
}

/** An event that affects a range of adjacent hosts for a period of time. */
export interface Episode {
  /** Zero-based index of the first affected host. */
  readonly firstHost: number;
  readonly hostCount: number;
  /** Start time, epoch ms. */
  readonly fromMs: number;
  /** End time, epoch ms; Infinity if the episode never ends. */
  readonly toMs: number;
}

/** Checks whether the episode involves the host. */
export function involvesHost({ firstHost, hostCount }: Episode, host: number): boolean {
  return host >= firstHost && host < firstHost + hostCount;
}

export interface Scenario {
  /**
   * A rack loses power. In a large cluster, neighbouring racks lose power too, so that more than 3% of the hosts are
   * affected.
   */
  readonly outage: Episode;
  /** Hosts that are switched off for maintenance. */
  readonly maintenance: Episode;
  readonly deadHost: Episode;
  /** A host whose fan has stopped. */
  readonly hotHost: Episode;
  /** The job that keeps the hot host busy. */
  readonly hotJob: Episode;
  /** A host whose job needs more memory than it has. */
  readonly swappingHost: Episode;
  /** The same host is swapping again at the reference time, because the job was restarted. */
  readonly swappingAgain: Episode;
  /** A job that uses only the first of its hosts. */
  readonly idleJob: Episode;
  /** A host whose disk fills up, after which its usage oscillates around the limit. */
  readonly fullDisk: Episode;
  /**
   * A job that writes so much to the file server that most other jobs stall. It runs on hosts that the outage also
   * affects.
   */
  readonly slowHour: Episode;
}

/**
 * Minimum time since the start of the slow hour (the file server overload). This keeps it from overlapping the failures
 * in the last two hours.
 */
const SLOW_AGO_MS_MIN = 3 * HOUR_MS;

/**
 * Returns a start time for the slow hour that counts as "this morning" in this machine's time zone: 09:10, or earlier
 * if that is too recent. Shortly after midnight, the previous morning is used.
 * @param asOfMs epoch ms
 */
export function getThisMorningMs(asOfMs: number): number {
  const latestMs = asOfMs - SLOW_AGO_MS_MIN;
  return Math.min(latestMs, new Date(latestMs).setHours(9, 10, 0, 0));
}

/**
 * Creates the scenario for a cluster. With 8 or more hosts, no host is in two episodes at once.
 * @param asOfMs the scenario's reference time, epoch ms. At that time, the hot host is overheating and the dead host
 *   has been down for an hour.
 * @param slowMs the start of the slow hour, epoch ms
 */
export function createScenario(
  { hostCount, rackSize }: Racks,
  asOfMs: number,
  slowMs = asOfMs - 16 * HOUR_MS,
): Scenario {
  const slowAgoMs = asOfMs - slowMs;
  // Missing hosts would distract from the slow hour, so outages are shifted away from it.
  const avoidSlowHour = (agoMs: number) => (Math.abs(agoMs - slowAgoMs) < 3.5 * HOUR_MS ? agoMs + 9 * HOUR_MS : agoMs);
  const createEpisode = (firstHost: number, hosts: number, agoMs: number, durationMs = Number.POSITIVE_INFINITY) => {
    const fromMs = asOfMs - agoMs;
    // The last rack may not be full.
    return { firstHost, hostCount: Math.min(hosts, hostCount - firstHost), fromMs, toMs: fromMs + durationMs };
  };
  const [rack1, rack2, rack3, rack4] = [0, rackSize, 2 * rackSize, 3 * rackSize];
  const half = Math.ceil(rackSize / 2);
  const fifth = Math.floor(rackSize / 5);
  const outageHosts = rackSize * Math.ceil((0.035 * hostCount) / rackSize);
  return {
    outage: createEpisode(rack4, outageHosts, avoidSlowHour(11.4 * HOUR_MS), 45 * MINUTE_MS),
    maintenance: createEpisode(rack2 + half, rackSize - half, avoidSlowHour(6.2 * HOUR_MS), 70 * MINUTE_MS),
    deadHost: createEpisode(rack2 + Math.min(1, half - 1), 1, 66 * MINUTE_MS),
    hotHost: createEpisode(rack3 + rackSize - 1 - Math.floor(fifth / 2), 1, 82 * MINUTE_MS),
    hotJob: createEpisode(rack3 + half, rackSize - half, 5 * HOUR_MS),
    swappingHost: createEpisode(rack1 + rackSize - 1, 1, 18 * HOUR_MS, 80 * MINUTE_MS),
    swappingAgain: createEpisode(rack1 + rackSize - 1, 1, 110 * MINUTE_MS),
    idleJob: createEpisode(rack3, fifth, 14 * HOUR_MS),
    fullDisk: createEpisode(rack1 + Math.floor(0.45 * rackSize), 1, 9 * HOUR_MS),
    slowHour: createEpisode(rack4, Math.ceil(0.15 * rackSize), slowAgoMs, HOUR_MS),
  };
}
