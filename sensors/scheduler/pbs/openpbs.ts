/** Parses the output of OpenPBS's `pbsnodes -a -F json` and `qstat -f -F json`. */
import { getErrorMessage } from "../../../core/base/errors.js";
import { printable } from "../../../core/base/printable.js";
import { isEnded, type Job, type JobState, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import {
  type EntryReader,
  parseSchedulerDurationMs,
  parseTimeMs,
  toDisplayText,
  validateName,
  type WaitingCounter,
} from "../entry-reader.js";
import { asObject, asText, type JsonObject } from "../json-values.js";
import { getWaitingReason, isExclusive, parseExecHost, parseNodeState } from "./common.js";

/**
 * Parses the nodes, merging the vnodes of each host, such as "cn01" and "cn01[0]".
 * @throws Error with a one-line reason if the output is incomplete
 */
export function parseOpenPbsNodes(text: string, entries: EntryReader): SchedulerNode[] {
  const vnodes = entries.readAll("node", Object.entries(asObject(parsePbsJson(text)["nodes"])), parseVnode);
  const hosts = new Map<string, SchedulerNode>();
  for (const vnode of vnodes) {
    const known = hosts.get(vnode.name);
    hosts.set(vnode.name, known === undefined ? vnode : mergeVnodes(known, vnode));
  }
  return [...hosts.values()];
}

function parseVnode([vnode, value]: [string, unknown]): SchedulerNode {
  const node = asObject(value);
  const available = asObject(node["resources_available"]);
  const name = asText(available["host"]) || vnode.replace(/\[\d+\]$/, "");
  const words = asText(node["state"]);
  const jobs = Array.isArray(node["jobs"]) ? node["jobs"].length : 0;
  const state = parseNodeState(words, jobs > 0);
  const cores = Number(available["ncpus"] ?? node["pcpus"] ?? 0) || 0;
  const assigned = Number(asObject(node["resources_assigned"])["ncpus"] ?? 0) || 0;
  return {
    name: validateName("node", name),
    state,
    reason: toDisplayText(asText(node["comment"])),
    reasonSinceMs: state === "available" ? 0 : (Number(node["last_state_change_time"]) || 0) * 1_000,
    cores,
    allocatedCores: isExclusive(words) ? Math.max(cores, assigned) : assigned,
    partitions: listQueues(node, available),
    features: Object.keys(available).filter((resource) => available[resource] === "True"),
  };
}

/**
 * Lists a node's queues. A node can belong to only one queue, so sites that need more usually list them in the custom
 * resource Qlist.
 */
function listQueues(node: JsonObject, available: JsonObject): string[] {
  const names = [node["queue"], available["Qlist"]].flatMap((value) => asText(value).split(","));
  return [...new Set(names.map(toDisplayText).filter((name) => name !== ""))];
}

/**
 * Merges two vnodes of a host. If either vnode is available and has cores, its state is used. The vnode that represents
 * the host itself often has no cores.
 */
function mergeVnodes(a: SchedulerNode, b: SchedulerNode): SchedulerNode {
  const [first, second] = a.cores === 0 && b.cores > 0 ? [b, a] : [a, b];
  return {
    ...(second.cores > 0 && second.state === "available" ? second : first),
    cores: a.cores + b.cores,
    allocatedCores: a.allocatedCores + b.allocatedCores,
    partitions: [...new Set([...a.partitions, ...b.partitions])],
    features: [...new Set([...a.features, ...b.features])],
  };
}

/** The project name that PBS assigns to jobs submitted without a project. */
const NO_PROJECT = "_pbs_project_default";

/**
 * Parses the jobs that are running or have run, and counts the waiting ones.
 * @throws Error with a one-line reason if the output is incomplete
 */
export function parseOpenPbsJobs(text: string, entries: EntryReader): Job[] {
  return entries.readAll("job", Object.entries(asObject(parsePbsJson(text)["Jobs"])), (entry) => {
    countWaiting(entry, entries.waiting);
    return parseJob(entry);
  });
}

/**
 * Counts a job if it is waiting. For a job array, the array's own count is used, because its waiting subjobs may not be
 * listed.
 */
function countWaiting([id, value]: [string, unknown], waiting: WaitingCounter): void {
  const job = asObject(value);
  const reason = getWaitingReason(asText(job["job_state"]), asText(job["comment"]));
  const queuedInArray = /\bQueued:(\d{1,9})/.exec(asText(job["array_state_count"]))?.[1];
  if (queuedInArray !== undefined) waiting.add(reason ?? "", Number(queuedInArray));
  else if (reason !== undefined && !/\[\d+\]/.test(id)) waiting.add(reason);
}

function parseJob([id, value]: [string, unknown]): Job | undefined {
  const job = asObject(value);
  const execHost = asText(job["exec_host"]);
  const state = toJobState(job);
  // Skip entries without hosts: job arrays (only their subjobs run on hosts) and jobs that were deleted while waiting.
  if (state === undefined || execHost === "") return undefined;
  const requested = asObject(job["Resource_List"]);
  const { nodes, cores } = parseExecHost(execHost);
  const project = asText(job["project"]);
  const exitCode = Number(asText(job["Exit_status"]) || Number.NaN);
  const hasEnded = isEnded({ state });
  return {
    id: validateName("job", id),
    name: toDisplayText(asText(job["Job_Name"])),
    user: toDisplayText(asText(job["Job_Owner"]).replace(/@.*$/s, "")),
    account: toDisplayText(project === NO_PROJECT || project === "" ? asText(job["Account_Name"]) : project),
    partition: toDisplayText(asText(job["queue"])),
    state,
    nodes: nodes.map((node) => validateName("node", node)),
    cores: Number(requested["ncpus"]) || cores,
    gpus: Number(requested["ngpus"]) || 0,
    submitMs: parseTimeMs(asText(job["ctime"])),
    startMs: parseTimeMs(asText(job["stime"])),
    endMs: hasEnded ? parseTimeMs(asText(job["obittime"]) || asText(job["mtime"])) : 0,
    limitMs: parseSchedulerDurationMs(asText(requested["walltime"])),
    ...(hasEnded && exitCode >= 0 && { exitCode }),
  };
}

/** Returns the job's state, or undefined for waiting jobs, jobs that moved to another server, and arrays. */
function toJobState(job: JsonObject): JobState | undefined {
  switch (asText(job["job_state"])) {
    case "R":
    case "E":
      return "running";
    case "S":
    case "U":
      return "suspended";
    case "F":
    case "X":
      return toEndState(asText(job["Exit_status"]), asText(job["substate"]));
    default:
      return undefined;
  }
}

/**
 * Job states by exit status, which is negative if the server killed the job. Deleted jobs are identified by their
 * substate.
 */
const END_STATES: Readonly<Record<string, JobState>> = Object.freeze({
  "0": "completed",
  "-26": "out-of-memory",
  "-27": "out-of-memory",
  "-28": "timed-out",
  "-29": "timed-out",
  "-14": "node-failed",
  "-20": "node-failed",
});
const DELETED_SUBSTATE = "91";
/** The exit status of a job killed by SIGTERM, which qdel sends. */
const SIGTERM_EXIT_STATUS = "271";

function toEndState(exitStatus: string, substate: string): JobState {
  if (exitStatus === "") return substate === DELETED_SUBSTATE ? "cancelled" : "ended";
  const known = END_STATES[exitStatus];
  if (known !== undefined && known !== "completed") return known;
  return substate === DELETED_SUBSTATE || exitStatus === SIGTERM_EXIT_STATUS ? "cancelled" : (known ?? "failed");
}

const ERROR_LENGTH_MAX = 120;

/**
 * Parses PBS's JSON, repairing it if necessary. Older versions do not escape comments and users' environment variables
 * correctly, so one job could make the whole output unreadable: `"A":005`, `"B":"\'x\'"`, `"C":"say "hi""`.
 * @throws Error with a one-line reason if the output is incomplete, or not JSON at all
 */
function parsePbsJson(text: string): JsonObject {
  let firstError: unknown;
  for (const attempt of [() => text, () => repairValues(text)]) {
    try {
      return asObject(JSON.parse(attempt()));
    } catch (error) {
      firstError ??= error;
    }
  }
  throw new Error(`the output is truncated or not JSON: ${printable(getErrorMessage(firstError), ERROR_LENGTH_MAX)}`);
}

/** Matches a job's environment variables, up to the closing brace with the same indentation. */
const VARIABLES = /^([ \t]*)"Variable_List":\s*\{$[\s\S]*?^\1\}/gm;
/** Matches a key and its value, which are always on a line of their own. */
const KEY_VALUE_LINE = /^([ \t]*"(?:[^"\\]|\\.)*":[ \t]*)(.*?)(,?)$/gm;
const VALID_JSON_VALUE = /^(?:[[{]|\{\}|\[\]|"(?:[^"\\]|\\["\\/bfnrtu])*"|-?(?:0|[1-9]\d*)(?:\.\d+)?|true|false|null)$/;

function repairValues(text: string): string {
  return text
    .replace(VARIABLES, '$1"Variable_List":{}')
    .replace(KEY_VALUE_LINE, (line, key: string, value: string, comma: string) =>
      VALID_JSON_VALUE.test(value) ? line : `${key}${JSON.stringify(value.replace(/^"|"$/g, ""))}${comma}`,
    );
}
