/** Manages a directory of backups that are named by timestamp, such as 20261122T030000Z. */
import { readdir, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { formatCompactTimestamp } from "../sqlite/damaged-file.js";
import { findObstacleToDeletion } from "./manifest.js";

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
 * Removes the oldest backups next to one that has just been completed, so that `keep` remain. The new one always stays,
 * even if the clock was set back. Anything else is left alone, including a backup to which files have been added.
 * @returns the names of the removed backups
 * @throws GrateError
 */
export async function removeOldest(newPath: string, keep: number): Promise<string[]> {
  const directory = dirname(newPath);
  const isOtherBackup = (name: string) =>
    isTimestampName(name) && name !== basename(newPath) && findObstacleToDeletion(join(directory, name)) === undefined;
  try {
    const others = (await readdir(directory)).filter(isOtherBackup).sort();
    const old = others.slice(0, Math.max(0, others.length - (keep - 1)));
    for (const name of old) await rm(join(directory, name), { recursive: true });
    return old;
  } catch (error) {
    throw new GrateError(
      `the new backup is complete, but older backups could not be removed: ${getErrorMessage(error)}`,
    );
  }
}
