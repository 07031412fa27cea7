/** Joins what an archive and the window have of one series. */
import type { FloatPieces } from "../../core/model/history/float-pieces.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series } from "../../core/model/history/series.js";
import { inOrder } from "../samples/window/in-order.js";

/** Raw samples. If the metric changed its kind, only pieces of the newest kind count. */
export class RawAnswer {
  readonly #recent: Series | undefined;
  #pieces: Series[] = [];

  constructor(recent?: Series) {
    this.#recent = recent;
  }

  /** Pieces come in order of time. */
  addOlder(piece: Series): void {
    if (this.#pieces[0]?.kind !== piece.kind) this.#pieces = [];
    this.#pieces.push(piece);
  }

  /** @param memory for its arrays */
  finish(memory: FloatPieces): Series | undefined {
    const recent = this.#recent;
    const olderCounts = recent === undefined || this.#pieces[0]?.kind === recent.kind;
    const pieces = [...(olderCounts ? this.#pieces : []), ...(recent === undefined ? [] : [recent])];
    // After a merge, samples are not in order. Of two with the same time, the last is kept: the window's.
    const series = pieces.length < 2 ? pieces[0] : joinSeries(pieces, (count) => memory.take(count));
    return series && inOrder(series);
  }
}
