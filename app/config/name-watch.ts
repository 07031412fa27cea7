import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { TimeSlicer } from "../../core/base/time-slicer.js";
import { formatPosition } from "../../core/config/located.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../core/model/hosts/source.js";
import type { SourceConfig } from "../../sensors/config.js";
import { findUnmatchedNames, type LocatedConfiguration } from "./unmatched-names.js";

/** How long to wait for new sources to report their hosts. gmond sends a heartbeat every 20 s. */
const SETTLE_MS = 60_000;
const RECHECK_MS = 60_000;
/** Maximum number of lines reported; `grate check --live` shows the rest. */
const LINES_MAX = 20;

export interface NameWatchOptions {
  /** The labels of each known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  readonly sources: () => readonly SourceHealth[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Reports configured names that do not match anything, both in the log and in `grate status`. The check runs after
 * startup and after each reload. It is repeated as long as unmatched names remain, because a cluster may appear later.
 */
export class NameWatcher implements Component {
  readonly #options: NameWatchOptions;
  #loaded: LocatedConfiguration | undefined;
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

  /**
   * Starts checking a newly loaded configuration.
   * @param hasNewSources whether some sources may not have reported their hosts yet
   */
  watch(loaded: LocatedConfiguration, hasNewSources: boolean): void {
    this.#loaded = loaded;
    this.#lines = [];
    if (hasNewSources) this.#settledMs = this.#options.clock.monotonicMs() + SETTLE_MS;
    void this.#check(loaded);
  }

  /** Returns one line for each problem found by the last check. */
  messages(): readonly string[] {
    return this.#lines;
  }

  async #check(loaded: LocatedConfiguration): Promise<void> {
    const { hosts, sources, clock, logger } = this.#options;
    this.#timer?.cancel();
    const isSettled = clock.monotonicMs() >= this.#settledMs;
    const areHostsKnown = isSettled && listSilentSources(loaded.config.sources, sources()).length === 0;
    const lines: string[] = [];
    const slicer = new TimeSlicer(clock);
    for (const problem of findUnmatchedNames(loaded, areHostsKnown ? hosts() : undefined)) {
      if (problem !== undefined) lines.push(`${formatPosition(problem)}: ${problem.message}`);
      if (lines.length === LINES_MAX) break;
      const pause = slicer.next();
      if (pause === undefined) continue;
      await pause;
      if (this.#loaded !== loaded) return;
    }
    for (const line of lines) if (!this.#lines.includes(line)) logger.warn(line);
    this.#lines = lines;
    if (!areHostsKnown || lines.length > 0) this.#timer = clock.setTimer(() => void this.#check(loaded), RECHECK_MS);
  }
}

/**
 * Lists the sources that have not reported any hosts yet. An apparently missing host may belong to one of these
 * sources.
 */
export function listSilentSources(configs: readonly SourceConfig[], health: readonly SourceHealth[]): string[] {
  return configs
    .filter(({ name, type }) => {
      const { lastFrameMs = 0, hosts = 0 } = health.find((entry) => entry.name === name) ?? {};
      return type !== "scheduler" && lastFrameMs === 0 && hosts === 0;
    })
    .map(({ name }) => name);
}
