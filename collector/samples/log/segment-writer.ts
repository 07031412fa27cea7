/**
 * Writes segments. Each contains the current state, and defines the numbers that its frames use. Errors of the log are
 * passed on and handled in wal.ts.
 */
import { getOrInsert } from "../../../core/base/maps.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { type ClusterView, rowsOf, slotOf } from "../../../core/model/hosts/columns.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import type { RecordLog } from "../../../core/record-log/record-log.js";
import { AllChanges } from "../../state/frame-changes.js";
import { FramePacker } from "../window/frame-packer.js";
import type { PackedFrame } from "../window/packed-frame.js";
import { IndexChanges } from "./index-changes.js";
import { encodeJson, LOG_VERSION, RECORD } from "./log-records.js";

/** Cells of the current state in one record: half a millisecond to write, about 8 KB. */
const STATE_CELLS_MAX = 2 ** 11;

export type RecordSink = Pick<RecordLog, "append">;

export class SegmentWriter {
  readonly #log: RecordSink;
  readonly #packer = new FramePacker();
  readonly #all = new AllChanges();
  /** What has been logged of each cluster in this segment, in the order of their numbers. */
  #indexChanges = new Map<string, IndexChanges>();
  #framesInSegment = 0;

  constructor(log: RecordSink) {
    this.#log = log;
  }

  get framesInSegment(): number {
    return this.#framesInSegment;
  }

  /**
   * Call after the log has begun a segment.
   * @param frameNumber of the newest frame
   */
  begin(frameNumber: number): void {
    this.#framesInSegment = 0;
    this.#indexChanges = new Map();
    this.#log.append(RECORD.checkpoint, encodeJson({ version: LOG_VERSION, frame: frameNumber }));
  }

  /**
   * Writes a part of the current state with each step. Frames may be logged between two steps; the next part includes them.
   */
  *state(views: Iterable<ClusterView>): Generator<void, void> {
    for (const view of views) {
      const changes = this.#changesOf(view.index);
      while (this.#appendNext(changes)) yield;
      yield* this.#statePieces(view);
    }
  }

  appendFrame(index: ClusterIndex, frame: PackedFrame): void {
    this.#append(RECORD.frame, index, frame);
    this.#framesInSegment++;
  }

  /** Logs that hosts have left the current state. */
  appendLeft(view: ClusterView, rows: readonly number[], number: number): void {
    const frame = new Frame(view.index, "left");
    for (const row of rows) frame.seen(row, 0);
    this.#appendState(view, frame, number);
  }

  #changesOf(index: ClusterView["index"]): IndexChanges {
    return getOrInsert(this.#indexChanges, index.name, () => new IndexChanges(this.#indexChanges.size, index));
  }

  /** @returns false when everything has been logged */
  #appendNext(changes: IndexChanges): boolean {
    const record = changes.next();
    if (record !== undefined) this.#log.append(RECORD.index, encodeJson(record));
    return record !== undefined;
  }

  #append(type: number, index: ClusterIndex, frame: PackedFrame): void {
    const changes = this.#changesOf(index);
    while (this.#appendNext(changes));
    frame.numbering = { cluster: changes.id, indexRecords: changes.records };
    this.#log.append(type, frame.bytes);
  }

  #appendState(view: ClusterView, frame: Frame, number = view.frameNumber): void {
    frame.timeMs = view.frameTimeMs;
    this.#append(RECORD.state, view.index, this.#packer.pack(frame, this.#all.of(frame), number));
    frame.clear();
  }

  *#statePieces(view: ClusterView): Generator<void, void> {
    const { index } = view;
    const frame = new Frame(index, "state");
    // Hosts that have left are written with time 0, because older segments may contain a later one.
    for (let row = 0; row < view.rowCount; row++) {
      if (index.host(row) !== undefined) frame.seen(row, view.reportedMs[row] as number);
    }
    this.#appendState(view, frame);
    yield;
    for (const column of view.columns()) {
      for (const row of rowsOf(column, view.rowCount)) {
        const slot = slotOf(column, row);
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
