/**
 * Keeps recent frames in memory, packed as in the log (PACKED-FRAME.md), by cluster, until they are old and archived.
 * Returns columns for queries, and whole series for the archive.
 *
 * Frames of all clusters are numbered together, so "through frame n" means the same for every cluster.
 */
import { firstIndex } from "../../../core/base/first-index.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import type { FrameChanges } from "../../state/frame-changes.js";
import { FrameMemory } from "./frame-memory.js";
import { FramePacker } from "./frame-packer.js";
import type { CellVisitor, ClusterFrames, PackedFrame } from "./packed-frame.js";
import { SampleMemory } from "./sample-memory.js";
import { collectBatches } from "./series-batches.js";

/** In a text column, the value is NaN; in a numeric column, the text is "". */
export type ColumnVisitor = (row: number, timeMs: number, value: number, text: string) => void;

/** Like ColumnVisitor, for one row. */
export type RowVisitor = (column: number, timeMs: number, value: number, text: string) => void;

export interface WindowOptions {
  /** Older frames are removed once they are archived. */
  readonly windowMs: number;
  /** Memory limit. At the limit, the oldest frames are removed, even if they are not archived. */
  readonly bytesMax: number;
  /** false: there is no archive, and frames are removed when they are old. */
  readonly archiving: boolean;
}

/** Frames removed for lack of memory before they were archived. */
export interface WindowLoss {
  readonly frames: number;
  readonly samples: number;
  /** Times of the first and last of these frames, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Size of a frame's objects besides its bytes, measured. */
const FRAME_OVERHEAD_BYTES = 500;

export class RecentWindow {
  readonly #options: WindowOptions;
  readonly #clusters = new Map<string, ClusterFrames>();
  readonly #memory = new FrameMemory();
  readonly #packer = new FramePacker((bytes) => this.#memory.take(bytes));
  /** Approximate memory in use. */
  bytes = 0;
  frames = 0;
  samples = 0;
  /** An archive has all frames up to this one. */
  archivedThrough = 0;
  /** Frames lost since the archive last had everything; undefined if there are none. */
  loss: WindowLoss | undefined;
  /** Frames removed early for lack of memory, since the start. */
  shortenedFrames = 0;
  /** Those that were not archived, and their samples. */
  lostFrames = 0;
  lostSamples = 0;

  constructor(options: WindowOptions) {
    this.#options = options;
  }

  /** Half of the memory contains frames that are not archived: spill now, however recent the last spill was. */
  get needsSpill(): boolean {
    const bytesMax = this.#options.bytesMax / 2;
    return this.#options.archiving && this.bytes > bytesMax && this.unarchived().bytes > bytesMax;
  }

  /**
   * Adds the new cells of a frame, which are copied.
   * @param number greater than that of all previous frames
   * @returns the packed frame for the log; callers must not keep it
   */
  add(frame: Frame, changes: FrameChanges, number: number): PackedFrame {
    const packed = this.#packer.pack(frame, changes, number);
    const cluster = this.#clusters.get(frame.index.name);
    if (cluster === undefined) this.#clusters.set(frame.index.name, { index: frame.index, frames: [packed] });
    else cluster.frames.push(packed);
    this.frames++;
    this.samples += packed.count;
    this.bytes += memoryBytes(packed);
    while (this.bytes > this.#options.bytesMax && this.frames > 1) {
      this.shortenedFrames++;
      this.#dropOldest(this.#oldestCluster() as ClusterFrames);
    }
    return packed;
  }

  /**
   * Reads one metric of many hosts: the samples with fromMs <= time < toMs, in order of arrival, which is the order of time
   * unless the clock was set back. Hosts are mixed. Allocates nothing per sample.
   * @param visit receives the number, or NaN and the text for a text column
   * @param rows only these rows; all if undefined
   */
  readColumn(
    index: ClusterIndex,
    column: number,
    fromMs: number,
    toMs: number,
    visit: ColumnVisitor,
    rows?: ReadonlySet<number>,
  ): void {
    for (const frame of this.#framesOf(index.name, fromMs, toMs)) {
      const visitCell = cellVisitor(index, column, frame, fromMs, toMs, visit);
      if (rows === undefined) frame.readColumn(column, 0, Number.POSITIVE_INFINITY, visitCell);
      else for (const row of rows) frame.readColumn(column, row, row + 1, visitCell);
    }
  }

  /** Reads every metric of one host, like readColumn, from its first sample until `toMs`. */
  readRow(index: ClusterIndex, row: number, toMs: number, visit: RowVisitor): void {
    const fromMs = Number.NEGATIVE_INFINITY;
    for (const frame of this.#framesOf(index.name, fromMs, toMs)) {
      for (const column of frame.columns()) {
        const visitCell: ColumnVisitor = (_row, timeMs, value, text) => visit(column, timeMs, value, text);
        frame.readColumn(column, row, row + 1, cellVisitor(index, column, frame, fromMs, toMs, visitCell));
      }
    }
  }

  /** @returns number of a cluster's oldest frame; Infinity if there is none */
  oldestFrame(index: ClusterIndex): number {
    return this.#clusters.get(index.name)?.frames[0]?.number ?? Number.POSITIVE_INFINITY;
  }

  /** @returns time of a cluster's oldest frame, epoch ms; Infinity if there is none */
  oldestTimeMs(index: ClusterIndex): number {
    return this.#clusters.get(index.name)?.frames[0]?.timeMs ?? Number.POSITIVE_INFINITY;
  }

  /** Frames that are not archived, their memory, and the time of the oldest. */
  unarchived(): { frames: number; bytes: number; oldestMs: number } {
    const waiting = { frames: 0, bytes: 0, oldestMs: Number.POSITIVE_INFINITY };
    for (const { frames } of this.#clusters.values()) {
      for (let i = frames.length - 1; i >= 0; i--) {
        const frame = frames[i] as PackedFrame;
        if (frame.number <= this.archivedThrough) break;
        waiting.frames++;
        waiting.bytes += memoryBytes(frame);
        waiting.oldestMs = Math.min(waiting.oldestMs, frame.timeMs);
      }
    }
    return waiting;
  }

  /**
   * Returns everything up to a frame that is not archived, in whole series and parts of at most a hundred hosts. Other
   * methods may be called between two parts.
   * @param samplesMax approximate number of samples in a part
   * @param memory for times and values; by default its own
   */
  *batches(through: number, samplesMax: number, memory = new SampleMemory()): Generator<SeriesBatch[]> {
    for (const cluster of [...this.#clusters.values()]) {
      yield* collectBatches(cluster, () => ({ after: this.archivedThrough, through }), samplesMax, memory);
    }
  }

  /** The archive has everything up to this frame, and it can be read there. */
  archived(through: number): void {
    this.archivedThrough = Math.max(this.archivedThrough, through);
    this.loss = undefined;
  }

  /**
   * Removes old frames.
   * @returns number of the newest frame removed, 0 if none was
   */
  trim(nowMs: number): number {
    const oldestKeptMs = nowMs - this.#options.windowMs;
    let newestLeft = 0;
    for (const cluster of this.#clusters.values()) {
      for (let [oldest] = cluster.frames; oldest !== undefined; [oldest] = cluster.frames) {
        const isSafe = !this.#options.archiving || oldest.number <= this.archivedThrough;
        if (oldest.timeMs >= oldestKeptMs || !isSafe) break;
        this.#dropOldest(cluster);
        newestLeft = Math.max(newestLeft, oldest.number);
      }
    }
    return newestLeft;
  }

  /** @returns number of the oldest frame of all clusters; Infinity if there is none */
  oldestNumber(): number {
    return this.#oldestCluster()?.frames[0]?.number ?? Number.POSITIVE_INFINITY;
  }

  /** @returns the first frame after a number that is not archived; callers must not keep it */
  nextFrame(after: number): { index: ClusterIndex; frame: PackedFrame } | undefined {
    const from = Math.max(after, this.archivedThrough);
    let next: { index: ClusterIndex; frame: PackedFrame } | undefined;
    for (const { index, frames } of this.#clusters.values()) {
      const frame = frames[firstIndex(0, frames.length, (i) => (frames[i] as PackedFrame).number > from)];
      if (frame !== undefined && frame.number < (next?.frame.number ?? Number.POSITIVE_INFINITY))
        next = { index, frame };
    }
    return next;
  }

  /** Frames of a cluster that may have cells of the range. */
  *#framesOf(cluster: string, fromMs: number, toMs: number): Generator<PackedFrame> {
    for (const frame of this.#clusters.get(cluster)?.frames ?? []) {
      if (frame.newestMs >= fromMs && frame.oldestMs < toMs) yield frame;
    }
  }

  #oldestCluster(): ClusterFrames | undefined {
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
    this.bytes -= memoryBytes(frame);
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

function memoryBytes({ bytes, texts }: PackedFrame): number {
  return FRAME_OVERHEAD_BYTES + bytes.buffer.byteLength + texts.reduce((sum, text) => sum + 2 * text.length, 0);
}

/** Passes on cells within the time range. */
function cellVisitor(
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
