/** Parses the nodes and jobs that a site writes to a file. docs/admin/schedulers.md describes the format. */
import { parse as parseYaml } from "yaml";
import { messageOf } from "../../../core/base/errors.js";
import { printable } from "../../../core/base/printable.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { isEnded, JOB_STATES, type Job, NODE_STATES, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { checkedName, type EntryReader, shownText } from "../entry-reader.js";
import { Fields } from "./fields.js";

export interface WrittenReport {
  readonly nodes: readonly SchedulerNode[];
  readonly jobs: readonly Job[];
  /** Epoch ms; 0 if the file does not say when it was written. */
  readonly writtenMs: number;
}

/** UTF-16 units, enough for 2,500 nodes. YAML takes a hundred times as long as JSON, and blocks everything else meanwhile. */
const YAML_LENGTH_MAX = 2 ** 18;
const FAULT_LENGTH_MAX = 160;

/** @throws Error with a one-line reason if the text is incomplete */
export function parseReport(text: string, entries: EntryReader): WrittenReport {
  const report = new Fields("report", documentOf(text));
  const hosts = new HostLists();
  const jobs = entries.all("job", report.list("jobs"), (entry) => parseJob(entry, hosts));
  const held = coresHeld(jobs);
  const nodes = entries.all("node", report.list("nodes"), (entry) => parseNodes(entry, hosts, held)).flat();
  return { nodes, jobs, writtenMs: report.timeMs("time") };
}

function documentOf(text: string): unknown {
  const isJson = /^\s*\{/.test(text);
  if (!isJson && text.length > YAML_LENGTH_MAX) {
    throw new Error(
      `more than ${YAML_LENGTH_MAX} characters of YAML: write JSON, which is read a hundred times as fast`,
    );
  }
  try {
    return isJson ? JSON.parse(text) : parseYaml(text, { prettyErrors: false, logLevel: "error" });
  } catch (error) {
    const fault = printable(messageOf(error), FAULT_LENGTH_MAX);
    throw new Error(`half written, or neither JSON nor YAML: ${fault}`);
  }
}

/** An entry may stand for many: cn[001-120]. */
function parseNodes(entry: unknown, hosts: HostLists, held: ReadonlyMap<string, number>): SchedulerNode[] {
  const node = new Fields("node", typeof entry === "string" ? { name: entry } : entry);
  const common = {
    state: node.oneOf("state", NODE_STATES, "available"),
    reason: shownText(node.text("reason")),
    reasonSinceMs: node.timeMs("since"),
    cores: node.count("cores"),
    partitions: node.texts("partitions").map(shownText),
    features: node.texts("features").map(shownText),
  };
  const allocated = node.has("allocated") ? node.count("allocated") : undefined;
  return hosts.expand("a node", [node.text("name")]).map((name) => ({
    name,
    ...common,
    allocatedCores: allocated ?? Math.ceil(held.get(name) ?? 0),
  }));
}

function parseJob(entry: unknown, hosts: HostLists): Job {
  const job = new Fields("job", entry);
  const state = job.oneOf("state", JOB_STATES, "running");
  const id = checkedName("job", job.text("id"));
  const nodes = hosts.expand(`job ${id}`, job.texts("nodes"));
  return {
    id,
    name: shownText(job.text("name")),
    user: shownText(job.text("user")),
    account: shownText(job.text("account")),
    partition: shownText(job.text("partition")),
    state,
    nodes,
    cores: job.count("cores"),
    gpus: job.count("gpus"),
    submitMs: job.timeMs("submit"),
    startMs: job.timeMs("start"),
    endMs: isEnded({ state }) ? job.timeMs("end") : 0,
    limitMs: job.spanMs("limit"),
    ...(job.has("exit-code") && { exitCode: job.count("exit-code") }),
  };
}

/** @returns allocated cores by node, from its jobs: the cores of each job spread evenly, but at least one on each node */
function coresHeld(jobs: readonly Job[]): ReadonlyMap<string, number> {
  const held = new Map<string, number>();
  for (const job of jobs) {
    if (isEnded(job)) continue;
    const each = Math.max(1, job.cores / job.nodes.length);
    for (const node of job.nodes) held.set(node, (held.get(node) ?? 0) + each);
  }
  return held;
}

/** Enough for 100,000 jobs on ten nodes each. */
const NAMES_MAX = 1_000_000;
const LIST_NAMES_MAX = 65_536;

/**
 * Expands lists of nodes such as cn[001-120],gpu1. The limit is for the whole file, as a few bytes may stand for many names.
 */
export class HostLists {
  #left: number;

  constructor(namesMax = NAMES_MAX) {
    this.#left = namesMax;
  }

  /** @param owner for the error: "job 17" @throws if a list is invalid or too long, or there are no names */
  expand(owner: string, lists: readonly string[]): string[] {
    const names: string[] = [];
    for (const list of lists) {
      const expanded = expandHosts(list, Math.min(this.#left, LIST_NAMES_MAX));
      if (expanded === undefined) {
        throw new Error(
          `${owner} on ${JSON.stringify(list.slice(0, 40))}, which is not a list of hosts, or is too long`,
        );
      }
      this.#left -= expanded.length;
      for (const name of expanded) names.push(checkedName("node", name));
    }
    if (names.length === 0) throw new Error(`${owner} without names of nodes`);
    return names;
  }
}
