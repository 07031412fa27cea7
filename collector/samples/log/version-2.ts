/**
 * Reads frames in the format used until December 2026, so that an update loses nothing. It is needed only at the first
 * start after the update.
 *
 * Cells are stored in tiles of 96 rows, with an entry for each column. Times and values are integers with as few bits as
 * most of them need; values are stored as differences from the one above.
 */
import { getOrInsert } from "../../../core/base/maps.js";
import type { CellVisitor } from "../window/packed-frame.js";
import type { LoggedFrame } from "./log-records.js";

const FROM_OUTSIDE = 6;
const TILE_ROWS = 96;
const TIME_LISTS_MAX = 32;
/** Precedes the first column: when hosts were seen. */
const SEEN = -1;

type Cell = Parameters<CellVisitor>;

/** @param type 3 to 6 */
export function readVersion2(type: number, payload: Uint8Array): LoggedFrame {
  const bytes = new Bytes(payload);
  const numbering = { cluster: bytes.u32(), indexRecords: 0 };
  const [number, timeMs] = [bytes.f64(), bytes.f64()];
  numbering.indexRecords = bytes.u32();
  const [textBytes, tileBytes] = [bytes.u32(), bytes.u32()];
  const texts = JSON.parse(
    new TextDecoder("utf-8", { ignoreBOM: true }).decode(payload.subarray(bytes.at, bytes.at + textBytes)),
  ) as string[];
  bytes.at += textBytes;
  const cells = new Map<number, Cell[]>();
  for (const end = bytes.at + tileBytes; bytes.at < end; ) {
    const firstRow = bytes.u32() * TILE_ROWS;
    readTile(bytes, bytes.u32() + bytes.at, firstRow, timeMs, cells);
  }
  const seen = cells.get(SEEN) ?? [];
  cells.delete(SEEN);
  return {
    number,
    timeMs,
    fromOutside: type === FROM_OUTSIDE,
    numbering,
    texts,
    columns: () => cells.keys(),
    readColumn: (column, _from, _to, visit) => {
      for (const cell of cells.get(column) ?? []) visit(...cell);
    },
    readSeen: (visit) => {
      for (const [row, seenMs] of seen) visit(row, seenMs);
    },
  };
}

function readTile(bytes: Bytes, end: number, firstRow: number, frameMs: number, cells: Map<number, Cell[]>): void {
  let column = SEEN;
  let rows: number[] = [];
  let timeLists: number[][] = [];
  const values = new Float64Array(TILE_ROWS).fill(Number.NaN);
  const decimals = new Uint8Array(TILE_ROWS);
  while (bytes.at < end) {
    const columnsOn = bytes.varint();
    if (columnsOn > 0) {
      values.fill(Number.NaN);
      decimals.fill(0);
    }
    column += columnsOn;
    const entryEnd = bytes.u16() + bytes.at;
    const flags = bytes.u8();
    if ((flags & 3) !== 0) {
      rows = readRows(bytes, flags & 3);
      timeLists = [];
    }
    const timesMs = readTimes(bytes, (flags >> 2) & 3, rows.length, frameMs, timeLists);
    readValues(bytes, flags, rows, values, decimals);
    const ofColumn = getOrInsert(cells, column, () => []);
    for (const [i, row] of rows.entries()) {
      ofColumn.push([firstRow + row, timesMs[i] as number, values[row] as number, decimals[row] as number]);
    }
    bytes.at = entryEnd;
  }
}

function readRows(bytes: Bytes, mode: number): number[] {
  const all = Array.from({ length: TILE_ROWS }, (_, row) => row);
  if (mode === 1) return all.slice(0, bytes.u8());
  if (mode === 2) return bytes.marked(all);
  return Array.from({ length: bytes.u8() }, () => bytes.u8());
}

function readTimes(bytes: Bytes, mode: number, count: number, frameMs: number, lists: number[][]): number[] {
  if (mode === 0) return lists[bytes.u8()] ?? [];
  let timesMs: number[];
  if (mode === 3) timesMs = Array.from({ length: count }, () => bytes.f64());
  else {
    const newestMs = frameMs - signed(bytes.varint());
    timesMs = bytes.integers(count).map((age) => newestMs - age * (mode === 1 ? 1_000 : 1));
  }
  lists[Math.min(lists.length, TIME_LISTS_MAX - 1)] = timesMs;
  return timesMs;
}

/** Values and decimals that are missing in an entry keep their previous value. */
function readValues(bytes: Bytes, flags: number, rows: number[], values: Float64Array, decimals: Uint8Array): void {
  const mode = (flags >> 4) & 3;
  if (mode === 0) return;
  const changed = mode === 1 ? rows : bytes.marked(rows);
  const isList = (flags & 0x40) !== 0;
  const common = isList ? 0 : bytes.u8();
  for (const row of changed) decimals[row] = isList ? bytes.u8() : common;
  const power = Number(`1e${bytes.u8()}`);
  const raw = new Map<number, number>();
  if ((flags & 0x80) !== 0) for (let left = bytes.u8(); left > 0; left--) raw.set(bytes.u8(), bytes.f64());
  let above = 0;
  for (const [i, step] of bytes.integers(changed.length).entries()) {
    const row = changed[i] as number;
    const before = values[row] as number;
    const whole = Math.round(before * power);
    const expected = Number.isNaN(before) ? above : Math.abs(whole) < 2 ** 46 ? whole : 0;
    const isRaw = raw.has(i);
    above = isRaw ? expected : expected + signed(step);
    values[row] = isRaw ? (raw.get(i) as number) : above / power;
  }
}

function signed(twice: number): number {
  return twice % 2 === 0 ? twice / 2 : -(twice + 1) / 2;
}

class Bytes {
  at = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  u8 = () => this.#view.getUint8(this.#skip(1));
  u16 = () => this.#view.getUint16(this.#skip(2), true);
  u32 = () => this.#view.getUint32(this.#skip(4), true);
  f64 = () => this.#view.getFloat64(this.#skip(8), true);

  varint(): number {
    const byte = this.u8();
    return byte < 0x80 ? byte : (byte & 0x7f) + 0x80 * this.varint();
  }

  /** @returns the numbers whose bit is set */
  marked(numbers: readonly number[]): number[] {
    const from = this.#skip(Math.ceil(numbers.length / 8));
    return numbers.filter((_, i) => this.#bit(from * 8 + i) === 1);
  }

  integers(count: number): number[] {
    const head = this.u8();
    const width = head & 0x7f;
    const large = new Map<number, number>();
    if (head !== width) for (let left = this.u8(); left > 0; left--) large.set(this.u8(), this.varint());
    const from = this.#skip(Math.ceil((count * width) / 8)) * 8;
    return Array.from({ length: count }, (_, i) => {
      let integer = 0;
      for (let bit = 0; bit < width; bit++) integer += this.#bit(from + i * width + bit) * 2 ** bit;
      return large.get(i) ?? integer;
    });
  }

  #bit(at: number): number {
    return ((this.#bytes[at >> 3] as number) >> (at & 7)) & 1;
  }

  #skip(count: number): number {
    this.at += count;
    return this.at - count;
  }
}
