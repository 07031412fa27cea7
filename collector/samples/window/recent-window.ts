import { findFirstIndex } from "../../../core/base/first-index.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import type { FrameChanges } from "../../state/frame-changes.js";
import { FrameMemory } from "./frame-memory.js";
import { FramePacker } from "./frame-packer.js";
import type { CellVisitor, ClusterFrames, PackedFrame } from "./packed-frame.js";
import { SampleMemory } from "./sample-memory.js";
import { collectBatches } from "./series-batches.js";

/** Receives one sample of a column. In a text column, the value is NaN; in a numeric column, the text is "". */
export type ColumnVisitor = (row: number, timeMs: number, value: number, text: string) => void;

/** Receives one sample of a row. Values are passed as for ColumnVisitor. */
export type RowVisitor = (column: number, timeMs: number, value: number, text: string) => void;

export interface WindowOptions {
  /** Retention time. Older frames are removed once they are archived. */
  readonly windowMs: number;
  /** Memory limit. At the limit, the oldest frames are removed, even if they are not archived. */
  readonly bytesMax: number;
  /** Whether an archive is configured. If not, frames are removed as soon as they exceed the retention time. */
  readonly archiving: boolean;
}

/** Describes frames that were evicted under memory pressure before they were archived. */
export interface WindowLoss {
  readonly frames: number;
  readonly samples: number;
  /** Times of the first and last lost frames, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Measured memory overhead of a frame's JavaScript objects, excluding the packed data. */
const FRAME_OVERHEAD_BYTES = 500;

/**
 * Keeps each cluster's recent frames in memory, in the log's packed format (PACKED-FRAME.md), until they are archived
 * and have exceeded the retention time. Provides columns for queries and whole series for the archive.
 *
 * Frame numbers form a single sequence across all clusters, so "through frame n" has the same meaning for every
 * cluster.
 */
export class RecentWindow {
  readonly #options: WindowOptions;
  readonly #clusters = new Map<string, ClusterFrames>();
  readonly #memory = new FrameMemory();
  readonly #packer = new FramePacker((bytes) => this.#memory.take(bytes));
  /** Approximate memory in use. */
  bytes = 0;
  frames = 0;
  samples = 0;
  /** Number of the newest archived frame. All earlier frames are also archived. */
  archivedThrough = 0;
  /** Frames lost since the archive was last up to date; undefined if there are none. */
  loss: WindowLoss | undefined;
  /** Number of frames evicted early under memory pressure since startup. */
  shortenedFrames = 0;
  /** Number of evicted frames that had not been archived, and the number of samples in them. */
  lostFrames = 0;
  lostSamples = 0;

  constructor(options: WindowOptions) {
    this.#options = options;
  }

  /**
   * Whether unarchived frames use half of the memory limit. If so, a spill must run without waiting for the usual
   * interval.
   */
  get needsSpill(): boolean {
    const bytesMax = this.#options.bytesMax / 2;
    return this.#options.archiving && this.bytes > bytesMax && this.getUnarchivedStats().bytes > bytesMax;
  }

  /**
   * Adds a copy of the new cells of a frame.
   * @param number must be greater than that of all previous frames
   * @returns the packed frame for the log; callers must not retain it
   */
  add(frame: Frame, changes: FrameChanges, number: number): PackedFrame {
    const packed = this.#packer.pack(frame, changes, number);
    const cluster = this.#clusters.get(frame.index.name);
    if (cluster === undefined) this.#clusters.set(frame.index.name, { index: frame.index, frames: [packed] });
    else cluster.frames.push(packed);
    this.frames++;
    this.samples += packed.count;
    this.bytes += estimateBytes(packed);
    while (this.bytes > this.#options.bytesMax && this.frames > 1) {
      this.shortenedFrames++;
      this.#dropOldest(this.#findOldestCluster() as ClusterFrames);
    }
    return packed;
  }

  /**
   * Reads the samples of one metric with fromMs <= time < toMs, for many hosts. Samples are visited in order of
   * arrival, which is chronological unless the clock was set back. Hosts are interleaved. Does not allocate per sample.
   * @param visit receives the numeric value, or NaN and the string for a text column
   * @param rows the rows to read; all rows if undefined
   */
  readColumn(
    index: ClusterIndex,
    column: number,
    fromMs: number,
    toMs: number,
    visit: ColumnVisitor,
    rows?: ReadonlySet<number>,
  ): void {
    for (const frame of this.#selectFrames(index.name, fromMs, toMs)) {
      const visitCell = createCellVisitor(index, column, frame, fromMs, toMs, visit);
      if (rows === undefined) frame.readColumn(column, 0, Number.POSITIVE_INFINITY, visitCell);
      else for (const row of rows) frame.readColumn(column, row, row + 1, visitCell);
    }
  }

  /** Reads every metric of one host, like readColumn, from its first sample until `toMs`. */
  readRow(index: ClusterIndex, row: number, toMs: number, visit: RowVisitor): void {
    const fromMs = Number.NEGATIVE_INFINITY;
    for (const frame of this.#selectFrames(index.name, fromMs, toMs)) {
      for (const column of frame.columns()) {
        const visitCell: ColumnVisitor = (_row, timeMs, value, text) => visit(column, timeMs, value, text);
        frame.readColumn(column, row, row + 1, createCellVisitor(index, column, frame, fromMs, toMs, visitCell));
      }
    }
  }

  /** Returns the number of a cluster's oldest frame, or Infinity if there is none. */
  oldestFrame(index: ClusterIndex): number {
    return this.#clusters.get(index.name)?.frames[0]?.number ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the time of a cluster's oldest frame (epoch ms), or Infinity if there is none. */
  oldestTimeMs(index: ClusterIndex): number {
    return this.#clusters.get(index.name)?.frames[0]?.timeMs ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the number of unarchived frames, their memory usage, and the time of the oldest one. */
  getUnarchivedStats(): { frames: number; bytes: number; oldestMs: number } {
    const pending = { frames: 0, bytes: 0, oldestMs: Number.POSITIVE_INFINITY };
    for (const { frames } of this.#clusters.values()) {
      for (let i = frames.length - 1; i >= 0; i--) {
        const frame = frames[i] as PackedFrame;
        if (frame.number <= this.archivedThrough) break;
        pending.frames++;
        pending.bytes += estimateBytes(frame);
        pending.oldestMs = Math.min(pending.oldestMs, frame.timeMs);
      }
    }
    return pending;
  }

  /**
   * Yields all unarchived samples up to a frame as whole series, in parts of at most a hundred hosts. Other methods may
   * be called between two parts.
   * @param samplesMax approximate number of samples in a part
   * @param memory holds the times and values; newly allocated by default
   */
  *batches(through: number, samplesMax: number, memory = new SampleMemory()): Generator<SeriesBatch[]> {
    for (const cluster of [...this.#clusters.values()]) {
      yield* collectBatches(cluster, () => ({ after: this.archivedThrough, through }), samplesMax, memory);
    }
  }

  /** Records that everything up to this frame is archived and can be read from the archive. */
  markArchived(through: number): void {
    this.archivedThrough = Math.max(this.archivedThrough, through);
    this.loss = undefined;
  }

  /**
   * Removes old frames.
   * @returns the number of the newest frame removed, or 0 if no frame was removed
   */
  trim(nowMs: number): number {
    const oldestKeptMs = nowMs - this.#options.windowMs;
    let newestRemoved = 0;
    for (const cluster of this.#clusters.values()) {
      for (let [oldest] = cluster.frames; oldest !== undefined; [oldest] = cluster.frames) {
        const isSafe = !this.#options.archiving || oldest.number <= this.archivedThrough;
        if (oldest.timeMs >= oldestKeptMs || !isSafe) break;
        this.#dropOldest(cluster);
        newestRemoved = Math.max(newestRemoved, oldest.number);
      }
    }
    return newestRemoved;
  }

  /** Returns the number of the oldest frame in any cluster, or Infinity if there is none. */
  getOldestFrameNumber(): number {
    return this.#findOldestCluster()?.frames[0]?.number ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the first unarchived frame after the given number. Callers must not retain the frame. */
  nextFrame(after: number): { index: ClusterIndex; frame: PackedFrame } | undefined {
    const from = Math.max(after, this.archivedThrough);
    let next: { index: ClusterIndex; frame: PackedFrame } | undefined;
    for (const { index, frames } of this.#clusters.values()) {
      const frame = frames[findFirstIndex(0, frames.length, (i) => (frames[i] as PackedFrame).number > from)];
      if (frame !== undefined && frame.number < (next?.frame.number ?? Number.POSITIVE_INFINITY))
        next = { index, frame };
    }
    return next;
  }

  /** Yields the frames of a cluster that may have cells in the range. */
  *#selectFrames(cluster: string, fromMs: number, toMs: number): Generator<PackedFrame> {
    for (const frame of this.#clusters.get(cluster)?.frames ?? []) {
      if (frame.newestMs >= fromMs && frame.oldestMs < toMs) yield frame;
    }
  }

  #findOldestCluster(): ClusterFrames | undefined {
    let oldest: ClusterFrames | undefined;
    for (const cluster of this.#clusters.values()) {
      const number = cluster.frames[0]?.number ?? Number.POSITIVE_INFINITY;
      if (number < (oldest?.frames[0]?.number ?? Number.POSITIVE_INFINITY)) oldest = cluster;
    }
    return oldest;
  }

  #dropOldest({ frames }: ClusterFrames): void {
    const frame = frames.shift();
    if (frame === undefined) return;
    const { number, timeMs, count } = frame;
    this.bytes -= estimateBytes(frame);
    this.#memory.release(frame.bytes, this.bytes);
    this.frames--;
    this.samples -= count;
    if (number <= this.archivedThrough || !this.#options.archiving) return;
    this.lostFrames++;
    this.lostSamples += count;
    const loss = this.loss ?? { frames: 0, samples: 0, fromMs: timeMs, toMs: timeMs };
    this.loss = {
      frames: loss.frames + 1,
      samples: loss.samples + count,
      fromMs: Math.min(loss.fromMs, timeMs),
      toMs: Math.max(loss.toMs, timeMs),
    };
  }
}

function estimateBytes({ bytes, texts }: PackedFrame): number {
  return FRAME_OVERHEAD_BYTES + bytes.buffer.byteLength + texts.reduce((sum, text) => sum + 2 * text.length, 0);
}

/** Wraps a visitor so that it receives only the cells within the time range. */
function createCellVisitor(
  index: ClusterIndex,
  column: number,
  { texts }: PackedFrame,
  fromMs: number,
  toMs: number,
  visit: ColumnVisitor,
): CellVisitor {
  const isText = index.columnFacts(column).kind === "text";
  return (row, timeMs, value) => {
    if (timeMs < fromMs || timeMs >= toMs) return;
    if (isText) visit(row, timeMs, Number.NaN, texts[value] ?? "");
    else visit(row, timeMs, value, "");
  };
}
