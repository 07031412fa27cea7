import type { Clock, Timer } from "../../core/base/clock.js";

interface PendingTimer {
  /** Wall-clock time at which the timer is due, in epoch ms. */
  readonly atMs: number;
  readonly callback: () => void;
  /** The underlying timer, which is set once the clock has caught up. */
  timer?: Timer;
}

/**
 * A clock that starts in the past and advances as fast as its timers can run. Once it has caught up, it behaves like
 * the underlying clock.
 */
export class CatchUpClock implements Clock {
  readonly #clock: Clock;
  /**
   * Initial lag behind the underlying clock, in ms. Monotonic time is offset by this amount so that it is never
   * negative.
   */
  readonly #behindMs: number;
  readonly #fromMs: number;
  /** The underlying clock's monotonic time when this clock was created. */
  readonly #startedMs: number;
  readonly #pending = new Set<PendingTimer>();
  /** The simulated time in epoch ms; undefined once the clock has caught up. */
  #simulatedMs: number | undefined;

  /** Creates a clock that starts at `fromMs` (epoch ms) and catches up with `clock`. */
  constructor(clock: Clock, fromMs: number) {
    this.#clock = clock;
    this.#behindMs = clock.nowMs() - fromMs;
    this.#startedMs = clock.monotonicMs();
    this.#fromMs = fromMs;
    this.#simulatedMs = fromMs;
  }

  nowMs(): number {
    return this.#simulatedMs ?? this.#clock.nowMs();
  }

  monotonicMs(): number {
    if (this.#simulatedMs === undefined) return this.#clock.monotonicMs() + this.#behindMs;
    return this.#simulatedMs - this.#fromMs + this.#startedMs;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    if (this.#simulatedMs === undefined) return this.#clock.setTimer(callback, delayMs);
    const pending: PendingTimer = { atMs: this.#simulatedMs + Math.max(0, delayMs), callback };
    this.#pending.add(pending);
    return {
      cancel: () => {
        this.#pending.delete(pending);
        pending.timer?.cancel();
      },
    };
  }

  /**
   * Advances the clock until it has caught up.
   * @param stepMs length of each step; due timers run at the end of the step
   * @param onStep called and awaited after each step
   */
  async catchUp(stepMs: number, signal: AbortSignal, onStep: () => Promise<void> | void): Promise<void> {
    for (let atMs = this.#simulatedMs; atMs !== undefined && !signal.aborted; atMs = this.#simulatedMs) {
      const nowMs = this.#clock.nowMs();
      if (atMs >= nowMs) break;
      this.#simulatedMs = Math.min(atMs + stepMs, nowMs);
      await this.#runDue(this.#simulatedMs);
      await onStep();
    }
    this.#switchToRealTime();
  }

  async #runDue(nowMs: number): Promise<void> {
    for (let next = this.#findFirstDue(nowMs); next !== undefined; next = this.#findFirstDue(nowMs)) {
      this.#pending.delete(next);
      next.callback();
      await yieldToEventLoop();
    }
  }

  #findFirstDue(nowMs: number): PendingTimer | undefined {
    let first: PendingTimer | undefined;
    for (const pending of this.#pending) {
      if (pending.atMs <= nowMs && pending.atMs < (first?.atMs ?? Number.POSITIVE_INFINITY)) first = pending;
    }
    return first;
  }

  #switchToRealTime(): void {
    const nowMs = this.nowMs();
    this.#simulatedMs = undefined;
    for (const pending of this.#pending) {
      pending.timer = this.#clock.setTimer(pending.callback, Math.max(0, pending.atMs - nowMs));
    }
    this.#pending.clear();
  }
}

/** Yields to the event loop so that promises can settle and socket and thread events can be handled. */
function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
