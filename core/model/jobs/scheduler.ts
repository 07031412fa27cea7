/** Nodes and jobs of any scheduler. Node names are those of the scheduler. */

/**
 * Whether new jobs can start on a node, and the reason if not. available: even if jobs are running on it. draining: its jobs
 * continue, but no others start. down: the scheduler cannot reach it.
 */
export const NODE_STATES = [
  "available",
  "draining",
  "drained",
  "maintenance",
  "reserved",
  "powered-down",
  "rebooting",
  "down",
  "unknown",
] as const;
export type NodeState = (typeof NODE_STATES)[number];

export interface SchedulerNode {
  readonly name: string;
  readonly state: NodeState;
  /** Reason entered by a person or the scheduler; "" if there is none. */
  readonly reason: string;
  /** Who entered it; absent if the scheduler does not report that. */
  readonly reasonBy?: string;
  /** Time of the reason, epoch ms; 0 if unknown. */
  readonly reasonSinceMs: number;
  readonly cores: number;
  /** Number of cores allocated to jobs. */
  readonly allocatedCores: number;
  readonly partitions: readonly string[];
  readonly features: readonly string[];
}

export const JOB_STATES = [
  "running",
  "suspended",
  "completed",
  "failed",
  "cancelled",
  "timed-out",
  "out-of-memory",
  "node-failed",
  /** It is no longer listed as running, and its result is unknown. */
  "ended",
] as const;
export type JobState = (typeof JOB_STATES)[number];

export interface Job {
  /**
   * In the scheduler's format: 48213, 48213_7 for an array, 48213.pbs01. Requeued jobs run again with the same id, and ids may
   * restart after years. Therefore source, id and startMs together identify a run, and each run is a separate job.
   */
  readonly id: string;
  /** What its control groups are called by, if that is not the id: each job of an array has a number of its own. */
  readonly number?: string;
  readonly name: string;
  readonly user: string;
  /** Project or group that is charged; "" if there is none. */
  readonly account: string;
  /** Partition or queue. */
  readonly partition: string;
  readonly state: JobState;
  readonly nodes: readonly string[];
  readonly cores: number;
  /** 0 if none were requested. */
  readonly gpus: number;
  /** That it may use on all its nodes together; absent where the scheduler does not say. */
  readonly memoryMb?: number;
  /** Epoch ms; 0 is unknown. */
  readonly submitMs: number;
  readonly startMs: number;
  /** 0 while it runs. */
  readonly endMs: number;
  /** Time limit, ms; 0: unlimited. */
  readonly limitMs: number;
  /** Only for jobs that ended by themselves. */
  readonly exitCode?: number;
}

/** Jobs that are waiting to start. */
export interface WaitingJobs {
  /** Counts each job of an array. */
  readonly count: number;
  /** Jobs that could start at once, as far as that is certain: suitable nodes are idle. */
  readonly startable?: number;
  /** In the scheduler's words, the most frequent first; not all. */
  readonly reasons: readonly { readonly reason: string; readonly count: number }[];
}

/** A scheduler that has answered. */
export interface AnsweringScheduler {
  /** Its name in the configuration. */
  readonly source: string;
  /** See SchedulerReport. */
  readonly kind?: string;
  /** Time of its last answer, epoch ms. */
  readonly timeMs: number;
  /** Ganglia's clusters that contain its nodes. */
  readonly clusters: readonly string[];
  /** Absent if the scheduler does not report it. */
  readonly waiting?: WaitingJobs;
}

/** The result of one request to a scheduler. */
export interface SchedulerReport {
  /** Name of the source in the configuration. */
  readonly source: string;
  /** "slurm", as in the configuration; it decides which commands users are given. */
  readonly kind?: string;
  /** Ganglia's clusters that contain its nodes; empty: any. */
  readonly clusters: readonly string[];
  /** Epoch ms on the collector's clock. */
  readonly timeMs: number;
  /** Time until the next request, ms. */
  readonly everyMs: number;
  readonly nodes: readonly SchedulerNode[];
  /** All running jobs, and those that ended since the last report if the scheduler still lists them. */
  readonly jobs: readonly Job[];
  /** Absent if the scheduler does not report it. */
  readonly waiting?: WaitingJobs;
  /** Absent if everybody can see all jobs. */
  readonly privacy?: JobPrivacy;
}

/** Set if the scheduler shows jobs only to their users. */
export interface JobPrivacy {
  /** By user name, accounts whose jobs the user can also see. */
  readonly coordinators: ReadonlyMap<string, readonly string[]>;
  readonly isPrivate: boolean;
}

/** A job with Ganglia's host names and its CPU usage on each host. */
export interface JobRecord extends Job {
  /** Name of the scheduler's source in the configuration. */
  readonly source: string;
  /** Cluster of the first host that Ganglia knows; "" if it knows none. */
  readonly cluster: string;
  /** Names in Ganglia if known, in the order of `nodes`. */
  readonly hosts: readonly string[];
  /**
   * Mean part of its cores on each host that it used, 0 to 1; null where it is unknown. Where only the host is measured, not the
   * job, the part of all cores that was busy.
   */
  readonly usedShares: readonly (number | null)[];
  /** The most memory that it was seen to use on each host; absent where it was not measured on any. */
  readonly usedMemoryMb?: readonly (number | null)[];
  /** The reader may not know whose it is: names are empty, and the id is a key that only tells it from other jobs. */
  readonly isHidden?: true;
}

/** The users whose jobs somebody sees with names. */
export interface JobOwners {
  /** "": nobody. */
  readonly user: string;
  readonly accounts: readonly string[];
}

/** Selects jobs; all conditions must match. */
export interface JobQuestion {
  /** Jobs that were running at any time in this range, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly id?: string;
  /** Name of the scheduler's source. */
  readonly source?: string;
  readonly user?: string;
  readonly cluster?: string;
  readonly host?: string;
  readonly state?: "running" | "ended";
  /** Text for isFound; requires the state "running". */
  readonly find?: string;
  /** Jobs of others cannot be found by id, name, user or account; undefined: all jobs are visible. */
  readonly owners?: JobOwners | undefined;
  /** By default the newest come first. "longest" is for ended jobs. */
  readonly order?: "longest";
  /** Returns at most this many, the first ones. */
  readonly limit: number;
}

/** Unique among the jobs of all schedulers, because names of sources contain no slash. */
const fullId = ({ source, id }: Pick<JobRecord, "source" | "id">) => `${source}/${id}`;

/**
 * Job numbers are only unique within a scheduler.
 * @param known contains the source of every job that will be named
 * @returns a function for the displayed name of a job: 48213, or pbs/48213 if there are several schedulers
 */
export function jobNamer(
  known: Iterable<Pick<JobRecord, "source">>,
): (job: Pick<JobRecord, "source" | "id">) => string {
  const sources = new Set(Array.from(known, ({ source }) => source));
  return (job) => (sources.size > 1 ? fullId(job) : job.id);
}

/** Whether the job has this name, with or without its source. */
export const isCalled = (job: Pick<JobRecord, "source" | "id">, name: string) =>
  job.id === name || fullId(job) === name;

/** @param text part of the id, name, user or account, in lower case, or a complete host name */
export function isFound(
  job: Pick<JobRecord, "id" | "name" | "user" | "account" | "hosts" | "isHidden">,
  text: string,
): boolean {
  const { id, name, user, account, hosts, isHidden = false } = job;
  const names = isHidden ? [] : [id, name, user, account];
  return text === "" || names.some((one) => one.toLowerCase().includes(text)) || hosts.includes(text);
}

export function isOwned({ user, account }: Pick<JobRecord, "user" | "account">, owners: JobOwners): boolean {
  return (owners.user !== "" && user === owners.user) || (account !== "" && owners.accounts.includes(account));
}

const RUN = /^(.+)@(\d+(?:\.\d+)?)$/;

/**
 * Identifies a run in addresses. The number alone refers to the newest run, which is enough for running jobs.
 * @param name result of jobNamer
 */
export const runName = (job: Pick<JobRecord, "state" | "startMs">, name: string) =>
  isEnded(job) ? `${name}@${job.startMs}` : name;

/** @returns the job's name, and the start of the run if specified */
export function parseRunName(text: string): { readonly name: string; readonly startMs?: number } {
  const [, name, startMs] = RUN.exec(text) ?? [];
  return name === undefined ? { name: text } : { name, startMs: Number(startMs) };
}

export interface SchedulerSink {
  accept(report: SchedulerReport): void;
}

export const isEnded = ({ state }: Pick<Job, "state">) => state !== "running" && state !== "suspended";
