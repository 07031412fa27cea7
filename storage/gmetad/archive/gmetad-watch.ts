/**
 * Checks whether gmetad still updates the files that Grate reads. If it does not, ganglia-web shows old data without a
 * warning.
 */

import type { Clock } from "../../../core/base/clock.js";
import { codeOf } from "../../../core/base/errors.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { lastUpdateOf } from "./read-series.js";
import { newestFiles } from "./survey.js";

const CHECK_EVERY_MS = 60_000;
/** gmetad writes with each poll, every 15 s by default. */
const SILENT_AFTER_MS = 5 * 60_000;
/** rrdcached may delay updates by an hour, or more if configured. */
const SILENT_AFTER_HELD_MS = 2 * HOUR_MS;
/** At most a hundredth of the time is spent searching for files. */
const SEARCH_SHARE = 100;

export class GmetadWatch {
  readonly #directory: string;
  readonly #clock: Clock;
  #files: readonly string[] = [];
  #lookAtMs = Number.NEGATIVE_INFINITY;
  #searchAtMs = Number.NEGATIVE_INFINITY;
  #newestS = 0;
  /** When an update was last noticed, monotonic; undefined if there was none since the start. */
  #writingMs: number | undefined;

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
  }

  /**
   * Checks the files at most once a minute.
   * @param isHeld whether rrdcached delays the updates
   * @returns time of the newest update, epoch seconds; 0 while updates arrive; undefined if there was none since the start,
   *   because a retired gmetad may have left the files
   */
  silentSinceS(isHeld: boolean): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#lookAtMs) this.#check(nowMs);
    if (this.#writingMs === undefined) return undefined;
    return nowMs - this.#writingMs < (isHeld ? SILENT_AFTER_HELD_MS : SILENT_AFTER_MS) ? 0 : this.#newestS;
  }

  #check(nowMs: number): void {
    this.#lookAtMs = nowMs + CHECK_EVERY_MS;
    let newestS = newestUpdateS(this.#files);
    if (newestS <= this.#newestS && nowMs >= this.#searchAtMs) {
      // The hosts of these files may have left, while files of others are updated.
      this.#files = filesNow(this.#directory);
      newestS = newestUpdateS(this.#files);
      this.#searchAtMs = nowMs + SEARCH_SHARE * (this.#clock.monotonicMs() - nowMs);
    }
    if (newestS <= this.#newestS) return;
    if (this.#newestS > 0) this.#writingMs = nowMs;
    this.#newestS = newestS;
  }
}

/** Returns no files if the directory is missing, for example not mounted. */
function filesNow(directory: string): string[] {
  try {
    return newestFiles(directory);
  } catch (error) {
    if (codeOf(error) === "") throw error;
    return [];
  }
}

function newestUpdateS(paths: readonly string[]): number {
  return Math.max(0, ...paths.map((path) => lastUpdateOf(path) ?? 0));
}
