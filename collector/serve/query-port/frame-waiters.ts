/** Clients that wait for something new: a long poll is answered at the next frame. */
import type { Clock } from "../../../core/base/clock.js";
import type { StatePort } from "../ports.js";

/** Half of the query port's 64 connections, to leave room for other clients. Further ones are answered at once. */
export const WAITERS_MAX = 32;

export class FrameWaiters {
  readonly #clock: Clock;
  readonly #waiting = new Set<(clusterName: string) => void>();

  constructor(current: StatePort, clock: Clock) {
    this.#clock = clock;
    current.onFrame((view) => {
      for (const wake of [...this.#waiting]) wake(view.index.name);
    });
  }

  /** Number of waiting clients. */
  get count(): number {
    return this.#waiting.size;
  }

  /**
   * Resolves at the next frame, after the given time, or when the signal aborts; at once if too many clients are waiting. Never
   * rejects.
   * @param cluster only its frames count; undefined: all frames
   */
  wait(cluster: string | undefined, waitMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted || waitMs <= 0 || this.#waiting.size >= WAITERS_MAX) return resolve();
      const done = () => {
        this.#waiting.delete(wake);
        timer.cancel();
        signal.removeEventListener("abort", done);
        resolve();
      };
      const wake = (clusterName: string) => {
        if (cluster === undefined || cluster === clusterName) done();
      };
      const timer = this.#clock.setTimer(done, waitMs);
      this.#waiting.add(wake);
      signal.addEventListener("abort", done);
    });
  }
}
