import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { SqliteEventStore } from "../../../storage/sqlite/event-store.js";
import { getUsedBytes, Retention } from "../../../storage/sqlite/retention.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
const START_MS = 1_700_000_000_000;

let fileNumber = 0;
let db: Database.Database;
let clock: VirtualClock;
let log: RecordingLog;
let archive: SqliteArchive;
beforeEach(() => {
  if (db?.open) closeDatabase(db);
  clock = new VirtualClock(START_MS);
  log = new RecordingLog();
  archive = open(10_000);
});
afterAll(() => {
  closeDatabase(db);
  directory.remove();
});

function open(rowsMax: number): SqliteArchive {
  const file = join(directory.path, `${++fileNumber}.db`);
  db = openTestDatabase(file, log);
  return new SqliteArchive(db, file, { retention: new Retention(db, { keepMs: HOUR_MS, clock, log, rowsMax }) });
}

const createKey = (host: string) => ({ cluster: "khab", host, metric: "load_one" });

/** Creates a batch with two samples per second, ending at the current time. */
function createBatch(host: string, count: number): SeriesBatch {
  const firstMs = clock.nowMs() - (count - 1) * 500;
  const timesMs = Float64Array.from({ length: count }, (_, i) => firstMs + i * 500);
  return { key: createKey(host), type: "float", units: "", series: { kind: "number", timesMs, values: timesMs } };
}

const countRows = (table: string) => db.prepare(`SELECT count(*) FROM ${table}`).pluck().get();
const read = (host: string) => archive.read({ key: createKey(host), fromMs: 0, toMs: 9e12 });

test("keeps recent samples", async () => {
  await archive.append([createBatch("node1", 5_000)]);
  expect((await read("node1"))?.timesMs.length).toBe(5_000);
});

test("deletes fully expired chunks on a later append and leaves the other chunks intact", async () => {
  await archive.append([createBatch("node1", 5_000)]);
  const before = countRows("chunk");
  await clock.advance(HOUR_MS - 10_000);
  await archive.append([createBatch("node1", 1)]);
  expect(countRows("chunk")).toBeLessThan(Number(before));
  const timesMs = (await read("node1"))?.timesMs ?? [];
  const cutoffMs = clock.nowMs() - HOUR_MS;
  expect(timesMs[0]).toBeGreaterThan(cutoffMs - 512 * 500);
  expect(timesMs.filter((timeMs) => timeMs >= cutoffMs).length).toBe(22);
  expect(await archive.coverage()).toEqual({ fromMs: timesMs[0], toMs: timesMs.at(-1) });
});

test("deletes a series whose newest sample has expired", async () => {
  await archive.append([createBatch("old", 1_000), createBatch("node1", 1)]);
  await clock.advance(HOUR_MS + 1_000);
  await archive.append([createBatch("node1", 1)]);
  expect(await read("old")).toBeUndefined();
  expect([countRows("series"), countRows("tail"), countRows("chunk")]).toEqual([1, 1, 0]);
});

test("does not resurrect old samples when a deleted series reappears", async () => {
  archive = open(1);
  await archive.append([createBatch("old", 30_000)]);
  await clock.advance(2 * HOUR_MS);
  // Each sweep deletes one row per table: the tail is gone, but most chunks are still there.
  await archive.append([]);
  expect(countRows("series")).toBe(0);
  expect(countRows("chunk")).toBeGreaterThan(1);
  await archive.append([createBatch("old", 2)]);
  expect((await read("old"))?.timesMs.length).toBe(2);
});

test("eventually deletes all expired data even when each sweep is small", async () => {
  archive = open(2);
  await archive.append(Array.from({ length: 9 }, (_, i) => createBatch(`node${i}`, 600)));
  await clock.advance(2 * HOUR_MS);
  for (let i = 0; i < 12; i++) await archive.append([]);
  expect([countRows("series"), countRows("tail"), countRows("chunk")]).toEqual([0, 0, 0]);
  expect(await archive.coverage()).toBeUndefined();
});

test("deletes expired events", async () => {
  const store = new SqliteEventStore(db, "test");
  const event = {
    kind: "fired",
    trigger: "t",
    labels: { cluster: "c", host: "h" },
    severity: "info",
    incident: "e",
    message: "m",
    details: {},
  } as const;
  await store.append([
    { ...event, sequence: 1, timeMs: START_MS },
    { ...event, sequence: 2, timeMs: START_MS + HOUR_MS },
  ]);
  await clock.advance(HOUR_MS + 1);
  await archive.append([]);
  expect((await store.read({ limit: 9 })).map(({ sequence }) => sequence)).toEqual([2]);
});

test("a failed sweep does not fail the append", async () => {
  await archive.append([createBatch("old", 1)]);
  await clock.advance(2 * HOUR_MS);
  db.exec("CREATE TRIGGER no BEFORE DELETE ON tail BEGIN SELECT raise(ABORT, 'not now'); END");
  await archive.append([createBatch("node1", 1)]);
  expect((await read("node1"))?.timesMs.length).toBe(1);
  expect(log.lines).toEqual(["warn cannot delete history older than 1h: not now"]);
});

describe("size-based retention", () => {
  const LIMIT_BYTES = 512 * 1_024;
  /** Creates a batch of random values, which take nearly nine bytes per sample. */
  const createNoisyBatch = (host: string, count: number): SeriesBatch => {
    const { key, type, units, series } = createBatch(host, count);
    const values = series.timesMs.map((timeMs) => Math.sin(timeMs));
    return { key, type, units, series: { kind: "number", timesMs: series.timesMs, values } };
  };

  function openLimited(sizeBytesMax: number): SqliteArchive {
    const file = join(directory.path, `${++fileNumber}.db`);
    db = openTestDatabase(file, log);
    return new SqliteArchive(db, file, { retention: new Retention(db, { sizeBytesMax, clock, log }) });
  }

  test("deletes the oldest chunks until the used pages fit within the limit, keeping the newest samples", async () => {
    archive = openLimited(LIMIT_BYTES);
    let appendedCount = 0;
    for (let round = 0; round < 60; round++) {
      await clock.advance(1_000_000);
      await archive.append([createNoisyBatch("node1", 1_000), createNoisyBatch("node2", 1_000)]);
      appendedCount += 2_000;
      expect(getUsedBytes(db)).toBeLessThanOrEqual(LIMIT_BYTES);
    }
    expect(appendedCount * 8).toBeGreaterThan(LIMIT_BYTES);
    for (const host of ["node1", "node2"]) {
      const timesMs = (await read(host))?.timesMs ?? new Float64Array();
      expect(timesMs.at(-1)).toBe(clock.nowMs());
      // There are no gaps, because only the oldest samples are deleted.
      expect(timesMs.length).toBeGreaterThan(10_000);
      const firstMs = timesMs[0] ?? 0;
      expect(await archive.coverage()).toMatchObject({ toMs: clock.nowMs() });
      expect(timesMs.filter((timeMs) => timeMs > clock.nowMs() - 500_000).length).toBe(1_000);
      expect(firstMs).toBeGreaterThan(START_MS + 1_000_000);
    }
    expect(log.lines).toEqual([]);
  });

  test("does not delete anything while below the limit", async () => {
    archive = openLimited(100 * LIMIT_BYTES);
    await archive.append([createNoisyBatch("node1", 20_000)]);
    expect((await read("node1"))?.timesMs.length).toBe(20_000);
  });

  test("keeps the newest samples and warns once when they alone exceed the limit", async () => {
    archive = openLimited(1);
    for (let round = 0; round < 3; round++) {
      await clock.advance(1_000);
      await archive.append([createBatch("node1", 2)]);
    }
    expect((await read("node1"))?.timesMs.length).toBe(6);
    expect(log.lines).toEqual([expect.stringContaining("cannot meet the size-limit of 1 bytes")]);
  });
});
