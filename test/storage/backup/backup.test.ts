/** Backups during writes, and what is restored from them. */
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
import { backup as backupCommand } from "../../../cli/commands/administer/backup.js";
import { restore } from "../../../cli/commands/administer/restore.js";
import { VIEWER_TOKEN_FILE } from "../../../collector/people/token.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { makeBackup } from "../../../storage/backup/make-backup.js";
import { checkBackup, restoreBackup } from "../../../storage/backup/restore-backup.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { KeptLog, openTestDatabase } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const NOW_MS = Date.UTC(2026, 10, 22, 1, 2, 3);
const STAMP = "20261122T010203Z";
/** No process has this id: Linux uses at most 2^22. */
const PID = 2 ** 22 + 1;
let number = 0;
let stateDir: string;
let to: string;
beforeEach(() => {
  number++;
  stateDir = join(directory.path, `state${number}`);
  to = join(directory.path, `backups${number}`, "monday");
  for (const log of ["frames", "triggers"]) mkdirSync(join(stateDir, log), { recursive: true });
  writeFileSync(join(stateDir, "frames", "frames-00000007.log"), "frames seven");
  writeFileSync(join(stateDir, "frames", "frames-00000008.log"), "frames eight");
  writeFileSync(join(stateDir, "triggers", "journal-00000001.log"), "journal");
  writeFileSync(join(stateDir, "control-token"), "secret");
});

const historyFile = () => join(stateDir, "history.db");
const keyOf = (i: number) => ({ cluster: "khab", host: `node${i}`, metric: "load_one" });
const SERIES = 50;

/** Returns 40 samples of each series. */
function spill(round: number): SeriesBatch[] {
  return Array.from({ length: SERIES }, (_, i) => {
    const timesMs = Float64Array.from({ length: 40 }, (_, k) => NOW_MS + (round * 40 + k) * 15_000);
    return {
      key: keyOf(i),
      type: "double",
      units: "",
      series: { kind: "number", timesMs, values: timesMs.map((_, k) => Math.sin(i + round * 40 + k)) },
    };
  });
}

function open(file = historyFile()): SqliteArchive {
  return new SqliteArchive(openTestDatabase(file, new KeptLog()), file);
}

/** Returns the samples of each series. */
async function allOf(archive: SqliteArchive): Promise<unknown[]> {
  const found: unknown[] = [];
  for (let i = 0; i < SERIES; i++) found.push(await archive.read({ key: keyOf(i), fromMs: 0, toMs: 9e12 }));
  return found;
}

async function fill(rounds: number): Promise<void> {
  const archive = open();
  for (let round = 0; round < rounds; round++) await archive.append(spill(round));
  await archive.close();
}

type Options = Parameters<typeof makeBackup>[0];
const backup = (options: Partial<Options> = {}) =>
  makeBackup({
    stateDir,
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
const beside = () => readdirSync(join(to, ".."));
const restoreOptions = (into: string) => ({ stateDir: into, historyFile: join(into, "history.db"), nowMs: NOW_MS });

describe("backup", () => {
  test("during writes: contains every sample from before its start, and does not block the writer", async () => {
    await fill(30);
    const writer = open();
    const before = await allOf(writer);
    let round = 30;
    let steps = 0;
    const { files } = await backup({
      pagesPerStep: 10,
      // Appending between two parts of the copy must neither make it fail nor restart it.
      progress() {
        steps++;
        void writer.append(spill(round++));
      },
    });
    const after = await allOf(writer);
    await writer.close();
    expect(steps).toBeGreaterThan(3);
    expect(after).not.toEqual(before);
    expect(files).toBe(4);
    const copy = open(join(to, "history.db"));
    expect(await allOf(copy)).toEqual(before);
    await copy.close();
  });

  test("includes frames and the journal, but neither token nor locks", async () => {
    await fill(1);
    await backup();
    expect(readdirSync(to).sort()).toEqual(["backup.json", "frames", "history.db", "triggers"]);
    expect(readFileSync(join(to, "frames", "frames-00000008.log"), "utf8")).toBe("frames eight");
    expect(readFileSync(join(to, "triggers", "journal-00000001.log"), "utf8")).toBe("journal");
    expect(beside()).toEqual(["monday"]);
  });

  test("includes samples that are still in the write-ahead log", async () => {
    const archive = open();
    await archive.append(spill(0));
    await backup();
    await archive.close();
    const copy = open(join(to, "history.db"));
    expect((await copy.read({ key: keyOf(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
    await copy.close();
  });

  test("replaces an existing backup only with --force", async () => {
    await fill(1);
    await backup();
    await fill(2);
    await expect(backup()).rejects.toThrow(`${to} exists already; choose another place, or replace it with --force`);
    await backup({ force: true });
    expect(beside()).toEqual(["monday"]);
    const copy = open(join(to, "history.db"));
    expect((await copy.read({ key: keyOf(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(80);
    await copy.close();
  });

  test("interrupted: leaves nothing behind, and keeps the previous backup", async () => {
    await fill(30);
    await backup();
    const before = readFileSync(join(to, "backup.json"), "utf8");
    const interrupt = new AbortController();
    const made = backup({
      force: true,
      signal: interrupt.signal,
      nowMs: NOW_MS + 1,
      progress: () => interrupt.abort(),
    });
    await expect(made).rejects.toThrow(`interrupted: there is no new backup in ${to}`);
    expect(beside()).toEqual(["monday"]);
    expect(readFileSync(join(to, "backup.json"), "utf8")).toBe(before);
  });

  test("removes the remains of a killed backup", async () => {
    await fill(1);
    mkdirSync(`${to}.part-${PID + 1}`, { recursive: true });
    mkdirSync(`${to}.part-${process.pid}`, { recursive: true });
    await backup();
    // The process of the second one is running.
    expect(beside().sort()).toEqual(["monday", `monday.part-${process.pid}`]);
  });

  test("rejects a missing, foreign or damaged history, and creates nothing", async () => {
    await expect(backup()).rejects.toThrow("there is no history to back up");
    const other = new Database(historyFile());
    other.exec("CREATE TABLE bookmarks (url TEXT)");
    other.close();
    await expect(backup()).rejects.toThrow("is not a database of Grate");
    rmSync(historyFile());
    await fill(30);
    const bytes = readFileSync(historyFile());
    bytes.fill(0x5a, 20 * 8_192, 30 * 8_192);
    writeFileSync(historyFile(), bytes);
    await expect(backup()).rejects.toThrow("damaged");
    expect(beside()).toEqual([]);
  });

  test("reports an impossible path in one line", async () => {
    await fill(1);
    writeFileSync(join(directory.path, "file"), "");
    const place = join(directory.path, "file", "monday");
    await expect(backup({ to: place })).rejects.toThrow(`cannot make a backup in ${place}: EEXIST`);
  });
});

test("both commands support a history file with another name", async () => {
  const config = join(directory.path, `${number}.yaml`);
  writeFileSync(config, "sources: []\nstorage: { sqlite: { file: deep/other.db } }\n");
  mkdirSync(join(directory.path, "conf.d"));
  onTestFinished(() => rmSync(join(directory.path, "conf.d"), { recursive: true }));
  writeFileSync(join(directory.path, "conf.d", "more.yaml"), "window: 2h\n");
  const archive = open(join(stateDir, "deep", "other.db"));
  await archive.append(spill(0));
  await backupCommand({ config, state: stateDir, to });
  await archive.close();
  const into = join(directory.path, `into${number}`);
  const said = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await restore({ config, state: into, from: to });
  const lines = said.mock.calls.map(([line]) => String(line));
  said.mockRestore();
  // The copy includes conf.d, and restore prints its path.
  const copy = join(to, "configuration", config);
  expect(lines).toContain(`the configuration is not restored, its copy is ${copy}\n`);
  expect(readFileSync(copy, "utf8")).toBe(readFileSync(config, "utf8"));
  expect(readFileSync(join(dirname(copy), "conf.d", "more.yaml"), "utf8")).toBe("window: 2h\n");
  const restored = open(join(into, "deep", "other.db"));
  expect((await restored.read({ key: keyOf(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
  await restored.close();
});

test("--keep: backups are named by time, and the oldest are removed when a new one is complete", async () => {
  const config = join(directory.path, `${number}.yaml`);
  writeFileSync(config, "sources: []\n");
  const old = ["20251122T030000Z", "20251123T030000Z"];
  const others = ["20251121T030000Z.mine", "monday"];
  for (const name of [...old, ...others, `20251120T030000Z.part-${PID}`])
    mkdirSync(join(to, name), { recursive: true });
  const before = readdirSync(to);
  await expect(backupCommand({ config, state: stateDir, to, keep: 1 })).rejects.toThrow("there is no history");
  expect(readdirSync(to)).toEqual(before);
  await fill(1);
  await backupCommand({ config, state: stateDir, to, keep: 2 });
  const now = readdirSync(to).sort();
  expect(now).toEqual(["20251121T030000Z.mine", "20251123T030000Z", expect.stringMatching(/^\d{8}T\d{6}Z$/), "monday"]);
  expect((await checkBackup(join(to, now[2] as string))).manifest.files).toHaveProperty([`configuration${config}`]);
});

describe("restore", () => {
  test("into an empty directory: every sample and every file", async () => {
    await fill(30);
    const archive = open();
    const before = await allOf(archive);
    await archive.close();
    await backup();
    const into = join(directory.path, `into${number}`);
    mkdirSync(into);
    const { aside } = await restoreBackup(await checkBackup(to), restoreOptions(into));
    expect(aside).toEqual([]);
    expect(readdirSync(into).sort()).toEqual(["frames", "history.db", "triggers"]);
    expect(readFileSync(join(into, "frames", "frames-00000007.log"), "utf8")).toBe("frames seven");
    const restored = open(join(into, "history.db"));
    expect(await allOf(restored)).toEqual(before);
    await restored.append(spill(30));
    await restored.close();
  });

  test("the latest sessions and tokens of people, and the viewer's token, but not the control token", async () => {
    await fill(1);
    const people = new Database(join(stateDir, "people.sqlite"));
    people.pragma("journal_mode = WAL");
    people.exec("CREATE TABLE credential (hash TEXT); INSERT INTO credential VALUES ('eva')");
    writeFileSync(join(stateDir, VIEWER_TOKEN_FILE), "of the viewer");
    writeFileSync(join(stateDir, "control.token"), "of root");
    await backup();
    people.exec("UPDATE credential SET hash = 'op1'");
    people.close();
    rmSync(join(stateDir, VIEWER_TOKEN_FILE));
    await restoreBackup(await checkBackup(to), restoreOptions(stateDir));
    const restored = new Database(join(stateDir, "people.sqlite"), { readonly: true });
    expect(restored.prepare("SELECT hash FROM credential").pluck().all()).toEqual(["eva"]);
    restored.close();
    expect(readFileSync(join(stateDir, VIEWER_TOKEN_FILE), "utf8")).toBe("of the viewer");
    expect(statSync(join(stateDir, "people.sqlite")).mode & 0o777).toBe(0o600);
    expect(existsSync(join(to, "control.token"))).toBe(false);
  });

  test("replaced files are kept under another name", async () => {
    await fill(1);
    await backup();
    await fill(3);
    writeFileSync(join(stateDir, "frames", "frames-00000009.log"), "frames nine");
    writeFileSync(`${historyFile()}-wal`, "of a collector that was killed");
    const { aside } = await restoreBackup(await checkBackup(to), restoreOptions(stateDir));
    const kept = ["frames", "history.db", "triggers"].map((name) => `${name}.replaced-${STAMP}`);
    kept.splice(2, 0, `history.db.replaced-${STAMP}-wal`);
    expect(aside.map((path) => path.slice(stateDir.length + 1)).sort()).toEqual(kept);
    expect(readdirSync(stateDir).sort()).toEqual([...kept, "control-token", "frames", "history.db", "triggers"].sort());
    expect(readdirSync(join(stateDir, "frames")).sort()).toEqual(["frames-00000007.log", "frames-00000008.log"]);
    expect(readdirSync(join(stateDir, `frames.replaced-${STAMP}`))).toContain("frames-00000009.log");
    const archive = open();
    expect((await archive.read({ key: keyOf(3), fromMs: 0, toMs: 9e12 }))?.timesMs.length).toBe(40);
    await archive.close();
  });

  const damages: [name: string, damage: () => void, words: string][] = [
    ["a file is shorter", () => truncateSync(join(to, "frames", "frames-00000008.log"), 3), "has 3 bytes, expected 12"],
    ["a file is missing", () => rmSync(join(to, "triggers", "journal-00000001.log")), "has 0 bytes, expected 7"],
    ["the list is missing", () => rmSync(join(to, "backup.json")), "expected a directory written by grate backup"],
    ["the list is invalid", () => writeFileSync(join(to, "backup.json"), "{}"), "it is not the list of a backup"],
    [
      "a later format",
      () => writeFileSync(join(to, "backup.json"), '{"format":2,"madeAt":"","schemaVersion":1,"files":{}}'),
      "of format 2, this program reads format 1",
    ],
    [
      "a path outside the backup",
      () =>
        writeFileSync(
          join(to, "backup.json"),
          '{"format":1,"madeAt":"","schemaVersion":1,"files":{"frames/../../x":1}}',
        ),
      "it is not the list of a backup",
    ],
    ["pages are overwritten", () => scribble(join(to, "history.db")), "damaged"],
    [
      "another schema",
      () => setVersion(join(to, "history.db"), 99),
      "restore it with the version of Grate that made it",
    ],
  ];
  test.each(damages)("a backup is rejected, and nothing changes: %s", async (_, damage, words) => {
    await fill(30);
    await backup();
    await damage();
    const before = readdirSync(stateDir);
    await expect(restore({ from: to, state: stateDir })).rejects.toThrow(words);
    expect(readdirSync(stateDir)).toEqual(before);
  });

  test("a running collector is named, and nothing changes", async () => {
    await fill(1);
    await backup();
    const lock = lockStateDir(stateDir, "grate collector -c x.yaml", NOW_MS);
    const before = readFileSync(historyFile());
    await expect(restore({ from: to, state: stateDir })).rejects.toThrow(
      `in use by process ${process.pid} (grate collector -c x.yaml)`,
    );
    await expect(restore({ from: to, state: stateDir, dryRun: true })).rejects.toThrow("in use by process");
    lock.release();
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
  });

  test("--dry-run changes nothing", async () => {
    await fill(1);
    await backup();
    await fill(2);
    const before = readFileSync(historyFile());
    await restore({ from: to, state: stateDir, dryRun: true });
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
    const nowhere = join(directory.path, `nowhere${number}`);
    await restore({ from: to, state: nowhere, dryRun: true });
    expect(existsSync(nowhere)).toBe(false);
  });

  test("after a fault halfway through, all changes are undone", async () => {
    await fill(1);
    await backup();
    const checked = await checkBackup(to);
    const before = readFileSync(historyFile());
    // The name for the replaced journal is taken, so the last of three steps fails.
    mkdirSync(join(stateDir, `triggers.replaced-${STAMP}`, "full"), { recursive: true });
    await expect(restoreBackup(checked, restoreOptions(stateDir))).rejects.toThrow("nothing was changed");
    expect(readFileSync(historyFile()).equals(before)).toBe(true);
    expect(readdirSync(join(stateDir, "frames")).length).toBe(2);
    expect(readdirSync(stateDir).filter((name) => name.endsWith(".restoring"))).toEqual([]);
  });
});

function scribble(file: string): void {
  const bytes = readFileSync(file);
  bytes.fill(0x5a, 10 * 8_192, 20 * 8_192);
  writeFileSync(file, bytes);
}

function setVersion(file: string, version: number): void {
  const db = new Database(file);
  db.pragma(`user_version = ${version}`);
  db.close();
}
