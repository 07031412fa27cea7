/**
 * Detects and quarantines damaged database files. A damaged file is never deleted, so that it can be recovered
 * manually; new samples go to a new file. The store keeps reporting the damaged file until it is moved elsewhere.
 */
import { closeSync, constants, openSync, readdirSync, readSync, renameSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";

const MAGIC = Buffer.from("SQLite format 3\0");

/** Page size of a Grate database; see PAGE_BYTES in database.ts. The file size is always a multiple of this value. */
const PAGE_BYTES = 8_192;

/**
 * Guesses whether a file is a Grate database, so that an unrelated file configured by mistake is not moved.
 * @returns true if it begins with SQLite's signature or with zeros, or consists of whole pages
 */
export function looksLikeGrateDatabase(file: string): boolean {
  try {
    const { size } = statSync(file);
    const head = readHead(file, MAGIC.length);
    return head.equals(MAGIC) || head.every((byte) => byte === 0) || (size > 0 && size % PAGE_BYTES === 0);
  } catch {
    return false;
  }
}

/** Offset of PRAGMA user_version in the file. The value is a big-endian 32-bit integer. */
const VERSION_OFFSET = 60;

/**
 * Reads the schema version directly from the header, because SQLite would create files next to the database. Call it
 * before this process opens the database: closing a file releases all locks on it.
 * @returns the version as of the last checkpoint, or undefined if the file is not a database
 * @throws system errors
 */
export function peekSchemaVersion(file: string): number | undefined {
  const head = readHead(file, VERSION_OFFSET + 4);
  return head.subarray(0, MAGIC.length).equals(MAGIC) ? head.readUInt32BE(VERSION_OFFSET) : undefined;
}

/** Reads the first bytes of a file, padded with zeros. */
function readHead(file: string, sizeBytes: number): Buffer {
  const head = Buffer.alloc(sizeBytes);
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    readSync(descriptor, head, 0, head.length, 0);
  } finally {
    closeSync(descriptor);
  }
  return head;
}

/** Formats a time as a compact UTC timestamp, such as 20261122T010203Z. */
export function formatCompactTimestamp(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/\.\d+/, "").replaceAll(/[-:]/g, "");
}

/**
 * Moves a closed database aside, together with its -wal and -shm files.
 * @returns its new path
 */
export function quarantine(file: string, nowMs: number, label = "damaged"): string {
  const newPath = `${file}.${label}-${formatCompactTimestamp(nowMs)}`;
  renameSync(file, newPath);
  for (const suffix of ["-wal", "-shm"]) {
    try {
      renameSync(file + suffix, newPath + suffix);
    } catch {
      // The -wal and -shm files usually do not exist.
    }
  }
  return newPath;
}

/** Returns the sorted paths of a file's quarantined copies, which are stored in the same directory. */
export function listDamagedFiles(file: string): string[] {
  const prefix = `${basename(file)}.damaged-`;
  try {
    return readdirSync(dirname(file))
      .filter((name) => name.startsWith(prefix) && !/-(?:wal|shm)$/.test(name))
      .map((name) => join(dirname(file), name))
      .sort();
  } catch {
    return [];
  }
}
