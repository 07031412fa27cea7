/** The health of the collector, in words for people and in numbers for monitoring. */

import type { FrameLog, FrameLogReport } from "./samples/log/frame-log.js";
import type { Spill } from "./samples/spill/spill.js";
import type { RecentWindow } from "./samples/window/recent-window.js";

export interface CollectorHealth {
  /** Frames are accepted, and survive a restart of the process. */
  readonly ready: boolean;
  /** What is wrong, one line each; empty while all is well. */
  readonly messages: readonly string[];
  readonly counters: Readonly<Record<string, number>>;
}

export interface HealthParts {
  readonly started: boolean;
  readonly log: FrameLog | undefined;
  readonly report: FrameLogReport | undefined;
  readonly window: RecentWindow;
  readonly spill: Spill | undefined;
  /** Clusters that exceed a limit, or that several sources report and may mean different ones; one line each. */
  readonly clusterFaults: readonly string[];
  readonly counts: Readonly<Record<string, number>>;
}

/** There may be many, because names of clusters come from the network; a few are enough to show what to do. */
const FAULTS_SHOWN_MAX = 10;

export function describeHealth(parts: HealthParts): CollectorHealth {
  const { started, log, report, window, spill, clusterFaults, counts } = parts;
  const messages: string[] = [];
  const waiting = window.unarchived();
  if (!started) messages.push("collector: not running");
  if (log?.failure !== undefined) {
    messages.push(`log: ${log.failure.message}; frames since ${clockTime(log.failure.sinceMs)} are only in memory`);
  }
  const stalledMs = log?.stalledMs;
  if (stalledMs !== undefined) {
    const seconds = Math.floor(stalledMs / 1_000);
    messages.push(
      `log: the disk has not answered for ${seconds} s; a power failure would lose the data received since then`,
    );
  }
  if (window.loss !== undefined) {
    const { frames, samples, fromMs, toMs } = window.loss;
    messages.push(
      `window: memory is full, ${frames} frames (${samples} samples) from ${clockTime(fromMs)} to ${clockTime(toMs)} were dropped before they were archived`,
    );
  }
  // Lost or endangered data makes the collector not ready; a backlog does not.
  const ready = messages.length === 0;
  if (spill?.failure !== undefined) {
    const { message, sinceMs } = spill.failure;
    messages.push(`${message}; ${waiting.frames} frames are waiting, retrying since ${clockTime(sinceMs)}`);
  }
  // A single early spill only catches up.
  if ((spill?.earlySpills ?? 0) > 1) {
    messages.push(
      "window: memory fills before spill-every has passed, so history is stored more often, which takes more CPU; " +
        "a larger window-memory prevents this",
    );
  }
  messages.push(...clusterFaults.slice(0, FAULTS_SHOWN_MAX));
  if (clusterFaults.length > FAULTS_SHOWN_MAX)
    messages.push(`${clusterFaults.length - FAULTS_SHOWN_MAX} more clusters like these`);
  if (log !== undefined && log.cutFault !== "") messages.push(`log: ${log.cutFault}; the log grows`);
  return {
    ready,
    messages,
    counters: {
      ...counts,
      windowFrames: window.frames,
      windowBytes: window.bytes,
      unarchivedFrames: waiting.frames,
      unarchivedSinceMs: waiting.frames === 0 ? 0 : waiting.oldestMs,
      shortenedFrames: window.shortenedFrames,
      lostFrames: window.lostFrames,
      lostSamples: window.lostSamples,
      windowSamples: window.samples,
      logBytes: log?.bytes ?? 0,
      logFailing: log?.failure === undefined && stalledMs === undefined ? 0 : 1,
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

/** "21:40 UTC": the messages concern the last few hours, and their readers may be in any time zone. */
function clockTime(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(11, 16)} UTC`;
}
