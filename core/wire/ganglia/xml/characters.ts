/** Low-level functions for reading XML as bytes: searching, and comparing with the previous document. */

/** Sentinel values that are returned instead of a position. */
export const TRUNCATED = -1;
export const MALFORMED = -2;

export const TAB = 0x09;
export const LF = 0x0a;
export const CR = 0x0d;
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const HASH = 0x23;
export const AMPERSAND = 0x26;
export const APOSTROPHE = 0x27;
export const MINUS = 0x2d;
export const POINT = 0x2e;
export const SLASH = 0x2f;
export const ZERO = 0x30;
export const NINE = 0x39;
export const LESS_THAN = 0x3c;
export const EQUALS = 0x3d;
export const GREATER_THAN = 0x3e;

/** A document as bytes and as a DataView. */
export interface XmlDocument {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Wraps the bytes of a document together with a DataView, without copying them. */
export function openDocument(bytes: Uint8Array): XmlDocument {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

/** A placeholder used between documents, so that the previous document can be garbage-collected. */
export const EMPTY_DOCUMENT: XmlDocument = Object.freeze(openDocument(new Uint8Array(0)));

/** Whether the byte is XML whitespace. */
export function isSpace(byte: number | undefined): boolean {
  return byte === SPACE || byte === LF || byte === TAB || byte === CR;
}

/** Returns the first position at or after `at` that is not whitespace. */
export function skipSpace(bytes: Uint8Array, at: number): number {
  let next = at;
  while (isSpace(bytes[next])) next++;
  return next;
}

/** Whether the given string occurs at this position. */
export function isAt(bytes: Uint8Array, at: number, word: string): boolean {
  for (let i = 0; i < word.length; i++) {
    if (bytes[at + i] !== word.charCodeAt(i)) return false;
  }
  return true;
}

/** Whether a tag with exactly this name begins here: "<HOST" does not match "<HOSTS". */
export function isTagAt(bytes: Uint8Array, at: number, opening: string): boolean {
  if (!isAt(bytes, at, opening)) return false;
  const next = bytes[at + opening.length];
  return isSpace(next) || next === GREATER_THAN || next === SLASH;
}

/** Returns the position of the first occurrence of the string at or after `at`, or TRUNCATED if there is none. */
export function find(bytes: Uint8Array, at: number, word: string): number {
  const first = word.charCodeAt(0);
  for (let i = bytes.indexOf(first, at); i >= 0; i = bytes.indexOf(first, i + 1)) {
    if (isAt(bytes, i, word)) return i;
  }
  return TRUNCATED;
}

/**
 * Returns the position of the closing quote of a plain attribute value. Returns -1 if the value must be parsed because
 * it contains "<" or "&", or is too long.
 */
export function findPlainTextEnd(bytes: Uint8Array, start: number, bytesMax: number): number {
  const last = Math.min(bytes.length, start + bytesMax);
  for (let at = start; at < last; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) return at;
    if (byte === LESS_THAN || byte === AMPERSAND) return -1;
  }
  return -1;
}

/**
 * Whether the first `length` bytes of view[at..] and stored[storedAt..] are equal. It compares eight bytes at a time,
 * because most of a document goes through this loop, which therefore dominates reading time.
 */
export function areBytesEqual(view: DataView, at: number, stored: DataView, storedAt: number, length: number): boolean {
  if (at + length > view.byteLength) return false;
  const last = length - 8;
  let i = 0;
  while (i < last && definitelyMatches(view, at + i, stored, storedAt + i)) i += 8;
  if (i >= last && last >= 0 && definitelyMatches(view, at + last, stored, storedAt + last)) return true;
  for (; i < length; i++) {
    if (view.getUint8(at + i) !== stored.getUint8(storedAt + i)) return false;
  }
  return true;
}

/**
 * Compares eight bytes at once by reading them as a double. A result of true means that the bytes are equal. A result
 * of false is inconclusive, because NaN differs from itself and 0 cannot be distinguished from -0.
 */
function definitelyMatches(view: DataView, at: number, stored: DataView, storedAt: number): boolean {
  const word = view.getFloat64(at, true);
  return word === stored.getFloat64(storedAt, true) && word !== 0;
}

const INITIAL_BYTES = 65_536;

/** Stores bytes in one growing buffer, addressed by position. Individual entries cannot be removed. */
export class ByteStore {
  /** A view of the buffer. It is replaced when the store grows. */
  view = new DataView(new ArrayBuffer(INITIAL_BYTES));
  used = 0;
  #bytes = new Uint8Array(this.view.buffer);

  /** Appends bytes[start..end). */
  add(bytes: Uint8Array, start: number, end: number): void {
    const needed = this.used + end - start;
    if (needed > this.#bytes.length) this.#grow(needed);
    this.#bytes.set(bytes.subarray(start, end), this.used);
    this.used = needed;
  }

  clear(): void {
    this.used = 0;
  }

  #grow(needed: number): void {
    let size = this.#bytes.length;
    while (size < needed) size *= 2;
    const grownBuffer = new Uint8Array(size);
    grownBuffer.set(this.#bytes.subarray(0, this.used));
    this.#bytes = grownBuffer;
    this.view = new DataView(grownBuffer.buffer);
  }
}
