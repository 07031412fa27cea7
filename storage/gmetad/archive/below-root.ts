/**
 * Ensures that no path escapes the RRD directory. Names are escaped to prevent path traversal, but anyone who can write
 * to the directory could have created a symbolic link.
 */
import { lstatSync, readlinkSync, realpathSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { getErrorCode, getErrorMessage } from "../../../core/base/errors.js";
import { StorageError } from "../../errors.js";

/**
 * Checks that a path lies below the root, even after resolving symbolic links.
 * @param root absolute
 * @param path may not exist yet
 * @param depth minimum number of levels below the root
 * @throws StorageError "storage-bad-batch" if the path, or its nearest existing parent, is not below the root
 */
export function requireBelow(root: string, path: string, depth: number): void {
  const resolved = resolve(path);
  const createOutsideError = (where: string) =>
    new StorageError("storage-bad-batch", `${JSON.stringify(resolved)} was rejected: ${where} is not inside ${root}`);
  if (getDepth(root, resolved) < depth) throw createOutsideError("it");
  const realPath = resolveRealPath(resolved);
  if (getDepth(resolveRealPath(root), realPath) < 0)
    throw createOutsideError(`it resolves to ${JSON.stringify(realPath)}, which`);
}

/**
 * Like requireBelow, but for a file whose directory has already been checked. Needs only one system call unless the
 * file is a symlink.
 */
export function requireFileBelow(root: string, path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true) requireBelow(root, path, 1);
}

/** Returns how many levels a path is below the root: 0 for the root itself, negative if it is outside. */
function getDepth(root: string, path: string): number {
  const relativePath = relative(root, path);
  if (relativePath === "") return 0;
  return relativePath === ".." || relativePath.startsWith(`..${sep}`) ? -1 : relativePath.split(sep).length;
}

/** Resolves symlinks in the longest existing prefix of the path. A dangling symlink resolves to its target. */
function resolveRealPath(path: string): string {
  for (let existing = path; ; existing = dirname(existing)) {
    try {
      return resolve(realpathSync(existing), relative(existing, path));
    } catch (error) {
      if (getErrorCode(error) !== "ENOENT") {
        throw new StorageError("storage-io", `cannot resolve ${JSON.stringify(path)}: ${getErrorMessage(error)}`);
      }
    }
    if (lstatSync(existing, { throwIfNoEntry: false })?.isSymbolicLink() === true) {
      return resolve(dirname(existing), readlinkSync(existing), relative(existing, path));
    }
  }
}
