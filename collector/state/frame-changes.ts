/**
 * Describes the new data in a frame. The cluster table computes these changes, and the log and the window store only
 * the new data.
 */
import type { Frame } from "../../core/model/hosts/frame.js";

export interface FrameChanges {
  /** Indexes of the frame's new cells, in ascending order. Only the first `newCount` elements are valid. */
  readonly newCells: Uint32Array;
  readonly newCount: number;
  /**
   * Indexes of the frame's new last-seen times, in ascending order. Elements beyond the corresponding count are unused.
   */
  readonly newSeen: Uint32Array;
  readonly newSeenCount: number;
}

/** Creates FrameChanges that mark an entire frame as new. One index array is reused for all frames. */
export class AllChanges {
  /** The sequence 0, 1, 2, and so on. */
  #indexes = new Uint32Array(0);

  forFrame(frame: Frame): FrameChanges {
    const count = Math.max(frame.count, frame.seenCount);
    if (this.#indexes.length < count) {
      this.#indexes = new Uint32Array(count * 2);
      for (let i = 0; i < this.#indexes.length; i++) this.#indexes[i] = i;
    }
    const indexes = this.#indexes;
    return { newCells: indexes, newCount: frame.count, newSeen: indexes, newSeenCount: frame.seenCount };
  }
}
