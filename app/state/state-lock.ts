/** Prevents two processes from using the same state directory. */
import { join } from "node:path";
import { GrateError, getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { type DirectoryLock, lockDirectory } from "../../storage/directory-lock.js";

const WAIT_MS = 1_000;

/**
 * Locks a state directory, waiting up to a second for the current holder to exit.
 * @param command shown to other processes that try to use the directory
 * @throws GrateError naming the holder if the directory is in use, or explaining why it cannot be locked
 */
export function lockStateDir(path: string, command: string, nowMs: number): DirectoryLock {
  let lock: DirectoryLock | string;
  try {
    const holder = `process ${process.pid} (${command}), since ${new Date(nowMs).toISOString()}`;
    lock = lockDirectory({ path: join(path, "lock.db"), holderPath: join(path, "lock.txt"), holder, waitMs: WAIT_MS });
  } catch (error) {
    // Acquiring the lock loads SQLite's native module for the first time, so load errors surface here.
    if (getErrorCode(error) === "ERR_DLOPEN_FAILED" || getErrorMessage(error).includes("bindings file")) {
      const [reason] = getErrorMessage(error).split("\n");
      throw new GrateError(
        `cannot load the SQLite module: ${reason}; run npm ci with this Node.js version, or wait for a running npm ci to finish`,
      );
    }
    throw new GrateError(`cannot lock the state directory ${path}: ${getErrorMessage(error)}`);
  }
  if (typeof lock !== "string") return lock;
  throw new GrateError(
    `the state directory ${path} is in use by ${lock}; stop that process, or choose another directory with --state`,
  );
}
