import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import type { Clock, Timer } from "../../../core/base/clock.js";
import type { Component } from "../../../core/base/component.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { HostProcesses } from "../../../core/model/jobs/host-processes.js";
import type { SourceConfig } from "../../../sensors/config.js";
import type { Source } from "../../../sensors/source.js";

interface Entry {
  readonly config: SourceConfig;
  readonly source: Source;
  /** The reason the source failed to start, or "" if it started successfully. */
  readonly startError: string;
}

export interface SourceSetOptions {
  readonly configs: readonly SourceConfig[];
  /** Creates a source without starting it. The source calls `onStateChange` whenever its health state changes. */
  readonly create: (config: SourceConfig, onStateChange: () => void) => Source;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Retry interval for sources that failed to start, for example because their address was not up yet. */
const RETRY_MS = 60_000;

/** Manages the running sources. They are started together and replaced individually when the configuration changes. */
export class SourceSet implements Component {
  readonly #options: SourceSetOptions;
  /** The sources by name, in configuration order. */
  #entries = new Map<string, Entry>();
  #stopped = false;
  #retry: Timer | undefined;
  /** Serializes changes so that only one runs at a time. */
  readonly #serialize = pLimit(1);
  readonly #listeners: (() => void)[] = [];

  constructor(options: SourceSetOptions) {
    this.#options = options;
  }

  /** Registers a listener that is called whenever a source changes state, for example when it starts failing. */
  onStateChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Starts all sources. A source that fails to start is shown as failing, and is retried every minute. */
  async start(): Promise<void> {
    await this.#serialize(async () => {
      for (const config of this.#options.configs) this.#entries.set(config.name, await this.#tryStart(config));
      this.#scheduleRetry();
      if (this.#stopped) await this.stop();
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#retry?.cancel();
    await Promise.all([...this.#entries.values()].map(({ source }) => source.stop()));
  }

  /** The current configuration of each source. */
  get configs(): SourceConfig[] {
    return [...this.#entries.values()].map(({ config }) => config);
  }

  health(): SourceHealth[] {
    return [...this.#entries.values()].map(({ source, startError }) => {
      const health = source.health();
      return startError === "" ? health : { ...health, state: "failing", message: startError };
    });
  }

  /**
   * Fetches a host's processes from the first source that can list them. Returns undefined if there is no such source,
   * and rejects if the host does not respond.
   */
  fetchProcesses(cluster: string, host: string): Promise<HostProcesses> | undefined {
    for (const { source } of this.#entries.values()) {
      const processes = source.fetchProcesses?.(cluster, host);
      if (processes !== undefined) return processes;
    }
    return undefined;
  }

  /**
   * Applies new source configurations and returns one line describing each change. Unchanged sources keep running. If a
   * new source fails to start, the failure is logged and shown in its health, and the source is retried every minute.
   * Other sources are unaffected.
   */
  replace(configs: readonly SourceConfig[]): Promise<string[]> {
    return this.#serialize(() => this.#replace(configs));
  }

  async #replace(configs: readonly SourceConfig[]): Promise<string[]> {
    const previous = this.#entries;
    const next = new Map<string, Entry>();
    const changes: string[] = [];
    for (const [name, entry] of previous) {
      const newConfig = configs.find((config) => config.name === name);
      if (newConfig !== undefined && isDeepStrictEqual(newConfig, entry.config) && entry.startError === "") continue;
      // Old sources are stopped before new ones start, because the new ones may need their ports.
      await entry.source.stop();
      if (newConfig === undefined) changes.push(`source ${name} removed`);
    }
    for (const config of configs) {
      const existing = previous.get(config.name);
      if (existing !== undefined && isDeepStrictEqual(config, existing.config) && existing.startError === "") {
        next.set(config.name, existing);
      } else {
        changes.push(`source ${config.name} ${existing === undefined ? "added" : "restarted"}`);
        next.set(config.name, await this.#tryStart(config));
      }
    }
    this.#entries = next;
    this.#scheduleRetry();
    // If stop() was called during the replacement, the new sources are still running and must be stopped too.
    if (this.#stopped) await this.stop();
    return changes;
  }

  #scheduleRetry(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    if (this.#stopped || [...this.#entries.values()].every(({ startError }) => startError === "")) return;
    this.#retry = this.#options.clock.setTimer(() => void this.#serialize(() => this.#retryFailed()), RETRY_MS);
  }

  /** Retries sources that failed to start. */
  async #retryFailed(): Promise<void> {
    for (const [name, { config, source, startError }] of this.#entries) {
      if (startError === "" || this.#stopped) continue;
      await source.stop();
      const entry = await this.#tryStart(config);
      this.#entries.set(name, entry);
      if (entry.startError === "") this.#options.logger.info({ source: name }, `source ${name} started`);
    }
    this.#scheduleRetry();
    if (this.#stopped) await this.stop();
  }

  #create(config: SourceConfig): Source {
    return this.#options.create(config, () => {
      for (const listener of this.#listeners) listener();
    });
  }

  async #tryStart(config: SourceConfig): Promise<Entry> {
    const source = this.#create(config);
    if (this.#stopped) return { config, source, startError: "" };
    try {
      await source.start();
      return { config, source, startError: "" };
    } catch (error) {
      const startError = getErrorMessage(error);
      this.#options.logger.error({ source: config.name }, `source ${config.name} failed to start: ${startError}`);
      return { config, source, startError };
    }
  }
}
