/**
 * Lets root act as the owner of a directory. The owner can plant links in it, which must not lead anywhere with root's
 * rights, and must be able to use the files that root leaves behind. For other users, nothing changes.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  type Stats,
  statSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { GrateError, getErrorCode, getErrorMessage } from "./errors.js";

/**
 * Runs a function with a user's rights. They apply to all threads, so a function that returns a promise must be the
 * only activity of the process.
 */
export type RunAs = <T>(work: () => T) => T;

export interface Identity {
  readonly uid: number;
  readonly gid: number;
}

export interface OwnedDirectory {
  /** The path to use. For root, it contains no symbolic links. */
  readonly path: string;
  /** The directory itself or, if it is missing, its nearest ancestor. */
  readonly existingPath: string;
  /** The owner of `existingPath`; undefined if the process need not or cannot change its identity. */
  readonly owner: Identity | undefined;
}

/** The kernel's overflow ID, which stands in for root's group. */
const NOBODY = 65_534;
/** The kernel's limit for symbolic links in a path. */
const LINKS_MAX = 40;
/** Maximum size of a file that readOwnedFile accepts. Tokens and addresses are far smaller. */
const SMALL_FILE_BYTES_MAX = 65_536;

const posix = process as NodeJS.Process & Required<Pick<NodeJS.Process, IdentityFunction>>;
type IdentityFunction = `${"get" | "set"}${"uid" | "gid" | "euid" | "egid" | "groups"}`;

/** The user as whom root is acting, and the groups to return to. */
let acting: { readonly owner: Identity; readonly gid: number; readonly groups: number[] } | undefined;

/**
 * Determines as whom a directory must be accessed.
 * @throws GrateError if a user could have redirected the path to a directory that is not their own
 */
export function findOwner(path: string): OwnedDirectory {
  if (posix.getuid() !== 0) return { path, existingPath: path, owner: undefined };
  return runAs(undefined, () => {
    const { existingPath, missing, links } = resolveLinks(path);
    const { uid, gid } = statUnmoved(existingPath);
    const foreign = links.find((link) => link.uid !== 0 && link.uid !== uid);
    if (foreign !== undefined) {
      throw new GrateError(
        `refusing to follow ${foreign.path} as root: the link belongs to user ${foreign.uid}, but ${existingPath} belongs to user ${uid}`,
      );
    }
    const owner = uid === 0 ? undefined : { uid, gid: gid === 0 ? NOBODY : gid };
    return { path: join(existingPath, ...missing), existingPath, owner };
  });
}

/** Runs a function as the given user, without supplementary groups, or as the real user if there is none; see RunAs. */
export function runAs<T>(owner: Identity | undefined, work: () => T): T {
  const previous = acting?.owner;
  if (owner === previous) return work();
  let isPending = false;
  try {
    switchTo(owner);
    const result = work();
    if (!(result instanceof Promise)) return result;
    isPending = true;
    return result.finally(() => switchTo(previous)) as T;
  } finally {
    if (!isPending) switchTo(previous);
  }
}

/** Whether the owner can enter all directories above their own. systemd's dynamic users cannot. */
export function isReachable({ existingPath, owner }: OwnedDirectory): boolean {
  try {
    runAs(owner, () => statSync(existingPath));
    return true;
  } catch (error) {
    return getErrorCode(error) !== "EACCES";
  }
}

/**
 * Gives up root for good, in favour of the directory's owner.
 * @throws GrateError if the owner cannot reach the directory or the program
 */
export function becomeOwner(path: string): void {
  const directory = findOwner(path);
  const { owner } = directory;
  if (owner === undefined) return;
  for (const needed of [directory.existingPath, import.meta.filename]) {
    if (isReachable({ ...directory, existingPath: needed })) continue;
    throw new GrateError(
      `${path} belongs to user ${owner.uid}, who cannot reach ${needed}; use the service, or another directory with --state`,
    );
  }
  posix.setgroups([]);
  posix.setgid(owner.gid);
  posix.setuid(owner.uid);
}

/**
 * Reads a small text file as the owner of its directory, even if the owner cannot reach that directory.
 * @throws system errors, or GrateError
 */
export function readOwnedFile(file: string): { readonly text: string; readonly mode: number } {
  const { path, owner } = findOwner(dirname(file));
  const read = (directory: string) => {
    const descriptor = openRegularFile(join(directory, basename(file)));
    try {
      const { mode, size } = fstatSync(descriptor);
      if (size > SMALL_FILE_BYTES_MAX) throw new GrateError(`it is larger than ${SMALL_FILE_BYTES_MAX} bytes`);
      return { text: readFileSync(descriptor, "utf8"), mode };
    } finally {
      closeSync(descriptor);
    }
  };
  if (owner === undefined) return runAs(undefined, () => read(path));
  return withDirectory(path, (descriptor) => runAs(owner, () => read(`/proc/self/fd/${descriptor}`)));
}

/**
 * Opens a file for reading, without waiting for a FIFO.
 * @throws system errors, or GrateError if it is not a regular file
 */
export function openRegularFile(path: string): number {
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  if (fstatSync(descriptor).isFile()) return descriptor;
  closeSync(descriptor);
  throw new GrateError(`${basename(path)} is not a regular file`);
}

function switchTo(owner: Identity | undefined): void {
  const root = acting ?? { gid: posix.getegid(), groups: posix.getgroups() };
  if (acting !== undefined) {
    posix.seteuid(0);
    posix.setegid(root.gid);
    posix.setgroups(root.groups);
    acting = undefined;
  }
  if (owner === undefined) return;
  try {
    posix.setgroups([]);
    acting = { ...root, owner };
    posix.setegid(owner.gid);
    posix.seteuid(owner.uid);
  } catch (error) {
    throw new GrateError(`cannot switch to user ${owner.uid}, who owns the directory: ${getErrorMessage(error)}`);
  }
}

/** Resolves a path as far as its directories exist, and lists the symbolic links on the way. */
function resolveLinks(path: string) {
  const missing = resolve(path).split("/");
  const links: { readonly path: string; readonly uid: number }[] = [];
  let existingPath = "/";
  for (let name = missing[0]; name !== undefined; name = missing[0]) {
    const next = join(existingPath, name);
    const stats = tryLstat(next);
    if (stats?.isSymbolicLink()) {
      if (links.push({ path: next, uid: stats.uid }) > LINKS_MAX) {
        throw new GrateError(`cannot use ${path}: too many symbolic links`);
      }
      const target = readlinkSync(next);
      if (target.startsWith("/")) existingPath = "/";
      missing.splice(0, 1, ...target.split("/"));
    } else if (stats?.isDirectory()) {
      existingPath = next;
      missing.shift();
    } else if (missing.includes("..")) {
      // Normalizing the rest could lead out of the directory whose owner is determined.
      throw new GrateError(`cannot use ${path}: ${next} is not a directory`);
    } else break;
  }
  return { existingPath, missing, links };
}

function tryLstat(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    // Whoever uses the path reports the error.
    return undefined;
  }
}

/** Returns the status of a directory, and checks that no part of its resolved path has been replaced by a link. */
function statUnmoved(path: string): Stats {
  return withDirectory(path, (descriptor) => {
    if (readlinkSync(`/proc/self/fd/${descriptor}`) !== path) throw new GrateError(`${path} has just been moved`);
    return fstatSync(descriptor);
  });
}

/** Linux's O_PATH, which needs no permission for the directory itself. Node.js has no constant for it. */
const O_PATH = 0o10_000_000;

function withDirectory<T>(path: string, work: (descriptor: number) => T): T {
  const descriptor = runAs(undefined, () => openSync(path, O_PATH | constants.O_DIRECTORY));
  try {
    return work(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
