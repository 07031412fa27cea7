import type { Frame } from "../../../core/model/hosts/frame.js";
import type { FrameChanges } from "../../state/frame-changes.js";
import {
  AGE_BYTES,
  ENTRY,
  ENTRY_BYTES,
  HEADER,
  HEADER_BYTES,
  INTEGER_BYTES,
  LAST_SEEN_COLUMN,
  PackedFrame,
  POWERS_OF_TEN,
  WIDE_BYTES,
} from "./packed-frame.js";

/** Maximum size of a cell: row, time, decimals, value. */
const CELL_BYTES_MAX = 4 + WIDE_BYTES + 1 + WIDE_BYTES;
/** Maximum size of a column without its cells: its entry, the row count, and the widths of times and values. */
const COLUMN_BYTES_MAX = ENTRY_BYTES + 4 + 1 + 1;

/** Packs frames into the format of PACKED-FRAME.md, reusing its scratch arrays between frames. */
export class FramePacker {
  readonly #allocate: (bytes: number) => Buffer;
  #bytes = Buffer.alloc(0);
  #view = new DataView(new ArrayBuffer(0));
  #offset = 0;
  /** Offsets of the most recently written lists, which the next column reuses if its own lists are identical. */
  #rowsAt = 0;
  #timesAt = 0;
  #decimalsAt = 0;
  #oldestMs = 0;
  #newestMs = 0;
  #byRow = new Uint32Array(0);
  #byColumn = new Uint32Array(0);
  #numbers = new Float64Array(0);
  /** After a sort, the end position of each key's cells. */
  #ends = new Uint32Array(0);

  /**
   * Creates a packer.
   * @param allocate returns memory for a packed frame
   */
  constructor(allocate: (bytes: number) => Buffer = Buffer.allocUnsafeSlow) {
    this.#allocate = allocate;
  }

  /**
   * Packs the new cells and last-seen times of a frame.
   * @param number must be greater than that of all previous frames
   */
  pack(frame: Frame, changes: FrameChanges, number: number): PackedFrame {
    const { timeMs, fromOutside } = frame;
    const { newCount, newSeen, newSeenCount } = changes;
    const cells = this.#sort(frame, changes);
    const ends = this.#ends;
    let columns = newSeenCount > 0 ? 1 : 0;
    for (let column = 0, begin = 0; begin < newCount; column++) {
      const end = ends[column] as number;
      if (end > begin) columns++;
      begin = end;
    }
    this.#begin(columns, newCount + newSeenCount);
    const texts = new Map<string, number>();
    let entry = HEADER_BYTES;
    for (let column = 0, begin = 0; begin < newCount; column++) {
      const end = ends[column] as number;
      if (end === begin) continue;
      const columnCells = cells.subarray(begin, end);
      this.#putRowsAndTimes(entry, column, columnCells, frame.rows, frame.timesMs, timeMs);
      this.#putValues(entry, columnCells, frame, frame.index.columnFacts(column).kind === "text" ? texts : undefined);
      entry += ENTRY_BYTES;
      begin = end;
    }
    const [oldestMs, newestMs] = newCount > 0 ? [this.#oldestMs, this.#newestMs] : [timeMs, timeMs];
    if (newSeenCount > 0) {
      this.#putRowsAndTimes(
        entry,
        LAST_SEEN_COLUMN,
        newSeen.subarray(0, newSeenCount),
        frame.seenRows,
        frame.seenTimesMs,
        timeMs,
      );
    }

    const encodedTexts = Buffer.from(JSON.stringify([...texts.keys()]));
    const view = this.#view;
    view.setFloat64(HEADER.number, number, true);
    view.setFloat64(HEADER.timeMs, timeMs, true);
    view.setFloat64(HEADER.oldestMs, oldestMs, true);
    view.setFloat64(HEADER.newestMs, newestMs, true);
    view.setUint32(HEADER.count, newCount, true);
    view.setUint32(HEADER.columns, columns, true);
    view.setUint32(HEADER.textsAt, this.#offset, true);
    view.setUint32(HEADER.bytes, this.#offset + encodedTexts.length, true);
    view.setUint32(HEADER.fromOutside, fromOutside ? 1 : 0, true);
    const bytes = this.#allocate(this.#offset + encodedTexts.length);
    bytes.set(this.#bytes.subarray(0, this.#offset));
    bytes.set(encodedTexts, this.#offset);
    return new PackedFrame(bytes, [...texts.keys()]);
  }

  #begin(columns: number, cells: number): void {
    const bytesMax = HEADER_BYTES + columns * COLUMN_BYTES_MAX + cells * CELL_BYTES_MAX;
    if (bytesMax > this.#bytes.length) {
      this.#bytes = Buffer.allocUnsafeSlow(bytesMax * 1.25);
      this.#view = new DataView(this.#bytes.buffer);
    }
    this.#offset = HEADER_BYTES + columns * ENTRY_BYTES;
    this.#rowsAt = 0;
    this.#timesAt = 0;
    this.#decimalsAt = 0;
    this.#oldestMs = Number.POSITIVE_INFINITY;
    this.#newestMs = Number.NEGATIVE_INFINITY;
  }

  /** Writes a column's row list and time list, and stores the column number and both offsets in the column's entry. */
  #putRowsAndTimes(
    entry: number,
    column: number,
    cells: Uint32Array,
    rows: Uint32Array,
    timesMs: Float64Array,
    frameMs: number,
  ): void {
    const view = this.#view;
    const begin = this.#offset;
    view.setUint32(begin, cells.length, true);
    let offset = begin + 4;
    for (let i = 0; i < cells.length; i++, offset += 4)
      view.setUint32(offset, rows[cells[i] as number] as number, true);
    this.#offset = offset;
    this.#rowsAt = this.#deduplicate(begin, this.#rowsAt);
    this.#timesAt = this.#deduplicate(this.#putTimes(cells, timesMs, frameMs), this.#timesAt);
    view.setUint32(entry, column, true);
    view.setUint32(entry + ENTRY.rowsAt, this.#rowsAt, true);
    view.setUint32(entry + ENTRY.timesAt, this.#timesAt, true);
  }

  /** Writes the list of times and returns its offset. */
  #putTimes(cells: Uint32Array, timesMs: Float64Array, frameMs: number): number {
    const view = this.#view;
    const begin = this.#offset;
    let isWide = false;
    let offset = begin + 1;
    for (let i = 0; i < cells.length; i++, offset += AGE_BYTES) {
      const timeMs = timesMs[cells[i] as number] as number;
      if (timeMs < this.#oldestMs) this.#oldestMs = timeMs;
      if (timeMs > this.#newestMs) this.#newestMs = timeMs;
      const ageMs = frameMs - timeMs;
      isWide ||= (ageMs & 0xffff) !== ageMs;
      view.setUint16(offset, ageMs, true);
    }
    view.setUint8(begin, isWide ? WIDE_BYTES : AGE_BYTES);
    if (isWide) {
      offset = begin + 1;
      for (let i = 0; i < cells.length; i++, offset += WIDE_BYTES)
        view.setFloat64(offset, timesMs[cells[i] as number] as number, true);
    }
    this.#offset = offset;
    return begin;
  }

  /**
   * Writes the lists of decimals and values.
   * @param texts for a text column, the indexes of all strings seen so far
   */
  #putValues(entry: number, cells: Uint32Array, frame: Frame, texts: Map<string, number> | undefined): void {
    const view = this.#view;
    const { values, decimals } = frame;
    const decimalsAt = this.#offset;
    for (let i = 0; i < cells.length; i++) view.setUint8(decimalsAt + i, decimals[cells[i] as number] as number);
    this.#offset += cells.length;
    this.#decimalsAt = this.#deduplicate(decimalsAt, this.#decimalsAt);
    if (this.#numbers.length < cells.length) this.#numbers = new Float64Array(cells.length * 2);
    const numbers = this.#numbers;
    for (let i = 0; i < cells.length; i++) numbers[i] = values[cells[i] as number] as number;
    if (texts !== undefined) internStrings(numbers, cells.length, frame.texts, texts);

    const begin = this.#offset;
    let isWide = false;
    let offset = begin + 1;
    for (let i = 0; i < cells.length && !isWide; i++, offset += INTEGER_BYTES) {
      const number = numbers[i] as number;
      const power = POWERS_OF_TEN[view.getUint8(this.#decimalsAt + i)] as number;
      const integer = Math.round(number * power) | 0;
      isWide = integer / power !== number || (integer === 0 && Object.is(number, -0));
      view.setInt32(offset, integer, true);
    }
    view.setUint8(begin, isWide ? WIDE_BYTES : INTEGER_BYTES);
    if (isWide) {
      offset = begin + 1;
      for (let i = 0; i < cells.length; i++, offset += WIDE_BYTES) view.setFloat64(offset, numbers[i] as number, true);
    }
    this.#offset = offset;
    view.setUint32(entry + ENTRY.decimalsAt, this.#decimalsAt, true);
    view.setUint32(entry + ENTRY.valuesAt, begin, true);
  }

  /**
   * Removes the list that was just written if it is identical to the previous column's list.
   * @returns the offset of the list to use
   */
  #deduplicate(begin: number, previous: number): number {
    const previousEnd = previous + this.#offset - begin;
    if (previous === 0 || previousEnd > begin) return begin;
    if (this.#bytes.compare(this.#bytes, previous, previousEnd, begin, this.#offset) !== 0) return begin;
    this.#offset = begin;
    return previous;
  }

  /**
   * Returns the new cells sorted by column, then by row, then in order of arrival. `#ends` holds the end of each
   * column.
   */
  #sort({ rows, columns, index }: Frame, { newCells, newCount }: FrameChanges): Uint32Array {
    if (this.#byColumn.length < newCount) {
      this.#byRow = new Uint32Array(newCells.length);
      this.#byColumn = new Uint32Array(newCells.length);
    }
    let cells = newCells;
    if (!isAscending(newCells, newCount, rows)) {
      cells = this.#byRow;
      this.#sortBy(rows, index.rowCount, newCells, cells, newCount);
    }
    this.#sortBy(columns, index.columnCount, cells, this.#byColumn, newCount);
    return this.#byColumn;
  }

  /** A stable counting sort. */
  #sortBy(keys: Uint32Array, keyCount: number, from: Uint32Array, target: Uint32Array, count: number): void {
    if (this.#ends.length <= keyCount) this.#ends = new Uint32Array(keyCount * 2 + 1);
    const ends = this.#ends.fill(0, 0, keyCount + 1);
    for (let i = 0; i < count; i++) {
      const next = (keys[from[i] as number] as number) + 1;
      ends[next] = (ends[next] as number) + 1;
    }
    for (let key = 1; key <= keyCount; key++) ends[key] = (ends[key] as number) + (ends[key - 1] as number);
    // Each key's position advances as its cells are placed, so it finally points to the end of that key's cells.
    for (let i = 0; i < count; i++) {
      const cell = from[i] as number;
      const key = keys[cell] as number;
      const offset = ends[key] as number;
      target[offset] = cell;
      ends[key] = offset + 1;
    }
  }
}

function isAscending(cells: Uint32Array, count: number, rows: Uint32Array): boolean {
  for (let i = 1; i < count; i++) {
    if ((rows[cells[i] as number] as number) < (rows[cells[i - 1] as number] as number)) return false;
  }
  return true;
}

/**
 * Converts indexes into the frame's strings to indexes into a deduplicated list, using NaN for cells without a string.
 * @param textIndexes the deduplicated list, to which new strings are added
 */
function internStrings(
  numbers: Float64Array,
  count: number,
  texts: readonly string[],
  textIndexes: Map<string, number>,
): void {
  let last: string | undefined;
  let lastNumber = Number.NaN;
  for (let i = 0; i < count; i++) {
    const text = texts[numbers[i] as number];
    // Most hosts have the same string as the previous host.
    if (text !== last) {
      last = text;
      lastNumber = text === undefined ? Number.NaN : (textIndexes.get(text) ?? textIndexes.size);
      if (text !== undefined) textIndexes.set(text, lastNumber);
    }
    numbers[i] = lastNumber;
  }
}
