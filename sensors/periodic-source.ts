import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../core/base/clock.js";
import { getErrorMessage } from "../core/base/errors.js";
import { createRateLimitedLog, type RateLimitedLog } from "../core/base/log.js";
import type { SourceHealth } from "../core/model/hosts/source.js";
import { HealthRecord } from "./health.js";
import type { Source, SourceDeps } from "./source.js";

interface PeriodicConfig {
  readonly name: string;
  readonly type: string;
  /** Interval between rounds, in ms. */
  readonly every: number;
}

/**
 * A source that works in rounds, the first of which starts immediately. If a round takes longer than the interval, the
 * missed rounds are skipped.
 */
export abstract class PeriodicSource<Config extends PeriodicConfig> implements Source {
  protected readonly config: Config;
  protected readonly clock: Clock;
  protected readonly log: RateLimitedLog;
  protected readonly record: HealthRecord;
  readonly #abort = new AbortController();
  #loop: Promise<void> = Promise.resolve();

  constructor(config: Config, deps: SourceDeps) {
    this.config = config;
    this.clock = deps.clock;
    this.log = createRateLimitedLog(deps.logger, deps.clock);
    this.record = new HealthRecord(config.name, config.type, deps);
    // Disable Node's leak warning for more than ten listeners, because each connection or probe in a round adds a
    // listener.
    setMaxListeners(0, this.#abort.signal);
  }

  /**
   * Runs one round. It must return soon after the signal aborts. Errors are reported and do not delay the next round.
   */
  protected abstract runRound(signal: AbortSignal): Promise<void>;

  health(): SourceHealth {
    return this.record.snapshot();
  }

  async start(): Promise<void> {
    this.#loop = this.#runForever();
  }

  /** Aborts the current round and waits for it to finish. Idempotent. */
  async stop(): Promise<void> {
    this.record.markStopped();
    this.#abort.abort();
    await this.#loop;
  }

  async #runForever(): Promise<void> {
    const { name: source, every } = this.config;
    const { signal } = this.#abort;
    const ticks = new Ticks(this.clock.monotonicMs(), every, source);
    while (!signal.aborted) {
      const startMs = this.clock.monotonicMs();
      try {
        await this.runRound(signal);
      } catch (error) {
        if (!signal.aborted) this.reportFailure(error);
      }
      if (signal.aborted) return;
      const nowMs = this.clock.monotonicMs();
      const nextMs = ticks.next(nowMs);
      // Ticks are also skipped while the machine sleeps, or when a demo simulates a day in seconds.
      if (ticks.missed > 0 && nowMs - startMs >= every) {
        this.log.warn("skipped", { source, ticks: ticks.missed }, "collection took longer than the interval");
      }
      await sleep(this.clock, nextMs - nowMs, signal);
    }
  }

  protected reportFailure(error: unknown): void {
    const problem = getErrorMessage(error);
    this.record.markFailed(problem);
    this.log.warn("failed", { source: this.config.name, fault: problem }, "collection failed");
  }
}

/**
 * Drift-free periodic ticks. They occur at multiples of the interval since the start, plus an offset derived from the
 * name, so that fifty sources do not all poll at the same instant. Times are in monotonic ms.
 */
export class Ticks {
  /** Number of ticks skipped by the latest call to next(). */
  missed = 0;
  readonly #everyMs: number;
  #lastMs: number;

  constructor(startMs: number, everyMs: number, name: string) {
    this.#everyMs = everyMs;
    // The first tick occurs between 0.5 and 1.5 intervals after the start, so that the second round can measure a rate.
    this.#lastMs = startMs - everyMs / 2 + hashToFraction(name) * everyMs;
  }

  /** Returns the first tick after nowMs. */
  next(nowMs: number): number {
    const ahead = Math.max(1, Math.floor((nowMs - this.#lastMs) / this.#everyMs) + 1);
    this.missed = ahead - 1;
    this.#lastMs += ahead * this.#everyMs;
    return this.#lastMs;
  }
}

/** Hashes a string to a fraction in [0, 1), using 32-bit FNV-1a. */
export function hashToFraction(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  }
  // With FNV alone, short strings that differ only at the end have similar high bits.
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return ((hash ^ (hash >>> 12)) >>> 0) / 2 ** 32;
}
