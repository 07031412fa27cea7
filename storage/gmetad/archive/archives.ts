/**
 * Parses RRA definitions. This module is separate from the schema, because the schema is not loaded in the store's
 * thread.
 */
import { parseArchive, type RoundRobinArchive } from "rrd-ts";

/**
 * Parses the RRA definitions for new files.
 * @param rras already validated by the schema
 */
export function parseArchives(rras: readonly string[], stepS: number): RoundRobinArchive[] {
  return rras.map((text) => parseArchive(text.slice("RRA:".length), stepS));
}
