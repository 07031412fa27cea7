/** State that this version cannot read: found without changes before an upgrade, and moved aside at a start. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { setUnreadableAside, unreadableState, watchSetAside } from "../../../app/state/unreadable-state.js";
import { upgradeFailure } from "../../../app/state/upgrade-failure.js";
import { encodeJson, LOG_VERSION, RECORD } from "../../../collector/samples/log/log-records.js";
import { silentLogger } from "../../../core/base/log.js";
import { RecordLog } from "../../../core/record-log/record-log.js";
import { nodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { SCHEMA_VERSION as JOBS_VERSION } from "../../../storage/jobs/schema.js";
import { SCHEMA_VERSION as PEOPLE_VERSION } from "../../../storage/people/sqlite-credential-store.js";
import { SCHEMA_VERSION as HISTORY_VERSION } from "../../../storage/sqlite/schema.js";
import { recordLogJournal, TransactionWriter } from "../../../triggers/state/journal.js";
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
const checksums = () => execFileSync("find", [state, "-type", "f", "-exec", "md5sum", "{}", "+"], { encoding: "utf8" });

function frames(version: number): void {
  const options = { prefix: "frames", segmentBytesMax: 2 ** 20, marked: true };
  const { log } = RecordLog.open(nodeLogFiles(join(state, "frames")), options, () => {});
  log.append(RECORD.checkpoint, encodeJson({ version, frame: 1 }));
  log.close();
}

function journal(version: number): void {
  const { log } = recordLogJournal(nodeLogFiles(join(state, "triggers")))(() => {});
  new TransactionWriter(log).write([{ k: "reset", version, sequence: 0 }]);
  log.close();
}

function database(name: string, version: number): void {
  new Database(join(state, name)).exec(`PRAGMA journal_mode = WAL; PRAGMA user_version = ${version}`).close();
}

/**
 * What the last release reads; a release updates this table (docs/internals/releases.md). A new format is written only one release after
 * it can be read, so that installing the previous version is always a way back.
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

test("the state of the last release is readable, and checking it changes nothing, not even a torn end", async () => {
  frames(3);
  journal(4);
  write("triggers/triggers-00000001.log", "torn");
  database("history.db", 1);
  database("jobs.sqlite", 2);
  database("people.sqlite", 1);
  write("state.json", "{}");
  write("control.token", "a".repeat(43));
  const before = checksums();
  expect(await unreadableState(state, "history.db")).toEqual([]);
  expect(checksums()).toBe(before);
});

test.each<[name: string, reason: string, spoil: () => void]>([
  ["frames", "it has version 99", () => frames(99)],
  ["frames", "it has version 2", () => frames(2)],
  ["frames", "ENOTDIR", () => write("frames", "a file")],
  ["triggers", "has version 99", () => journal(99)],
  ["triggers", "has version 3", () => journal(3)],
  ["triggers", "does not begin with", () => [journal(4), write("triggers/triggers-00000002.log", "something else")]],
  ["history.db", "schema version 99", () => database("history.db", 99)],
  ["history.db", "not a database", () => write("history.db", "something else")],
  ["jobs.sqlite", "schema version 99", () => database("jobs.sqlite", 99)],
  ["jobs.sqlite", "schema version 1", () => database("jobs.sqlite", 1)],
  ["people.sqlite", "EISDIR", () => mkdirSync(join(state, "people.sqlite"))],
  ["state.json", "JSON", () => write("state.json", "")],
  ["control.token", "holds no token", () => write("control.token", "")],
  ["viewer.token", "holds no token", () => write("viewer.token", "short")],
])("%s (%s) is moved aside, and reported until it is gone", async (name, reason, spoil) => {
  spoil();
  const path = join(state, name);
  expect(await unreadableState(state, "history.db")).toEqual([{ path, reason: expect.stringContaining(reason) }]);
  await setUnreadableAside(state, "history.db", 0, silentLogger);
  const moved = `${name}.unreadable-19700101T000000Z`;
  expect(readdirSync(state)).toEqual([moved]);
  const messages = watchSetAside(state, "history.db");
  expect(messages()).toEqual([expect.stringContaining(`${moved}: unreadable`)]);
  rmSync(join(state, moved), { recursive: true });
  expect(messages()).toEqual([]);
});

test("a new database whose version is only in its write-ahead log is readable", async () => {
  const db = new Database(join(state, "jobs.sqlite"));
  db.exec(`PRAGMA journal_mode = WAL; PRAGMA user_version = ${JOBS_VERSION}`);
  const unreadable = await unreadableState(state, "history.db");
  db.close();
  expect(unreadable).toEqual([]);
});

test("a file of somebody else that is configured as the history stays where it is", async () => {
  write("../thesis.txt", "something else");
  expect(await unreadableState(state, "../thesis.txt")).toEqual([]);
});

test.each<[what: string, code: number, message: RegExp, prepare: () => void]>([
  ["readable state", 0, /this version can read it/, () => journal(4)],
  ["a newer format", 1, /would start without these files:\n.*triggers: .*version 99/, () => journal(99)],
  ["a missing directory", 1, /cannot read the state directory/, () => rmSync(state, { recursive: true })],
])("grate check --state with %s", async (_, code, message, prepare) => {
  write("../grate.yaml", "sources: [{ name: self, type: sensor, cluster: local }]");
  prepare();
  const ended = await grate(["check", join(folder, "grate.yaml"), "--state", state]);
  expect(ended).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test.each([
  [undefined, []],
  ["version 2.0.0 was not ready\n", ["upgrade failed: version 2.0.0 was not ready"]],
  ["", ["upgrade failed: see the output of the package manager"]],
])("the report of a failed upgrade: %j", (text, messages) => {
  if (text !== undefined) write("report", text);
  expect(upgradeFailure(join(state, "report"))).toEqual(messages);
});
