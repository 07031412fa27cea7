/** Writes long texts in pieces: a megabyte of numbers takes 20 to 100 ms, and others need their turn. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { QueryError } from "../../../core/promql/error.js";

/** The viewer needs about four times as much to read it. */
export const ANSWER_CHARS_MAX = 32 * 2 ** 20;
/** How much is written before others have their turn. */
const TURN_CHARS = 64 * 1_024;

/**
 * @param signal when it aborts, the rest is left out, because nobody waits for it
 * @throws QueryError for an answer that is too long
 */
export async function writeInTurns(document: Iterable<string>, signal: AbortSignal): Promise<readonly string[]> {
  const chunks: string[] = [];
  let length = 0;
  let turnAt = TURN_CHARS;
  for (const chunk of document) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > ANSWER_CHARS_MAX) throw tooLong(`${ANSWER_CHARS_MAX} bytes`);
    if (length < turnAt) continue;
    turnAt = length + TURN_CHARS;
    await nextTurn();
    if (signal.aborted) break;
  }
  return chunks;
}

export function tooLong(sizeMax: string): QueryError {
  return new QueryError(
    "limit",
    `the answer has more than ${sizeMax}; ask for a shorter range, a larger step or fewer series`,
  );
}
