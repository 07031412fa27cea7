/**
 * Decides what is wrong with a job, since when, and what helps. The result is data, so that pages, emails and commands can
 * give the same advice in their own form. Why a single host is idle is decided in explain-idle.ts.
 */
import { type MetricColumn, meanOf, newestOf } from "../chart/column.js";
import type { Values } from "../chart/paths.js";
import { EXAMINED_MS, explainedIn, IDLE_REASONS, type IdleFinding, type IdleReason } from "../model/jobs/idle.js";
import type { JobRecord } from "../model/jobs/scheduler.js";
import { HOUR_MS } from "../model/util/duration.js";
import { groupBy } from "../model/util/group-by.js";
import { isWasteful, lengthMs, usedShare } from "./allocation.js";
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
  /** The median of all hosts but the outlier. */
  readonly median: MetricColumn;
}

/** The metrics of a job's hosts over its whole run. */
export interface JobHistory {
  /** Time of the first step, epoch ms. */
  readonly startMs: number;
  readonly stepMs: number;
  /** CPU use in %, and the CPU clock in MHz; absent if not measured. */
  readonly metrics: { readonly cpu?: JobMetric; readonly clock?: JobMetric };
}

/** What is known about a job. */
export interface JobEvidence {
  readonly job: Job;
  /** The scheduler's names of the job's hosts, in the same order. */
  readonly nodes: readonly string[];
  /** The kind of scheduler, such as "slurm"; undefined if unknown. */
  readonly scheduler?: string | undefined;
  /** Hosts that the job hardly used in its last half hour, and why; undefined if they could not be examined. */
  readonly findings?: readonly IdleFinding[] | undefined;
  /** Undefined if it has not been loaded. */
  readonly history?: JobHistory | undefined;
  /** Undefined if they have not been loaded. */
  readonly downtimes?: Downtimes | undefined;
  /** Whether alerts are firing on the job's hosts. */
  readonly hasAlerts: boolean;
}

/** What all kinds of diagnosis have in common. */
export interface Assessment {
  /** "good" needs evidence; "quiet" means that too little is known. */
  readonly tone: "critical" | "warning" | "good" | "quiet";
  /** What the job's owner can do; absent or empty if unknown. */
  readonly advice?: string;
  /** A line for the job script or for a shell that carries out the advice; only for Slurm. */
  readonly command?: string | undefined;
  /** When the problem began, epoch ms; absent if unknown. */
  readonly sinceMs?: number | undefined;
  /** The affected hosts. */
  readonly hosts?: readonly string[];
}

/** A remark on how far the job's use of its cores could be examined. */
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
        /** The finding for the first of them. */
        readonly finding: IdleFinding;
      }
    | {
        readonly kind: "slow-host";
        readonly host: string;
        readonly clockMhz: number;
        /** The median clock of the other hosts. */
        readonly usualClockMhz: number;
        /** CPU use of the other hosts before and since the host became slow; undefined unless it has dropped. */
        readonly others: { readonly beforePercent: number; readonly sincePercent: number } | undefined;
      }
    | { readonly kind: "not-measured" }
    | { readonly kind: "gpu-unknown" }
    | {
        readonly kind: "usage";
        /** The share of its cores that the job uses, 0 to 1. */
        readonly share: number;
        readonly remark: UsageRemark | undefined;
      }
  );

/** Names come from the network, and people paste commands into a shell. */
const PLAIN_COMMAND = /^[\w #=,.:/[\]-]+$/;

/** Diagnoses a job. A failure with a known cause comes first, then idle hosts, a slow host, and the use of its cores. */
export function diagnoseJob(evidence: JobEvidence, nowMs: number): Diagnosis {
  const diagnosis =
    diagnoseFailure(evidence) ??
    diagnoseIdleHosts(evidence) ??
    diagnoseSlowHost(evidence) ??
    diagnoseUsage(evidence, nowMs);
  const isUsable = evidence.scheduler === "slurm" && PLAIN_COMMAND.test(diagnosis.command ?? "");
  return isUsable ? diagnosis : { ...diagnosis, command: undefined };
}

function diagnoseFailure({ job, downtimes }: JobEvidence): Diagnosis | undefined {
  switch (job.state) {
    case "node-failed":
      return {
        kind: "node-failed",
        tone: "critical",
        hosts: downtimes === undefined ? [] : findFailedHosts(job, downtimes),
        advice: "Submit it again. With this option, the scheduler does that by itself.",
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
        advice: "Ask for more time, or let the program save its state and continue in another job.",
        command: `#SBATCH --time=${Math.ceil((2 * job.limitMs) / HOUR_MS)}:00:00`,
      };
    default:
      return undefined;
  }
}

type Command = (job: Job, words: IdleFinding["words"]) => string | undefined;

const halveProcesses: Command = ({ cores, hosts }) =>
  `#SBATCH --ntasks-per-node=${Math.ceil(cores / hosts.length / 2)}`;
/** The id may begin with the name of the scheduler's source. */
const cancel: Command = ({ id, endMs }) => (endMs === 0 ? `scancel ${id.replace(/^.*\//, "")}` : undefined);

/** These carry out the advice in IDLE_REASONS. */
const COMMANDS: Readonly<Partial<Record<IdleReason, Command>>> = {
  paging: halveProcesses,
  "local-disk": () => "export TMPDIR=/dev/shm",
  "network-storage": () => "sbcast input.dat /tmp/input.dat",
  "message-latency": halveProcesses,
  "few-hosts-used": (_, { working }) => `#SBATCH --nodes=${working}`,
  "serial-code": (_, { used }) => `#SBATCH --ntasks-per-node=${used}`,
  blocked: cancel,
  stopped: cancel,
  "not-started": cancel,
};

/** Levels of CPU use that differ by no more than this count as the same. */
const SAME_PERCENT = 10;

function diagnoseIdleHosts({ job, findings = [], history }: JobEvidence): Diagnosis | undefined {
  const byCause = groupBy(findings, ({ reason }) => IDLE_REASONS[reason].cause);
  const [mostFrequent = []] = [...byCause.values()].sort((a, b) => b.length - a.length);
  const [finding] = mostFrequent;
  if (finding === undefined) return undefined;
  const { cause, advice } = explainedIn(finding);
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

/** Finds when the host's CPU use fell to its level in the finding, which may be long before it was examined. */
function findIdleStartMs({ host, sinceMs }: IdleFinding, history: JobHistory): number | undefined {
  const values = history.metrics.cpu?.lines.find((line) => line.host === host)?.values ?? [];
  const level = meanOf(values.slice(findStep(history, sinceMs)));
  return level === undefined ? undefined : findStartMs(history, values, (value) => value <= level + SAME_PERCENT);
}

/** A host is slow below this share of the others' clock. */
const SLOW_SHARE = 0.8;
/** CPUs that are less busy slow down to save power. */
const BUSY_PERCENT = 80;

function diagnoseSlowHost({ job, nodes, history }: JobEvidence): Diagnosis | undefined {
  if (history === undefined) return undefined;
  const { clock, cpu } = history.metrics;
  if (clock?.outlier === undefined || cpu === undefined) return undefined;
  const { host, values } = clock.outlier;
  const clockMhz = newestOf(clock.outlier) ?? 0;
  const usualClockMhz = newestOf(clock.median) ?? 0;
  const busyPercent = newestOf(cpu.lines.find((line) => line.host === host)) ?? 0;
  if (clockMhz >= SLOW_SHARE * usualClockMhz || busyPercent < BUSY_PERCENT) return undefined;
  const sinceMs = findStartMs(history, values, (value) => value < SLOW_SHARE * usualClockMhz);
  const step = findStep(history, sinceMs);
  const beforePercent = meanOf(cpu.median.values.slice(0, step)) ?? 0;
  const sincePercent = meanOf(cpu.median.values.slice(step)) ?? 0;
  return {
    kind: "slow-host",
    tone: "warning",
    host,
    hosts: [host],
    clockMhz,
    usualClockMhz,
    others: sincePercent < beforePercent - SAME_PERCENT ? { beforePercent, sincePercent } : undefined,
    sinceMs,
    advice:
      "A parallel job is only as fast as its slowest host. Tell the administrators, and leave it out of your next run.",
    command: `#SBATCH --exclude=${nodes[job.hosts.indexOf(host)]}`,
  };
}

/** Below this share of its cores a job is worth a look. */
const LOW_SHARE = 0.5;

/** Reports what can be said when no cause was found. */
function diagnoseUsage({ job, findings, history, hasAlerts }: JobEvidence, nowMs: number): Diagnosis {
  if (job.state === "failed") {
    return {
      kind: "failed",
      tone: "critical",
      exitCode: job.exitCode,
      advice: "The end of the job's output may show why.",
    };
  }
  const share = usedShare(job);
  if (share === undefined) return { kind: "not-measured", tone: "quiet" };
  if (job.gpus > 0 && share < LOW_SHARE) return { kind: "gpu-unknown", tone: "quiet" };
  const isLow = share < LOW_SHARE || isWasteful(job);
  const usage = { kind: "usage", tone: isLow || hasAlerts ? "warning" : "quiet", share } as const;
  if (lengthMs(job, nowMs) < EXAMINED_MS) return { ...usage, remark: "too-short" };
  if (findings === undefined) return { ...usage, remark: "not-examined" };
  if (isLow) return { ...usage, remark: "unexplained" };
  if (hasAlerts || history === undefined) return { ...usage, remark: undefined };
  return { ...usage, tone: "good", remark: "no-problem" };
}

/** Finds the first step that is not before a time. */
function findStep({ startMs, stepMs }: JobHistory, timeMs: number): number {
  return Math.max(0, Math.ceil((timeMs - startMs) / stepMs));
}

/** Finds the time from which all known values pass a test, epoch ms. */
function findStartMs({ startMs, stepMs }: JobHistory, values: Values, passes: (value: number) => boolean): number {
  const lastFailed = values.findLastIndex((value) => value !== null && !passes(value));
  const firstKnown = values.findIndex((value) => value !== null);
  return startMs + stepMs * Math.max(lastFailed + 1, firstKnown);
}
