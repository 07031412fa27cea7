import { printableLines } from "../base/printable.js";

/** Maximum number of bytes kept from standard output, and likewise from standard error. */
export const OUTPUT_BYTES_MAX = 4_096;

/** Keeps the beginning of a process's output, and counts the remaining bytes. */
export class OutputHead {
  readonly #bytesMax: number;
  readonly #chunks: Buffer[] = [];
  #retainedBytes = 0;
  #totalBytes = 0;

  constructor(bytesMax = OUTPUT_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  push(chunk: Buffer): void {
    this.#totalBytes += chunk.length;
    const freeBytes = this.#bytesMax - this.#retainedBytes;
    if (freeBytes <= 0) return;
    // A truncated chunk is copied, because a slice would keep the whole chunk in memory.
    const head = chunk.length <= freeBytes ? chunk : Buffer.from(chunk.subarray(0, freeBytes));
    this.#chunks.push(head);
    this.#retainedBytes += head.length;
  }

  /** Whether some of the output was discarded. */
  get isTruncated(): boolean {
    return this.#totalBytes > this.#retainedBytes;
  }

  /** Returns the unmodified output, for parsing. */
  data(): string {
    return Buffer.concat(this.#chunks).toString("utf8");
  }

  /** Returns the output in printable form, with a note if any bytes were omitted. */
  text(): string {
    const head = printableLines(this.data());
    return this.isTruncated ? `${head}\n(${this.#totalBytes - this.#retainedBytes} more bytes)` : head;
  }
}
