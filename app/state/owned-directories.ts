/**
 * Gives a command access to directories as their owners. The state of a systemd service lies below /var/lib/private,
 * which its owner cannot enter, and SQLite opens files only by their full path. In that case, the command runs again in
 * a mount namespace of its own, where the directory has a second path.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import Database from "better-sqlite3";
import { findOwner, type Identity, isReachable, type RunAs, runAs } from "../../core/base/directory-owner.js";
import { EXIT, GrateError, getErrorMessage } from "../../core/base/errors.js";
import { DEFAULT_PATH } from "../../core/process/process-runner.js";

/** Names an empty directory to mount on. It is set only for the command in the namespace. */
const MOUNT_POINT_VARIABLE = "GRATE_MOUNT_POINT";
export const MOUNT_TIMEOUT_MS = 10_000;

export interface AccessibleDirectory {
  /** A path that the owner can use. */
  readonly path: string;
  readonly owner: Identity | undefined;
  readonly asOwner: RunAs;
  /** Resolves a path from the configuration, which may be relative to the directory or begin with its usual path. */
  resolve(file: string): string;
  /** Replaces the path that the owner uses with the usual path, for messages. */
  show(text: string): string;
}

/**
 * Runs a command's work with access to the directories. The command must not have printed or changed anything yet,
 * because it may be started again.
 * @returns the exit code
 * @throws GrateError
 */
export async function withOwnedDirectories<const Paths extends readonly string[]>(
  paths: Paths,
  work: (directories: { readonly [Index in keyof Paths]: AccessibleDirectory }) => Promise<void>,
): Promise<number> {
  const mountPoint = process.env[MOUNT_POINT_VARIABLE];
  if (mountPoint === undefined && !paths.every((path) => isReachable(findOwner(path)))) return runInNamespace();
  if (mountPoint !== undefined) mount("-t", "tmpfs", "-o", "mode=755", "grate", mountPoint);
  const directories = paths.map((path, i) => makeAccessible(resolve(path), mountPoint && join(mountPoint, `${i}`)));
  if (directories.some(({ owner }) => owner !== undefined)) loadSqlite();
  try {
    await work(directories as Parameters<typeof work>[0]);
    return EXIT.ok;
  } catch (error) {
    if (error instanceof GrateError) error.message = directories.reduce((text, { show }) => show(text), error.message);
    throw error;
  }
}

function makeAccessible(usualPath: string, mountPoint: string | undefined): AccessibleDirectory {
  const directory = findOwner(usualPath);
  const { existingPath, owner } = directory;
  let { path } = directory;
  if (mountPoint !== undefined && !isReachable(directory)) {
    mkdirSync(mountPoint);
    mount("--rbind", existingPath, mountPoint);
    if (statSync(mountPoint).uid !== owner?.uid) throw new GrateError(`${usualPath} has just been moved`);
    path = mountPoint + path.slice(existingPath.length);
  }
  return {
    path,
    owner,
    asOwner: (work) => runAs(owner, work),
    resolve(file) {
      const prefix = [usualPath, directory.path].find((candidate) => file.startsWith(`${candidate}/`));
      if (prefix !== undefined) return path + file.slice(prefix.length);
      return file.startsWith("../") ? resolve(usualPath, file) : resolve(path, file);
    },
    show: (text) => (path === directory.path ? text : text.replaceAll(path, () => usualPath)),
  };
}

/** Loads SQLite's native module while the process is still root, because the owner may be unable to read it. */
function loadSqlite(): void {
  new Database(":memory:").close();
}

function mount(...args: readonly string[]): void {
  try {
    const env = { PATH: DEFAULT_PATH };
    execFileSync("mount", ["--no-mtab", ...args], { env, stdio: "pipe", timeout: MOUNT_TIMEOUT_MS });
  } catch (error) {
    throw new GrateError(`cannot make the directory accessible to its owner: ${getErrorMessage(error)}`);
  }
}

/** Runs the current command again in a private mount namespace, and returns its exit code. */
async function runInNamespace(): Promise<number> {
  // Ctrl-C reaches the child directly, and it needs time to clean up.
  const ignore = () => {};
  let mountPoint: string | undefined;
  try {
    // /run is in memory, so this works while the disk is full.
    mountPoint = mkdtempSync("/run/grate-mount-");
    const child = spawn("unshare", ["--mount", "--propagation", "private", "--", ...process.argv], {
      stdio: "inherit",
      env: { ...process.env, [MOUNT_POINT_VARIABLE]: mountPoint },
    });
    process.on("SIGINT", ignore).on("SIGTERM", () => child.kill("SIGTERM"));
    const [exitCode] = (await once(child, "exit")) as [number | null];
    return exitCode ?? EXIT.runtime;
  } catch (error) {
    throw new GrateError(`cannot make the directory accessible to its owner: ${getErrorMessage(error)}`);
  } finally {
    if (mountPoint !== undefined) rmdirSync(mountPoint);
  }
}
