/**
 * Converts between journal entries and log records. A transaction contains all changes caused by one frame or one
 * result and is applied atomically. See JOURNAL.md for the layout.
 */
import { type LogFiles, RecordLog } from "../../core/record-log/record-log.js";
import type { JournalRecord } from "./journal-records.js";

/** The subset of core/record-log/record-log.ts that the journal uses. Any method may throw on a disk error. */
export interface TriggerJournal {
  /**
   * Appends a record. Once this method returns, the record survives a process crash. If the method throws, nothing was
   * written. The payload is not retained.
   */
  append(type: number, payload: Uint8Array): void;
  /** Ensures that the appended records survive a power failure. */
  sync(): void;
  /**
   * Flushes in the background before a sync().
   * @returns false if there is nothing to flush, in which case `done` is not called
   */
  flush?(done: () => void): boolean;
  /** Starts a new segment and returns its number. */
  startSegment(): number;
  dropSegmentsBefore(segment: number): void;
  close(): void;
}

/** Opens the journal for appending, after replaying the existing records, oldest first. */
export type OpenJournal = (onRecord: (type: number, payload: Uint8Array) => void) => {
  readonly log: TriggerJournal;
  /** Describes the data that could not be read, one line per problem. */
  readonly report: { readonly faults: readonly string[] };
};

/** Record types. A PART record is continued in the next record, and an END record completes a transaction. */
const PART = 1;
const END = 2;

/** Size of the record header, which holds the transaction number and the part number as little-endian u32 values. */
const HEADER_BYTES = 8;

/**
 * Size limit for a record. Each record is copied and checksummed synchronously, so larger records would delay other
 * work.
 */
const PART_BYTES = 256 * 1024;

/**
 * Size of the batches in which lines are encoded. Encoding thousands of lines individually would take twice as long.
 */
const BATCH_CHARACTERS = 32 * 1024;

const LINE_FEED = 10;

/** Writes transactions to the journal as JSON lines, split into records of bounded size. */
export class TransactionWriter {
  readonly #journal: TriggerJournal;
  readonly #buffer = new Uint8Array(HEADER_BYTES + PART_BYTES);
  #number = 0;

  constructor(journal: TriggerJournal) {
    this.#journal = journal;
  }

  /**
   * Writes the entries as one transaction.
   * @returns the number of bytes written
   * @throws journal errors, in which case the transaction does not take effect
   */
  write(entries: Iterable<JournalRecord>): number {
    this.#number = (this.#number + 1) >>> 0;
    const buffer = this.#buffer;
    const header = new DataView(buffer.buffer);
    header.setUint32(0, this.#number, true);
    let part = 0;
    let length = HEADER_BYTES;
    let total = 0;
    const flush = (type: number) => {
      header.setUint32(4, part++, true);
      this.#journal.append(type, buffer.subarray(0, length));
      total += length;
      length = HEADER_BYTES;
    };
    const copy = (lines: string) => {
      const bytes = Buffer.from(lines);
      for (let done = 0; done < bytes.length; ) {
        if (length === buffer.length) flush(PART);
        const copied = bytes.copy(buffer, length, done);
        done += copied;
        length += copied;
      }
    };
    let lines = "";
    for (const entry of entries) {
      lines += `${JSON.stringify(entry)}\n`;
      if (lines.length < BATCH_CHARACTERS) continue;
      copy(lines);
      lines = "";
    }
    copy(lines);
    flush(END);
    return total;
  }
}

/** Reassembles records into transactions, and skips incomplete ones. */
export class TransactionReader {
  /** Number of entries that had a valid checksum but could not be parsed. */
  malformed = 0;
  readonly #onEntry: (entry: JournalRecord) => void;
  #parts: Buffer[] = [];
  #number = -1;

  constructor(onEntry: (entry: JournalRecord) => void) {
    this.#onEntry = onEntry;
  }

  /** Adds a record, and emits the entries if it completes a transaction. The payload is copied. */
  push(type: number, payload: Uint8Array): void {
    if ((type !== PART && type !== END) || payload.length < HEADER_BYTES) {
      this.malformed++;
      return;
    }
    const record = Buffer.from(payload);
    const number = record.readUInt32LE(0);
    const part = record.readUInt32LE(4);
    if (part === 0) {
      this.#number = number;
      this.#parts = [];
    } else if (number !== this.#number || part !== this.#parts.length) {
      // The start of the transaction was lost in a damaged segment.
      this.#number = -1;
      this.#parts = [];
      return;
    }
    this.#parts.push(record.subarray(HEADER_BYTES));
    if (type !== END) return;
    const lines = Buffer.concat(this.#parts);
    this.#number = -1;
    this.#parts = [];
    this.#read(lines);
  }

  #read(lines: Buffer): void {
    for (let start = 0; start < lines.length; ) {
      const lineFeed = lines.indexOf(LINE_FEED, start);
      const end = lineFeed < 0 ? lines.length : lineFeed;
      const entry = parse(lines.toString("utf8", start, end));
      if (entry === undefined) this.malformed++;
      else this.#onEntry(entry);
      start = end + 1;
    }
  }
}

function parse(line: string): JournalRecord | undefined {
  try {
    const value: unknown = JSON.parse(line);
    const isRecord = typeof value === "object" && value !== null && "k" in value && typeof value.k === "string";
    return isRecord ? (value as JournalRecord) : undefined;
  } catch {
    return undefined;
  }
}

/** Maximum size of a segment. Each segment is read in full at startup. */
const SEGMENT_BYTES_MAX = 8 * 2 ** 20;

/** Stores the journal in a record log, in files named triggers-00000001.log and so on. */
export function createRecordLogJournal(files: LogFiles): OpenJournal {
  const options = { prefix: "triggers", segmentBytesMax: SEGMENT_BYTES_MAX };
  return (onRecord) => RecordLog.open(files, options, onRecord);
}
