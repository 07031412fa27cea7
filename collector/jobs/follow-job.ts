/** Updates what is known of a job with a new report from its scheduler. */
import { ERASED, type KeptJob, type PERSONAL_FIELDS } from "../../core/model/jobs/kept-job.js";
import { isEnded } from "../../core/model/jobs/scheduler.js";
import type { JobUseOf } from "./job-use.js";
import type { KnownJob } from "./scheduler-state.js";

/** Limit for names, which users choose. Longer ones are cut off and end in "...". */
export const NAME_LENGTH_MAX = 256;

/**
 * @param known the same run, from earlier reports; undefined if it is new
 * @param timeMs of this report, epoch ms
 */
export function followJob(known: KeptJob | undefined, reported: KnownJob, timeMs: number, useOf: JobUseOf): KeptJob {
  const isOver = isEnded(reported);
  // Keeps the first recorded start, which identifies the run.
  const startMs = known?.startMs ?? (reported.startMs || reported.endMs || timeMs);
  const places = placesOf(known, reported);
  const used = usedSoFar(known, places.nodes);
  return {
    ...reported,
    ...personalFields(known, reported),
    ...places,
    startMs,
    endMs: isOver ? reported.endMs || known?.endMs || timeMs : 0,
    seenMs: isOver ? (known?.seenMs ?? 0) : timeMs,
    ...(isOver ? used : withLook(used, { ...reported, ...places, startMs }, useOf)),
  };
}

/**
 * Whether a report is about this run of the job, not about one before or after a requeue. Runs of a job never overlap, and
 * accounting may state a start some seconds off.
 */
export function isSameRun(known: KeptJob, reported: Pick<KnownJob, "startMs" | "endMs">): boolean {
  if (reported.startMs === 0 || reported.startMs === known.startMs) return true;
  return reported.startMs < (known.endMs || known.seenMs) && (reported.endMs === 0 || known.startMs < reported.endMs);
}

/** For a job that its scheduler does not list any more: it ran at least until it was last listed. */
export function vanishedJob(job: KeptJob): KeptJob {
  return { ...job, state: "ended", endMs: Math.max(job.startMs, job.seenMs) };
}

/** Whether a report has news about the end of a job. */
export function isNewEnd(known: KeptJob, reported: KnownJob): boolean {
  if (!isEnded(known)) return true;
  // "ended" only means that the job has vanished, which says less.
  if (reported.state === "ended") return false;
  const isOtherTime = reported.endMs !== 0 && reported.endMs !== known.endMs;
  return reported.state !== known.state || isOtherTime || reported.exitCode !== known.exitCode;
}

/** Erased names must not return with the next report. */
function personalFields(
  known: KeptJob | undefined,
  reported: KnownJob,
): Pick<KnownJob, (typeof PERSONAL_FIELDS)[number]> {
  if (known?.user === ERASED) return { user: ERASED, account: ERASED, name: ERASED };
  const { user, account, name } = reported;
  return { user: shortened(user), account: shortened(account), name: shortened(name) };
}

function shortened(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : `${name.slice(0, NAME_LENGTH_MAX - 3)}...`;
}

type Places = Pick<KnownJob, "nodes" | "hosts" | "cluster">;

/** After a job has ended, its scheduler may not name the nodes any more, and Ganglia may have forgotten the hosts. */
function placesOf(known: KeptJob | undefined, { nodes, hosts, cluster }: KnownJob): Places {
  const isLess = nodes.length === 0 || (cluster === "" && known?.cluster !== "" && isSameList(nodes, known?.nodes));
  return known !== undefined && isLess
    ? { nodes: known.nodes, hosts: known.hosts, cluster: known.cluster }
    : { nodes, hosts, cluster };
}

type Used = Pick<KeptJob, "usedShares" | "usedCounts" | "usedMemoryMb">;

function usedSoFar(known: KeptJob | undefined, nodes: readonly string[]): Used {
  if (known !== undefined && isSameList(nodes, known.nodes)) {
    const { usedShares, usedCounts, usedMemoryMb } = known;
    return { usedShares, usedCounts, ...(usedMemoryMb && { usedMemoryMb }) };
  }
  const places = new Map(known?.nodes.map((node, i) => [node, i]));
  const before = nodes.map((node) => places.get(node) ?? -1);
  const memoryMb = known?.usedMemoryMb;
  return {
    usedShares: before.map((i) => known?.usedShares[i] ?? null),
    usedCounts: before.map((i) => known?.usedCounts[i] ?? 0),
    ...(memoryMb && { usedMemoryMb: before.map((i) => memoryMb[i] ?? null) }),
  };
}

function withLook(used: Used, job: KnownJob, useOf: JobUseOf): Used {
  const usedShares = [...used.usedShares];
  const usedCounts = [...used.usedCounts];
  const usedMemoryMb = job.hosts.map((_, i) => used.usedMemoryMb?.[i] ?? null);
  job.hosts.forEach((host, i) => {
    const use = useOf(job, host);
    if (use === undefined) return;
    const count = (usedCounts[i] ?? 0) + 1;
    const mean = usedShares[i] ?? 0;
    usedCounts[i] = count;
    usedShares[i] = use.isMeasured ? use.share : mean + (use.share - mean) / count;
    if (use.memoryMb !== undefined) usedMemoryMb[i] = Math.max(use.memoryMb, usedMemoryMb[i] ?? 0);
  });
  const isMemoryKnown = usedMemoryMb.some((mb) => mb !== null);
  return { usedShares, usedCounts, ...(isMemoryKnown && { usedMemoryMb }) };
}

function isSameList(a: readonly string[], b: readonly string[] = []): boolean {
  return a === b || (a.length === b.length && a.every((text, i) => text === b[i]));
}
