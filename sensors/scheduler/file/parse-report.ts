/** Parses the nodes and jobs that a site writes to a file. docs/admin/schedulers.md describes the format. */
import { parse as parseYaml } from "yaml";
import { getErrorMessage } from "../../../core/base/errors.js";
import { printable } from "../../../core/base/printable.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { isEnded, JOB_STATES, type Job, NODE_STATES, type SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { type EntryReader, toDisplayText, validateName } from "../entry-reader.js";
import { Fields } from "./fields.js";

export interface FileReport {
  readonly nodes: readonly SchedulerNode[];
  readonly jobs: readonly Job[];
  /** When the report was written, in epoch ms; 0 if the file does not specify it. */
  readonly writtenMs: number;
}

/**
 * Maximum length of a YAML report in UTF-16 code units, which is enough for 2,500 nodes. YAML takes a hundred times as
 * long to parse as JSON, and parsing blocks the event loop.
 */
const YAML_LENGTH_MAX = 2 ** 18;
const ERROR_LENGTH_MAX = 160;

/**
 * Parses a JSON or YAML report of nodes and jobs.
 * @throws Error with a one-line reason if the text is incomplete
 */
export function parseReport(text: string, entries: EntryReader): FileReport {
  const report = new Fields("report", parseDocument(text));
  const hosts = new HostLists();
  const jobs = entries.readAll("job", report.getList("jobs"), (entry) => parseJob(entry, hosts));
  const coresByNode = computeAllocatedCores(jobs);
  const nodes = entries
    .readAll("node", report.getList("nodes"), (entry) => parseNodes(entry, hosts, coresByNode))
    .flat();
  return { nodes, jobs, writtenMs: report.getTimeMs("time") };
}

function parseDocument(text: string): unknown {
  const isJson = /^\s*\{/.test(text);
  if (!isJson && text.length > YAML_LENGTH_MAX) {
    throw new Error(`YAML input exceeds ${YAML_LENGTH_MAX} characters; use JSON, which parses a hundred times faster`);
  }
  try {
    return isJson ? JSON.parse(text) : parseYaml(text, { prettyErrors: false, logLevel: "error" });
  } catch (error) {
    const reason = printable(getErrorMessage(error), ERROR_LENGTH_MAX);
    throw new Error(`the file is incomplete, or is neither JSON nor YAML: ${reason}`);
  }
}

/** Parses a node entry, which may represent many nodes, as in cn[001-120]. */
function parseNodes(entry: unknown, hosts: HostLists, coresByNode: ReadonlyMap<string, number>): SchedulerNode[] {
  const node = new Fields("node", typeof entry === "string" ? { name: entry } : entry);
  const common = {
    state: node.getEnum("state", NODE_STATES, "available"),
    reason: toDisplayText(node.getString("reason")),
    reasonSinceMs: node.getTimeMs("since"),
    cores: node.getCount("cores"),
    partitions: node.getStrings("partitions").map(toDisplayText),
    features: node.getStrings("features").map(toDisplayText),
  };
  const allocated = node.has("allocated") ? node.getCount("allocated") : undefined;
  return hosts.expand("a node", [node.getString("name")]).map((name) => ({
    name,
    ...common,
    allocatedCores: allocated ?? Math.ceil(coresByNode.get(name) ?? 0),
  }));
}

function parseJob(entry: unknown, hosts: HostLists): Job {
  const job = new Fields("job", entry);
  const state = job.getEnum("state", JOB_STATES, "running");
  const id = validateName("job", job.getString("id"));
  const nodes = hosts.expand(`job ${id}`, job.getStrings("nodes"));
  return {
    id,
    name: toDisplayText(job.getString("name")),
    user: toDisplayText(job.getString("user")),
    account: toDisplayText(job.getString("account")),
    partition: toDisplayText(job.getString("partition")),
    state,
    nodes,
    cores: job.getCount("cores"),
    gpus: job.getCount("gpus"),
    submitMs: job.getTimeMs("submit"),
    startMs: job.getTimeMs("start"),
    endMs: isEnded({ state }) ? job.getTimeMs("end") : 0,
    limitMs: job.getDurationMs("limit"),
    ...(job.has("exit-code") && { exitCode: job.getCount("exit-code") }),
  };
}

/**
 * Computes each node's allocated cores from its jobs. A job's cores are spread evenly, with at least one on each node.
 */
function computeAllocatedCores(jobs: readonly Job[]): ReadonlyMap<string, number> {
  const coresByNode = new Map<string, number>();
  for (const job of jobs) {
    if (isEnded(job)) continue;
    const coresPerNode = Math.max(1, job.cores / job.nodes.length);
    for (const node of job.nodes) coresByNode.set(node, (coresByNode.get(node) ?? 0) + coresPerNode);
  }
  return coresByNode;
}

/** Maximum number of expanded node names in a file, which is enough for 100,000 jobs on ten nodes each. */
const NAMES_MAX = 1_000_000;
const LIST_NAMES_MAX = 65_536;

/**
 * Expands node lists such as cn[001-120],gpu1. The limit applies to the whole file, because a few bytes can expand to
 * many names.
 */
export class HostLists {
  #remaining: number;

  constructor(namesMax = NAMES_MAX) {
    this.#remaining = namesMax;
  }

  /**
   * Expands the lists into validated names.
   * @param owner the entry to name in error messages, such as "job 17"
   * @throws Error if a list is invalid or too long, or there are no names
   */
  expand(owner: string, lists: readonly string[]): string[] {
    const names: string[] = [];
    for (const list of lists) {
      const expanded = expandHosts(list, Math.min(this.#remaining, LIST_NAMES_MAX));
      if (expanded === undefined) {
        throw new Error(`${owner} has an invalid or overly long host list: ${JSON.stringify(list.slice(0, 40))}`);
      }
      this.#remaining -= expanded.length;
      for (const name of expanded) names.push(validateName("node", name));
    }
    if (names.length === 0) throw new Error(`${owner} has no node names`);
    return names;
  }
}
