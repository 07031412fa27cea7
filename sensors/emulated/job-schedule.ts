import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { noise } from "./noise.js";
import { type Episode, involvesHost, type Racks, type Scenario } from "./scenario.js";

/** A kind of job, and the load that it causes. */
interface Program {
  readonly name: string;
  readonly users: readonly string[];
  /** Minimum and maximum number of hosts in a job. */
  readonly hosts: readonly [min: number, max: number];
  /** User CPU usage, as a percentage of all cores of a host. */
  readonly userPercent: number;
  readonly systemPercent: number;
  /** Percentage of time spent waiting for the disk. */
  readonly waitPercent?: number;
  readonly memoryGb: number;
  /** Network traffic received by each host. Each host sends about the same amount. */
  readonly networkBytesPerS: number;
  /** Interval between checkpoints, which take a few minutes to write. If absent, no checkpoints are written. */
  readonly checkpointEveryMs?: number;
  /** Whether the job leaves all hosts but the first idle. */
  readonly usesOnlyFirstHost?: true;
  /** Total rate at which the job's hosts write to the file server. */
  readonly storedBytesPerS?: number;
  /** Whether the job keeps its files on local disks, and so never waits for the file server. */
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

// biome-ignore format: keeps the columns of the table aligned
export const PROGRAMS: readonly Program[] = [
  { name: "openfoam",  users: ["mbauer", "rcosta"],  hosts: [8, 40], userPercent: 93, systemPercent: 4, memoryGb: 58, networkBytesPerS: 2.8e7, checkpointEveryMs: HOUR_MS },
  { name: "wrf",       users: ["pnovak"],            hosts: [8, 40], userPercent: 88, systemPercent: 6, memoryGb: 41, networkBytesPerS: 2.2e7, checkpointEveryMs: HOUR_MS / 2 },
  { ...GROMACS,        users: ["akimura", "jsilva"], hosts: [2, 32] },
  { name: "vasp",      users: ["ooyelaran"],         hosts: [1, 8],  userPercent: 85, systemPercent: 6, memoryGb: 92, networkBytesPerS: 1.5e7 },
  { name: "blast",     users: ["tlind", "sdumont"],  hosts: [1, 2],  userPercent: 97, systemPercent: 1, memoryGb: 24, networkBytesPerS: 4e6 },
  { name: "snakemake", users: ["sdumont"],           hosts: [1, 3],  userPercent: 34, systemPercent: 2, memoryGb: 11, networkBytesPerS: 9e6 },
  { name: "jupyter",   users: ["tlind"],             hosts: [1, 1],  userPercent: 27, systemPercent: 1, memoryGb: 7,  networkBytesPerS: 2e4 },
];

/** The application that runs on the scenario's hot host. */
const HOT_PROGRAM: Program = { ...GROMACS, users: ["akimura"], hosts: [1, 40] };

const IDLE_PROGRAM: Program = {
  name: "relax.py",
  users: ["jsilva"],
  hosts: [1, 40],
  userPercent: 95,
  systemPercent: 1,
  memoryGb: 31,
  networkBytesPerS: 2e4,
  usesOnlyFirstHost: true,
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

/** Maximum number of hosts in a job. Larger blocks are always split. */
const JOB_HOSTS_MAX = 32;
const JOB_MS_MAX = 14 * HOUR_MS;
/** Minimum job duration. A block is split along the time axis only if it is more than twice this long. */
const JOB_MS_MIN = 1.5 * HOUR_MS;

/** If short jobs are enabled, blocks of at most `hostsMax` hosts are split until they last only minutes. */
const SHORT_JOB = { hostsMax: 4, minMs: 5 * MINUTE_MS, maxMs: 40 * MINUTE_MS } as const;

/** Duration of a block before it is split. */
const WINDOW_MS = 30 * HOUR_MS;

const JOB_PROBABILITY = 0.3;
/** Maximum time that a host stays free, since there are always jobs in the queue. */
const FREE_MS_MAX = 2 * HOUR_MS;
const FREE_PROBABILITY = 0.25;
/** The longest delay before the scheduler starts a job. */
const START_MS_MAX = 4 * MINUTE_MS;

export interface Job {
  /** The job ID. Later jobs have higher IDs. */
  readonly id: number;
  readonly program: Program;
  readonly user: string;
  /** Zero-based index of the first host. A job runs on adjacent hosts. */
  readonly firstHost: number;
  readonly hostCount: number;
  /** Start time, epoch ms. */
  readonly startMs: number;
  /** End time, epoch ms; Infinity for a scenario job that never ends. */
  readonly endMs: number;
  /** Fraction of the cores that the job keeps busy, 0 to 1. */
  readonly usedFraction: number;
}

interface Block extends Episode {
  /** The program that the scenario runs on these hosts, or "nothing" to keep them free. If absent, any job may run. */
  readonly plan?: Program | "nothing";
}

/** A range of adjacent hosts that share the same scenario events. */
interface Lane {
  readonly firstHost: number;
  readonly hostCount: number;
  readonly planned: readonly Block[];
}

/**
 * Computes which job runs on which hosts at any time, without simulating a scheduler from the beginning. The host-time
 * plane is recursively split in two until each block is a single job. The split point depends only on the block itself.
 */
export class JobSchedule {
  readonly #seed: number;
  /**
   * Reference time for job IDs, which are derived from the minutes since then. This keeps the IDs as short as a real
   * scheduler's.
   */
  readonly #idEpochMs: number;
  readonly #hostCount: number;
  readonly #hasShortJobs: boolean;
  readonly #lanes: readonly Lane[];
  readonly #laneByHost: readonly Lane[];

  constructor(seed: number, racks: Racks, scenario: Scenario, asOfMs: number, hasShortJobs = false) {
    this.#seed = seed;
    this.#hasShortJobs = hasShortJobs;
    this.#idEpochMs = asOfMs - 30 * 24 * HOUR_MS;
    this.#hostCount = racks.hostCount;
    this.#lanes = createLanes(racks, scenario);
    this.#laneByHost = this.#lanes.flatMap((lane) => new Array<Lane>(lane.hostCount).fill(lane));
  }

  /**
   * Returns the block that contains this host and time, including its job (undefined if the host is free). The result
   * is valid until the block's toMs.
   */
  getBlockAt(host: number, timeMs: number): Episode & { readonly job: Job | undefined } {
    const lane = this.#laneByHost[host];
    if (lane === undefined) throw new RangeError(`BUG: there is no host ${host}`);
    let block = this.#getWindowAt(lane, timeMs);
    for (let halves = this.#split(block); halves !== undefined; halves = this.#split(block)) {
      const [first, second] = halves;
      const isInFirst = timeMs < first.toMs && host < first.firstHost + first.hostCount;
      block = isInFirst ? first : second;
    }
    return { ...block, job: this.#createJob(block) };
  }

  /** Yields all jobs that run at any time from fromMs (inclusive) to toMs (exclusive), both in epoch ms. */
  *listJobs(fromMs: number, toMs: number): Generator<Job> {
    for (const lane of this.#lanes) {
      for (let atMs = fromMs; atMs < toMs; ) {
        const window = this.#getWindowAt(lane, atMs);
        for (const block of this.#listBlocks(window, fromMs, toMs)) {
          const job = this.#createJob(block);
          if (job !== undefined && job.startMs < toMs) yield job;
        }
        atMs = window.toMs;
      }
    }
  }

  *#listBlocks(block: Block, fromMs: number, toMs: number): Generator<Block> {
    if (block.toMs <= fromMs || block.fromMs >= toMs) return;
    const halves = this.#split(block);
    if (halves === undefined) yield block;
    else for (const half of halves) yield* this.#listBlocks(half, fromMs, toMs);
  }

  /**
   * Returns the block that the scenario plans for this time. If there is none, returns the surrounding time window,
   * trimmed so that it does not overlap any planned block.
   */
  #getWindowAt({ firstHost, hostCount, planned }: Lane, timeMs: number): Block {
    // Windows of different lanes start at different times.
    const phaseMs = Math.floor(noise(this.#seed, firstHost) * (WINDOW_MS / MINUTE_MS)) * MINUTE_MS;
    let fromMs = Math.floor((timeMs - phaseMs) / WINDOW_MS) * WINDOW_MS + phaseMs;
    let toMs = fromMs + WINDOW_MS;
    for (const entry of planned) {
      if (timeMs >= entry.fromMs && timeMs < entry.toMs) return entry;
      if (timeMs >= entry.toMs) fromMs = Math.max(fromMs, entry.toMs);
      else toMs = Math.min(toMs, entry.fromMs);
    }
    return { firstHost, hostCount, fromMs, toMs };
  }

  /** Splits a block in two, or returns undefined if it is not split any further. */
  #split(block: Block): readonly [Block, Block] | undefined {
    const { firstHost, hostCount, fromMs, toMs } = block;
    if (block.plan !== undefined) return undefined;
    const durationMs = toMs - fromMs;
    const random = (salt: number) => noise(this.#seed + salt, firstHost, hostCount, Math.floor(fromMs / MINUTE_MS));
    const isTooLarge = hostCount > JOB_HOSTS_MAX || durationMs > JOB_MS_MAX;
    const canSplit = hostCount > 1 || durationMs > 2 * JOB_MS_MIN;
    const isShort = this.#hasShortJobs && hostCount <= SHORT_JOB.hostsMax;
    if (isShort && durationMs < SHORT_JOB.minMs + random(1) * (SHORT_JOB.maxMs - SHORT_JOB.minMs)) return undefined;
    if (!isShort && !isTooLarge && (!canSplit || random(1) < JOB_PROBABILITY)) return undefined;
    const ratio = 0.3 + 0.4 * random(2);
    const splitsByTime =
      isShort || hostCount === 1 || (durationMs > 2 * JOB_MS_MIN && random(3) < durationMs / JOB_MS_MAX / 2);
    if (splitsByTime) {
      const atMs = fromMs + Math.round((durationMs * ratio) / MINUTE_MS) * MINUTE_MS;
      return [
        { firstHost, hostCount, fromMs, toMs: atMs },
        { firstHost, hostCount, fromMs: atMs, toMs },
      ];
    }
    const left = Math.max(1, Math.round(hostCount * ratio));
    return [
      { firstHost, hostCount: left, fromMs, toMs },
      { firstHost: firstHost + left, hostCount: hostCount - left, fromMs, toMs },
    ];
  }

  #createJob({ firstHost, hostCount, fromMs, toMs, plan }: Block): Job | undefined {
    const random = (salt: number) => noise(this.#seed + salt, firstHost, hostCount, Math.floor(fromMs / MINUTE_MS));
    const isFree = plan === undefined && toMs - fromMs < FREE_MS_MAX && random(5) < FREE_PROBABILITY;
    if (plan === "nothing" || isFree) return undefined;
    const suitable = PROGRAMS.filter(({ hosts: [min, max] }) => hostCount >= min && hostCount <= max);
    const program = plan ?? suitable[Math.floor(random(4) * suitable.length)];
    if (program === undefined) return undefined;
    const startMs = fromMs + Math.round(random(6) * START_MS_MAX);
    const id = Math.floor((fromMs - this.#idEpochMs) / MINUTE_MS) * this.#hostCount + firstHost;
    const user = program.users[Math.floor(random(7) * program.users.length)] ?? "";
    const usedFraction = plan === undefined ? 0.75 + 0.25 * random(8) : 1;
    return { id, program, user, firstHost, hostCount, startMs, endMs: toMs, usedFraction };
  }
}

/**
 * Divides the hosts into lanes. A lane ends at the end of a rack, and wherever the scenario treats adjacent hosts
 * differently.
 */
function createLanes({ hostCount, rackSize }: Racks, scenario: Scenario): Lane[] {
  const { outage, maintenance, deadHost, hotJob, idleJob, swappingHost, swappingAgain, slowHour } = scenario;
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
  for (const entry of all) starts.add(entry.firstHost).add(entry.firstHost + entry.hostCount);
  const sorted = [...starts].filter((host) => host < hostCount).sort((a, b) => a - b);
  return sorted.map((firstHost, i) => ({
    firstHost,
    hostCount: (sorted[i + 1] ?? hostCount) - firstHost,
    planned: all.filter((entry) => involvesHost(entry, firstHost)),
  }));
}
