/** Parses the output of Grid Engine's `qstat -f -xml`, which lists each host's queues and the jobs running in them. */
import { getOrInsert } from "../../../core/base/maps.js";
import type { Job, NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import {
  countTasks,
  type EntryReader,
  parseSchedulerDurationMs,
  parseTimeMs,
  toDisplayText,
  validateName,
} from "../entry-reader.js";
import { SchedulerXml } from "../scheduler-xml.js";

/** Common names for the GPU resource. */
const GPU_RESOURCE_NAMES = ["gpu", "gpus", "ngpus"];

/**
 * Parses qstat's output into nodes and running jobs, and counts the waiting jobs.
 * @throws Error with a one-line reason if the output is incomplete
 */
export function parseQueues(text: string, entries: EntryReader): { nodes: SchedulerNode[]; jobs: Job[] } {
  const document = new SchedulerXml(text, "job_info");
  const listed = [...(document.root.first("queue_info")?.all("Queue-List") ?? [])];
  const hosts = new Map<string, QueueInstance[]>();
  const instances = entries.readAll("queue", listed, (element) => ({
    element,
    instance: parseInstance(document.getFields(element)),
  }));
  for (const { instance } of instances) {
    getOrInsert(hosts, instance.host, () => []).push(instance);
  }
  for (const job of document.root.first("job_info")?.all("job_list") ?? []) {
    const value = document.getFields(job);
    entries.waiting.add(getWaitingReason(value("state")), countTasks(value("tasks")));
  }
  const parts = instances.flatMap(({ element, instance }) =>
    [...element.all("job_list")].map((job) => ({ job, instance })),
  );
  return {
    nodes: [...hosts].map(([host, queues]) => createNode(host, queues)),
    jobs: mergeJobs(entries.readAll("job", parts, ({ job, instance }) => parseJob(document.getFields(job), instance))),
  };
}

/** Derives a job's wait reason from state letters such as "qw", "hqw" or "Eqw". */
const getWaitingReason = (letters: string) => (letters.includes("E") ? "error" : letters.includes("h") ? "held" : "");

function parseInstance(value: (name: string) => string): QueueInstance {
  const name = value("name");
  const at = name.lastIndexOf("@");
  return {
    queue: toDisplayText(name.slice(0, Math.max(0, at))),
    host: validateName("queue host", name.slice(at + 1)),
    state: value("state"),
    slots: Number(value("slots_total")) || 0,
    slotsUsed: Number(value("slots_used")) || 0,
    cores: Number(value('resource name="num_proc"')) || 0,
    message: toDisplayText(value("message")),
  };
}

/** Parses the part of a job that runs in one queue. */
function parseJob(value: (name: string) => string, { queue, host }: QueueInstance): Job {
  const number = value("JB_job_number");
  const task = value("tasks");
  return {
    id: validateName("job", number === "" || task === "" ? number : `${number}.${task}`),
    name: toDisplayText(value("full_job_name") || value("JB_name")),
    user: toDisplayText(value("JB_owner")),
    account: toDisplayText(value("JB_project")),
    partition: queue,
    state: /[sSTNP]/.test(value("state")) ? "suspended" : "running",
    nodes: [host],
    cores: Number(value("slots")) || 1,
    gpus:
      Number(GPU_RESOURCE_NAMES.map((name) => value(`hard_request name="${name}"`)).find((count) => count !== "")) || 0,
    submitMs: parseTimeMs(value("JB_submission_time")),
    startMs: parseTimeMs(value("JAT_start_time")),
    endMs: 0,
    limitMs: parseSchedulerDurationMs(value('hard_request name="h_rt"')),
  };
}

/** Merges the parts of each job, because a parallel job is listed in each of its queues. */
function mergeJobs(parts: readonly Job[]): Job[] {
  const jobs = new Map<string, { first: Job; nodes: Set<string>; cores: number }>();
  for (const part of parts) {
    const job = getOrInsert(jobs, part.id, () => ({ first: part, nodes: new Set<string>(), cores: 0 }));
    job.cores += part.cores;
    for (const node of part.nodes) job.nodes.add(node);
  }
  return [...jobs.values()].map(({ first, nodes, cores }) => ({ ...first, nodes: [...nodes], cores }));
}

/** A queue on a host. */
interface QueueInstance {
  readonly queue: string;
  readonly host: string;
  /** State letters, such as "au" for alarm and unknown. */
  readonly state: string;
  readonly slots: number;
  readonly slotsUsed: number;
  /** Number of cores on the host; 0 if unknown. */
  readonly cores: number;
  /** The scheduler's error message. */
  readonly message: string;
}

/** State letters for a queue that an administrator or a calendar has disabled or suspended. */
const CLOSED_STATES = /[dDsC]/;
/** State letter for a host that is not responding. */
const UNREACHABLE_STATE = /u/;
/**
 * State letters for a queue that has an error, has an ambiguous configuration, or is orphaned. Alarms and subordinate
 * states (a, A, S, P) only mean that the queue is busy.
 */
const ERROR_STATES = /[Eco]/;

/**
 * Combines a host's queues into a node. The node's state indicates whether new jobs may start, and its reason explains
 * any restriction.
 * @param queues all queues on the host
 */
export function createNode(host: string, queues: readonly QueueInstance[]): SchedulerNode {
  const withSlots = queues.filter(({ slots }) => slots > 0);
  const instances = withSlots.length > 0 ? withSlots : queues;
  const used = queues.reduce((sum, { slotsUsed }) => sum + slotsUsed, 0);
  const state = toNodeState(instances, used);
  const slotsMax = Math.max(...queues.map(({ slots }) => slots));
  return {
    name: host,
    state,
    reason: state === "available" ? "" : (instances.find(({ message }) => message !== "")?.message ?? ""),
    reasonSinceMs: 0,
    cores: Math.max(...queues.map(({ cores }) => cores)) || slotsMax,
    allocatedCores: used,
    partitions: [...new Set(queues.map(({ queue }) => queue))],
    features: [],
  };
}

/**
 * Derives a node's state from its queues. One open queue is enough for "available". A host is drained only if all its
 * queues were closed on purpose.
 */
function toNodeState(instances: readonly QueueInstance[], used: number): NodeState {
  const states = instances.map(({ state }) => state);
  if (states.every((state) => CLOSED_STATES.test(state))) return used > 0 ? "draining" : "drained";
  if (states.some((state) => UNREACHABLE_STATE.test(state))) return "down";
  if (states.some((state) => !CLOSED_STATES.test(state) && !ERROR_STATES.test(state))) return "available";
  return used > 0 ? "draining" : "down";
}
