/** What is new in a frame: determined by the table, kept by the log and the window. */
import type { Frame } from "../../core/model/hosts/frame.js";

export interface FrameChanges {
  /** Indexes of cells in the frame, ascending; the array is longer than the count. */
  readonly newCells: Uint32Array;
  readonly newCount: number;
  /** Indexes of newly seen hosts in the frame, ascending; the array is longer than the count. */
  readonly newSeen: Uint32Array;
  readonly newSeenCount: number;
}

/** For frames in which everything is new; reuses its array. */
export class AllChanges {
  /** 0, 1, 2 ... */
  #indexes = new Uint32Array(0);

  of(frame: Frame): FrameChanges {
    const count = Math.max(frame.count, frame.seenCount);
    if (this.#indexes.length < count) {
      this.#indexes = new Uint32Array(count * 2);
      for (let i = 0; i < this.#indexes.length; i++) this.#indexes[i] = i;
    }
    const indexes = this.#indexes;
    return { newCells: indexes, newCount: frame.count, newSeen: indexes, newSeenCount: frame.seenCount };
  }
}
