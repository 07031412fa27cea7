import pLimit from "p-limit";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { Alerting } from "../../triggers/alerting.js";
import type { TriggersConfig } from "../../triggers/config.js";

export interface TriggerHostOptions {
  readonly config: TriggersConfig;
  readonly create: (config: TriggersConfig) => Alerting;
  readonly logger: Logger;
}

/**
 * Runs alerting, and lets it be stopped, started again and reconfigured while the rest of the collector runs.
 *
 * An Alerting runs only once, so each further start creates a new one, which continues from the journal. Frames that arrive in
 * between are evaluated by the new one, as after a restart of the process.
 */
export class TriggerHost implements Component {
  readonly #options: TriggerHostOptions;
  /** Starts, stops and replacements run one at a time, so that the journal never has two writers. */
  readonly #inTurn = pLimit(1);
  #current: Alerting;
  #config: TriggersConfig;
  #state: "new" | "running" | "failed" | "stopped" = "new";
  /** Whether start() was called more recently than stop(). */
  #shouldRun = false;
  #startError = "";

  constructor(options: TriggerHostOptions) {
    this.#options = options;
    this.#config = options.config;
    this.#current = options.create(options.config);
  }

  /** The newest Alerting; while stopped, it shows its last state and rejects changes. Do not keep a reference to it. */
  get current(): Alerting {
    return this.#current;
  }

  /** Whether alerting was stopped and has not been started again. A replacement does not count as a stop. */
  get isStopped(): boolean {
    return this.#state === "stopped";
  }

  /** Why nothing is evaluated; "" while all is well. */
  get fault(): string {
    if (this.#state === "failed") return `triggers are not evaluated: ${this.#startError}`;
    return this.isStopped ? "triggers are not evaluated: alerting is stopped" : "";
  }

  /** Starts alerting unless it is running. Rejects if the journal cannot be read. */
  start(): Promise<void> {
    this.#shouldRun = true;
    return this.#inTurn(async () => {
      if (this.#shouldRun && this.#state !== "running") await this.#startAlerting();
    });
  }

  /** Stops alerting until the next start(). */
  stop(): Promise<void> {
    this.#shouldRun = false;
    return this.#inTurn(async () => {
      await this.#current.stop();
      this.#state = "stopped";
    });
  }

  /** Switches to a new configuration; while stopped, it is kept for the next start. A failure is reported in `fault`. */
  replace(config: TriggersConfig): Promise<void> {
    return this.#inTurn(async () => {
      this.#config = config;
      if (this.#state === "running") await this.#current.stop();
      if (!this.#shouldRun) return;
      try {
        await this.#startAlerting();
      } catch (error) {
        this.#options.logger.error({ err: error }, this.fault);
      }
    });
  }

  async #startAlerting(): Promise<void> {
    const isFirst = this.#state === "new" && this.#config === this.#options.config;
    try {
      if (!isFirst) this.#current = this.#options.create(this.#config);
      await this.#current.start();
    } catch (error) {
      this.#state = "failed";
      this.#startError = messageOf(error);
      throw error;
    }
    this.#state = "running";
    // At the first start, the sources have not been polled yet. Later, current data is already there.
    if (!isFirst) this.#current.engine.evaluate();
  }
}
