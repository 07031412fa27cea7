/** Manages a directory of backups that are named by timestamp, such as 20261122T030000Z. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { formatCompactTimestamp } from "../sqlite/damaged-file.js";

const TIMESTAMP_NAME = /^\d{8}T\d{6}Z$/;

/** Returns whether a file name is a backup timestamp. */
export const isTimestampName = (name: string): boolean => TIMESTAMP_NAME.test(name);

/**
 * Returns the path in `directory` for a backup made at the given time.
 * The name is the UTC timestamp, so backups sort chronologically.
 */
export function getBackupPath(directory: string, nowMs: number): string {
  return join(directory, formatCompactTimestamp(nowMs));
}

/**
 * Removes all but the newest `keep` backups. Call it once a new backup is complete. Files with other names are left
 * alone.
 * @returns the names of the removed backups
 * @throws GrateError
 */
export async function removeOldest(directory: string, keep: number): Promise<string[]> {
  try {
    const old = (await readdir(directory)).filter(isTimestampName).sort().slice(0, -keep);
    for (const name of old) await rm(join(directory, name), { recursive: true });
    return old;
  } catch (error) {
    throw new GrateError(
      `the new backup is complete, but older backups could not be removed: ${getErrorMessage(error)}`,
    );
  }
}
