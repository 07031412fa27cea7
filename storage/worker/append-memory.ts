/**
 * Pools the buffers that carry appends to a store's thread and back. One part of a spill takes about 400 kB. When each
 * part allocated its own buffer, V8 counted it as growth of both heaps, and a spill of 1,000 hosts caused fifteen full
 * garbage collections.
 */

/**
 * Maximum number of pooled buffers, usually enough for one per store. If the pool overflows, the smallest buffers are
 * dropped.
 */
const POOLED_BUFFERS_MAX = 4;

/** Maximum size of a pooled buffer, which limits the pool to 4 MiB. Larger buffers are rare. */
const POOLED_BUFFER_BYTES_MAX = 2 ** 20;

/** Sizes are rounded up to a multiple of this, so that a buffer fits parts of slightly different sizes. */
const SIZE_INCREMENT_BYTES = 2 ** 16;

/** Spare buffers, smallest first. */
const spareBuffers: ArrayBuffer[] = [];

/** Returns a pooled or new buffer of at least this size. Its contents are not cleared. */
export function acquireAppendMemory(bytesMin: number): ArrayBuffer {
  const index = spareBuffers.findIndex(({ byteLength }) => byteLength >= bytesMin);
  const found = index === -1 ? undefined : spareBuffers.splice(index, 1)[0];
  return found ?? new ArrayBuffer(Math.ceil(bytesMin / SIZE_INCREMENT_BYTES) * SIZE_INCREMENT_BYTES);
}

/** Returns a buffer to the pool. The caller must not use it afterwards. */
export function releaseAppendMemory(memory: ArrayBuffer): void {
  // A buffer that was transferred to another thread has a length of 0 here.
  if (memory.byteLength === 0 || memory.byteLength > POOLED_BUFFER_BYTES_MAX) return;
  spareBuffers.push(memory);
  spareBuffers.sort((a, b) => a.byteLength - b.byteLength);
  if (spareBuffers.length > POOLED_BUFFERS_MAX) spareBuffers.shift();
}
