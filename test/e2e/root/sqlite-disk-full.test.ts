/**
 * Tests that an append is rejected atomically when there is no space or no write permission, and that appends succeed
 * again once space is available.
 */
import { appendFileSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase, RecordingLog } from "../../storage/support/sqlite.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";

const SIZE_BYTES = 2 * 2 ** 20;
const tmpfs = mountTmpfs(SIZE_BYTES);
afterAll(() => tmpfs?.remove());

let db: Database.Database | undefined;
const log = new RecordingLog();
afterEach(() => {
  if (db !== undefined) closeDatabase(db);
});

function open(file: string): SqliteArchive {
  db = openTestDatabase(file, log);
  return new SqliteArchive(db, file);
}

const createKey = (i: number) => ({ cluster: "khab", host: `node${i}`, metric: "load_one" });

/** Returns random data for 20 series, with 40 samples per series at about 8 bytes per sample. */
function generateNoise(round: number): SeriesBatch[] {
  return Array.from({ length: 20 }, (_, i) => {
    const timesMs = Float64Array.from({ length: 40 }, (_, j) => 1_700_000_000_000 + (round * 40 + j) * 15_000);
    const values = timesMs.map((timeMs) => Math.sin(timeMs + i));
    return { key: createKey(i), type: "double", units: "", series: { kind: "number", timesMs, values } };
  });
}

/**
 * Appends until an append fails.
 * @returns the number of successful appends and the error
 */
async function fill(archive: SqliteArchive, from = 0): Promise<{ rounds: number; error: unknown }> {
  for (let rounds = from; ; rounds++) {
    try {
      await archive.append(generateNoise(rounds));
    } catch (error) {
      return { rounds, error };
    }
  }
}

/** Returns the number of samples in each series. */
async function countSamples(archive: SqliteArchive): Promise<number[]> {
  const reads = generateNoise(0).map(({ key }) => archive.read({ key, fromMs: 0, toMs: 9e12 }));
  return (await Promise.all(reads)).map((series) => series?.timesMs.length ?? 0);
}

/** Checks that successful appends are complete, the failed append left no data behind, and the file is valid. */
async function expectIntact(archive: SqliteArchive, rounds: number): Promise<void> {
  expect(await countSamples(archive)).toEqual(Array(20).fill(rounds * 40));
  expect(db?.pragma("integrity_check", { simple: true })).toBe("ok");
}

test("appends fail atomically at SQLite's page limit and succeed again later", async () => {
  const directory = createTemporaryDirectory();
  const archive = open(join(directory.path, "history.db"));
  db?.pragma("max_page_count = 60");
  const { rounds, error } = await fill(archive);
  expect(rounds).toBeGreaterThan(1);
  expect(error).toMatchObject({ code: "storage-full", message: expect.stringContaining("nothing was written") });
  await expectIntact(archive, rounds);
  db?.pragma("max_page_count = 1000000");
  await archive.append(generateNoise(rounds));
  await expectIntact(archive, rounds + 1);
  await archive.close();
  directory.remove();
});

describe.skipIf(tmpfs === undefined)("on a 2 MB file system (needs root)", () => {
  const path = () => tmpfs?.path ?? "";
  afterEach(() => {
    if (db !== undefined) closeDatabase(db);
    for (const name of readdirSync(path())) rmSync(join(path(), name));
  });

  test("appends fail atomically when the disk is full, and succeed once space is freed and after a restart", async () => {
    const file = join(path(), "full.db");
    let archive = open(file);
    const ballast = join(path(), "ballast");
    writeFileSync(ballast, Buffer.alloc(SIZE_BYTES / 2));
    const { rounds, error } = await fill(archive);
    expect(rounds).toBeGreaterThan(1);
    expect(error).toMatchObject({ name: "StorageError", message: expect.stringContaining(file) });
    expect(["storage-full", "storage-io"]).toContain((error as { code: string }).code);
    await expectIntact(archive, rounds);
    await expect(archive.append(generateNoise(rounds))).rejects.toMatchObject({ name: "StorageError" });
    rmSync(ballast);
    await archive.append(generateNoise(rounds));
    await expectIntact(archive, rounds + 1);
    // Fill the disk again. All samples must still be present after a restart.
    const second = await fill(archive, rounds + 1);
    await archive.close();
    archive = open(file);
    await expectIntact(archive, second.rounds);
  });

  test("reads existing samples when the disk is full at startup", async () => {
    const file = join(path(), "start.db");
    let archive = open(file);
    await archive.append(generateNoise(0));
    await archive.close();
    const ballast = join(path(), "ballast");
    writeFileSync(ballast, "");
    try {
      for (;;) appendFileSync(ballast, Buffer.alloc(4_096));
    } catch {
      // SQLite's shared memory takes 32 kB, which leaves too little space for one log page.
      truncateSync(ballast, statSync(ballast).size - 40_960);
    }
    archive = open(file);
    expect(log.lines.at(-1)).toContain("history can be read, but appends will fail until space is freed");
    await expectIntact(archive, 1);
    await expect(archive.append(generateNoise(1))).rejects.toMatchObject({ code: "storage-full" });
    rmSync(ballast);
    await archive.append(generateNoise(1));
    await expectIntact(archive, 2);
  });

  test("fails to open with a clear error when the file system is read-only", async () => {
    const file = join(path(), "read-only.db");
    await open(file).close();
    tmpfs?.remount("ro");
    try {
      expect(() => open(file)).toThrow(
        expect.objectContaining({
          code: "storage-io",
          message: expect.stringContaining("must be readable and writable"),
        }),
      );
    } finally {
      tmpfs?.remount("rw");
    }
    await open(file).close();
  });
});
