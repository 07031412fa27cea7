import type { FloatArena } from "../../core/model/history/float-arena.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series } from "../../core/model/history/series.js";
import { sortByTime } from "../samples/window/sort-by-time.js";

/**
 * Joins the raw samples of one series from the archive and the window. If the metric's kind has changed, only chunks of
 * the most recent kind are used.
 */
export class RawResponse {
  readonly #recent: Series | undefined;
  #chunks: Series[] = [];

  constructor(recent?: Series) {
    this.#recent = recent;
  }

  /** Adds a chunk from the archive. Chunks must be added in chronological order. */
  addOlder(chunk: Series): void {
    if (this.#chunks[0]?.kind !== chunk.kind) this.#chunks = [];
    this.#chunks.push(chunk);
  }

  /**
   * Returns the joined series, or undefined if there are no samples.
   * @param memory the arena from which the result arrays are allocated
   */
  finish(memory: FloatArena): Series | undefined {
    const recent = this.#recent;
    const includeOlder = recent === undefined || this.#chunks[0]?.kind === recent.kind;
    const chunks = [...(includeOlder ? this.#chunks : []), ...(recent === undefined ? [] : [recent])];
    // Samples are out of order after a merge. If two samples have the same timestamp, the sample from the window takes
    // precedence.
    const series = chunks.length < 2 ? chunks[0] : joinSeries(chunks, (count) => memory.take(count));
    return series && sortByTime(series);
  }
}
