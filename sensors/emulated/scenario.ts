/** What goes wrong in the emulated cluster, and when: one day with something to show on every page. */
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";

const RACK_SIZE_MAX = 40;
/** Small clusters have racks too, so that each page has something to group by. */
const RACKS_WANTED = 5;

/** They run no jobs and stand in no rack. Their numbers follow those of the compute hosts. */
export const SERVERS = ["head1", "login1", "nfs1"] as const;

/** Names, addresses and locations of the hosts. */
export class Racks {
  readonly hostCount: number;
  readonly rackSize: number;
  readonly rackCount: number;
  readonly #digits: number;

  constructor(hostCount: number) {
    this.hostCount = hostCount;
    this.rackSize = Math.min(RACK_SIZE_MAX, Math.ceil(hostCount / RACKS_WANTED));
    this.rackCount = Math.ceil(hostCount / this.rackSize);
    this.#digits = Math.max(3, String(hostCount).length);
  }

  /** "cn001" for host 0 */
  hostName(host: number): string {
    return this.serverOf(host) ?? `cn${String(host + 1).padStart(this.#digits, "0")}`;
  }

  /** @returns undefined for a compute host */
  serverOf(host: number): (typeof SERVERS)[number] | undefined {
    return host < this.hostCount ? undefined : SERVERS[host - this.hostCount];
  }

  ip(host: number): string {
    return `10.1.${Math.floor(host / this.rackSize) + 1}.${(host % this.rackSize) + 1}`;
  }

  /** In gmond's format: rack, rank and plane. */
  location(host: number): string {
    if (host >= this.hostCount) return "unspecified";
    return `${Math.floor(host / this.rackSize) + 1},${(host % this.rackSize) + 1},0`;
  }
}

/** Something that happens to adjacent hosts for some time. */
export interface Happening {
  /** Hosts are counted from 0. */
  readonly firstHost: number;
  readonly hostCount: number;
  /** Epoch ms. */
  readonly fromMs: number;
  /** Epoch ms; Infinity if it never ends. */
  readonly toMs: number;
}

export function isPartOf({ firstHost, hostCount }: Happening, host: number): boolean {
  return host >= firstHost && host < firstHost + hostCount;
}

export interface Story {
  /** A rack without power; in a large cluster its neighbours too, so that it is more than 3 % of the hosts. */
  readonly outage: Happening;
  /** Hosts that are switched off for maintenance. */
  readonly maintenance: Happening;
  readonly deadHost: Happening;
  /** Its fan has stopped. */
  readonly hotHost: Happening;
  /** The job that keeps the hot host busy. */
  readonly hotJob: Happening;
  /** Its job needs more memory than the host has. */
  readonly swappingHost: Happening;
  /** The same host at present: the job was started again. */
  readonly swappingAgain: Happening;
  /** A job that uses only the first of its hosts. */
  readonly idleJob: Happening;
  /** Its disk fills up, then its usage swings around the limit. */
  readonly fullDisk: Happening;
  /** A job that writes so much to the file server that most other jobs wait. It runs on hosts of the outage. */
  readonly slowHour: Happening;
}

/** The slow hour is over before the faults of the last two hours begin. */
const SLOW_AGO_MS_MIN = 3 * HOUR_MS;

/**
 * @param asOfMs epoch ms
 * @returns when the slow hour begins, so that it was "this morning" in this machine's time zone: at 09:10, or earlier if that is
 * too recent. Shortly after midnight, it is the morning of the day before.
 */
export function thisMorningMs(asOfMs: number): number {
  const latestMs = asOfMs - SLOW_AGO_MS_MIN;
  return Math.min(latestMs, new Date(latestMs).setHours(9, 10, 0, 0));
}

/**
 * With 8 or more hosts, no host has two roles at a time.
 * @param asOfMs the present of the story, epoch ms: the hot host is hot then, and the dead one has been dead for an hour
 * @param slowMs the start of the slow hour, epoch ms
 */
export function storyOf({ hostCount, rackSize }: Racks, asOfMs: number, slowMs = asOfMs - 16 * HOUR_MS): Story {
  const slowAgoMs = asOfMs - slowMs;
  // Missing hosts would distract from the slow hour, so their absence moves away from it.
  const apart = (agoMs: number) => (Math.abs(agoMs - slowAgoMs) < 3.5 * HOUR_MS ? agoMs + 9 * HOUR_MS : agoMs);
  const happening = (firstHost: number, hosts: number, agoMs: number, lastsMs = Number.POSITIVE_INFINITY) => {
    const fromMs = asOfMs - agoMs;
    // The last rack may not be full.
    return { firstHost, hostCount: Math.min(hosts, hostCount - firstHost), fromMs, toMs: fromMs + lastsMs };
  };
  const [rack1, rack2, rack3, rack4] = [0, rackSize, 2 * rackSize, 3 * rackSize];
  const half = Math.ceil(rackSize / 2);
  const fifth = Math.floor(rackSize / 5);
  const outageHosts = rackSize * Math.ceil((0.035 * hostCount) / rackSize);
  return {
    outage: happening(rack4, outageHosts, apart(11.4 * HOUR_MS), 45 * MINUTE_MS),
    maintenance: happening(rack2 + half, rackSize - half, apart(6.2 * HOUR_MS), 70 * MINUTE_MS),
    deadHost: happening(rack2 + Math.min(1, half - 1), 1, 66 * MINUTE_MS),
    hotHost: happening(rack3 + rackSize - 1 - Math.floor(fifth / 2), 1, 82 * MINUTE_MS),
    hotJob: happening(rack3 + half, rackSize - half, 5 * HOUR_MS),
    swappingHost: happening(rack1 + rackSize - 1, 1, 18 * HOUR_MS, 80 * MINUTE_MS),
    swappingAgain: happening(rack1 + rackSize - 1, 1, 110 * MINUTE_MS),
    idleJob: happening(rack3, fifth, 14 * HOUR_MS),
    fullDisk: happening(rack1 + Math.floor(0.45 * rackSize), 1, 9 * HOUR_MS),
    slowHour: happening(rack4, Math.ceil(0.15 * rackSize), slowAgoMs, HOUR_MS),
  };
}
