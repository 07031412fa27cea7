/**
 * Backs up a state directory, even while the collector is running. Frames are copied before the history, so that any
 * frames archived in the meantime are included in the history. The history is a snapshot of the database, read through
 * a separate connection that does not block other readers or writers.
 */
import { existsSync, statSync } from "node:fs";
import { chmod, mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import Database from "better-sqlite3";
import { type RunAs, runAs } from "../../core/base/directory-owner.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { APPLICATION_ID, readSchemaVersion } from "../sqlite/schema.js";
import { isTimestampName } from "./by-time.js";
import { copyAndSync, copyLog, getFileSize, listSegments, requireSpace, syncPath } from "./files.js";
import {
  CONFIGURATION_DIRECTORY,
  findObstacleToDeletion,
  formatManifest,
  HISTORY_FILE,
  LOG_DIRECTORIES,
  MANIFEST_FILE,
  VIEWER_TOKEN,
} from "./manifest.js";

/** Number of pages (16 MB) to copy at a time, so that progress can be reported and interrupts can be handled. */
const PAGES_PER_STEP = 2_000;

/** How long to wait for a database lock. Another process may be running a backup or a checkpoint. */
const LOCK_WAIT_MS = 5_000;

export interface BackupOptions {
  readonly stateDir: string;
  /** Reads the state directory. The backup itself is written as the current user. */
  readonly asStateOwner: RunAs;
  /** Absolute path of the history file. */
  readonly historyFile: string;
  /** Absolute paths of the configuration files, starting with the main one. */
  readonly configuration: readonly string[];
  /** Absolute path of the directory to create. */
  readonly to: string;
  /** Whether to replace an existing backup at `to`. */
  readonly force: boolean;
  readonly nowMs: number;
  readonly pid: number;
  readonly signal: AbortSignal;
  /** Number of database pages to copy at a time. Only tests set it. */
  readonly pagesPerStep?: number;
  /** Reports the progress of copying the history, from 0 to 1. */
  progress(done: number, bytes: number): void;
}

export interface BackupReport {
  readonly bytes: number;
  readonly files: number;
}

/**
 * Backs up a state directory atomically: the backup has a temporary name until it is complete.
 * @throws GrateError
 */
export async function makeBackup(options: BackupOptions): Promise<BackupReport> {
  const { stateDir, asStateOwner, historyFile, to, force, nowMs, pid } = options;
  requireReplaceable(to, force);
  if (!existsSync(historyFile)) {
    throw new GrateError(
      `there is no history to back up: ${historyFile} does not exist; set the state directory with --state`,
    );
  }
  const partialPath = `${to}.part-${pid}`;
  let isCreated = false;
  try {
    await mkdir(dirname(to), { recursive: true });
    await removeLeftovers(to);
    await mkdir(partialPath, { mode: 0o700 });
    isCreated = true;
    const stateBytes = asStateOwner(() => measureStateBytes(stateDir, historyFile));
    await requireSpace(partialPath, stateBytes, "create a backup");
    const files: Record<string, number> = {};
    for (const log of LOG_DIRECTORIES) {
      const copied = await copyLog(join(stateDir, log), join(partialPath, log), asStateOwner);
      for (const [name, bytes] of copied) files[`${log}/${name}`] = bytes;
    }
    if (existsSync(join(stateDir, VIEWER_TOKEN))) {
      await copyAndSync(join(stateDir, VIEWER_TOKEN), join(partialPath, VIEWER_TOKEN), asStateOwner);
      files[VIEWER_TOKEN] = getFileSize(join(partialPath, VIEWER_TOKEN));
    }
    for (const path of options.configuration) {
      const name = join(CONFIGURATION_DIRECTORY, path);
      await mkdir(dirname(join(partialPath, name)), { recursive: true, mode: 0o700 });
      await copyAndSync(path, join(partialPath, name), (work) => runAs(undefined, work));
      files[name] = getFileSize(join(partialPath, name));
    }
    const schemaVersion = await copyHistory(historyFile, join(partialPath, HISTORY_FILE), options);
    files[HISTORY_FILE] = getFileSize(join(partialPath, HISTORY_FILE));
    const manifest = formatManifest({ madeAt: new Date(nowMs).toISOString(), schemaVersion, files });
    await writeFile(join(partialPath, MANIFEST_FILE), manifest, { mode: 0o600, flag: "wx", flush: true });
    await syncPath(partialPath);
    options.signal.throwIfAborted();
    // Copying can take hours, during which somebody may have put files there.
    requireReplaceable(to, force);
    await moveIntoPlace(partialPath, to);
    return { files: Object.keys(files).length, bytes: Object.values(files).reduce((sum, bytes) => sum + bytes, 0) };
  } catch (error) {
    if (isCreated) await rm(partialPath, { recursive: true, force: true }).catch(() => {});
    if (options.signal.aborted) throw new GrateError(`interrupted: no new backup was created in ${to}`);
    throw error instanceof GrateError
      ? error
      : new GrateError(`cannot create a backup in ${to}: ${getErrorMessage(error)}`);
  }
}

/** Checks that nothing exists at the path, or only a backup that may be replaced. */
function requireReplaceable(to: string, force: boolean): void {
  if (!existsSync(to)) return;
  const obstacle = findObstacleToDeletion(to);
  if (obstacle !== undefined) {
    throw new GrateError(
      `${to} already exists and cannot be replaced, because ${obstacle}; choose a new directory, or create backups inside it with --keep`,
    );
  }
  if (!force) throw new GrateError(`${to} already exists; choose another location, or replace it with --force`);
}

function measureStateBytes(stateDir: string, historyFile: string): number {
  let bytes = getFileSize(historyFile) + getFileSize(`${historyFile}-wal`);
  for (const log of LOG_DIRECTORIES) {
    for (const name of listSegments(join(stateDir, log))) bytes += getFileSize(join(stateDir, log, name));
  }
  return bytes;
}

/** Opens the history and begins a snapshot. Afterwards, SQLite has opened all the files that it needs. */
function openSnapshot(file: string) {
  if (!statSync(file).isFile()) throw new GrateError(`${file} is not a Grate database`);
  const source = new Database(file, { readonly: true, fileMustExist: true, timeout: LOCK_WAIT_MS });
  try {
    if (source.pragma("application_id", { simple: true }) !== APPLICATION_ID) {
      throw new GrateError(`${file} is not a Grate database`);
    }
    const version = readSchemaVersion(source);
    // Use a single snapshot for the whole backup; otherwise, every append would restart the backup.
    source.exec("BEGIN");
    const pageBytes = source.pragma("page_size", { simple: true }) as number;
    source.prepare("SELECT count(*) FROM meta").get();
    return { source, version, pageBytes };
  } catch (error) {
    source.close();
    throw error;
  }
}

/** Copies a snapshot of the history, verifies the copy, and returns its schema version. */
async function copyHistory(from: string, to: string, options: BackupOptions): Promise<number> {
  const { asStateOwner, progress, signal, pagesPerStep = PAGES_PER_STEP } = options;
  const { source, version, pageBytes } = asStateOwner(() => openSnapshot(from));
  try {
    await source.backup(to, {
      progress({ totalPages, remainingPages }) {
        signal.throwIfAborted();
        progress(1 - remainingPages / Math.max(1, totalPages), totalPages * pageBytes);
        return pagesPerStep;
      },
    });
  } finally {
    asStateOwner(() => source.close());
  }
  await verify(to);
  return version;
}

/** Checks the copy, and marks it as cleanly closed. */
async function verify(file: string): Promise<void> {
  const copy = new Database(file);
  try {
    const result = copy.pragma("quick_check(1)", { simple: true });
    if (result !== "ok") throw new GrateError(`the history is damaged: ${String(result).replaceAll("\n", " ")}`);
    copy.prepare("INSERT INTO meta (key, value) VALUES ('clean', 'yes') ON CONFLICT DO UPDATE SET value = 'yes'").run();
  } finally {
    copy.close();
  }
  await chmod(file, 0o600);
  await syncPath(file);
}

/** Moves the finished backup into place, keeping the previous one until it has been replaced. */
async function moveIntoPlace(partialPath: string, to: string): Promise<void> {
  const old = `${partialPath}.old`;
  const isReplacing = existsSync(to);
  if (isReplacing) await rename(to, old);
  try {
    await rename(partialPath, to);
  } catch (error) {
    if (isReplacing) await rename(old, to);
    throw error;
  }
  await syncPath(dirname(to));
  if (isReplacing) await rm(old, { recursive: true, force: true });
}

/**
 * Removes partial backups left behind by killed processes. Only partial backups of `to`, or of timestamped backups in
 * the same directory, are removed.
 */
async function removeLeftovers(to: string): Promise<void> {
  for (const name of await readdir(dirname(to))) {
    const [, target = "", pid] = /^(.+)\.part-(\d+)$/.exec(name) ?? [];
    if (!(target === basename(to) || isTimestampName(target)) || isAlive(Number(pid))) continue;
    const path = join(dirname(to), name);
    if (findObstacleToDeletion(path, true) === undefined) await rm(path, { recursive: true, force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
