/**
 * Writes records as in the frame log (LOG-FORMAT.md) for another process: the frames that are not archived yet, the current
 * state, and then each new frame. Records are created on demand, so a slow reader needs no buffer: its frames are still in the
 * window.
 */
import type { Clusters } from "../../state/clusters.js";
import type { RecentWindow } from "../window/recent-window.js";
import { type RecordSink, SegmentWriter } from "./segment-writer.js";

export class FrameFeed {
  readonly #clusters: Clusters;
  readonly #window: RecentWindow;
  readonly #writer: SegmentWriter;
  /** undefined before the first record. */
  #pieces: Iterator<void> | undefined;
  #archivedThrough = 0;
  #writtenThrough = 0;

  constructor(clusters: Clusters, window: RecentWindow, sink: RecordSink) {
    this.#clusters = clusters;
    this.#window = window;
    this.#writer = new SegmentWriter(sink);
  }

  /** Writes the next records. @returns false if there are none at the moment */
  next(): boolean {
    const { archivedThrough } = this.#window;
    // Starts over after each spill, so that the reader drops archived frames and removed hosts.
    if (this.#pieces === undefined || archivedThrough !== this.#archivedThrough) {
      this.#archivedThrough = archivedThrough;
      this.#writtenThrough = 0;
      this.#writer.begin(this.#clusters.frameNumber);
      this.#pieces = this.#writer.state(this.#clusters.tables());
    }
    const next = this.#window.nextFrame(this.#writtenThrough);
    if (next === undefined) return this.#pieces.next().done !== true;
    this.#writer.appendFrame(next.index, next.frame);
    this.#writtenThrough = next.frame.number;
    return true;
  }
}
