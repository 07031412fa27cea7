/** What is wrong with a job, since when, and the command that helps. Causes come from the collector. Pure. */

import type { Values } from "../../../../core/chart/paths.js";
import { formatValue } from "../../../../core/chart/units.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { EXAMINED_MS, type IdleFinding, type IdleReason } from "../../../../core/model/jobs/idle.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import type { Steps } from "../../../api/chart.js";
import type { JobAnswer } from "../../../api/jobs.js";
import { newestOf } from "../../../chart/strips.js";
import { lengthMs, usedShare } from "../../data/job-usage.js";
import { formatCount } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/age.js";
import { isWasteful, shareText, usageText } from "../jobs/job-text.js";
import { causeOf } from "./cause.js";
import { type Measured, meanOf } from "./job-metrics.js";

export interface Verdict {
  readonly tone: "critical" | "warning" | "good" | "quiet";
  readonly headline: string;
  /** Measurements. */
  readonly evidence?: readonly string[];
  readonly advice?: string;
  /** Only for Slurm: a line for the job script or for a shell. */
  readonly command?: string | undefined;
  /** Epoch ms; absent if unknown. */
  readonly sinceMs?: number | undefined;
  /** The hosts that it is about. */
  readonly hosts?: readonly string[];
}

/** Below this share of its cores a job is worth a look. */
const LOW_SHARE = 0.5;
/** Names come from the network, and people paste commands into a shell. */
const PLAIN_COMMAND = /^[\w #=,.:/[\]-]+$/;

/**
 * @param life undefined while it is not known
 * @param failed see failedHosts
 * @param hasAlerts whether alerts are firing on its hosts
 */
export function verdictOf(
  answer: JobAnswer,
  life: Measured | undefined,
  failed: readonly string[],
  hasAlerts: boolean,
  nowMs: number,
): Verdict {
  const verdict =
    badEnd(answer, failed) ??
    idleHosts(answer, life) ??
    slowHost(answer, life) ??
    usage(answer, life !== undefined, hasAlerts, nowMs);
  const isUsable = answer.scheduler === "slurm" && PLAIN_COMMAND.test(verdict.command ?? "");
  return isUsable ? verdict : { ...verdict, command: undefined };
}

function badEnd({ job }: JobAnswer, failed: readonly string[]): Verdict | undefined {
  const tone = "critical";
  switch (job.state) {
    case "node-failed":
      return {
        tone,
        headline: "The job ended because a host failed",
        hosts: failed,
        evidence: failed.length === 0 ? [] : [`Down at that time: ${shownHosts(foldHosts(failed))}`],
        advice: "Submit it again. With this option, the scheduler does that by itself.",
        command: "#SBATCH --requeue",
      };
    case "out-of-memory":
      return {
        tone,
        headline: "The job ran out of memory",
        advice: "Ask for more memory for each process, or start fewer processes on each host.",
        command: job.memoryMb
          ? `#SBATCH --mem=${Math.ceil((2 * job.memoryMb) / job.hosts.length / 1_024)}G`
          : undefined,
      };
    case "timed-out":
      return {
        tone,
        headline: `The job reached its time limit of ${formatAge(job.limitMs)}`,
        advice: "Ask for more time, or let the program save its state and continue in another job.",
        command: `#SBATCH --time=${Math.ceil((2 * job.limitMs) / HOUR_MS)}:00:00`,
      };
    default:
      return undefined;
  }
}

type Command = (job: JobAnswer["job"], words: IdleFinding["words"]) => string;

const fewerProcesses: Command = ({ cores, hosts }) =>
  `#SBATCH --ntasks-per-node=${Math.ceil(cores / hosts.length / 2)}`;
/** The id may begin with the name of the scheduler's source. */
const cancel: Command = ({ id, endMs }) => (endMs === 0 ? `scancel ${id.replace(/^.*\//, "")}` : "");

/** They carry out the advice in IDLE_REASONS. */
const COMMANDS: Readonly<Partial<Record<IdleReason, Command>>> = {
  paging: fewerProcesses,
  "local-disk": () => "export TMPDIR=/dev/shm",
  "network-storage": () => "sbcast input.dat /tmp/input.dat",
  "message-latency": fewerProcesses,
  "few-hosts-used": (_, { working }) => `#SBATCH --nodes=${working}`,
  "serial-code": (_, { used }) => `#SBATCH --ntasks-per-node=${used}`,
  blocked: cancel,
  stopped: cancel,
  "not-started": cancel,
};

/** CPU use that is no more than this above that of the last half hour counts as the same, %. */
const SAME_PERCENT = 10;

function idleHosts({ job, findings = [] }: JobAnswer, life: Measured | undefined): Verdict | undefined {
  const cause = causeOf(findings);
  if (cause === undefined) return undefined;
  const { hosts, summary, evidence, advice, finding } = cause;
  const values = life?.metrics.cpu?.lines.find(({ host }) => host === finding.host)?.values;
  const level = life && meanOf(values?.slice(stepAt(life, finding.sinceMs)) ?? []);
  const same = hosts.length > 1 ? [`The same applies to ${shownHosts(foldHosts(hosts.slice(1)))}.`] : [];
  return {
    tone: cause.cause === "unknown" && job.gpus > 0 ? "quiet" : "warning",
    evidence: [...same, ...evidence],
    advice,
    hosts,
    headline: `${shownHosts(finding.host)} ${summary}`,
    command: COMMANDS[finding.reason]?.(job, finding.words),
    sinceMs:
      life && values && level !== undefined
        ? sinceMs(life, values, (value) => value <= level + SAME_PERCENT)
        : undefined,
  };
}

/** A host is slow below this share of the others' clock. */
const SLOW_SHARE = 0.8;
/** CPUs that are less busy slow down to save power. */
const BUSY_PERCENT = 80;

function slowHost({ job, nodes }: JobAnswer, life: Measured | undefined): Verdict | undefined {
  const { clock, cpu } = life?.metrics ?? {};
  if (life === undefined || clock?.outlier === undefined || cpu === undefined) return undefined;
  const { host, values } = clock.outlier;
  const [own = 0, usual = 0] = [clock.outlier, clock.median].map(newestOf);
  const busy = newestOf(cpu.lines.find((line) => line.host === host)) ?? 0;
  if (own >= SLOW_SHARE * usual || busy < BUSY_PERCENT) return undefined;
  const fromMs = sinceMs(life, values, (value) => value < SLOW_SHARE * usual);
  const at = stepAt(life, fromMs);
  const [before = 0, since = 0] = [cpu.median.values.slice(0, at), cpu.median.values.slice(at)].map(meanOf);
  const clocks = { host: shownHosts(host), own: formatValue(own, "MHz"), usual: formatValue(usual, "MHz") };
  const shares = { since: shareText(since / 100), before: shareText(before / 100) };
  return {
    tone: "warning",
    sinceMs: fromMs,
    hosts: [host],
    headline: `${clocks.host} is slower than the other hosts: ${clocks.own} instead of ${clocks.usual}`,
    evidence:
      since < before - SAME_PERCENT
        ? [`The others have used ${shares.since} of their CPUs since, and ${shares.before} before.`]
        : [],
    advice:
      "A parallel job is only as fast as its slowest host. Tell the administrators, and leave it out of your next run.",
    command: `#SBATCH --exclude=${nodes[job.hosts.indexOf(host)]}`,
  };
}

/** What can be said without a cause. */
function usage({ job, findings }: JobAnswer, isLoaded: boolean, hasAlerts: boolean, nowMs: number): Verdict {
  const share = usedShare(job);
  if (job.state === "failed") {
    const headline = `The job failed${job.exitCode ? `: exit code ${formatCount(job.exitCode)}` : ""}`;
    return { tone: "critical", headline, advice: "The end of the job's output may show why." };
  }
  if (share === undefined || (job.gpus > 0 && share < LOW_SHARE)) {
    return {
      tone: "quiet",
      headline: share === undefined ? usageText(job) : "The CPUs are mostly idle; GPU usage is unknown.",
    };
  }
  const isShort = lengthMs(job, nowMs) < EXAMINED_MS;
  const isLow = share < LOW_SHARE || isWasteful(job);
  const isExamined = !isShort && findings !== undefined;
  const tone = isLow || hasAlerts ? "warning" : isExamined && isLoaded ? "good" : "quiet";
  const evidence = [
    job.hosts.length > 1 && !job.usedShares.includes(null) && usageText(job),
    isShort && "Causes are only looked for after half an hour.",
    !isShort && !isExamined && "Its hosts could not be examined.",
    isExamined && isLow && "The measurements of its last half hour do not show why.",
    tone === "good" && "Its hosts show no problem. Its effect on file servers and other jobs is not examined here.",
  ].filter((line) => line !== false);
  const words = { share: shareText(share) };
  const headline =
    job.endMs === 0 ? `The job uses ${words.share} of its cores` : `The job used ${words.share} of its cores`;
  return { tone, evidence, headline };
}

const stepAt = ({ startMs, stepMs }: Steps, timeMs: number) => Math.max(0, Math.ceil((timeMs - startMs) / stepMs));

/** @returns the time of the first value after which all pass the test, epoch ms */
function sinceMs({ startMs, stepMs }: Steps, values: Values, test: (value: number) => boolean): number {
  const failed = values.findLastIndex((value) => value !== null && !test(value));
  return (
    startMs +
    stepMs *
      Math.max(
        failed + 1,
        values.findIndex((value) => value !== null),
      )
  );
}
