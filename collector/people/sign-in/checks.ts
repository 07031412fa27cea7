import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import { toAnonymousSender } from "../../../core/net/client-limit.js";

export const CONCURRENT_CHECKS_MAX = 4;
export const WAITING_MAX = 16;
/** Time limit for a check, including time spent in the queue. The viewer waits 10 s for a response. */
export const TIME_LIMIT_MS = 8_000;

/** Thrown when the service received a request but did not respond in time. */
export class CheckTimeoutError extends Rejection {
  constructor(message: string) {
    super("unavailable", message);
  }
}

/**
 * Limits the concurrency and duration of one sign-in method's checks, so that a hung process or service cannot stall
 * the collector.
 */
export class Checks {
  readonly #method: string;
  readonly #clock: Clock;
  readonly #log: RateLimitedLog;
  readonly #limiter = new FairLimit({
    concurrency: CONCURRENT_CHECKS_MAX,
    waitingMax: WAITING_MAX,
    tooMany: () => new Rejection("unavailable", "too many concurrent sign-in attempts; try again in a few seconds"),
  });

  /**
   * Creates the limiter for one sign-in method.
   * @param method describes the method in messages, such as "with a password"
   */
  constructor(method: string, clock: Clock, logger: Logger) {
    this.#method = method;
    this.#clock = clock;
    this.#log = createRateLimitedLog(logger, clock);
  }

  /**
   * Runs a check as soon as a slot is free.
   * @param from the browser's address
   * @param check must finish within the given time, and rejects if it cannot determine a result
   * @throws Rejection
   */
  async run<T>(from: string, check: (limitMs: number) => Promise<T>): Promise<T> {
    const deadlineMs = this.#clock.monotonicMs() + TIME_LIMIT_MS;
    try {
      return await this.#limiter.run(toAnonymousSender(from), () => {
        const limitMs = deadlineMs - this.#clock.monotonicMs();
        if (limitMs <= 0) throw new Error("earlier checks have not finished");
        return check(limitMs);
      });
    } catch (error) {
      const isTimeout = error instanceof CheckTimeoutError;
      if (error instanceof Rejection && !isTimeout) throw error;
      this.#log.warn("check", { error: getErrorMessage(error) }, `signing in ${this.#method} is not working`);
      const message = `signing in ${this.#method} is currently unavailable; try another method`;
      throw isTimeout ? new CheckTimeoutError(message) : new Rejection("unavailable", message);
    }
  }
}
