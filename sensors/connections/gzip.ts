/** Gzip support. With `gzip_output = yes`, gmond sends gzip data from the first byte, without announcing it. */
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { GrateError, getErrorCode, getErrorMessage } from "../../core/base/errors.js";

const gunzipAsync = promisify(gunzip);

/** Checks whether the bytes start with the gzip magic number. */
export function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/** Maximum chunk size: an eighth of the decompressed size of a document with 10,000 hosts. */
const CHUNK_BYTES_MAX = 2 ** 24;
const CHUNK_BYTES_MIN = 2 ** 14;

/**
 * Returns the number of bytes to decompress at a time. Each chunk takes one event-loop turn. With Node's default of 16
 * kB, a document took minutes on a busy event loop, and its source was not polled in the meantime. Ganglia documents
 * expand to between 10 and 30 times their compressed size.
 */
export function chooseChunkBytes(compressedBytes: number): number {
  return Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, 32 * compressedBytes));
}

/**
 * Decompresses gzip data in Node's thread pool, up to a size limit, because 1 MB of gzip can expand to 1 GB.
 * @param peer named in error messages
 * @throws GrateError if the stream is corrupt or truncated, or exceeds the limit
 */
export async function gunzipWithLimit(bytes: Uint8Array, sizeLimitBytes: number, peer: string): Promise<Uint8Array> {
  try {
    return await gunzipAsync(bytes, { maxOutputLength: sizeLimitBytes, chunkSize: chooseChunkBytes(bytes.length) });
  } catch (error) {
    const reason =
      getErrorCode(error) === "ERR_BUFFER_TOO_LARGE"
        ? `the decompressed size exceeds the limit of ${sizeLimitBytes} bytes`
        : getErrorMessage(error);
    throw new GrateError(`Cannot decompress the gzip stream from ${peer} (${bytes.length} bytes): ${reason}`);
  }
}
