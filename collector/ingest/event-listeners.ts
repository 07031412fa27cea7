import { getErrorMessage } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";

/**
 * Calls listeners in registration order. If a listener throws, the error is logged and the remaining listeners still
 * run.
 */
export class EventListeners<T extends readonly unknown[]> {
  readonly #eventName: string;
  readonly #log: RateLimitedLog;
  readonly #listeners: ((...event: T) => void)[] = [];
  errors = 0;

  /**
   * Creates an empty list of listeners.
   * @param eventName describes the event in log messages
   */
  constructor(eventName: string, log: RateLimitedLog) {
    this.#eventName = eventName;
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
        this.#log.warn(
          `listener ${getErrorMessage(error)}`,
          { err: error },
          `BUG: a listener failed on ${this.#eventName}`,
        );
      }
    }
  }
}
