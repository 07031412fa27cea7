/** Output of `grate run`: previews, results, commands and recent runs. */
import type { ManualCommands, ManualRun, RunPreview, RunStatus } from "../../../core/control-port/run-response.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { formatAge, type OutputOptions, pluralize } from "../../terminal/output.js";
import { printable } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import { wrap } from "../../terminal/width.js";

/** Maximum number of jobs to list. Any remaining jobs are summarized as a count. */
const JOBS_SHOWN_MAX = 20;

const formatHostList = (hosts: readonly { readonly host: string }[]) =>
  foldHosts(hosts.map(({ host }) => printable(host)));

/**
 * Formats a preview of a run: the affected hosts, excluded hosts, free capacity and running jobs.
 * @param nowMs current time in epoch ms
 */
export function formatRunPreview(preview: RunPreview, nowMs: number, options: OutputOptions): string[] {
  const { description, hosts, excluded, jobs, moreJobs, capacity } = preview;
  const reasons = [...groupBy(excluded, ({ reason }) => reason)];
  const columns: TableColumn<(typeof jobs)[number]>[] = [
    { title: "JOB", of: ({ id }) => id },
    { title: "NAME", fit: "wrap", of: ({ name }) => name },
    { title: "USER", fit: "wrap", of: ({ user }) => user },
    { title: "ENDS", align: "right", of: ({ untilMs }) => (untilMs > 0 ? `in ${formatAge(untilMs, nowMs)}` : "") },
    { title: "HOSTS", fit: "wrap", of: ({ hosts: jobHosts }) => foldHosts(jobHosts) },
  ];
  const hidden = moreJobs + Math.max(0, jobs.length - JOBS_SHOWN_MAX);
  return [
    ...(description === "" ? [] : [description]),
    `${pluralize(hosts.length, "host")}: ${formatHostList(hosts) || "none"}`,
    ...reasons.map(([reason, group]) => `excluded: ${formatHostList(group)}: ${reason}`),
    ...capacity.map(({ resource, free, total }) => `resource ${resource}: ${free} of ${pluralize(total, "host")} free`),
    ...(jobs.length === 0 ? [] : [`${pluralize(jobs.length + moreJobs, "job")} running on these hosts:`]),
  ]
    .flatMap((line) => wrap(printable(line), options.width))
    .concat(jobs.length === 0 ? [] : formatTable(columns, jobs.slice(0, JOBS_SHOWN_MAX), options))
    .concat(hidden === 0 ? [] : [`${hidden} more`]);
}

/** Formats the results of a run, with one line for each group of hosts that have the same result. */
export function formatResults(hosts: ManualRun["hosts"]): string[] {
  const groups = groupBy(hosts, ({ state, message }) => [state, message].filter(Boolean).join(": "));
  return [...groups].map(([result, group]) => printable(`${formatHostList(group)}: ${result}`));
}

/** Formats a table of the commands that can be run manually. */
export function formatCommands({ commands }: ManualCommands, options: OutputOptions): string[] {
  const columns: TableColumn<(typeof commands)[number]>[] = [
    { title: "COMMAND", of: ({ name }) => name },
    { title: "UNDO", of: ({ canUndo }) => (canUndo ? "yes" : "no") },
    { title: "RUNS", fit: "wrap", of: ({ run = [] }) => run.join(" ") },
  ];
  return formatTable(columns, commands, options);
}

/** Formats a table of recent runs, with the number of hosts in each state. */
export function formatRuns(runs: readonly RunStatus[], nowMs: number, options: OutputOptions): string[] {
  const summarizeStates = ({ hosts }: RunStatus) =>
    [...groupBy(hosts, ({ state }) => state)].map(([state, { length }]) => `${length} ${state}`).join(", ");
  const columns: TableColumn<RunStatus>[] = [
    { title: "RUN", of: ({ id }) => id },
    { title: "AGE", align: "right", of: ({ atMs }) => formatAge(nowMs, atMs) },
    { title: "BY", fit: "wrap", of: ({ by }) => by },
    { title: "COMMAND", of: ({ command }) => command },
    { title: "HOSTS", fit: "wrap", of: ({ hosts }) => formatHostList(hosts) },
    { title: "RESULT", fit: "wrap", of: summarizeStates },
    { title: "WHY", fit: "wrap", of: ({ why }) => why },
  ];
  return formatTable(columns, runs, options);
}
