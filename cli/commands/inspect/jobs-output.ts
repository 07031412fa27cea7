/** `grate jobs`: one line for each job, newest first. */
import type { JobsAnswer } from "../../../core/control-port/jobs-response.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { type AnsweringScheduler, isEnded, type JobRecord, jobNamer } from "../../../core/model/jobs/scheduler.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { count, formatAge, type OutputOptions, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { type Cell, formatTable, type TableColumn } from "../../terminal/table.js";

/** A host with a lower CPU share counts as unused by the job; one busy core of 64 is above it. */
const IDLE_SHARE = 0.01;

/** @param nowMs for ages, epoch ms */
export function formatJobs(
  { jobs, schedulers, more }: Omit<JobsAnswer, "running">,
  nowMs: number,
  options: OutputOptions,
): string[] {
  if (options.json) return [printableJson({ jobs: jobs.map(plainJob), schedulers: withTimes(schedulers), more })];
  const columns: TableColumn<JobRecord>[] = [
    { title: "JOB", of: jobNamer([...schedulers, ...jobs]) },
    { title: "NAME", fit: "cut", of: ({ name }) => name },
    { title: "USER", fit: "cut", of: ({ user }) => user },
    { title: "HOSTS", fit: "wrap", of: ({ hosts }) => foldHosts(hosts.map(printable)) },
    { title: "TIME", align: "right", of: ({ startMs, endMs }) => formatAge(endMs || nowMs, startMs) },
    { title: "LIMIT", align: "right", of: ({ limitMs }) => (limitMs === 0 ? "-" : formatDuration(limitMs)) },
    { title: "STATE", fit: "wrap", of: (job) => stateOf(job, nowMs) },
    { title: "CPU", fit: "wrap", of: usedOf },
  ];
  const table = jobs.length === 0 ? [] : formatTable(columns, jobs, options);
  if (!options.header) return table;
  const notes = [...(more ? ["there are older jobs: --limit shows more"] : []), ...waitingLines(schedulers)];
  if (jobs.length > 0) return notes.length === 0 ? table : [...table, "", ...notes];
  const known =
    schedulers.length > 0 ? "" : ": no scheduler has answered; the configuration needs a source of type scheduler";
  return [`no jobs${known}`, ...notes];
}

/** "waiting: 1204 jobs (Priority 900, Resources 304)" */
function waitingLines(schedulers: readonly AnsweringScheduler[]): string[] {
  return schedulers.flatMap(({ source, waiting }) => {
    if (waiting === undefined) return [];
    const reasons = waiting.reasons.map((one) => `${printable(one.reason)} ${one.count}`).join(", ");
    const where = schedulers.length > 1 ? ` at ${printable(source)}` : "";
    return [`waiting${where}: ${count(waiting.count, "job")}${reasons === "" ? "" : ` (${reasons})`}`];
  });
}

/** Formats times as text, and the time limit in seconds. */
function plainJob({ limitMs, ...job }: JobRecord): object {
  return { ...(withTimes(job) as object), limitSeconds: limitMs / 1_000 };
}

function stateOf(job: JobRecord, nowMs: number): Cell {
  if (!isEnded(job)) return { text: job.state, tone: job.state === "running" ? "good" : "warning" };
  const code = job.exitCode === undefined || job.exitCode === 0 ? "" : ` with code ${job.exitCode},`;
  const isFine = job.state === "completed" || job.state === "ended";
  return { text: `${job.state}${code} ${formatAge(nowMs, job.endMs)} ago`, tone: isFine ? "plain" : "bad" };
}

/** "94%", or "12%, 1 of 8 hosts" if others are idle. */
function usedOf({ usedShares }: JobRecord): Cell {
  const known = usedShares.filter((share) => share !== null);
  if (known.length === 0) return { text: "-" };
  const mean = known.reduce((sum, share) => sum + share, 0) / known.length;
  const percent = `${Math.round(mean * 100)}%`;
  const idle = known.filter((share) => share < IDLE_SHARE).length;
  if (idle === 0) return { text: percent };
  return { text: `${percent}, ${known.length - idle} of ${known.length} hosts used`, tone: "warning" };
}
