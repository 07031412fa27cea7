import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, describe, expect, test } from "vitest";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { APPLICATION_ID, SCHEMA_VERSION } from "../../../storage/sqlite/schema.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

let fileNumber = 0;
const nextFileName = () => join(directory.path, `${++fileNumber}.db`);

const listTables = (db: Database.Database) =>
  db
    .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%' ORDER BY name")
    .pluck()
    .all();

describe("new database files", () => {
  test("creates the tables and sets the application ID and safe pragmas", () => {
    const db = openTestDatabase(nextFileName());
    expect(listTables(db)).toEqual(["chunk", "event", "meta", "series", "tail", "written"]);
    const pragmas = ["application_id", "user_version", "journal_mode", "synchronous", "page_size"];
    expect(pragmas.map((name) => db.pragma(name, { simple: true }))).toEqual([
      APPLICATION_ID,
      SCHEMA_VERSION,
      "wal",
      2,
      8_192,
    ]);
    closeDatabase(db);
  });

  test("creates the parent directory", () => {
    const file = join(directory.path, "deep", "er", "history.db");
    closeDatabase(openTestDatabase(file));
    expect(readFileSync(file).subarray(0, 15).toString()).toBe("SQLite format 3");
  });

  test("accepts an existing empty file", () => {
    const file = nextFileName();
    writeFileSync(file, "");
    const db = openTestDatabase(file);
    expect(listTables(db)).toContain("series");
    closeDatabase(db);
  });
});

describe("invalid files", () => {
  const createValidFile = (change: (db: Database.Database) => void): Buffer => {
    const file = nextFileName();
    const db = openTestDatabase(file);
    const insert = db.prepare("INSERT INTO event (sequence, time_ms, json) VALUES (?, 0, ?)");
    for (let i = 0; i < 200; i++) insert.run(i, "x".repeat(500));
    change(db);
    closeDatabase(db);
    return readFileSync(file);
  };
  const createCorruptedFile = () => {
    // The file is not marked as cleanly closed, so a full integrity check runs at startup.
    const bytes = createValidFile(() => {});
    const file = nextFileName();
    writeFileSync(file, bytes);
    const db = new Database(file);
    db.prepare("UPDATE meta SET value = 'no' WHERE key = 'clean'").run();
    db.close();
    const scribble = readFileSync(file);
    scribble.fill(0x5a, scribble.length - 30_000, scribble.length - 20_000);
    return scribble;
  };
  const createUnrecognizedFile = () => {
    const file = nextFileName();
    const db = new Database(file);
    db.exec("CREATE TABLE bookmarks (url TEXT)");
    db.close();
    return readFileSync(file);
  };

  const cases: [name: string, bytes: () => Buffer, code: string, expectedTexts: string[]][] = [
    [
      "a text file",
      () => Buffer.from("sources:\n".repeat(99)),
      "storage-corrupt",
      ["not a database", "Move it aside", "start again"],
    ],
    ["a file of zeros", () => Buffer.alloc(4_096), "storage-corrupt", ["Move it aside"]],
    [
      "another program's database",
      createUnrecognizedFile,
      "storage-unrecognized",
      ["another program", "application_id 0", "Move it aside"],
    ],
    [
      "another schema version",
      () => createValidFile((db) => db.pragma("user_version = 99")),
      "storage-newer",
      ["version 99", `uses version ${SCHEMA_VERSION}`, "move the file aside"],
    ],
    [
      "a file with overwritten pages after a crash",
      createCorruptedFile,
      "storage-corrupt",
      ["post-crash integrity check", "Move it aside"],
    ],
    [
      "a file truncated after a crash",
      () => createCorruptedFile().subarray(0, 40_000),
      "storage-corrupt",
      ["Move it aside"],
    ],
  ];
  test.each(cases)("rejects %s and leaves it unchanged", (_, bytes, code, expectedTexts) => {
    const file = nextFileName();
    const before = bytes();
    writeFileSync(file, before);
    const message = getRejectionMessage(file, code);
    for (const expectedText of [file, ...expectedTexts]) expect(message).toContain(expectedText);
    expect(message).not.toContain("\n");
    expect(readFileSync(file).equals(before)).toBe(true);
  });

  test("rejects a database path that is a directory", () => {
    const file = nextFileName();
    mkdirSync(file);
    expect(getRejectionMessage(file, "storage-io")).toContain(file);
  });

  test("rejects a database path whose parent is a regular file", () => {
    const file = nextFileName();
    writeFileSync(file, "");
    expect(getRejectionMessage(join(file, "history.db"), "storage-io")).toContain("must be readable and writable");
  });
});

describe("integrity check after a crash", () => {
  test("skips the check when the file was closed cleanly", () => {
    const file = nextFileName();
    closeDatabase(openTestDatabase(file));
    const log = new RecordingLog();
    closeDatabase(openTestDatabase(file, log));
    expect(log.lines).toEqual([]);
  });

  test("runs the check when the file was not closed cleanly", () => {
    const file = nextFileName();
    // The file is closed without recording a clean shutdown.
    openTestDatabase(file).close();
    const log = new RecordingLog();
    closeDatabase(openTestDatabase(file, log));
    expect(log.lines).toEqual([`info ${file} was not closed cleanly; the integrity check found no damage`]);
  });
});

function getRejectionMessage(file: string, code: string): string {
  try {
    closeDatabase(openTestDatabase(file));
  } catch (error) {
    expect((error as { code: string }).code).toBe(code);
    return (error as Error).message;
  }
  throw new Error(`${file} was opened, expected a rejection`);
}
