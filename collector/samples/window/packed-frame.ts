/**
 * A frame as one block of bytes, see PACKED-FRAME.md. It is identical in the frame log and in memory, and cells are read in
 * place.
 */
import { firstIndex } from "../../../core/base/first-index.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";

/** Offsets in the head. */
export const HEAD = Object.freeze({
  cluster: 0,
  indexRecords: 4,
  number: 8,
  timeMs: 16,
  oldestMs: 24,
  newestMs: 32,
  count: 40,
  columns: 44,
  textsAt: 48,
  bytes: 52,
  fromOutside: 56,
});
export const HEAD_BYTES = 60;

/** Offsets in the entry of a column, which begins with the column's number. */
export const ENTRY = Object.freeze({ rowsAt: 4, timesAt: 8, decimalsAt: 12, valuesAt: 16 });
export const ENTRY_BYTES = 20;

/** Used as a column number for the times at which hosts were seen. */
export const SEEN = 2 ** 32 - 1;

/** Lists of ages and values begin with the size of an item. Wide lists contain float64: epoch ms, or values. */
export const AGE_BYTES = 2;
export const INTEGER_BYTES = 4;
export const WIDE_BYTES = 8;

/** Divisor of stored integers, by number of decimals. Other numbers of decimals are stored as whole or wide values. */
export const POWERS = new Float64Array(256).fill(1);
for (let decimals = 1; decimals < 10; decimals++) POWERS[decimals] = 10 ** decimals;

/** The value of a text is its index in `texts`, or NaN if there is none. */
export type CellVisitor = (row: number, timeMs: number, value: number, decimals: number) => void;

export class PackedFrame {
  /** Increases across all clusters and restarts. */
  readonly number: number;
  readonly timeMs: number;
  /** Earliest and latest time of a cell; the frame's time if it has no cells. */
  readonly oldestMs: number;
  readonly newestMs: number;
  /** Number of cells. */
  readonly count: number;
  readonly texts: readonly string[];
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  readonly #columns: number;

  /**
   * @param texts the decoded texts, if known
   * @throws RangeError if the size differs from the one in the head
   */
  constructor(bytes: Uint8Array, texts?: readonly string[]) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    if (view.getUint32(HEAD.bytes, true) !== bytes.length) {
      throw new RangeError(`reading a frame: ${bytes.length} bytes, expected ${view.getUint32(HEAD.bytes, true)}`);
    }
    this.bytes = bytes;
    this.#view = view;
    this.number = view.getFloat64(HEAD.number, true);
    this.timeMs = view.getFloat64(HEAD.timeMs, true);
    this.oldestMs = view.getFloat64(HEAD.oldestMs, true);
    this.newestMs = view.getFloat64(HEAD.newestMs, true);
    this.count = view.getUint32(HEAD.count, true);
    this.#columns = view.getUint32(HEAD.columns, true);
    this.texts = texts ?? decodeTexts(bytes.subarray(view.getUint32(HEAD.textsAt, true)));
  }

  /** See Frame. */
  get fromOutside(): boolean {
    return this.#view.getUint32(HEAD.fromOutside, true) === 1;
  }

  /** In the log: number of the cluster, and how many index records had defined its rows and columns by then. */
  get numbering(): { cluster: number; indexRecords: number } {
    return {
      cluster: this.#view.getUint32(HEAD.cluster, true),
      indexRecords: this.#view.getUint32(HEAD.indexRecords, true),
    };
  }

  set numbering({ cluster, indexRecords }: { cluster: number; indexRecords: number }) {
    this.#view.setUint32(HEAD.cluster, cluster, true);
    this.#view.setUint32(HEAD.indexRecords, indexRecords, true);
  }

  /** Ascending; those that can have cells in rows from <= row < to. */
  *columns(from = 0, to = Number.POSITIVE_INFINITY): Iterable<number> {
    const view = this.#view;
    for (let i = 0; i < this.#columns; i++) {
      const column = this.#columnAt(i);
      const rowsAt = view.getUint32(HEAD_BYTES + i * ENTRY_BYTES + ENTRY.rowsAt, true);
      const lastAt = rowsAt + 4 * view.getUint32(rowsAt, true);
      const isOutside = view.getUint32(rowsAt + 4, true) >= to || view.getUint32(lastAt, true) < from;
      if (column !== SEEN && !isOutside) yield column;
    }
  }

  /** Visits cells of a column with from <= row < to, by row, then in order of arrival. */
  readColumn(column: number, from: number, to: number, visit: CellVisitor): void {
    const entry = firstIndex(0, this.#columns, (i) => this.#columnAt(i) >= column);
    if (entry < this.#columns && this.#columnAt(entry) === column) this.#readCells(entry, from, to, visit);
  }

  readSeen(visit: (row: number, timeMs: number) => void): void {
    const view = this.#view;
    const last = HEAD_BYTES + (this.#columns - 1) * ENTRY_BYTES;
    if (this.#columns === 0 || view.getUint32(last, true) !== SEEN) return;
    const rowsAt = view.getUint32(last + ENTRY.rowsAt, true);
    const timesAt = view.getUint32(last + ENTRY.timesAt, true);
    const count = view.getUint32(rowsAt, true);
    for (let i = 0; i < count; i++) visit(view.getUint32(rowsAt + 4 + 4 * i, true), this.#timeOf(timesAt, i));
  }

  #columnAt(entry: number): number {
    return this.#view.getUint32(HEAD_BYTES + entry * ENTRY_BYTES, true);
  }

  #readCells(entry: number, from: number, to: number, visit: CellVisitor): void {
    const view = this.#view;
    const at = HEAD_BYTES + entry * ENTRY_BYTES;
    const rowsAt = view.getUint32(at + ENTRY.rowsAt, true);
    const timesAt = view.getUint32(at + ENTRY.timesAt, true);
    const decimalsAt = view.getUint32(at + ENTRY.decimalsAt, true);
    const valuesAt = view.getUint32(at + ENTRY.valuesAt, true);
    const isWide = view.getUint8(valuesAt) === WIDE_BYTES;
    const count = view.getUint32(rowsAt, true);
    const rowAt = (i: number) => view.getUint32(rowsAt + 4 + 4 * i, true);
    for (let i = firstIndex(0, count, (cell) => rowAt(cell) >= from); i < count; i++) {
      const row = rowAt(i);
      if (row >= to) return;
      const decimals = view.getUint8(decimalsAt + i);
      const value = isWide
        ? view.getFloat64(valuesAt + 1 + WIDE_BYTES * i, true)
        : view.getInt32(valuesAt + 1 + INTEGER_BYTES * i, true) / (POWERS[decimals] as number);
      visit(row, this.#timeOf(timesAt, i), value, decimals);
    }
  }

  #timeOf(timesAt: number, i: number): number {
    const view = this.#view;
    return view.getUint8(timesAt) === WIDE_BYTES
      ? view.getFloat64(timesAt + 1 + WIDE_BYTES * i, true)
      : this.timeMs - view.getUint16(timesAt + 1 + AGE_BYTES * i, true);
  }
}

/** The recent frames of one cluster, oldest first. */
export interface ClusterFrames {
  readonly index: ClusterIndex;
  readonly frames: PackedFrame[];
}

function decodeTexts(bytes: Uint8Array): string[] {
  return JSON.parse(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes)) as string[];
}
