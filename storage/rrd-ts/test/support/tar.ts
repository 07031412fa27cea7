import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

const BLOCK_BYTES = 512;

/**
 * Returns the regular files of a gzipped tar archive, keyed by path. Supports just enough of the format for the
 * fixtures.
 */
export function readTarGz(file: string): Map<string, Buffer> {
  const bytes = gunzipSync(readFileSync(file));
  const files = new Map<string, Buffer>();
  for (let at = 0; at + BLOCK_BYTES <= bytes.length && bytes[at] !== 0; ) {
    const readString = (offset: number, size: number) =>
      bytes.toString("latin1", at + offset, at + offset + size).split("\0")[0] ?? "";
    const size = Number.parseInt(readString(124, 12), 8);
    const start = at + BLOCK_BYTES;
    if (readString(156, 1) === "0")
      files.set(readString(0, 100).replace(/^\.\//, ""), bytes.subarray(start, start + size));
    at = start + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;
  }
  return files;
}
