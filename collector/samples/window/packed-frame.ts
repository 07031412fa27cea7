import { findFirstIndex } from "../../../core/base/first-index.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";

/** Byte offsets of the header fields. */
export const HEADER = Object.freeze({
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
export const HEADER_BYTES = 60;

/** Byte offsets of the fields in a column entry, which begins with the column number. */
export const ENTRY = Object.freeze({ rowsAt: 4, timesAt: 8, decimalsAt: 12, valuesAt: 16 });
export const ENTRY_BYTES = 20;

/** Pseudo column number for the last-seen times of hosts. */
export const LAST_SEEN_COLUMN = 2 ** 32 - 1;

/**
 * Item sizes for lists of ages and values; each list begins with its item size. Wide lists contain float64 times (epoch
 * ms) or values.
 */
export const AGE_BYTES = 2;
export const INTEGER_BYTES = 4;
export const WIDE_BYTES = 8;

/**
 * Divisors that convert stored integers to values, indexed by the number of decimal places. A value with ten or more
 * decimal places is stored as a whole number or as a float64.
 */
export const POWERS_OF_TEN = new Float64Array(256).fill(1);
for (let decimals = 1; decimals < 10; decimals++) POWERS_OF_TEN[decimals] = 10 ** decimals;

/** Receives one cell. The value of a text cell is its index in `texts`, or NaN if the cell has no string. */
export type CellVisitor = (row: number, timeMs: number, value: number, decimals: number) => void;

/**
 * A frame encoded as one block of bytes (see PACKED-FRAME.md). The encoding is the same in the frame log and in memory,
 * and cells are read in place.
 */
export class PackedFrame {
  /** The frame number, which increases across all clusters and restarts. */
  readonly number: number;
  readonly timeMs: number;
  /** The earliest and latest cell times. Both equal the frame's time if it has no cells. */
  readonly oldestMs: number;
  readonly newestMs: number;
  /** Number of cells. */
  readonly count: number;
  readonly texts: readonly string[];
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  readonly #columns: number;

  /**
   * Wraps the bytes of a packed frame without copying them.
   * @param texts the decoded strings, if known
   * @throws RangeError if the size differs from the size in the header
   */
  constructor(bytes: Uint8Array, texts?: readonly string[]) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    if (view.getUint32(HEADER.bytes, true) !== bytes.length) {
      throw new RangeError(`reading a frame: ${bytes.length} bytes, expected ${view.getUint32(HEADER.bytes, true)}`);
    }
    this.bytes = bytes;
    this.#view = view;
    this.number = view.getFloat64(HEADER.number, true);
    this.timeMs = view.getFloat64(HEADER.timeMs, true);
    this.oldestMs = view.getFloat64(HEADER.oldestMs, true);
    this.newestMs = view.getFloat64(HEADER.newestMs, true);
    this.count = view.getUint32(HEADER.count, true);
    this.#columns = view.getUint32(HEADER.columns, true);
    this.texts = texts ?? decodeTexts(bytes.subarray(view.getUint32(HEADER.textsAt, true)));
  }

  /** See Frame.fromOutside. */
  get fromOutside(): boolean {
    return this.#view.getUint32(HEADER.fromOutside, true) === 1;
  }

  /**
   * The cluster's number in the log, and the number of index records (row and column definitions) that preceded this
   * frame.
   */
  get numbering(): { cluster: number; indexRecords: number } {
    return {
      cluster: this.#view.getUint32(HEADER.cluster, true),
      indexRecords: this.#view.getUint32(HEADER.indexRecords, true),
    };
  }

  set numbering({ cluster, indexRecords }: { cluster: number; indexRecords: number }) {
    this.#view.setUint32(HEADER.cluster, cluster, true);
    this.#view.setUint32(HEADER.indexRecords, indexRecords, true);
  }

  /** Yields the columns that may have cells with from <= row < to, in ascending order. */
  *columns(from = 0, to = Number.POSITIVE_INFINITY): Iterable<number> {
    const view = this.#view;
    for (let i = 0; i < this.#columns; i++) {
      const column = this.#columnAt(i);
      const rowsAt = view.getUint32(HEADER_BYTES + i * ENTRY_BYTES + ENTRY.rowsAt, true);
      const lastAt = rowsAt + 4 * view.getUint32(rowsAt, true);
      const isOutside = view.getUint32(rowsAt + 4, true) >= to || view.getUint32(lastAt, true) < from;
      if (column !== LAST_SEEN_COLUMN && !isOutside) yield column;
    }
  }

  /** Visits the cells of a column with from <= row < to, by row and then in order of arrival. */
  readColumn(column: number, from: number, to: number, visit: CellVisitor): void {
    const entry = findFirstIndex(0, this.#columns, (i) => this.#columnAt(i) >= column);
    if (entry < this.#columns && this.#columnAt(entry) === column) this.#readCells(entry, from, to, visit);
  }

  readSeen(visit: (row: number, timeMs: number) => void): void {
    const view = this.#view;
    const last = HEADER_BYTES + (this.#columns - 1) * ENTRY_BYTES;
    if (this.#columns === 0 || view.getUint32(last, true) !== LAST_SEEN_COLUMN) return;
    const rowsAt = view.getUint32(last + ENTRY.rowsAt, true);
    const timesAt = view.getUint32(last + ENTRY.timesAt, true);
    const count = view.getUint32(rowsAt, true);
    for (let i = 0; i < count; i++) visit(view.getUint32(rowsAt + 4 + 4 * i, true), this.#readTime(timesAt, i));
  }

  #columnAt(entry: number): number {
    return this.#view.getUint32(HEADER_BYTES + entry * ENTRY_BYTES, true);
  }

  #readCells(entry: number, from: number, to: number, visit: CellVisitor): void {
    const view = this.#view;
    const entryAt = HEADER_BYTES + entry * ENTRY_BYTES;
    const rowsAt = view.getUint32(entryAt + ENTRY.rowsAt, true);
    const timesAt = view.getUint32(entryAt + ENTRY.timesAt, true);
    const decimalsAt = view.getUint32(entryAt + ENTRY.decimalsAt, true);
    const valuesAt = view.getUint32(entryAt + ENTRY.valuesAt, true);
    const isWide = view.getUint8(valuesAt) === WIDE_BYTES;
    const count = view.getUint32(rowsAt, true);
    const rowAt = (i: number) => view.getUint32(rowsAt + 4 + 4 * i, true);
    for (let i = findFirstIndex(0, count, (cell) => rowAt(cell) >= from); i < count; i++) {
      const row = rowAt(i);
      if (row >= to) return;
      const decimals = view.getUint8(decimalsAt + i);
      const value = isWide
        ? view.getFloat64(valuesAt + 1 + WIDE_BYTES * i, true)
        : view.getInt32(valuesAt + 1 + INTEGER_BYTES * i, true) / (POWERS_OF_TEN[decimals] as number);
      visit(row, this.#readTime(timesAt, i), value, decimals);
    }
  }

  #readTime(timesAt: number, i: number): number {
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
