/**
 * Converts entries to records and back. A transaction, which is everything that one frame or one result changes, takes effect
 * as a whole or not at all. Layout: JOURNAL.md.
 */
import { type LogFiles, RecordLog } from "../../core/record-log/record-log.js";
import type { JournalRecord } from "./journal-records.js";

/** The part of core/record-log/record-log.ts that is used here. Every method may throw disk errors. */
export interface TriggerJournal {
  /**
   * Once this returns, the record survives the end of the process. If it throws, nothing was written. The payload is not kept.
   */
  append(type: number, payload: Uint8Array): void;
  /** Makes appended records survive a power cut. */
  sync(): void;
  /** Lets the disk work before a sync(). @returns false if there is nothing to wait for; `done` is not called then */
  flush?(done: () => void): boolean;
  /** @returns the number of the new segment */
  startSegment(): number;
  dropSegmentsBefore(segment: number): void;
  close(): void;
}

/** Replays existing records, oldest first, and then is ready to append. */
export type OpenJournal = (onRecord: (type: number, payload: Uint8Array) => void) => {
  readonly log: TriggerJournal;
  /** `faults`: what could not be read, one line each. */
  readonly report: { readonly faults: readonly string[] };
};

/** Record types: PART is continued by another record, END completes a transaction. */
const PART = 1;
const END = 2;

/** Numbers of the transaction and of the part, both u32 little endian. */
const HEADER_BYTES = 8;

/** A record is copied and checked as a whole; larger ones would only delay others. */
const PART_BYTES = 256 * 1024;

/** Lines are encoded together, because thousands of single ones would take twice as long. */
const ENCODE_CHARACTERS = 32 * 1024;

const LINE_FEED = 10;

export class TransactionWriter {
  readonly #journal: TriggerJournal;
  readonly #buffer = new Uint8Array(HEADER_BYTES + PART_BYTES);
  #number = 0;

  constructor(journal: TriggerJournal) {
    this.#journal = journal;
  }

  /** @returns number of bytes written @throws errors of the journal; the transaction does not take effect then */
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
      if (lines.length < ENCODE_CHARACTERS) continue;
      copy(lines);
      lines = "";
    }
    copy(lines);
    flush(END);
    return total;
  }
}

/** Joins records into transactions again, and skips incomplete ones. */
export class TransactionReader {
  /** Number of entries that could not be parsed although their checksum was correct. */
  malformed = 0;
  readonly #onEntry: (entry: JournalRecord) => void;
  #parts: Buffer[] = [];
  #number = -1;

  constructor(onEntry: (entry: JournalRecord) => void) {
    this.#onEntry = onEntry;
  }

  /** @param payload is copied */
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
      // The beginning was lost with a damaged segment.
      this.#number = -1;
      this.#parts = [];
      return;
    }
    this.#parts.push(record.subarray(HEADER_BYTES));
    if (type !== END) return;
    const whole = Buffer.concat(this.#parts);
    this.#number = -1;
    this.#parts = [];
    this.#read(whole);
  }

  #read(lines: Buffer): void {
    for (let start = 0; start < lines.length; ) {
      const found = lines.indexOf(LINE_FEED, start);
      const end = found < 0 ? lines.length : found;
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
    const known = typeof value === "object" && value !== null && "k" in value && typeof value.k === "string";
    return known ? (value as JournalRecord) : undefined;
  } catch {
    return undefined;
  }
}

/** Segments are read as a whole at startup. */
const SEGMENT_BYTES_MAX = 8 * 2 ** 20;

/** Stores the journal in a record log, in files named triggers-00000001.log and so on. */
export function recordLogJournal(files: LogFiles): OpenJournal {
  const options = { prefix: "triggers", segmentBytesMax: SEGMENT_BYTES_MAX };
  return (onRecord) => RecordLog.open(files, options, onRecord);
}
