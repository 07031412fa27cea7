/** Scheduler-independent types for nodes and jobs. Nodes are identified by their names in the scheduler. */

/**
 * Whether new jobs can start on a node, and if not, why:
 * - available: new jobs can start, even if others are already running
 * - draining: running jobs continue, but no new jobs start
 * - down: the scheduler cannot reach the node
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
  /** Reason set by a user or the scheduler; "" if there is none. */
  readonly reason: string;
  /** Who set the reason; absent if the scheduler does not report this. */
  readonly reasonBy?: string;
  /** When the reason was set, in epoch ms; 0 if unknown. */
  readonly reasonSinceMs: number;
  /** Set if the node is draining so that the scheduler can reboot it once its jobs have ended. */
  readonly isRebootPending?: true;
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
  /** The job is no longer listed as running, and its result is unknown. */
  "ended",
] as const;
export type JobState = (typeof JOB_STATES)[number];

export interface Job {
  /**
   * The job ID in the scheduler's format, such as 48213, 48213_7 (array job) or 48213.pbs01. Requeued jobs run again
   * with the same ID, and IDs may wrap around after years. A run is therefore identified by source, id and startMs
   * together, and each run is treated as a separate job.
   */
  readonly id: string;
  /**
   * The numeric ID used in the job's cgroup names, if it differs from `id`. Each job in an array has its own numeric
   * ID.
   */
  readonly number?: string;
  readonly name: string;
  readonly user: string;
  /** The project or group that the job is billed to; "" if there is none. */
  readonly account: string;
  /** Partition or queue. */
  readonly partition: string;
  readonly state: JobState;
  readonly nodes: readonly string[];
  readonly cores: number;
  /** Number of GPUs; 0 if none were requested. */
  readonly gpus: number;
  /** Total memory that the job may use across all its nodes; absent if the scheduler does not report it. */
  readonly memoryMb?: number;
  /** Submission time in epoch ms; 0 if unknown. */
  readonly submitMs: number;
  readonly startMs: number;
  /** End time in epoch ms; 0 while the job is running. */
  readonly endMs: number;
  /** Time limit in ms; 0 means unlimited. */
  readonly limitMs: number;
  /** The job's exit code. It is only set for jobs that exited on their own. */
  readonly exitCode?: number;
}

/** Jobs that are waiting to start. */
export interface WaitingJobs {
  /** Number of waiting jobs. Each job in an array is counted separately. */
  readonly count: number;
  /** Number of jobs that could definitely start immediately, because suitable nodes are idle. */
  readonly startable?: number;
  /** The most common reasons for waiting, in the scheduler's own wording, most frequent first. */
  readonly reasons: readonly { readonly reason: string; readonly count: number }[];
}

/** The status of a scheduler that has responded to a poll. */
export interface RespondingScheduler {
  /** Name of the scheduler's source in the configuration. */
  readonly source: string;
  /** The configured scheduler type, such as "slurm"; see SchedulerReport. */
  readonly kind?: string;
  /** Time of the scheduler's last response, in epoch ms. */
  readonly timeMs: number;
  /** The Ganglia clusters that contain the scheduler's nodes. */
  readonly clusters: readonly string[];
  /** The waiting jobs; absent if the scheduler does not report them. */
  readonly waiting?: WaitingJobs;
}

/** The result of one request to a scheduler. */
export interface SchedulerReport {
  /** Name of the source in the configuration. */
  readonly source: string;
  /** The configured scheduler type, such as "slurm". It determines which commands are suggested to users. */
  readonly kind?: string;
  /** The Ganglia clusters that contain the scheduler's nodes; empty if the nodes may be in any cluster. */
  readonly clusters: readonly string[];
  /** Time of the report, in epoch ms on the collector's clock. */
  readonly timeMs: number;
  /** Time until the next request, ms. */
  readonly everyMs: number;
  readonly nodes: readonly SchedulerNode[];
  /** All running jobs, plus any jobs that ended since the last report and are still listed by the scheduler. */
  readonly jobs: readonly Job[];
  /** The waiting jobs; absent if the scheduler does not report them. */
  readonly waiting?: WaitingJobs;
  /** Restrictions on job visibility; absent if everyone can see all jobs. */
  readonly privacy?: JobPrivacy;
}

/** Visibility rules for a scheduler that shows jobs only to their owners. */
export interface JobPrivacy {
  /** Maps each account coordinator's user name to the accounts whose jobs they can see. */
  readonly coordinators: ReadonlyMap<string, readonly string[]>;
  readonly isPrivate: boolean;
}

/** A job with Ganglia's host names and its CPU usage on each host. */
export interface JobRecord extends Job {
  /** Name of the scheduler's source in the configuration. */
  readonly source: string;
  /** Cluster of the first host that is known to Ganglia; "" if there is no such host. */
  readonly cluster: string;
  /** The Ganglia host names where known, in the same order as `nodes`. */
  readonly hosts: readonly string[];
  /**
   * Mean fraction of its allocated cores that the job used on each host, from 0 to 1; null where unknown. If only
   * host-level measurements are available, this is the fraction of all the host's cores that were busy.
   */
  readonly usedShares: readonly (number | null)[];
  /** The job's peak observed memory usage on each host; absent if it was not measured on any host. */
  readonly usedMemoryMb?: readonly (number | null)[];
  /**
   * Set if the caller is not allowed to see who owns the job. In that case, the identifying names are blank and the ID
   * is replaced with an opaque key.
   */
  readonly isHidden?: true;
}

/** The owners whose jobs a user is allowed to see unredacted. */
export interface JobOwners {
  /** The user name; "" matches no user. */
  readonly user: string;
  readonly accounts: readonly string[];
}

/** Selects jobs; all conditions must match. */
export interface JobFilter {
  /** Selects jobs that were running at any time in this range, in epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly id?: string;
  /** Name of the scheduler's source. */
  readonly source?: string;
  readonly user?: string;
  readonly cluster?: string;
  readonly host?: string;
  readonly state?: "running" | "ended";
  /** Search text for matchesJobSearch; requires the state "running". */
  readonly find?: string;
  /**
   * The owners whose jobs are visible to the caller. Jobs of other owners never match a search by ID, name, user or
   * account. If undefined, all jobs are visible.
   */
  readonly owners?: JobOwners | undefined;
  /** Sort order; newest first by default. "longest" sorts ended jobs by duration. */
  readonly order?: "longest";
  /** Maximum number of jobs to return. */
  readonly limit: number;
}

/** Returns an ID that is unique across all schedulers. This works because source names cannot contain a slash. */
const getFullId = ({ source, id }: Pick<JobRecord, "source" | "id">) => `${source}/${id}`;

/**
 * Creates a function that returns a job's display name, such as 48213. If there are several schedulers, the source is
 * added as a prefix (pbs/48213), because job IDs are only unique within a scheduler.
 * @param jobs must include the source of every job that will be named
 */
export function createJobNamer(
  jobs: Iterable<Pick<JobRecord, "source">>,
): (job: Pick<JobRecord, "source" | "id">) => string {
  const sources = new Set(Array.from(jobs, ({ source }) => source));
  return (job) => (sources.size > 1 ? getFullId(job) : job.id);
}

/** Whether the job matches the given name, with or without the source prefix. */
export const hasJobName = (job: Pick<JobRecord, "source" | "id">, name: string) =>
  job.id === name || getFullId(job) === name;

/**
 * Whether a job matches a search string. An empty string matches every job.
 * @param text part of the ID, name, user or account in lower case, or a complete host name
 */
export function matchesJobSearch(
  job: Pick<JobRecord, "id" | "name" | "user" | "account" | "hosts" | "isHidden">,
  text: string,
): boolean {
  const { id, name, user, account, hosts, isHidden = false } = job;
  const names = isHidden ? [] : [id, name, user, account];
  return text === "" || names.some((field) => field.toLowerCase().includes(text)) || hosts.includes(text);
}

/** Whether the job belongs to the given user or to one of the given accounts. */
export function isOwnedBy({ user, account }: Pick<JobRecord, "user" | "account">, owners: JobOwners): boolean {
  return (owners.user !== "" && user === owners.user) || (account !== "" && owners.accounts.includes(account));
}

const RUN_NAME_PATTERN = /^(.+)@(\d+(?:\.\d+)?)$/;

/**
 * Formats the name that identifies a run in URLs. A job ID on its own refers to the newest run, so running jobs do not
 * need a start time.
 * @param name the display name; see createJobNamer
 */
export const formatRunName = (job: Pick<JobRecord, "state" | "startMs">, name: string) =>
  isEnded(job) ? `${name}@${job.startMs}` : name;

/** Splits a run name into the job's name and, if specified, the start time of the run. */
export function parseRunName(text: string): { readonly name: string; readonly startMs?: number } {
  const [, name, startMs] = RUN_NAME_PATTERN.exec(text) ?? [];
  return name === undefined ? { name: text } : { name, startMs: Number(startMs) };
}

export interface SchedulerSink {
  accept(report: SchedulerReport): void;
}

/** Whether the job has ended, that is, is neither running nor suspended. */
export const isEnded = ({ state }: Pick<Job, "state">) => state !== "running" && state !== "suspended";
