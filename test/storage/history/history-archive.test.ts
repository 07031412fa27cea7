/** Tests SQLite combined with outputs and with other stores that hold additional history. Uses a virtual clock. */

import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { SeriesBatch, SummaryTable } from "../../../core/model/history/archive.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { HistoryArchive } from "../../../storage/history/history-archive.js";
import { Output } from "../../../storage/history/output.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { describeArchive } from "../../contract/archive-contract.js";
import type { MemoryData } from "../../support/memory-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";
import { FakeStore } from "./support.js";

const START_MS = 1_700_000_000_000;
const KEY = { cluster: "khab", host: "n1", metric: "load_one" };
const ALL = { key: KEY, fromMs: 0, toMs: 9e12 };

/** Creates a batch with one sample per minute, using the minute as the value. */
function createBatch(fromMinute: number, toMinute: number, key = KEY): SeriesBatch {
  const values = Float64Array.from({ length: toMinute - fromMinute }, (_, i) => fromMinute + i);
  const timesMs = values.map((minute) => START_MS + minute * MINUTE_MS);
  return {
    key,
    type: "double",
    units: "",
    tmaxS: 60,
    slope: "both",
    target: "9100 node",
    series: { kind: "number", timesMs, values },
  };
}

const listMinutes = (fromMinute: number, toMinute: number) =>
  Array.from({ length: toMinute - fromMinute }, (_, i) => fromMinute + i);

const createDiskFullError = () => new Error("disk full");

let directory: ReturnType<typeof createTemporaryDirectory>;
let clock: VirtualClock;
let log: RecordingLog;
let opened: HistoryArchive[];
let history: SqliteArchive;
let outputs: Output[];
beforeEach(() => {
  directory = createTemporaryDirectory();
  clock = new VirtualClock(START_MS);
  log = new RecordingLog();
  opened = [];
});
afterEach(async () => {
  for (const archive of opened) await archive.close();
  directory.remove();
});

/**
 * Opens the archive the way startup does.
 * @param isLate whether the history store failed to respond in time
 */
async function open(
  followers: readonly FakeStore[],
  others: readonly FakeStore[] = [],
  isLate = false,
): Promise<HistoryArchive> {
  const file = join(directory.path, "history.db");
  history = new SqliteArchive(openTestDatabase(file), file);
  const feed = history;
  outputs = [];
  for (const store of followers) {
    const output = new Output({ store, feed, clock, log });
    if (!isLate) await output.loadBacklog();
    outputs.push(output);
  }
  const archive = new HistoryArchive({ history, feed, outputs, others, clock, log });
  opened.push(archive);
  return archive;
}

async function readValues(store: { read: FakeStore["read"] }, query = ALL): Promise<number[]> {
  const series = await store.read(query);
  return series?.kind === "number" ? [...series.values] : [];
}

describeArchive("history with two outputs, one of which fails every other time", async () => {
  const good = new FakeStore({ name: "good" });
  const bad = new FakeStore({ name: "bad" });
  const originalAppend = bad.append.bind(bad);
  bad.append = (batches) => {
    bad.error = bad.appends % 2 === 0 ? createDiskFullError() : undefined;
    return originalAppend(batches);
  };
  const archive = await open([good, bad]);
  return { archive, reopen: () => open([new FakeStore({ name: "good" })]), cleanup: async () => {} };
});

describe("outputs", () => {
  test("appends to an output after appending to the history", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    await archive.append([createBatch(0, 10)]);
    expect(await readValues(store)).toEqual(listMinutes(0, 10));
    await expect(archive.append([{ ...createBatch(10, 11), type: "string" }])).rejects.toThrow("cannot append");
    expect(store.appends).toBe(1);
  });

  test("a failing output does not block appends and receives the missed samples at the end of the spill", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    await archive.append([createBatch(0, 10)]);
    store.error = createDiskFullError();
    await archive.append([createBatch(10, 20)]);
    await archive.append([createBatch(20, 30)]);
    expect(store.appends).toBe(2);
    expect(await readValues(archive)).toEqual(listMinutes(0, 30));
    expect(outputs[0]?.health({ store: "out", message: "", counters: {} })).toEqual({
      store: "out",
      message: "disk full; samples since 2023-11-14T22:23:20.000Z have not been written yet",
      counters: { behindMs: 1 },
    });
    store.error = undefined;
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await readValues(store)).toEqual(listMinutes(0, 30));
    expect(outputs[0]?.isUpToDate).toBe(true);
    expect(log.lines).toEqual([
      "warn out is not accepting samples, will retry: disk full",
      "info out has caught up with the history",
    ]);
    await archive.append([createBatch(30, 40)]);
    expect(await readValues(store)).toEqual(listMinutes(0, 40));
  });

  test("a hung output delays only one append, by at most a minute", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.gate = new Promise(() => {});
    const appended = archive.append([createBatch(0, 1)]);
    await clock.advance(60_000);
    await appended;
    await archive.append([createBatch(1, 2)]);
    expect(store.appends).toBe(1);
  });

  test("retries a failing output with exponential backoff from 1 s to 60 s", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.error = createDiskFullError();
    await archive.append([createBatch(0, 1)]);
    await archive.endSpill([]);
    for (const [tries, waitS] of [1, 2, 4, 8, 16, 32, 60, 60].entries()) {
      await clock.advance(0);
      expect(store.appends).toBe(2 + tries);
      await clock.advance(waitS * 1_000 - 1);
      expect(store.appends).toBe(2 + tries);
      await clock.advance(1);
    }
  });

  test("an output catches up on an earlier spill first, and on the current spill once it ends", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.error = createDiskFullError();
    await archive.append([createBatch(0, 10)]);
    await archive.endSpill([]);
    await clock.advance(0);
    // The next spill is half done when the store recovers, so the history has no samples for n2 yet.
    await archive.append([createBatch(10, 20)]);
    store.error = undefined;
    await clock.advance(1_000);
    expect(await readValues(store)).toEqual(listMinutes(0, 10));
    const other = { ...KEY, host: "n2" };
    await archive.append([createBatch(10, 20, other)]);
    expect(await readValues(store, { ...ALL, key: other })).toEqual([]);
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await readValues(store)).toEqual(listMinutes(0, 20));
    expect(await readValues(store, { ...ALL, key: other })).toEqual(listMinutes(10, 20));
  });

  test("an output catches up and receives the series metadata after a restart", async () => {
    const data: MemoryData = new Map();
    const before = new FakeStore({ name: "out" }, data);
    const first = await open([before]);
    await first.append([createBatch(0, 10)]);
    before.error = createDiskFullError();
    await first.append([createBatch(10, 200)]);
    await first.close();
    const store = new FakeStore({ name: "out" }, data);
    const received: SeriesBatch[] = [];
    const originalAppend = store.append.bind(store);
    store.append = (batches) => {
      received.push(...batches);
      return originalAppend(batches);
    };
    const archive = await open([store]);
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await readValues(store)).toEqual(listMinutes(0, 200));
    // The samples arrive one hour at a time, starting with the first missing sample.
    expect(received.map(({ series }) => series.timesMs.length)).toEqual([60, 60, 60, 10]);
    expect(received[0]).toMatchObject({ type: "double", units: "", tmaxS: 60, slope: "both", target: "9100 node" });
  });

  test("an output catches up when the history store opens late", async () => {
    const data: MemoryData = new Map();
    const before = new FakeStore({ name: "out" }, data);
    const first = await open([before]);
    await first.append([createBatch(0, 10)]);
    before.error = createDiskFullError();
    await first.append([createBatch(10, 20)]);
    await first.close();
    const store = new FakeStore({ name: "out" }, data);
    const archive = await open([store], [], true);
    await archive.append([createBatch(20, 30)]);
    expect(await readValues(store)).toEqual(listMinutes(0, 10));
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await readValues(store)).toEqual(listMinutes(0, 30));
  });

  test("fails the append so that it can be retried if an output's backlog cannot be recorded", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.error = createDiskFullError();
    const setLacksFrom = history.setBacklogStart.bind(history);
    history.setBacklogStart = () => Promise.reject(new Error("no space"));
    await expect(archive.append([createBatch(0, 10)])).rejects.toThrow("no space");
    history.setBacklogStart = setLacksFrom;
    store.error = undefined;
    await archive.append([createBatch(0, 10)]);
    expect(await readValues(store)).toEqual(listMinutes(0, 10));
  });

  test("holds back summaries until an output has caught up, requesting a resend in the meantime", async () => {
    const store = new FakeStore({ name: "out", summariesEveryMs: 15_000 });
    const archive = await open([store]);
    expect(archive.traits.summariesEveryMs).toBe(15_000);
    const summaries = [{}] as unknown as SummaryTable[];
    store.error = createDiskFullError();
    await archive.append([createBatch(0, 10)]);
    store.error = undefined;
    await expect(archive.endSpill(summaries)).rejects.toThrow("still receiving older samples");
    await clock.advance(0);
    await archive.endSpill(summaries);
    expect(store.summaryCounts).toEqual([1]);
  });

  test("an output eventually matches the history despite random failures and crashes", async () => {
    const seed = Math.floor(Math.random() * 1e6);
    let state = seed;
    const random = (limit: number) => {
      state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
      return Math.floor((state / 2 ** 31) * limit);
    };
    const hosts = ["n1", "n2", "n3"].map((host) => ({ ...KEY, host }));
    const data: MemoryData = new Map();
    let store = new FakeStore({ name: "out" }, data);
    let archive = await open([store]);
    let minute = 0;
    for (let spill = 0; spill < 60; spill++) {
      const to = minute + 1 + random(90);
      for (let attempt = 0; attempt < 9; attempt++) {
        // If the process is killed during a spill, the next process repeats the entire spill.
        const parts = random(4) === 0 && attempt < 8 ? random(3) : 3;
        for (const key of hosts.slice(0, parts)) {
          store.error = random(3) === 0 ? createDiskFullError() : undefined;
          await archive.append([createBatch(minute, to, key)]);
        }
        if (parts === 3) break;
        await archive.close();
        store = new FakeStore({ name: "out" }, data);
        archive = await open([store]);
      }
      await archive.endSpill([]);
      await clock.advance(random(5_000));
      minute = to;
    }
    store.error = undefined;
    await clock.advance(120_000);
    await archive.endSpill([]);
    await clock.advance(120_000);
    for (const key of hosts)
      expect(await readValues(store, { ...ALL, key }), `seed ${seed}`).toEqual(listMinutes(0, minute));
  });
});

describe("reads outside the history's intervals", () => {
  const at = (minute: number) => START_MS + minute * MINUTE_MS;

  /** Opens an archive whose history covers minutes 100 to 200 and 300 to 400. */
  async function openWithOtherStores(...others: FakeStore[]): Promise<HistoryArchive> {
    const archive = await open([], others);
    await archive.append([createBatch(100, 200)]);
    await archive.append([createBatch(300, 400)]);
    return archive;
  }
  const createFilledStore = async (fromMinute: number, toMinute: number, offset = 1_000) => {
    const store = new FakeStore({ name: `from ${fromMinute}` });
    const { series, ...rest } = createBatch(fromMinute, toMinute);
    if (series.kind !== "number") throw new Error("BUG: no numbers");
    await store.append([{ ...rest, series: { ...series, values: series.values.map((value) => value + offset) } }]);
    return store;
  };

  test("falls back to another store before, between and after the intervals, but not within them", async () => {
    const archive = await openWithOtherStores(await createFilledStore(0, 500));
    const expected = listMinutes(0, 500).map((minute) =>
      (minute >= 100 && minute < 200) || (minute >= 300 && minute < 400) ? minute : minute + 1_000,
    );
    expect(await readValues(archive)).toEqual(expected);
    expect(await archive.coverage()).toEqual({ fromMs: at(0), toMs: at(499) });
  });

  test("does not query other stores for ranges that the history covers", async () => {
    const other = await createFilledStore(0, 500);
    const archive = await openWithOtherStores(other);
    expect(await readValues(archive, { key: KEY, fromMs: at(110), toMs: at(190) })).toEqual(listMinutes(110, 190));
    expect(other.queries).toEqual([]);
  });

  test("reads from the first store where it has coverage and from the next store elsewhere", async () => {
    const archive = await openWithOtherStores(
      await createFilledStore(50, 90, 1_000),
      await createFilledStore(0, 95, 2_000),
    );
    const found = await readValues(archive, { key: KEY, fromMs: 0, toMs: at(102) });
    const listValues = (from: number, to: number, offset: number) =>
      listMinutes(from, to).map((minute) => minute + offset);
    expect(found).toEqual([
      ...listValues(0, 50, 2_000),
      ...listValues(50, 90, 1_000),
      ...listValues(90, 95, 2_000),
      100,
      101,
    ]);
  });

  test("returns isolated samples from the history when no other store has the series", async () => {
    const archive = await openWithOtherStores(await createFilledStore(210, 290));
    const rare = { ...KEY, metric: "boottime" };
    await archive.append([createBatch(250, 251, rare)]);
    expect(await readValues(archive, { key: rare, fromMs: 0, toMs: 9e12 })).toEqual([250]);
  });

  test("logs and skips a failing store, and fails the read if no other store has samples", async () => {
    const other = await createFilledStore(0, 500);
    const archive = await openWithOtherStores(other);
    const coverage = await other.coverage();
    other.coverage = async () => coverage;
    other.error = new Error("away");
    expect(await readValues(archive)).toEqual([...listMinutes(100, 200), ...listMinutes(300, 400)]);
    expect(log.lines).toEqual([`warn history queries are skipping ${other.traits.name}: away`]);
    await expect(archive.read({ key: KEY, fromMs: 0, toMs: at(50) })).rejects.toThrow("away");
  });

  test("uses one bulk query per subrange when the store supports reading multiple series", async () => {
    const other = await createFilledStore(0, 250);
    const archive = await openWithOtherStores(other);
    const readRange = (from: number, to: number) =>
      archive.readMany({ cluster: "khab", metric: "load_one", fromMs: at(from), toMs: at(to), samplesMax: 1e6 });
    expect((await readRange(110, 120))?.map(({ series }) => series.timesMs.length)).toEqual([10]);
    expect((await readRange(260, 350))?.map(({ series }) => series.timesMs.length)).toEqual([50]);
    expect(await readRange(90, 120)).toBeUndefined();
    const queries: unknown[] = [];
    Object.assign(other, { readMany: async (query: unknown) => queries.push(query) && [] });
    expect(await readRange(10, 20)).toEqual([]);
    expect(queries).toHaveLength(1);
    // A store without text support cannot have this series.
    Object.assign(other.traits, { text: false });
    const text = { cluster: "khab", metric: "os_name", isText: true, fromMs: at(10), toMs: at(20), samplesMax: 1e6 };
    expect(await archive.readMany(text)).toEqual([]);
    expect(queries).toHaveLength(1);
    // If each store covers part of the range, the gap is filled with a single query.
    const found = createBatch(50, 100).series;
    Object.assign(other, {
      readMany: async (query: unknown) => queries.push(query) && [{ name: "n1", series: found }],
    });
    const [both] = (await readRange(50, 120)) ?? [];
    expect(both?.series.kind === "number" && [...both.series.values]).toEqual(listMinutes(50, 120));
    expect(queries).toHaveLength(2);
  });
});

describe("rarely sent values", () => {
  const RARE_KEY = { ...KEY, metric: "cpu_num" };
  const createRareBatch = (minute: number) => ({ ...createBatch(minute, minute + 1, RARE_KEY), tmaxS: 1_200 });
  /** Records the values that are passed to the store's resume() before each append. */
  const recordResumes = (store: FakeStore & { starts?: number }) => {
    const resumed: string[] = [];
    const resume = async (batches: readonly SeriesBatch[], fromMs: number) => {
      for (const { key, series } of batches) {
        const minutesOld = (fromMs - 1 - (series.timesMs[0] as number)) / MINUTE_MS;
        resumed.push(`${key.metric} ${minutesOld} before append ${store.appends + 1}`);
      }
    };
    return Object.assign(store, { resume, told: resumed });
  };

  test("resends still-valid values to a store after a restart and after the store loses its state", async () => {
    await (await open([new FakeStore({ name: "follower" })])).append([createRareBatch(0), createBatch(0, 10)]);
    clock.jumpWall(20 * MINUTE_MS);
    const store = recordResumes(new FakeStore({ name: "follower" }));
    const archive = await open([store]);
    await archive.append([createBatch(10, 11)]);
    await archive.append([createBatch(11, 12)]);
    expect(store.told.sort()).toEqual(["cpu_num 9 before append 1", "load_one 0 before append 1"]);
    store.told.length = 0;
    store.starts = 1;
    await archive.append([createBatch(12, 13)]);
    expect(store.told.sort()).toEqual(["cpu_num 11 before append 3", "load_one 0 before append 3"]);
  });

  test("does not resend expired values", async () => {
    await (await open([new FakeStore({ name: "follower" })])).append([
      createRareBatch(0),
      createBatch(0, 10),
      createBatch(0, 80, { ...KEY, host: "n2" }),
    ]);
    clock.jumpWall(100 * MINUTE_MS);
    const store = recordResumes(new FakeStore({ name: "follower" }));
    await (await open([store])).append([createBatch(81, 82)]);
    expect(store.told.sort()).toEqual(["cpu_num 79 before append 1", "load_one 0 before append 1"]);
  });

  test("resends still-valid values to a lagging store before it catches up", async () => {
    const store = recordResumes(new FakeStore({ name: "follower" }));
    const archive = await open([store]);
    await archive.append([createRareBatch(0), createBatch(0, 10)]);
    store.error = createDiskFullError();
    await archive.append([createBatch(10, 20)]);
    store.error = undefined;
    store.told.length = 0;
    await archive.endSpill([]);
    await clock.advance(1);
    await vi.waitFor(() => expect(outputs[0]?.isUpToDate).toBe(true));
    expect(store.told[0]).toMatch(/^cpu_num/);
  });
});
