/**
 * A clock that starts in the past and advances as fast as its timers can run. Once it has caught up, it behaves like the clock
 * that was passed to it.
 */
import type { Clock, Timer } from "../../core/base/clock.js";

interface Pending {
  /** Wall clock, epoch ms. */
  readonly atMs: number;
  readonly callback: () => void;
  /** Set once the clock has caught up. */
  timer?: Timer;
}

export class CatchUpClock implements Clock {
  readonly #clock: Clock;
  /** How far in the past it starts. Monotonic time runs ahead by this, rather than starting below 0. */
  readonly #behindMs: number;
  readonly #fromMs: number;
  /** Monotonic time of the other clock at the start. */
  readonly #startedMs: number;
  readonly #pending = new Set<Pending>();
  /** Epoch ms; undefined once it has caught up. */
  #pastMs: number | undefined;

  /** @param fromMs epoch ms */
  constructor(clock: Clock, fromMs: number) {
    this.#clock = clock;
    this.#behindMs = clock.nowMs() - fromMs;
    this.#startedMs = clock.monotonicMs();
    this.#fromMs = fromMs;
    this.#pastMs = fromMs;
  }

  nowMs(): number {
    return this.#pastMs ?? this.#clock.nowMs();
  }

  monotonicMs(): number {
    if (this.#pastMs === undefined) return this.#clock.monotonicMs() + this.#behindMs;
    return this.#pastMs - this.#fromMs + this.#startedMs;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    if (this.#pastMs === undefined) return this.#clock.setTimer(callback, delayMs);
    const pending: Pending = { atMs: this.#pastMs + Math.max(0, delayMs), callback };
    this.#pending.add(pending);
    return {
      cancel: () => {
        this.#pending.delete(pending);
        pending.timer?.cancel();
      },
    };
  }

  /**
   * Resolves when the clock has caught up.
   * @param stepMs time advances in steps of this length; timers that have become due run at the end of each
   * @param onStep called and awaited after each step
   */
  async catchUp(stepMs: number, signal: AbortSignal, onStep: () => Promise<void> | void): Promise<void> {
    for (let atMs = this.#pastMs; atMs !== undefined && !signal.aborted; atMs = this.#pastMs) {
      const nowMs = this.#clock.nowMs();
      if (atMs >= nowMs) break;
      this.#pastMs = Math.min(atMs + stepMs, nowMs);
      await this.#runDue(this.#pastMs);
      await onStep();
    }
    this.#becomeReal();
  }

  async #runDue(nowMs: number): Promise<void> {
    for (let next = this.#first(nowMs); next !== undefined; next = this.#first(nowMs)) {
      this.#pending.delete(next);
      next.callback();
      await turn();
    }
  }

  #first(nowMs: number): Pending | undefined {
    let first: Pending | undefined;
    for (const pending of this.#pending) {
      if (pending.atMs <= nowMs && pending.atMs < (first?.atMs ?? Number.POSITIVE_INFINITY)) first = pending;
    }
    return first;
  }

  #becomeReal(): void {
    const nowMs = this.nowMs();
    this.#pastMs = undefined;
    for (const pending of this.#pending) {
      pending.timer = this.#clock.setTimer(pending.callback, Math.max(0, pending.atMs - nowMs));
    }
    this.#pending.clear();
  }
}

/** Lets promises settle and handles events of sockets and threads. */
function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
