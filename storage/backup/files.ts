/** Copies and syncs files for backup and restore, so that the result survives a power failure. */
import { closeSync, createReadStream, existsSync, readdirSync, statSync } from "node:fs";
import { mkdir, open, rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { openRegularFile, type RunAs } from "../../core/base/directory-owner.js";
import { GrateError, getErrorCode } from "../../core/base/errors.js";

/** Disk space to leave free for other programs. */
const SPARE_BYTES = 64 * 2 ** 20;
const COPY_CHUNK_BYTES = 2 ** 20;

/**
 * Maximum number of attempts to copy a log. The oldest segment is deleted every ten minutes, and a deletion during the
 * copy causes a retry.
 */
const ATTEMPTS_MAX = 10;

/**
 * Checks that the directory's file system has room for `bytes` plus a margin.
 * @throws GrateError if it does not
 */
export async function requireSpace(directory: string, bytes: number, action: string): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  const free = bavail * bsize;
  if (free >= bytes + SPARE_BYTES) return;
  throw new GrateError(
    `cannot ${action}: ${bytes + SPARE_BYTES} bytes are required in ${directory}, but only ${free} are free; nothing was written`,
  );
}

/** Syncs a file or directory to disk. */
export async function syncPath(path: string): Promise<void> {
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/**
 * Copies and syncs a file. Only its owner can read the copy.
 * @param asReader opens the original, which may belong to another user than the copy
 */
export async function copyAndSync(from: string, to: string, asReader: RunAs): Promise<void> {
  const fd = asReader(() => openRegularFile(from));
  const file = await open(to, "wx", 0o600).catch((error: unknown) => {
    closeSync(fd);
    throw error;
  });
  try {
    await writeFile(file, createReadStream("", { fd, highWaterMark: COPY_CHUNK_BYTES }));
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Returns the size of a file in bytes, or 0 if it does not exist. */
export function getFileSize(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Lists the segment files of a record log, oldest first; empty if the directory does not exist. */
export function listSegments(directory: string): string[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => name.endsWith(".log"));
  return names.sort();
}

/**
 * Copies a record log while it is being written. Segments are append-only and are deleted oldest first. If all copied
 * segments still exist afterwards, the copy is therefore a prefix of the log. Readers tolerate an incomplete last
 * record.
 * @returns the size of each copied segment, by name
 */
export async function copyLog(from: string, to: string, asReader: RunAs): Promise<Map<string, number>> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    await rm(to, { recursive: true, force: true });
    await mkdir(to, { mode: 0o700 });
    const names = asReader(() => listSegments(from));
    try {
      for (const name of names) await copyAndSync(join(from, name), join(to, name), asReader);
    } catch (error) {
      if (getErrorCode(error) === "ENOENT") continue;
      throw error;
    }
    const remaining = new Set(asReader(() => listSegments(from)));
    if (!names.every((name) => remaining.has(name))) continue;
    await syncPath(to);
    return new Map(names.map((name) => [name, getFileSize(join(to, name))]));
  }
  throw new GrateError(`cannot copy ${from}: its files changed during all ${ATTEMPTS_MAX} attempts; try again`);
}
