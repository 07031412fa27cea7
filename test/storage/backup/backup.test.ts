/** Tests taking backups during writes and restoring from them. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { runBackup as backupCommand } from "../../../cli/commands/administer/backup.js";
import { restore } from "../../../cli/commands/administer/restore.js";
import { VIEWER_TOKEN_FILE } from "../../../collector/people/token.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { removeOldest } from "../../../storage/backup/by-time.js";
import { makeBackup } from "../../../storage/backup/make-backup.js";
import { checkBackup, restoreBackup } from "../../../storage/backup/restore-backup.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

const NOW_MS = Date.UTC(2026, 10, 22, 1, 2, 3);
const STAMP = "20261122T010203Z";
/** A PID that no process can have, because the maximum on Linux is 2^22. */
const PID = 2 ** 22 + 1;
let testNumber = 0;
let stateDir: string;
let to: string;
beforeEach(() => {
  testNumber++;
  stateDir = join(directory.path, `state${testNumber}`);
  to = join(directory.path, `backups${testNumber}`, "monday");
  for (const log of ["frames", "triggers"]) mkdirSync(join(stateDir, log), { recursive: true });
  writeFileSync(join(stateDir, "frames", "frames-00000007.log"), "frames seven");
  writeFileSync(join(stateDir, "frames", "frames-00000008.log"), "frames eight");
  writeFileSync(join(stateDir, "triggers", "journal-00000001.log"), "journal");
  writeFileSync(join(stateDir, "control-token"), "secret");
});

const historyFile = () => join(stateDir, "history.db");
const createKey = (i: number) => ({ cluster: "khab", host: `node${i}`, metric: "load_one" });
const SERIES = 50;

/** Returns 40 samples of each series. */
function createSpill(round: number): SeriesBatch[] {
  return Array.from({ length: SERIES }, (_, i) => {
    const timesMs = Float64Array.from({ length: 40 }, (_, k) => NOW_MS + (round * 40 + k) * 15_000);
    return {
      key: createKey(i),
      type: "double",
      units: "",
      series: { kind: "number", timesMs, values: timesMs.map((_, k) => Math.sin(i + round * 40 + k)) },
    };
  });
}

function open(file = historyFile()): SqliteArchive {
  return new SqliteArchive(openTestDatabase(file, new RecordingLog()), file);
}

/** Reads the samples of every series. */
async function readAll(archive: SqliteArchive): Promise<unknown[]> {
  const samples: unknown[] = [];
  for (let i = 0; i < SERIES; i++) samples.push(await archive.read({ key: createKey(i), fromMs: 0, toMs: 9e12 }));
  return samples;
}

async function populateHistory(rounds: number): Promise<void> {
  const archive = open();
  for (let round = 0; round < rounds; round++) await archive.append(createSpill(round));
  await archive.close();
}

type Options = Parameters<typeof makeBackup>[0];
const asSelf = <T>(work: () => T) => work();
const backup = (options: Partial<Options> = {}) =>
  makeBackup({
    stateDir,
    asStateOwner: asSelf,
    historyFile: historyFile(),
    configuration: [],
    to,
    force: false,
    nowMs: NOW_MS,
    pid: PID,
    signal: new AbortController().signal,
    progress() {},
    ...options,
  });
const listSiblings = () => readdirSync(join(to, ".."));
const createRestoreOptions = (targetDir: string) => ({
  stateDir: targetDir,
  asBackupOwner: asSelf,
  historyFile: join(targetDir, "history.db"),
  nowMs: NOW_MS,
});

describe("backup", () => {
  test("contains every sample written before it started, and does not block a concurrent writer", async () => {
    await populateHistory(30);
    const writer = open();
    const before = await readAll(writer);
    let round = 30;
    let steps = 0;
    const { files } = await backup({
      pagesPerStep: 10,
      // An append between two copy steps must not cause the copy to fail or restart.
      progress() {
        steps++;
        void writer.append(createSpill(round++));
      },
    });
    const after = await readAll(writer);
    await writer.close();
    expect(steps).toBeGreaterThan(3);
    expect(after).not.toEqual(before);
    expect(files).toBe(4);
    const copy = open(join(to, "history.db"));
    expect(await readAll(copy)).toEqual(before);
    await copy.close();
  });

  test("includes frames and the journal, but not the token or locks", async () => {
    await populateHistory(1);
    await backup();
    expect(readdirSync(to).sort()).toEqual(["backup.json", "frames", "history.db", "triggers"]);
    expect(readFileSync(join(to, "frames", "frames-00000008.log"), "utf8")).toBe("frames eight");
    expect(readFileSync(join(to, "triggers", "journal-00000001.log"), "utf8")).toBe("journal");
    expect(listSiblings()).toEqual(["monday"]);
  });

  test("includes samples that are still in the write-ahead log", async () => {
    const archive = open();
    await archive.append(createSpill(0));
    await backup();
    await archive.close();
    const copy = open(join(to, "history.db"));
    expect((await copy.read({ key: createKey(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
    await copy.close();
  });

  test("replaces an existing backup only with --force", async () => {
    await populateHistory(1);
    await backup();
    await populateHistory(2);
    await expect(backup()).rejects.toThrow(`${to} already exists; choose another location, or replace it with --force`);
    await backup({ force: true });
    expect(listSiblings()).toEqual(["monday"]);
    const copy = open(join(to, "history.db"));
    expect((await copy.read({ key: createKey(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(80);
    await copy.close();
  });

  test.each<[what: string, prepare: () => unknown, file: string]>([
    ["a directory that is not a backup", () => mkdirSync(join(to, "home"), { recursive: true }), "home/thesis"],
    ["another program's backup.json", () => mkdirSync(to, { recursive: true }), "backup.json"],
    ["a backup with an added file", backup, "frames/thesis"],
    ["a file", () => mkdirSync(dirname(to)), ""],
  ])("does not replace %s, even with --force", async (_, prepare, file) => {
    await populateHistory(1);
    await prepare();
    writeFileSync(join(to, file), "precious");
    await expect(backup({ force: true })).rejects.toThrow("cannot be replaced");
    expect(readFileSync(join(to, file), "utf8")).toBe("precious");
  });

  test.each([PID, PID + 1])("does not delete a directory that only has the name of leftover %i", async (pid) => {
    await populateHistory(1);
    mkdirSync(`${to}.part-${pid}`, { recursive: true });
    writeFileSync(`${to}.part-${pid}/thesis`, "precious");
    await backup().catch(() => {});
    expect(readdirSync(`${to}.part-${pid}`)).toEqual(["thesis"]);
  });

  test("keeps the new backup during rotation even if the clock was set back, and all other files", async () => {
    await populateHistory(1);
    const getPath = (year: number) => join(to, `${year}0101T000000Z`);
    for (const year of [2020, 2030, 2031, 2032]) await backup({ to: getPath(year) });
    writeFileSync(join(getPath(2030), "thesis"), "precious");
    expect(await removeOldest(getPath(2020), 2)).toEqual(["20310101T000000Z"]);
  });

  test("cleans up and keeps the previous backup when interrupted", async () => {
    await populateHistory(30);
    await backup();
    const before = readFileSync(join(to, "backup.json"), "utf8");
    const interrupt = new AbortController();
    const pendingBackup = backup({
      force: true,
      signal: interrupt.signal,
      nowMs: NOW_MS + 1,
      progress: () => interrupt.abort(),
    });
    await expect(pendingBackup).rejects.toThrow(`interrupted: no new backup was created in ${to}`);
    expect(listSiblings()).toEqual(["monday"]);
    expect(readFileSync(join(to, "backup.json"), "utf8")).toBe(before);
  });

  test("removes files left over from a killed backup", async () => {
    await populateHistory(1);
    mkdirSync(`${to}.part-${PID + 1}`, { recursive: true });
    mkdirSync(`${to}.part-${process.pid}`, { recursive: true });
    await backup();
    // The second partial directory is kept because its process is still running.
    expect(listSiblings().sort()).toEqual(["monday", `monday.part-${process.pid}`]);
  });

  test("rejects a missing, third-party or corrupt history file without creating a backup", async () => {
    await expect(backup()).rejects.toThrow("there is no history to back up");
    const other = new Database(historyFile());
    other.exec("CREATE TABLE bookmarks (url TEXT)");
    other.close();
    await expect(backup()).rejects.toThrow("is not a Grate database");
    rmSync(historyFile());
    await populateHistory(30);
    const bytes = readFileSync(historyFile());
    bytes.fill(0x5a, 20 * 8_192, 30 * 8_192);
    writeFileSync(historyFile(), bytes);
    await expect(backup()).rejects.toThrow("damaged");
    expect(listSiblings()).toEqual([]);
  });

  test("reports an unusable path with a one-line error", async () => {
    await populateHistory(1);
    writeFileSync(join(directory.path, "file"), "");
    const badPath = join(directory.path, "file", "monday");
    await expect(backup({ to: badPath })).rejects.toThrow(`cannot create a backup in ${badPath}: EEXIST`);
  });
});

test("backs up and restores a history file with a custom name", async () => {
  const config = join(directory.path, `${testNumber}.yaml`);
  writeFileSync(config, "sources: []\nstorage: { sqlite: { file: deep/other.db } }\n");
  mkdirSync(join(directory.path, "conf.d"));
  onTestFinished(() => rmSync(join(directory.path, "conf.d"), { recursive: true }));
  writeFileSync(join(directory.path, "conf.d", "more.yaml"), "window: 2h\n");
  const archive = open(join(stateDir, "deep", "other.db"));
  await archive.append(createSpill(0));
  await backupCommand({ config, state: stateDir, to });
  await archive.close();
  const targetDir = join(directory.path, `into${testNumber}`);
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await restore({ config, state: targetDir, from: to });
  const lines = stderr.mock.calls.map(([line]) => String(line));
  stderr.mockRestore();
  // The copy includes conf.d, and restore prints its path.
  const copy = join(to, "configuration", config);
  expect(lines).toContain(`the configuration was not restored; a copy is at ${copy}\n`);
  expect(readFileSync(copy, "utf8")).toBe(readFileSync(config, "utf8"));
  expect(readFileSync(join(dirname(copy), "conf.d", "more.yaml"), "utf8")).toBe("window: 2h\n");
  const restored = open(join(targetDir, "deep", "other.db"));
  expect((await restored.read({ key: createKey(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
  await restored.close();
});

test("backs up and restores despite a missing trigger file, and keeps an invalid one", async () => {
  const config = join(directory.path, `${testNumber}.yaml`);
  const invalid = join(directory.path, "invalid.yaml");
  writeFileSync(config, "sources: []\ntrigger-files: [missing.yaml, invalid.yaml]\n");
  writeFileSync(invalid, "triggers: [\n");
  await populateHistory(1);
  await backupCommand({ config, state: stateDir, to });
  expect(readFileSync(join(to, "configuration", invalid), "utf8")).toBe("triggers: [\n");
  const targetDir = join(directory.path, `into${testNumber}`);
  await restore({ config, state: targetDir, from: to });
  expect(readdirSync(targetDir)).toContain("history.db");
});

test("with --keep, names backups by timestamp and removes the oldest once a new backup is complete", async () => {
  const config = join(directory.path, `${testNumber}.yaml`);
  writeFileSync(config, "sources: []\n");
  const old = ["20251122T030000Z", "20251123T030000Z"];
  const others = ["20251121T030000Z.mine", "monday"];
  for (const name of [...old, ...others, `20251120T030000Z.part-${PID}`])
    mkdirSync(join(to, name), { recursive: true });
  const before = readdirSync(to);
  await expect(backupCommand({ config, state: stateDir, to, keep: 1 })).rejects.toThrow("there is no history");
  expect(readdirSync(to)).toEqual(before);
  await populateHistory(1);
  await backupCommand({ config, state: stateDir, to, keep: 2 });
  const remaining = readdirSync(to).sort();
  expect(remaining).toEqual([
    "20251121T030000Z.mine",
    "20251123T030000Z",
    expect.stringMatching(/^\d{8}T\d{6}Z$/),
    "monday",
  ]);
  expect((await checkBackup(join(to, remaining[2] as string))).manifest.files).toHaveProperty([
    `configuration${config}`,
  ]);
});

describe("restore", () => {
  test("restores every sample and every file into an empty directory", async () => {
    await populateHistory(30);
    const archive = open();
    const before = await readAll(archive);
    await archive.close();
    await backup();
    const targetDir = join(directory.path, `into${testNumber}`);
    mkdirSync(targetDir);
    const { replacedPaths: aside } = await restoreBackup(await checkBackup(to), createRestoreOptions(targetDir));
    expect(aside).toEqual([]);
    expect(readdirSync(targetDir).sort()).toEqual(["frames", "history.db", "triggers"]);
    expect(readFileSync(join(targetDir, "frames", "frames-00000007.log"), "utf8")).toBe("frames seven");
    const restored = open(join(targetDir, "history.db"));
    expect(await readAll(restored)).toEqual(before);
    await restored.append(createSpill(30));
    await restored.close();
  });

  test("does not bring back revoked credentials, and restores the viewer's token only if it is missing", async () => {
    await populateHistory(1);
    const names = ["people.sqlite", "control.token", VIEWER_TOKEN_FILE];
    const read = (name: string) => readFileSync(join(stateDir, name), "utf8");
    for (const name of names) writeFileSync(join(stateDir, name), "leaked");
    await backup();
    for (const name of names) writeFileSync(join(stateDir, name), "current");
    await restoreBackup(await checkBackup(to), createRestoreOptions(stateDir));
    expect(names.map(read)).toEqual(["current", "current", "current"]);
    for (const name of names) rmSync(join(stateDir, name));
    await restoreBackup(await checkBackup(to), { ...createRestoreOptions(stateDir), nowMs: NOW_MS + 1_000 });
    expect(names.filter((name) => existsSync(join(stateDir, name)))).toEqual([VIEWER_TOKEN_FILE]);
    expect(statSync(join(stateDir, VIEWER_TOKEN_FILE)).mode & 0o777).toBe(0o600);
  });

  test("renames replaced files instead of deleting them", async () => {
    await populateHistory(1);
    await backup();
    await populateHistory(3);
    writeFileSync(join(stateDir, "frames", "frames-00000009.log"), "frames nine");
    writeFileSync(`${historyFile()}-wal`, "of a collector that was killed");
    const { replacedPaths: aside } = await restoreBackup(await checkBackup(to), createRestoreOptions(stateDir));
    const replacedNames = ["frames", "history.db", "triggers"].map((name) => `${name}.replaced-${STAMP}`);
    replacedNames.splice(2, 0, `history.db.replaced-${STAMP}-wal`);
    expect(aside.map((path) => path.slice(stateDir.length + 1)).sort()).toEqual(replacedNames);
    expect(readdirSync(stateDir).sort()).toEqual(
      [...replacedNames, "control-token", "frames", "history.db", "triggers"].sort(),
    );
    expect(readdirSync(join(stateDir, "frames")).sort()).toEqual(["frames-00000007.log", "frames-00000008.log"]);
    expect(readdirSync(join(stateDir, `frames.replaced-${STAMP}`))).toContain("frames-00000009.log");
    const archive = open();
    expect((await archive.read({ key: createKey(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
    await archive.close();
  });

  const corruptionCases: [name: string, damage: () => void, expectedText: string][] = [
    [
      "a file is truncated",
      () => truncateSync(join(to, "frames", "frames-00000008.log"), 3),
      "has 3 bytes, expected 12",
    ],
    ["a file is missing", () => rmSync(join(to, "triggers", "journal-00000001.log")), "has 0 bytes, expected 7"],
    ["the manifest is missing", () => rmSync(join(to, "backup.json")), "expected a directory written by grate backup"],
    ["the manifest is invalid", () => writeFileSync(join(to, "backup.json"), "{}"), "it is not a backup manifest"],
    [
      "a later format",
      () => writeFileSync(join(to, "backup.json"), '{"format":2,"madeAt":"","schemaVersion":1,"files":{}}'),
      "in format 2, but this program reads format 1",
    ],
    [
      "a path outside the backup",
      () =>
        writeFileSync(
          join(to, "backup.json"),
          '{"format":1,"madeAt":"","schemaVersion":1,"files":{"frames/../../x":1}}',
        ),
      "it is not a backup manifest",
    ],
    ["pages are overwritten", () => corruptFile(join(to, "history.db")), "damaged"],
    [
      "another schema",
      () => setVersion(join(to, "history.db"), 99),
      "restore it with the version of Grate that created it",
    ],
  ];
  test.each(corruptionCases)("rejects a backup without changing any files: %s", async (_, damage, expectedText) => {
    await populateHistory(30);
    await backup();
    await damage();
    const before = readdirSync(stateDir);
    await expect(restore({ from: to, state: stateDir })).rejects.toThrow(expectedText);
    expect(readdirSync(stateDir)).toEqual(before);
  });

  test("refuses to restore while a collector is running, but allows a dry run", async () => {
    await populateHistory(1);
    await backup();
    const lock = lockStateDir(stateDir, "grate collector -c x.yaml", NOW_MS);
    const before = readFileSync(historyFile());
    await expect(restore({ from: to, state: stateDir })).rejects.toThrow(
      `in use by process ${process.pid} (grate collector -c x.yaml)`,
    );
    expect(await restore({ from: to, state: stateDir, dryRun: true })).toBe(0);
    lock.release();
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
  });

  test("does not change any files with --dry-run", async () => {
    await populateHistory(1);
    await backup();
    await populateHistory(2);
    const before = readFileSync(historyFile());
    await restore({ from: to, state: stateDir, dryRun: true });
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
    const missingDir = join(directory.path, `nowhere${testNumber}`);
    await restore({ from: to, state: missingDir, dryRun: true });
    expect(existsSync(missingDir)).toBe(false);
  });

  test("rolls back all changes when a step fails partway through", async () => {
    await populateHistory(1);
    await backup();
    const checkedBackup = await checkBackup(to);
    const before = readFileSync(historyFile());
    // The new name for the old journal is already taken, so the last of the three steps fails.
    mkdirSync(join(stateDir, `triggers.replaced-${STAMP}`, "full"), { recursive: true });
    await expect(restoreBackup(checkedBackup, createRestoreOptions(stateDir))).rejects.toThrow("nothing was changed");
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
    expect(readdirSync(join(stateDir, "frames")).length).toBe(2);
    expect(readdirSync(stateDir).filter((name) => name.endsWith(".restoring"))).toEqual([]);
  });
});

function corruptFile(file: string): void {
  const bytes = readFileSync(file);
  bytes.fill(0x5a, 10 * 8_192, 20 * 8_192);
  writeFileSync(file, bytes);
}

function setVersion(file: string, version: number): void {
  const db = new Database(file);
  db.pragma(`user_version = ${version}`);
  db.close();
}
