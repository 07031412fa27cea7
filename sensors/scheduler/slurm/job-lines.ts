/** Jobs, from the lines that squeue and sacct print. */
import { expandHosts } from "../../../core/config/host-pattern.js";
import { isEnded, type Job, type JobState } from "../../../core/model/jobs/scheduler.js";
import { checkedName, countTasks, type EntryReader, parseSpanMs, parseTimeMs, shownText } from "../entry-reader.js";
import { isWaiting, type JobColumn, type JobQuestion, jobStateOf } from "./job-queries.js";
import { FOR_RESOURCES, type IdleNode, StartableCount } from "./startable.js";

/** Slurm's own limit. */
const NODES_MAX = 65_536;

/**
 * Leaves out jobs that never ran, and only counts those that are waiting.
 * @param idle nodes on which waiting jobs could start; if absent, startable jobs are not counted
 * @throws Error with a one-line reason if no line is a job; an empty text is a list without jobs
 */
export function parseJobs(
  text: string,
  question: JobQuestion,
  entries: EntryReader,
  idle?: readonly IdleNode[],
): Job[] {
  const { columns, delimiter, kind } = question;
  const places = new Map(columns.map((column, i) => [column, i]));
  const columnsOf = (values: readonly string[]) => (column: JobColumn) => shown(values[places.get(column) ?? -1]);
  const startable = idle && new StartableCount(idle);
  let isList = text.trim() === "";
  const jobs = entries.all(
    kind,
    text.split("\n"),
    (line) => {
      // 100,000 jobs may be waiting, so the rest of their lines is not parsed.
      const [id = "", state = "", reason = ""] = line.split(delimiter, 3);
      const values = isWaiting(state) ? [] : line.split(delimiter);
      // Other lines are the rest of a name with line breaks.
      const isJob = values.length === places.size;
      isList ||= isJob || isWaiting(state);
      if (isWaiting(state)) {
        entries.waiting.add(reasonOf(shown(reason)), countTasks(/\[([\d,:-]+)/.exec(id)?.[1] ?? ""));
        if (reason === FOR_RESOURCES) startable?.add(columnsOf(line.split(delimiter)));
      }
      return isJob ? jobOf(columnsOf(values)) : undefined;
    },
    Number.POSITIVE_INFINITY,
  );
  entries.waiting.startable = startable?.count;
  if (!isList) throw new Error(`the list of ${kind}s cannot be read`);
  return jobs;
}

/** For missing values, squeue prints what the C library makes of a null pointer. */
const shown = (value = "") => (value === "(null)" ? "" : value);

/** "ReqNodeNotAvail, UnavailableNodes:cn[001-004]": with the nodes, each job would have its own reason. */
const reasonOf = (text: string) => shownText(text.replace(/,\s*UnavailableNodes:.*$/s, ""));

/** @returns undefined for a job that never ran @throws Error that says what is wrong with it */
function jobOf(value: (column: JobColumn) => string): Job | undefined {
  const state = jobStateOf(value("state"));
  const list = value("nodes");
  if (state === undefined || list === "" || list === "None assigned") return undefined;
  const id = idOf(value("id"));
  const nodes = nodesOf(id, list);
  const number = value("number");
  const memoryMb = memoryOf(value("resources"));
  const exitCode = endedByItself(state) ? exitCodeOf(value("exitCode")) : undefined;
  return {
    id,
    ...(number !== id && /^\d+$/.test(number) && { number }),
    name: shownText(value("name")),
    user: shownText(value("user")),
    account: shownText(value("account")),
    partition: shownText(value("partition")),
    state,
    nodes,
    cores: numberOf(value("cores")),
    gpus:
      gpusOf(value("resources")) ||
      gpusAskedFor(value("gresPerJob")) ||
      gpusAskedFor(value("gresPerNode")) * nodes.length ||
      gpusAskedFor(value("gresPerTask")) * numberOf(value("tasks")),
    ...(memoryMb > 0 && { memoryMb }),
    submitMs: parseTimeMs(value("submit")),
    startMs: parseTimeMs(value("start")),
    // For a running job, this is the end of its time limit.
    endMs: isEnded({ state }) ? parseTimeMs(value("end")) : 0,
    limitMs: limitMsOf(value("limit")),
    ...(exitCode !== undefined && { exitCode }),
  };
}

/** 48213, 48213_7 of an array, 48213+1 of a heterogeneous job. */
function idOf(text: string): string {
  if (!/^[1-9]\d*(?:[_+]\d+)?$/.test(text)) throw new Error("it has no number");
  return checkedName("job", text);
}

/** @param list "cn[001-004,007]" */
function nodesOf(id: string, list: string): readonly string[] {
  // Most jobs have one node, and there are thousands.
  const names = /[[,*?]/.test(list) ? expandHosts(list, NODES_MAX) : [list];
  if (names === undefined) throw new Error(`${id}: its list of nodes cannot be read`);
  return names.map((name) => checkedName(`${id}: node`, name));
}

const endedByItself = (state: JobState) => state === "completed" || state === "failed";

/** sacct prints code and signal, 3:0; squeue the status of wait(2), 768. @returns undefined after a signal */
function exitCodeOf(text: string): number | undefined {
  const [first = 0, second] = text.split(":").map(numberOf);
  const [code, signal] = second === undefined ? [first >> 8, first & 0x7f] : [first, second];
  return signal === 0 ? code : undefined;
}

/** "1-00:00:00", or minutes alone; 0 for "UNLIMITED", "Partition_Limit" and others. */
const limitMsOf = (text: string) => parseSpanMs(/^\d+$/.test(text) ? `${text}:00` : text.replace("-", ":"));

const numberOf = (text: string) => (/^\d{1,15}$/.test(text) ? Number(text) : 0);

/** @param resources "cpu=64,mem=256G,node=2,gres/gpu=4,gres/gpu:a100=4" */
function gpusOf(resources: string): number {
  if (!resources.includes("gres/gpu")) return 0;
  const all = /(?:^|,)gres\/gpu=(\d{1,9})(?:,|$)/.exec(resources)?.[1];
  if (all !== undefined) return Number(all);
  let total = 0;
  for (const [, count] of resources.matchAll(/(?:^|,)gres\/gpu:[^=,]*=(\d{1,9})/g)) total += Number(count);
  return total;
}

const MB: Readonly<Record<string, number>> = { K: 1 / 1_024, M: 1, G: 1_024, T: 1_024 ** 2, P: 1_024 ** 3 };

/** @param resources see gpusOf @returns MB; 0 if unknown */
function memoryOf(resources: string): number {
  const [, amount, unit = "M"] = /(?:^|,)mem=(\d{1,12}(?:\.\d{1,6})?)([KMGTP])?(?:,|$)/.exec(resources) ?? [];
  return Math.round(Number(amount ?? 0) * (MB[unit] ?? 1));
}

/** @param asked "gres:gpu:a100:2", since 23.11 "gres/gpu:a100:2", or "N/A"; without a number, it is one GPU */
function gpusAskedFor(asked: string): number {
  if (!asked.includes("gpu")) return 0;
  let total = 0;
  for (const resource of asked.split(",")) {
    const parts = resource.split(/[:/=]/);
    if (parts[0] === "gres") parts.shift();
    const count = parts.at(-1) ?? "";
    if (parts[0] === "gpu") total += /^\d{1,9}$/.test(count) ? Number(count) : 1;
  }
  return total;
}
