import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());
const START_MS = 1_700_000_000_000;
const KEY = { cluster: "khab", host: "node1", metric: "load_one" };
const DAY = 5_760;

let db: Database.Database;
let archive: SqliteArchive;
let number = 0;
beforeEach(() => reopen(true));
afterEach(() => archive.close());

function reopen(isNewFile = false): void {
  if (isNewFile) number++;
  const file = join(directory.path, `${number}.db`);
  db = openTestDatabase(file);
  archive = new SqliteArchive(db, file);
}

const defaultSampleAt = (i: number) => Math.floor(i / 3) % 40;

function createBatch(from: number, count: number, sampleAt = defaultSampleAt): SeriesBatch {
  const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + (from + i) * 15_000);
  const values = Float64Array.from({ length: count }, (_, i) => sampleAt(from + i));
  return { key: KEY, type: "double", units: "", series: { kind: "number", timesMs, values } };
}

async function append(from: number, to: number, sampleAt = defaultSampleAt): Promise<void> {
  for (let i = from; i < to; i += 40) await archive.append([createBatch(i, Math.min(40, to - i), sampleAt)]);
}

const listRows = () =>
  db.prepare("SELECT start_ms, end_ms, count, length(blob) AS bytes FROM chunk ORDER BY start_ms").all() as {
    start_ms: number;
    end_ms: number;
    count: number;
    bytes: number;
  }[];

/** Checks that all samples are present, that each row matches its samples, and that rows do not overlap. */
async function expectIntact(count: number, sampleAt = defaultSampleAt): Promise<void> {
  const series = await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 });
  if (series?.kind !== "number") throw new Error("no numbers");
  expect([...series.values]).toEqual(Array.from({ length: count }, (_, i) => sampleAt(i)));
  let endMs = 0;
  for (const row of listRows()) {
    expect(row.start_ms).toBeGreaterThan(endMs);
    expect(row.end_ms - row.start_ms).toBe((row.count - 1) * 15_000);
    endMs = row.end_ms;
  }
}

test("stores one day of a series in a few rows", async () => {
  await append(0, 3 * DAY);
  await expectIntact(3 * DAY);
  const counts = listRows().map(({ count }) => count);
  expect(counts.length).toBeLessThanOrEqual(9);
  expect(counts[0]).toBeGreaterThan(4_000);
});

test("serves coarse queries from the six-minute sparse samples without decoding whole chunks", async () => {
  await append(0, DAY);
  const query = { cluster: KEY.cluster, metric: KEY.metric, fromMs: 0, toMs: START_MS + 1e9, samplesMax: 1e6 };
  const startMs = Math.ceil(START_MS / 3_600_000) * 3_600_000;
  const read = () => archive.readMany({ ...query, heldAt: { startMs, stepMs: 3_600_000 } });
  const before = await read();
  expect(before[0]?.series.timesMs.length).toBeGreaterThan(23);
  db.exec("UPDATE chunk SET blob = zeroblob(10)");
  expect(await read()).toEqual(before);
  db.exec("UPDATE chunk SET sparse = NULL");
  await expect(read()).rejects.toThrow("damaged");
});

test("does not merge chunks of noisy data, so that each row fits in a page", async () => {
  await append(0, DAY, Math.sin);
  await expectIntact(DAY, Math.sin);
  expect(Math.max(...listRows().map(({ bytes }) => bytes))).toBeLessThanOrEqual(4_000);
});

test("resumes merging after a restart", async () => {
  for (let from = 0; from < 2 * DAY; from += 600) {
    await append(from, from + 600);
    await archive.close();
    reopen();
  }
  await append(2 * DAY, 3 * DAY);
  await expectIntact(3 * DAY);
  expect(Math.max(...listRows().map(({ count }) => count))).toBeGreaterThan(1_500);
});

test("leaves a corrupt chunk unchanged and merges the chunks after it", async () => {
  await append(0, 1_000);
  const [first] = listRows();
  db.prepare("UPDATE chunk SET blob = zeroblob(10) WHERE start_ms = ?").run(first?.start_ms);
  await append(1_000, 2 * DAY);
  expect(db.prepare("SELECT length(blob) FROM chunk ORDER BY start_ms LIMIT 1").pluck().get()).toBe(10);
  const fromMs = (first?.end_ms ?? 0) + 1;
  const series = await archive.read({ key: KEY, fromMs, toMs: 9e12 });
  expect(series?.timesMs.length).toBe(2 * DAY - (first?.count ?? 0));
  expect(Math.max(...listRows().map(({ count }) => count))).toBeGreaterThan(1_000);
});
