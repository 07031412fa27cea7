/** A growing byte buffer for writing, and a reader that never reads past the end. */

/** The largest integer in a varint: up to here, every integer is exactly representable as a double. */
const VARINT_MAX = 2 ** 53;

/** It takes eight bytes of seven bits; the factor of the eighth is 2^49. */
const VARINT_FACTOR_MAX = 2 ** 49;

/** How much memory a reused writer keeps after a long chunk. */
const KEPT_BYTES_MAX = 2 ** 16;

export class ByteWriter {
  #bytes: Buffer;
  #length = 0;

  constructor(capacity = 1_024) {
    this.#bytes = Buffer.allocUnsafe(capacity);
  }

  /** Discards the contents; the result of written() is no longer valid. */
  clear(): void {
    this.#length = 0;
    if (this.#bytes.length > KEPT_BYTES_MAX) this.#bytes = Buffer.allocUnsafe(KEPT_BYTES_MAX);
  }

  /** Returns the bytes written so far; valid until the next write. */
  written(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  byte(value: number): void {
    this.reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Reserves space for calls of reserved(). */
  reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(count);
  }

  /** Like byte(), but requires reserved space. */
  reserved(value: number): void {
    this.#bytes[this.#length++] = value;
  }

  /** Writes an integer from 0 to 2^53: seven bits per byte, lowest first; the top bit is set if more follow. */
  varint(value: number): void {
    this.reserve(8);
    let rest = value;
    // Bit operations are limited to 31 bits; the few larger numbers are divided.
    while (rest > 0x7fff_ffff) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    while (rest > 127) {
      this.#bytes[this.#length++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.#bytes[this.#length++] = rest;
  }

  /** Writes an integer from -2^52 to 2^52: 0, -1, 1, -2, 2 become 0, 1, 2, 3, 4. */
  signed(value: number): void {
    this.varint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  raw(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #grow(count: number): void {
    const grown = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#length + count));
    grown.set(this.written());
    this.#bytes = grown;
  }
}

/** The bytes were not written by a ByteWriter. */
export class BytesError extends Error {
  override readonly name = "BytesError";
}

export class ByteReader {
  /** Hot loops call skip() and index these directly, because creating a view takes as long as reading a short part. */
  readonly bytes: Uint8Array;
  #view: DataView | undefined;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get view(): DataView {
    this.#view ??= new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length);
    return this.#view;
  }

  get at(): number {
    return this.#at;
  }

  get left(): number {
    return this.bytes.length - this.#at;
  }

  /** @throws BytesError at the end, like all reads */
  byte(): number {
    const value = this.bytes[this.#at];
    if (value === undefined) throw new BytesError(`ended at byte ${this.#at}, expected more`);
    this.#at++;
    return value;
  }

  varint(): number {
    let byte = this.byte();
    let value = byte & 127;
    for (let factor = 128; byte > 127; factor *= 128) {
      byte = this.byte();
      value += (byte & 127) * factor;
      if (factor > VARINT_FACTOR_MAX || value > VARINT_MAX) {
        throw new BytesError(`number before byte ${this.#at} is larger than 2^53`);
      }
    }
    return value;
  }

  signed(): number {
    const value = this.varint();
    // The remainder of a large number takes much longer.
    const half = Math.floor(value / 2);
    return 2 * half === value ? half : -half - 1;
  }

  /** @returns the position of the first byte that was skipped */
  skip(count: number): number {
    if (count > this.left) throw new BytesError(`${count} bytes wanted at byte ${this.#at}, ${this.left} left`);
    this.#at += count;
    return this.#at - count;
  }

  /** Returns a view, not a copy. */
  raw(count: number): Uint8Array {
    return this.bytes.subarray(this.skip(count), this.#at);
  }
}
