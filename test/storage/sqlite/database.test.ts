import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, describe, expect, test } from "vitest";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { APPLICATION_ID, SCHEMA_VERSION } from "../../../storage/sqlite/schema.js";
import { KeptLog, openTestDatabase } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

let fileNumber = 0;
const newFile = () => join(directory.path, `${++fileNumber}.db`);

const tablesOf = (db: Database.Database) =>
  db
    .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%' ORDER BY name")
    .pluck()
    .all();

describe("a new file", () => {
  test("has the tables, its identification, and the safe modes", () => {
    const db = openTestDatabase(newFile());
    expect(tablesOf(db)).toEqual(["chunk", "event", "meta", "series", "tail", "written"]);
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

  test("creates its directory", () => {
    const file = join(directory.path, "deep", "er", "history.db");
    closeDatabase(openTestDatabase(file));
    expect(readFileSync(file).subarray(0, 15).toString()).toBe("SQLite format 3");
  });

  test("an empty file is a new one", () => {
    const file = newFile();
    writeFileSync(file, "");
    const db = openTestDatabase(file);
    expect(tablesOf(db)).toContain("series");
    closeDatabase(db);
  });
});

describe("rejected and not changed", () => {
  const sound = (change: (db: Database.Database) => void): Buffer => {
    const file = newFile();
    const db = openTestDatabase(file);
    const insert = db.prepare("INSERT INTO event (sequence, time_ms, json) VALUES (?, 0, ?)");
    for (let i = 0; i < 200; i++) insert.run(i, "x".repeat(500));
    change(db);
    closeDatabase(db);
    return readFileSync(file);
  };
  const scribbled = () => {
    // "clean" is no, so that the whole file is checked at startup.
    const bytes = sound(() => {});
    const file = newFile();
    writeFileSync(file, bytes);
    const db = new Database(file);
    db.prepare("UPDATE meta SET value = 'no' WHERE key = 'clean'").run();
    db.close();
    const scribble = readFileSync(file);
    scribble.fill(0x5a, scribble.length - 30_000, scribble.length - 20_000);
    return scribble;
  };
  const unrecognized = () => {
    const file = newFile();
    const db = new Database(file);
    db.exec("CREATE TABLE bookmarks (url TEXT)");
    db.close();
    return readFileSync(file);
  };

  const cases: [name: string, bytes: () => Buffer, code: string, words: string[]][] = [
    [
      "a text file",
      () => Buffer.from("sources:\n".repeat(99)),
      "storage-corrupt",
      ["not a database", "Move it aside", "start again"],
    ],
    ["zeros", () => Buffer.alloc(4_096), "storage-corrupt", ["Move it aside"]],
    [
      "another program's database",
      unrecognized,
      "storage-unrecognized",
      ["another program", "application_id 0", "Move it aside"],
    ],
    [
      "another schema",
      () => sound((db) => db.pragma("user_version = 99")),
      "storage-newer",
      ["version 99", `uses version ${SCHEMA_VERSION}`, "move the file aside"],
    ],
    ["overwritten pages after a crash", scribbled, "storage-corrupt", ["check after a crash", "Move it aside"]],
    ["truncated after a crash", () => scribbled().subarray(0, 40_000), "storage-corrupt", ["Move it aside"]],
  ];
  test.each(cases)("%s", (_, bytes, code, words) => {
    const file = newFile();
    const before = bytes();
    writeFileSync(file, before);
    const message = rejection(file, code);
    for (const word of [file, ...words]) expect(message).toContain(word);
    expect(message).not.toContain("\n");
    expect(readFileSync(file).equals(before)).toBe(true);
  });

  test("a directory in its place", () => {
    const file = newFile();
    mkdirSync(file);
    expect(rejection(file, "storage-io")).toContain(file);
  });

  test("a file in place of its directory", () => {
    const file = newFile();
    writeFileSync(file, "");
    expect(rejection(join(file, "history.db"), "storage-io")).toContain("must be readable and writable");
  });
});

describe("check after a crash", () => {
  test("a cleanly closed file is not checked", () => {
    const file = newFile();
    closeDatabase(openTestDatabase(file));
    const log = new KeptLog();
    closeDatabase(openTestDatabase(file, log));
    expect(log.lines).toEqual([]);
  });

  test("a file that was not closed cleanly is checked", () => {
    const file = newFile();
    // Closed without recording it.
    openTestDatabase(file).close();
    const log = new KeptLog();
    closeDatabase(openTestDatabase(file, log));
    expect(log.lines).toEqual([`info ${file} was not closed last time; checked, no damage found`]);
  });
});

function rejection(file: string, code: string): string {
  try {
    closeDatabase(openTestDatabase(file));
  } catch (error) {
    expect((error as { code: string }).code).toBe(code);
    return (error as Error).message;
  }
  throw new Error(`${file} was opened, expected a rejection`);
}
