import type { Clock, Timer } from "../../core/base/clock.js";

interface PendingTimer {
  readonly atMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/** A clock controlled by the test. Timers fire in order of due time, with ties broken by creation order. */
export class VirtualClock implements Clock {
  #elapsedMs = 0;
  #wallOffsetMs: number;
  #order = 0;
  readonly #pending = new Set<PendingTimer>();

  /**
   * Creates a clock with no pending timers.
   * @param startMs the initial wall clock time, as Unix time in milliseconds
   */
  constructor(startMs = 1_700_000_000_000) {
    this.#wallOffsetMs = startMs;
  }

  nowMs(): number {
    return this.#wallOffsetMs + this.#elapsedMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    const pending: PendingTimer = { atMs: this.#elapsedMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#pending.add(pending);
    return { cancel: () => void this.#pending.delete(pending) };
  }

  /** Shifts the wall clock without affecting timers. */
  jumpWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  /** Advances time without firing timers. Timers that become due fire late, on the next advance(). */
  skip(byMs: number): void {
    this.#elapsedMs += byMs;
  }

  /** Number of timers that have not fired yet. A stopped component must not leave any timers pending. */
  get pendingTimers(): number {
    return this.#pending.size;
  }

  /** Advances time, firing timers as they become due and letting promises settle in between. */
  async advance(byMs: number): Promise<void> {
    const untilMs = this.#elapsedMs + byMs;
    await settle();
    for (let next = this.#next(untilMs); next !== undefined; next = this.#next(untilMs)) {
      this.#pending.delete(next);
      this.#elapsedMs = Math.max(this.#elapsedMs, next.atMs);
      next.callback();
      await settle();
    }
    this.#elapsedMs = untilMs;
  }

  #next(untilMs: number): PendingTimer | undefined {
    let first: PendingTimer | undefined;
    for (const pending of this.#pending) {
      if (pending.atMs > untilMs) continue;
      const earlier =
        first === undefined ||
        pending.atMs < first.atMs ||
        (pending.atMs === first.atMs && pending.order < first.order);
      if (earlier) first = pending;
    }
    return first;
  }
}

/** Waits for one event-loop turn, which lets promise chains of any length settle. */
function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
