/**
 * Derives from a scheduler's successive reports since when a node has been out of service. The scheduler's own
 * timestamp is not enough: some schedulers have none, and others renew it whenever the reason or a flag changes.
 */
import { z } from "zod";
import { type Absence, REMOVAL_WINDOW_MS, type Removal, type RemovalChecks } from "../../core/model/jobs/absence.js";
import { NODE_STATES, type NodeState, type SchedulerNode } from "../../core/model/jobs/scheduler.js";
import { HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";

export const nodeStatusSchema = z.object({
  state: z.enum(NODE_STATES),
  reason: z.string(),
  /** When the node was first seen in this state, in epoch ms. */
  enteredMs: z.number(),
  /** See Absence.drainedMs. It is retained while maintenance or power saving hides the drain. */
  drainedMs: z.number().optional(),
  /** See Absence.rebootMs. It is meaningful only while the node is rebooting. */
  rebootMs: z.number().optional(),
  /** See Removal.sinceMs. It is retained until the node is back in service. */
  removedMs: z.number().optional(),
  /** Whether the removal was intended; absent until that has been decided. */
  isPlanned: z.boolean().optional(),
  /** Whether the removal has turned out to be neither transient nor a mere consequence of the host's loss. */
  isConfirmed: z.boolean().optional(),
  /** The time of the last report at which the removed host was lost, in epoch ms. */
  lostMs: z.number().optional(),
});

export type NodeStatus = z.output<typeof nodeStatusSchema>;

/** The times of a report and of the one before it, in epoch ms. */
export interface ReportTimes {
  readonly previousMs: number;
  readonly nowMs: number;
}

const IN_SERVICE: NodeStatus = { state: "available", reason: "", enteredMs: 0 };

/** States that the schedulers' parsers report in preference to a drain. */
const CONCEALING_STATES: ReadonlySet<NodeState> = new Set(["maintenance", "powered-down"]);
const REMOVED_STATES: ReadonlySet<NodeState> = new Set(["draining", "drained", "down"]);

/** Node states in which a host is expected to be down. Reserved hosts must be up, because jobs will run on them. */
const ABSENCE_STATES: ReadonlyMap<NodeState, string> = new Map([
  ["drained", "drained"],
  ["maintenance", "in maintenance"],
  ["powered-down", "powered down to save energy"],
  ["rebooting", "rebooting"],
]);

/** The start of the reasons that the commands in deploy/ pass to the scheduler. */
const OWN_REASON_PREFIX = "grate: ";
/** After this time without a report, a node may have been resumed and drained again unnoticed. */
const GAP_MS_MAX = 20 * MINUTE_MS;
/** Limit for schedulers that never give up on a reboot. It leaves time for a firmware update. */
const REBOOT_MS_MAX = 2 * HOUR_MS;
/** Schedulers report healthy nodes as down for a moment after a restart of their server, and after resuming them. */
const DOWN_MS_MIN = 2 * MINUTE_MS;
/** Time for a lost host to register with its scheduler after it has begun to report again. */
const REGISTRATION_MS = 5 * MINUTE_MS;

/**
 * Computes a node's status from its latest report.
 * @param last the status after the previous report; undefined for a node that is new to Grate
 */
export function updateStatus(last: NodeStatus | undefined, node: SchedulerNode, times: ReportTimes): NodeStatus {
  const { state, reason, reasonSinceMs, isRebootPending = false } = node;
  if (state === "available" || state === "reserved") return IN_SERVICE;
  const { previousMs, nowMs } = times;
  const mayHaveReturned = nowMs - previousMs > GAP_MS_MAX && reasonSinceMs > previousMs && reason !== last?.reason;
  const previous = last !== undefined && mayHaveReturned ? IN_SERVICE : last;
  const enteredMs = previous?.state === state ? previous.enteredMs : nowMs;
  const changedMs = estimateChangeMs(previous, node, times);
  const status: NodeStatus = { ...previous, state, reason, enteredMs };
  if (state === "rebooting" && previous?.state !== state) status.rebootMs = estimateRebootMs(previous, times);
  if (state === "drained") status.drainedMs ??= changedMs;
  else if (!CONCEALING_STATES.has(state)) delete status.drainedMs;
  if (status.removedMs !== undefined || !REMOVED_STATES.has(state) || isRebootPending) return status;
  const isOld = previous === undefined && nowMs - reasonSinceMs > REMOVAL_WINDOW_MS;
  const isPlanned = reason.startsWith(OWN_REASON_PREFIX) || previous?.state === "maintenance";
  return { ...status, removedMs: isOld ? 0 : changedMs, ...(isPlanned && { isPlanned }) };
}

/** Estimates when a node entered its state. Without evidence, it returns the latest time, which explains the least. */
function estimateChangeMs(
  previous: NodeStatus | undefined,
  { reasonSinceMs }: SchedulerNode,
  { previousMs, nowMs }: ReportTimes,
): number {
  // The timestamp is that of the drain, not of the last job's end. A node that died with its jobs was reported as
  // draining for minutes afterwards, whereas one that a script switched off after its jobs was not.
  if (previous?.state === "draining") return Math.max(previousMs, nowMs - MINUTE_MS);
  const earliestMs = previous === undefined || CONCEALING_STATES.has(previous.state) ? 0 : previousMs;
  return reasonSinceMs === 0 ? nowMs : Math.min(nowMs, Math.max(earliestMs, reasonSinceMs));
}

/** Estimates from when the silence of a node that has just begun to reboot is planned. */
function estimateRebootMs(previous: NodeStatus | undefined, { previousMs }: ReportTimes): number {
  // A node that is powering up has been silent since it was powered down.
  if (previous === undefined || CONCEALING_STATES.has(previous.state)) return 0;
  // The margin allows for a slow response from the scheduler, and for a lost heartbeat.
  return Math.min(previous.drainedMs ?? previousMs, previousMs - MINUTE_MS);
}

/** Returns why the node is not expected to work, or undefined if it is. */
export function toAbsence(status: NodeStatus, nowMs: number): Absence | undefined {
  const { state, reason, enteredMs, drainedMs = 0, rebootMs = 0 } = status;
  const description = ABSENCE_STATES.get(state);
  if (description === undefined || (state === "rebooting" && nowMs - enteredMs > REBOOT_MS_MAX)) return undefined;
  return {
    reason: reason === "" ? description : `${description}: ${reason}`,
    ...(state === "drained" && { drainedMs }),
    ...(state === "rebooting" && { rebootMs }),
  };
}

/**
 * Updates what is known about the removal of a host.
 * @param reportedMs the time of the latest report
 */
export function assessRemoval(
  status: NodeStatus,
  removal: Removal,
  checks: RemovalChecks,
  reportedMs: number,
): NodeStatus {
  const { state, enteredMs, lostMs = 0, isConfirmed, isPlanned = checks.isPlanned(removal) } = status;
  if (isPlanned || isConfirmed) return { ...status, isPlanned };
  if (checks.isLost(removal)) return { ...status, isPlanned, lostMs: reportedMs };
  const isSettled = state !== "down" || reportedMs - enteredMs >= DOWN_MS_MIN;
  return { ...status, isPlanned, isConfirmed: isSettled && reportedMs - lostMs >= REGISTRATION_MS };
}
