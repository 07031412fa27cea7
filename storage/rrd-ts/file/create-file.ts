/**
 * Creates RRD files. A file is written completely under a temporary name and then renamed, so that no program sees an
 * incomplete one. All rows are written, because with a sparse file, the disk could become full during an update instead of
 * here.
 */
import { randomInt } from "node:crypto";
import { closeSync, fchmodSync, openSync, renameSync, rmSync, statSync, writeSync, writevSync } from "node:fs";
import { RrdMachine } from "../arithmetic/machine.js";
import { RrdState } from "../arithmetic/state.js";
import type { RrdDefinition } from "../format/definition.js";
import { encodeHeader } from "../format/header.js";
import { layoutOf } from "../format/layout.js";
import { writeLive } from "../format/live.js";
import { NAN_HIGH } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { systemFault } from "./system-error.js";

/** Returns an integer in [0, below). */
export type RandomInteger = (below: number) => number;

/** Readable by everyone, whatever the umask, because gmetad's users and the web server read the files. */
const NEW_FILE_MODE = 0o644;

/** Temporary names end in six hexadecimal digits. */
const TEMPORARY_NAMES = 2 ** 24;

/**
 * Unknown rows are written by repeating this piece in one call. With 11 separate calls, creating one of gmetad's files takes a
 * quarter longer on ext4, because pieces that end within a page touch it twice.
 */
const PIECE_BYTES = 64 * 1024;

/** Number of pieces in one call; Linux accepts 1,024. */
const PARTS_MAX = 1_000;

const NAN_PIECE = (() => {
  const words = new Uint32Array(PIECE_BYTES / 4);
  for (let i = 1; i < words.length; i += 2) words[i] = NAN_HIGH;
  return new Uint8Array(words.buffer);
})();

/**
 * @param startS seconds since 1970; the first update must be later
 * @param random chooses the row at which each archive begins, so that the archives of a directory do not all reach their end
 *   at the same time
 * @throws RrdError if the file cannot be written; no incomplete file is left
 */
export function createRrdFile(path: string, definition: RrdDefinition, startS: number, random: RandomInteger): void {
  const header = newHeader(definition, startS, random);
  let left = layoutOf(definition.dataSources.length, definition.archives).fileBytes - header.length;
  writeWhole(path, (write) => {
    let parts = [header];
    for (; left > 0; left -= PIECE_BYTES) {
      parts.push(left < PIECE_BYTES ? NAN_PIECE.subarray(0, left) : NAN_PIECE);
      if (parts.length < PARTS_MAX) continue;
      write(parts);
      parts = [];
    }
    if (parts.length > 0) write(parts);
  });
}

/** @returns the bytes of a new file up to its rows */
function newHeader(definition: RrdDefinition, startS: number, random: RandomInteger): Uint8Array {
  const layout = layoutOf(definition.dataSources.length, definition.archives);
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
 * Writes a complete file and moves it to its place. An existing file is replaced, and its mode is kept.
 * @throws RrdError; no incomplete file is left
 */
export function writeWhole(path: string, fill: (write: (parts: readonly Uint8Array[]) => void) => void): void {
  // Six random characters, like mkstemp, so that a file left by a crash is not in the way.
  const temporary = `${path}${randomInt(TEMPORARY_NAMES).toString(16).padStart(6, "0")}`;
  let descriptor: number;
  try {
    descriptor = openSync(temporary, "wx", NEW_FILE_MODE);
  } catch (error) {
    throw new RrdError(`Cannot create temporary file ${temporary}: ${systemFault(error)}`, { cause: error });
  }
  try {
    try {
      fill((parts) => writeAll(descriptor, parts));
      fchmodSync(descriptor, modeOf(path));
    } finally {
      closeSync(descriptor);
    }
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error instanceof RrdError
      ? error
      : new RrdError(`creating '${path}': ${systemFault(error)}`, { cause: error });
  }
}

/** Usually needs one call. After a short write, the rest is written part by part. */
function writeAll(descriptor: number, parts: readonly Uint8Array[]): void {
  let written = writevSync(descriptor, parts);
  for (const part of parts) {
    let done = Math.min(written, part.length);
    written -= done;
    while (done < part.length) done += writeSync(descriptor, part, done, part.length - done);
  }
}

/** A replaced file keeps its mode. */
function modeOf(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined ? NEW_FILE_MODE : stats.mode & 0o7777;
}
