/** Answers of Torque to `pbsnodes -x` and `qstat -x`. It still lists jobs for some minutes after their end. */
import { isEnded, type Job, type JobState, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import type { XmlElement } from "../../../core/wire/query-port/element.js";
import {
  checkedName,
  countTasks,
  type EntryReader,
  parseSpanMs,
  parseTimeMs,
  shownText,
  type WaitingCount,
} from "../entry-reader.js";
import { SchedulerXml } from "../scheduler-xml.js";
import { isExclusive, nodeStateOf, parseExecHost, waitingReason } from "./common.js";

/** Power states of a node that is awake. */
const AWAKE = ["", "Running"];

/** @throws Error with a one-line reason if the answer is incomplete */
export function parseTorqueNodes(text: string, entries: EntryReader): SchedulerNode[] {
  const document = new SchedulerXml(text, "Data");
  return entries.all("node", document.top.all("Node"), (node) => parseNode(document.fieldsOf(node)));
}

function parseNode(value: (name: string) => string): SchedulerNode {
  const words = value("state");
  const power = value("power_state");
  const held = slotsHeld(value("jobs"));
  const cores = Number(value("np")) || 0;
  return {
    name: checkedName("node", value("name")),
    state: nodeStateOf(AWAKE.includes(power) ? words : `${words},${power}`, held > 0),
    reason: shownText(value("note")),
    reasonSinceMs: 0,
    cores,
    allocatedCores: isExclusive(words) ? Math.max(cores, held) : held,
    partitions: [],
    features: value("properties")
      .split(",")
      .map(shownText)
      .filter((name) => name !== ""),
  };
}

/** @param text "0/17.srv, 1/17.srv" or "0-15/17.srv,16,18/19.srv" */
function slotsHeld(text: string): number {
  if (text === "") return 0;
  return text.split(",").reduce((sum, part) => sum + countTasks(part.replace(/\/.*$/s, "").trim()), 0);
}

/** @returns jobs that run or have run @throws Error with a one-line reason if the answer is incomplete */
export function parseTorqueJobs(text: string, entries: EntryReader): Job[] {
  // Before version 6.1, Torque prints nothing if there are no jobs.
  if (text.trim() === "") return [];
  const document = new SchedulerXml(text, "Data");
  return entries.all("job", document.top.all("Job"), (job) => parseJob(job, document, entries.waiting));
}

function parseJob(job: XmlElement, document: SchedulerXml, waiting: WaitingCount): Job | undefined {
  const value = document.fieldsOf(job);
  const reason = waitingReason(value("job_state"), value("comment"));
  if (reason !== undefined) waiting.add(reason);
  const state = stateOf(value("job_state"), value("exit_status"));
  const place = value("exec_host");
  if (state === undefined || place === "") return undefined;
  const asked = job.first("Resource_List");
  const { nodes, cores } = parseExecHost(place);
  const isOver = isEnded({ state });
  const exitCode = Number(value("exit_status") || Number.NaN);
  return {
    id: checkedName("job", value("Job_Id")),
    name: shownText(value("Job_Name")),
    user: shownText(value("euser") || value("Job_Owner").replace(/@.*$/s, "")),
    account: shownText(value("Account_Name")),
    partition: shownText(value("queue")),
    state,
    nodes: nodes.map((node) => checkedName("node", node)),
    cores,
    gpus: value("exec_gpus")
      .split("+")
      .filter((gpu) => gpu !== "").length,
    submitMs: parseTimeMs(value("ctime")),
    startMs: parseTimeMs(value("start_time")),
    endMs: isOver ? parseTimeMs(value("comp_time") || value("mtime")) : 0,
    limitMs: asked === undefined ? 0 : parseSpanMs(document.fieldsOf(asked)("walltime")),
    ...(isOver && exitCode >= 0 && { exitCode }),
  };
}

/** @returns undefined for waiting jobs */
function stateOf(letter: string, exitStatus: string): JobState | undefined {
  if (letter === "R" || letter === "E") return "running";
  if (letter === "S") return "suspended";
  if (letter === "C") return ENDS[exitStatus] ?? "failed";
  return undefined;
}

/** By exit status, which is negative if the server ended the job; 271 is SIGTERM, as sent by qdel. */
const ENDS: Readonly<Record<string, JobState>> = Object.freeze({
  "": "ended",
  "0": "completed",
  "-10": "out-of-memory",
  "-11": "timed-out",
  "-12": "timed-out",
  "271": "cancelled",
});
