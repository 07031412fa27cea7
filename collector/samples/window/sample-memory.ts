/**
 * Reuses memory for samples on their way to the archive. A spill of 1,000 hosts needs 25 MB in total; without reuse, V8 counted
 * this as growth of the heap and ran one or two full garbage collections.
 */

/** A part has a little over 20,000 samples, each with a time and a number: 2.6 chunks. A column of many frames has its own. */
const CHUNK_NUMBERS = 2 ** 14;

export class SampleMemory {
  readonly #chunks: Float64Array[] = [];
  #chunk = 0;
  #at = 0;
  #handedOut = 0;
  #takenBack = 0;

  /** @returns an array of this length, not cleared */
  numbers(count: number): Float64Array {
    if (this.#at > 0 && this.#at + count > (this.#chunks[this.#chunk]?.length ?? 0)) {
      this.#chunk++;
      this.#at = 0;
    }
    const chunk = this.#chunkFor(count);
    const numbers = new Float64Array(chunk.buffer, this.#at * Float64Array.BYTES_PER_ELEMENT, count);
    this.#at += count;
    return numbers;
  }

  /** The current chunk; a new one if there is none, or if it is too short. */
  #chunkFor(count: number): Float64Array {
    const known = this.#chunks[this.#chunk];
    if (known !== undefined && this.#at + count <= known.length) return known;
    const chunk = new Float64Array(Math.max(CHUNK_NUMBERS, count));
    this.#chunks[this.#chunk] = chunk;
    return chunk;
  }

  /** Call this when memory is passed on to others. */
  handOut(): void {
    this.#handedOut++;
  }

  /** Call this when nothing that was handed out is in use any more. */
  takeBack(): void {
    this.#takenBack = this.#handedOut;
  }

  /** Starts over if all memory is back. Call it only when nothing is waiting to be handed out. */
  reuse(): void {
    if (this.#takenBack !== this.#handedOut) return;
    this.#chunk = 0;
    this.#at = 0;
  }
}
