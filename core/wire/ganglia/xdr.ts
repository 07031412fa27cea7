import { equalsText, TextCache } from "./text.js";

/**
 * Size of the string cache, which is enough for the names and formats of a large cluster. 4,096 strings of 64 bytes
 * take at most 0.5 MB.
 */
const CACHE_SLOTS = 4_096;

/**
 * Maximum string length, which is the maximum size of a datagram (64 KiB). Longer strings are rejected before they are
 * read.
 */
export const XDR_STRING_BYTES_MAX = 65_535;

/**
 * Reads XDR (RFC 4506) from a datagram: big-endian, with every item a multiple of four bytes. Datagrams are untrusted,
 * so each length is checked against the remaining bytes before it is used.
 *
 * Never throws. After the first error, every read returns 0 or "", and `error` describes the problem, so callers can
 * read a whole message and check once.
 */
export class XdrReader {
  /** The first error; "" if there is none. */
  error = "";

  #bytes: Uint8Array = new Uint8Array(0);
  #at = 0;
  /** Start offset of the last string. */
  #stringStart = 0;
  #stringEnd = 0;
  readonly #cache = new TextCache(CACHE_SLOTS);
  readonly #scratch = new DataView(new ArrayBuffer(8));

  /**
   * Begins reading a datagram at byte `at`. The datagram is not copied, so it must not change while it is being read.
   */
  open(bytes: Uint8Array, at = 0): void {
    this.#bytes = bytes;
    this.#at = at;
    this.error = "";
  }

  /** Number of bytes read so far. */
  get at(): number {
    return this.#at;
  }

  /** Number of remaining bytes; 0 after an error. */
  get left(): number {
    return this.error === "" ? this.#bytes.length - this.#at : 0;
  }

  u32(): number {
    if (this.left < 4) {
      this.#fail("unexpected end of data in a number");
      return 0;
    }
    const bytes = this.#bytes;
    const at = this.#at;
    this.#at = at + 4;
    const word =
      ((bytes[at] as number) << 24) |
      ((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number);
    return word >>> 0;
  }

  i32(): number {
    return this.u32() | 0;
  }

  f32(): number {
    this.#scratch.setUint32(0, this.u32());
    return this.error === "" ? this.#scratch.getFloat32(0) : 0;
  }

  f64(): number {
    this.#scratch.setUint32(0, this.u32());
    this.#scratch.setUint32(4, this.u32());
    return this.error === "" ? this.#scratch.getFloat64(0) : 0;
  }

  /**
   * Reads a length-prefixed string. Missing padding at the end of the datagram is accepted, because nothing is lost.
   */
  string(bytesMax: number = XDR_STRING_BYTES_MAX): string {
    if (!this.#locateString(bytesMax)) return "";
    return this.#cache.decode(this.#bytes, this.#stringStart, this.#stringEnd);
  }

  /**
   * Reads a length-prefixed string. If it is ASCII and equal to `cached`, returns `cached` without creating a new
   * string.
   */
  stringReusing(cached: string): string {
    if (!this.#locateString(XDR_STRING_BYTES_MAX)) return "";
    if (equalsText(this.#bytes, this.#stringStart, this.#stringEnd, cached)) return cached;
    return this.#cache.decode(this.#bytes, this.#stringStart, this.#stringEnd);
  }

  /** Reads a length-prefixed string and strips trailing NULs, which some senders include. */
  stringWithoutNul(bytesMax: number): string {
    if (!this.#locateString(bytesMax)) return "";
    let end = this.#stringEnd;
    while (end > this.#stringStart && this.#bytes[end - 1] === 0) end--;
    return this.#cache.decode(this.#bytes, this.#stringStart, end);
  }

  /** Advances past a string and records its position. Returns false if an error has occurred. */
  #locateString(bytesMax: number): boolean {
    const length = this.u32();
    if (this.error !== "") return false;
    if (length > this.left) {
      this.#fail("unexpected end of data in a string");
      return false;
    }
    if (length > bytesMax) {
      this.#fail(`string length ${length} exceeds the limit of ${bytesMax} bytes`);
      return false;
    }
    this.#stringStart = this.#at;
    this.#stringEnd = this.#at + length;
    this.#at = Math.min(this.#at + Math.ceil(length / 4) * 4, this.#bytes.length);
    return true;
  }

  /**
   * Reads an array length. Sets `error` if the remaining bytes cannot hold that many items of at least `itemBytesMin`
   * bytes each.
   */
  count(itemBytesMin: number, itemsMax: number): number {
    const count = this.u32();
    if (count * itemBytesMin > this.left) this.#fail("item count exceeds the remaining data");
    else if (count > itemsMax) this.#fail(`item count ${count} exceeds the limit of ${itemsMax}`);
    return this.error === "" ? count : 0;
  }

  #fail(reason: string): void {
    if (this.error === "") this.error = reason;
  }
}
