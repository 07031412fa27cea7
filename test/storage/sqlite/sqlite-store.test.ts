/**
 * Tests the handling of a corrupt file: collection continues, no data is deleted, and the corruption is reported for as
 * long as it persists.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { StorageError } from "../../../storage/errors.js";
import { SqliteEventStore } from "../../../storage/sqlite/event-store.js";
import { openSqliteStore } from "../../../storage/sqlite/sqlite-store.js";
import type { Store, StoreContext } from "../../../storage/store.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { DEFAULT_CONFIG, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

const START_MS = Date.UTC(2026, 10, 22, 1, 2, 3);
const STAMP = "20261122T010203Z";
let testNumber = 0;
let stateDir: string;
let store: Store | undefined;
let log: RecordingLog;
let clock: VirtualClock;
afterEach(() => store?.archive.close());

function createStateDir(): string {
  stateDir = join(directory.path, `${++testNumber}`);
  mkdirSync(stateDir);
  log = new RecordingLog();
  clock = new VirtualClock(START_MS);
  return stateDir;
}
const getDatabasePath = () => join(stateDir, "history.db");

function open(overrides: Partial<StoreContext> = {}): Store {
  store = openSqliteStore({ stateDir, config: DEFAULT_CONFIG, clock, log, ...overrides });
  return store;
}

const createKey = (i: number) => ({ cluster: "khab", host: `node${i}`, metric: "load_one" });

/** Returns 40 samples for each of 200 series. */
function createSpill(round: number): SeriesBatch[] {
  return Array.from({ length: 200 }, (_, i) => {
    const timesMs = Float64Array.from({ length: 40 }, (_, k) => START_MS + (round * 40 + k) * 15_000);
    return {
      key: createKey(i),
      type: "double",
      units: "",
      series: { kind: "number", timesMs, values: timesMs.map(Math.sin) },
    };
  });
}

async function fillStore(): Promise<void> {
  const { archive } = open();
  for (let round = 0; round < 5; round++) await archive.append(createSpill(round));
  await archive.close();
}

/** Overwrites the whole file except the first pages, which identify the database. */
function corruptFile(): Buffer {
  const bytes = readFileSync(getDatabasePath());
  bytes.fill(0x5a, 10 * 8_192);
  writeFileSync(getDatabasePath(), bytes);
  return bytes;
}

function markUnclean(): void {
  const db = new Database(getDatabasePath());
  db.prepare("UPDATE meta SET value = 'no' WHERE key = 'clean'").run();
  db.close();
}

const countSamples = async (i: number) =>
  (await store?.archive.read({ key: createKey(i), fromMs: 0, toMs: 9e12 }))?.timesMs.length ?? 0;

test("quarantines a corrupt file unchanged at startup and writes subsequent samples to a new file", async () => {
  createStateDir();
  await fillStore();
  markUnclean();
  const before = corruptFile();
  const { archive, health } = open();
  const quarantinePath = `${getDatabasePath()}.damaged-${STAMP}`;
  expect(readFileSync(quarantinePath).equals(before)).toBe(true);
  await archive.append(createSpill(5));
  expect(await countSamples(7)).toBe(40);
  expect(log.lines.some((line) => line.startsWith("warn") && line.includes(`moved to ${quarantinePath}`))).toBe(true);
  expect(health?.().message).toContain(quarantinePath);
  expect(health?.().message).toContain("grate restore");
});

test("keeps reporting corruption after a restart until the quarantined file is moved elsewhere", async () => {
  createStateDir();
  await fillStore();
  markUnclean();
  corruptFile();
  await open().archive.close();
  const { health } = open();
  expect(health?.()).toMatchObject({ message: expect.stringContaining("damaged"), counters: { damagedFiles: 1 } });
  renameSync(`${getDatabasePath()}.damaged-${STAMP}`, join(directory.path, `${testNumber}.kept`));
  expect(health?.()).toMatchObject({ message: "", counters: { damagedFiles: 0 } });
});

test("does not lose samples when an append detects corruption", async () => {
  createStateDir();
  await fillStore();
  corruptFile();
  const { archive, events, health } = open();
  await archive.append(createSpill(5));
  for (const i of [0, 99, 199]) expect(await countSamples(i)).toBe(40);
  expect(health?.().message).toContain(`damaged-${STAMP}`);
  await events?.append([{ sequence: 1, timeMs: 1 } as AlertEvent]);
  expect(await events?.read({ limit: 9 })).toEqual([{ sequence: 1, timeMs: 1 }]);
  expect(readdirSync(stateDir).filter((name) => name.endsWith("Z"))).toHaveLength(1);
});

test("reports corruption detected by a read until a new file is created", async () => {
  createStateDir();
  const { archive, health } = open();
  for (let round = 0; round < 5; round++) await archive.append(createSpill(round));
  expect(health?.()).toMatchObject({ message: "", counters: { damagedFiles: 0 } });
  breakSchema();
  await expect(archive.read({ key: createKey(7), fromMs: 0, toMs: 9e12 })).rejects.toMatchObject({
    code: "storage-corrupt",
  });
  expect(health?.()).toMatchObject({
    message: expect.stringMatching(/^corruption detected while reading: .*grate restore/),
    counters: { damagedFiles: 1 },
  });
  await archive.append(createSpill(5));
  expect(health?.()).toMatchObject({
    message: expect.not.stringContaining("corruption detected while reading"),
    counters: { damagedFiles: 1 },
  });
  expect(health?.().message).toContain(`damaged-${STAMP}`);
});

test("logs corruption detected by a separate reader without moving the file", async () => {
  createStateDir();
  await fillStore();
  const { archive } = open({ isReader: true });
  const query = { key: createKey(7), fromMs: 0, toMs: 9e12 };
  expect((await archive.read(query))?.timesMs).toHaveLength(200);
  breakSchema();
  await expect(archive.read(query)).rejects.toMatchObject({ code: "storage-corrupt" });
  expect(log.lines.at(-1)).toMatch(/^warn.*corruption detected while reading: .*grate restore/);
  expect(readdirSync(stateDir).filter((name) => name.includes("damaged"))).toEqual([]);
});

/** Makes the table list point past the end of the file, so that the next access detects corruption. */
function breakSchema(): void {
  const db = new Database(getDatabasePath());
  db.unsafeMode();
  db.pragma("writable_schema = ON");
  db.prepare("UPDATE sqlite_schema SET rootpage = 99999 WHERE name = 'tail'").run();
  db.pragma("schema_version = 99");
  db.close();
}

test("reports a second corruption within an hour but does not quarantine the file until the hour has passed", async () => {
  createStateDir();
  const { archive } = open();
  await archive.append(createSpill(0));
  breakSchema();
  await archive.append(createSpill(1));
  expect(await countSamples(7)).toBe(40);
  breakSchema();
  await expect(archive.append(createSpill(2))).rejects.toMatchObject({ code: "storage-corrupt" });
  await clock.advance(3_599_000);
  await expect(archive.append(createSpill(2))).rejects.toMatchObject({ code: "storage-corrupt" });
  await clock.advance(1_000);
  await archive.append(createSpill(2));
  expect(await countSamples(7)).toBe(40);
  expect(readdirSync(stateDir).filter((name) => name.endsWith("Z"))).toHaveLength(2);
});

test("does not move a third-party file", () => {
  createStateDir();
  writeFileSync(getDatabasePath(), "sources:\n".repeat(99));
  expect(open).toThrow("Move it aside");
  expect(readdirSync(stateDir)).toEqual(["history.db"]);
});

test("rejects a file with a missing column, naming the column and leaving the samples intact", async () => {
  createStateDir();
  await fillStore();
  new Database(getDatabasePath()).exec("ALTER TABLE chunk DROP COLUMN sparse").close();
  expect(() => open()).toThrow(/^cannot open .*history\.db: .*sparse/);
  const db = new Database(getDatabasePath());
  const count = db
    .prepare("SELECT sum(count) FROM (SELECT count FROM tail UNION ALL SELECT count FROM chunk)")
    .pluck()
    .get();
  db.close();
  expect(count).toBe(5 * 200 * 40);
});

test("reports a failed write of events in its health, until a write succeeds", async () => {
  createStateDir();
  const { events, health } = open();
  vi.spyOn(SqliteEventStore.prototype, "append").mockRejectedValueOnce(new StorageError("storage-full", "no space"));
  await expect(events?.append([])).rejects.toThrow("no space");
  expect(health?.().message).toBe("no space");
  await events?.append([]);
  expect(health?.().message).toBe("");
});
