/**
 * Reports names in the configuration that match nothing, in the log and in `grate status`. It checks after a start and after
 * a reload, and repeats the check while there is something to report, because a cluster may appear later.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { Turns } from "../../core/base/turns.js";
import { formatPlace } from "../../core/config/located.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../core/model/hosts/source.js";
import type { SourceConfig } from "../../sensors/config.js";
import { type PlacedConfiguration, unmatchedNames } from "./written-names.js";

/** How long new sources get to report their hosts; gmonds send a heartbeat every 20 s. */
const SETTLED_MS = 60_000;
const AGAIN_MS = 60_000;
/** `grate check --live` shows the rest. */
const LINES_MAX = 20;

export interface NameWatchOptions {
  /** The labels of each known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  readonly sources: () => readonly SourceHealth[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export class NameWatch implements Component {
  readonly #options: NameWatchOptions;
  #loaded: PlacedConfiguration | undefined;
  #settledMs = 0;
  #lines: readonly string[] = [];
  #timer: Timer | undefined;

  constructor(options: NameWatchOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#loaded = undefined;
    this.#timer?.cancel();
  }

  /** @param hasNewSources whether sources may still have hosts to report */
  watch(loaded: PlacedConfiguration, hasNewSources: boolean): void {
    this.#loaded = loaded;
    this.#lines = [];
    if (hasNewSources) this.#settledMs = this.#options.clock.monotonicMs() + SETTLED_MS;
    void this.#check(loaded);
  }

  /** One line each. */
  messages(): readonly string[] {
    return this.#lines;
  }

  async #check(loaded: PlacedConfiguration): Promise<void> {
    const { hosts, sources, clock, logger } = this.#options;
    this.#timer?.cancel();
    const isSettled = clock.monotonicMs() >= this.#settledMs;
    const isKnown = isSettled && silentSources(loaded.config.sources, sources()).length === 0;
    const lines: string[] = [];
    const turns = new Turns(clock);
    for (const fault of unmatchedNames(loaded, isKnown ? hosts() : undefined)) {
      if (fault !== undefined) lines.push(`${formatPlace(fault)}: ${fault.message}`);
      if (lines.length === LINES_MAX) break;
      const pause = turns.next();
      if (pause === undefined) continue;
      await pause;
      if (this.#loaded !== loaded) return;
    }
    for (const line of lines) if (!this.#lines.includes(line)) logger.warn(line);
    this.#lines = lines;
    if (!isKnown || lines.length > 0) this.#timer = clock.setTimer(() => void this.#check(loaded), AGAIN_MS);
  }
}

/** @returns the names of sources that have not reported any host yet, but may have those that seem to be missing */
export function silentSources(configs: readonly SourceConfig[], health: readonly SourceHealth[]): string[] {
  return configs
    .filter(({ name, type }) => {
      const { lastFrameMs = 0, hosts = 0 } = health.find((one) => one.name === name) ?? {};
      return type !== "scheduler" && lastFrameMs === 0 && hosts === 0;
    })
    .map(({ name }) => name);
}
