/**
 * User-facing explanations of why hosts are not offered. grate-sensor requires these strings to be ASCII, with no
 * quotes or backslashes.
 */

/** The singular and plural wording of each reason. */
const HOST_REASONS = {
  server: ["is a server (infra)", "are servers (infra)"],
  "scheduler-unknown": [
    "may belong to a scheduler that has not responded yet",
    "may belong to a scheduler that has not responded yet",
  ],
  "absence-unknown": [
    "may be drained (planned-absence is still loading)",
    "may be drained (planned-absence is still loading)",
  ],
  absent: ["is drained", "are drained"],
  maintenance: ["is in maintenance", "are in maintenance"],
  unnamed: ["is not named in the configuration", "are not named in the configuration"],
  down: ["is down", "are down"],
  silent: ["is silent", "are silent"],
  alert: ["has a critical alert", "have a critical alert"],
  name: ["has a name that is not safe for ssh", "have a name that is not safe for ssh"],
  except: ["was skipped", "were skipped"],
  where: ["does not meet the condition", "do not meet the condition"],
  "address-unknown": ["has a name that does not resolve", "have a name that does not resolve"],
  "gpus-unknown": ["reports no GPU data", "report no GPU data"],
  "no-gpu": ["has no free GPU", "have no free GPU"],
  gpus: ["has too few free GPUs", "have too few free GPUs"],
  "load-unknown": ["reports no load or core count", "report no load or core count"],
  small: ["has too few cores", "have too few cores"],
  "memory-unknown": ["reports no memory data", "report no memory data"],
  memory: ["has too little memory", "have too little memory"],
  busy: ["is too busy", "are too busy"],
} as const;

/**
 * The name and advice for each kind of scheduler, keyed by `scheduler` in the configuration. The text does not reveal
 * whether a host is running a job, because the request is unauthenticated.
 */
const SCHEDULER_REASONS = {
  slurm: ["Slurm", "use sbatch, srun or salloc"],
  pbs: ["PBS", "use qsub"],
  "grid-engine": ["Grid Engine", "use qsub or qrsh"],
  scheduler: ["A scheduler", "submit a job to use them"],
} as const;

const UNNAMED_ADVICE =
  "To have hosts offered, an administrator adds their full names to the source, as in expected: node[01-40]";

export type Reason = keyof typeof HOST_REASONS | keyof typeof SCHEDULER_REASONS;

const isScheduler = (reason: string): reason is keyof typeof SCHEDULER_REASONS =>
  Object.hasOwn(SCHEDULER_REASONS, reason);

/** Returns the reason for excluding a scheduler's hosts, falling back to a generic one for unknown kinds. */
export const getSchedulerReason = (kind = ""): Reason => (isScheduler(kind) ? kind : "scheduler");

/** Summarises why hosts were excluded, for example "24 hosts: 17 have no free GPU, 3 are drained, 2 lack memory". */
export function summarizeExclusions(suitable: number, excluded: ReadonlyMap<Reason, number>): string {
  const sentences: string[] = [];
  const reasons: string[] = [];
  let otherCount = suitable;
  for (const [reason, count] of [...excluded].sort(([, a], [, b]) => b - a)) {
    if (isScheduler(reason)) {
      const [name, advice] = SCHEDULER_REASONS[reason];
      const theseHosts = count === 1 ? "this host" : `these ${count} hosts`;
      sentences.push(`${name} schedules jobs on ${suitable === 0 ? theseHosts : formatHostCount(count)}: ${advice}`);
    } else {
      otherCount += count;
      reasons.push(`${count} ${HOST_REASONS[reason][count === 1 ? 0 : 1]}`);
    }
  }
  const allSuitable = otherCount === 1 ? "it is suitable" : "all are suitable";
  if (otherCount > 0)
    sentences.push(`${formatHostCount(otherCount, sentences.length > 0)}: ${reasons.join(", ") || allSuitable}`);
  if (suitable === 0 && excluded.has("unnamed")) sentences.push(UNNAMED_ADVICE);
  return sentences.join(". ") || "no known host matches; grate hosts lists them";
}

const formatHostCount = (count: number, isOther = false) =>
  `${count} ${isOther ? "other " : ""}host${count === 1 ? "" : "s"}`;
