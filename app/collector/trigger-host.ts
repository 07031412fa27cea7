/**
 * Holds the alerting of the current configuration. When triggers, receivers or commands change, the old one stops and the new
 * one continues from its journal. Frames that come in between are evaluated by the new one, as after a restart.
 */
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

export class TriggerHost implements Component {
  readonly #options: TriggerHostOptions;
  #current: Alerting;
  #config: TriggersConfig;
  #fault = "";
  #stopped = false;

  constructor(options: TriggerHostOptions) {
    this.#options = options;
    this.#config = options.config;
    this.#current = options.create(options.config);
  }

  /** Do not keep a reference: a reload replaces it. */
  get current(): Alerting {
    return this.#current;
  }

  /** The configuration of the current alerting. */
  get config(): TriggersConfig {
    return this.#config;
  }

  /** Why nothing is evaluated; "" while all is well. */
  get fault(): string {
    return this.#fault;
  }

  start(): Promise<void> {
    return this.#current.start();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#current.stop();
  }

  async replace(config: TriggersConfig): Promise<void> {
    await this.#current.stop();
    if (this.#stopped) return;
    const next = this.#options.create(config);
    this.#current = next;
    this.#config = config;
    try {
      await next.start();
      this.#fault = "";
    } catch (error) {
      this.#fault = `triggers are not evaluated: ${messageOf(error)}`;
      this.#options.logger.error({ err: error }, this.#fault);
      return;
    }
    next.engine.evaluate();
  }
}
