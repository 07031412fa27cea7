/** Factor by which buffers are over-allocated, because frames differ slightly in size. */
const SLACK = 1.1;
const SLACK_MAX = 1.5;

/**
 * A pool that reuses the memory of frames evicted from the window. Evicted frames must no longer be accessed. Without
 * reuse, 1,000 hosts produced 38 MB of garbage in addition to 10 MB of frames, because V8 is slow to collect long-lived
 * arrays.
 */
export class FrameMemory {
  readonly #spare: Buffer[] = [];
  #spareBytes = 0;

  /** Returns an uninitialized buffer of the given size. */
  take(bytes: number): Buffer {
    const position = this.#spare.findIndex(({ length }) => length >= bytes && length <= bytes * SLACK_MAX);
    const [memory = Buffer.allocUnsafeSlow(Math.ceil(bytes * SLACK))] =
      position < 0 ? [] : this.#spare.splice(position, 1);
    if (position >= 0) this.#spareBytes -= memory.length;
    return memory.subarray(0, bytes);
  }

  /**
   * Returns a frame's memory to the pool.
   * @param spareBytesMax maximum total size of the memory retained for reuse
   */
  release(bytes: Uint8Array, spareBytesMax: number): void {
    const memory = Buffer.from(bytes.buffer as ArrayBuffer);
    this.#spare.push(memory);
    this.#spareBytes += memory.length;
    while (this.#spareBytes > spareBytesMax) this.#spareBytes -= this.#spare.shift()?.length ?? 0;
  }
}
