import type { Clock } from "./clock.js";
import { setAndEvictOldest } from "./maps.js";

export interface RateLimitOptions {
  readonly countMax: number;
  readonly windowMs: number;
  readonly clock: Clock;
}

/** Maximum number of tracked keys. The oldest key is evicted first. */
const KEYS_MAX = 10_000;

/** Limits the number of attempts per user or address within a sliding window. */
export class RateLimit {
  readonly #options: RateLimitOptions;
  /** Monotonic timestamps of recent attempts, by key. */
  readonly #times = new Map<string, readonly number[]>();

  constructor(options: RateLimitOptions) {
    this.#options = options;
  }

  /** Counts an attempt and returns 0 if it is allowed. Otherwise, returns how long to wait, in ms. */
  take(key: string): number {
    const { countMax, windowMs, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const recent = (this.#times.get(key) ?? []).filter((atMs) => atMs > nowMs - windowMs);
    const [firstMs = nowMs] = recent;
    if (recent.length >= countMax) return firstMs + windowMs - nowMs;
    setAndEvictOldest(this.#times, key, [...recent, nowMs], KEYS_MAX);
    return 0;
  }

  /** Removes the most recent attempt from the count. */
  refund(key: string): void {
    this.#times.set(key, (this.#times.get(key) ?? []).slice(0, -1));
  }

  clear(key: string): void {
    this.#times.delete(key);
  }
}
