import { hostname } from "node:os";
import { join } from "node:path";
import { type DirectoryLock, lockDirectory } from "../../directory-lock.js";
import type { RunningWriter } from "../takeover/running-writers.js";

/**
 * Name of the lock file. It cannot clash with a cluster directory, because those never start with a dot (see
 * file-names.ts).
 */
const LOCK_NAME = ".grate-writer";

/**
 * Prevents two Grate instances with different state directories from writing to the same RRD files. The process name
 * "node" does not reveal which files a process writes, so the writer holds a lock in the directory. This also works
 * across containers.
 */
export class WriterLock {
  readonly #directory: string;
  readonly #stateDir: string;
  #lock: DirectoryLock | undefined;

  constructor(directory: string, stateDir: string) {
    this.#directory = directory;
    this.#stateDir = stateDir;
  }

  /** Takes the lock if it is free, and otherwise returns the other Grate instance that holds it. */
  acquireOrFindHolder(): RunningWriter[] {
    if (this.#lock !== undefined) return [];
    const path = join(this.#directory, LOCK_NAME);
    const holder = JSON.stringify({ pid: process.pid, host: hostname(), stateDir: this.#stateDir });
    try {
      const lock = lockDirectory({ path: `${path}.db`, holderPath: `${path}.json`, holder, waitMs: 0 });
      if (typeof lock === "string") {
        const { pid, host, stateDir } = JSON.parse(lock);
        return [
          { pid, program: "grate", why: `it is the Grate instance on ${host} with the state directory ${stateDir}` },
        ];
      }
      this.#lock = lock;
    } catch {
      // The directory is not writable, or the file system does not support locks. Any error is reported when the files
      // are written.
    }
    return [];
  }

  release(): void {
    this.#lock?.release();
    this.#lock = undefined;
  }
}
