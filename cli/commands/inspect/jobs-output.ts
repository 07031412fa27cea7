/** Output of `grate jobs`. */
import type { JobsResponse } from "../../../core/control-port/jobs-response.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import {
  createJobNamer,
  isEnded,
  type JobRecord,
  type RespondingScheduler,
} from "../../../core/model/jobs/scheduler.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { formatAge, type OutputOptions, pluralize, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { type Cell, formatTable, type TableColumn } from "../../terminal/table.js";

/**
 * CPU utilization (0 to 1) below which a job's host is considered idle. One busy core out of 64 exceeds this threshold.
 */
const IDLE_CPU_FRACTION = 0.01;

/**
 * Formats one line for each job in the order given, followed by the number of waiting jobs.
 * @param nowMs current time in epoch ms, for computing ages
 */
export function formatJobs(
  { jobs, schedulers, more }: Omit<JobsResponse, "running">,
  nowMs: number,
  options: OutputOptions,
): string[] {
  if (options.json) return [printableJson({ jobs: jobs.map(toPlainJob), schedulers: withTimes(schedulers), more })];
  const columns: TableColumn<JobRecord>[] = [
    { title: "JOB", of: createJobNamer([...schedulers, ...jobs]) },
    { title: "NAME", fit: "wrap", of: ({ name }) => name },
    { title: "USER", fit: "wrap", of: ({ user }) => user },
    { title: "HOSTS", fit: "wrap", of: ({ hosts }) => foldHosts(hosts.map(printable)) },
    { title: "TIME", align: "right", of: ({ startMs, endMs }) => formatAge(endMs || nowMs, startMs) },
    { title: "LIMIT", align: "right", of: ({ limitMs }) => (limitMs === 0 ? "-" : formatDuration(limitMs)) },
    { title: "STATE", fit: "wrap", of: (job) => formatState(job, nowMs) },
    { title: "CPU", fit: "wrap", of: formatUsage },
  ];
  const table = jobs.length === 0 ? [] : formatTable(columns, jobs, options);
  if (!options.header) return table;
  const notes = [
    ...(more ? ["older jobs are not shown; increase --limit to see more"] : []),
    ...formatWaiting(schedulers),
  ];
  if (jobs.length > 0) return notes.length === 0 ? table : [...table, "", ...notes];
  const hint =
    schedulers.length > 0 ? "" : ": no scheduler has responded; the configuration needs a source of type scheduler";
  return [`no jobs${hint}`, ...notes];
}

/** Formats a line for each scheduler, such as "waiting: 1204 jobs (Priority 900, Resources 304)". */
function formatWaiting(schedulers: readonly RespondingScheduler[]): string[] {
  return schedulers.flatMap(({ source, waiting }) => {
    if (waiting === undefined) return [];
    const reasons = waiting.reasons.map((entry) => `${printable(entry.reason)} ${entry.count}`).join(", ");
    const where = schedulers.length > 1 ? ` at ${printable(source)}` : "";
    return [`waiting${where}: ${pluralize(waiting.count, "job")}${reasons === "" ? "" : ` (${reasons})`}`];
  });
}

/** Converts a job for JSON output, with timestamps as strings and the time limit in seconds. */
function toPlainJob({ limitMs, ...job }: JobRecord): object {
  return { ...(withTimes(job) as object), limitSeconds: limitMs / 1_000 };
}

function formatState(job: JobRecord, nowMs: number): Cell {
  if (!isEnded(job)) return { text: job.state, tone: job.state === "running" ? "good" : "warning" };
  const code = job.exitCode === undefined || job.exitCode === 0 ? "" : ` with code ${job.exitCode},`;
  const isSuccess = job.state === "completed" || job.state === "ended";
  return { text: `${job.state}${code} ${formatAge(nowMs, job.endMs)} ago`, tone: isSuccess ? "plain" : "bad" };
}

/** Formats a job's CPU usage: "94%", or "12%, 1 of 8 hosts used" if some hosts are idle. */
function formatUsage({ usedShares }: JobRecord): Cell {
  const fractions = usedShares.filter((fraction) => fraction !== null);
  if (fractions.length === 0) return { text: "-" };
  const mean = fractions.reduce((sum, fraction) => sum + fraction, 0) / fractions.length;
  const percent = `${Math.round(mean * 100)}%`;
  const idle = fractions.filter((fraction) => fraction < IDLE_CPU_FRACTION).length;
  if (idle === 0) return { text: percent };
  return { text: `${percent}, ${fractions.length - idle} of ${fractions.length} hosts used`, tone: "warning" };
}
