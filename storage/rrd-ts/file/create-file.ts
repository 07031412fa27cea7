/**
 * Creates RRD files. A file is written in full under a temporary name and then renamed, so that other programs never
 * see an incomplete file. All rows are written up front, because a sparse file could run out of disk space during a
 * later update.
 */
import { randomInt } from "node:crypto";
import { closeSync, fchmodSync, openSync, renameSync, rmSync, statSync, writeSync, writevSync } from "node:fs";
import { RrdMachine } from "../arithmetic/machine.js";
import { RrdState } from "../arithmetic/state.js";
import type { RrdDefinition } from "../format/definition.js";
import { encodeHeader } from "../format/header.js";
import { computeLayout } from "../format/layout.js";
import { writeLive } from "../format/live.js";
import { NAN_HIGH } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { describeSystemError } from "./system-error.js";

/** Returns a random integer in [0, limit). */
export type RandomInteger = (limit: number) => number;

/**
 * New files are world-readable regardless of the umask, because gmetad's users and the web server need to read them.
 */
const NEW_FILE_MODE = 0o644;

/** Number of possible temporary file names, which end in six hexadecimal digits. */
const TEMPORARY_NAME_COUNT = 2 ** 24;

/**
 * Size of the NaN buffer that is repeated to write all rows in a single vectored write. With 11 separate writes,
 * creating a gmetad file takes 25% longer on ext4, because pages at chunk boundaries are touched twice.
 */
const CHUNK_BYTES = 64 * 1024;

/** Maximum number of chunks per write call. Linux allows up to 1,024. */
const PARTS_MAX = 1_000;

const NAN_CHUNK = (() => {
  const words = new Uint32Array(CHUNK_BYTES / 4);
  for (let i = 1; i < words.length; i += 2) words[i] = NAN_HIGH;
  return new Uint8Array(words.buffer);
})();

/**
 * Creates an RRD file whose rows are all unknown, replacing any existing file.
 * @param startS Unix time in seconds; the first update must be later
 * @param random chooses the starting row of each archive, so that the archives in a directory do not all wrap around at
 *   the same time
 * @throws RrdError if the file cannot be written; no incomplete file is left behind
 */
export function createRrdFile(path: string, definition: RrdDefinition, startS: number, random: RandomInteger): void {
  const header = buildHeader(definition, startS, random);
  let remaining = computeLayout(definition.dataSources.length, definition.archives).fileBytes - header.length;
  writeAtomically(path, (write) => {
    let parts = [header];
    for (; remaining > 0; remaining -= CHUNK_BYTES) {
      parts.push(remaining < CHUNK_BYTES ? NAN_CHUNK.subarray(0, remaining) : NAN_CHUNK);
      if (parts.length < PARTS_MAX) continue;
      write(parts);
      parts = [];
    }
    if (parts.length > 0) write(parts);
  });
}

/** Builds the header of a new file, which is everything before the rows. */
function buildHeader(definition: RrdDefinition, startS: number, random: RandomInteger): Uint8Array {
  const layout = computeLayout(definition.dataSources.length, definition.archives);
  const machine = new RrdMachine(definition);
  const state = new RrdState(layout.dsCount, layout.rraCount);
  machine.reset(state, startS);
  for (const [rra, { rowCount }] of definition.archives.entries()) state.curRow[rra] = random(rowCount);
  const bytes = new Uint8Array(layout.liveOffset + layout.liveBytes);
  bytes.set(encodeHeader(definition));
  const live = bytes.subarray(layout.liveOffset);
  writeLive(layout, state, live, new DataView(live.buffer, live.byteOffset, live.byteLength));
  return bytes;
}

/**
 * Writes a complete file and moves it into place. An existing file is replaced, and its mode is preserved.
 * @throws RrdError; no incomplete file is left behind
 */
export function writeAtomically(path: string, fill: (write: (parts: readonly Uint8Array[]) => void) => void): void {
  // Add six random characters, like mkstemp, to avoid colliding with a file left behind by a crash.
  const temporaryPath = `${path}${randomInt(TEMPORARY_NAME_COUNT).toString(16).padStart(6, "0")}`;
  let descriptor: number;
  try {
    descriptor = openSync(temporaryPath, "wx", NEW_FILE_MODE);
  } catch (error) {
    throw new RrdError(`Cannot create temporary file ${temporaryPath}: ${describeSystemError(error)}`, {
      cause: error,
    });
  }
  try {
    try {
      fill((parts) => writeAll(descriptor, parts));
      fchmodSync(descriptor, chooseMode(path));
    } finally {
      closeSync(descriptor);
    }
    renameSync(temporaryPath, path);
  } catch (error) {
    rmSync(temporaryPath, { force: true });
    throw error instanceof RrdError
      ? error
      : new RrdError(`creating '${path}': ${describeSystemError(error)}`, { cause: error });
  }
}

/**
 * Writes all buffers, usually in one system call. After a short write, the remaining buffers are written one at a time.
 */
function writeAll(descriptor: number, parts: readonly Uint8Array[]): void {
  let written = writevSync(descriptor, parts);
  for (const part of parts) {
    let bytesDone = Math.min(written, part.length);
    written -= bytesDone;
    while (bytesDone < part.length) bytesDone += writeSync(descriptor, part, bytesDone, part.length - bytesDone);
  }
}

/** Returns the mode for the new file. A replaced file keeps its mode. */
function chooseMode(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined ? NEW_FILE_MODE : stats.mode & 0o7777;
}
