/** Reads the state of a file: its last update, and the times of an archive's rows. */
import type { RrdFile } from "../file/rrd-file.js";
import { getPdpOffset, getRowPointerOffset, LAST_DS_BYTES, type Layout } from "../format/layout.js";
import { getCount, getSigned, getText } from "../format/words.js";

/** A snapshot of the part of a file that every update rewrites. */
export interface LiveView {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly layout: Layout;
}

/**
 * Reads a snapshot of the file's live part.
 * @throws RrdError if the file cannot be read or is damaged
 */
export function readLiveView(file: RrdFile): LiveView {
  const bytes = file.readLive();
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), layout: file.header.layout };
}

/**
 * Maximum number of read attempts. If the file keeps changing, the last result is used, even though its rows may be
 * shifted by one update.
 */
const READ_ATTEMPTS_MAX = 4;

/**
 * Reads rows safely while another program may be writing. Retries if the file's state changes during the read, because
 * the rows might not match the state.
 */
export function readConsistently<T>(file: RrdFile, read: (live: LiveView) => T): T {
  let live = readLiveView(file);
  for (let attempt = 1; ; attempt++) {
    const result = read(live);
    if (attempt === READ_ATTEMPTS_MAX) return result;
    const after = readLiveView(file);
    if (Buffer.compare(live.bytes, after.bytes) === 0) return result;
    live = after;
  }
}

/** Returns the Unix time of the last update, in seconds. */
export function getLastUpdateS({ view }: LiveView): number {
  return getSigned(view, 0);
}

/** Returns the raw last reading of a data source, truncated to 29 characters, or "U" if it was unknown. */
export function getLastReading({ bytes, layout }: LiveView, ds: number): string {
  return getText(bytes, getPdpOffset(layout, ds), LAST_DS_BYTES);
}

/** Returns the index of an archive's most recently written row. */
export function getCurrentRow({ view, layout }: LiveView, rra: number): number {
  return getCount(view, getRowPointerOffset(layout, rra));
}

/**
 * Returns the end of the newest row, as Unix time in seconds.
 * @param widthS duration of a row
 */
export function getNewestRowS(live: LiveView, widthS: number): number {
  const lastS = getLastUpdateS(live);
  return lastS - (lastS % widthS);
}
