import { messageOf } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";

/** Calls listeners in the order of registration. If one throws, the error is logged and the others still run. */
export class EventListeners<T extends readonly unknown[]> {
  readonly #what: string;
  readonly #log: RateLimitedLog;
  readonly #listeners: ((...event: T) => void)[] = [];
  errors = 0;

  /** @param what the event, for log messages */
  constructor(what: string, log: RateLimitedLog) {
    this.#what = what;
    this.#log = log;
  }

  add(listener: (...event: T) => void): void {
    this.#listeners.push(listener);
  }

  notify(...event: T): void {
    for (const listener of this.#listeners) {
      try {
        listener(...event);
      } catch (error) {
        this.errors++;
        this.#log.warn(`listener ${messageOf(error)}`, { err: error }, `BUG: a listener failed on ${this.#what}`);
      }
    }
  }
}
