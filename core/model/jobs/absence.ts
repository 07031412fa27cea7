/** Describes hosts that are out of service, and what that explains. */
import type { SchedulerNode } from "./scheduler.js";

/** Why a host is not expected to work. */
export interface Absence {
  readonly reason: string;
  /**
   * Set if the absence is only a drain: the time from which the host was drained and had no jobs, in epoch ms. Health
   * checks and schedulers drain hosts because they are broken, so a drain does not prove that anybody knows.
   */
  readonly drainedMs?: number;
  /** Set for a reboot: the earliest time at which the host may have gone silent as planned, in epoch ms. */
  readonly rebootMs?: number;
}

/**
 * Whether an absence explains a problem of its host. A drain explains only silence and idleness that begin after it.
 * A reboot explains everything except silence and idleness that began before it.
 * @param inactiveSinceMs when the silence or idleness began, in epoch ms; undefined for any other problem
 */
export function explains({ drainedMs, rebootMs }: Absence, inactiveSinceMs: number | undefined): boolean {
  if (inactiveSinceMs === undefined) return drainedMs === undefined;
  return inactiveSinceMs >= (drainedMs ?? rebootMs ?? 0);
}

/** A host that the scheduler has drained or marked as down. */
export interface Removal {
  readonly cluster: string;
  readonly host: string;
  /** When the host was taken out of service, in epoch ms; 0 if that was before Grate began to watch it. */
  readonly sinceMs: number;
}

/** What alerting knows about the circumstances of a removal. */
export interface RemovalChecks {
  /**
   * Whether the removal was intended. This is decided once and saved, because the maintenance or the command behind a
   * removal may be forgotten long before the host returns.
   */
  isPlanned(removal: Removal): boolean;
  /** Whether the host is silent without a planned reason, which the triggers for silent hosts report. */
  isLost(removal: Removal): boolean;
}

/** Hosts that are taken out of service within this time of each other probably have a common cause. */
export const REMOVAL_WINDOW_MS = 15 * 60_000;

/**
 * Matches the drain reason that is set when a user runs the drain command from deploy/grate.yaml, such as "grate: new
 * fan (eva)".
 */
const MANUAL_DRAIN_REASON = /^grate: (?<text>.+) \((?<by>[^()]+)\)$/;

/** Returns the text and the author of a node's reason. For a drain through Grate, the author is Grate's user. */
export function parseReason({ reason, reasonBy }: SchedulerNode): { text: string; by: string | undefined } {
  const { text = reason, by = reasonBy } = MANUAL_DRAIN_REASON.exec(reason)?.groups ?? {};
  return { text, by };
}
