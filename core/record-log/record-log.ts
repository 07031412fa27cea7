import { randomInt } from "node:crypto";
import { GrateError, getErrorMessage } from "../base/errors.js";
import { createSegmentHeader, encodeRecord, getRecordHeaderBytes, scanSegment } from "./record-log-format.js";

/** A segment that is open for appending. All methods throw system errors unchanged. */
export interface LogFile {
  /** Appends bytes and returns the number written. Like write(2), it may perform a partial write. */
  write(bytes: Uint8Array): number;
  /** Makes everything written so far durable across a power failure. Also throws any error from an earlier flush. */
  sync(): void;
  /**
   * Starts writing to disk in the background, so that a sync() called after `done` returns quickly. `done` is always
   * called asynchronously, possibly after close(). If this method is absent, each sync() blocks until everything is
   * written.
   */
  flush?(done: () => void): void;
  truncate(lengthBytes: number): void;
  close(): void;
}

/** The directory that contains the segments. This is an interface so that tests can simulate disk errors. */
export interface LogFiles {
  /** Returns the names of all files, or an empty list if the directory does not exist yet. */
  list(): string[];
  /** Reads the entire file. */
  read(name: string): Uint8Array;
  /** Opens a file for appending, creating it if necessary. */
  open(name: string): LogFile;
  /** Removes a file; does nothing if it does not exist. */
  remove(name: string): void;
}

/** Thrown when writing to disk fails. No partial record is left in the log, and the call can be retried. */
export class LogWriteError extends GrateError {
  override readonly name = "LogWriteError";
}

/** Thrown when a file is named like a segment but has an unrecognized format. */
export class LogFormatError extends GrateError {
  override readonly name = "LogFormatError";
}

export interface RecordLogOptions {
  /** The file name prefix. Segments are named <prefix>-<number>.log. */
  readonly prefix: string;
  /**
   * Maximum size of a segment. If a record does not fit, a new segment is started. Each segment is read into memory in
   * full at startup.
   */
  readonly segmentBytesMax: number;
  /** Maximum size of a payload. Larger payloads are rejected when writing, and treated as corruption when reading. */
  readonly recordBytesMax?: number;
  /**
   * Whether each record begins with a sync marker (format version 2), so that reading can resume after a corrupt
   * record. Enable this if records are independent of each other.
   */
  readonly marked?: boolean;
}

export interface ReplayReport {
  readonly segments: number;
  readonly records: number;
  /** Size of valid records, including headers. */
  readonly bytes: number;
  /**
   * Size of the skipped data: an incomplete tail, damaged records and, in unmarked segments, everything after a damaged
   * record.
   */
  readonly tornBytes: number;
  /** One line for each problem, including the segment's name. */
  readonly faults: readonly string[];
}

export const RECORD_BYTES_MAX = 64 * 2 ** 20;

/**
 * Maximum size of the reusable buffer for header and payload. The limit prevents one huge record from occupying memory
 * forever.
 */
const SCRATCH_BYTES_MAX = 2 ** 20;

/**
 * An append-only log of checksummed records in segment files. Each record is handed to the kernel before it is used, so
 * it survives a kill -9 at any point, and it is written to disk by the next sync. RECORD-LOG.md describes the layout.
 *
 * The log is deliberately synchronous: a write to the page cache takes microseconds, and the caller must not continue
 * until it has completed. Only the disk is slow, so calling flush before sync lets the disk work while this thread
 * continues.
 */
export class RecordLog {
  readonly #files: LogFiles;
  readonly #options: Required<RecordLogOptions>;

  /** The number and valid size of each segment, in ascending order. The last entry is the current segment. */
  readonly #segments: { readonly number: number; bytes: number }[] = [];
  /** Mark of the current segment. */
  #mark: number | undefined;
  /** The open segment. If there is none, the next append starts a new segment. */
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
   * Replays the existing log, oldest record first, and prepares it for appending. An incomplete tail is removed and
   * reported. After a damaged record, reading resumes at the next record, or at the next segment if there are no marks.
   * @param onRecord receives the payload, which is valid only during the call, and the segment number
   * @throws LogFormatError if a file is named like a segment but has a different format
   */
  static open(
    files: LogFiles,
    options: RecordLogOptions,
    onRecord: (type: number, payload: Uint8Array, segment: number) => void,
  ): { log: RecordLog; report: ReplayReport } {
    const log = new RecordLog(files, options);
    return { log, report: log.#replay(onRecord) };
  }

  /** Number of the current segment; 0 if no segment has been created yet. */
  get segment(): number {
    return this.#segments.at(-1)?.number ?? 0;
  }

  /** Size of the current segment. */
  get segmentBytes(): number {
    return this.#segments.at(-1)?.bytes ?? 0;
  }

  /** Total size of all segments. */
  get bytes(): number {
    return this.#segments.reduce((sum, segment) => sum + segment.bytes, 0);
  }

  /**
   * Appends a record. Once this returns, the record survives a crash of the process.
   * @param type 0 .. 255
   * @throws LogWriteError if writing to disk fails; no part of the record remains
   * @throws RangeError if the payload is longer than recordBytesMax
   */
  append(type: number, payload: Uint8Array): void {
    this.#requireOpen();
    const { prefix, segmentBytesMax, recordBytesMax, marked } = this.#options;
    if (payload.length > recordBytesMax) {
      throw new RangeError(
        `cannot append to log ${prefix}: a record of ${payload.length} bytes exceeds the limit of ${recordBytesMax}`,
      );
    }
    const size = getRecordHeaderBytes(marked ? 0 : undefined) + payload.length;
    const isEmpty = this.segmentBytes <= createSegmentHeader(this.#mark).length;
    if (this.#file === undefined || (!isEmpty && this.segmentBytes + size > segmentBytesMax)) this.startSegment();
    const record = this.#getBuffer(size);
    encodeRecord(record, type, payload, this.#mark);
    this.#write(record);
  }

  /**
   * Makes everything appended so far durable across a power failure. Does nothing if there are no new records.
   * @throws LogWriteError if writing to disk fails. It is then unknown which records since the last sync are on disk,
   *   and subsequent records go to a new segment.
   */
  sync(): void {
    this.#requireOpen();
    if (this.#file === undefined || !this.#unsynced) return;
    try {
      this.#file.sync();
      this.#unsynced = false;
    } catch (error) {
      // After a failed sync, the kernel may consider the pages clean, so a second attempt would falsely succeed.
      this.#abandonSegment();
      throw this.#createWriteError("sync", error);
    }
  }

  /**
   * Starts a background write ahead of sync(), so that this thread does not block on disk I/O. A blocking sync takes a
   * few milliseconds, or far longer while other files are being written.
   * @param done called when it is time to call sync(). It is not called if another flush is in progress, because that
   *   flush's `done` also covers these records.
   * @returns false if there is nothing to wait for; the caller should then call sync() immediately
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
   * Starts a new segment for subsequent records.
   * @returns the new segment's number
   * @throws LogWriteError if writing to disk fails; the call can be retried
   */
  startSegment(): number {
    this.#requireOpen();
    this.sync();
    this.#abandonSegment();
    const number = this.segment + 1;
    const name = this.#getFileName(number);
    const mark = this.#options.marked ? randomInt(2 ** 32) : undefined;
    const header = createSegmentHeader(mark);
    let file: LogFile | undefined;
    try {
      file = this.#files.open(name);
      // Remove anything left over from a failed attempt.
      file.truncate(0);
      writeAll(file, header);
    } catch (error) {
      if (file !== undefined) ignoreErrors(() => file?.close());
      ignoreErrors(() => this.#files.remove(name));
      throw this.#createWriteError("begin", error, number);
    }
    this.#file = file;
    this.#mark = mark;
    this.#unsynced = true;
    this.#segments.push({ number, bytes: header.length });
    return number;
  }

  /**
   * Deletes the current segment with all its records. The next record starts a new segment. Use this if the first
   * records of a segment belong together and could not all be written.
   * @throws LogWriteError if the segment cannot be deleted, in which case its records remain
   */
  discardSegment(): void {
    this.#requireOpen();
    const newest = this.#segments.at(-1);
    if (newest === undefined) return;
    this.#abandonSegment();
    try {
      this.#files.remove(this.#getFileName(newest.number));
    } catch (error) {
      throw this.#createWriteError("delete", error);
    }
    this.#segments.pop();
  }

  /**
   * Deletes older segments, oldest first, after syncing the records that supersede them. The current segment is never
   * deleted.
   * @throws LogWriteError if a segment cannot be deleted. Earlier deletions are not rolled back.
   */
  dropSegmentsBefore(number: number): void {
    this.#requireOpen();
    if (this.#segments.length < 2 || (this.#segments[0]?.number ?? number) >= number) return;
    this.sync();
    while (this.#segments.length > 1) {
      const oldest = this.#segments[0];
      if (oldest === undefined || oldest.number >= number) return;
      try {
        this.#files.remove(this.#getFileName(oldest.number));
      } catch (error) {
        throw this.#createWriteError("delete", error, oldest.number);
      }
      this.#segments.shift();
    }
  }

  /** Syncs and closes the log. Closing is idempotent, but any other call afterwards throws. */
  close(): void {
    if (this.#closed) return;
    try {
      this.sync();
    } finally {
      this.#abandonSegment();
      this.#closed = true;
    }
  }

  #replay(onRecord: (type: number, payload: Uint8Array, segment: number) => void): ReplayReport {
    const numbers = this.#listSegments();
    const problems: string[] = [];
    let records = 0;
    let bytes = 0;
    let tornBytes = 0;
    for (const number of numbers) {
      const name = this.#getFileName(number);
      const content = this.#files.read(name);
      const scan = scanSegment(content, this.#options.recordBytesMax, (type, payload) =>
        onRecord(type, payload, number),
      );
      if (scan.unrecognized) {
        throw new LogFormatError(
          `cannot read log segment ${name}: ${scan.problems[0]}; move it elsewhere if it does not belong to Grate`,
        );
      }
      for (const problem of scan.problems) problems.push(`${name}: ${problem}`);
      records += scan.records;
      bytes += Math.max(0, scan.goodBytes - scan.damagedBytes - createSegmentHeader(scan.mark).length);
      tornBytes += content.length - scan.goodBytes + scan.damagedBytes;
      this.#segments.push({ number, bytes: scan.goodBytes });
      if (number === numbers.at(-1)) this.#resumeSegment(name, scan.goodBytes, content.length, scan.mark);
    }
    return { segments: numbers.length, records, bytes, tornBytes, faults: problems };
  }

  #listSegments(): number[] {
    const numbers: number[] = [];
    for (const name of this.#files.list()) {
      const digits = name.startsWith(`${this.#options.prefix}-`) ? name.slice(this.#options.prefix.length + 1) : "";
      if (/^\d{8,15}\.log$/.test(digits)) numbers.push(Number.parseInt(digits, 10));
    }
    return numbers.sort((a, b) => a - b);
  }

  /**
   * Resumes appending to the last segment after its last valid record. If that fails, a new segment is started later.
   */
  #resumeSegment(name: string, goodBytes: number, lengthBytes: number, mark: number | undefined): void {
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
      if (file !== undefined) ignoreErrors(() => file?.close());
    }
  }

  #write(bytes: Uint8Array): void {
    const segment = this.#segments.at(-1);
    const file = this.#file;
    if (segment === undefined || file === undefined) throw new Error("BUG: write to a log with no open segment");
    try {
      writeAll(file, bytes);
    } catch (error) {
      try {
        file.truncate(segment.bytes);
      } catch {
        // The incomplete record remains at the end of the segment, so nothing may be written after it.
        ignoreErrors(() => file.sync());
        this.#abandonSegment();
      }
      throw this.#createWriteError("write", error);
    }
    segment.bytes += bytes.length;
    this.#unsynced = true;
  }

  #abandonSegment(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#unsynced = false;
    if (file !== undefined) ignoreErrors(() => file.close());
  }

  #getBuffer(size: number): Uint8Array {
    if (size > SCRATCH_BYTES_MAX) return new Uint8Array(size);
    if (size > this.#scratch.length) this.#scratch = new Uint8Array(Math.min(size * 2, SCRATCH_BYTES_MAX));
    return this.#scratch.subarray(0, size);
  }

  #getFileName(number: number): string {
    return `${this.#options.prefix}-${String(number).padStart(8, "0")}.log`;
  }

  #createWriteError(action: string, error: unknown, number = this.segment): LogWriteError {
    return new LogWriteError(`cannot ${action} ${this.#getFileName(number)}: ${getErrorMessage(error)}`, {
      cause: error,
    });
  }

  #requireOpen(): void {
    if (this.#closed) throw new Error(`BUG: log ${this.#options.prefix} was used after it was closed`);
  }
}

function writeAll(file: LogFile, bytes: Uint8Array): void {
  let done = 0;
  while (done < bytes.length) {
    const written = file.write(bytes.subarray(done));
    if (written <= 0) throw new Error(`only ${done} of ${bytes.length} bytes were written`);
    done += written;
  }
}

/** Runs a cleanup action after an error, ignoring any additional errors. */
function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // Only the original error is relevant.
  }
}
