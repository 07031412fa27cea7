/**
 * Number of values per chunk. A part has just over 20,000 samples, each with a time and a value, so it fills 2.6
 * chunks. A column that spans many frames gets its own chunk.
 */
const CHUNK_LENGTH = 2 ** 14;

/**
 * A pool of reusable memory for samples being sent to the archive. A spill of 1,000 hosts needs 25 MB in total; without
 * reuse, V8 counted this as heap growth and ran one or two full garbage collections.
 */
export class SampleMemory {
  readonly #chunks: Float64Array[] = [];
  #chunk = 0;
  #offset = 0;
  #handedOut = 0;
  #takenBack = 0;

  /** Returns an uninitialized array of the given length. */
  allocate(count: number): Float64Array {
    if (this.#offset > 0 && this.#offset + count > (this.#chunks[this.#chunk]?.length ?? 0)) {
      this.#chunk++;
      this.#offset = 0;
    }
    const chunk = this.#getChunk(count);
    const array = new Float64Array(chunk.buffer, this.#offset * Float64Array.BYTES_PER_ELEMENT, count);
    this.#offset += count;
    return array;
  }

  /** Returns the current chunk, or a new one if there is none or it is too short. */
  #getChunk(count: number): Float64Array {
    const existing = this.#chunks[this.#chunk];
    if (existing !== undefined && this.#offset + count <= existing.length) return existing;
    const chunk = new Float64Array(Math.max(CHUNK_LENGTH, count));
    this.#chunks[this.#chunk] = chunk;
    return chunk;
  }

  /** Records that memory has been lent to other code. */
  markLent(): void {
    this.#handedOut++;
  }

  /** Records that all lent memory has been returned. */
  markReturned(): void {
    this.#takenBack = this.#handedOut;
  }

  /**
   * Resets the pool for reuse if all lent memory has been returned. Must not be called between allocate() and the
   * corresponding markLent().
   */
  reuse(): void {
    if (this.#takenBack !== this.#handedOut) return;
    this.#chunk = 0;
    this.#offset = 0;
  }
}
