/**
 * Writes long documents in chunks, because formatting a megabyte of numbers takes 20 to 100 ms and must not block other
 * work.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { QueryError } from "../../../core/promql/error.js";

/** Maximum size of a response. The viewer needs about four times this much memory to read it. */
export const RESPONSE_CHARS_MAX = 32 * 2 ** 20;
/** Number of characters written before yielding to the event loop. */
const YIELD_CHARS = 64 * 1_024;

/**
 * Collects a document's chunks, periodically yielding to the event loop.
 * @param signal if it aborts, the remaining chunks are skipped, because the client is no longer waiting
 * @throws QueryError if the response is too long
 */
export async function writeIncrementally(document: Iterable<string>, signal: AbortSignal): Promise<readonly string[]> {
  const chunks: string[] = [];
  let length = 0;
  let yieldAt = YIELD_CHARS;
  for (const chunk of document) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > RESPONSE_CHARS_MAX) throw createTooLongError(`${RESPONSE_CHARS_MAX} bytes`);
    if (length < yieldAt) continue;
    yieldAt = length + YIELD_CHARS;
    await nextTurn();
    if (signal.aborted) break;
  }
  return chunks;
}

/**
 * Creates the error for a response that exceeds the size limit.
 * @param sizeMax the formatted limit, including its unit
 */
export function createTooLongError(sizeMax: string): QueryError {
  return new QueryError("limit", `response exceeds ${sizeMax}; request a shorter range, a larger step or fewer series`);
}
