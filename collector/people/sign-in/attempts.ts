/** Rate limiting for sign-in attempts. */

import type { Clock } from "../../../core/base/clock.js";
import { setAndEvictOldest } from "../../../core/base/maps.js";
import { type Quota, RateLimit, refundAll, takeAll } from "../../../core/base/rate-limit.js";
import { Rejection } from "../../../core/base/rejection.js";
import { getClientKey } from "../../../core/net/client-limit.js";
import { CheckTimeoutError } from "./checks.js";

/** Maximum numbers of failures within the window. */
export const FAILURES_MAX = Object.freeze({ nameAndAddress: 5, name: 20, address: 30, all: 100 });
const WINDOW_MS = 15 * 60_000;
/** Limits on the addresses that are remembered. Only a correct password adds one, and the oldest is forgotten first. */
const KNOWN_NAMES_MAX = 50_000;
const KNOWN_ADDRESSES_MAX = 5;

/**
 * Limits password guessing. Failures are counted per name and address together. An attacker can claim any address, so
 * they are also counted per name, per address and in total. Those wider limits could lock out other people, so they do
 * not apply at an address from which the person has signed in before. Parallel attempts cannot exceed a limit, because
 * each attempt counts as a failure until it succeeds.
 */
export class Attempts {
  readonly #failures: Readonly<Record<keyof typeof FAILURES_MAX, RateLimit>>;
  /** The addresses from which each name has signed in, newest last. */
  readonly #knownAddresses = new Map<string, readonly string[]>();

  constructor(clock: Clock) {
    const createLimit = (countMax: number) => new RateLimit({ countMax, windowMs: WINDOW_MS, clock });
    this.#failures = {
      nameAndAddress: createLimit(FAILURES_MAX.nameAndAddress),
      name: createLimit(FAILURES_MAX.name),
      address: createLimit(FAILURES_MAX.address),
      all: createLimit(FAILURES_MAX.all),
    };
  }

  /**
   * Runs a verification and counts it against the limits.
   * @param verify rejects if the credentials are wrong
   * @param isOperator whether the name is an operator's, whom failures for other names must not lock out
   * @throws Rejection if verification fails or there have been too many failures
   */
  async limit<T>(claimed: string, from: string, verify: () => Promise<T>, isOperator = false): Promise<T> {
    // Many directory services ignore case, compatibility forms and extra spaces, so all spellings share one limit.
    const name = claimed.normalize("NFKC").toLowerCase().trim().replace(/\s+/g, " ");
    const address = getClientKey(from);
    const key = JSON.stringify([name, address]);
    const known = this.#knownAddresses.get(name) ?? [];
    const quotas: Quota[] = [[this.#failures.nameAndAddress, key]];
    if (!known.includes(address)) {
      quotas.push([this.#failures.name, name]);
      if (!isOperator) quotas.push([this.#failures.address, address], [this.#failures.all, ""]);
    }
    const waitMs = takeAll(quotas);
    if (waitMs > 0) {
      const minutes = Math.ceil(waitMs / 60_000);
      throw new Rejection("excessive", `too many failed attempts; try again in ${minutes} min`, waitMs);
    }
    try {
      const verified = await verify();
      refundAll(quotas);
      this.#failures.nameAndAddress.clear(key);
      const addresses = [...known.filter((other) => other !== address), address].slice(-KNOWN_ADDRESSES_MAX);
      setAndEvictOldest(this.#knownAddresses, name, addresses, KNOWN_NAMES_MAX);
      return verified;
    } catch (error) {
      // A service failure does not mean that the password was wrong.
      if (!isFailure(error)) refundAll(quotas);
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
