import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { decodeHeader, HEADER_START_BYTES, parseHeaderSize, type RrdHeader } from "../format/header.js";
import { getRowOffset, getRowPointerOffset } from "../format/layout.js";
import { getCount } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { describeSystemError } from "./system-error.js";
import { readAt, writeAt } from "./transfer.js";

/**
 * Open flags for each mode. O_NONBLOCK prevents opening a FIFO from blocking forever; a FIFO is instead rejected as a
 * damaged file.
 */
const OPEN_FLAGS = {
  r: constants.O_RDONLY | constants.O_NONBLOCK,
  "r+": constants.O_RDWR | constants.O_NONBLOCK,
} as const;

/**
 * An open RRD file, accessed with positioned reads and writes, without memory mapping or locks. README.md describes
 * what happens when another program uses the same file.
 */
export class RrdFile {
  readonly header: RrdHeader;
  readonly #descriptor: number;
  readonly #name: string;

  /**
   * Opens a file and reads its header.
   * @param mode "r" to read, "r+" to update
   * @param name the file's name in messages
   * @throws RrdError if it cannot be opened or is not an RRD file
   */
  constructor(path: string, mode: "r" | "r+", name = path) {
    this.#name = name;
    try {
      this.#descriptor = openSync(path, OPEN_FLAGS[mode]);
    } catch (error) {
      throw new RrdError(`opening '${name}': ${describeSystemError(error)}`, { cause: error });
    }
    try {
      this.header = this.#readHeader();
    } catch (error) {
      closeSync(this.#descriptor);
      throw error;
    }
  }

  /**
   * Reads the live part, which every update rewrites.
   * @throws RrdError if a row pointer points outside its archive
   */
  readLive(): Uint8Array {
    const { layout, definition } = this.header;
    const bytes = this.#read(layout.liveOffset, layout.liveBytes, "live part");
    const view = new DataView(bytes.buffer);
    definition.archives.forEach(({ rowCount }, rra) => {
      const row = getCount(view, getRowPointerOffset(layout, rra));
      if (row >= rowCount)
        throw new RrdError(`'${this.#name}' is damaged: archive ${rra} is at row ${row} of ${rowCount}`);
    });
    return bytes;
  }

  writeLive(bytes: Uint8Array): void {
    this.#write(bytes, this.header.layout.liveOffset);
  }

  /** Reads a contiguous range of rows. Each row has one value per data source. */
  readRows(rra: number, firstRow: number, count: number): Float64Array {
    const { layout } = this.header;
    const bytes = this.#read(getRowOffset(layout, rra, firstRow), 8 * layout.dsCount * count, "rows");
    return new Float64Array(bytes.buffer);
  }

  writeRows(rra: number, firstRow: number, bytes: Uint8Array): void {
    this.#write(bytes, getRowOffset(this.header.layout, rra, firstRow));
  }

  /** Writes the part of the header that precedes the live part. Used by the tune command. */
  writeHeader(bytes: Uint8Array): void {
    this.#write(bytes, 0);
  }

  /** Reads raw bytes at an offset, for copying. */
  readBytes(offset: number, length: number): Uint8Array {
    return this.#read(offset, length, "rows");
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #readHeader(): RrdHeader {
    const { size } = fstatSync(this.#descriptor);
    const start = this.#read(0, Math.min(size, HEADER_START_BYTES), "header");
    const liveOffset = parseHeaderSize(start, this.#name, size);
    const header = decodeHeader(this.#read(0, liveOffset, "header"), this.#name);
    const { fileBytes } = header.layout;
    if (!(size >= fileBytes)) throw new RrdError(`'${this.#name}' is too small (should be ${fileBytes} bytes)`);
    return header;
  }

  #read(offset: number, length: number, part: string): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(length);
    const description = `the ${part} of '${this.#name}'`;
    const done = readAt(this.#descriptor, bytes, offset, description);
    if (done < length) throw new RrdError(`reading ${description}: the file ends at ${offset + done}`);
    return bytes;
  }

  #write(bytes: Uint8Array, offset: number): void {
    writeAt(this.#descriptor, bytes, offset, `'${this.#name}'`);
  }
}

/**
 * Opens a file, passes it to a callback, and closes it even if the callback throws.
 * @param name the file name to use in messages
 */
export function withRrdFile<T>(path: string, mode: "r" | "r+", name: string, work: (file: RrdFile) => T): T {
  const file = new RrdFile(path, mode, name);
  try {
    return work(file);
  } finally {
    file.close();
  }
}
