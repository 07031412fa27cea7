import { getOrInsert } from "../../../core/base/maps.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { type ClusterView, findSlot, listColumnRows } from "../../../core/model/hosts/columns.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import type { RecordLog } from "../../../core/record-log/record-log.js";
import { AllChanges } from "../../state/frame-changes.js";
import { FramePacker } from "../window/frame-packer.js";
import type { PackedFrame } from "../window/packed-frame.js";
import { IndexChanges } from "./index-changes.js";
import { encodeJson, LOG_VERSION, RECORD } from "./log-records.js";

/** Maximum number of state cells in one record: about 8 KB, which takes half a millisecond to write. */
const STATE_CELLS_MAX = 2 ** 11;

export type RecordSink = Pick<RecordLog, "append">;

/**
 * Writes log segments. Each segment contains the current state and defines the numbering that its frames use. Errors
 * from the log propagate to the caller and are handled in frame-log.ts.
 */
export class SegmentWriter {
  readonly #log: RecordSink;
  readonly #packer = new FramePacker();
  readonly #allChanges = new AllChanges();
  /** What has been logged for each cluster in this segment, in order of cluster number. */
  #indexChanges = new Map<string, IndexChanges>();
  #framesInSegment = 0;

  constructor(log: RecordSink) {
    this.#log = log;
  }

  get framesInSegment(): number {
    return this.#framesInSegment;
  }

  /**
   * Writes the checkpoint. Must be called after the log has started a segment.
   * @param frameNumber number of the newest frame
   */
  begin(frameNumber: number): void {
    this.#framesInSegment = 0;
    this.#indexChanges = new Map();
    this.#log.append(RECORD.checkpoint, encodeJson({ version: LOG_VERSION, frame: frameNumber }));
  }

  /**
   * Writes the current state, one chunk per iteration. Frames may be logged between iterations, and later chunks
   * include their changes.
   */
  *writeState(views: Iterable<ClusterView>): Generator<void, void> {
    for (const view of views) {
      const changes = this.#getChanges(view.index);
      while (this.#appendNext(changes)) yield;
      yield* this.#writeStateChunks(view);
    }
  }

  appendFrame(index: ClusterIndex, frame: PackedFrame): void {
    this.#append(RECORD.frame, index, frame);
    this.#framesInSegment++;
  }

  /** Logs that hosts have left the current state. */
  appendDepartures(view: ClusterView, rows: readonly number[], number: number): void {
    const frame = new Frame(view.index, "left");
    for (const row of rows) frame.markSeen(row, 0);
    this.#appendState(view, frame, number);
  }

  #getChanges(index: ClusterView["index"]): IndexChanges {
    return getOrInsert(this.#indexChanges, index.name, () => new IndexChanges(this.#indexChanges.size, index));
  }

  /** Appends the next index record. Returns false when everything has been logged. */
  #appendNext(changes: IndexChanges): boolean {
    const record = changes.next();
    if (record !== undefined) this.#log.append(RECORD.index, encodeJson(record));
    return record !== undefined;
  }

  #append(type: number, index: ClusterIndex, frame: PackedFrame): void {
    const changes = this.#getChanges(index);
    while (this.#appendNext(changes));
    frame.numbering = { cluster: changes.id, indexRecords: changes.recordCount };
    this.#log.append(type, frame.bytes);
  }

  #appendState(view: ClusterView, frame: Frame, number = view.frameNumber): void {
    frame.timeMs = view.frameTimeMs;
    this.#append(RECORD.state, view.index, this.#packer.pack(frame, this.#allChanges.forFrame(frame), number));
    frame.clear();
  }

  *#writeStateChunks(view: ClusterView): Generator<void, void> {
    const { index } = view;
    const frame = new Frame(index, "state");
    // Write removed hosts with a timestamp of 0 to override any timestamps in older segments.
    for (let row = 0; row < view.rowCount; row++) {
      if (index.host(row) !== undefined) frame.markSeen(row, view.reportedMs[row] as number);
    }
    this.#appendState(view, frame);
    yield;
    for (const column of view.columns()) {
      for (const row of listColumnRows(column, view.rowCount)) {
        const slot = findSlot(column, row);
        const timeMs = column.timesMs[slot] as number;
        if (timeMs === 0 || index.host(row) === undefined) continue;
        const text = column.kind === "text" ? column.texts[slot] : undefined;
        if (text !== undefined) frame.pushText(row, column.column, text, timeMs);
        else if (column.kind === "text") frame.pushNumber(row, column.column, Number.NaN, timeMs, 0);
        else
          frame.pushNumber(row, column.column, column.values[slot] as number, timeMs, column.decimals[slot] as number);
        if (frame.count < STATE_CELLS_MAX) continue;
        this.#appendState(view, frame);
        yield;
      }
    }
    if (frame.count > 0) this.#appendState(view, frame);
  }
}
