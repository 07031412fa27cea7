import type { Clock, Timer } from "../core/base/clock.js";
import { getErrorMessage } from "../core/base/errors.js";
import type { Logger, RateLimitedLog } from "../core/base/log.js";
import type { Expiry } from "./ingest/expiry.js";
import type { FrameLog } from "./samples/log/frame-log.js";
import type { Spill } from "./samples/spill/spill.js";
import type { RecentWindow } from "./samples/window/recent-window.js";
import type { Clusters } from "./state/clusters.js";
import type { SourceClusters } from "./state/source-clusters.js";

export interface HousekeepingOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limitedLog: RateLimitedLog;
  /** The sync interval. A power failure can lose only the frames received within this interval. */
  readonly syncMs: number;
  readonly spillEveryMs: number;
  readonly window: RecentWindow;
  /** The spill component; undefined if there is no archive. */
  readonly spill: Spill | undefined;
  readonly clusters: Clusters;
  readonly claims: SourceClusters;
  readonly expiry: Expiry;
}

/** Minimum time between checks for expired hosts. gmetad checks every 180 s, but our check is cheap. */
const EXPIRY_INTERVAL_MS_MIN = 10_000;

/**
 * Time between expiry checks when no frames arrive. It is longer than the usual 15 s polling interval because incoming
 * frames trigger checks anyway.
 */
const EXPIRY_INTERVAL_MS_MAX = 20_000;

/**
 * Pause between writes while the log is catching up, chosen so that two thirds of the time is available for other work.
 */
const CATCH_UP_PAUSE_MS = 10;

/**
 * Time budget per event-loop turn for writing the state to a new segment. Once started, a chunk is always written in
 * full.
 */
const STATE_SLICE_MS = 1;

/**
 * Performs background work between frames: syncs the log, continues writing the current state to it, starts spills,
 * deletes archived frames from the log, and removes expired hosts. All tasks share a single timer, which fires when the
 * earliest task is due. This minimizes thread wakeups, which account for most of the CPU time of a collector with few
 * hosts.
 */
export class Housekeeping {
  readonly #options: HousekeepingOptions;
  #timer: Timer | undefined;
  #timerMs = 0;
  #log: FrameLog | undefined;
  #isStopped = false;
  #lastExpiryMs = 0;
  /** When the last full flush to disk was requested. */
  #flushedMs = Number.NEGATIVE_INFINITY;
  #segmentEndedMs = 0;
  #loggedFailure: string | undefined;
  /** The newest frame that has been archived but is still in the log; 0 if there is none. */
  #truncateThrough = 0;

  constructor(options: HousekeepingOptions) {
    this.#options = options;
  }

  start(log: FrameLog): void {
    const nowMs = this.#options.clock.monotonicMs();
    this.#log = log;
    this.#segmentEndedMs = nowMs;
    this.#lastExpiryMs = nowMs;
    this.#scheduleTick();
  }

  /** Cancels the timer permanently. Idempotent. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Signals that something has changed and should be synced to disk soon. */
  notifyChanged(): void {
    this.#wakeWithin(this.#options.syncMs);
  }

  /** Signals that all frames up to and including `through` have been safely archived. */
  markArchived(through: number): void {
    const { window, logger, expiry } = this.#options;
    if (window.loss !== undefined)
      logger.error(window.loss, "memory was full: frames were dropped before they were archived");
    window.markArchived(through);
    expiry.trim();
    // Defer truncation to the next tick, because truncating the log involves a blocking sync. The tick first flushes
    // the log on another thread.
    this.#truncateThrough = through;
    this.#wakeWithin(0);
  }

  /** Deletes archived frames from the log. */
  truncateArchived(): void {
    if (this.#truncateThrough === 0) return;
    this.#log?.truncate(this.#truncateThrough);
    this.#truncateThrough = 0;
  }

  /** Schedules a tick no later than `delayMs` from now. Does nothing if the delay is Infinity. */
  #wakeWithin(delayMs: number): void {
    if (this.#isStopped || delayMs === Number.POSITIVE_INFINITY) return;
    const { clock } = this.#options;
    const atMs = clock.monotonicMs() + delayMs;
    if (this.#timer !== undefined && this.#timerMs <= atMs) return;
    this.#timer?.cancel();
    this.#timerMs = atMs;
    this.#timer = clock.setTimer(() => {
      this.#timer = undefined;
      this.#runGuarded(() => this.#tick());
    }, delayMs);
  }

  /**
   * Runs any work that is due. The log is first flushed on another thread so that syncing does not block the main
   * thread.
   */
  #tick(): void {
    const { clock, expiry } = this.#options;
    if (clock.monotonicMs() - this.#lastExpiryMs >= EXPIRY_INTERVAL_MS_MIN) {
      this.#lastExpiryMs = clock.monotonicMs();
      expiry.expire();
    }
    this.#log?.writeState(STATE_SLICE_MS);
    // A hung disk must not prevent hosts from expiring or the state from being written.
    this.#wakeWithin(this.#log?.isOpening === true ? CATCH_UP_PAUSE_MS : EXPIRY_INTERVAL_MS_MAX);
    if (this.#hasOnlyStateWrites(clock.monotonicMs())) return;
    if (this.#log?.flush(() => this.#runGuarded(() => this.#afterFlush())) !== true) this.#afterFlush();
  }

  /** Whether the only unsynced writes are state chunks. State chunks do not need a sync of their own. */
  #hasOnlyStateWrites(nowMs: number): boolean {
    if (
      this.#log?.isOpening === true &&
      this.#truncateThrough === 0 &&
      nowMs - this.#flushedMs < this.#options.syncMs
    ) {
      return true;
    }
    this.#flushedMs = nowMs;
    return false;
  }

  #afterFlush(): void {
    const { spill, clusters, expiry, claims } = this.#options;
    const log = this.#log;
    if (log === undefined || this.#isStopped) return;
    this.#logFailure(log.failure?.message);
    log.sync();
    this.#logFailure(log.failure?.message);
    this.truncateArchived();
    expiry.trim();
    spill?.tick(clusters.frameNumber);
    if (spill === undefined) this.#truncateWithoutArchive(log);
    claims.save();
    this.#scheduleTick();
  }

  /** Schedules a fallback tick in case no frame arrives. Each frame requests its own tick. */
  #scheduleTick(): void {
    const { clock, syncMs, spillEveryMs, spill } = this.#options;
    const truncateInMs = this.#segmentEndedMs + spillEveryMs - clock.monotonicMs();
    const dueInMs = this.#log?.failure === undefined ? (spill?.dueInMs ?? truncateInMs) : 0;
    this.#wakeWithin(this.#lastExpiryMs + EXPIRY_INTERVAL_MS_MAX - clock.monotonicMs());
    this.#wakeWithin(
      this.#log?.isCatchingUp === true || this.#log?.isOpening === true ? CATCH_UP_PAUSE_MS : Math.max(syncMs, dueInMs),
    );
  }

  #logFailure(message: string | undefined): void {
    if (message === this.#loggedFailure) return;
    const { logger, syncMs } = this.#options;
    this.#loggedFailure = message;
    if (message !== undefined) logger.error(`frame log: ${message}; retrying every ${syncMs} ms`);
    else logger.info("frame log recovered; all frames still in memory have been written");
  }

  /** Truncates the log when there is no archive, so that it keeps only the frames in the window. */
  #truncateWithoutArchive(log: FrameLog): void {
    const { clock, spillEveryMs, clusters, window } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#segmentEndedMs < spillEveryMs) return;
    this.#segmentEndedMs = nowMs;
    log.endSegment();
    log.truncate(Math.min(clusters.frameNumber, window.getOldestFrameNumber() - 1));
  }

  #runGuarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#options.limitedLog.warn(`timer ${getErrorMessage(error)}`, { err: error }, "BUG: a timer failed");
      this.#wakeWithin(this.#options.syncMs);
    }
  }
}
