import type { Clock } from "../../../core/base/clock.js";
import { getErrorCode } from "../../../core/base/errors.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { readLastUpdateS } from "./read-series.js";
import { findNewestFiles } from "./survey.js";

const CHECK_INTERVAL_MS = 60_000;
/**
 * How long the files may go without updates before gmetad is considered silent. gmetad writes on every poll, which is
 * every 15 s by default.
 */
const SILENT_AFTER_MS = 5 * 60_000;
/**
 * The silence threshold when rrdcached is in use. rrdcached can delay updates by an hour or more, depending on its
 * configuration.
 */
const SILENT_AFTER_DELAYED_MS = 2 * HOUR_MS;
/**
 * Ratio of the delay between file searches to the duration of a search. This keeps searching below 1% of the elapsed
 * time.
 */
const SEARCH_BACKOFF_FACTOR = 100;

/**
 * Checks whether gmetad is still updating the files that Grate reads. When gmetad stops, ganglia-web shows stale data
 * without any warning.
 */
export class GmetadWatch {
  readonly #directory: string;
  readonly #clock: Clock;
  #files: readonly string[] = [];
  #nextCheckMs = Number.NEGATIVE_INFINITY;
  #nextSearchMs = Number.NEGATIVE_INFINITY;
  #newestS = 0;
  /** When an update was last seen, in monotonic ms; undefined if no update has been seen since startup. */
  #lastWriteSeenMs: number | undefined;

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
  }

  /**
   * Returns the Unix time (in seconds) of the newest update if gmetad has gone silent. The files are checked at most
   * once a minute.
   * @param isDelayed whether rrdcached delays the updates
   * @returns 0 while updates are arriving; undefined if no update has been seen since startup, because a retired gmetad
   *   may have left the files behind
   */
  getSilentSinceS(isDelayed: boolean): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#nextCheckMs) this.#check(nowMs);
    if (this.#lastWriteSeenMs === undefined) return undefined;
    return nowMs - this.#lastWriteSeenMs < (isDelayed ? SILENT_AFTER_DELAYED_MS : SILENT_AFTER_MS) ? 0 : this.#newestS;
  }

  #check(nowMs: number): void {
    this.#nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    let newestS = readNewestUpdateS(this.#files);
    if (newestS <= this.#newestS && nowMs >= this.#nextSearchMs) {
      // The watched files may belong to hosts that have left, while other hosts' files are still being updated.
      this.#files = listRecentFiles(this.#directory);
      newestS = readNewestUpdateS(this.#files);
      this.#nextSearchMs = nowMs + SEARCH_BACKOFF_FACTOR * (this.#clock.monotonicMs() - nowMs);
    }
    if (newestS <= this.#newestS) return;
    if (this.#newestS > 0) this.#lastWriteSeenMs = nowMs;
    this.#newestS = newestS;
  }
}

/**
 * Lists the most recently written files. Returns an empty list if the directory is missing, for example because it is
 * not mounted.
 */
function listRecentFiles(directory: string): string[] {
  try {
    return findNewestFiles(directory);
  } catch (error) {
    if (getErrorCode(error) === "") throw error;
    return [];
  }
}

function readNewestUpdateS(paths: readonly string[]): number {
  return Math.max(0, ...paths.map((path) => readLastUpdateS(path) ?? 0));
}
