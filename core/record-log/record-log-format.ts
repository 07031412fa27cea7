/** Pure functions that encode and decode the format described in RECORD-LOG.md. */
import { crc32 } from "node:zlib";

const MAGIC = [..."GRATELOG"].map((char) => char.charCodeAt(0));

/** The segment header: "GRATELOG" in ASCII, followed by the version as a little-endian u32. */
export const SEGMENT_HEADER: Uint8Array = Uint8Array.from([...MAGIC, 1, 0, 0, 0]);

/** Size of a version 2 segment header, which also includes the segment's mark. */
const MARKED_HEADER_BYTES = SEGMENT_HEADER.length + 4;

/** Size of a record header: length (u32), checksum (u32) and type (u8). */
export const RECORD_HEADER_BYTES = 9;
/** Size of the mark that precedes the record header in version 2. */
const MARK_BYTES = 4;

/**
 * Offset at which the checksummed data begins. The checksum covers everything after it, that is, the type and the
 * payload.
 */
const CHECKSUMMED_DATA_OFFSET = 8;

/**
 * Returns the header for a new segment.
 * @param mark the value that precedes every record in the segment (version 2); undefined for version 1
 */
export function createSegmentHeader(mark: number | undefined): Uint8Array {
  if (mark === undefined) return SEGMENT_HEADER;
  const header = new Uint8Array(MARKED_HEADER_BYTES);
  header.set([...MAGIC, 2, 0, 0, 0]);
  new DataView(header.buffer).setUint32(SEGMENT_HEADER.length, mark, true);
  return header;
}

/** Returns the size of a record header, including the mark if there is one. */
export function getRecordHeaderBytes(mark: number | undefined): number {
  return mark === undefined ? RECORD_HEADER_BYTES : MARK_BYTES + RECORD_HEADER_BYTES;
}

/** Writes a record to the start of `into`, which must be large enough for the header and the payload. */
export function encodeRecord(target: Uint8Array, type: number, payload: Uint8Array, mark?: number): void {
  const view = new DataView(target.buffer, target.byteOffset, target.byteLength);
  const at = getRecordHeaderBytes(mark) - RECORD_HEADER_BYTES;
  if (mark !== undefined) view.setUint32(0, mark, true);
  view.setUint32(at, payload.length, true);
  target[at + CHECKSUMMED_DATA_OFFSET] = type;
  target.set(payload, at + RECORD_HEADER_BYTES);
  const checksummedBytes = target.subarray(at + CHECKSUMMED_DATA_OFFSET, at + RECORD_HEADER_BYTES + payload.length);
  view.setUint32(at + 4, crc32(checksummedBytes), true);
}

export interface SegmentScan {
  readonly records: number;
  /** Offset of the end of the last valid record. */
  readonly goodBytes: number;
  /** Number of corrupt bytes that were skipped before the end of the last valid record. */
  readonly damagedBytes: number;
  /** One message for each damaged record. */
  readonly problems: readonly string[];
  /** Whether the file has an unrecognized format, in which case it must not be modified. */
  readonly unrecognized: boolean;
  /** The segment's mark in version 2; undefined in version 1. */
  readonly mark: number | undefined;
}

/** Maximum number of problems to list. Additional corrupt records count towards damagedBytes but are not listed. */
const PROBLEMS_MAX = 10;

/**
 * Reads a segment from start to end. In version 1, reading stops at the first damaged record; in version 2, it resumes
 * at the next valid record.
 * @param onRecord receives the payload as a view of `bytes`; any errors it throws are propagated
 */
export function scanSegment(
  bytes: Uint8Array,
  recordBytesMax: number,
  onRecord: (type: number, payload: Uint8Array) => void,
): SegmentScan {
  const header = checkHeader(bytes);
  if (header.bytes === 0) {
    const problems = header.problem === undefined ? [] : [header.problem];
    return { records: 0, goodBytes: 0, damagedBytes: 0, problems, unrecognized: header.unrecognized, mark: undefined };
  }

  const { mark } = header;
  const problems: string[] = [];
  const finder = new RecordFinder(bytes, recordBytesMax, mark);
  let records = 0;
  let damagedBytes = 0;
  let goodBytes = header.bytes;
  for (let at: number | undefined = header.bytes; at !== undefined && at < bytes.length; ) {
    const problem = finder.check(at);
    if (problem === undefined) {
      const from = at + getRecordHeaderBytes(mark) - RECORD_HEADER_BYTES;
      damagedBytes += at - goodBytes;
      goodBytes = finder.getEnd(at);
      onRecord(bytes[from + CHECKSUMMED_DATA_OFFSET] as number, bytes.subarray(from + RECORD_HEADER_BYTES, goodBytes));
      records++;
      at = goodBytes;
    } else {
      if (problems.length < PROBLEMS_MAX) problems.push(`the record at byte ${at} ${problem}`);
      at = finder.findNextValid(at);
    }
  }
  return { records, goodBytes, damagedBytes, problems, unrecognized: false, mark };
}

/** Locates and validates records. */
class RecordFinder {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #recordBytesMax: number;
  readonly #mark: number | undefined;
  readonly #headerBytes: number;

  constructor(bytes: Uint8Array, recordBytesMax: number, mark: number | undefined) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#recordBytesMax = recordBytesMax;
    this.#mark = mark;
    this.#headerBytes = getRecordHeaderBytes(mark);
  }

  /** Returns the end offset of a valid record. */
  getEnd(at: number): number {
    return at + this.#headerBytes + this.#getPayloadBytes(at);
  }

  /** Describes what is wrong with the record at this position. Returns undefined if it is valid. */
  check(at: number): string | undefined {
    const bytes = this.#bytes;
    if (bytes.length - at < this.#headerBytes) return "has a truncated header";
    if (this.#mark !== undefined && this.#view.getUint32(at, true) !== this.#mark) {
      return "does not begin with the segment marker";
    }
    const payloadBytes = this.#getPayloadBytes(at);
    if (payloadBytes > this.#recordBytesMax) {
      return `claims ${payloadBytes} bytes, but at most ${this.#recordBytesMax} are allowed`;
    }
    const end = at + this.#headerBytes + payloadBytes;
    if (end > bytes.length) return `is ${end - bytes.length} bytes shorter than its declared length`;
    const from = at + this.#headerBytes - RECORD_HEADER_BYTES;
    const matches = this.#view.getUint32(from + 4, true) === crc32(bytes.subarray(from + CHECKSUMMED_DATA_OFFSET, end));
    return matches ? undefined : "does not match its checksum";
  }

  /**
   * Returns the position of the next valid record, or undefined if there is none or the segment has no mark to search
   * for. The mark is secret, so data inside a record cannot be mistaken for a record.
   */
  findNextValid(damagedAt: number): number | undefined {
    if (this.#mark === undefined) return undefined;
    const { buffer, byteOffset, byteLength } = this.#bytes;
    const haystack = Buffer.from(buffer, byteOffset, byteLength);
    const needle = Buffer.alloc(MARK_BYTES);
    needle.writeUInt32LE(this.#mark);
    for (let at = haystack.indexOf(needle, damagedAt + 1); at >= 0; at = haystack.indexOf(needle, at + 1)) {
      if (this.check(at) === undefined) return at;
    }
    return undefined;
  }

  #getPayloadBytes(at: number): number {
    return this.#view.getUint32(at + this.#headerBytes - RECORD_HEADER_BYTES, true);
  }
}

interface Header {
  /** Size of the header; 0 if it is incomplete or invalid. */
  readonly bytes: number;
  readonly mark: number | undefined;
  readonly problem: string | undefined;
  readonly unrecognized: boolean;
}

function checkHeader(bytes: Uint8Array): Header {
  const createInvalidHeader = (problem: string | undefined, unrecognized = false): Header => ({
    bytes: 0,
    mark: undefined,
    problem,
    unrecognized,
  });
  if (bytes.length === 0) return createInvalidHeader(undefined);
  // After a power failure, a file may have the right size but contain only zeros.
  if (bytes.every((byte) => byte === 0)) return createInvalidHeader("it contains only zero bytes");
  const magic = bytes.subarray(0, MAGIC.length);
  if (magic.some((byte, i) => byte !== MAGIC[i])) return createInvalidHeader('it does not begin with "GRATELOG"', true);
  if (bytes.length < SEGMENT_HEADER.length) return createInvalidHeader("it has a truncated header");
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const version = view.getUint32(MAGIC.length, true);
  if (version === 1) return { bytes: SEGMENT_HEADER.length, mark: undefined, problem: undefined, unrecognized: false };
  if (version !== 2)
    return createInvalidHeader(`it has format version ${version}, but this program supports versions 1 and 2`, true);
  if (bytes.length < MARKED_HEADER_BYTES) return createInvalidHeader("it has a truncated header");
  const mark = view.getUint32(SEGMENT_HEADER.length, true);
  return { bytes: MARKED_HEADER_BYTES, mark, problem: undefined, unrecognized: false };
}
