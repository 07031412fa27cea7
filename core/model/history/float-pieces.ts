/** 120 kB. Larger arrays are allocated by the kernel each time, and initializing their pages takes longer than filling them. */
const PIECE_LENGTH = 15_000;

/** Allocates many arrays of numbers with the same lifetime as parts of a few large ones, which takes a tenth of the time. */
export class FloatPieces {
  #piece = new Float64Array(0);
  #used = 0;

  /** @returns an array of zeros */
  take(length: number): Float64Array {
    if (this.#used + length > this.#piece.length) {
      this.#piece = new Float64Array(Math.max(PIECE_LENGTH, length));
      this.#used = 0;
    }
    this.#used += length;
    return this.#piece.subarray(this.#used - length, this.#used);
  }

  /** @returns the first `length` numbers in a new array */
  copy(numbers: ArrayLike<number>, length = numbers.length): Float64Array {
    const copy = this.take(length);
    for (let i = 0; i < length; i++) copy[i] = numbers[i] as number;
    return copy;
  }
}
