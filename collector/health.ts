/** Reports the collector's health as human-readable messages and as counters for monitoring. */

import type { FrameLog, FrameLogReport } from "./samples/log/frame-log.js";
import type { Spill } from "./samples/spill/spill.js";
import type { RecentWindow } from "./samples/window/recent-window.js";

export interface CollectorHealth {
  /** Whether frames are being accepted and would survive a process restart. */
  readonly ready: boolean;
  /** Current problems, one per line; empty if the collector is healthy. */
  readonly messages: readonly string[];
  readonly counters: Readonly<Record<string, number>>;
}

export interface HealthParts {
  readonly started: boolean;
  readonly log: FrameLog | undefined;
  readonly report: FrameLogReport | undefined;
  readonly window: RecentWindow;
  readonly spill: Spill | undefined;
  /**
   * One message for each cluster with a problem: either it exceeds a limit, or several sources appear to use its name
   * for different clusters.
   */
  readonly clusterProblems: readonly string[];
  readonly counts: Readonly<Record<string, number>>;
}

/**
 * Maximum number of cluster problems to show. The limit is needed because cluster names come from the network, so there
 * may be any number of problems.
 */
const PROBLEMS_SHOWN_MAX = 10;

/** Messages about the problems that raise alerts. A list is empty if there is no such problem. */
export type ProblemCauses = Record<"log" | "loss" | "archive", string[]>;

/** Describes why samples are not being logged, were lost, or are not being archived. */
export function describeCauses({ log, window, spill }: Pick<HealthParts, "log" | "window" | "spill">): ProblemCauses {
  const causes: ProblemCauses = { log: [], loss: [], archive: [] };
  if (log?.failure !== undefined) {
    causes.log.push(
      `log: ${log.failure.message}; frames since ${formatClockTime(log.failure.sinceMs)} exist only in memory`,
    );
  }
  const stalledMs = log?.stalledMs;
  if (stalledMs !== undefined) {
    const seconds = Math.floor(stalledMs / 1_000);
    causes.log.push(
      `log: the disk has not responded for ${seconds} s; a power failure would lose the data received since then`,
    );
  }
  if (window.loss !== undefined) {
    const { frames, samples, fromMs, toMs } = window.loss;
    causes.loss.push(
      `window: memory is full, ${frames} frames (${samples} samples) from ${formatClockTime(fromMs)} to ${formatClockTime(toMs)} were dropped before they were archived`,
    );
  }
  if (spill?.failure !== undefined) {
    const { message, sinceMs } = spill.failure;
    const { frames } = window.getUnarchivedStats();
    causes.archive.push(`${message}; ${frames} frames are waiting, retrying since ${formatClockTime(sinceMs)}`);
  }
  return causes;
}

/** Builds the collector's readiness, problem messages and counters from the state of its parts. */
export function describeHealth(parts: HealthParts): CollectorHealth {
  const { started, log, report, window, spill, clusterProblems, counts } = parts;
  const messages: string[] = [];
  const pending = window.getUnarchivedStats();
  if (!started) messages.push("collector: not running");
  const causes = describeCauses(parts);
  messages.push(...causes.log, ...causes.loss);
  // Data loss, or the risk of it, makes the collector not ready; a backlog does not.
  const ready = messages.length === 0;
  messages.push(...causes.archive);
  // Ignore a single early spill, which only means that the archive is catching up.
  if ((spill?.earlySpills ?? 0) > 1) {
    messages.push(
      "window: memory is filling up before spill-every has elapsed, so history is being stored more often, which uses more CPU; " +
        "increase window-memory to prevent this",
    );
  }
  messages.push(...clusterProblems.slice(0, PROBLEMS_SHOWN_MAX));
  if (clusterProblems.length > PROBLEMS_SHOWN_MAX)
    messages.push(`${clusterProblems.length - PROBLEMS_SHOWN_MAX} more clusters have similar problems`);
  if (log !== undefined && log.truncateError !== "") messages.push(`log: ${log.truncateError}; the log keeps growing`);
  return {
    ready,
    messages,
    counters: {
      ...counts,
      windowFrames: window.frames,
      windowBytes: window.bytes,
      unarchivedFrames: pending.frames,
      unarchivedSinceMs: pending.frames === 0 ? 0 : pending.oldestMs,
      shortenedFrames: window.shortenedFrames,
      lostFrames: window.lostFrames,
      lostSamples: window.lostSamples,
      windowSamples: window.samples,
      logBytes: log?.bytes ?? 0,
      logFailing: causes.log.length === 0 ? 0 : 1,
      archiveFailing: spill?.failure === undefined ? 0 : 1,
      losingFrames: window.loss?.frames ?? 0,
      logTornBytes: report?.tornBytes ?? 0,
      replayedFrames: report?.frames ?? 0,
      spills: spill?.spills ?? 0,
      spillFailures: spill?.failures ?? 0,
      spilledSamples: spill?.samples ?? 0,
    },
  };
}

/**
 * Formats a time as "21:40 UTC". The date is omitted because the messages refer to the last few hours, and UTC is used
 * because readers may be in any time zone.
 */
function formatClockTime(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(11, 16)} UTC`;
}
