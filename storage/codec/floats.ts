/** Converts doubles to and from little-endian bytes on any architecture, preserving NaN payloads. */
import { endianness } from "node:os";

const BYTES_PER_FLOAT = 8;

/** Copies doubles into a new buffer in little-endian byte order. */
export function floatsToBytes(floats: Float64Array): Buffer {
  // Copy the bytes, because a NaN would lose its payload if copied as a number.
  const bytes = Buffer.from(Buffer.from(floats.buffer, floats.byteOffset, floats.byteLength));
  return endianness() === "LE" ? bytes : bytes.swap64();
}

/** Copies little-endian bytes, eight per double, into a new array of doubles. */
export function bytesToFloats(bytes: Uint8Array): Float64Array {
  const floats = new Float64Array(bytes.length / BYTES_PER_FLOAT);
  const copy = Buffer.from(floats.buffer);
  copy.set(bytes);
  if (endianness() !== "LE") copy.swap64();
  return floats;
}
