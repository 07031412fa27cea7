/** Positioned reads and writes that are repeated until all bytes are transferred. */
import { readSync, writeSync } from "node:fs";
import { RrdError } from "../rrd-error.js";
import { systemFault } from "./system-error.js";

/**
 * Fills `bytes` from an offset in the file.
 * @param what for messages
 * @returns number of bytes read; fewer than requested if the file ends earlier
 */
export function readAt(descriptor: number, bytes: Uint8Array, offset: number, what: string): number {
  let done = 0;
  try {
    for (let count = 1; count > 0 && done < bytes.length; done += count) {
      count = readSync(descriptor, bytes, done, bytes.length - done, offset + done);
    }
  } catch (error) {
    throw new RrdError(`reading ${what}: ${systemFault(error)}`, { cause: error });
  }
  return done;
}

export function writeAt(descriptor: number, bytes: Uint8Array, offset: number, what: string): void {
  try {
    for (let done = 0; done < bytes.length; ) {
      done += writeSync(descriptor, bytes, done, bytes.length - done, offset + done);
    }
  } catch (error) {
    throw new RrdError(`writing ${what}: ${systemFault(error)}`, { cause: error });
  }
}
