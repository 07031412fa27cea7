/** Basic functions to read XML as bytes: searching, and comparing with the previous document. */

/** Results that are not a position. */
export const CUT = -1;
export const FAULT = -2;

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
export const LESS = 0x3c;
export const EQUALS = 0x3d;
export const GREATER = 0x3e;

/** A document as bytes and as a DataView. */
export interface XmlDocument {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export function openDocument(bytes: Uint8Array): XmlDocument {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

/** Used between documents, so that the last one can be freed. */
export const EMPTY_DOCUMENT: XmlDocument = Object.freeze(openDocument(new Uint8Array(0)));

export function isSpace(byte: number | undefined): boolean {
  return byte === SPACE || byte === LF || byte === TAB || byte === CR;
}

/** @returns the first position from `at` that is not white space */
export function skipSpace(bytes: Uint8Array, at: number): number {
  let next = at;
  while (isSpace(bytes[next])) next++;
  return next;
}

/** Whether the word is at this position. */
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
  return isSpace(next) || next === GREATER || next === SLASH;
}

/** @returns position of the word at or after `at`, CUT if there is none */
export function find(bytes: Uint8Array, at: number, word: string): number {
  const first = word.charCodeAt(0);
  for (let i = bytes.indexOf(first, at); i >= 0; i = bytes.indexOf(first, i + 1)) {
    if (isAt(bytes, i, word)) return i;
  }
  return CUT;
}

/**
 * @returns the position of the closing quote, if the text has no "<" and "&"; -1 if it has, or is too long, and must be
 *   parsed
 */
export function endOfPlainText(bytes: Uint8Array, start: number, bytesMax: number): number {
  const last = Math.min(bytes.length, start + bytesMax);
  for (let at = start; at < last; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) return at;
    if (byte === LESS || byte === AMPERSAND) return -1;
  }
  return -1;
}

/**
 * Whether view[at..] and kept[keptAt..] have the same `length` bytes. Compares eight at a time: most of a document is
 * compared, so this loop determines how fast it is read.
 */
export function sameBytes(view: DataView, at: number, kept: DataView, keptAt: number, length: number): boolean {
  if (at + length > view.byteLength) return false;
  const last = length - 8;
  let i = 0;
  while (i < last && isSureToMatch(view, at + i, kept, keptAt + i)) i += 8;
  if (i >= last && last >= 0 && isSureToMatch(view, at + last, kept, keptAt + last)) return true;
  for (; i < length; i++) {
    if (view.getUint8(at + i) !== kept.getUint8(keptAt + i)) return false;
  }
  return true;
}

/** Compares eight bytes as a double. That cannot decide for NaN, which differs from itself, nor for 0, which equals -0. */
function isSureToMatch(view: DataView, at: number, kept: DataView, keptAt: number): boolean {
  const word = view.getFloat64(at, true);
  return word === kept.getFloat64(keptAt, true) && word !== 0;
}

const FIRST_SIZE = 65_536;

/** Stores bytes in one growing buffer, addressed by position. Single entries cannot be removed. */
export class ByteStore {
  /** Replaced when the store grows. */
  view = new DataView(new ArrayBuffer(FIRST_SIZE));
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
    const bigger = new Uint8Array(size);
    bigger.set(this.#bytes.subarray(0, this.used));
    this.#bytes = bigger;
    this.view = new DataView(bigger.buffer);
  }
}
