/** Keeps a second process out of a state directory. */
import { join } from "node:path";
import { codeOf, GrateError, messageOf } from "../../core/base/errors.js";
import { type DirectoryLock, lockDirectory } from "../../storage/directory-lock.js";

const WAIT_MS = 1_000;

/**
 * Waits up to a second for the current holder to exit.
 * @param command shown to other processes that want to use the directory
 * @throws GrateError that names the holder if the directory is in use, or says why it cannot be locked
 */
export function lockStateDir(path: string, command: string, nowMs: number): DirectoryLock {
  let lock: DirectoryLock | string;
  try {
    const holder = `process ${process.pid} (${command}), since ${new Date(nowMs).toISOString()}`;
    lock = lockDirectory({ path: join(path, "lock.db"), holderPath: join(path, "lock.txt"), holder, waitMs: WAIT_MS });
  } catch (error) {
    // The lock is the first use of SQLite, whose compiled code is loaded only now.
    if (codeOf(error) === "ERR_DLOPEN_FAILED" || messageOf(error).includes("bindings file")) {
      const [reason] = messageOf(error).split("\n");
      throw new GrateError(`cannot load the SQLite module: ${reason}; run npm ci with this Node.js, or wait for it`);
    }
    throw new GrateError(`cannot lock the state directory ${path}: ${messageOf(error)}`);
  }
  if (typeof lock !== "string") return lock;
  throw new GrateError(`the state directory ${path} is in use by ${lock}; stop it, or choose another with --state`);
}
