/** Positioned reads and writes that are repeated until all bytes are transferred. */
import { readSync, writeSync } from "node:fs";
import { RrdError } from "../rrd-error.js";
import { describeSystemError } from "./system-error.js";

/**
 * Fills `bytes` from an offset in the file.
 * @param description describes the data in error messages
 * @returns the number of bytes read, which is less than requested at the end of the file
 */
export function readAt(descriptor: number, bytes: Uint8Array, offset: number, description: string): number {
  let transferred = 0;
  try {
    for (let count = 1; count > 0 && transferred < bytes.length; transferred += count) {
      count = readSync(descriptor, bytes, transferred, bytes.length - transferred, offset + transferred);
    }
  } catch (error) {
    throw new RrdError(`reading ${description}: ${describeSystemError(error)}`, { cause: error });
  }
  return transferred;
}

/**
 * Writes all of `bytes` at an offset in the file.
 * @param description describes the data in error messages
 * @throws RrdError
 */
export function writeAt(descriptor: number, bytes: Uint8Array, offset: number, description: string): void {
  try {
    for (let transferred = 0; transferred < bytes.length; ) {
      transferred += writeSync(descriptor, bytes, transferred, bytes.length - transferred, offset + transferred);
    }
  } catch (error) {
    throw new RrdError(`writing ${description}: ${describeSystemError(error)}`, { cause: error });
  }
}
