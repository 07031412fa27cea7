import { type Clock, sleep } from "./clock.js";

/** Length of a time slice, which is how long other work may have to wait. */
const SLICE_MS = 10;

/** Makes long-running work yield to the event loop regularly, so that queries do not delay polls and alerts. */
export class TimeSlicer {
  readonly #clock: Clock;
  readonly #signal: AbortSignal | undefined;
  #startedMs: number;

  /**
   * Starts the first time slice.
   * @param signal aborts the work the next time it yields
   */
  constructor(clock: Clock, signal?: AbortSignal) {
    this.#clock = clock;
    this.#signal = signal;
    this.#startedMs = clock.monotonicMs();
  }

  /**
   * Yields if the time slice is used up. Call this between small units of work.
   * @returns a promise to await, or undefined to continue immediately
   */
  next(): Promise<void> | undefined {
    return this.#clock.monotonicMs() - this.#startedMs < SLICE_MS ? undefined : this.#pause();
  }

  async #pause(): Promise<void> {
    await sleep(this.#clock, 0);
    this.#signal?.throwIfAborted();
    this.#startedMs = this.#clock.monotonicMs();
  }
}
