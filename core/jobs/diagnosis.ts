/**
 * Determines what is wrong with a job, when the problem started, and what would help. The result is structured data, so
 * that pages, emails and commands can each present the same advice in their own format. explain-idle.ts determines why
 * a single host is idle.
 */
import { computeMean, findNewest, type MetricColumn } from "../chart/column.js";
import type { Values } from "../chart/paths.js";
import {
  ANALYSIS_WINDOW_MS,
  formatIdleExplanation,
  IDLE_REASONS,
  type IdleFinding,
  type IdleReason,
} from "../model/jobs/idle.js";
import type { JobRecord } from "../model/jobs/scheduler.js";
import { HOUR_MS } from "../model/util/duration.js";
import { groupBy } from "../model/util/group-by.js";
import { computeRunTimeMs, computeUsedFraction, isWasteful } from "./allocation.js";
import { type Downtimes, findFailedHosts } from "./failed-hosts.js";

type Job = Omit<JobRecord, "nodes" | "submitMs">;

interface HostColumn extends MetricColumn {
  readonly host: string;
}

/** One metric on the hosts of a job. */
export interface JobMetric {
  readonly lines: readonly HostColumn[];
  /** The host that clearly differs from the others, if there is one. */
  readonly outlier: HostColumn | undefined;
  /** The median of all hosts except the outlier. */
  readonly median: MetricColumn;
}

/** The metrics of a job's hosts over its whole run. */
export interface JobHistory {
  /** Time of the first step, epoch ms. */
  readonly startMs: number;
  readonly stepMs: number;
  /** CPU usage in %, and the CPU clock in MHz; absent if not measured. */
  readonly metrics: { readonly cpu?: JobMetric; readonly clock?: JobMetric };
}

/** The data from which a job is diagnosed. */
export interface JobEvidence {
  readonly job: Job;
  /** The scheduler's names for the job's hosts, in the same order as the hosts. */
  readonly nodes: readonly string[];
  /** The kind of scheduler, such as "slurm"; undefined if unknown. */
  readonly scheduler?: string | undefined;
  /**
   * Hosts that the job barely used in its last half hour, with the reasons; undefined if the hosts could not be
   * examined.
   */
  readonly findings?: readonly IdleFinding[] | undefined;
  /** The job's metric history; undefined if it has not been loaded. */
  readonly history?: JobHistory | undefined;
  /** The downtimes of the job's hosts; undefined if they have not been loaded. */
  readonly downtimes?: Downtimes | undefined;
  /** Whether alerts are firing on the job's hosts. */
  readonly hasAlerts: boolean;
}

/** Fields common to all kinds of diagnosis. */
export interface Assessment {
  /**
   * The overall assessment. "good" means that the data shows no problem; "quiet" means that there is not enough data to
   * tell.
   */
  readonly tone: "critical" | "warning" | "good" | "quiet";
  /** What the job's owner can do; absent or empty if unknown. */
  readonly advice?: string;
  /** A job script line or shell command that implements the advice. Only available for Slurm. */
  readonly command?: string | undefined;
  /** When the problem began, epoch ms; absent if unknown. */
  readonly sinceMs?: number | undefined;
  /** The affected hosts. */
  readonly hosts?: readonly string[];
}

/** A remark on how thoroughly the job's CPU usage could be examined. */
export type UsageRemark = "too-short" | "not-examined" | "unexplained" | "no-problem";

/** The most important fact about a job, with the figures that support it. */
export type Diagnosis = Assessment &
  (
    | { readonly kind: "node-failed"; readonly hosts: readonly string[] }
    | { readonly kind: "out-of-memory" }
    | { readonly kind: "timed-out"; readonly limitMs: number }
    | { readonly kind: "failed"; readonly exitCode: number | undefined }
    | {
        readonly kind: "idle-hosts";
        /** All hosts with the most frequent cause. */
        readonly hosts: readonly string[];
        /** The finding for the first of these hosts. */
        readonly finding: IdleFinding;
      }
    | {
        readonly kind: "slow-host";
        readonly host: string;
        readonly clockMhz: number;
        /** The median clock speed of the other hosts. */
        readonly usualClockMhz: number;
        /**
         * CPU usage of the other hosts before and after the host became slow; undefined unless the usage has dropped.
         */
        readonly others: { readonly beforePercent: number; readonly sincePercent: number } | undefined;
      }
    | { readonly kind: "not-measured" }
    | { readonly kind: "gpu-unknown" }
    | {
        readonly kind: "usage";
        /** The fraction of its cores that the job uses, from 0 to 1. */
        readonly share: number;
        readonly remark: UsageRemark | undefined;
      }
  );

/** Matches commands that are safe to suggest. Names come from the network, and users paste commands into a shell. */
const SAFE_COMMAND = /^[\w #=,.:/[\]-]+$/;

/**
 * Diagnoses a job. Checks first for a failure with a known cause, then for idle hosts, a slow host, and low core usage.
 */
export function diagnoseJob(evidence: JobEvidence, nowMs: number): Diagnosis {
  const diagnosis =
    diagnoseFailure(evidence) ??
    diagnoseIdleHosts(evidence) ??
    diagnoseSlowHost(evidence) ??
    diagnoseUsage(evidence, nowMs);
  const isUsable = evidence.scheduler === "slurm" && SAFE_COMMAND.test(diagnosis.command ?? "");
  return isUsable ? diagnosis : { ...diagnosis, command: undefined };
}

function diagnoseFailure({ job, downtimes }: JobEvidence): Diagnosis | undefined {
  switch (job.state) {
    case "node-failed":
      return {
        kind: "node-failed",
        tone: "critical",
        hosts: downtimes === undefined ? [] : findFailedHosts(job, downtimes),
        advice: "Resubmit the job. With the following option, the scheduler requeues it automatically.",
        command: "#SBATCH --requeue",
      };
    case "out-of-memory":
      return {
        kind: "out-of-memory",
        tone: "critical",
        advice: IDLE_REASONS.paging.advice,
        command: job.memoryMb
          ? `#SBATCH --mem=${Math.ceil((2 * job.memoryMb) / job.hosts.length / 1_024)}G`
          : undefined,
      };
    case "timed-out":
      return {
        kind: "timed-out",
        tone: "critical",
        limitMs: job.limitMs,
        advice: "Request more time, or have the program save its state and continue in another job.",
        command: `#SBATCH --time=${Math.ceil((2 * job.limitMs) / HOUR_MS)}:00:00`,
      };
    default:
      return undefined;
  }
}

type Command = (job: Job, words: IdleFinding["words"]) => string | undefined;

const halveProcesses: Command = ({ cores, hosts }) =>
  `#SBATCH --ntasks-per-node=${Math.ceil(cores / hosts.length / 2)}`;
/**
 * Builds the command that cancels a running job. The job ID may be prefixed with the name of the scheduler's source.
 */
const buildCancelCommand: Command = ({ id, endMs }) => (endMs === 0 ? `scancel ${id.replace(/^.*\//, "")}` : undefined);

/** Commands that carry out the advice in IDLE_REASONS. */
const COMMANDS: Readonly<Partial<Record<IdleReason, Command>>> = {
  paging: halveProcesses,
  "local-disk": () => "export TMPDIR=/dev/shm",
  "network-storage": () => "sbcast input.dat /tmp/input.dat",
  "message-latency": halveProcesses,
  "few-hosts-used": (_, { working }) => `#SBATCH --nodes=${working}`,
  "serial-code": (_, { used }) => `#SBATCH --ntasks-per-node=${used}`,
  blocked: buildCancelCommand,
  stopped: buildCancelCommand,
  "not-started": buildCancelCommand,
};

/** CPU usage levels that differ by no more than this are considered equal. */
const TOLERANCE_PERCENT = 10;

function diagnoseIdleHosts({ job, findings = [], history }: JobEvidence): Diagnosis | undefined {
  const byCause = groupBy(findings, ({ reason }) => IDLE_REASONS[reason].cause);
  const [mostFrequent = []] = [...byCause.values()].sort((a, b) => b.length - a.length);
  const [finding] = mostFrequent;
  if (finding === undefined) return undefined;
  const { cause, advice } = formatIdleExplanation(finding);
  return {
    kind: "idle-hosts",
    tone: cause === "unknown" && job.gpus > 0 ? "quiet" : "warning",
    hosts: mostFrequent.map(({ host }) => host),
    finding,
    sinceMs: history && findIdleStartMs(finding, history),
    advice,
    command: COMMANDS[finding.reason]?.(job, finding.words),
  };
}

/**
 * Finds when the host's CPU usage dropped to the level reported in the finding. This may be long before the host was
 * examined.
 */
function findIdleStartMs({ host, sinceMs }: IdleFinding, history: JobHistory): number | undefined {
  const values = history.metrics.cpu?.lines.find((line) => line.host === host)?.values ?? [];
  const level = computeMean(values.slice(findStep(history, sinceMs)));
  return level === undefined ? undefined : findStartMs(history, values, (value) => value <= level + TOLERANCE_PERCENT);
}

/** A host counts as slow if its clock speed is below this fraction of the other hosts' clock speed. */
const SLOW_CLOCK_FRACTION = 0.8;
/** Minimum CPU usage for a host to be reported as slow. At lower usage, CPUs reduce their clock speed to save power. */
const BUSY_PERCENT = 80;

function diagnoseSlowHost({ job, nodes, history }: JobEvidence): Diagnosis | undefined {
  if (history === undefined) return undefined;
  const { clock, cpu } = history.metrics;
  if (clock?.outlier === undefined || cpu === undefined) return undefined;
  const { host, values } = clock.outlier;
  const clockMhz = findNewest(clock.outlier) ?? 0;
  const usualClockMhz = findNewest(clock.median) ?? 0;
  const busyPercent = findNewest(cpu.lines.find((line) => line.host === host)) ?? 0;
  if (clockMhz >= SLOW_CLOCK_FRACTION * usualClockMhz || busyPercent < BUSY_PERCENT) return undefined;
  const sinceMs = findStartMs(history, values, (value) => value < SLOW_CLOCK_FRACTION * usualClockMhz);
  const step = findStep(history, sinceMs);
  const beforePercent = computeMean(cpu.median.values.slice(0, step)) ?? 0;
  const sincePercent = computeMean(cpu.median.values.slice(step)) ?? 0;
  return {
    kind: "slow-host",
    tone: "warning",
    host,
    hosts: [host],
    clockMhz,
    usualClockMhz,
    others: sincePercent < beforePercent - TOLERANCE_PERCENT ? { beforePercent, sincePercent } : undefined,
    sinceMs,
    advice:
      "A parallel job is only as fast as its slowest host. Notify the administrators, and exclude that host from your next run.",
    command: `#SBATCH --exclude=${nodes[job.hosts.indexOf(host)]}`,
  };
}

/** A job that uses less than this fraction of its cores is worth investigating. */
const LOW_USAGE_FRACTION = 0.5;

/** Describes the job's core usage when no specific cause was found. */
function diagnoseUsage({ job, findings, history, hasAlerts }: JobEvidence, nowMs: number): Diagnosis {
  if (job.state === "failed") {
    return {
      kind: "failed",
      tone: "critical",
      exitCode: job.exitCode,
      advice: "The end of the job's output may show why.",
    };
  }
  const share = computeUsedFraction(job);
  if (share === undefined) return { kind: "not-measured", tone: "quiet" };
  if (job.gpus > 0 && share < LOW_USAGE_FRACTION) return { kind: "gpu-unknown", tone: "quiet" };
  const isLow = share < LOW_USAGE_FRACTION || isWasteful(job);
  const usage = { kind: "usage", tone: isLow || hasAlerts ? "warning" : "quiet", share } as const;
  if (computeRunTimeMs(job, nowMs) < ANALYSIS_WINDOW_MS) return { ...usage, remark: "too-short" };
  if (findings === undefined) return { ...usage, remark: "not-examined" };
  if (isLow) return { ...usage, remark: "unexplained" };
  if (hasAlerts || history === undefined) return { ...usage, remark: undefined };
  return { ...usage, tone: "good", remark: "no-problem" };
}

/** Finds the first step at or after a given time. */
function findStep({ startMs, stepMs }: JobHistory, timeMs: number): number {
  return Math.max(0, Math.ceil((timeMs - startMs) / stepMs));
}

/** Finds the time from which all known values satisfy a predicate, epoch ms. */
function findStartMs({ startMs, stepMs }: JobHistory, values: Values, predicate: (value: number) => boolean): number {
  const lastFailed = values.findLastIndex((value) => value !== null && !predicate(value));
  const firstKnown = values.findIndex((value) => value !== null);
  return startMs + stepMs * Math.max(lastFailed + 1, firstKnown);
}
