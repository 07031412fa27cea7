/** Decides from successive checks of a service when an outage begins and when it ends. */
import { z } from "zod";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import type { UnitStatus } from "./unit-status.js";

export const SERVICES = ["collector", "viewer"] as const;
export type ServiceName = (typeof SERVICES)[number];

const PROBLEMS = ["down", "restarting"] as const;

/** The names under which routes can match outages. */
export const OUTAGE_TRIGGERS = SERVICES.flatMap((service) => PROBLEMS.map((problem) => `${service}-${problem}`));

/** A start that takes longer is reported, even if it makes progress, because nothing is monitored meanwhile. */
const SLOW_START_MS = 5 * MINUTE_MS;
/** This many restarts within the window are reported. */
const RESTARTS_MIN = 3;
const RESTART_WINDOW_MS = HOUR_MS;
/** Limits for restart times and for ended outages that could not be reported yet. The oldest are dropped. */
const RESTARTS_KEPT_MAX = 1_000;
const OUTAGES_KEPT_MAX = 5;
const ENDED_KEPT_MS = 7 * DAY_MS;

const noticeSchema = z.object({
  /** What the message reports. */
  topic: z.enum([...PROBLEMS, "ended"]),
  createdMs: z.number(),
  /** Creation time of the receiver's first message about the outage. */
  firstMs: z.number(),
  /** The recipients who have accepted the message, or have rejected it for good. */
  settled: z.array(z.string()),
  isComplete: z.boolean(),
});

/** The latest message to one receiver about an outage. */
export type Notice = z.output<typeof noticeSchema>;

export const outageSchema = z.object({
  service: z.enum(SERVICES),
  problem: z.enum(PROBLEMS),
  sinceMs: z.number(),
  endedMs: z.number().optional(),
  /** Set from a deliberate stop until the service fails again or has recovered. Nobody is notified meanwhile. */
  isPaused: z.boolean(),
  restarts: z.number(),
  cause: z.string(),
  log: z.array(z.string()),
  notices: z.record(z.string(), noticeSchema),
});

export type Outage = z.output<typeof outageSchema>;

export const historySchema = z.object({
  /** The previous check since boot. */
  previous: z
    .object({
      atMs: z.number(),
      isReady: z.boolean(),
      isStopped: z.boolean(),
      readyId: z.string(),
      restarts: z.number(),
      cause: z.string(),
    })
    .optional(),
  /** For each recent restart, the time of the check that noticed it. */
  restartsMs: z.array(z.number()),
  /** The current outage, and those whose end has not been reported yet. */
  outages: z.array(outageSchema),
});

/** What the checks remember about a service. */
export type ServiceHistory = z.output<typeof historySchema>;

export const EMPTY_HISTORY: ServiceHistory = { restartsMs: [], outages: [] };

/** Adds the result of a check to a service's history. */
export function recordCheck(
  service: ServiceName,
  history: ServiceHistory,
  status: UnitStatus,
  nowMs: number,
): ServiceHistory {
  const { previous } = history;
  const { state, readyId, restarts } = status;
  const isReady = state === "ready";
  const isStopped = state === "stopped";
  const cause = isStopped ? "" : status.cause || (previous?.isReady === false ? previous.cause : "");
  const hasBecomeReady = readyId !== (previous?.readyId ?? "0");
  // A manual start resets systemd's counter.
  const newRestarts = restarts >= (previous?.restarts ?? 0) ? restarts - (previous?.restarts ?? 0) : restarts;
  // Any number of failed starts in a row count as one restart.
  const counted = hasBecomeReady ? Math.min(newRestarts, previous?.isReady === false ? 1 : RESTARTS_KEPT_MAX) : 0;
  const restartsMs = [...history.restartsMs, ...Array<number>(counted).fill(nowMs)]
    .filter((atMs) => !isStopped && nowMs - atMs < RESTART_WINDOW_MS)
    .slice(-RESTARTS_KEPT_MAX);

  const isStarting = state === "starting" && newRestarts === 0 && status.startingMs < SLOW_START_MS;
  const wasDown = previous !== undefined && !previous.isReady && !previous.isStopped;
  const isDown = wasDown && !isReady && !isStopped && !hasBecomeReady && !isStarting;
  const isStable = isReady && previous?.isReady === true && !hasBecomeReady;

  const ended = history.outages.filter(({ endedMs }) => endedMs !== undefined && nowMs - endedMs < ENDED_KEPT_MS);
  let outage = history.outages.find(({ endedMs }) => endedMs === undefined);
  if (outage === undefined && (isDown || restartsMs.length >= RESTARTS_MIN)) {
    const sinceMs = (isDown ? previous.atMs : restartsMs[0]) ?? nowMs;
    outage = { service, problem: "restarting", sinceMs, isPaused: false, restarts: 0, cause, log: [], notices: {} };
  }
  const hasEnded = outage !== undefined && isStable && (outage.problem === "down" || isCalm(restartsMs, nowMs));
  outage &&= {
    ...outage,
    isPaused: isStopped || (outage.isPaused && !isDown && counted === 0 && !hasEnded),
    restarts: Math.max(outage.restarts, restartsMs.length),
    cause: cause || outage.cause,
    ...(isDown && { problem: "down" }),
    ...(hasEnded && { endedMs: nowMs }),
  };
  return {
    previous: { atMs: nowMs, isReady, isStopped, readyId, restarts, cause },
    restartsMs: hasEnded ? [] : restartsMs,
    outages: [...ended, ...(outage === undefined ? [] : [outage])].slice(-OUTAGES_KEPT_MAX),
  };
}

/** Returns whether the service has now run twice as long as it ever did between the restarts. */
function isCalm(restartsMs: readonly number[], nowMs: number): boolean {
  const longestRunMs = Math.max(0, ...restartsMs.slice(1).map((atMs, i) => atMs - (restartsMs[i] as number)));
  return nowMs - (restartsMs.at(-1) ?? 0) > 2 * longestRunMs;
}
