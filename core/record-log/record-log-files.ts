import * as fs from "node:fs";
import { join } from "node:path";
import { GrateError, getErrorCode, getErrorMessage } from "../base/errors.js";
import type { LogFile, LogFiles } from "./record-log.js";

/** Permissions for log files. They contain all monitoring data, so other users must not be able to read them. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/**
 * Returns a LogFiles implementation that stores segments as files in a directory.
 * @param directory created on the first write if it is missing
 */
export function createNodeLogFiles(directory: string): LogFiles {
  return {
    list() {
      try {
        return fs.readdirSync(directory);
      } catch (error) {
        if (getErrorCode(error) === "ENOENT") return [];
        throw createReadError(directory, error);
      }
    },
    read(name) {
      try {
        return fs.readFileSync(join(directory, name));
      } catch (error) {
        throw createReadError(join(directory, name), error);
      }
    },
    open(name) {
      const path = join(directory, name);
      const isNew = !fs.existsSync(path);
      if (isNew) fs.mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
      return new NodeLogFile(fs.openSync(path, "a", FILE_MODE), isNew ? directory : undefined);
    },
    remove: (name) => removeInBackground(join(directory, name)),
  };
}

/**
 * Unlinks the file immediately, but defers freeing its disk space to a background close, because that takes a few
 * milliseconds for a file of several megabytes.
 */
function removeInBackground(path: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(path, "r");
  } catch {
    // The file is missing or cannot be opened. The rmSync call below throws if it cannot be deleted.
  }
  try {
    fs.rmSync(path, { force: true });
  } finally {
    if (descriptor !== undefined) fs.close(descriptor, () => {});
  }
}

/**
 * Creates the error for an unreadable file. The usual cause is that Grate was once started as root, so the file belongs
 * to another user. This is not a bug, and the user has to fix it.
 */
function createReadError(path: string, error: unknown): GrateError {
  return new GrateError(
    `cannot read ${path}: ${getErrorMessage(error)}, expected files from an earlier run by this user`,
  );
}

class NodeLogFile implements LogFile {
  readonly #descriptor: number;
  /**
   * The directory that still needs to be synced, if any. A new file survives a power failure only once its directory
   * entry has been synced.
   */
  #unsyncedDirectory: string | undefined;
  #flushes = 0;
  #writes = 0;
  /** Number of writes that have been synced. */
  #syncedWrites = 0;
  #flushError: Error | undefined;
  #closed = false;

  constructor(descriptor: number, unsyncedDirectory: string | undefined) {
    this.#descriptor = descriptor;
    this.#unsyncedDirectory = unsyncedDirectory;
  }

  write(bytes: Uint8Array): number {
    this.#writes++;
    return fs.writeSync(this.#descriptor, bytes, 0, bytes.length);
  }

  sync(): void {
    const flushError = this.#flushError;
    this.#flushError = undefined;
    // Rethrow any error from a background flush, because the kernel reports a write-back failure only once.
    if (flushError !== undefined) throw flushError;
    // Skip the sync if nothing was written. Even an unnecessary sync flushes the disk's cache and blocks this thread.
    if (this.#syncedWrites < this.#writes) fs.fdatasyncSync(this.#descriptor);
    this.#syncedWrites = this.#writes;
    if (this.#unsyncedDirectory !== undefined) syncDirectory(this.#unsyncedDirectory);
    this.#unsyncedDirectory = undefined;
  }

  flush(done: () => void): void {
    this.#flushes++;
    const unsyncedDirectory = this.#unsyncedDirectory;
    const writes = this.#writes;
    const finish = (error: Error | null) => {
      this.#flushes--;
      if (error !== null) this.#flushError ??= error;
      else {
        this.#syncedWrites = Math.max(this.#syncedWrites, writes);
        if (unsyncedDirectory !== undefined) this.#unsyncedDirectory = undefined;
      }
      if (this.#closed && this.#flushes === 0) fs.closeSync(this.#descriptor);
      done();
    };
    fs.fdatasync(this.#descriptor, (error) => {
      if (error !== null || unsyncedDirectory === undefined) finish(error);
      else syncDirectoryAsync(unsyncedDirectory, finish);
    });
  }

  truncate(lengthBytes: number): void {
    this.#writes++;
    fs.ftruncateSync(this.#descriptor, lengthBytes);
  }

  /**
   * Closes the file once any pending flush has finished. Closing earlier would let the file descriptor be reused while
   * the flush still needs it.
   */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#flushes === 0) fs.closeSync(this.#descriptor);
  }
}

function syncDirectory(directory: string): void {
  const descriptor = fs.openSync(directory, "r");
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

function syncDirectoryAsync(directory: string, done: (error: Error | null) => void): void {
  fs.open(directory, "r", (openError, descriptor) => {
    if (openError !== null) return done(openError);
    fs.fsync(descriptor, (error) => fs.close(descriptor, (closeError) => done(error ?? closeError ?? null)));
  });
}
