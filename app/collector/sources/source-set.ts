/** The running sources: started together, replaced one by one when the configuration changes. */
import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import type { Clock, Timer } from "../../../core/base/clock.js";
import type { Component } from "../../../core/base/component.js";
import { messageOf } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import type { SourceConfig } from "../../../sensors/config.js";
import type { Source } from "../../../sensors/source.js";

interface Entry {
  readonly config: SourceConfig;
  readonly source: Source;
  /** Why it did not start; "" if it did. */
  readonly fault: string;
}

export interface SourceSetOptions {
  readonly configs: readonly SourceConfig[];
  /** Must not start the source. The source calls `onStateChange` when its health changes to another state. */
  readonly create: (config: SourceConfig, onStateChange: () => void) => Source;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** After a reload, a source's address may be unavailable for a while, so failed sources are started again. */
const RETRY_MS = 60_000;

export class SourceSet implements Component {
  readonly #options: SourceSetOptions;
  /** By name, in the order of the configuration. */
  #entries = new Map<string, Entry>();
  #stopped = false;
  #retry: Timer | undefined;
  /** One change at a time. */
  readonly #inTurn = pLimit(1);
  readonly #listeners: (() => void)[] = [];

  constructor(options: SourceSetOptions) {
    this.#options = options;
  }

  /** Calls the listener whenever a source changes its state, for example when it begins to fail. */
  onStateChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Rejects with the first error, after stopping all sources. */
  async start(): Promise<void> {
    for (const config of this.#options.configs) {
      const source = this.#create(config);
      this.#entries.set(config.name, { config, source, fault: "" });
      try {
        await source.start();
      } catch (error) {
        await this.stop();
        throw error;
      }
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#retry?.cancel();
    await Promise.all([...this.#entries.values()].map(({ source }) => source.stop()));
  }

  /** As they are configured now. */
  get configs(): SourceConfig[] {
    return [...this.#entries.values()].map(({ config }) => config);
  }

  health(): SourceHealth[] {
    return [...this.#entries.values()].map(({ source, fault }) => {
      const health = source.health();
      return fault === "" ? health : { ...health, state: "failing", message: fault };
    });
  }

  /** @returns undefined if no source can tell; rejects if the host does not answer */
  processesOf(cluster: string, host: string): Promise<HostProcesses> | undefined {
    for (const { source } of this.#entries.values()) {
      const processes = source.processesOf?.(cluster, host);
      if (processes !== undefined) return processes;
    }
    return undefined;
  }

  /**
   * Sources whose configuration is unchanged keep running. If a new one cannot start, its health and the log say so, and it is
   * tried again every minute; this does not affect the others.
   * @returns one line for each change
   */
  replace(configs: readonly SourceConfig[]): Promise<string[]> {
    return this.#inTurn(() => this.#replace(configs));
  }

  async #replace(configs: readonly SourceConfig[]): Promise<string[]> {
    const before = this.#entries;
    const next = new Map<string, Entry>();
    const changes: string[] = [];
    for (const [name, entry] of before) {
      const wanted = configs.find((config) => config.name === name);
      if (wanted !== undefined && isDeepStrictEqual(wanted, entry.config) && entry.fault === "") continue;
      // Stopped before new ones start, because they may need its port.
      await entry.source.stop();
      if (wanted === undefined) changes.push(`source ${name} removed`);
    }
    for (const config of configs) {
      const known = before.get(config.name);
      if (known !== undefined && isDeepStrictEqual(config, known.config) && known.fault === "") {
        next.set(config.name, known);
      } else {
        changes.push(`source ${config.name} ${known === undefined ? "added" : "started again"}`);
        next.set(config.name, await this.#begin(config));
      }
    }
    this.#entries = next;
    this.#retryLater();
    // If stop() was called in the meantime, it stopped only the old sources.
    if (this.#stopped) await this.stop();
    return changes;
  }

  #retryLater(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    if (this.#stopped || [...this.#entries.values()].every(({ fault }) => fault === "")) return;
    this.#retry = this.#options.clock.setTimer(() => void this.#inTurn(() => this.#tryAgain()), RETRY_MS);
  }

  /** Retries sources that could not start. */
  async #tryAgain(): Promise<void> {
    for (const [name, { config, source, fault }] of this.#entries) {
      if (fault === "" || this.#stopped) continue;
      await source.stop();
      const entry = await this.#begin(config);
      this.#entries.set(name, entry);
      if (entry.fault === "") this.#options.logger.info({ source: name }, `source ${name} started`);
    }
    this.#retryLater();
    if (this.#stopped) await this.stop();
  }

  #create(config: SourceConfig): Source {
    return this.#options.create(config, () => {
      for (const listener of this.#listeners) listener();
    });
  }

  async #begin(config: SourceConfig): Promise<Entry> {
    const source = this.#create(config);
    if (this.#stopped) return { config, source, fault: "" };
    try {
      await source.start();
      return { config, source, fault: "" };
    } catch (error) {
      const fault = messageOf(error);
      this.#options.logger.error({ source: config.name }, `source ${config.name} cannot start: ${fault}`);
      return { config, source, fault };
    }
  }
}
