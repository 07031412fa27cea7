/** Measures the duration of this thread's event-loop turns. */
import { readFileSync } from "node:fs";
import { PerformanceObserver } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";

interface Turn {
  /** Duration of the turn, excluding the time that the thread spent waiting for a core. */
  readonly ms: number;
  /**
   * CPU time of the thread. The rest of the turn is spent waiting for the disk or for the garbage collector's helper
   * threads.
   */
  readonly cpuMs: number;
}

export interface Pauses {
  /** The longest turns, in descending order. */
  readonly longest: readonly Turn[];
  /** The 99th percentile of turn durations. */
  readonly p99Ms: number;
  /**
   * Durations of the garbage collections that took over a millisecond, longest first. This time is also included in the
   * turn durations.
   */
  readonly collectionsMs: readonly number[];
  /** Total time that the thread spent waiting for a core. */
  readonly waitedMs: number;
}

const LONGEST_COUNT = 5;

/** Returns how long this thread has run, and how long it has waited for a core, since it started. */
function readThreadTimes(): { cpuMs: number; queuedMs: number } {
  const [cpuNs, queuedNs] = readFileSync("/proc/thread-self/schedstat", "utf8").split(" ");
  return { cpuMs: Number(cpuNs) / 1e6, queuedMs: Number(queuedNs) / 1e6 };
}

/** Times every event-loop turn and garbage collection until `isOver` returns true. */
export async function watchTurns(isOver: () => boolean): Promise<Pauses> {
  const turns: Turn[] = [];
  const collectionsMs: number[] = [];
  const observer = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) if (duration > 1) collectionsMs.push(duration);
  });
  observer.observe({ entryTypes: ["gc"] });
  const begin = readThreadTimes();
  let before = { atMs: performance.now(), ...begin };
  while (!isOver()) {
    await setTimeout(1);
    const now = { atMs: performance.now(), ...readThreadTimes() };
    turns.push({ ms: now.atMs - before.atMs - (now.queuedMs - before.queuedMs), cpuMs: now.cpuMs - before.cpuMs });
    before = now;
  }
  // The last entries are delivered in a later turn.
  await setTimeout(50);
  observer.disconnect();
  turns.sort((a, b) => b.ms - a.ms);
  return {
    longest: turns.slice(0, LONGEST_COUNT),
    p99Ms: turns[Math.floor(turns.length / 100)]?.ms ?? 0,
    collectionsMs: collectionsMs.sort((a, b) => b - a).slice(0, LONGEST_COUNT),
    waitedMs: before.queuedMs - begin.queuedMs,
  };
}
