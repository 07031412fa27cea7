/**
 * A frame: values that belong together, either from one polled document, or everything that arrived on the multicast channel
 * within a second.
 *
 * Consists of parallel typed arrays that sources fill and reuse, so that no object is created for a sample.
 */

import { resized } from "../util/resized.js";
import type { ClusterIndex } from "./cluster-index.js";
import type { ReportedSummary } from "./summary.js";

/** Initial size. A frame doubles its size as needed, and keeps it when cleared. */
const FIRST_CAPACITY = 1024;

export class Frame {
  /** Defines the row and column numbers. */
  readonly index: ClusterIndex;
  /** Name of the source in the configuration. */
  readonly source: string;
  /** The frame is a complete document, in which every host of this cluster that the source knows was seen. */
  whole = false;
  /**
   * The values were measured by another machine, such as a BMC, so they do not show that the hosts are up. Only values of hosts
   * that were seen before are accepted.
   */
  fromOutside = false;
  /**
   * Times are those of the measurement. Otherwise they may be off by a second, and the same sample may return a second later.
   */
  hasExactTimes = false;
  /** When the values were current, epoch ms on the collector's clock. Triggers use this time. */
  timeMs = 0;

  /** `releases` of the index when the frame was begun. Columns that were reassigned since then are not part of this frame. */
  releases: number;

  /** Number of cells in use; the arrays are longer. */
  count = 0;
  rows = new Uint32Array(FIRST_CAPACITY);
  columns = new Uint32Array(FIRST_CAPACITY);
  /**
   * The number, or for a text column the index in `texts`. NaN: the sender had no finite number ("nan", "inf", or text although
   * the type is numeric). Like any other new value, NaN replaces the previous number; triggers treat it as unknown, and it is
   * returned as "nan". Values that were not sent have no cell.
   */
  values = new Float64Array(FIRST_CAPACITY);
  /** When the cell's value was taken, epoch ms. */
  timesMs = new Float64Array(FIRST_CAPACITY);
  /** Number of decimals as received, see number-text. 0 for text. */
  decimals = new Uint8Array(FIRST_CAPACITY);
  readonly texts: string[] = [];

  /** Number of hosts that were seen, even without values. */
  seenCount = 0;
  seenRows = new Uint32Array(64);
  seenTimesMs = new Float64Array(64);

  constructor(index: ClusterIndex, source: string) {
    this.index = index;
    this.releases = index.releases;
    this.source = source;
  }

  clear(): void {
    this.releases = this.index.releases;
    this.whole = false;
    this.fromOutside = false;
    this.hasExactTimes = false;
    this.count = 0;
    this.seenCount = 0;
    this.texts.length = 0;
  }

  pushNumber(row: number, column: number, value: number, timeMs: number, decimals: number): void {
    if (this.count === this.rows.length) this.#grow();
    const i = this.count++;
    this.rows[i] = row;
    this.columns[i] = column;
    this.values[i] = value;
    this.timesMs[i] = timeMs;
    this.decimals[i] = decimals;
  }

  pushText(row: number, column: number, text: string, timeMs: number): void {
    this.texts.push(text);
    this.pushNumber(row, column, this.texts.length - 1, timeMs, 0);
  }

  /** @param timeMs when the host was last seen, epoch ms */
  seen(row: number, timeMs: number): void {
    if (this.seenCount === this.seenRows.length) {
      this.seenRows = resized(this.seenRows, 2 * this.seenCount);
      this.seenTimesMs = resized(this.seenTimesMs, 2 * this.seenCount);
    }
    const i = this.seenCount++;
    this.seenRows[i] = row;
    this.seenTimesMs[i] = timeMs;
  }

  #grow(): void {
    const length = 2 * this.count;
    this.rows = resized(this.rows, length);
    this.columns = resized(this.columns, length);
    this.values = resized(this.values, length);
    this.timesMs = resized(this.timesMs, length);
    this.decimals = resized(this.decimals, length);
  }
}

/** Receives the data of all sources. */
export interface FrameSink {
  /**
   * Returns the index of a cluster, and creates it if needed.
   * @param source the source that reports the cluster, if its peer chooses the name
   * @returns undefined if the name is invalid, there are too many clusters, or it belongs to another source; the source then
   *   counts and skips the cluster
   */
  index(clusterName: string, source?: string): ClusterIndex | undefined;
  /** Accepts a frame. All data is copied before this returns, so the caller may immediately reuse the frame. */
  accept(frame: Frame): void;
  /** Accepts the summary of a grid or cluster that a source reports without hosts. It replaces the previous one. */
  acceptSummary(summaries: ReportedSummary): void;
  /**
   * Call after a complete document of the source has been passed on.
   * @returns a message for the source's health about data that was rejected because it belongs to another source
   */
  endDocument?(source: string): string | undefined;
}
