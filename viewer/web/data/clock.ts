/** Tracks the collector's time, so that ages are correct even if the browser's clock is hours off. */
import { computed, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";

/** The offset such that serverMs = performance.now() + offsetMs; undefined before the first response. */
let offsetMs: number | undefined;

/**
 * The current time in epoch ms, or 0 before the first response. It is updated every second while the page is visible so
 * that displayed ages keep advancing.
 */
export const now = signal(0);

/** Synchronises the clock with the collector's time from a response. */
export function syncClock(serverMs: number): void {
  if (!Number.isFinite(serverMs) || serverMs <= 0) return;
  const measuredMs = serverMs - performance.now();
  // The response with the lowest latency gives the most accurate offset. A large jump, however, means that one of the
  // clocks was adjusted.
  offsetMs =
    offsetMs === undefined || Math.abs(measuredMs - offsetMs) > 1_000 ? measuredMs : Math.max(offsetMs, measuredMs);
  now.value = serverNowMs();
}

/** Returns the collector's time in epoch ms, or 0 before the first response. */
export function serverNowMs(): number {
  return offsetMs === undefined ? 0 : performance.now() + offsetMs;
}

/**
 * Returns a counter that advances at the given interval. Reading `now` directly would re-render the component every
 * second.
 */
export function useIntervalCount(intervalMs: number): number {
  return useMemo(() => computed(() => Math.floor(now.value / intervalMs)), [intervalMs]).value;
}

/** Starts updating `now` every second while the page is visible. */
export function startClock(): void {
  setInterval(() => {
    if (!document.hidden) now.value = serverNowMs();
  }, 1_000);
}
