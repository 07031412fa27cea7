import type { RrdDefinition } from "../format/definition.js";
import { NAN_HIGH } from "../format/words.js";

/** Initial capacity for each archive. A 10-minute spill produces 40 single-step rows. */
const INITIAL_ROWS = 64;

class ArchiveRows {
  /** Index of the first row in the archive. */
  first = 0;
  count = 0;
  readonly rowCount: number;
  readonly #dsCount: number;
  #words: Uint32Array;
  #doubles: Float64Array;
  /** The bytes of the pending rows, starting with the first row; valid until the next push. */
  bytes: Uint8Array;
  #capacity: number;

  constructor(dsCount: number, rowCount: number) {
    this.rowCount = rowCount;
    this.#dsCount = dsCount;
    this.#capacity = Math.min(rowCount, INITIAL_ROWS);
    this.#doubles = new Float64Array(this.#capacity * dsCount);
    this.#words = new Uint32Array(this.#doubles.buffer);
    this.bytes = new Uint8Array(this.#doubles.buffer);
  }

  push(row: number, values: Float64Array, begin: number): void {
    if (this.count === 0) this.first = row;
    const slot = row >= this.first ? row - this.first : row - this.first + this.rowCount;
    if (slot >= this.#capacity) this.#grow(slot + 1);
    if (slot >= this.count) this.count = slot + 1;
    const dsCount = this.#dsCount;
    for (let ds = 0, index = slot * dsCount; ds < dsCount; ds++, index++) {
      const value = values[begin + ds] as number;
      if (Number.isNaN(value)) {
        this.#words[2 * index] = 0;
        this.#words[2 * index + 1] = NAN_HIGH;
      } else this.#doubles[index] = value;
    }
  }

  #grow(rows: number): void {
    this.#capacity = Math.min(this.rowCount, Math.max(rows, 2 * this.#capacity));
    const doubles = new Float64Array(this.#capacity * this.#dsCount);
    // Copy as integers, because copying doubles may change the bits of a NaN.
    const words = new Uint32Array(doubles.buffer);
    words.set(this.#words);
    this.#doubles = doubles;
    this.#words = words;
    this.bytes = new Uint8Array(doubles.buffer);
  }
}

/**
 * Completed rows that have not been written to the file yet. The rows of an archive are consecutive, so one or two
 * positioned writes are enough. If there are more rows than the archive holds, only the newest are kept, since the
 * others would be overwritten.
 */
export class PendingRows {
  readonly #archives: readonly ArchiveRows[];
  readonly #rowBytes: number;

  constructor({ dataSources, archives }: RrdDefinition) {
    this.#archives = archives.map(({ rowCount }) => new ArchiveRows(dataSources.length, rowCount));
    this.#rowBytes = 8 * dataSources.length;
  }

  /**
   * Adds a row. Rows must be consecutive, wrapping around from the archive's last row to its first.
   * @param begin index of the row's first value; there is one value for each data source
   */
  push(rra: number, row: number, values: Float64Array, begin: number): void {
    (this.#archives[rra] as ArchiveRows).push(row, values, begin);
  }

  /**
   * Calls `write` for each run of pending rows that is contiguous in the file, one archive at a time. Then clears the
   * pending rows.
   */
  drain(write: (rra: number, firstRow: number, bytes: Uint8Array) => void): void {
    for (let rra = 0; rra < this.#archives.length; rra++) {
      const archive = this.#archives[rra] as ArchiveRows;
      if (archive.count === 0) continue;
      const { bytes } = archive;
      const untilEnd = Math.min(archive.count, archive.rowCount - archive.first);
      write(rra, archive.first, bytes.subarray(0, untilEnd * this.#rowBytes));
      if (untilEnd < archive.count) {
        write(rra, 0, bytes.subarray(untilEnd * this.#rowBytes, archive.count * this.#rowBytes));
      }
      archive.count = 0;
    }
  }

  /** Discards all pending rows. */
  clear(): void {
    for (const archive of this.#archives) archive.count = 0;
  }
}
