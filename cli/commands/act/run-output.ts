/** Output of `grate run`: previews, results, commands and recent runs. */
import type { HandCommands, HandRun, RunPreview, RunStatus } from "../../../core/control-port/run-response.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { count, formatAge, type OutputOptions } from "../../terminal/output.js";
import { printable } from "../../terminal/printable.js";
import { formatTable, type TableColumn, wrap } from "../../terminal/table.js";

/** Further jobs are only counted. */
const JOBS_SHOWN_MAX = 20;

const listOf = (hosts: readonly { readonly host: string }[]) => foldHosts(hosts.map(({ host }) => printable(host)));

/** @param nowMs epoch ms */
export function formatRunPreview(preview: RunPreview, nowMs: number, options: OutputOptions): string[] {
  const { description, hosts, excluded, jobs, moreJobs, capacity } = preview;
  const reasons = [...groupBy(excluded, ({ reason }) => reason)];
  const columns: TableColumn<(typeof jobs)[number]>[] = [
    { title: "JOB", of: ({ id }) => id },
    { title: "NAME", fit: "cut", of: ({ name }) => name },
    { title: "USER", fit: "cut", of: ({ user }) => user },
    { title: "ENDS", align: "right", of: ({ untilMs }) => (untilMs > 0 ? `in ${formatAge(untilMs, nowMs)}` : "") },
    { title: "HOSTS", fit: "wrap", of: ({ hosts: held }) => foldHosts(held) },
  ];
  const hidden = moreJobs + Math.max(0, jobs.length - JOBS_SHOWN_MAX);
  return [
    ...(description === "" ? [] : [description]),
    `${count(hosts.length, "host")}: ${listOf(hosts) || "none"}`,
    ...reasons.map(([reason, without]) => `left out: ${listOf(without)}: ${reason}`),
    ...capacity.map(({ resource, free, total }) => `resource ${resource}: ${free} of ${count(total, "host")} free`),
    ...(jobs.length === 0 ? [] : [`${count(jobs.length + moreJobs, "job")} running there:`]),
  ]
    .flatMap((line) => wrap(printable(line), options.width))
    .concat(jobs.length === 0 ? [] : formatTable(columns, jobs.slice(0, JOBS_SHOWN_MAX), options))
    .concat(hidden === 0 ? [] : [`${hidden} more`]);
}

/** One line for all hosts with the same result. */
export function formatResults(hosts: HandRun["hosts"]): string[] {
  const groups = groupBy(hosts, ({ state, message }) => [state, message].filter(Boolean).join(": "));
  return [...groups].map(([result, group]) => printable(`${listOf(group)}: ${result}`));
}

export function formatCommands({ commands }: HandCommands, options: OutputOptions): string[] {
  const columns: TableColumn<(typeof commands)[number]>[] = [
    { title: "COMMAND", of: ({ name }) => name },
    { title: "UNDO", of: ({ canUndo }) => (canUndo ? "yes" : "no") },
    { title: "RUNS", fit: "wrap", of: ({ run = [] }) => run.join(" ") },
  ];
  return formatTable(columns, commands, options);
}

export function formatRuns(runs: readonly RunStatus[], nowMs: number, options: OutputOptions): string[] {
  const resultOf = ({ hosts }: RunStatus) =>
    [...groupBy(hosts, ({ state }) => state)].map(([state, { length }]) => `${length} ${state}`).join(", ");
  const columns: TableColumn<RunStatus>[] = [
    { title: "RUN", of: ({ id }) => id },
    { title: "AGE", align: "right", of: ({ atMs }) => formatAge(nowMs, atMs) },
    { title: "BY", fit: "cut", of: ({ by }) => by },
    { title: "COMMAND", of: ({ command }) => command },
    { title: "HOSTS", fit: "wrap", of: ({ hosts }) => listOf(hosts) },
    { title: "RESULT", fit: "wrap", of: resultOf },
    { title: "WHY", fit: "wrap", of: ({ why }) => why },
  ];
  return formatTable(columns, runs, options);
}
