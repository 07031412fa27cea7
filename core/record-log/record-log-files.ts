/** Stores log segments as files in a directory. */
import * as fs from "node:fs";
import { join } from "node:path";
import { codeOf, GrateError, messageOf } from "../base/errors.js";
import type { LogFile, LogFiles } from "./record-log.js";

/** Logs contain everything the monitoring knows, so other users must not read them. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;

/** @param directory created at the first write if it is missing */
export function nodeLogFiles(directory: string): LogFiles {
  return {
    list() {
      try {
        return fs.readdirSync(directory);
      } catch (error) {
        if (codeOf(error) === "ENOENT") return [];
        throw unreadable(directory, error);
      }
    },
    read(name) {
      try {
        return fs.readFileSync(join(directory, name));
      } catch (error) {
        throw unreadable(join(directory, name), error);
      }
    },
    open(name) {
      const path = join(directory, name);
      const made = !fs.existsSync(path);
      if (made) fs.mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
      return new NodeLogFile(fs.openSync(path, "a", FILE_MODE), made ? directory : undefined);
    },
    remove: (name) => removeFreeingLater(join(directory, name)),
  };
}

/**
 * Removes the name at once, but frees the space in another thread when the file is closed, because that takes a few ms for
 * megabytes.
 */
function removeFreeingLater(path: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(path, "r");
  } catch {
    // The file is missing, or cannot be opened. The next line reports whether it can be deleted.
  }
  try {
    fs.rmSync(path, { force: true });
  } finally {
    if (descriptor !== undefined) fs.close(descriptor, () => {});
  }
}

/** Usually the file belongs to another user, after a start as root. The user must correct this; it is not a bug. */
function unreadable(path: string, error: unknown): GrateError {
  return new GrateError(`cannot read ${path}: ${messageOf(error)}, expected what an earlier run of this account left`);
}

class NodeLogFile implements LogFile {
  readonly #descriptor: number;
  /**
   * Directory to sync: a new file survives a power failure only after its directory entry is synced. undefined once it is.
   */
  #newIn: string | undefined;
  #flushes = 0;
  #writes = 0;
  /** Number of writes that have been synced. */
  #syncedWrites = 0;
  #fault: Error | undefined;
  #closed = false;

  constructor(descriptor: number, newIn: string | undefined) {
    this.#descriptor = descriptor;
    this.#newIn = newIn;
  }

  write(bytes: Uint8Array): number {
    this.#writes++;
    return fs.writeSync(this.#descriptor, bytes, 0, bytes.length);
  }

  sync(): void {
    const fault = this.#fault;
    this.#fault = undefined;
    // The kernel reports a failure only once.
    if (fault !== undefined) throw fault;
    // Skipped if nothing was written, because the disk would still flush its cache, and block this thread.
    if (this.#syncedWrites < this.#writes) fs.fdatasyncSync(this.#descriptor);
    this.#syncedWrites = this.#writes;
    if (this.#newIn !== undefined) syncDirectory(this.#newIn);
    this.#newIn = undefined;
  }

  flush(done: () => void): void {
    this.#flushes++;
    const newIn = this.#newIn;
    const writes = this.#writes;
    const finish = (error: Error | null) => {
      this.#flushes--;
      if (error !== null) this.#fault ??= error;
      else {
        this.#syncedWrites = Math.max(this.#syncedWrites, writes);
        if (newIn !== undefined) this.#newIn = undefined;
      }
      if (this.#closed && this.#flushes === 0) fs.closeSync(this.#descriptor);
      done();
    };
    fs.fdatasync(this.#descriptor, (error) => {
      if (error !== null || newIn === undefined) finish(error);
      else syncDirectoryLater(newIn, finish);
    });
  }

  truncate(lengthBytes: number): void {
    this.#writes++;
    fs.ftruncateSync(this.#descriptor, lengthBytes);
  }

  /** Closes the file after a running flush, which still uses the descriptor: another file must not get the same number meanwhile. */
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

function syncDirectoryLater(directory: string, done: (error: Error | null) => void): void {
  fs.open(directory, "r", (openError, descriptor) => {
    if (openError !== null) return done(openError);
    fs.fsync(descriptor, (error) => fs.close(descriptor, (closeError) => done(error ?? closeError ?? null)));
  });
}
