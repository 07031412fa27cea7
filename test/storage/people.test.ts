/** Tests the session and token database. */
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SqliteCredentialStore } from "../../storage/people/sqlite-credential-store.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { RecordingLog } from "./support/sqlite.js";
import { createTemporaryDirectory, type TemporaryDirectory } from "./support/temporary.js";

let directory: TemporaryDirectory;
let log: RecordingLog;
let store: SqliteCredentialStore<{ hash: string; n: number }>;
const getDatabasePath = () => join(directory.path, "people.sqlite");
const open = () =>
  new SqliteCredentialStore<{ hash: string; n: number }>({ file: getDatabasePath(), clock: new VirtualClock(), log });
beforeEach(() => {
  directory = createTemporaryDirectory();
  log = new RecordingLog();
  store = open();
});
afterEach(() => {
  store.close();
  directory.remove();
});

test("creates the file only when a user first signs in, with owner-only permissions", () => {
  expect([store.load(), readdirSync(directory.path)]).toEqual([[], []]);
  const umask = process.umask(0);
  store.save([{ hash: "a", n: 1 }]);
  process.umask(umask);
  expect(readdirSync(directory.path).map((name) => statSync(join(directory.path, name)).mode & 0o777)).toEqual([
    0o600, 0o600, 0o600,
  ]);
});

test("loads records in order, applying updates and omitting deleted records", () => {
  store.save([
    { hash: "b", n: 1 },
    { hash: "'; DROP TABLE credential", n: 2 },
    { hash: "a", n: 3 },
  ]);
  store.save([{ hash: "b", n: 4 }]);
  store.delete(["a", "unknown"]);
  store.close();
  store = open();
  expect(store.load()).toEqual([
    { hash: "b", n: 4 },
    { hash: "'; DROP TABLE credential", n: 2 },
  ]);
});

test("quarantines a corrupt file, which signs out all users", () => {
  writeFileSync(getDatabasePath(), "not a database".repeat(1_000));
  expect(store.load()).toEqual([]);
  expect(readdirSync(directory.path).some((name) => name.startsWith("people.sqlite.damaged-"))).toBe(true);
  expect(log.lines.join()).toContain("all users must sign in again");
  store.save([{ hash: "a", n: 1 }]);
  expect(store.load()).toHaveLength(1);
});
