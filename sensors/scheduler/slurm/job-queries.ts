/**
 * Queries for squeue and sacct. Both request text with one line per job, because their JSON lists every core and step
 * of a job.
 */
import { randomBytes } from "node:crypto";
import { isEnded, type JobState } from "../../../core/model/jobs/scheduler.js";

/** Job states, keyed by Slurm state name. */
const STATES: ReadonlyMap<string, JobState> = new Map([
  ["SUSPENDED", "suspended"],
  ["STOPPED", "suspended"],
  // The job holds its nodes until its last process has exited.
  ["COMPLETING", "running"],
  ["CONFIGURING", "running"],
  ["RUNNING", "running"],
  // These states are shown briefly in place of RUNNING.
  ["RESIZING", "running"],
  ["SIGNALING", "running"],
  ["COMPLETED", "completed"],
  ["FAILED", "failed"],
  ["CANCELLED", "cancelled"],
  ["PREEMPTED", "cancelled"],
  ["TIMEOUT", "timed-out"],
  ["DEADLINE", "timed-out"],
  ["OUT_OF_MEMORY", "out-of-memory"],
  ["NODE_FAIL", "node-failed"],
  ["BOOT_FAIL", "node-failed"],
]);

/** States of jobs that are waiting for their first run or a rerun. */
const WAITING_STATES = ["PENDING", "REQUEUED", "REQUEUE_HOLD", "REQUEUE_FED", "SPECIAL_EXIT"];

/** Checks whether a Slurm state name denotes a waiting job. */
export const isWaiting = (text: string) => WAITING_STATES.includes(text);

/** The values for squeue's --states and sacct's --state. */
const LISTED_STATES = [...STATES.keys(), ...WAITING_STATES].join(",");
const ENDED_STATES = [...STATES].flatMap(([word, state]) => (isEnded({ state }) ? [word] : [])).join(",");

/**
 * Parses a state such as "RUNNING" or "CANCELLED by 1000". Returns undefined for a waiting job, even if it has run
 * before.
 */
export const parseJobState = (text: string): JobState | undefined => STATES.get(text.split(" ", 1)[0] ?? "");

/**
 * squeue's name for each column, in output order. The id, state and wait reason come first. The job name comes last,
 * because it may contain line breaks.
 */
const QUEUE_COLUMNS = {
  id: "JobArrayID",
  state: "State",
  reason: "Reason",
  number: "JobID",
  exitCode: "exit_code",
  user: "UserName",
  account: "Account",
  partition: "Partition",
  cores: "NumCPUs",
  resources: "tres-alloc",
  // At sites that do not track GPUs in accounting, GPU requests appear only in these columns.
  tasks: "NumTasks",
  gresPerJob: "tres-per-job",
  gresPerNode: "tres-per-node",
  gresPerTask: "tres-per-task",
  nodeCount: "NumNodes",
  memory: "MinMemory",
  wantedFeatures: "Feature",
  wantedNodes: "ReqNodes",
  submit: "SubmitTime",
  start: "StartTime",
  end: "EndTime",
  limit: "TimeLimit",
  nodes: "NodeList",
  name: "Name",
};
export type JobColumn = keyof typeof QUEUE_COLUMNS;

/** sacct's name for each column. sacct does not list waiting jobs. */
const ACCOUNTING_COLUMNS: Partial<Record<JobColumn, string>> = {
  id: "JobID",
  state: "State",
  exitCode: "ExitCode",
  user: "User",
  account: "Account",
  partition: "Partition",
  cores: "AllocCPUS",
  resources: "AllocTRES",
  submit: "Submit",
  start: "Start",
  end: "End",
  limit: "TimelimitRaw",
  nodes: "NodeList",
  name: "JobName",
};

export interface JobQuery {
  readonly argv: readonly string[];
  readonly columns: readonly string[];
  readonly delimiter: string;
  /** The noun that warnings use for a job from this query. */
  readonly kind: string;
}

/** Creates a random delimiter. Users choose job names, so each query needs a delimiter that cannot be guessed. */
const createDelimiter = () => `|${randomBytes(6).toString("base64url")}|`;

/** Builds the squeue query for running, waiting and recently ended jobs. */
export function createQueueQuery(delimiter = createDelimiter()): JobQuery {
  // A width of 0 means no padding or truncation. Any text after the width is printed as a suffix.
  const format = Object.values(QUEUE_COLUMNS).map((column) => `${column}:0`);
  const argv = ["squeue", "--all", "--noheader", `--states=${LISTED_STATES}`];
  const columns = Object.keys(QUEUE_COLUMNS);
  return { argv: [...argv, `--Format=${format.join(`${delimiter},`)}`], columns, delimiter, kind: "job" };
}

/**
 * Builds the sacct query for jobs that ended between fromMs and toMs (epoch ms). Each run of a requeued job is listed.
 */
export function createAccountingQuery(fromMs: number, toMs: number, delimiter = createDelimiter()): JobQuery {
  // The times are in UTC, matching the command's environment.
  const [from, to] = [fromMs, toMs].map((timeMs) => new Date(timeMs).toISOString().slice(0, 19));
  const options = ["--allusers", "--allocations", "--duplicates", "--noheader", "--parsable2"];
  const window = [`--starttime=${from}`, `--endtime=${to}`, `--state=${ENDED_STATES}`];
  const format = [`--delimiter=${delimiter}`, `--format=${Object.values(ACCOUNTING_COLUMNS).join(",")}`];
  const argv = ["sacct", ...options, ...window, ...format];
  return { argv, columns: Object.keys(ACCOUNTING_COLUMNS), delimiter, kind: "ended job" };
}
