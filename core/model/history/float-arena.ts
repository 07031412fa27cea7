/**
 * Number of elements per chunk (120 kB). Larger arrays get fresh memory from the kernel each time, and initializing
 * those pages takes longer than filling them.
 */
const CHUNK_LENGTH = 15_000;

/**
 * Allocates many numeric arrays with the same lifetime as slices of a few large arrays, which is ten times faster than
 * allocating them individually.
 */
export class FloatArena {
  #chunk = new Float64Array(0);
  #used = 0;

  /** Allocates a zero-filled array. */
  take(length: number): Float64Array {
    if (this.#used + length > this.#chunk.length) {
      this.#chunk = new Float64Array(Math.max(CHUNK_LENGTH, length));
      this.#used = 0;
    }
    this.#used += length;
    return this.#chunk.subarray(this.#used - length, this.#used);
  }

  /** Copies the first `length` numbers into a new array. */
  copy(numbers: ArrayLike<number>, length = numbers.length): Float64Array {
    const copy = this.take(length);
    for (let i = 0; i < length; i++) copy[i] = numbers[i] as number;
    return copy;
  }
}
