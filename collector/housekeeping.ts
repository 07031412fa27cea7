/**
 * Work between frames: syncs the log, continues its copy of the current state, starts spills, cuts archived frames from the
 * log, and removes expired hosts. A single timer fires when the earliest of these is due: each timer wakes a thread that could
 * sleep, and a collector with few hosts spends most of its CPU time on timers.
 */
import type { Clock, Timer } from "../core/base/clock.js";
import { messageOf } from "../core/base/errors.js";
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
  /** A power cut loses at most the frames of this period. */
  readonly syncMs: number;
  readonly spillEveryMs: number;
  readonly window: RecentWindow;
  /** undefined without an archive. */
  readonly spill: Spill | undefined;
  readonly clusters: Clusters;
  readonly claims: SourceClusters;
  readonly expiry: Expiry;
}

/** Least time between two checks for expired hosts. gmetad checks every 180 s, but ours costs little. */
const EXPIRY_MS_MIN = 10_000;

/** Without frames. Longer than the usual polling interval of 15 s, because frames wake us anyway. */
const EXPIRY_MS_MAX = 20_000;

/** Pause while the log catches up on what it missed; leaves two thirds of the time to others. */
const CATCH_UP_PAUSE_MS = 10;

/** Time per turn for writing the state to a new segment; a piece that has begun is always finished. */
const STATE_MS = 1;

export class Housekeeping {
  readonly #options: HousekeepingOptions;
  #timer: Timer | undefined;
  #timerMs = 0;
  #log: FrameLog | undefined;
  #isStopped = false;
  #expiredMs = 0;
  /** When the disk was last asked to sync everything. */
  #flushedMs = Number.NEGATIVE_INFINITY;
  #segmentEndedMs = 0;
  #loggedFailure: string | undefined;
  /** Frames up to this one are archived, but still in the log; 0: none. */
  #cutThrough = 0;

  constructor(options: HousekeepingOptions) {
    this.#options = options;
  }

  start(log: FrameLog): void {
    const nowMs = this.#options.clock.monotonicMs();
    this.#log = log;
    this.#segmentEndedMs = nowMs;
    this.#expiredMs = nowMs;
    this.#planTick();
  }

  /** Cancels the timer for good. Idempotent. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Something has changed and should be on disk soon. */
  changed(): void {
    this.#wakeWithin(this.#options.syncMs);
  }

  /** Frames up to this one are safe in the archive. */
  archived(through: number): void {
    const { window, logger, expiry } = this.#options;
    if (window.loss !== undefined)
      logger.error(window.loss, "memory was full: frames were dropped before they were archived");
    window.archived(through);
    expiry.trim();
    // Cutting the log also syncs it. In the tick, another thread flushes the log first.
    this.#cutThrough = through;
    this.#wakeWithin(0);
  }

  /** Deletes archived frames from the log. */
  cutArchived(): void {
    if (this.#cutThrough === 0) return;
    this.#log?.cut(this.#cutThrough);
    this.#cutThrough = 0;
  }

  /** @param delayMs at the latest; Infinity does nothing */
  #wakeWithin(delayMs: number): void {
    if (this.#isStopped || delayMs === Number.POSITIVE_INFINITY) return;
    const { clock } = this.#options;
    const atMs = clock.monotonicMs() + delayMs;
    if (this.#timer !== undefined && this.#timerMs <= atMs) return;
    this.#timer?.cancel();
    this.#timerMs = atMs;
    this.#timer = clock.setTimer(() => {
      this.#timer = undefined;
      this.#guarded(() => this.#tick());
    }, delayMs);
  }

  /** Flushes in another thread first, so that syncing does not block this one. */
  #tick(): void {
    const { clock, expiry } = this.#options;
    if (clock.monotonicMs() - this.#expiredMs >= EXPIRY_MS_MIN) {
      this.#expiredMs = clock.monotonicMs();
      expiry.expire();
    }
    this.#log?.writeState(STATE_MS);
    // A hanging disk must not stop hosts from expiring or the state from being written.
    this.#wakeWithin(this.#log?.isOpening === true ? CATCH_UP_PAUSE_MS : EXPIRY_MS_MAX);
    if (this.#isOnlyState(clock.monotonicMs())) return;
    if (this.#log?.flush(() => this.#guarded(() => this.#afterFlush())) !== true) this.#afterFlush();
  }

  /** Whether only pieces of the state were written: these are not synced one by one. */
  #isOnlyState(nowMs: number): boolean {
    if (this.#log?.isOpening === true && this.#cutThrough === 0 && nowMs - this.#flushedMs < this.#options.syncMs) {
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
    this.cutArchived();
    expiry.trim();
    spill?.tick(clusters.frameNumber);
    if (spill === undefined) this.#cutWithoutArchive(log);
    claims.save();
    this.#planTick();
  }

  /** Plans the next tick in case there is no frame; each frame requests its own. */
  #planTick(): void {
    const { clock, syncMs, spillEveryMs, spill } = this.#options;
    const cutInMs = this.#segmentEndedMs + spillEveryMs - clock.monotonicMs();
    const inMs = this.#log?.failure === undefined ? (spill?.dueInMs ?? cutInMs) : 0;
    this.#wakeWithin(this.#expiredMs + EXPIRY_MS_MAX - clock.monotonicMs());
    this.#wakeWithin(
      this.#log?.isCatchingUp === true || this.#log?.isOpening === true ? CATCH_UP_PAUSE_MS : Math.max(syncMs, inMs),
    );
  }

  #logFailure(message: string | undefined): void {
    if (message === this.#loggedFailure) return;
    const { logger, syncMs } = this.#options;
    this.#loggedFailure = message;
    if (message !== undefined) logger.error(`frame log: ${message}; trying again every ${syncMs} ms`);
    else logger.info("frame log is written again, with all that memory had kept");
  }

  /** Without an archive, the log keeps only the frames in the window. */
  #cutWithoutArchive(log: FrameLog): void {
    const { clock, spillEveryMs, clusters, window } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#segmentEndedMs < spillEveryMs) return;
    this.#segmentEndedMs = nowMs;
    log.endSegment();
    log.cut(Math.min(clusters.frameNumber, window.oldestNumber() - 1));
  }

  #guarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#options.limitedLog.warn(`timer ${messageOf(error)}`, { err: error }, "BUG: a timer failed");
      this.#wakeWithin(this.#options.syncMs);
    }
  }
}
