/**
 * Finds state files that this version cannot read. `grate check --state` lists them before an upgrade. A collector moves them
 * aside and starts without them, because monitoring without history is better than none.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readToken, TOKEN_FILE, VIEWER_TOKEN_FILE } from "../../collector/people/token.js";
import { checkFrameLog } from "../../collector/samples/log/frame-log.js";
import { codeOf, messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { LogFiles } from "../../core/record-log/record-log.js";
import { nodeLogFiles } from "../../core/record-log/record-log-files.js";
import { SCHEMA_VERSION as JOBS_VERSION } from "../../storage/jobs/schema.js";
import { SCHEMA_VERSION as PEOPLE_VERSION } from "../../storage/people/sqlite-credential-store.js";
import { looksLikeOurs, quarantine, schemaVersionIn } from "../../storage/sqlite/damaged-file.js";
import { SCHEMA_VERSION as HISTORY_VERSION } from "../../storage/sqlite/schema.js";
import { AlertStates } from "../../triggers/state/alert-states.js";
import { recordLogJournal, TransactionReader } from "../../triggers/state/journal.js";

export interface UnreadableFile {
  readonly path: string;
  readonly reason: string;
}

/** These errors say nothing about the file, which may be fine at the next start. */
const TRANSIENT = ["EMFILE", "ENFILE", "ENOMEM", "EROFS"];

/**
 * Changes nothing, so a collector may be running. Damage that a store repairs or reports by itself is not listed.
 * @param historyFile as configured
 */
export async function unreadableState(stateDir: string, historyFile: string): Promise<UnreadableFile[]> {
  const checks: readonly (readonly [name: string, check: (path: string) => unknown])[] = [
    ["frames", (path) => checkFrameLog(readOnlyLog(path))],
    ["triggers", checkJournal],
    // Elsewhere, a file that is no database may belong to somebody else.
    [historyFile, (path) => checkDatabase(path, HISTORY_VERSION, dirname(path) === resolve(stateDir))],
    ["jobs.sqlite", (path) => checkDatabase(path, JOBS_VERSION, true)],
    ["people.sqlite", (path) => checkDatabase(path, PEOPLE_VERSION, true)],
    ["state.json", (path) => JSON.parse(readFileSync(path, "utf8"))],
    [TOKEN_FILE, readToken],
    [VIEWER_TOKEN_FILE, readToken],
  ];
  const found: UnreadableFile[] = [];
  for (const [name, check] of checks) {
    const path = resolve(stateDir, name);
    try {
      if (existsSync(path)) await check(path);
    } catch (error) {
      const reason = messageOf(error);
      if (!TRANSIENT.some((code) => codeOf(error) === code || reason.includes(`${code}: `)))
        found.push({ path, reason });
    }
  }
  return found;
}

/** Renames unreadable files to NAME.unreadable-TIME. The caller must hold the lock of the directory. Never rejects. */
export async function setUnreadableAside(stateDir: string, historyFile: string, nowMs: number, logger: Logger) {
  for (const { path, reason } of await unreadableState(stateDir, historyFile)) {
    try {
      logger.error({ reason }, `starting without ${path}, which was moved to ${quarantine(path, nowMs, "unreadable")}`);
    } catch (error) {
      logger.error({ reason }, `${path} is unreadable and cannot be moved aside: ${messageOf(error)}`);
    }
  }
}

/**
 * Finds files that were moved aside, now or earlier. The store of the history reports its own damage.
 * @returns a function that returns one line for each of them that is still there; it uses the disk only if there are any
 */
export function watchSetAside(stateDir: string, historyFile: string): () => string[] {
  const isSetAside = (name: string) => /(?:\.unreadable|^(?:jobs|people)\.sqlite\.damaged)-\w+$/.test(name);
  let paths = [...new Set([resolve(stateDir), dirname(resolve(stateDir, historyFile))])]
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory).flatMap((name) => (isSetAside(name) ? join(directory, name) : [])));
  return () => {
    paths = paths.filter((path) => existsSync(path));
    return paths.map((path) => `${path}: unreadable, so Grate runs without it. Move it elsewhere to end this message`);
  };
}

function checkJournal(directory: string): void {
  const states = new AlertStates();
  const reader = new TransactionReader((entry) => states.apply(entry));
  recordLogJournal(readOnlyLog(directory))((type, payload) => reader.push(type, payload));
}

function checkDatabase(file: string, expectedVersion: number, isOurs: boolean): void {
  if (!isOurs && !looksLikeOurs(file)) return;
  const version = schemaVersionIn(file);
  if (version === undefined && !looksLikeOurs(file)) throw new Error("it is not a database");
  // The header of a new file has version 0 until the first checkpoint.
  if (version !== undefined && version !== 0 && version !== expectedVersion) {
    throw new Error(`it has schema version ${version}, this program reads version ${expectedVersion}`);
  }
}

function readOnlyLog(directory: string): LogFiles {
  const files = nodeLogFiles(directory);
  const reject = () => {
    throw new Error("the log is read-only");
  };
  const read = (name: string) => {
    try {
      return files.read(name);
    } catch (error) {
      // A running collector deletes old segments.
      if (existsSync(join(directory, name))) throw error;
      return new Uint8Array();
    }
  };
  return { list: files.list, read, open: reject, remove: reject };
}
