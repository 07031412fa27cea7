/** Tests that the tail cache always matches the file and stays within its size limit. */
import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, afterEach, beforeEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { MetricType } from "../../../core/model/hosts/metric.js";
import { type KnownTail, KnownTails } from "../../../storage/sqlite/known-tails.js";
import { Retention } from "../../../storage/sqlite/retention.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const createKey = (host: string, metric = "load_one") => ({ cluster: "khab", host, metric });
const METADATA = { type: "float", units: "%", tmaxS: 20, slope: "both" } as const;
const TAIL: KnownTail = { id: 1, metadata: METADATA, isText: false, endMs: 10, count: 3, bytes: 9 };

describe("KnownTails", () => {
  test("assigns each series its own slot regardless of its name", () => {
    const cache = new KnownTails();
    const hosts = ["a", "b", "__proto__", "constructor"];
    const keys = hosts.flatMap((host) => [
      createKey(host),
      createKey(host, "toString"),
      { ...createKey(host), cluster: "other" },
    ]);
    for (const [i, key] of keys.entries()) cache.set(key, { ...TAIL, id: i, endMs: i / 4 });
    for (const [i, key] of keys.entries()) {
      const slot = cache.findSlot(key) as number;
      expect([cache.ids[slot], cache.endsMs[slot]]).toEqual([i, i / 4]);
    }
    expect(cache.size).toBe(keys.length);
    expect(cache.findSlot(createKey("c"))).toBeUndefined();
  });

  test("updates, replaces and clears entries", () => {
    const cache = new KnownTails();
    cache.set(createKey("a"), TAIL);
    const slot = cache.findSlot(createKey("a")) as number;
    cache.grow(slot, 12, 2, 5);
    expect([cache.endsMs[slot], cache.counts[slot], cache.bytes[slot]]).toEqual([12, 5, 14]);
    expect(cache.hasMetadata(slot, { ...METADATA })).toBe(true);
    for (const other of [
      { type: "double" },
      { units: "" },
      { tmaxS: 60 },
      { slope: "zero" },
      { target: "9100 node" },
    ] as const) {
      expect(cache.hasMetadata(slot, { ...METADATA, ...other })).toBe(false);
    }
    const text = { ...METADATA, type: "string" } as const;
    cache.set(createKey("a"), { ...TAIL, metadata: text, isText: true });
    expect([cache.size, cache.isText[slot], cache.counts[slot]]).toEqual([1, 1, 3]);
    expect(cache.hasMetadata(slot, text)).toBe(true);
    cache.clear();
    expect([cache.size, cache.findSlot(createKey("a")), cache.ids.length]).toEqual([0, undefined, 0]);
  });

  test("clears and refills the cache when it reaches its limit", () => {
    const cache = new KnownTails(100_000);
    let largest = 0;
    for (let i = 0; i < 5_000; i++) {
      cache.set(createKey(`node${i}`), { ...TAIL, id: i });
      largest = Math.max(largest, cache.size);
      expect(cache.ids[cache.findSlot(createKey(`node${i}`)) as number]).toBe(i);
    }
    expect(largest).toBeGreaterThan(100);
    expect(largest).toBeLessThan(200);
  });
});

describe("appends after external changes to the file", () => {
  const directory = createTemporaryDirectory();
  let db: Database.Database;
  let archive: SqliteArchive;
  let number = 0;
  const getDatabasePath = () => join(directory.path, `${number}.db`);

  beforeEach(() => {
    number++;
    db = openTestDatabase(getDatabasePath());
    archive = new SqliteArchive(db, getDatabasePath());
  });
  afterEach(() => archive.close());
  afterAll(() => directory.remove());

  function createBatch(host: string, from: number, count: number, type: MetricType = "float"): SeriesBatch {
    const timesMs = Float64Array.from({ length: count }, (_, i) => (from + i) * 1_000);
    if (type === "string") {
      const texts = Array.from(timesMs, (timeMs) => `at ${timeMs}`);
      return { key: createKey(host), type, units: "", series: { kind: "text", timesMs, texts } };
    }
    return {
      key: createKey(host),
      type,
      units: "",
      series: { kind: "number", timesMs, values: timesMs.map((t) => t / 7) },
    };
  }
  const readSeconds = async (host: string, of = archive) => {
    const series = await of.read({ key: createKey(host), fromMs: 0, toMs: 9e12 });
    return [...(series?.timesMs ?? [])].map((timeMs) => timeMs / 1_000);
  };
  const range = (end: number) => Array.from({ length: end }, (_, i) => i);

  test("keeps samples appended by another process without duplicating them", async () => {
    await archive.append([createBatch("a", 0, 10)]);
    const other = new SqliteArchive(openTestDatabase(getDatabasePath()), getDatabasePath());
    await other.append([createBatch("a", 10, 10), createBatch("b", 0, 5)]);
    await archive.append([createBatch("a", 5, 25), createBatch("b", 0, 8)]);
    await other.append([createBatch("a", 25, 10)]);
    for (const target of [archive, other]) {
      expect(await readSeconds("a", target)).toEqual(range(35));
      expect(await readSeconds("b", target)).toEqual(range(8));
    }
    await other.close();
  });

  test("recreates a series that another process has deleted", async () => {
    await archive.append([createBatch("a", 0, 10), createBatch("b", 0, 10)]);
    const other = openTestDatabase(getDatabasePath());
    other.exec("DELETE FROM tail; DELETE FROM series");
    other.close();
    await archive.append([createBatch("a", 4, 10)]);
    expect(await readSeconds("a")).toEqual(range(14).slice(4));
    expect(await archive.coverage()).toEqual({ fromMs: 4_000, toMs: 13_000 });
  });

  test("recreates a series that retention has deleted", async () => {
    const clock = new VirtualClock(1_000_000);
    const withRetention = new SqliteArchive(db, getDatabasePath(), {
      retention: new Retention(db, { keepMs: 500_000, clock, log: new RecordingLog() }),
    });
    await withRetention.append([createBatch("a", 600, 10)]);
    await clock.advance(400_000);
    await withRetention.append([createBatch("b", 1_390, 10)]);
    expect(db.prepare("SELECT host FROM series").pluck().all()).toEqual(["b"]);
    await withRetention.append([createBatch("a", 1_400, 10), createBatch("b", 1_400, 10)]);
    expect(await readSeconds("a")).toEqual(range(1_410).slice(1_400));
    expect(await readSeconds("b")).toEqual(range(1_410).slice(1_390));
  });

  test("a partially failed append leaves the file and the cache unchanged", async () => {
    await archive.append([createBatch("a", 0, 10), createBatch("c", 0, 10)]);
    db.exec("CREATE TRIGGER reject BEFORE UPDATE ON tail WHEN new.series_id = 2 BEGIN SELECT RAISE(ABORT, 'no'); END");
    await expect(
      archive.append([createBatch("a", 10, 10), createBatch("b", 0, 10), createBatch("c", 10, 10)]),
    ).rejects.toThrow("no");
    expect([await readSeconds("a"), await readSeconds("b"), await readSeconds("c")]).toEqual([
      range(10),
      [],
      range(10),
    ]);
    db.exec("DROP TRIGGER reject");
    await archive.append([createBatch("a", 5, 20), createBatch("b", 0, 20), createBatch("c", 10, 1)]);
    expect([await readSeconds("a"), await readSeconds("b"), await readSeconds("c")]).toEqual([
      range(25),
      range(20),
      range(11),
    ]);
  });

  test("stores the same samples when the cache is full", async () => {
    const uncached = new SqliteArchive(openTestDatabase(`${getDatabasePath()}2`), `${getDatabasePath()}2`, {
      knownBytesMax: 1,
    });
    for (let from = 0; from < 1_300; from += 37) {
      const batches = ["a", "b", "c"].map((host) => createBatch(host, from, 37));
      await archive.append(batches);
      await uncached.append(batches);
    }
    for (const host of ["a", "b", "c"]) {
      expect(await readSeconds(host)).toEqual(range(36 * 37));
      expect(await readSeconds(host, uncached)).toEqual(range(36 * 37));
    }
    await uncached.close();
  });

  test("appending to a cached tail produces the same bytes as reading and rewriting the tail", async () => {
    const readRows = (of: Database.Database) =>
      of.prepare("SELECT start_ms, end_ms, count, typeof(blob) AS type, hex(blob) AS blob FROM tail").all();
    const path = `${getDatabasePath()}2`;
    for (const type of ["float", "string"] as const) {
      await archive.append([createBatch(type, 0, 10, type)]);
      await archive.append([createBatch(type, 10, 10, type)]);
    }
    const before = readRows(db);
    let other = openTestDatabase(path);
    for (const type of ["float", "string"] as const) {
      for (const from of [0, 10]) {
        // The archive is reopened each time, so that the cache is empty.
        const fresh = new SqliteArchive(other, path);
        await fresh.append([createBatch(type, from, 10, type)]);
        await fresh.close();
        other = openTestDatabase(path);
      }
    }
    expect(readRows(other)).toEqual(before);
    expect(before).toMatchObject([{ type: "blob" }, { type: "blob" }]);
    other.close();
  });

  test("a cached series can change from numbers to text and back", async () => {
    await archive.append([createBatch("a", 0, 10)]);
    await archive.append([createBatch("a", 10, 10, "string")]);
    await archive.append([createBatch("a", 20, 10, "string")]);
    expect(await readSeconds("a")).toEqual(range(30).slice(10));
    await archive.append([createBatch("a", 30, 10)]);
    expect(await readSeconds("a")).toEqual([...range(10), ...range(40).slice(30)]);
    expect(db.prepare("SELECT type FROM series").pluck().get()).toBe("float");
  });
});
