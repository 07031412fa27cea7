/** Updates job records from scheduler reports. */

import { isEnded } from "../../core/model/jobs/scheduler.js";
import { ERASED, type PERSONAL_FIELDS, type StoredJob } from "../../core/model/jobs/stored-job.js";
import type { JobUseLookup } from "./job-use.js";
import type { KnownJob } from "./scheduler-state.js";

/** Maximum length of user-chosen names. Longer names are truncated and end in "...". */
export const NAME_LENGTH_MAX = 256;

/**
 * Merges a scheduler report into a run's record and, if the job is still running, samples its usage.
 * @param known the record of this run from earlier reports, or undefined if the run is new
 * @param timeMs time of this report in epoch ms
 */
export function updateJobRecord(
  known: StoredJob | undefined,
  reported: KnownJob,
  timeMs: number,
  getUse: JobUseLookup,
): StoredJob {
  const isOver = isEnded(reported);
  // Keep the first recorded start time, because it identifies the run.
  const startMs = known?.startMs ?? (reported.startMs || reported.endMs || timeMs);
  const placement = resolvePlacement(known, reported);
  const usage = carryOverUsage(known, placement.nodes);
  return {
    ...reported,
    ...getPersonalFields(known, reported),
    ...placement,
    startMs,
    endMs: isOver ? reported.endMs || known?.endMs || timeMs : 0,
    seenMs: isOver ? (known?.seenMs ?? 0) : timeMs,
    ...(isOver ? usage : withSample(usage, { ...reported, ...placement, startMs }, getUse)),
  };
}

/**
 * Whether a report refers to this run of the job rather than to an earlier or later run caused by a requeue. Runs of a
 * job never overlap, but the start time in accounting data may be off by a few seconds.
 */
export function isSameRun(known: StoredJob, reported: Pick<KnownJob, "startMs" | "endMs">): boolean {
  if (reported.startMs === 0 || reported.startMs === known.startMs) return true;
  return reported.startMs < (known.endMs || known.seenMs) && (reported.endMs === 0 || known.startMs < reported.endMs);
}

/**
 * Marks a job as ended because its scheduler no longer lists it. The exact end time is unknown, but the job ran at
 * least until it was last listed.
 */
export function markVanished(job: StoredJob): StoredJob {
  return { ...job, state: "ended", endMs: Math.max(job.startMs, job.seenMs) };
}

/** Whether a report has new information about how or when a job ended. */
export function hasNewEndInfo(known: StoredJob, reported: KnownJob): boolean {
  if (!isEnded(known)) return true;
  // The state "ended" only means that the job is no longer listed, so it adds no information.
  if (reported.state === "ended") return false;
  const isDifferentTime = reported.endMs !== 0 && reported.endMs !== known.endMs;
  return reported.state !== known.state || isDifferentTime || reported.exitCode !== known.exitCode;
}

/** Returns the user, account and job name to record. Erased names must not reappear with the next report. */
function getPersonalFields(
  known: StoredJob | undefined,
  reported: KnownJob,
): Pick<KnownJob, (typeof PERSONAL_FIELDS)[number]> {
  if (known?.user === ERASED) return { user: ERASED, account: ERASED, name: ERASED };
  const { user, account, name } = reported;
  return { user: truncateName(user), account: truncateName(account), name: truncateName(name) };
}

function truncateName(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : `${name.slice(0, NAME_LENGTH_MAX - 3)}...`;
}

type Placement = Pick<KnownJob, "nodes" | "hosts" | "cluster">;

/**
 * Determines where a job runs. Once the job has ended, its scheduler may no longer list the nodes, and Ganglia may have
 * dropped the hosts.
 */
function resolvePlacement(known: StoredJob | undefined, { nodes, hosts, cluster }: KnownJob): Placement {
  const isLessComplete =
    nodes.length === 0 || (cluster === "" && known?.cluster !== "" && isSameList(nodes, known?.nodes));
  return known !== undefined && isLessComplete
    ? { nodes: known.nodes, hosts: known.hosts, cluster: known.cluster }
    : { nodes, hosts, cluster };
}

type Usage = Pick<StoredJob, "usedShares" | "usedCounts" | "usedMemoryMb">;

function carryOverUsage(known: StoredJob | undefined, nodes: readonly string[]): Usage {
  if (known !== undefined && isSameList(nodes, known.nodes)) {
    const { usedShares, usedCounts, usedMemoryMb } = known;
    return { usedShares, usedCounts, ...(usedMemoryMb && { usedMemoryMb }) };
  }
  const positions = new Map(known?.nodes.map((node, i) => [node, i]));
  const oldPositions = nodes.map((node) => positions.get(node) ?? -1);
  const memoryMb = known?.usedMemoryMb;
  return {
    usedShares: oldPositions.map((i) => known?.usedShares[i] ?? null),
    usedCounts: oldPositions.map((i) => known?.usedCounts[i] ?? 0),
    ...(memoryMb && { usedMemoryMb: oldPositions.map((i) => memoryMb[i] ?? null) }),
  };
}

function withSample(usage: Usage, job: KnownJob, getUse: JobUseLookup): Usage {
  const usedShares = [...usage.usedShares];
  const usedCounts = [...usage.usedCounts];
  const usedMemoryMb = job.hosts.map((_, i) => usage.usedMemoryMb?.[i] ?? null);
  job.hosts.forEach((host, i) => {
    const hostUsage = getUse(job, host);
    if (hostUsage === undefined) return;
    const count = (usedCounts[i] ?? 0) + 1;
    const mean = usedShares[i] ?? 0;
    usedCounts[i] = count;
    usedShares[i] = hostUsage.isMeasured ? hostUsage.share : mean + (hostUsage.share - mean) / count;
    if (hostUsage.memoryMb !== undefined) usedMemoryMb[i] = Math.max(hostUsage.memoryMb, usedMemoryMb[i] ?? 0);
  });
  const isMemoryKnown = usedMemoryMb.some((mb) => mb !== null);
  return { usedShares, usedCounts, ...(isMemoryKnown && { usedMemoryMb }) };
}

function isSameList(a: readonly string[], b: readonly string[] = []): boolean {
  return a === b || (a.length === b.length && a.every((text, i) => text === b[i]));
}
