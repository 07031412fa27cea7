/**
 * Computes which job runs on which hosts at any time, without simulating a scheduler from the beginning: the plane of hosts and
 * time is split into two blocks, again and again, until each block is one job. Where a block is split depends on the block
 * alone.
 */
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { noise } from "./noise.js";
import { type Happening, isPartOf, type Racks, type Story } from "./scenario.js";

/** A kind of job, and the load that it causes. */
interface Program {
  readonly name: string;
  readonly users: readonly string[];
  /** Fewest and most hosts of a job. */
  readonly hosts: readonly [least: number, most: number];
  /** Of all cores of a host, %. */
  readonly userPercent: number;
  readonly systemPercent: number;
  /** Waiting for the disk, %. */
  readonly waitPercent?: number;
  readonly memoryGb: number;
  /** Received by each host; about as much is sent. */
  readonly networkBytesPerS: number;
  /** Interval between checkpoints, which take some minutes to write; absent: none are written. */
  readonly checkpointEveryMs?: number;
  /** The job's other hosts are idle. */
  readonly isOnFirstHostAlone?: true;
  /** Sent to the file server by all hosts of the job together. */
  readonly storedBytesPerS?: number;
  /** It keeps its files on the hosts, so it never waits for the file server. */
  readonly isLocal?: true;
}

const GROMACS = {
  name: "gromacs",
  userPercent: 96,
  systemPercent: 2,
  memoryGb: 17,
  networkBytesPerS: 1.8e7,
  isLocal: true,
} as const;

// biome-ignore format: a table is read by columns
export const PROGRAMS: readonly Program[] = [
  { name: "openfoam",  users: ["mbauer", "rcosta"],  hosts: [8, 40], userPercent: 93, systemPercent: 4, memoryGb: 58, networkBytesPerS: 2.8e7, checkpointEveryMs: HOUR_MS },
  { name: "wrf",       users: ["pnovak"],            hosts: [8, 40], userPercent: 88, systemPercent: 6, memoryGb: 41, networkBytesPerS: 2.2e7, checkpointEveryMs: HOUR_MS / 2 },
  { ...GROMACS,        users: ["akimura", "jsilva"], hosts: [2, 32] },
  { name: "vasp",      users: ["ooyelaran"],         hosts: [1, 8],  userPercent: 85, systemPercent: 6, memoryGb: 92, networkBytesPerS: 1.5e7 },
  { name: "blast",     users: ["tlind", "sdumont"],  hosts: [1, 2],  userPercent: 97, systemPercent: 1, memoryGb: 24, networkBytesPerS: 4e6 },
  { name: "snakemake", users: ["sdumont"],           hosts: [1, 3],  userPercent: 34, systemPercent: 2, memoryGb: 11, networkBytesPerS: 9e6 },
  { name: "jupyter",   users: ["tlind"],             hosts: [1, 1],  userPercent: 27, systemPercent: 1, memoryGb: 7,  networkBytesPerS: 2e4 },
];

/** The program of the story's hot host. */
const HOT_PROGRAM: Program = { ...GROMACS, users: ["akimura"], hosts: [1, 40] };

const IDLE_PROGRAM: Program = {
  name: "relax.py",
  users: ["jsilva"],
  hosts: [1, 40],
  userPercent: 95,
  systemPercent: 1,
  memoryGb: 31,
  networkBytesPerS: 2e4,
  isOnFirstHostAlone: true,
  isLocal: true,
};

const SWAPPING_PROGRAM: Program = {
  name: "matlab",
  users: ["rcosta"],
  hosts: [1, 1],
  userPercent: 14,
  systemPercent: 9,
  waitPercent: 52,
  memoryGb: 140,
  networkBytesPerS: 2e4,
  isLocal: true,
};

const WRITING_PROGRAM: Program = {
  name: "blast-db",
  users: ["tlind"],
  hosts: [1, 6],
  userPercent: 48,
  systemPercent: 6,
  memoryGb: 24,
  networkBytesPerS: 4e6,
  storedBytesPerS: 2.9e9,
};

/** Larger blocks are always split. */
const JOB_HOSTS_MAX = 32;
const JOB_MS_MAX = 14 * HOUR_MS;
/** A block is split in time only if it lasts longer than twice this. */
const JOB_MS_MIN = 1.5 * HOUR_MS;

/** With short jobs, blocks of this many hosts or fewer are split until they last only minutes. */
const SHORT = { hostsMax: 4, leastMs: 5 * MINUTE_MS, mostMs: 40 * MINUTE_MS } as const;

/** Duration of a block before it is split. */
const WINDOW_MS = 30 * HOUR_MS;

const CHANCE_OF_JOB = 0.3;
/** No host is free for longer, because jobs are always waiting. */
const FREE_MS_MAX = 2 * HOUR_MS;
const CHANCE_OF_NOTHING = 0.25;
/** The longest delay before the scheduler starts a job. */
const START_MS_MAX = 4 * MINUTE_MS;

export interface Job {
  /** Later jobs have higher ids. */
  readonly id: number;
  readonly program: Program;
  readonly user: string;
  /** A job runs on adjacent hosts, counted from 0. */
  readonly firstHost: number;
  readonly hostCount: number;
  /** Epoch ms. */
  readonly startMs: number;
  /** Epoch ms; Infinity for a job of the story that never ends. */
  readonly endMs: number;
  /** Share of the cores that the job keeps busy, 0 to 1. */
  readonly usedPart: number;
}

interface Block extends Happening {
  /** What the story requires on these hosts; absent: any job. */
  readonly plan?: Program | "nothing";
}

/** Adjacent hosts that the story treats alike. */
interface Lane {
  readonly firstHost: number;
  readonly hostCount: number;
  readonly planned: readonly Block[];
}

export class JobSchedule {
  readonly #seed: number;
  /** Job ids count the minutes from here, which keeps them as short as those of a real scheduler. */
  readonly #epochMs: number;
  readonly #hostCount: number;
  readonly #hasShortJobs: boolean;
  readonly #lanes: readonly Lane[];
  readonly #laneOfHost: readonly Lane[];

  constructor(seed: number, racks: Racks, story: Story, asOfMs: number, hasShortJobs = false) {
    this.#seed = seed;
    this.#hasShortJobs = hasShortJobs;
    this.#epochMs = asOfMs - 30 * 24 * HOUR_MS;
    this.#hostCount = racks.hostCount;
    this.#lanes = lanesOf(racks, story);
    this.#laneOfHost = this.#lanes.flatMap((lane) => new Array<Lane>(lane.hostCount).fill(lane));
  }

  /** @returns the host's block at that time, with its job unless the host is free; valid until toMs */
  blockAt(host: number, timeMs: number): Happening & { readonly job: Job | undefined } {
    const lane = this.#laneOfHost[host];
    if (lane === undefined) throw new RangeError(`BUG: there is no host ${host}`);
    let block = this.#windowAt(lane, timeMs);
    for (let halves = this.#halvesOf(block); halves !== undefined; halves = this.#halvesOf(block)) {
      const [first, second] = halves;
      const isInFirst = timeMs < first.toMs && host < first.firstHost + first.hostCount;
      block = isInFirst ? first : second;
    }
    return { ...block, job: this.#jobOf(block) };
  }

  /** @returns all jobs that run at some time from fromMs up to toMs, epoch ms */
  *jobs(fromMs: number, toMs: number): Generator<Job> {
    for (const lane of this.#lanes) {
      for (let atMs = fromMs; atMs < toMs; ) {
        const window = this.#windowAt(lane, atMs);
        for (const block of this.#blocksOf(window, fromMs, toMs)) {
          const job = this.#jobOf(block);
          if (job !== undefined && job.startMs < toMs) yield job;
        }
        atMs = window.toMs;
      }
    }
  }

  *#blocksOf(block: Block, fromMs: number, toMs: number): Generator<Block> {
    if (block.toMs <= fromMs || block.fromMs >= toMs) return;
    const halves = this.#halvesOf(block);
    if (halves === undefined) yield block;
    else for (const half of halves) yield* this.#blocksOf(half, fromMs, toMs);
  }

  /** @returns the block of the story at this time; otherwise the part of the window that the story leaves free */
  #windowAt({ firstHost, hostCount, planned }: Lane, timeMs: number): Block {
    // Windows of different lanes start at different times.
    const phaseMs = Math.floor(noise(this.#seed, firstHost) * (WINDOW_MS / MINUTE_MS)) * MINUTE_MS;
    let fromMs = Math.floor((timeMs - phaseMs) / WINDOW_MS) * WINDOW_MS + phaseMs;
    let toMs = fromMs + WINDOW_MS;
    for (const one of planned) {
      if (timeMs >= one.fromMs && timeMs < one.toMs) return one;
      if (timeMs >= one.toMs) fromMs = Math.max(fromMs, one.toMs);
      else toMs = Math.min(toMs, one.fromMs);
    }
    return { firstHost, hostCount, fromMs, toMs };
  }

  /** @returns undefined if the block is not split any further */
  #halvesOf(block: Block): readonly [Block, Block] | undefined {
    const { firstHost, hostCount, fromMs, toMs } = block;
    if (block.plan !== undefined) return undefined;
    const lastsMs = toMs - fromMs;
    const random = (purpose: number) =>
      noise(this.#seed + purpose, firstHost, hostCount, Math.floor(fromMs / MINUTE_MS));
    const isTooLarge = hostCount > JOB_HOSTS_MAX || lastsMs > JOB_MS_MAX;
    const mayBeCut = hostCount > 1 || lastsMs > 2 * JOB_MS_MIN;
    const isShort = this.#hasShortJobs && hostCount <= SHORT.hostsMax;
    if (isShort && lastsMs < SHORT.leastMs + random(1) * (SHORT.mostMs - SHORT.leastMs)) return undefined;
    if (!isShort && !isTooLarge && (!mayBeCut || random(1) < CHANCE_OF_JOB)) return undefined;
    const where = 0.3 + 0.4 * random(2);
    const isByTime = isShort || hostCount === 1 || (lastsMs > 2 * JOB_MS_MIN && random(3) < lastsMs / JOB_MS_MAX / 2);
    if (isByTime) {
      const atMs = fromMs + Math.round((lastsMs * where) / MINUTE_MS) * MINUTE_MS;
      return [
        { firstHost, hostCount, fromMs, toMs: atMs },
        { firstHost, hostCount, fromMs: atMs, toMs },
      ];
    }
    const left = Math.max(1, Math.round(hostCount * where));
    return [
      { firstHost, hostCount: left, fromMs, toMs },
      { firstHost: firstHost + left, hostCount: hostCount - left, fromMs, toMs },
    ];
  }

  #jobOf({ firstHost, hostCount, fromMs, toMs, plan }: Block): Job | undefined {
    const random = (purpose: number) =>
      noise(this.#seed + purpose, firstHost, hostCount, Math.floor(fromMs / MINUTE_MS));
    const isFree = plan === undefined && toMs - fromMs < FREE_MS_MAX && random(5) < CHANCE_OF_NOTHING;
    if (plan === "nothing" || isFree) return undefined;
    const suitable = PROGRAMS.filter(({ hosts: [least, most] }) => hostCount >= least && hostCount <= most);
    const program = plan ?? suitable[Math.floor(random(4) * suitable.length)];
    if (program === undefined) return undefined;
    const startMs = fromMs + Math.round(random(6) * START_MS_MAX);
    const id = Math.floor((fromMs - this.#epochMs) / MINUTE_MS) * this.#hostCount + firstHost;
    const user = program.users[Math.floor(random(7) * program.users.length)] ?? "";
    const usedPart = plan === undefined ? 0.75 + 0.25 * random(8) : 1;
    return { id, program, user, firstHost, hostCount, startMs, endMs: toMs, usedPart };
  }
}

/** Lanes end where racks end, and where the story treats adjacent hosts differently. */
function lanesOf({ hostCount, rackSize }: Racks, story: Story): Lane[] {
  const { outage, maintenance, deadHost, hotJob, idleJob, swappingHost, swappingAgain, slowHour } = story;
  const all: readonly Block[] = [
    { ...outage, plan: "nothing" },
    { ...maintenance, plan: "nothing" },
    { ...deadHost, plan: "nothing" },
    { ...hotJob, plan: HOT_PROGRAM },
    { ...idleJob, plan: IDLE_PROGRAM },
    { ...swappingHost, plan: SWAPPING_PROGRAM },
    { ...swappingAgain, plan: SWAPPING_PROGRAM },
    { ...slowHour, plan: WRITING_PROGRAM },
  ];
  const starts = new Set<number>([0]);
  for (let host = 0; host < hostCount; host += rackSize) starts.add(host);
  for (const one of all) starts.add(one.firstHost).add(one.firstHost + one.hostCount);
  const sorted = [...starts].filter((host) => host < hostCount).sort((a, b) => a - b);
  return sorted.map((firstHost, i) => ({
    firstHost,
    hostCount: (sorted[i + 1] ?? hostCount) - firstHost,
    planned: all.filter((one) => isPartOf(one, firstHost)),
  }));
}
