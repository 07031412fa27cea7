/** Parses the output of Torque's `pbsnodes -x` and `qstat -x`. Torque lists jobs for a few minutes after they end. */
import { isEnded, type Job, type JobState, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import type { XmlElement } from "../../../core/wire/query-port/element.js";
import {
  countTasks,
  type EntryReader,
  parseSchedulerDurationMs,
  parseTimeMs,
  toDisplayText,
  validateName,
  type WaitingCounter,
} from "../entry-reader.js";
import { SchedulerXml } from "../scheduler-xml.js";
import { getWaitingReason, isExclusive, parseExecHost, parseNodeState } from "./common.js";

/** Power states of a node that is awake. */
const AWAKE_STATES = ["", "Running"];

/**
 * Parses the output of `pbsnodes -x` into nodes.
 * @throws Error with a one-line reason if the output is incomplete
 */
export function parseTorqueNodes(text: string, entries: EntryReader): SchedulerNode[] {
  const document = new SchedulerXml(text, "Data");
  return entries.readAll("node", document.root.all("Node"), (node) => parseNode(document.getFields(node)));
}

function parseNode(value: (name: string) => string): SchedulerNode {
  const words = value("state");
  const power = value("power_state");
  const usedSlots = countUsedSlots(value("jobs"));
  const cores = Number(value("np")) || 0;
  return {
    name: validateName("node", value("name")),
    state: parseNodeState(AWAKE_STATES.includes(power) ? words : `${words},${power}`, usedSlots > 0),
    reason: toDisplayText(value("note")),
    reasonSinceMs: 0,
    cores,
    allocatedCores: isExclusive(words) ? Math.max(cores, usedSlots) : usedSlots,
    partitions: [],
    features: value("properties")
      .split(",")
      .map(toDisplayText)
      .filter((name) => name !== ""),
  };
}

/** Counts the slots in use, given text such as "0/17.srv, 1/17.srv" or "0-15/17.srv,16,18/19.srv". */
function countUsedSlots(text: string): number {
  if (text === "") return 0;
  return text.split(",").reduce((sum, part) => sum + countTasks(part.replace(/\/.*$/s, "").trim()), 0);
}

/**
 * Parses the jobs that are running or have run, and counts the waiting ones.
 * @throws Error with a one-line reason if the output is incomplete
 */
export function parseTorqueJobs(text: string, entries: EntryReader): Job[] {
  // Before version 6.1, Torque prints nothing if there are no jobs.
  if (text.trim() === "") return [];
  const document = new SchedulerXml(text, "Data");
  return entries.readAll("job", document.root.all("Job"), (job) => parseJob(job, document, entries.waiting));
}

function parseJob(job: XmlElement, document: SchedulerXml, waiting: WaitingCounter): Job | undefined {
  const value = document.getFields(job);
  const reason = getWaitingReason(value("job_state"), value("comment"));
  if (reason !== undefined) waiting.add(reason);
  const state = toJobState(value("job_state"), value("exit_status"));
  const execHost = value("exec_host");
  if (state === undefined || execHost === "") return undefined;
  const requested = job.first("Resource_List");
  const { nodes, cores } = parseExecHost(execHost);
  const hasEnded = isEnded({ state });
  const exitCode = Number(value("exit_status") || Number.NaN);
  return {
    id: validateName("job", value("Job_Id")),
    name: toDisplayText(value("Job_Name")),
    user: toDisplayText(value("euser") || value("Job_Owner").replace(/@.*$/s, "")),
    account: toDisplayText(value("Account_Name")),
    partition: toDisplayText(value("queue")),
    state,
    nodes: nodes.map((node) => validateName("node", node)),
    cores,
    gpus: value("exec_gpus")
      .split("+")
      .filter((gpu) => gpu !== "").length,
    submitMs: parseTimeMs(value("ctime")),
    startMs: parseTimeMs(value("start_time")),
    endMs: hasEnded ? parseTimeMs(value("comp_time") || value("mtime")) : 0,
    limitMs: requested === undefined ? 0 : parseSchedulerDurationMs(document.getFields(requested)("walltime")),
    ...(hasEnded && exitCode >= 0 && { exitCode }),
  };
}

/** Returns the job's state, or undefined if it is waiting. */
function toJobState(letter: string, exitStatus: string): JobState | undefined {
  if (letter === "R" || letter === "E") return "running";
  if (letter === "S") return "suspended";
  if (letter === "C") return END_STATES[exitStatus] ?? "failed";
  return undefined;
}

/** Job states by exit status, which is negative if the server killed the job; 271 is SIGTERM, as sent by qdel. */
const END_STATES: Readonly<Record<string, JobState>> = Object.freeze({
  "": "ended",
  "0": "completed",
  "-10": "out-of-memory",
  "-11": "timed-out",
  "-12": "timed-out",
  "271": "cancelled",
});
