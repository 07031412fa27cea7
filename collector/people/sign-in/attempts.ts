/** Rate limiting for sign-in attempts. */
import type { Clock } from "../../../core/base/clock.js";
import { RateLimit } from "../../../core/base/rate-limit.js";
import { Rejection } from "../../../core/base/rejection.js";
import { getClientKey } from "../../../core/net/client-limit.js";
import { CheckTimeoutError } from "./checks.js";

const FAILURES_MAX = 5;
const WINDOW_MS = 15 * 60_000;

/**
 * Limits password guessing. Failures are counted per name and address, so an attacker cannot lock out other users.
 * Parallel attempts cannot exceed the limit either, because each attempt counts as a failure until it succeeds.
 */
export class Attempts {
  readonly #failures: RateLimit;

  constructor(clock: Clock) {
    this.#failures = new RateLimit({ countMax: FAILURES_MAX, windowMs: WINDOW_MS, clock });
  }

  /**
   * Runs a verification and counts it against the limit.
   * @param verify rejects if the credentials are wrong
   * @throws Rejection if verification fails or there have been too many failures
   */
  async limit<T>(name: string, from: string, verify: () => Promise<T>): Promise<T> {
    // Many directory services ignore case, so "Eva" and "eva" must share one limit.
    const key = JSON.stringify([name.toLowerCase(), getClientKey(from)]);
    const waitMs = this.#failures.take(key);
    if (waitMs > 0) {
      const minutes = Math.ceil(waitMs / 60_000);
      throw new Rejection("excessive", `too many failed attempts; try again in ${minutes} min`, waitMs);
    }
    try {
      const verified = await verify();
      this.#failures.clear(key);
      return verified;
    } catch (error) {
      // A service failure does not mean that the password was wrong.
      if (!isFailure(error)) this.#failures.refund(key);
      throw error;
    }
  }
}

/**
 * Whether an error counts as a failed attempt. Timeouts count as failures: PAM delays only rejections, so after a long
 * wait in the queue, a timeout reveals that the password was wrong.
 */
export function isFailure(error: unknown): error is Rejection {
  return error instanceof CheckTimeoutError || (error instanceof Rejection && error.kind === "unknown");
}
