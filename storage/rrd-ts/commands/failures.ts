/** The violation history that a FAILURES archive stores for each data source: one byte per value, newest first. */
import { getArchiveParameters, type RrdHeader } from "../format/header.js";
import { getCdpOffset } from "../format/layout.js";
import { getCount } from "../format/words.js";
import type { LiveView } from "./times.js";

/** Maximum length of the history, which is stored in slots 0 to 3. */
const WINDOW_MAX = 28;
const WINDOW_LENGTH_SLOT = 4;

/** Formats the history as "1" for each violation and "0" for each value within bounds. */
export function formatFailureHistory(header: RrdHeader, { bytes, layout }: LiveView, rra: number, ds: number): string {
  const length = Math.min(WINDOW_MAX, getCount(getArchiveParameters(header, rra), 8 * WINDOW_LENGTH_SLOT));
  const offset = getCdpOffset(layout, rra, ds, 0);
  return Array.from(bytes.subarray(offset, offset + length), (byte) => (byte === 1 ? "1" : "0")).join("");
}
