/**
 * Finds state files that this version cannot read. `grate check --state` lists them before an upgrade. The collector
 * moves them aside and starts without them, because monitoring without history is better than no monitoring.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readToken, TOKEN_FILE, VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { checkFrameLog } from "../../collector/samples/log/frame-log.js";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { LogFiles } from "../../core/record-log/record-log.js";
import { createNodeLogFiles } from "../../core/record-log/record-log-files.js";
import { SCHEMA_VERSION as JOBS_VERSION } from "../../storage/jobs/schema.js";
import { SCHEMA_VERSION as PEOPLE_VERSION } from "../../storage/people/sqlite-credential-store.js";
import { looksLikeGrateDatabase, peekSchemaVersion, quarantine } from "../../storage/sqlite/damaged-file.js";
import { SCHEMA_VERSION as HISTORY_VERSION } from "../../storage/sqlite/schema.js";
import { AlertStates } from "../../triggers/state/alert-states.js";
import { createRecordLogJournal, TransactionReader } from "../../triggers/state/journal.js";

export interface UnreadableFile {
  readonly path: string;
  readonly reason: string;
}

/**
 * Error codes that indicate a problem with the system rather than the file. The file may be readable on the next start.
 */
const TRANSIENT_ERRORS = ["EMFILE", "ENFILE", "ENOMEM", "EROFS"];

/**
 * Lists the state files that cannot be read. The check is read-only, so it is safe while a collector is running. Files
 * are not listed if their store repairs or reports the corruption itself.
 * @param historyFile the configured path of the history file
 */
export async function findUnreadableState(stateDir: string, historyFile: string): Promise<UnreadableFile[]> {
  const checks: readonly (readonly [name: string, check: (path: string) => unknown])[] = [
    ["frames", (path) => checkFrameLog(openReadOnlyLog(path))],
    ["triggers", checkJournal],
    // If the history file is outside the state directory and is not a database, it may be a third-party file.
    [historyFile, (path) => checkDatabase(path, HISTORY_VERSION, dirname(path) === resolve(stateDir))],
    ["jobs.sqlite", (path) => checkDatabase(path, JOBS_VERSION, true)],
    ["people.sqlite", (path) => checkDatabase(path, PEOPLE_VERSION, true)],
    ["state.json", (path) => JSON.parse(readFileSync(path, "utf8"))],
    [TOKEN_FILE, readToken],
    [VIEWER_TOKEN_FILE, readToken],
  ];
  const unreadable: UnreadableFile[] = [];
  for (const [name, check] of checks) {
    const path = resolve(stateDir, name);
    try {
      if (existsSync(path)) await check(path);
    } catch (error) {
      const reason = getErrorMessage(error);
      if (!TRANSIENT_ERRORS.some((code) => getErrorCode(error) === code || reason.includes(`${code}: `)))
        unreadable.push({ path, reason });
    }
  }
  return unreadable;
}

/** Renames unreadable files to NAME.unreadable-TIME. The caller must hold the directory's lock. Never rejects. */
export async function quarantineUnreadable(stateDir: string, historyFile: string, nowMs: number, logger: Logger) {
  for (const { path, reason } of await findUnreadableState(stateDir, historyFile)) {
    try {
      logger.error({ reason }, `starting without ${path}, which was moved to ${quarantine(path, nowMs, "unreadable")}`);
    } catch (error) {
      logger.error({ reason }, `${path} is unreadable and cannot be moved aside: ${getErrorMessage(error)}`);
    }
  }
}

/**
 * Finds files that were quarantined during this or an earlier startup. The history store reports its own corruption
 * separately.
 * @returns a function that returns a message for each quarantined file that still exists. The function accesses the
 *   disk only if quarantined files were found.
 */
export function watchQuarantined(stateDir: string, historyFile: string): () => string[] {
  const isQuarantined = (name: string) => /(?:\.unreadable|^(?:jobs|people)\.sqlite\.damaged)-\w+$/.test(name);
  let paths = [...new Set([resolve(stateDir), dirname(resolve(stateDir, historyFile))])]
    .filter((directory) => existsSync(directory))
    .flatMap((directory) =>
      readdirSync(directory).flatMap((name) => (isQuarantined(name) ? join(directory, name) : [])),
    );
  return () => {
    paths = paths.filter((path) => existsSync(path));
    return paths.map(
      (path) => `${path}: unreadable, so Grate is running without it. Move it elsewhere to clear this message`,
    );
  };
}

function checkJournal(directory: string): void {
  const states = new AlertStates();
  const reader = new TransactionReader((entry) => states.apply(entry));
  createRecordLogJournal(openReadOnlyLog(directory))((type, payload) => reader.push(type, payload));
}

function checkDatabase(file: string, expectedVersion: number, isOurs: boolean): void {
  if (!isOurs && !looksLikeGrateDatabase(file)) return;
  const version = peekSchemaVersion(file);
  if (version === undefined && !looksLikeGrateDatabase(file)) throw new Error("it is not a database");
  // A new file has version 0 in its header until the first checkpoint.
  if (version !== undefined && version !== 0 && version !== expectedVersion) {
    throw new Error(`it has schema version ${version}, but this program supports version ${expectedVersion}`);
  }
}

function openReadOnlyLog(directory: string): LogFiles {
  const files = createNodeLogFiles(directory);
  const reject = () => {
    throw new Error("the log is read-only");
  };
  const read = (name: string) => {
    try {
      return files.read(name);
    } catch (error) {
      // A running collector may have deleted the segment in the meantime.
      if (existsSync(join(directory, name))) throw error;
      return new Uint8Array();
    }
  };
  return { list: files.list, read, open: reject, remove: reject };
}
