/**
 * Decodes and compares strings. Ganglia has no defined encoding: gmond passes bytes through and declares them as
 * ISO-8859-1, while gmetad writes UTF-8 with the same declaration. Each string is therefore decoded individually, as
 * UTF-8 if it is valid, and otherwise as Latin-1, in which all bytes are valid.
 */

/** Number of code units per fromCharCode call. They are passed as arguments, and the number of arguments is limited. */
const CODE_UNITS_PER_CALL = 4_096;

const NOT_ASCII = /[\u0080-\u00ff]/;

/** Decodes bytes[start..end) as UTF-8, falling back to Latin-1. */
export function decodeText(bytes: Uint8Array, start: number, end: number): string {
  return fromUtf8(decodeLatin1(bytes, start, end));
}

/** Reinterprets a string with one character per byte as UTF-8. Returns it unchanged if it is not valid UTF-8. */
export function fromUtf8(latin1: string): string {
  if (!NOT_ASCII.test(latin1)) return latin1;
  try {
    // TextDecoder is not used, because core code cannot assume that it is available.
    return decodeURIComponent(latin1.replace(/[%\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
  } catch {
    return latin1;
  }
}

/** Decodes bytes[start..end) to a string with one character per byte. */
export function decodeLatin1(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  for (let at = start; at < end; at += CODE_UNITS_PER_CALL) {
    const units: number[] = [];
    const chunkEnd = Math.min(end, at + CODE_UNITS_PER_CALL);
    for (let i = at; i < chunkEnd; i++) units.push(bytes[i] as number);
    text += String.fromCharCode(...units);
  }
  return text;
}

/** Whether bytes[start..end) exactly match the given string. Always false if the bytes are not ASCII. */
export function equalsText(bytes: Uint8Array, start: number, end: number, text: string): boolean {
  if (text.length !== end - start) return false;
  for (let i = 0; i < text.length; i++) {
    const byte = bytes[start + i] as number;
    if (byte !== text.charCodeAt(i) || byte >= 0x80) return false;
  }
  return true;
}

/** Maximum length of a cached string. Longer strings are unlikely to be recurring names. */
const CACHED_LENGTH_MAX = 64;

/**
 * Interns strings: the same bytes return the same string object until the entry is evicted. This avoids allocating the
 * names that occur in every packet.
 */
export class TextCache {
  readonly #texts: (string | undefined)[];
  readonly #mask: number;

  /** Creates a cache for at most `capacity` strings, which must be a power of two. */
  constructor(capacity: number) {
    if (capacity < 1 || (capacity & (capacity - 1)) !== 0)
      throw new RangeError(`BUG: ${capacity} is not a power of two`);
    this.#texts = new Array(capacity).fill(undefined);
    this.#mask = capacity - 1;
  }

  decode(bytes: Uint8Array, start: number, end: number): string {
    if (end - start > CACHED_LENGTH_MAX) return decodeText(bytes, start, end);
    const slot = hash(bytes, start, end) & this.#mask;
    const cached = this.#texts[slot];
    if (cached !== undefined && equalsText(bytes, start, end, cached)) return cached;
    const text = decodeText(bytes, start, end);
    this.#texts[slot] = text;
    return text;
  }
}

/** Computes the 32-bit FNV-1a hash of bytes[start..end). */
export function hash(bytes: Uint8Array, start: number, end: number, seed = 0x811c9dc5): number {
  let sum = seed;
  for (let i = start; i < end; i++) sum = Math.imul(sum ^ (bytes[i] as number), 0x01000193);
  // Mix in the high bits, because the cache uses only the low bits, and FNV distributes those poorly.
  return sum ^ (sum >>> 15);
}
