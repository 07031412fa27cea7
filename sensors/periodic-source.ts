import { setMaxListeners } from "node:events";
import { type Clock, sleep } from "../core/base/clock.js";
import { messageOf } from "../core/base/errors.js";
import { type RateLimitedLog, rateLimited } from "../core/base/log.js";
import type { SourceHealth } from "../core/model/hosts/source.js";
import { HealthRecord } from "./health.js";
import type { Source, SourceDeps } from "./source.js";

interface PeriodicConfig {
  readonly name: string;
  readonly type: string;
  /** Interval between rounds, ms. */
  readonly every: number;
}

/**
 * A source that does its work in rounds, the first at once. After a round that takes longer than the interval, the rounds that it
 * overran are skipped and not made up for.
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
    this.log = rateLimited(deps.logger, deps.clock);
    this.record = new HealthRecord(config.name, config.type, deps);
    // Each connection or probe of a round adds a listener; Node would warn of a leak above ten.
    setMaxListeners(0, this.#abort.signal);
  }

  /** Must return soon after the signal aborts. Errors are reported and do not delay the next round. */
  protected abstract round(signal: AbortSignal): Promise<void>;

  health(): SourceHealth {
    return this.record.snapshot();
  }

  async start(): Promise<void> {
    this.#loop = this.#runForever();
  }

  /** Aborts the round under way and waits for its end. Idempotent. */
  async stop(): Promise<void> {
    this.record.stopped();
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
        await this.round(signal);
      } catch (error) {
        if (!signal.aborted) this.failed(error);
      }
      if (signal.aborted) return;
      const nowMs = this.clock.monotonicMs();
      const nextMs = ticks.next(nowMs);
      // Ticks are also skipped while the machine sleeps, or when a demo simulates a day in seconds.
      if (ticks.missed > 0 && nowMs - startMs >= every) {
        this.log.warn("skipped", { source, ticks: ticks.missed }, "a round took longer than the interval");
      }
      await sleep(this.clock, nextMs - nowMs, signal);
    }
  }

  protected failed(error: unknown): void {
    const fault = messageOf(error);
    this.record.failed(fault);
    this.log.warn("failed", { source: this.config.name, fault }, "a round failed");
  }
}

/**
 * Periodic ticks that do not drift: multiples of the interval since the start, plus an offset derived from the name, so that
 * fifty sources do not all poll at the same instant. Times are monotonic ms.
 */
export class Ticks {
  /** Ticks skipped by the latest next(). */
  missed = 0;
  readonly #everyMs: number;
  #lastMs: number;

  constructor(startMs: number, everyMs: number, name: string) {
    this.#everyMs = everyMs;
    // The first tick comes half to one and a half intervals after the start, so that the second run can measure a rate.
    this.#lastMs = startMs - everyMs / 2 + spread(name) * everyMs;
  }

  /** @returns the first tick later than now */
  next(nowMs: number): number {
    const ahead = Math.max(1, Math.floor((nowMs - this.#lastMs) / this.#everyMs) + 1);
    this.missed = ahead - 1;
    this.#lastMs += ahead * this.#everyMs;
    return this.#lastMs;
  }
}

/** @returns a fraction from 0 up to 1 that depends on the text alone (32-bit FNV-1a) */
export function spread(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  }
  // FNV leaves short texts that differ at the end close together in the high bits.
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return ((hash ^ (hash >>> 12)) >>> 0) / 2 ** 32;
}
