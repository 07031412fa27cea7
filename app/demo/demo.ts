import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { systemClock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { getThisMorningMs } from "../../sensors/emulated/scenario.js";
import { openStorage } from "../../storage/open.js";
import { getSite } from "../../triggers/notify/facts.js";
import { Viewer } from "../../viewer/viewer.js";
import { type RunningCollector, startCollector } from "../collector/collector.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import type { Service } from "../process/service.js";
import { readVersion } from "../process/version.js";
import { createViewerTokenReader } from "../state/control-token.js";
import { CatchUpClock } from "./catch-up-clock.js";
import { generateDemoConfiguration } from "./configuration.js";
import type { ReservedPorts } from "./demo-ports.js";
import { scheduleAdminActions } from "./people.js";
import { createTerminalReceiver } from "./terminal-receiver.js";
import { openUnsyncedLogFiles } from "./unsynced-files.js";

/**
 * Length of the generated history: one day, plus a few earlier hours that the pages use as a baseline for the most
 * recent hours.
 */
const HISTORY_MS = 30 * HOUR_MS;
/**
 * Amount of history required before the simulated slowdown, so that the slowdown can be compared with the same hour on
 * the previous day.
 */
const SLOW_HOUR_LOOKBACK_MS = 25 * HOUR_MS;

/**
 * Interval between historical samples. It is shorter than both the step of a one-day chart (five minutes) and the time
 * after which load_one becomes stale (280 s).
 */
const STEP_MS = 4 * 60_000;

export interface DemoOptions {
  readonly hosts: number;
  readonly hasShortJobs?: boolean;
  readonly publicDir: string;
  readonly logger: Logger;
  /** Called with one line for each notification. */
  readonly print: (line: string) => void;
  /** Called with the fraction of the simulated day that has elapsed, from 0 to 1. */
  readonly onProgress: (fraction: number) => void;
}

/**
 * Runs all of Grate against an emulated cluster. To produce history, alerts and notifications, the collector starts a
 * day in the past and fast-forwards its clock. The web UI is served once the clock has caught up with real time.
 */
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

  /** The directory that contains all of the demo's files. It is created on first use. */
  get directory(): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), "grate-demo-"));
    return this.#directory;
  }

  get configurationFile(): string {
    return join(this.directory, "grate.yaml");
  }

  /** The file that records the notifications that would have been sent. */
  get notificationsFile(): string {
    return join(this.directory, "notifications.txt");
  }

  /** Whether the web UI is being served. */
  get isRunning(): boolean {
    return this.#viewer !== undefined && !this.#stopping.signal.aborted;
  }

  /** Starts the demo. Resolves once the web UI is available or the demo has been stopped. */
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

  /** Deletes all of the demo's files. Must be called last. */
  remove(): void {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }

  async #start({ ports, release }: ReservedPorts): Promise<void> {
    const { hosts, publicDir, logger, onProgress } = this.#options;
    const { signal } = this.#stopping;
    const asOfMs = systemClock.nowMs();
    const historyMs = Math.max(HISTORY_MS, asOfMs - getThisMorningMs(asOfMs) + SLOW_HOUR_LOOKBACK_MS);
    const clock = new CatchUpClock(systemClock, asOfMs - historyMs);
    const drainedDir = join(this.directory, "drained");
    mkdirSync(drainedDir);
    writeFileSync(this.configurationFile, generateDemoConfiguration(this.#options, asOfMs, ports, drainedDir), {
      mode: 0o600,
    });
    const { config } = loadCollectorConfiguration(this.configurationFile);
    await release("dump", "query", "control");
    this.#collector = await this.#startCollector(config, clock);
    scheduleAdminActions(this.#collector.reporting(), hosts, asOfMs, clock);
    await clock.catchUp(STEP_MS, signal, () => onProgress(1 - (asOfMs - clock.nowMs()) / historyMs));
    if (signal.aborted) return;
    this.#collector.requestSpill();
    const token = createViewerTokenReader(this.directory, logger);
    const tokenFile = join(this.directory, VIEWER_TOKEN_FILE);
    const { links, infra } = config;
    const parts = { clock: systemClock, logger, publicDir, version: readVersion(), token, tokenFile, links, infra };
    this.#viewer = new Viewer(config.viewer, parts);
    await release("pages");
    await this.#viewer.start();
  }

  async #startCollector(config: ReturnType<typeof loadCollectorConfiguration>["config"], clock: CatchUpClock) {
    const { logger, print } = this.#options;
    const stateDir = this.directory;
    // Use the system clock, because disk operations take real time.
    const storage = await openStorage({ stateDir, config: config.storage, logger, clock: systemClock });
    const receiver = createTerminalReceiver({ file: this.notificationsFile, site: getSite(config), print });
    return startCollector({
      config,
      file: this.configurationFile,
      stateDir,
      storage,
      clock,
      logger,
      logFiles: openUnsyncedLogFiles,
      receivers: new Map([["terminal", receiver]]),
    });
  }
}
