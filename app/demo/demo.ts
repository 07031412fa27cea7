/**
 * The whole product on an emulated cluster. The collector starts a day in the past, with a clock that runs as fast as the
 * machine allows, so that there are history, alerts and notifications. Then the pages are served.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { thisMorningMs } from "../../sensors/emulated/scenario.js";
import { openStorage } from "../../storage/open.js";
import { siteOf } from "../../triggers/notify/facts.js";
import { Viewer } from "../../viewer/viewer.js";
import { type RunningCollector, startCollector } from "../collector/collector.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import type { Service } from "../process/service.js";
import { readVersion } from "../process/version.js";
import { viewerTokenOf } from "../state/control-token.js";
import { CatchUpClock } from "./catch-up-clock.js";
import { demoConfiguration } from "./configuration.js";
import type { ReservedPorts } from "./demo-ports.js";
import { letPeopleWork } from "./people.js";
import { terminalReceiver } from "./terminal-receiver.js";
import { unsyncedLogFiles } from "./unsynced-files.js";

/** A day, plus the hours before it, with which pages compare the newest ones. */
const PAST_MS = 30 * HOUR_MS;
/** The slow hour is compared with the same hour of the day before. */
const BEFORE_SLOW_MS = 25 * HOUR_MS;

/** Interval between past values: a chart of a day has one point every five minutes, and load_one is overdue after 280 s. */
const STEP_MS = 4 * 60_000;

export interface DemoOptions {
  readonly hosts: number;
  readonly hasShortJobs?: boolean;
  readonly publicDir: string;
  readonly logger: Logger;
  /** Gets a line for each notification. */
  readonly print: (line: string) => void;
  /** Called with the part of the day that has passed, 0 to 1. */
  readonly onProgress: (part: number) => void;
}

export class Demo implements Service {
  readonly #options: DemoOptions;
  readonly #stopping = new AbortController();
  #directory: string | undefined;
  #started: Promise<void> | undefined;
  #collector: RunningCollector | undefined;
  #viewer: Viewer | undefined;

  constructor(options: DemoOptions) {
    this.#options = options;
  }

  /** Contains all files of the demo. Created on first use. */
  get directory(): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), "grate-demo-"));
    return this.#directory;
  }

  get configurationFile(): string {
    return join(this.directory, "grate.yaml");
  }

  /** Notifications that would have been sent. */
  get notificationsFile(): string {
    return join(this.directory, "notifications.txt");
  }

  /** The pages are served. */
  get isRunning(): boolean {
    return this.#viewer !== undefined && !this.#stopping.signal.aborted;
  }

  /** Resolves when the pages are served, or when the demo was stopped. */
  start(reserved: ReservedPorts): Promise<void> {
    this.#started ??= this.#start(reserved);
    return this.#started;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#started?.catch(() => {});
    await this.#viewer?.stop();
    await this.#collector?.stop();
  }

  /** Deletes all files. Must be called last. */
  remove(): void {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }

  async #start({ ports, release }: ReservedPorts): Promise<void> {
    const { hosts, publicDir, logger, onProgress } = this.#options;
    const { signal } = this.#stopping;
    const asOfMs = systemClock.nowMs();
    const pastMs = Math.max(PAST_MS, asOfMs - thisMorningMs(asOfMs) + BEFORE_SLOW_MS);
    const clock = new CatchUpClock(systemClock, asOfMs - pastMs);
    const drained = join(this.directory, "drained");
    mkdirSync(drained);
    writeFileSync(this.configurationFile, demoConfiguration(this.#options, asOfMs, ports, drained), { mode: 0o600 });
    const { config } = loadCollectorConfiguration(this.configurationFile);
    await release("dump", "query", "control");
    this.#collector = await this.#startCollector(config, clock);
    letPeopleWork(this.#collector.reporting(), hosts, asOfMs, clock);
    await clock.catchUp(STEP_MS, signal, () => onProgress(1 - (asOfMs - clock.nowMs()) / pastMs));
    if (signal.aborted) return;
    this.#collector.requestSpill();
    const token = viewerTokenOf(this.directory, logger);
    const { links, infra } = config;
    const parts = { clock: systemClock, logger, publicDir, version: readVersion(), token, links, infra };
    this.#viewer = new Viewer(config.viewer, parts);
    await release("pages");
    await this.#viewer.start();
  }

  async #startCollector(config: ReturnType<typeof loadCollectorConfiguration>["config"], clock: CatchUpClock) {
    const { logger, print } = this.#options;
    const stateDir = this.directory;
    // Disk operations take real time.
    const storage = await openStorage({ stateDir, config: config.storage, logger, clock: systemClock });
    const receiver = terminalReceiver({ file: this.notificationsFile, site: siteOf(config), print });
    return startCollector({
      config,
      file: this.configurationFile,
      stateDir,
      storage,
      clock,
      logger,
      logFiles: unsyncedLogFiles,
      receivers: new Map([["terminal", receiver]]),
    });
  }
}
