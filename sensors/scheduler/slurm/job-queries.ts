/** Queries to squeue and sacct. Both print text, a line for each job, because their JSON contains every core and step of it. */
import { randomBytes } from "node:crypto";
import { isEnded, type JobState } from "../../../core/model/jobs/scheduler.js";

/** States of jobs, by Slurm's words for them. */
const STATES: ReadonlyMap<string, JobState> = new Map([
  ["SUSPENDED", "suspended"],
  ["STOPPED", "suspended"],
  // The job holds its nodes until the last of its processes is gone.
  ["COMPLETING", "running"],
  ["CONFIGURING", "running"],
  ["RUNNING", "running"],
  // Shown in place of RUNNING for a moment.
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

/** States of waiting jobs, before their first run or another one. */
const WAITING = ["PENDING", "REQUEUED", "REQUEUE_HOLD", "REQUEUE_FED", "SPECIAL_EXIT"];

export const isWaiting = (text: string) => WAITING.includes(text);

/** For --state. */
const LISTED_STATES = [...STATES.keys(), ...WAITING].join(",");
const ENDED_STATES = [...STATES].flatMap(([word, state]) => (isEnded({ state }) ? [word] : [])).join(",");

/** @param text "RUNNING", "CANCELLED by 1000" @returns undefined for a waiting job, even if it ran before */
export const jobStateOf = (text: string): JobState | undefined => STATES.get(text.split(" ", 1)[0] ?? "");

/**
 * squeue's name of each column, in the order of the line. Id, state and the reason for waiting come first. The name of the job
 * comes last, because it may contain line breaks.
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
  // At sites that do not account for GPUs, only these columns mention them.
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

/** The same for sacct, which lists no waiting jobs. */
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

export interface JobQuestion {
  readonly argv: readonly string[];
  readonly columns: readonly string[];
  readonly delimiter: string;
  /** What warnings call one of the jobs. */
  readonly kind: string;
}

/** Users choose the names of jobs, so each query uses a separator that nobody can guess. */
const newDelimiter = () => `|${randomBytes(6).toString("base64url")}|`;

/** Queries running, waiting and recently ended jobs. */
export function queueQuestion(delimiter = newDelimiter()): JobQuestion {
  // Width 0 is as wide as the value; what follows the width is printed after it.
  const format = Object.values(QUEUE_COLUMNS).map((column) => `${column}:0`);
  const argv = ["squeue", "--all", "--noheader", `--states=${LISTED_STATES}`];
  const columns = Object.keys(QUEUE_COLUMNS);
  return { argv: [...argv, `--Format=${format.join(`${delimiter},`)}`], columns, delimiter, kind: "job" };
}

/** Queries jobs that ended from fromMs up to toMs, epoch ms. Each run of a requeued job is listed. */
export function accountingQuestion(fromMs: number, toMs: number, delimiter = newDelimiter()): JobQuestion {
  // In UTC, as the command's environment says.
  const [from, to] = [fromMs, toMs].map((timeMs) => new Date(timeMs).toISOString().slice(0, 19));
  const options = ["--allusers", "--allocations", "--duplicates", "--noheader", "--parsable2"];
  const window = [`--starttime=${from}`, `--endtime=${to}`, `--state=${ENDED_STATES}`];
  const format = [`--delimiter=${delimiter}`, `--format=${Object.values(ACCOUNTING_COLUMNS).join(",")}`];
  const argv = ["sacct", ...options, ...window, ...format];
  return { argv, columns: Object.keys(ACCOUNTING_COLUMNS), delimiter, kind: "ended job" };
}
