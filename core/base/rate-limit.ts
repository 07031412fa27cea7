import type { Clock } from "./clock.js";

export interface RateLimitOptions {
  readonly countMax: number;
  readonly windowMs: number;
  readonly clock: Clock;
}

/**
 * Maximum number of tracked keys. Beyond it, new keys have to wait. Evicting a key instead would let a sender lift its
 * own limit by making up other keys.
 */
export const KEYS_MAX = 50_000;

/** Limits the number of attempts per user or address within a sliding window. */
export class RateLimit {
  readonly #options: RateLimitOptions;
  /** Monotonic timestamps of recent attempts, by key. The key with the latest attempt comes last. */
  readonly #times = new Map<string, readonly number[]>();

  constructor(options: RateLimitOptions) {
    this.#options = options;
  }

  /** Counts an attempt and returns 0 if it is allowed. Otherwise, returns how long to wait, in ms. */
  take(key: string): number {
    const { countMax, windowMs, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const isRecent = (atMs: number) => atMs > nowMs - windowMs;
    for (const [oldest, times] of this.#times) {
      if (times.some(isRecent)) break;
      this.#times.delete(oldest);
    }
    if (this.#times.size >= KEYS_MAX && !this.#times.has(key)) return windowMs;
    const recent = (this.#times.get(key) ?? []).filter(isRecent);
    const [firstMs = nowMs] = recent;
    if (recent.length >= countMax) return firstMs + windowMs - nowMs;
    this.#times.delete(key);
    this.#times.set(key, [...recent, nowMs]);
    return 0;
  }

  /** Removes the most recent attempt from the count. */
  refund(key: string): void {
    const remaining = this.#times.get(key)?.slice(0, -1) ?? [];
    if (remaining.length > 0) this.#times.set(key, remaining);
    else this.#times.delete(key);
  }

  clear(key: string): void {
    this.#times.delete(key);
  }
}

/** A rate limit and the key that an attempt counts against. */
export type Quota = readonly [limit: RateLimit, key: string];

/** Counts an attempt against all quotas and returns 0, or against none of them and returns how long to wait, in ms. */
export function takeAll(quotas: readonly Quota[]): number {
  for (const [index, [limit, key]] of quotas.entries()) {
    const waitMs = limit.take(key);
    if (waitMs === 0) continue;
    refundAll(quotas.slice(0, index));
    return waitMs;
  }
  return 0;
}

/** Removes the most recent attempt from each quota. */
export function refundAll(quotas: readonly Quota[]): void {
  for (const [limit, key] of quotas) limit.refund(key);
}
