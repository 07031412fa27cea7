/** Packs frames, see PACKED-FRAME.md. Reuses its arrays. */
import type { Frame } from "../../../core/model/hosts/frame.js";
import type { FrameChanges } from "../../state/frame-changes.js";
import {
  AGE_BYTES,
  ENTRY,
  ENTRY_BYTES,
  HEAD,
  HEAD_BYTES,
  INTEGER_BYTES,
  PackedFrame,
  POWERS,
  SEEN,
  WIDE_BYTES,
} from "./packed-frame.js";

/** Maximum size of a cell: row, time, decimals, value. */
const CELL_BYTES_MAX = 4 + WIDE_BYTES + 1 + WIDE_BYTES;
/** Maximum size of a column without its cells: its entry, the count of rows, the widths of times and values. */
const COLUMN_BYTES_MAX = ENTRY_BYTES + 4 + 1 + 1;

export class FramePacker {
  readonly #allocate: (bytes: number) => Buffer;
  #bytes = Buffer.alloc(0);
  #view = new DataView(new ArrayBuffer(0));
  #at = 0;
  /** Offsets of the lists of the previous column, then of the current one. */
  #rowsAt = 0;
  #timesAt = 0;
  #decimalsAt = 0;
  #oldestMs = 0;
  #newestMs = 0;
  #byRow = new Uint32Array(0);
  #byColumn = new Uint32Array(0);
  #numbers = new Float64Array(0);
  /** After a sort: the end of the cells of each key. */
  #ends = new Uint32Array(0);

  /** @param allocate returns memory for a packed frame */
  constructor(allocate: (bytes: number) => Buffer = Buffer.allocUnsafeSlow) {
    this.#allocate = allocate;
  }

  /** @param number greater than that of all previous frames */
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
    let entry = HEAD_BYTES;
    for (let column = 0, begin = 0; begin < newCount; column++) {
      const end = ends[column] as number;
      if (end === begin) continue;
      const ofColumn = cells.subarray(begin, end);
      this.#putPlaces(entry, column, ofColumn, frame.rows, frame.timesMs, timeMs);
      this.#putValues(entry, ofColumn, frame, frame.index.columnFacts(column).kind === "text" ? texts : undefined);
      entry += ENTRY_BYTES;
      begin = end;
    }
    const [oldestMs, newestMs] = newCount > 0 ? [this.#oldestMs, this.#newestMs] : [timeMs, timeMs];
    if (newSeenCount > 0) {
      this.#putPlaces(entry, SEEN, newSeen.subarray(0, newSeenCount), frame.seenRows, frame.seenTimesMs, timeMs);
    }

    const encodedTexts = Buffer.from(JSON.stringify([...texts.keys()]));
    const view = this.#view;
    view.setFloat64(HEAD.number, number, true);
    view.setFloat64(HEAD.timeMs, timeMs, true);
    view.setFloat64(HEAD.oldestMs, oldestMs, true);
    view.setFloat64(HEAD.newestMs, newestMs, true);
    view.setUint32(HEAD.count, newCount, true);
    view.setUint32(HEAD.columns, columns, true);
    view.setUint32(HEAD.textsAt, this.#at, true);
    view.setUint32(HEAD.bytes, this.#at + encodedTexts.length, true);
    view.setUint32(HEAD.fromOutside, fromOutside ? 1 : 0, true);
    const bytes = this.#allocate(this.#at + encodedTexts.length);
    bytes.set(this.#bytes.subarray(0, this.#at));
    bytes.set(encodedTexts, this.#at);
    return new PackedFrame(bytes, [...texts.keys()]);
  }

  #begin(columns: number, cells: number): void {
    const bytesMax = HEAD_BYTES + columns * COLUMN_BYTES_MAX + cells * CELL_BYTES_MAX;
    if (bytesMax > this.#bytes.length) {
      this.#bytes = Buffer.allocUnsafeSlow(bytesMax * 1.25);
      this.#view = new DataView(this.#bytes.buffer);
    }
    this.#at = HEAD_BYTES + columns * ENTRY_BYTES;
    this.#rowsAt = 0;
    this.#timesAt = 0;
    this.#decimalsAt = 0;
    this.#oldestMs = Number.POSITIVE_INFINITY;
    this.#newestMs = Number.NEGATIVE_INFINITY;
  }

  /** Writes the beginning of an entry, and the lists of rows and times. */
  #putPlaces(
    entry: number,
    column: number,
    cells: Uint32Array,
    rows: Uint32Array,
    timesMs: Float64Array,
    frameMs: number,
  ): void {
    const view = this.#view;
    const begin = this.#at;
    view.setUint32(begin, cells.length, true);
    let at = begin + 4;
    for (let i = 0; i < cells.length; i++, at += 4) view.setUint32(at, rows[cells[i] as number] as number, true);
    this.#at = at;
    this.#rowsAt = this.#shared(begin, this.#rowsAt);
    this.#timesAt = this.#shared(this.#putTimes(cells, timesMs, frameMs), this.#timesAt);
    view.setUint32(entry, column, true);
    view.setUint32(entry + ENTRY.rowsAt, this.#rowsAt, true);
    view.setUint32(entry + ENTRY.timesAt, this.#timesAt, true);
  }

  /** @returns their offset */
  #putTimes(cells: Uint32Array, timesMs: Float64Array, frameMs: number): number {
    const view = this.#view;
    const begin = this.#at;
    let isWide = false;
    let at = begin + 1;
    for (let i = 0; i < cells.length; i++, at += AGE_BYTES) {
      const timeMs = timesMs[cells[i] as number] as number;
      if (timeMs < this.#oldestMs) this.#oldestMs = timeMs;
      if (timeMs > this.#newestMs) this.#newestMs = timeMs;
      const ageMs = frameMs - timeMs;
      isWide ||= (ageMs & 0xffff) !== ageMs;
      view.setUint16(at, ageMs, true);
    }
    view.setUint8(begin, isWide ? WIDE_BYTES : AGE_BYTES);
    if (isWide) {
      at = begin + 1;
      for (let i = 0; i < cells.length; i++, at += WIDE_BYTES)
        view.setFloat64(at, timesMs[cells[i] as number] as number, true);
    }
    this.#at = at;
    return begin;
  }

  /** @param texts indexes of all texts so far, if the column has texts */
  #putValues(entry: number, cells: Uint32Array, frame: Frame, texts: Map<string, number> | undefined): void {
    const view = this.#view;
    const { values, decimals } = frame;
    const decimalsAt = this.#at;
    for (let i = 0; i < cells.length; i++) view.setUint8(decimalsAt + i, decimals[cells[i] as number] as number);
    this.#at += cells.length;
    this.#decimalsAt = this.#shared(decimalsAt, this.#decimalsAt);
    if (this.#numbers.length < cells.length) this.#numbers = new Float64Array(cells.length * 2);
    const numbers = this.#numbers;
    for (let i = 0; i < cells.length; i++) numbers[i] = values[cells[i] as number] as number;
    if (texts !== undefined) numberTexts(numbers, cells.length, frame.texts, texts);

    const begin = this.#at;
    let isWide = false;
    let at = begin + 1;
    for (let i = 0; i < cells.length && !isWide; i++, at += INTEGER_BYTES) {
      const number = numbers[i] as number;
      const power = POWERS[view.getUint8(this.#decimalsAt + i)] as number;
      const integer = Math.round(number * power) | 0;
      isWide = integer / power !== number || (integer === 0 && Object.is(number, -0));
      view.setInt32(at, integer, true);
    }
    view.setUint8(begin, isWide ? WIDE_BYTES : INTEGER_BYTES);
    if (isWide) {
      at = begin + 1;
      for (let i = 0; i < cells.length; i++, at += WIDE_BYTES) view.setFloat64(at, numbers[i] as number, true);
    }
    this.#at = at;
    view.setUint32(entry + ENTRY.decimalsAt, this.#decimalsAt, true);
    view.setUint32(entry + ENTRY.valuesAt, begin, true);
  }

  /**
   * Removes the list that was just written if it equals that of the previous column.
   * @returns the offset of the list to use
   */
  #shared(begin: number, before: number): number {
    const beforeEnd = before + this.#at - begin;
    if (before === 0 || beforeEnd > begin) return begin;
    if (this.#bytes.compare(this.#bytes, before, beforeEnd, begin, this.#at) !== 0) return begin;
    this.#at = begin;
    return before;
  }

  /** @returns the new cells sorted by column, then by row, then in order of arrival; `#ends` has the end of each column */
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
  #sortBy(keys: Uint32Array, keyCount: number, from: Uint32Array, into: Uint32Array, count: number): void {
    if (this.#ends.length <= keyCount) this.#ends = new Uint32Array(keyCount * 2 + 1);
    const ends = this.#ends.fill(0, 0, keyCount + 1);
    for (let i = 0; i < count; i++) {
      const next = (keys[from[i] as number] as number) + 1;
      ends[next] = (ends[next] as number) + 1;
    }
    for (let key = 1; key <= keyCount; key++) ends[key] = (ends[key] as number) + (ends[key - 1] as number);
    // The start of each key moves to its end.
    for (let i = 0; i < count; i++) {
      const cell = from[i] as number;
      const key = keys[cell] as number;
      const at = ends[key] as number;
      into[at] = cell;
      ends[key] = at + 1;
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
 * Converts indexes of the frame's texts into indexes of a list without duplicates; NaN for none.
 * @param known the list; new texts are added
 */
function numberTexts(numbers: Float64Array, count: number, texts: readonly string[], known: Map<string, number>): void {
  let last: string | undefined;
  let lastNumber = Number.NaN;
  for (let i = 0; i < count; i++) {
    const text = texts[numbers[i] as number];
    // Most hosts have the same text as the previous one.
    if (text !== last) {
      last = text;
      lastNumber = text === undefined ? Number.NaN : (known.get(text) ?? known.size);
      if (text !== undefined) known.set(text, lastNumber);
    }
    numbers[i] = lastNumber;
  }
}
