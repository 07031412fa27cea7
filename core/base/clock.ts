/**
 * The only file that reads the machine's clocks or sets its timers. All other code is given a Clock, so that tests can
 * control the time.
 */
import { GrateError } from "./errors.js";

export interface Timer {
  /** Prevents the callback from running. Idempotent. */
  cancel(): void;
}

export interface Clock {
  /**
   * Returns the Unix time in ms. It follows the system clock, but never jumps back by minutes; see createSteadyClock.
   */
  nowMs(): number;
  /** Returns a monotonic time in ms. Only differences are meaningful. */
  monotonicMs(): number;
  /** Runs the callback once, after at least delayMs. */
  setTimer(callback: () => void, delayMs: number): Timer;
}

/** Maximum timer delay. setTimeout fires immediately if the delay in ms does not fit in 32 bits. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Smallest change that counts as a clock jump. NTP adjusts clocks gradually, so a larger change means that the clock
 * was set.
 */
const JUMP_MS_MIN = 1_000;

/**
 * Largest backward clock jump that is smoothed out. A larger jump means that the previous time was wrong, so the new
 * time applies immediately.
 */
const SET_BACK_MS_MAX = 5 * 60_000;

/** Fraction by which time is slowed until the system clock catches up. Absorbing 45 s takes seven minutes. */
const SLEW_RATE = 0.1;

/**
 * Wraps a clock so that time does not jump backwards. If the clock is set back by up to a few minutes, the returned
 * time advances more slowly until the clock catches up. Otherwise, stored timestamps would be in the future, and
 * detection of silent hosts would be delayed by the size of the jump. Tests pass in a fake clock.
 */
export function createSteadyClock(baseClock: Clock): Clock {
  let aheadMs = 0;
  let readMs = baseClock.monotonicMs();
  let offsetMs = baseClock.nowMs() - readMs;
  return Object.freeze({
    nowMs() {
      const wallMs = baseClock.nowMs();
      const monotonicMs = baseClock.monotonicMs();
      const setBackMs = offsetMs - (wallMs - monotonicMs);
      if (Math.abs(setBackMs) >= JUMP_MS_MIN) aheadMs += setBackMs;
      if (aheadMs > SET_BACK_MS_MAX) aheadMs = 0;
      aheadMs = Math.max(0, aheadMs - (monotonicMs - readMs) * SLEW_RATE);
      readMs = monotonicMs;
      offsetMs = wallMs - monotonicMs;
      return Math.round(wallMs + aheadMs);
    },
    monotonicMs: () => baseClock.monotonicMs(),
    setTimer: (callback: () => void, delayMs: number) => baseClock.setTimer(callback, delayMs),
  });
}

export const systemClock: Clock = createSteadyClock({
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  setTimer(callback: () => void, delayMs: number): Timer {
    const handle = setTimeout(callback, Math.min(delayMs, TIMER_MS_MAX));
    return { cancel: () => clearTimeout(handle) };
  },
});

/** Resolves after delayMs, or as soon as the signal aborts. Never rejects. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const done = () => {
      timer.cancel();
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = clock.setTimer(done, delayMs);
    signal?.addEventListener("abort", done);
  });
}

/**
 * Waits for the promise until the deadline. A later result is ignored.
 * @throws the error returned by makeError at the deadline, or a GrateError if the signal aborts
 */
export function withDeadline<T>(
  clock: Clock,
  promise: Promise<T>,
  limitMs: number,
  makeError: () => Error,
  signal?: AbortSignal,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const stopped = () => settle(() => reject(new GrateError("Stopped")));
    const timer = clock.setTimer(() => settle(() => reject(makeError())), limitMs);
    const settle = (then: () => void) => {
      timer.cancel();
      signal?.removeEventListener("abort", stopped);
      then();
    };
    signal?.addEventListener("abort", stopped);
    promise.then(
      (value) => settle(() => resolve(value)),
      (error: unknown) => settle(() => reject(error)),
    );
    if (signal?.aborted) stopped();
  });
}

export interface WorkLimits {
  readonly timeoutMs: number;
  /** The errors to throw on timeout and on cancellation. */
  readonly late: Error;
  readonly stopped: Error;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs work that is aborted at its deadline, or when the signal aborts.
 * @param work must finish soon after its own signal aborts
 * @throws the reason for the abort, rather than any error that the abort caused
 */
export async function withAbort<T>(
  clock: Clock,
  { timeoutMs, late, stopped, signal }: WorkLimits,
  work: (controller: AbortController) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const stop = () => controller.abort(stopped);
  const timer = clock.setTimer(() => controller.abort(late), timeoutMs);
  signal?.addEventListener("abort", stop);
  try {
    if (signal?.aborted) stop();
    return await work(controller);
  } catch (error) {
    const reason: unknown = controller.signal.aborted ? controller.signal.reason : error;
    // Abort the work so that it releases any resources it still holds.
    controller.abort();
    throw reason;
  } finally {
    timer.cancel();
    signal?.removeEventListener("abort", stop);
  }
}
