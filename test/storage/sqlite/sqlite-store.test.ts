/** If the file is damaged, collecting continues, nothing is deleted, and the damage is reported while it exists. */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, afterEach, expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { openSqliteStore } from "../../../storage/sqlite/sqlite-store.js";
import type { Store, StoreContext } from "../../../storage/store.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { DEFAULT_CONFIG, KeptLog } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const START_MS = Date.UTC(2026, 10, 22, 1, 2, 3);
const STAMP = "20261122T010203Z";
let number = 0;
let stateDir: string;
let store: Store | undefined;
let log: KeptLog;
let clock: VirtualClock;
afterEach(() => store?.archive.close());

function newState(): string {
  stateDir = join(directory.path, `${++number}`);
  mkdirSync(stateDir);
  log = new KeptLog();
  clock = new VirtualClock(START_MS);
  return stateDir;
}
const file = () => join(stateDir, "history.db");

function open(more: Partial<StoreContext> = {}): Store {
  store = openSqliteStore({ stateDir, config: DEFAULT_CONFIG, clock, log, ...more });
  return store;
}

const keyOf = (i: number) => ({ cluster: "khab", host: `node${i}`, metric: "load_one" });

/** Returns 40 samples for each of 200 series. */
function spill(round: number): SeriesBatch[] {
  return Array.from({ length: 200 }, (_, i) => {
    const timesMs = Float64Array.from({ length: 40 }, (_, k) => START_MS + (round * 40 + k) * 15_000);
    return {
      key: keyOf(i),
      type: "double",
      units: "",
      series: { kind: "number", timesMs, values: timesMs.map(Math.sin) },
    };
  });
}

async function filled(): Promise<void> {
  const { archive } = open();
  for (let round = 0; round < 5; round++) await archive.append(spill(round));
  await archive.close();
}

/** Overwrites all but the first pages, which identify the file. */
function scribble(): Buffer {
  const bytes = readFileSync(file());
  bytes.fill(0x5a, 10 * 8_192);
  writeFileSync(file(), bytes);
  return bytes;
}

function markUnclean(): void {
  const db = new Database(file());
  db.prepare("UPDATE meta SET value = 'no' WHERE key = 'clean'").run();
  db.close();
}

const samples = async (i: number) =>
  (await store?.archive.read({ key: keyOf(i), fromMs: 0, toMs: 9e12 }))?.timesMs.length ?? 0;

test("damage found at startup: the file is quarantined unchanged, and a new one takes further samples", async () => {
  newState();
  await filled();
  markUnclean();
  const before = scribble();
  const { archive, health } = open();
  const aside = `${file()}.damaged-${STAMP}`;
  expect(readFileSync(aside).equals(before)).toBe(true);
  await archive.append(spill(5));
  expect(await samples(7)).toBe(40);
  expect(log.lines.some((line) => line.startsWith("warn") && line.includes(`moved to ${aside}`))).toBe(true);
  expect(health?.().message).toContain(aside);
  expect(health?.().message).toContain("grate restore");
});

test("the message remains after a restart, and ends when the file is moved elsewhere", async () => {
  newState();
  await filled();
  markUnclean();
  scribble();
  await open().archive.close();
  const { health } = open();
  expect(health?.()).toMatchObject({ message: expect.stringContaining("damaged"), counters: { damagedFiles: 1 } });
  renameSync(`${file()}.damaged-${STAMP}`, join(directory.path, `${number}.kept`));
  expect(health?.()).toMatchObject({ message: "", counters: { damagedFiles: 0 } });
});

test("damage found by an append: none of its samples are lost", async () => {
  newState();
  await filled();
  scribble();
  const { archive, events, health } = open();
  await archive.append(spill(5));
  for (const i of [0, 99, 199]) expect(await samples(i)).toBe(40);
  expect(health?.().message).toContain(`damaged-${STAMP}`);
  await events?.append([{ sequence: 1, timeMs: 1 } as AlertEvent]);
  expect(await events?.read({ limit: 9 })).toEqual([{ sequence: 1, timeMs: 1 }]);
  expect(readdirSync(stateDir).filter((name) => name.endsWith("Z"))).toHaveLength(1);
});

test("damage found by a read: reported by the store until a new file is created", async () => {
  newState();
  const { archive, health } = open();
  for (let round = 0; round < 5; round++) await archive.append(spill(round));
  expect(health?.()).toMatchObject({ message: "", counters: { damagedFiles: 0 } });
  breakSchema();
  await expect(archive.read({ key: keyOf(7), fromMs: 0, toMs: 9e12 })).rejects.toMatchObject({
    code: "storage-corrupt",
  });
  expect(health?.()).toMatchObject({
    message: expect.stringMatching(/^a read found damage: .*grate restore/),
    counters: { damagedFiles: 1 },
  });
  await archive.append(spill(5));
  expect(health?.()).toMatchObject({
    message: expect.not.stringContaining("a read found damage"),
    counters: { damagedFiles: 1 },
  });
  expect(health?.().message).toContain(`damaged-${STAMP}`);
});

test("damage found by a reader: logged, and the file is not moved", async () => {
  newState();
  await filled();
  const { archive } = open({ isReader: true });
  const query = { key: keyOf(7), fromMs: 0, toMs: 9e12 };
  expect((await archive.read(query))?.timesMs).toHaveLength(200);
  breakSchema();
  await expect(archive.read(query)).rejects.toMatchObject({ code: "storage-corrupt" });
  expect(log.lines.at(-1)).toMatch(/^warn.*a read found damage: .*grate restore/);
  expect(readdirSync(stateDir).filter((name) => name.includes("damaged"))).toEqual([]);
});

/** Makes the list of tables point past the end of the file, so that the next access finds damage. */
function breakSchema(): void {
  const db = new Database(file());
  db.unsafeMode();
  db.pragma("writable_schema = ON");
  db.prepare("UPDATE sqlite_schema SET rootpage = 99999 WHERE name = 'tail'").run();
  db.pragma("schema_version = 99");
  db.close();
}

test("damaged again within an hour: only reported, until the hour is over", async () => {
  newState();
  const { archive } = open();
  await archive.append(spill(0));
  breakSchema();
  await archive.append(spill(1));
  expect(await samples(7)).toBe(40);
  breakSchema();
  await expect(archive.append(spill(2))).rejects.toMatchObject({ code: "storage-corrupt" });
  await clock.advance(3_599_000);
  await expect(archive.append(spill(2))).rejects.toMatchObject({ code: "storage-corrupt" });
  await clock.advance(1_000);
  await archive.append(spill(2));
  expect(await samples(7)).toBe(40);
  expect(readdirSync(stateDir).filter((name) => name.endsWith("Z"))).toHaveLength(2);
});

test("a file of another program is not moved", () => {
  newState();
  writeFileSync(file(), "sources:\n".repeat(99));
  expect(open).toThrow("Move it aside");
  expect(readdirSync(stateDir)).toEqual(["history.db"]);
});

test("a file whose tables lack a column is rejected by name, and keeps its samples", async () => {
  newState();
  await filled();
  new Database(file()).exec("ALTER TABLE chunk DROP COLUMN sparse").close();
  expect(() => open()).toThrow(/^cannot open .*history\.db: .*sparse/);
  const db = new Database(file());
  const count = db
    .prepare("SELECT sum(count) FROM (SELECT count FROM tail UNION ALL SELECT count FROM chunk)")
    .pluck()
    .get();
  db.close();
  expect(count).toBe(5 * 200 * 40);
});
