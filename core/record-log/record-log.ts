/**
 * An append-only log of checksummed records in segment files. A record is passed to the kernel before it is used, so it
 * survives a kill -9 at any instruction, and written to the disk at each sync. Layout: RECORD-LOG.md.
 *
 * Synchronous on purpose: a write to the page cache takes microseconds, and the owner must not continue before it is done.
 * Only the disk is slow, so a flush before a sync lets it work while this thread continues.
 */
import { randomInt } from "node:crypto";
import { GrateError, messageOf } from "../base/errors.js";
import { encodeRecord, recordHeaderBytes, scanSegment, segmentHeader } from "./record-log-format.js";

/** A segment that is open for appending. Every method throws the system's error. */
export interface LogFile {
  /** Appends at the end, possibly only a part, like write(2). @returns number of bytes written */
  write(bytes: Uint8Array): number;
  /** Afterwards, everything written survives a power failure. Also throws errors of an earlier flush. */
  sync(): void;
  /**
   * Starts writing to the disk without waiting, so that a sync() after `done` has little left to do. `done` is always
   * called later, possibly after close(). If the method is absent, each sync() waits for everything.
   */
  flush?(done: () => void): void;
  truncate(lengthBytes: number): void;
  close(): void;
}

/** The directory of the segments; an interface, so that tests can simulate disk errors. */
export interface LogFiles {
  /** Returns the names of all files; none if the directory does not exist yet. */
  list(): string[];
  /** Returns the whole file. */
  read(name: string): Uint8Array;
  /** Opens a file for appending, and creates it if it is missing. */
  open(name: string): LogFile;
  /** Removes a file, without an error if it does not exist. */
  remove(name: string): void;
}

/** The disk could not be written. Nothing of the record remains, and the call can be repeated. */
export class LogWriteError extends GrateError {
  override readonly name = "LogWriteError";
}

/** A file has the name of a segment, but not the format of any version. */
export class LogFormatError extends GrateError {
  override readonly name = "LogFormatError";
}

export interface RecordLogOptions {
  /** Segments are named <prefix>-<number>.log. */
  readonly prefix: string;
  /**
   * Maximum size of a segment; a record that would exceed it begins a new one. Segments are read into memory as a whole at
   * startup.
   */
  readonly segmentBytesMax: number;
  /** Maximum size of a payload. Larger ones are rejected, and treated as damage when reading. */
  readonly recordBytesMax?: number;
  /**
   * Whether each record begins with a mark (version 2), so that a damaged one affects no others. For owners whose records
   * are useful without the preceding ones.
   */
  readonly marked?: boolean;
}

export interface ReplayReport {
  readonly segments: number;
  readonly records: number;
  /** Size of valid records, including headers. */
  readonly bytes: number;
  /** Size of skipped data: an incomplete end, damaged records and, without marks, everything after them. */
  readonly tornBytes: number;
  /** One line for each fault, with the segment's name. */
  readonly faults: readonly string[];
}

export const RECORD_BYTES_MAX = 64 * 2 ** 20;

/** The buffer for header and payload is reused up to this size, so that one huge record does not occupy memory forever. */
const SCRATCH_KEPT_BYTES = 2 ** 20;

export class RecordLog {
  readonly #files: LogFiles;
  readonly #options: Required<RecordLogOptions>;

  /** Number and valid size of all segments, ascending; the last one is the current one. */
  readonly #segments: { readonly number: number; bytes: number }[] = [];
  /** Mark of the current segment. */
  #mark: number | undefined;
  /** undefined if no file is open; the next append then begins a new segment. */
  #file: LogFile | undefined;
  #unsynced = false;
  #flushing = false;
  #closed = false;
  #scratch = new Uint8Array(4096);

  private constructor(files: LogFiles, options: RecordLogOptions) {
    this.#files = files;
    this.#options = { recordBytesMax: RECORD_BYTES_MAX, marked: false, ...options };
  }

  /**
   * Replays the existing log, oldest record first, and prepares it for appending. An incomplete end is removed and
   * reported. After a damaged record, reading continues with the next one, or without marks at the next segment.
   *
   * @param onRecord receives the payload, valid only during the call, and the number of the segment
   * @throws LogFormatError if a file with a segment's name has another format
   */
  static open(
    files: LogFiles,
    options: RecordLogOptions,
    onRecord: (type: number, payload: Uint8Array, segment: number) => void,
  ): { log: RecordLog; report: ReplayReport } {
    const log = new RecordLog(files, options);
    return { log, report: log.#replay(onRecord) };
  }

  /** Number of the current segment; 0 before the first. */
  get segment(): number {
    return this.#segments.at(-1)?.number ?? 0;
  }

  /** Size of the current segment. */
  get segmentBytes(): number {
    return this.#segments.at(-1)?.bytes ?? 0;
  }

  /** Size of all segments. */
  get bytes(): number {
    return this.#segments.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /**
   * Appends a record. Afterwards, it survives the end of the process.
   * @param type 0 .. 255
   * @throws LogWriteError if the disk cannot be written; nothing of the record then remains
   * @throws RangeError if the payload is longer than recordBytesMax
   */
  append(type: number, payload: Uint8Array): void {
    this.#requireOpen();
    const { prefix, segmentBytesMax, recordBytesMax, marked } = this.#options;
    if (payload.length > recordBytesMax) {
      throw new RangeError(
        `appending to log ${prefix}: a record of ${payload.length} bytes, at most ${recordBytesMax} are allowed`,
      );
    }
    const size = recordHeaderBytes(marked ? 0 : undefined) + payload.length;
    const isEmpty = this.segmentBytes <= segmentHeader(this.#mark).length;
    if (this.#file === undefined || (!isEmpty && this.segmentBytes + size > segmentBytesMax)) this.startSegment();
    const record = this.#room(size);
    encodeRecord(record, type, payload, this.#mark);
    this.#write(record);
  }

  /**
   * Afterwards, everything appended survives a power failure. Does nothing if nothing was appended.
   * @throws LogWriteError if the disk cannot be written. It is then unknown which records since the last sync are on the
   *   disk; later ones go to a new segment.
   */
  sync(): void {
    this.#requireOpen();
    if (this.#file === undefined || !this.#unsynced) return;
    try {
      this.#file.sync();
      this.#unsynced = false;
    } catch (error) {
      // After a failed sync, the kernel may consider the pages clean, so a second attempt would falsely succeed.
      this.#abandon();
      throw this.#writeError("sync", error);
    }
  }

  /**
   * Starts writing to the disk before a sync(), so that this thread does not have to wait for it: a few ms, and far more
   * while other files are written.
   * @param done called when sync() can follow. Not called if another flush is running, whose own `done` comes after these
   *   records
   * @returns false if there is nothing to wait for; call sync() at once
   */
  flush(done: () => void): boolean {
    if (this.#flushing) return true;
    const file = this.#file;
    if (this.#closed || !this.#unsynced || file?.flush === undefined) return false;
    this.#flushing = true;
    file.flush(() => {
      this.#flushing = false;
      done();
    });
    return true;
  }

  /**
   * Begins a new segment for later records.
   * @returns its number
   * @throws LogWriteError if the disk cannot be written; the call can be repeated
   */
  startSegment(): number {
    this.#requireOpen();
    this.sync();
    this.#abandon();
    const number = this.segment + 1;
    const name = this.#name(number);
    const mark = this.#options.marked ? randomInt(2 ** 32) : undefined;
    const header = segmentHeader(mark);
    let file: LogFile | undefined;
    try {
      file = this.#files.open(name);
      // Removes the remains of a failed attempt.
      file.truncate(0);
      writeAll(file, header);
    } catch (error) {
      if (file !== undefined) quietly(() => file?.close());
      quietly(() => this.#files.remove(name));
      throw this.#writeError("begin", error, number);
    }
    this.#file = file;
    this.#mark = mark;
    this.#unsynced = true;
    this.#segments.push({ number, bytes: header.length });
    return number;
  }

  /**
   * Deletes the current segment with all its records; the next record begins a new one. For owners whose first records of a
   * segment belong together and did not all fit.
   * @throws LogWriteError if it cannot be deleted; its records then remain
   */
  discardSegment(): void {
    this.#requireOpen();
    const newest = this.#segments.at(-1);
    if (newest === undefined) return;
    this.#abandon();
    try {
      this.#files.remove(this.#name(newest.number));
    } catch (error) {
      throw this.#writeError("delete", error);
    }
    this.#segments.pop();
  }

  /**
   * Deletes older segments, oldest first, after syncing what replaces them. The current segment is never deleted.
   * @throws LogWriteError if one cannot be deleted; older ones are already deleted
   */
  dropSegmentsBefore(number: number): void {
    this.#requireOpen();
    if (this.#segments.length < 2 || (this.#segments[0]?.number ?? number) >= number) return;
    this.sync();
    while (this.#segments.length > 1) {
      const oldest = this.#segments[0];
      if (oldest === undefined || oldest.number >= number) return;
      try {
        this.#files.remove(this.#name(oldest.number));
      } catch (error) {
        throw this.#writeError("delete", error, oldest.number);
      }
      this.#segments.shift();
    }
  }

  /** Syncs and closes. Idempotent; any other call afterwards throws. */
  close(): void {
    if (this.#closed) return;
    try {
      this.sync();
    } finally {
      this.#abandon();
      this.#closed = true;
    }
  }

  #replay(onRecord: (type: number, payload: Uint8Array, segment: number) => void): ReplayReport {
    const numbers = this.#listSegments();
    const faults: string[] = [];
    let records = 0;
    let bytes = 0;
    let tornBytes = 0;
    for (const number of numbers) {
      const name = this.#name(number);
      const content = this.#files.read(name);
      const scan = scanSegment(content, this.#options.recordBytesMax, (type, payload) =>
        onRecord(type, payload, number),
      );
      if (scan.unrecognized) {
        throw new LogFormatError(`reading log segment ${name}: ${scan.faults[0]}; move it away if it is not Grate's`);
      }
      for (const fault of scan.faults) faults.push(`${name}: ${fault}`);
      records += scan.records;
      bytes += Math.max(0, scan.goodBytes - scan.damagedBytes - segmentHeader(scan.mark).length);
      tornBytes += content.length - scan.goodBytes + scan.damagedBytes;
      this.#segments.push({ number, bytes: scan.goodBytes });
      if (number === numbers.at(-1)) this.#continueIn(name, scan.goodBytes, content.length, scan.mark);
    }
    return { segments: numbers.length, records, bytes, tornBytes, faults };
  }

  #listSegments(): number[] {
    const numbers: number[] = [];
    for (const name of this.#files.list()) {
      const digits = name.startsWith(`${this.#options.prefix}-`) ? name.slice(this.#options.prefix.length + 1) : "";
      if (/^\d{8,15}\.log$/.test(digits)) numbers.push(Number.parseInt(digits, 10));
    }
    return numbers.sort((a, b) => a - b);
  }

  /** Continues the last segment after its last valid record. If that fails, a new one begins later. */
  #continueIn(name: string, goodBytes: number, lengthBytes: number, mark: number | undefined): void {
    let file: LogFile | undefined;
    try {
      file = this.#files.open(name);
      if (lengthBytes > goodBytes) file.truncate(goodBytes);
      const isOurVersion = goodBytes > 0 && (mark !== undefined) === this.#options.marked;
      if (!isOurVersion) file.close();
      else {
        this.#file = file;
        this.#mark = mark;
      }
    } catch {
      if (file !== undefined) quietly(() => file?.close());
    }
  }

  #write(bytes: Uint8Array): void {
    const segment = this.#segments.at(-1);
    const file = this.#file;
    if (segment === undefined || file === undefined) throw new Error("BUG: a log writes with no segment open");
    try {
      writeAll(file, bytes);
    } catch (error) {
      try {
        file.truncate(segment.bytes);
      } catch {
        // The incomplete record remains at the end; nothing may be written after it.
        quietly(() => file.sync());
        this.#abandon();
      }
      throw this.#writeError("write", error);
    }
    segment.bytes += bytes.length;
    this.#unsynced = true;
  }

  #abandon(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#unsynced = false;
    if (file !== undefined) quietly(() => file.close());
  }

  #room(size: number): Uint8Array {
    if (size > SCRATCH_KEPT_BYTES) return new Uint8Array(size);
    if (size > this.#scratch.length) this.#scratch = new Uint8Array(Math.min(size * 2, SCRATCH_KEPT_BYTES));
    return this.#scratch.subarray(0, size);
  }

  #name(number: number): string {
    return `${this.#options.prefix}-${String(number).padStart(8, "0")}.log`;
  }

  #writeError(action: string, error: unknown, number = this.segment): LogWriteError {
    return new LogWriteError(`cannot ${action} ${this.#name(number)}: ${messageOf(error)}`, { cause: error });
  }

  #requireOpen(): void {
    if (this.#closed) throw new Error(`BUG: log ${this.#options.prefix} is used after it was closed`);
  }
}

function writeAll(file: LogFile, bytes: Uint8Array): void {
  let done = 0;
  while (done < bytes.length) {
    const taken = file.write(bytes.subarray(done));
    if (taken <= 0) throw new Error(`only ${done} of ${bytes.length} bytes were written`);
    done += taken;
  }
}

/** Ignores errors while cleaning up after another error. */
function quietly(action: () => void): void {
  try {
    action();
  } catch {
    // The first error is the relevant one.
  }
}
