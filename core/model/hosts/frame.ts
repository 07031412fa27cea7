import { resizeArray } from "../util/resize-array.js";
import type { ClusterIndex } from "./cluster-index.js";
import type { ReportedSummary } from "./summary.js";

/** Initial capacity. A frame doubles its capacity as needed, and retains it when cleared. */
const INITIAL_CAPACITY = 1024;

/**
 * A batch of related values: either the contents of one polled document, or everything that arrived on the multicast
 * channel within one second.
 *
 * A frame consists of parallel typed arrays that sources fill and reuse, so that no object is created per sample.
 */
export class Frame {
  /** The index that defines the row and column numbers. */
  readonly index: ClusterIndex;
  /** Name of the source in the configuration. */
  readonly source: string;
  /** Whether the frame is a complete document, which lists every host in this cluster that is known to the source. */
  whole = false;
  /**
   * Whether the values were measured by another device, such as a BMC. Such values do not prove that a host is up, and
   * are only accepted for hosts that are already known.
   */
  fromOutside = false;
  /**
   * Whether the timestamps are exact measurement times. If not, they may be off by a second, and the same sample may
   * reappear a second later.
   */
  hasExactTimes = false;
  /** When the values were current, epoch ms on the collector's clock. Triggers use this time. */
  timeMs = 0;

  /**
   * The value of the index's `releases` when the frame was started. Columns that have been reassigned since then are
   * not part of this frame.
   */
  releases: number;

  /** Number of cells in use; the arrays are longer. */
  count = 0;
  rows = new Uint32Array(INITIAL_CAPACITY);
  columns = new Uint32Array(INITIAL_CAPACITY);
  /**
   * Each cell's number or, for a text column, its index in `texts`. NaN means that the sender had no finite number
   * ("nan", "inf", or text for a numeric type). Like any other new value, NaN replaces the previous number; triggers
   * treat it as unknown, and it is returned as "nan". Values that were not sent have no cell.
   */
  values = new Float64Array(INITIAL_CAPACITY);
  /** When each cell's value was measured, in epoch ms. */
  timesMs = new Float64Array(INITIAL_CAPACITY);
  /** Number of decimal places as received (see number-text.ts); 0 for text. */
  decimals = new Uint8Array(INITIAL_CAPACITY);
  readonly texts: string[] = [];

  /** Number of hosts seen, including those that sent no values. */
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

  /**
   * Records that a host was seen.
   * @param timeMs when the host was last seen, epoch ms
   */
  markSeen(row: number, timeMs: number): void {
    if (this.seenCount === this.seenRows.length) {
      this.seenRows = resizeArray(this.seenRows, 2 * this.seenCount);
      this.seenTimesMs = resizeArray(this.seenTimesMs, 2 * this.seenCount);
    }
    const i = this.seenCount++;
    this.seenRows[i] = row;
    this.seenTimesMs[i] = timeMs;
  }

  #grow(): void {
    const length = 2 * this.count;
    this.rows = resizeArray(this.rows, length);
    this.columns = resizeArray(this.columns, length);
    this.values = resizeArray(this.values, length);
    this.timesMs = resizeArray(this.timesMs, length);
    this.decimals = resizeArray(this.decimals, length);
  }
}

/** Receives the data from all sources. */
export interface FrameSink {
  /**
   * Returns a cluster's index, creating it if needed.
   * @param source the source that reports the cluster; only passed if the cluster name comes from the remote side
   * @returns undefined if the name is invalid, there are too many clusters, or the cluster belongs to another source;
   *   the source then skips the cluster and counts it as skipped
   */
  index(clusterName: string, source?: string): ClusterIndex | undefined;
  /** Accepts a frame. All data is copied before this returns, so the caller may immediately reuse the frame. */
  accept(frame: Frame): void;
  /** Accepts the summary of a grid or cluster that a source reports without hosts, replacing the previous summary. */
  acceptSummary(summaries: ReportedSummary): void;
  /**
   * Called after a complete document from the source has been delivered.
   * @returns a health message for the source if some of its data was rejected because it belongs to another source
   */
  endDocument?(source: string): string | undefined;
}
