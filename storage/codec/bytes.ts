/** A growable byte buffer for writing, and a reader that never reads past the end. */

/** The largest integer that a varint can hold. Every integer up to this value is exactly representable as a double. */
const VARINT_MAX = 2 ** 53;

/** Multiplier of the last byte of the longest varint, which has eight bytes of seven bits each. */
const VARINT_FACTOR_MAX = 2 ** 49;

/** Maximum buffer size that a reused writer retains after encoding a long chunk. */
const RETAINED_BYTES_MAX = 2 ** 16;

/** Appends bytes and varints to a buffer that grows as needed. */
export class ByteWriter {
  #bytes: Buffer;
  #length = 0;

  constructor(capacity = 1_024) {
    this.#bytes = Buffer.allocUnsafe(capacity);
  }

  /** Discards the contents, which invalidates any earlier result of getWrittenBytes(). */
  clear(): void {
    this.#length = 0;
    if (this.#bytes.length > RETAINED_BYTES_MAX) this.#bytes = Buffer.allocUnsafe(RETAINED_BYTES_MAX);
  }

  /** Returns the bytes written so far; valid until the next write. */
  getWrittenBytes(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  byte(value: number): void {
    this.reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Reserves space for calls to byteUnchecked(). */
  reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(count);
  }

  /** Writes a byte into space that has already been reserved. */
  byteUnchecked(value: number): void {
    this.#bytes[this.#length++] = value;
  }

  /**
   * Writes an integer from 0 to 2^53 as seven bits per byte, least significant group first. The top bit is set if more
   * bytes follow.
   */
  varint(value: number): void {
    this.reserve(8);
    let rest = value;
    // Bit operations are limited to 31 bits, so the few larger numbers use division.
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

  /** Writes an integer from -2^52 to 2^52 in zigzag encoding: 0, -1, 1, -2, 2 become 0, 1, 2, 3, 4. */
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
    grown.set(this.getWrittenBytes());
    this.#bytes = grown;
  }
}

/** Thrown when the bytes are not valid output of a ByteWriter. */
export class BytesError extends Error {
  override readonly name = "BytesError";
}

/** Reads bytes and varints written by a ByteWriter, with bounds checks. */
export class ByteReader {
  /**
   * The underlying bytes. Hot loops call skip() and index this array directly, because creating a view costs as much as
   * decoding a short chunk part.
   */
  readonly bytes: Uint8Array;
  #view: DataView | undefined;
  #position = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get view(): DataView {
    this.#view ??= new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length);
    return this.#view;
  }

  get position(): number {
    return this.#position;
  }

  get remaining(): number {
    return this.bytes.length - this.#position;
  }

  /**
   * Reads one byte.
   * @throws BytesError at the end of the data, like all read methods
   */
  byte(): number {
    const value = this.bytes[this.#position];
    if (value === undefined) throw new BytesError(`unexpected end of data at byte ${this.#position}`);
    this.#position++;
    return value;
  }

  varint(): number {
    let byte = this.byte();
    let value = byte & 127;
    for (let factor = 128; byte > 127; factor *= 128) {
      byte = this.byte();
      value += (byte & 127) * factor;
      if (factor > VARINT_FACTOR_MAX || value > VARINT_MAX) {
        throw new BytesError(`number before byte ${this.#position} is larger than 2^53`);
      }
    }
    return value;
  }

  signed(): number {
    const value = this.varint();
    // This avoids the remainder operator, which is much slower for large numbers.
    const half = Math.floor(value / 2);
    return 2 * half === value ? half : -half - 1;
  }

  /** Skips `count` bytes and returns the position of the first one. */
  skip(count: number): number {
    if (count > this.remaining)
      throw new BytesError(`need ${count} bytes at byte ${this.#position}, only ${this.remaining} left`);
    this.#position += count;
    return this.#position - count;
  }

  /** Reads `count` bytes and returns them as a view, not a copy. */
  raw(count: number): Uint8Array {
    return this.bytes.subarray(this.skip(count), this.#position);
  }
}
