/**
 * An open RRD file, with positioned reads and writes but without mapping or locks. README.md describes what happens when
 * another program uses the same file.
 */
import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { decodeHeader, HEADER_START_BYTES, headerSizeOf, type RrdHeader } from "../format/header.js";
import { rowOffset, rowPointerOffset } from "../format/layout.js";
import { getCount } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { systemFault } from "./system-error.js";
import { readAt, writeAt } from "./transfer.js";

/** A FIFO in place of a file would block forever. Opened without blocking, it is rejected like a damaged file. */
const FLAGS = { r: constants.O_RDONLY | constants.O_NONBLOCK, "r+": constants.O_RDWR | constants.O_NONBLOCK } as const;

export class RrdFile {
  readonly header: RrdHeader;
  readonly #descriptor: number;
  readonly #name: string;

  /**
   * @param mode "r" to read, "r+" to update
   * @param name of the file in messages
   * @throws RrdError if it cannot be opened or is not an RRD file
   */
  constructor(path: string, mode: "r" | "r+", name = path) {
    this.#name = name;
    try {
      this.#descriptor = openSync(path, FLAGS[mode]);
    } catch (error) {
      throw new RrdError(`opening '${name}': ${systemFault(error)}`, { cause: error });
    }
    try {
      this.header = this.#readHeader();
    } catch (error) {
      closeSync(this.#descriptor);
      throw error;
    }
  }

  /**
   * Reads the part that updates rewrite.
   * @throws RrdError if a row pointer points outside its archive
   */
  readLive(): Uint8Array {
    const { layout, definition } = this.header;
    const bytes = this.#read(layout.liveOffset, layout.liveBytes, "live part");
    const view = new DataView(bytes.buffer);
    definition.archives.forEach(({ rowCount }, rra) => {
      const row = getCount(view, rowPointerOffset(layout, rra));
      if (row >= rowCount)
        throw new RrdError(`'${this.#name}' is damaged: archive ${rra} is at row ${row} of ${rowCount}`);
    });
    return bytes;
  }

  writeLive(bytes: Uint8Array): void {
    this.#write(bytes, this.header.layout.liveOffset);
  }

  /** Reads rows that are contiguous in the file. Each has one value for each data source. */
  readRows(rra: number, firstRow: number, count: number): Float64Array {
    const { layout } = this.header;
    const bytes = this.#read(rowOffset(layout, rra, firstRow), 8 * layout.dsCount * count, "rows");
    return new Float64Array(bytes.buffer);
  }

  writeRows(rra: number, firstRow: number, bytes: Uint8Array): void {
    this.#write(bytes, rowOffset(this.header.layout, rra, firstRow));
  }

  /** Writes the header before the live part, as changed by tuning. */
  writeHeader(bytes: Uint8Array): void {
    this.#write(bytes, 0);
  }

  /** Reads bytes from an offset, for copies. */
  readBytes(offset: number, length: number): Uint8Array {
    return this.#read(offset, length, "rows");
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #readHeader(): RrdHeader {
    const { size } = fstatSync(this.#descriptor);
    const start = this.#read(0, Math.min(size, HEADER_START_BYTES), "header");
    const liveOffset = headerSizeOf(start, this.#name, size);
    const header = decodeHeader(this.#read(0, liveOffset, "header"), this.#name);
    const { fileBytes } = header.layout;
    if (!(size >= fileBytes)) throw new RrdError(`'${this.#name}' is too small (should be ${fileBytes} bytes)`);
    return header;
  }

  #read(offset: number, length: number, part: string): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(length);
    const what = `the ${part} of '${this.#name}'`;
    const done = readAt(this.#descriptor, bytes, offset, what);
    if (done < length) throw new RrdError(`reading ${what}: the file ends at ${offset + done}`);
    return bytes;
  }

  #write(bytes: Uint8Array, offset: number): void {
    writeAt(this.#descriptor, bytes, offset, `'${this.#name}'`);
  }
}

/** Opens a file for some work, and always closes it. @param name of the file in messages */
export function withRrdFile<T>(path: string, mode: "r" | "r+", name: string, work: (file: RrdFile) => T): T {
  const file = new RrdFile(path, mode, name);
  try {
    return work(file);
  } finally {
    file.close();
  }
}
