import type { Clusters } from "../../state/clusters.js";
import type { RecentWindow } from "../window/recent-window.js";
import { type RecordSink, SegmentWriter } from "./segment-writer.js";

/**
 * Streams records to another process in the frame log format (see LOG-FORMAT.md): first the unarchived frames, then the
 * current state, and then each new frame. Records are generated on demand from the window, so no buffering is needed
 * for a slow reader.
 */
export class FrameFeed {
  readonly #clusters: Clusters;
  readonly #window: RecentWindow;
  readonly #writer: SegmentWriter;
  /** Iterator that writes one chunk of the state per step; undefined before the first record. */
  #stateChunks: Iterator<void> | undefined;
  #archivedThrough = 0;
  #writtenThrough = 0;

  constructor(clusters: Clusters, window: RecentWindow, sink: RecordSink) {
    this.#clusters = clusters;
    this.#window = window;
    this.#writer = new SegmentWriter(sink);
  }

  /**
   * Writes the next records.
   * @returns false if no records are currently available
   */
  next(): boolean {
    const { archivedThrough } = this.#window;
    // Start over after each spill, so that the reader drops archived frames and removed hosts.
    if (this.#stateChunks === undefined || archivedThrough !== this.#archivedThrough) {
      this.#archivedThrough = archivedThrough;
      this.#writtenThrough = 0;
      this.#writer.begin(this.#clusters.frameNumber);
      this.#stateChunks = this.#writer.writeState(this.#clusters.tables());
    }
    const next = this.#window.nextFrame(this.#writtenThrough);
    if (next === undefined) return this.#stateChunks.next().done !== true;
    this.#writer.appendFrame(next.index, next.frame);
    this.#writtenThrough = next.frame.number;
    return true;
  }
}
