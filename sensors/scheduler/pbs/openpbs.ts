/** Answers of OpenPBS to `pbsnodes -a -F json` and `qstat -f -F json`. */
import { messageOf } from "../../../core/base/errors.js";
import { printable } from "../../../core/base/printable.js";
import { isEnded, type Job, type JobState, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import {
  checkedName,
  type EntryReader,
  parseSpanMs,
  parseTimeMs,
  shownText,
  type WaitingCount,
} from "../entry-reader.js";
import { type JsonObject, objectOf, textOf } from "../json-values.js";
import { isExclusive, nodeStateOf, parseExecHost, waitingReason } from "./common.js";

/** A host may have several vnodes: "cn01", "cn01[0]". @throws Error with a one-line reason if the answer is incomplete */
export function parseOpenPbsNodes(text: string, entries: EntryReader): SchedulerNode[] {
  const vnodes = entries.all("node", Object.entries(objectOf(parsePbsJson(text)["nodes"])), parseVnode);
  const hosts = new Map<string, SchedulerNode>();
  for (const vnode of vnodes) {
    const known = hosts.get(vnode.name);
    hosts.set(vnode.name, known === undefined ? vnode : joined(known, vnode));
  }
  return [...hosts.values()];
}

function parseVnode([vnode, value]: [string, unknown]): SchedulerNode {
  const node = objectOf(value);
  const available = objectOf(node["resources_available"]);
  const name = textOf(available["host"]) || vnode.replace(/\[\d+\]$/, "");
  const words = textOf(node["state"]);
  const jobs = Array.isArray(node["jobs"]) ? node["jobs"].length : 0;
  const state = nodeStateOf(words, jobs > 0);
  const cores = Number(available["ncpus"] ?? node["pcpus"] ?? 0) || 0;
  const assigned = Number(objectOf(node["resources_assigned"])["ncpus"] ?? 0) || 0;
  return {
    name: checkedName("node", name),
    state,
    reason: shownText(textOf(node["comment"])),
    reasonSinceMs: state === "available" ? 0 : (Number(node["last_state_change_time"]) || 0) * 1_000,
    cores,
    allocatedCores: isExclusive(words) ? Math.max(cores, assigned) : assigned,
    partitions: queuesOf(node, available),
    features: Object.keys(available).filter((resource) => available[resource] === "True"),
  };
}

/** A node can belong to only one queue; sites that need more usually list them in a custom resource, Qlist. */
function queuesOf(node: JsonObject, available: JsonObject): string[] {
  const names = [node["queue"], available["Qlist"]].flatMap((value) => textOf(value).split(","));
  return [...new Set(names.map(shownText).filter((name) => name !== ""))];
}

/** Combines two vnodes of a host. One that takes jobs decides the state, unless it has no cores, like many hosts' own vnode. */
function joined(a: SchedulerNode, b: SchedulerNode): SchedulerNode {
  const [first, second] = a.cores === 0 && b.cores > 0 ? [b, a] : [a, b];
  return {
    ...(second.cores > 0 && second.state === "available" ? second : first),
    cores: a.cores + b.cores,
    allocatedCores: a.allocatedCores + b.allocatedCores,
    partitions: [...new Set([...a.partitions, ...b.partitions])],
    features: [...new Set([...a.features, ...b.features])],
  };
}

/** Project of jobs that were not given one. */
const NO_PROJECT = "_pbs_project_default";

/** @returns jobs that run or have run @throws Error with a one-line reason if the answer is incomplete */
export function parseOpenPbsJobs(text: string, entries: EntryReader): Job[] {
  return entries.all("job", Object.entries(objectOf(parsePbsJson(text)["Jobs"])), (entry) => {
    countWaiting(entry, entries.waiting);
    return parseJob(entry);
  });
}

/** An array says how many of its jobs are waiting, because they may not be listed. */
function countWaiting([id, value]: [string, unknown], waiting: WaitingCount): void {
  const job = objectOf(value);
  const reason = waitingReason(textOf(job["job_state"]), textOf(job["comment"]));
  const ofArray = /\bQueued:(\d{1,9})/.exec(textOf(job["array_state_count"]))?.[1];
  if (ofArray !== undefined) waiting.add(reason ?? "", Number(ofArray));
  else if (reason !== undefined && !/\[\d+\]/.test(id)) waiting.add(reason);
}

function parseJob([id, value]: [string, unknown]): Job | undefined {
  const job = objectOf(value);
  const place = textOf(job["exec_host"]);
  const state = stateOf(job);
  // Only the jobs of an array run on hosts, not the array itself. A job that was deleted while waiting has none either.
  if (state === undefined || place === "") return undefined;
  const asked = objectOf(job["Resource_List"]);
  const { nodes, cores } = parseExecHost(place);
  const project = textOf(job["project"]);
  const exitCode = Number(textOf(job["Exit_status"]) || Number.NaN);
  const isOver = isEnded({ state });
  return {
    id: checkedName("job", id),
    name: shownText(textOf(job["Job_Name"])),
    user: shownText(textOf(job["Job_Owner"]).replace(/@.*$/s, "")),
    account: shownText(project === NO_PROJECT || project === "" ? textOf(job["Account_Name"]) : project),
    partition: shownText(textOf(job["queue"])),
    state,
    nodes: nodes.map((node) => checkedName("node", node)),
    cores: Number(asked["ncpus"]) || cores,
    gpus: Number(asked["ngpus"]) || 0,
    submitMs: parseTimeMs(textOf(job["ctime"])),
    startMs: parseTimeMs(textOf(job["stime"])),
    endMs: isOver ? parseTimeMs(textOf(job["obittime"]) || textOf(job["mtime"])) : 0,
    limitMs: parseSpanMs(textOf(asked["walltime"])),
    ...(isOver && exitCode >= 0 && { exitCode }),
  };
}

/** @returns undefined for waiting jobs, for jobs that moved to another server, and for arrays */
function stateOf(job: JsonObject): JobState | undefined {
  switch (textOf(job["job_state"])) {
    case "R":
    case "E":
      return "running";
    case "S":
    case "U":
      return "suspended";
    case "F":
    case "X":
      return endOf(textOf(job["Exit_status"]), textOf(job["substate"]));
    default:
      return undefined;
  }
}

/** By exit status, which is negative if the server ended the job. Deleted jobs have a substate. */
const ENDS: Readonly<Record<string, JobState>> = Object.freeze({
  "0": "completed",
  "-26": "out-of-memory",
  "-27": "out-of-memory",
  "-28": "timed-out",
  "-29": "timed-out",
  "-14": "node-failed",
  "-20": "node-failed",
});
const DELETED = "91";
/** Ended by SIGTERM, as qdel does. */
const TERMINATED = "271";

function endOf(exitStatus: string, substate: string): JobState {
  if (exitStatus === "") return substate === DELETED ? "cancelled" : "ended";
  const known = ENDS[exitStatus];
  if (known !== undefined && known !== "completed") return known;
  return substate === DELETED || exitStatus === TERMINATED ? "cancelled" : (known ?? "failed");
}

const FAULT_LENGTH_MAX = 120;

/**
 * Older versions do not escape comments and users' environment variables correctly, so that one job would make the whole answer
 * unreadable: `"A":005`, `"B":"\'x\'"`, `"C":"say "hi""`.
 * @throws Error with a one-line reason if the answer is incomplete, or not JSON at all
 */
function parsePbsJson(text: string): JsonObject {
  let fault: unknown;
  for (const attempt of [() => text, () => withoutBadValues(text)]) {
    try {
      return objectOf(JSON.parse(attempt()));
    } catch (error) {
      fault ??= error;
    }
  }
  throw new Error(`the answer is cut off or not JSON: ${printable(messageOf(fault), FAULT_LENGTH_MAX)}`);
}

/** A job's environment variables, up to the closing brace with the same indentation. */
const VARIABLES = /^([ \t]*)"Variable_List":\s*\{$[\s\S]*?^\1\}/gm;
/** Each value has a line of its own. */
const VALUE = /^([ \t]*"(?:[^"\\]|\\.)*":[ \t]*)(.*?)(,?)$/gm;
const GOOD_VALUE = /^(?:[[{]|\{\}|\[\]|"(?:[^"\\]|\\["\\/bfnrtu])*"|-?(?:0|[1-9]\d*)(?:\.\d+)?|true|false|null)$/;

function withoutBadValues(text: string): string {
  return text
    .replace(VARIABLES, '$1"Variable_List":{}')
    .replace(VALUE, (line, key: string, value: string, comma: string) =>
      GOOD_VALUE.test(value) ? line : `${key}${JSON.stringify(value.replace(/^"|"$/g, ""))}${comma}`,
    );
}
