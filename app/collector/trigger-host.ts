import pLimit from "p-limit";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { Alerting } from "../../triggers/alerting.js";
import type { TriggersConfig } from "../../triggers/config.js";

export interface TriggerHostOptions {
  readonly config: TriggersConfig;
  readonly create: (config: TriggersConfig) => Alerting;
  readonly logger: Logger;
}

/**
 * Runs alerting and allows it to be stopped, restarted and reconfigured while the rest of the collector keeps running.
 *
 * An Alerting instance can be started only once, so each restart creates a new instance that resumes from the journal.
 * The new instance evaluates any frames that arrived in the meantime, just as it would after a process restart.
 */
export class TriggerHost implements Component {
  readonly #options: TriggerHostOptions;
  /** Serializes start, stop and replace operations so that the journal never has two writers. */
  readonly #serialize = pLimit(1);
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

  /**
   * The latest Alerting instance. While stopped, it exposes its last state and rejects changes. Do not hold on to the
   * reference.
   */
  get current(): Alerting {
    return this.#current;
  }

  /**
   * Whether alerting was stopped and has not been restarted. Replacing the configuration does not count as stopping.
   */
  get isStopped(): boolean {
    return this.#state === "stopped";
  }

  /** The reason why triggers are not being evaluated, or "" if evaluation is running. */
  get problem(): string {
    if (this.#state === "failed") return `triggers are not being evaluated: ${this.#startError}`;
    return this.isStopped ? "triggers are not being evaluated: alerting is stopped" : "";
  }

  /** Starts alerting if it is not already running. Rejects if the journal cannot be read. */
  start(): Promise<void> {
    this.#shouldRun = true;
    return this.#serialize(async () => {
      if (this.#shouldRun && this.#state !== "running") await this.#startAlerting();
    });
  }

  /** Stops alerting until the next start(). */
  stop(): Promise<void> {
    this.#shouldRun = false;
    return this.#serialize(async () => {
      await this.#current.stop();
      this.#state = "stopped";
    });
  }

  /**
   * Applies a new configuration. If alerting is stopped, the configuration is saved for the next start. Failures are
   * reported through `problem`.
   */
  replace(config: TriggersConfig): Promise<void> {
    return this.#serialize(async () => {
      this.#config = config;
      if (this.#state === "running") await this.#current.stop();
      if (!this.#shouldRun) return;
      try {
        await this.#startAlerting();
      } catch (error) {
        this.#options.logger.error({ err: error }, this.problem);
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
      this.#startError = getErrorMessage(error);
      throw error;
    }
    this.#state = "running";
    // On the first start, the sources have not been polled yet. On a restart, current data is already available.
    if (!isFirst) this.#current.engine.evaluate();
  }
}
