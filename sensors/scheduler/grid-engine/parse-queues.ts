/** Answers of Grid Engine to `qstat -f -xml`: queues by host, each with the jobs that run in it. */
import { getOrInsert } from "../../../core/base/maps.js";
import type { Job, NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { checkedName, countTasks, type EntryReader, parseSpanMs, parseTimeMs, shownText } from "../entry-reader.js";
import { SchedulerXml } from "../scheduler-xml.js";

/** Common names of the resource. */
const GPUS = ["gpu", "gpus", "ngpus"];

/** @throws Error with a one-line reason if the answer is incomplete */
export function parseQueues(text: string, entries: EntryReader): { nodes: SchedulerNode[]; jobs: Job[] } {
  const document = new SchedulerXml(text, "job_info");
  const listed = [...(document.top.first("queue_info")?.all("Queue-List") ?? [])];
  const hosts = new Map<string, QueueInstance[]>();
  const instances = entries.all("queue", listed, (element) => ({
    element,
    instance: parseInstance(document.fieldsOf(element)),
  }));
  for (const { instance } of instances) {
    getOrInsert(hosts, instance.host, () => []).push(instance);
  }
  for (const job of document.top.first("job_info")?.all("job_list") ?? []) {
    const value = document.fieldsOf(job);
    entries.waiting.add(waitingReason(value("state")), countTasks(value("tasks")));
  }
  const parts = instances.flatMap(({ element, instance }) =>
    [...element.all("job_list")].map((job) => ({ job, instance })),
  );
  return {
    nodes: [...hosts].map(([host, all]) => nodeOf(host, all)),
    jobs: joined(entries.all("job", parts, ({ job, instance }) => parseJob(document.fieldsOf(job), instance))),
  };
}

/** @param letters "qw", "hqw", "Eqw" */
const waitingReason = (letters: string) => (letters.includes("E") ? "error" : letters.includes("h") ? "held" : "");

function parseInstance(value: (name: string) => string): QueueInstance {
  const name = value("name");
  const at = name.lastIndexOf("@");
  return {
    queue: shownText(name.slice(0, Math.max(0, at))),
    host: checkedName("host of the queue", name.slice(at + 1)),
    state: value("state"),
    slots: Number(value("slots_total")) || 0,
    slotsUsed: Number(value("slots_used")) || 0,
    cores: Number(value('resource name="num_proc"')) || 0,
    message: shownText(value("message")),
  };
}

/** The part of a job that runs in one queue. */
function parseJob(value: (name: string) => string, { queue, host }: QueueInstance): Job {
  const number = value("JB_job_number");
  const task = value("tasks");
  return {
    id: checkedName("job", number === "" || task === "" ? number : `${number}.${task}`),
    name: shownText(value("full_job_name") || value("JB_name")),
    user: shownText(value("JB_owner")),
    account: shownText(value("JB_project")),
    partition: queue,
    state: /[sSTNP]/.test(value("state")) ? "suspended" : "running",
    nodes: [host],
    cores: Number(value("slots")) || 1,
    gpus: Number(GPUS.map((name) => value(`hard_request name="${name}"`)).find((count) => count !== "")) || 0,
    submitMs: parseTimeMs(value("JB_submission_time")),
    startMs: parseTimeMs(value("JAT_start_time")),
    endMs: 0,
    limitMs: parseSpanMs(value('hard_request name="h_rt"')),
  };
}

/** A parallel job is listed in each of its queues. */
function joined(parts: readonly Job[]): Job[] {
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
  /** Letters, such as "au": alarm, unknown. */
  readonly state: string;
  readonly slots: number;
  readonly slotsUsed: number;
  /** Of the host; 0 is unknown. */
  readonly cores: number;
  /** The scheduler's message about an error. */
  readonly message: string;
}

/** Disabled, or suspended, by a person or a calendar. */
const CLOSED = /[dDsC]/;
/** The host does not answer. */
const UNREACHABLE = /u/;
/** Error; configuration ambiguous; orphaned. Alarms and subordinates (a, A, S, P) say only that it is busy. */
const BROKEN = /[Eco]/;

/** Combines the queues of a host: whether new jobs may start there, and if not, why. @param all queues of the host */
export function nodeOf(host: string, all: readonly QueueInstance[]): SchedulerNode {
  const withSlots = all.filter(({ slots }) => slots > 0);
  const instances = withSlots.length > 0 ? withSlots : all;
  const used = all.reduce((sum, { slotsUsed }) => sum + slotsUsed, 0);
  const state = stateOf(instances, used);
  const most = Math.max(...all.map(({ slots }) => slots));
  return {
    name: host,
    state,
    reason: state === "available" ? "" : (instances.find(({ message }) => message !== "")?.message ?? ""),
    reasonSinceMs: 0,
    cores: Math.max(...all.map(({ cores }) => cores)) || most,
    allocatedCores: used,
    partitions: [...new Set(all.map(({ queue }) => queue))],
    features: [],
  };
}

/** One open queue is enough for "available". Only a host whose queues were all closed on purpose is drained. */
function stateOf(instances: readonly QueueInstance[], used: number): NodeState {
  const states = instances.map(({ state }) => state);
  if (states.every((state) => CLOSED.test(state))) return used > 0 ? "draining" : "drained";
  if (states.some((state) => UNREACHABLE.test(state))) return "down";
  if (states.some((state) => !CLOSED.test(state) && !BROKEN.test(state))) return "available";
  return used > 0 ? "draining" : "down";
}
