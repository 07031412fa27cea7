/**
 * Tests the handling of state files that this version cannot read. The pre-upgrade check detects such files without
 * modifying them, and startup moves them aside.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findUnreadableState, quarantineUnreadable, watchQuarantined } from "../../../app/state/unreadable-state.js";
import { readUpgradeFailure } from "../../../app/state/upgrade-failure.js";
import { encodeJson, LOG_VERSION, RECORD } from "../../../collector/samples/log/log-records.js";
import { silentLogger } from "../../../core/base/log.js";
import { RecordLog } from "../../../core/record-log/record-log.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { SCHEMA_VERSION as JOBS_VERSION } from "../../../storage/jobs/schema.js";
import { SCHEMA_VERSION as PEOPLE_VERSION } from "../../../storage/people/sqlite-credential-store.js";
import { SCHEMA_VERSION as HISTORY_VERSION } from "../../../storage/sqlite/schema.js";
import { createRecordLogJournal, TransactionWriter } from "../../../triggers/state/journal.js";
import { JOURNAL_VERSION } from "../../../triggers/state/journal-records.js";
import { grate } from "../../cli/in-process.js";

let folder: string;
let state: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "grate-unreadable-"));
  state = join(folder, "state");
  mkdirSync(state);
});
afterEach(() => rmSync(folder, { recursive: true }));

const write = (name: string, text: string) => writeFileSync(join(state, name), text, { mode: 0o600, flag: "a" });
const computeChecksums = () =>
  execFileSync("find", [state, "-type", "f", "-exec", "md5sum", "{}", "+"], { encoding: "utf8" });

function writeFrames(version: number): void {
  const options = { prefix: "frames", segmentBytesMax: 2 ** 20, marked: true };
  const { log } = RecordLog.open(createNodeLogFiles(join(state, "frames")), options, () => {});
  log.append(RECORD.checkpoint, encodeJson({ version, frame: 1 }));
  log.close();
}

function writeJournal(version: number): void {
  const { log } = createRecordLogJournal(createNodeLogFiles(join(state, "triggers")))(() => {});
  new TransactionWriter(log).write([{ k: "reset", version, sequence: 0 }]);
  log.close();
}

function writeDatabase(name: string, version: number): void {
  new Database(join(state, name)).exec(`PRAGMA journal_mode = WAL; PRAGMA user_version = ${version}`).close();
}

/**
 * The format versions that the last release can read. Each release updates this table (docs/internals/releases.md).
 * Grate starts writing a new format one release after adding read support for it, so rolling back to the previous
 * version is always possible.
 */
test.each([
  ["frame log", LOG_VERSION, [3]],
  ["alert journal", JOURNAL_VERSION, [4]],
  ["history", HISTORY_VERSION, [1]],
  ["jobs", JOBS_VERSION, [2]],
  ["people", PEOPLE_VERSION, [1]],
])("the last release can read the %s that this version writes", (_, written, readByLastRelease) => {
  expect(readByLastRelease).toContain(written);
});

test("accepts the last release's state without modifying it, even if it has a torn write", async () => {
  writeFrames(3);
  writeJournal(4);
  write("triggers/triggers-00000001.log", "torn");
  writeDatabase("history.db", 1);
  writeDatabase("jobs.sqlite", 2);
  writeDatabase("people.sqlite", 1);
  write("state.json", "{}");
  write("control.token", "a".repeat(43));
  const before = computeChecksums();
  expect(await findUnreadableState(state, "history.db")).toEqual([]);
  expect(computeChecksums()).toBe(before);
});

test.each<[name: string, reason: string, corrupt: () => void]>([
  ["frames", "the frame log has version 99", () => writeFrames(99)],
  ["frames", "the frame log has version 2", () => writeFrames(2)],
  ["frames", "ENOTDIR", () => write("frames", "a file")],
  ["triggers", "has version 99", () => writeJournal(99)],
  ["triggers", "has version 3", () => writeJournal(3)],
  [
    "triggers",
    "does not begin with",
    () => [writeJournal(4), write("triggers/triggers-00000002.log", "something else")],
  ],
  ["history.db", "schema version 99", () => writeDatabase("history.db", 99)],
  ["history.db", "not a database", () => write("history.db", "something else")],
  ["jobs.sqlite", "schema version 99", () => writeDatabase("jobs.sqlite", 99)],
  ["jobs.sqlite", "schema version 1", () => writeDatabase("jobs.sqlite", 1)],
  ["people.sqlite", "EISDIR", () => mkdirSync(join(state, "people.sqlite"))],
  ["state.json", "JSON", () => write("state.json", "")],
  ["control.token", "does not contain a valid token", () => write("control.token", "")],
  ["viewer.token", "does not contain a valid token", () => write("viewer.token", "short")],
])("moves an unreadable %s (%s) aside and warns until the moved file is deleted", async (name, reason, corrupt) => {
  corrupt();
  const path = join(state, name);
  expect(await findUnreadableState(state, "history.db")).toEqual([{ path, reason: expect.stringContaining(reason) }]);
  await quarantineUnreadable(state, "history.db", 0, silentLogger);
  const moved = `${name}.unreadable-19700101T000000Z`;
  expect(readdirSync(state)).toEqual([moved]);
  const messages = watchQuarantined(state, "history.db");
  expect(messages()).toEqual([expect.stringContaining(`${moved}: unreadable`)]);
  rmSync(join(state, moved), { recursive: true });
  expect(messages()).toEqual([]);
});

test("accepts a new database whose version number exists only in the write-ahead log", async () => {
  const db = new Database(join(state, "jobs.sqlite"));
  db.exec(`PRAGMA journal_mode = WAL; PRAGMA user_version = ${JOBS_VERSION}`);
  const unreadable = await findUnreadableState(state, "history.db");
  db.close();
  expect(unreadable).toEqual([]);
});

test("does not move an unrelated file that is configured as the history database", async () => {
  write("../thesis.txt", "something else");
  expect(await findUnreadableState(state, "../thesis.txt")).toEqual([]);
});

test.each<[what: string, code: number, message: RegExp, prepare: () => void]>([
  ["readable state", 0, /readable by this version/, () => writeJournal(4)],
  [
    "a newer format",
    1,
    /cannot read these files and would start without them:\n.*triggers: .*version 99/,
    () => writeJournal(99),
  ],
  ["a missing directory", 1, /cannot read the state directory/, () => rmSync(state, { recursive: true })],
])("grate check --state reports %s", async (_, code, message, prepare) => {
  write("../grate.yaml", "sources: [{ name: self, type: sensor, cluster: local }]");
  prepare();
  const outcome = await grate(["check", join(folder, "grate.yaml"), "--state", state]);
  expect(outcome).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test.each([
  [undefined, []],
  ["version 2.0.0 was not ready\n", ["upgrade failed: version 2.0.0 was not ready"]],
  ["", ["upgrade failed: see the output of the package manager"]],
])("reports a failed upgrade: %j", (text, messages) => {
  if (text !== undefined) write("report", text);
  expect(readUpgradeFailure(join(state, "report"))).toEqual(messages);
});
