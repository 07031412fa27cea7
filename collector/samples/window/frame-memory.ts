/**
 * Reuses the memory of frames that have left the window; those frames must not be accessed any more. Without reuse, 1,000
 * hosts left 38 MB of garbage in addition to 10 MB of frames, because V8 collects long-lived arrays late.
 */

/** Frames differ slightly in size. */
const SLACK = 1.1;
const SLACK_MAX = 1.5;

export class FrameMemory {
  readonly #spare: Buffer[] = [];
  #spareBytes = 0;

  /** @returns a buffer of this size, not cleared */
  take(bytes: number): Buffer {
    const at = this.#spare.findIndex(({ length }) => length >= bytes && length <= bytes * SLACK_MAX);
    const [memory = Buffer.allocUnsafeSlow(Math.ceil(bytes * SLACK))] = at < 0 ? [] : this.#spare.splice(at, 1);
    if (at >= 0) this.#spareBytes -= memory.length;
    return memory.subarray(0, bytes);
  }

  /** @param spareBytesMax how much memory to keep for reuse in total */
  release(bytes: Uint8Array, spareBytesMax: number): void {
    const memory = Buffer.from(bytes.buffer as ArrayBuffer);
    this.#spare.push(memory);
    this.#spareBytes += memory.length;
    while (this.#spareBytes > spareBytesMax) this.#spareBytes -= this.#spare.shift()?.length ?? 0;
  }
}
