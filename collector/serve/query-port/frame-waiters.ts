import type { Clock } from "../../../core/base/clock.js";
import type { Sender } from "../../../core/base/sender.js";
import type { StatePort } from "../ports.js";

/**
 * Maximum number of long-polling clients: half of the query port's 64 connections, to leave room for other clients.
 * Additional clients get an immediate response, except on the private socket, which has its own limit.
 */
export const WAITERS_MAX = 32;

/** Tracks long-polling clients and wakes them at the next frame. */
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
   * Resolves at the next frame, after the given time, or when the signal aborts. Resolves immediately if too many
   * clients are waiting. Never rejects.
   * @param cluster if set, only this cluster's frames end the wait
   */
  wait(cluster: string | undefined, waitMs: number, signal: AbortSignal, { role }: Sender): Promise<void> {
    const isFull = role === "anonymous" && this.#waiting.size >= WAITERS_MAX;
    return new Promise((resolve) => {
      if (signal.aborted || waitMs <= 0 || isFull) return resolve();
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
