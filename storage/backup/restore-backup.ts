/**
 * Replaces the contents of a state directory with a backup. The backup is checked before anything is changed, and replaced
 * files are kept under another name.
 */
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import Database from "better-sqlite3";
import type { RunAs } from "../../core/base/directory-owner.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { formatCompactTimestamp } from "../sqlite/damaged-file.js";
import { APPLICATION_ID, readSchemaVersion, SCHEMA_VERSION } from "../sqlite/schema.js";
import { copyAndSync, getFileSize, requireSpace, syncPath } from "./files.js";
import { HISTORY_FILE, LOG_DIRECTORIES, type Manifest, readManifest, VIEWER_TOKEN } from "./manifest.js";

export interface CheckedBackup {
  readonly from: string;
  readonly manifest: Manifest;
  readonly bytes: number;
}

/**
 * Verifies a backup by reading it in full.
 * @throws GrateError if there is no backup, or it is incomplete, damaged or from another version
 */
export async function checkBackup(from: string): Promise<CheckedBackup> {
  const manifest = readManifest(from);
  let bytes = 0;
  for (const [name, expected] of Object.entries(manifest.files)) {
    const actual = getFileSize(join(from, name));
    if (actual !== expected) {
      throw new GrateError(`the backup in ${from} is damaged: ${name} has ${actual} bytes, expected ${expected}`);
    }
    bytes += expected;
  }
  if (manifest.files[HISTORY_FILE] === undefined) throw new GrateError(`the backup in ${from} has no ${HISTORY_FILE}`);
  checkHistory(join(from, HISTORY_FILE));
  return { from, manifest, bytes };
}

function checkHistory(file: string): void {
  let db: Database.Database | undefined;
  try {
    db = new Database(file, { readonly: true, fileMustExist: true });
    if (db.pragma("application_id", { simple: true }) !== APPLICATION_ID) {
      throw new GrateError(`${file} is not a Grate database`);
    }
    const version = readSchemaVersion(db);
    if (version !== SCHEMA_VERSION) {
      throw new GrateError(
        `${file} has schema version ${version}, but this program uses version ${SCHEMA_VERSION}: restore it with the version of Grate that created it`,
      );
    }
    const result = db.pragma("integrity_check(1)", { simple: true });
    if (result !== "ok") throw new GrateError(`${file} is damaged: ${String(result).replaceAll("\n", " ")}`);
  } catch (error) {
    throw error instanceof GrateError ? error : new GrateError(`${file} is damaged: ${getErrorMessage(error)}`);
  } finally {
    db?.close();
  }
}

export interface RestoreOptions {
  /** The state directory, which the caller must have locked. */
  readonly stateDir: string;
  /** Reads the backup. The state directory is written as the current user. */
  readonly asBackupOwner: RunAs;
  /** Absolute path of the history file. */
  readonly historyFile: string;
  readonly nowMs: number;
}

export interface RestoreReport {
  /** The new paths of the replaced files. */
  readonly replacedPaths: readonly string[];
}

/**
 * Copies a checked backup into the state directory, and moves the files that it replaces aside.
 * @throws GrateError after undoing all changes
 */
export async function restoreBackup(
  { from, manifest, bytes }: CheckedBackup,
  { stateDir, asBackupOwner, historyFile, nowMs }: RestoreOptions,
): Promise<RestoreReport> {
  await mkdir(dirname(historyFile), { recursive: true });
  await requireSpace(stateDir, bytes, "restore the backup");
  // An existing token may have replaced one that had leaked.
  const needsToken = manifest.files[VIEWER_TOKEN] !== undefined && !existsSync(join(stateDir, VIEWER_TOKEN));
  const targets: readonly (readonly [name: string, target: string])[] = [
    [HISTORY_FILE, historyFile],
    ...[...LOG_DIRECTORIES, ...(needsToken ? [VIEWER_TOKEN] : [])].map((name) => [name, join(stateDir, name)] as const),
  ];
  const tempPaths = targets.map(([, target]) => `${target}.restoring`);
  const undo: (() => Promise<void>)[] = [];
  try {
    for (const [i, [name]] of targets.entries())
      await copyItem(from, name, manifest, tempPaths[i] as string, asBackupOwner);
    const replacedPaths: string[] = [];
    for (const [i, [, target]] of targets.entries()) {
      // Also move the database's write-ahead log and its index, using the names that SQLite expects.
      for (const suffix of ["-wal", "-shm", ""]) {
        const path = target + suffix;
        if (!existsSync(path)) continue;
        const asidePath = `${target}.replaced-${formatCompactTimestamp(nowMs)}${suffix}`;
        if (existsSync(asidePath)) throw new GrateError(`${asidePath} already exists`);
        await rename(path, asidePath);
        undo.push(() => rename(asidePath, path));
        replacedPaths.push(asidePath);
      }
      await rename(tempPaths[i] as string, target);
      undo.push(() => rm(target, { recursive: true, force: true }));
      await syncPath(dirname(target));
    }
    return { replacedPaths };
  } catch (error) {
    for (const undoStep of undo.reverse()) await undoStep();
    throw new GrateError(`cannot restore into ${stateDir}: ${getErrorMessage(error)}; nothing was changed`);
  } finally {
    for (const tempPath of tempPaths) await rm(tempPath, { recursive: true, force: true });
  }
}

async function copyItem(from: string, item: string, manifest: Manifest, to: string, asReader: RunAs): Promise<void> {
  await rm(to, { recursive: true, force: true });
  if (manifest.files[item] !== undefined) return copyAndSync(join(from, item), to, asReader);
  await mkdir(to, { mode: 0o700 });
  for (const name of Object.keys(manifest.files)) {
    if (name.startsWith(`${item}/`))
      await copyAndSync(join(from, name), join(to, name.slice(item.length + 1)), asReader);
  }
  await syncPath(to);
}
