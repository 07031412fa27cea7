/** The state directory, which holds all data that must persist across restarts. */
import { accessSync, chmodSync, constants, mkdirSync, readdirSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { becomeOwner } from "./directory-owner.js";
import { GrateError, getErrorCode, getErrorMessage } from "./errors.js";

/**
 * Returns the path of the state directory: --state DIR if given, otherwise systemd's state directory, otherwise the
 * location from the XDG base directory specification.
 */
export function resolveStateDir(option: string | undefined, env: NodeJS.ProcessEnv, home: string = findHome()): string {
  if (option !== undefined && option !== "") return resolve(option);
  // If a unit configures several directories, systemd separates them with colons. The first is ours.
  const fromSystemd = env["STATE_DIRECTORY"]?.split(":")[0];
  if (fromSystemd) return resolve(fromSystemd);
  const fromXdg = env["XDG_STATE_HOME"];
  // The XDG specification requires relative paths to be ignored.
  const base = fromXdg?.startsWith("/") ? fromXdg : join(home, ".local", "state");
  return join(base, "grate");
}

/** Returns the home directory. A dynamic user has no account, and thus no home, unless nss-systemd is installed. */
function findHome(): string {
  try {
    return homedir();
  } catch {
    return "/nonexistent";
  }
}

const REASONS: Readonly<Record<string, string>> = Object.freeze({
  EACCES: "permission denied",
  EPERM: "permission denied",
  EROFS: "the file system is read-only",
  ENOSPC: "no space left on device",
  EDQUOT: "disk quota exceeded",
  ENOTDIR: "a path component is not a directory",
  EEXIST: "it is not a directory",
  ENOENT: "no such directory",
  ELOOP: "too many symbolic links",
});

function createStateError(path: string, action: string, error: unknown): GrateError {
  const reason = REASONS[getErrorCode(error)] ?? getErrorMessage(error);
  return new GrateError(`cannot ${action} the state directory ${path}: ${reason}`);
}

const WRITABLE_BY_OTHERS = 0o022;

/**
 * Prepares the directory for the process that owns the state, creating it if it is missing. Root becomes its owner.
 * Afterwards, all files that the process creates are accessible only to their owner; files that other users may read
 * need an explicit chmod.
 * @throws GrateError if other users could have planted files in the directory
 */
export function claimStateDir(path: string): void {
  becomeOwner(path);
  makeStateDir(path);
  const { uid, mode } = statSync(path);
  const ownUid = process.getuid?.() ?? uid;
  if (uid !== ownUid) {
    throw new GrateError(
      `the state directory ${path} belongs to user ${uid}, expected the current user (${ownUid}); choose another directory with --state`,
    );
  }
  if ((mode & WRITABLE_BY_OTHERS) !== 0) {
    // The root of a new file system is often world-writable. Fix the mode only if the directory is empty, because the
    // path could be a shared directory such as /tmp.
    const isNew = readdirSync(path).length === 0;
    if (isNew) chmodSync(path, 0o700);
    if (!isNew || readdirSync(path).length > 0) {
      throw new GrateError(`other users can write to the state directory ${path}; run chmod go-w ${path}`);
    }
  }
  process.umask(0o077);
}

/**
 * Creates the directory with owner-only permissions if it does not exist.
 * @throws GrateError if it cannot be created or written to
 */
export function makeStateDir(path: string): void {
  try {
    // Parent directories keep the default mode; only the state directory itself is private.
    mkdirSync(dirname(path), { recursive: true });
    mkdirSync(path, { mode: 0o700 });
    // mkdir applies the umask, which may remove even the owner's permissions.
    chmodSync(path, 0o700);
    return;
  } catch (error) {
    if (getErrorCode(error) !== "EEXIST") throw createStateError(path, "create", error);
  }
  try {
    if (!statSync(path).isDirectory()) throw Object.assign(new Error(), { code: "EEXIST" });
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw createStateError(path, "use", error);
  }
}
