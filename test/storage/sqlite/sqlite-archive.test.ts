/** Tests the SQLite store on the main thread. worker-archive.test.ts tests it in a worker thread. */
import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { Archive, SeriesBatch } from "../../../core/model/history/archive.js";
import type { SeriesKey } from "../../../core/model/history/series.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openSqliteStore } from "../../../storage/sqlite/sqlite-store.js";
import { describeArchive } from "../../contract/archive-contract.js";
import { DEFAULT_CONFIG, openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

describeArchive("sqlite", async () => {
  const directory = createTemporaryDirectory();
  const opened: Archive[] = [];
  const open = () => {
    const { archive } = openSqliteStore({
      stateDir: directory.path,
      config: DEFAULT_CONFIG,
      clock: systemClock,
      log: new RecordingLog(),
    });
    opened.push(archive);
    return archive;
  };
  return {
    archive: open(),
    reopen: async () => open(),
    cleanup: async () => {
      for (const archive of opened) await archive.close();
      directory.remove();
    },
  };
});

const KEY: SeriesKey = { cluster: "khab", host: "node1", metric: "load_one" };

function createBatch(from: number, count: number, sampleAt: (i: number) => number): SeriesBatch {
  const timesMs = Float64Array.from({ length: count }, (_, i) => 1_700_000_000_000 + (from + i) * 15_000);
  const values = Float64Array.from({ length: count }, (_, i) => sampleAt(from + i));
  return { key: KEY, type: "float", units: "", series: { kind: "number", timesMs, values } };
}

describe("row layout", () => {
  const directory = createTemporaryDirectory();
  let db: Database.Database;
  let archive: SqliteArchive;
  let fileNumber = 0;
  const getDatabasePath = () => join(directory.path, `${fileNumber}.db`);

  beforeEach(() => {
    fileNumber++;
    db = openTestDatabase(getDatabasePath());
    archive = new SqliteArchive(db, getDatabasePath());
  });
  afterEach(() => archive.close());
  afterAll(() => directory.remove());

  const readChunks = () =>
    db.prepare("SELECT start_ms, end_ms, count, length(blob) AS bytes FROM chunk ORDER BY id").all() as {
      start_ms: number;
      end_ms: number;
      count: number;
      bytes: number;
    }[];
  const countTailSamples = () => db.prepare("SELECT count FROM tail").pluck().get() as number;

  test("accumulates samples in the tail and moves them to chunks when the tail is full", async () => {
    for (let from = 0; from < 1_200; from += 40) await archive.append([createBatch(from, 40, (i) => i % 3)]);
    const counts = readChunks().map(({ count }) => count);
    expect(counts.length).toBeGreaterThanOrEqual(2);
    expect(Math.max(...counts)).toBeLessThanOrEqual(512);
    expect(Math.min(...counts)).toBeGreaterThanOrEqual(372);
    expect(counts.reduce((sum, count) => sum + count, 0) + countTailSamples()).toBe(1_200);
  });

  test("stores a slowly changing metric in under two bytes per sample, even with one sample per append", async () => {
    for (let from = 0; from < 600; from++) await archive.append([createBatch(from, 1, (i) => Math.floor(i / 3) / 100)]);
    for (const { bytes, count } of readChunks()) expect(bytes / count).toBeLessThan(2);
    const tailBytes = db.prepare("SELECT length(blob) FROM tail").pluck().get() as number;
    expect(tailBytes).toBeLessThanOrEqual(4_096);
  });

  test("splits noisy data into chunks of at most 2000 bytes", async () => {
    await archive.append([createBatch(0, 2_000, (i) => Math.sin(i) * 1e5)]);
    expect(readChunks().length).toBeGreaterThan(4);
    expect(Math.max(...readChunks().map(({ bytes }) => bytes))).toBeLessThanOrEqual(2_000);
  });

  test("never creates overlapping chunks for a series", async () => {
    await archive.append([createBatch(0, 3_000, (i) => i)]);
    const rows = readChunks();
    for (const [i, row] of rows.entries())
      if (i > 0) expect(row.start_ms).toBeGreaterThan(rows[i - 1]?.end_ms as number);
  });

  test("takes the type and units from the newest batch", async () => {
    await archive.append([createBatch(0, 1, () => 1)]);
    await archive.append([{ ...createBatch(1, 1, () => 1), type: "double", units: "%" }]);
    expect(db.prepare("SELECT type, units FROM series").all()).toEqual([{ type: "double", units: "%" }]);
  });

  test("rejects a read whose result would be too large", async () => {
    const small = new SqliteArchive(db, getDatabasePath(), { readBytesMax: 16_000 });
    await small.append([createBatch(0, 2_000, (i) => i)]);
    await expect(small.read({ key: KEY, fromMs: 0, toMs: 9e12 })).rejects.toMatchObject({
      code: "storage-too-much",
      message: expect.stringContaining("request a shorter range"),
    });
    const part = await small.read({ key: KEY, fromMs: 1_700_000_000_000, toMs: 1_700_000_000_000 + 1_000 * 15_000 });
    expect(part?.timesMs.length).toBe(1_000);
  });

  test("keeps appending when a tail is corrupt, and reports the corruption on read", async () => {
    await archive.append([createBatch(0, 300, (i) => i)]);
    db.prepare("UPDATE tail SET blob = x'0100ff'").run();
    await archive.append([createBatch(300, 300, (i) => i)]);
    const later = await archive.read({ key: KEY, fromMs: 1_700_000_000_000 + 300 * 15_000, toMs: 9e12 });
    expect(later?.timesMs.length).toBe(300);
    await expect(archive.read({ key: KEY, fromMs: 0, toMs: 9e12 })).rejects.toMatchObject({ code: "storage-corrupt" });
  });

  test("reports a corrupt chunk and can still read the other chunks", async () => {
    await archive.append([createBatch(0, 2_000, (i) => i)]);
    const first = readChunks()[0];
    db.prepare("UPDATE chunk SET blob = zeroblob(10) WHERE start_ms = ?").run(first?.start_ms);
    await expect(archive.read({ key: KEY, fromMs: 0, toMs: 9e12 })).rejects.toMatchObject({
      code: "storage-corrupt",
      message: expect.stringContaining(
        `samples of "khab" / "node1" / "load_one" from ${first?.start_ms} to ${first?.end_ms} in ${getDatabasePath()}`,
      ),
    });
    const rest = await archive.read({ key: KEY, fromMs: (first?.end_ms ?? 0) + 1, toMs: 9e12 });
    expect(rest?.timesMs.length).toBe(2_000 - (first?.count ?? 0));
  });
});
