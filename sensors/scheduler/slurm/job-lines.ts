/** Parses jobs from the lines that squeue and sacct print. */
import { expandHosts } from "../../../core/config/host-pattern.js";
import { isEnded, type Job, type JobState } from "../../../core/model/jobs/scheduler.js";
import {
  countTasks,
  type EntryReader,
  parseSchedulerDurationMs,
  parseTimeMs,
  toDisplayText,
  validateName,
} from "../entry-reader.js";
import { isWaiting, type JobColumn, type JobQuery, parseJobState } from "./job-queries.js";
import { type IdleNode, RESOURCES_REASON, StartableCounter } from "./startable.js";

/** Maximum number of nodes in a job, which is Slurm's own limit. */
const NODES_MAX = 65_536;

/**
 * Parses the output of a job query. Jobs that never ran are omitted, and waiting jobs are only counted.
 * @param idle nodes on which waiting jobs could start; if absent, startable jobs are not counted
 * @throws Error with a one-line reason if no line describes a job; empty output produces an empty list
 */
export function parseJobs(text: string, query: JobQuery, entries: EntryReader, idle?: readonly IdleNode[]): Job[] {
  const { columns, delimiter, kind } = query;
  const positions = new Map(columns.map((column, i) => [column, i]));
  const createColumnReader = (values: readonly string[]) => (column: JobColumn) =>
    stripNull(values[positions.get(column) ?? -1]);
  const startable = idle && new StartableCounter(idle);
  let isList = text.trim() === "";
  const jobs = entries.readAll(
    kind,
    text.split("\n"),
    (line) => {
      // There may be 100,000 waiting jobs, so only their first three fields are parsed.
      const [id = "", state = "", reason = ""] = line.split(delimiter, 3);
      const values = isWaiting(state) ? [] : line.split(delimiter);
      // A line with a different number of fields is the continuation of a job name that contains line breaks.
      const isJob = values.length === positions.size;
      isList ||= isJob || isWaiting(state);
      if (isWaiting(state)) {
        entries.waiting.add(parseReason(stripNull(reason)), countTasks(/\[([\d,:-]+)/.exec(id)?.[1] ?? ""));
        if (reason === RESOURCES_REASON) startable?.add(createColumnReader(line.split(delimiter)));
      }
      return isJob ? parseJob(createColumnReader(values)) : undefined;
    },
    Number.POSITIVE_INFINITY,
  );
  entries.waiting.startable = startable?.count;
  if (!isList) throw new Error(`cannot parse the list of ${kind}s`);
  return jobs;
}

/** Replaces "(null)", which squeue prints for missing values, with an empty string. */
const stripNull = (value = "") => (value === "(null)" ? "" : value);

/**
 * Strips the node list from a reason such as "ReqNodeNotAvail, UnavailableNodes:cn[001-004]". Otherwise, every job
 * would have a distinct reason.
 */
const parseReason = (text: string) => toDisplayText(text.replace(/,\s*UnavailableNodes:.*$/s, ""));

/**
 * Parses one job, or returns undefined if it never ran.
 * @throws Error describing why the job is invalid
 */
function parseJob(value: (column: JobColumn) => string): Job | undefined {
  const state = parseJobState(value("state"));
  const list = value("nodes");
  if (state === undefined || list === "" || list === "None assigned") return undefined;
  const id = parseId(value("id"));
  const nodes = parseNodeList(id, list);
  const number = value("number");
  const memoryMb = parseMemoryMb(value("resources"));
  const exitCode = hasExited(state) ? parseExitCode(value("exitCode")) : undefined;
  return {
    id,
    ...(number !== id && /^\d+$/.test(number) && { number }),
    name: toDisplayText(value("name")),
    user: toDisplayText(value("user")),
    account: toDisplayText(value("account")),
    partition: toDisplayText(value("partition")),
    state,
    nodes,
    cores: parseCount(value("cores")),
    gpus:
      countAllocatedGpus(value("resources")) ||
      countRequestedGpus(value("gresPerJob")) ||
      countRequestedGpus(value("gresPerNode")) * nodes.length ||
      countRequestedGpus(value("gresPerTask")) * parseCount(value("tasks")),
    ...(memoryMb > 0 && { memoryMb }),
    submitMs: parseTimeMs(value("submit")),
    startMs: parseTimeMs(value("start")),
    // For a running job, the "end" column is the time at which its time limit expires.
    endMs: isEnded({ state }) ? parseTimeMs(value("end")) : 0,
    limitMs: parseLimitMs(value("limit")),
    ...(exitCode !== undefined && { exitCode }),
  };
}

/** Validates a job id: 48213, 48213_7 in an array, or 48213+1 in a heterogeneous job. */
function parseId(text: string): string {
  if (!/^[1-9]\d*(?:[_+]\d+)?$/.test(text)) throw new Error("invalid job ID");
  return validateName("job", text);
}

/** Expands a node list such as "cn[001-004,007]". */
function parseNodeList(id: string, list: string): readonly string[] {
  // Skip the expansion if possible: most jobs have one node, and there are thousands of jobs.
  const names = /[[,*?]/.test(list) ? expandHosts(list, NODES_MAX) : [list];
  if (names === undefined) throw new Error(`${id}: cannot parse its node list`);
  return names.map((name) => validateName(`${id}: node`, name));
}

const hasExited = (state: JobState) => state === "completed" || state === "failed";

/**
 * Parses an exit code. sacct prints the code and signal (3:0); squeue prints the wait(2) status (768).
 * @returns undefined if the job was killed by a signal
 */
function parseExitCode(text: string): number | undefined {
  const [first = 0, second] = text.split(":").map(parseCount);
  const [code, signal] = second === undefined ? [first >> 8, first & 0x7f] : [first, second];
  return signal === 0 ? code : undefined;
}

/** Parses a time limit: "1-00:00:00", or plain minutes. Returns 0 for "UNLIMITED", "Partition_Limit" and the like. */
const parseLimitMs = (text: string) =>
  parseSchedulerDurationMs(/^\d+$/.test(text) ? `${text}:00` : text.replace("-", ":"));

const parseCount = (text: string) => (/^\d{1,15}$/.test(text) ? Number(text) : 0);

/** Counts the GPUs in a resource list such as "cpu=64,mem=256G,node=2,gres/gpu=4,gres/gpu:a100=4". */
function countAllocatedGpus(resources: string): number {
  if (!resources.includes("gres/gpu")) return 0;
  const all = /(?:^|,)gres\/gpu=(\d{1,9})(?:,|$)/.exec(resources)?.[1];
  if (all !== undefined) return Number(all);
  let total = 0;
  for (const [, count] of resources.matchAll(/(?:^|,)gres\/gpu:[^=,]*=(\d{1,9})/g)) total += Number(count);
  return total;
}

const MB: Readonly<Record<string, number>> = { K: 1 / 1_024, M: 1, G: 1_024, T: 1_024 ** 2, P: 1_024 ** 3 };

/** Returns the memory in a resource list (see countAllocatedGpus) in MB, or 0 if it is unknown. */
function parseMemoryMb(resources: string): number {
  const [, amount, unit = "M"] = /(?:^|,)mem=(\d{1,12}(?:\.\d{1,6})?)([KMGTP])?(?:,|$)/.exec(resources) ?? [];
  return Math.round(Number(amount ?? 0) * (MB[unit] ?? 1));
}

/**
 * Counts the GPUs in a request: "gres:gpu:a100:2", "gres/gpu:a100:2" since 23.11, or "N/A". A request without a number
 * means one GPU.
 */
function countRequestedGpus(request: string): number {
  if (!request.includes("gpu")) return 0;
  let total = 0;
  for (const resource of request.split(",")) {
    const parts = resource.split(/[:/=]/);
    if (parts[0] === "gres") parts.shift();
    const count = parts.at(-1) ?? "";
    if (parts[0] === "gpu") total += /^\d{1,9}$/.test(count) ? Number(count) : 1;
  }
  return total;
}
