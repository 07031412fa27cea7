/** SQLite with outputs, and with other stores that have more history. The clock is virtual. */

import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { SeriesBatch, SummaryTable } from "../../../core/model/history/archive.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { HistoryArchive } from "../../../storage/history/history-archive.js";
import { Output } from "../../../storage/history/output.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { archiveContract } from "../../contract/archive-contract.js";
import type { MemoryData } from "../../support/memory-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { KeptLog, openTestDatabase } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";
import { FakeStore } from "./support.js";

const START_MS = 1_700_000_000_000;
const KEY = { cluster: "khab", host: "n1", metric: "load_one" };
const ALL = { key: KEY, fromMs: 0, toMs: 9e12 };

/** One sample per minute; its value is the minute. */
function batch(fromMinute: number, toMinute: number, key = KEY): SeriesBatch {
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

const minutes = (fromMinute: number, toMinute: number) =>
  Array.from({ length: toMinute - fromMinute }, (_, i) => fromMinute + i);

const full = () => new Error("disk full");

let directory: ReturnType<typeof temporaryDirectory>;
let clock: VirtualClock;
let log: KeptLog;
let opened: HistoryArchive[];
let history: SqliteArchive;
let outputs: Output[];
beforeEach(() => {
  directory = temporaryDirectory();
  clock = new VirtualClock(START_MS);
  log = new KeptLog();
  opened = [];
});
afterEach(async () => {
  for (const archive of opened) await archive.close();
  directory.remove();
});

/**
 * Opens the archive as after a start.
 * @param isLate whether the history did not respond in time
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
    if (!isLate) await output.readLack();
    outputs.push(output);
  }
  const archive = new HistoryArchive({ history, feed, outputs, others, clock, log });
  opened.push(archive);
  return archive;
}

async function valuesOf(store: { read: FakeStore["read"] }, query = ALL): Promise<number[]> {
  const series = await store.read(query);
  return series?.kind === "number" ? [...series.values] : [];
}

archiveContract("history with two outputs, one of which fails every other time", async () => {
  const good = new FakeStore({ name: "good" });
  const bad = new FakeStore({ name: "bad" });
  const take = bad.append.bind(bad);
  bad.append = (batches) => {
    bad.fault = bad.appends % 2 === 0 ? full() : undefined;
    return take(batches);
  };
  const archive = await open([good, bad]);
  return { archive, reopen: () => open([new FakeStore({ name: "good" })]), cleanup: async () => {} };
});

describe("an output", () => {
  test("receives every append after the history", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    await archive.append([batch(0, 10)]);
    expect(await valuesOf(store)).toEqual(minutes(0, 10));
    await expect(archive.append([{ ...batch(10, 11), type: "string" }])).rejects.toThrow("cannot append");
    expect(store.appends).toBe(1);
  });

  test("that fails delays nothing, and receives missing samples at the end of the spill", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    await archive.append([batch(0, 10)]);
    store.fault = full();
    await archive.append([batch(10, 20)]);
    await archive.append([batch(20, 30)]);
    expect(store.appends).toBe(2);
    expect(await valuesOf(archive)).toEqual(minutes(0, 30));
    expect(outputs[0]?.health({ store: "out", message: "", counters: {} })).toEqual({
      store: "out",
      message: "disk full; samples since 2023-11-14T22:23:20.000Z have not been written yet",
      counters: { behindMs: 1 },
    });
    store.fault = undefined;
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await valuesOf(store)).toEqual(minutes(0, 30));
    expect(outputs[0]?.isUpToDate).toBe(true);
    expect(log.lines).toEqual([
      "warn out cannot accept samples, and will receive them later: disk full",
      "info out has caught up with the history",
    ]);
    await archive.append([batch(30, 40)]);
    expect(await valuesOf(store)).toEqual(minutes(0, 40));
  });

  test("that hangs delays only one append, by a minute", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.gate = new Promise(() => {});
    const appended = archive.append([batch(0, 1)]);
    await clock.advance(60_000);
    await appended;
    await archive.append([batch(1, 2)]);
    expect(store.appends).toBe(1);
  });

  test("is tried again after 1 s, 2 s ... 60 s", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.fault = full();
    await archive.append([batch(0, 1)]);
    await archive.endSpill([]);
    for (const [tries, waitS] of [1, 2, 4, 8, 16, 32, 60, 60].entries()) {
      await clock.advance(0);
      expect(store.appends).toBe(2 + tries);
      await clock.advance(waitS * 1_000 - 1);
      expect(store.appends).toBe(2 + tries);
      await clock.advance(1);
    }
  });

  test("catches up with an earlier spill first, and with the current one after its end", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.fault = full();
    await archive.append([batch(0, 10)]);
    await archive.endSpill([]);
    await clock.advance(0);
    // The next spill is half done when the store works again: the history has no samples of n2 yet.
    await archive.append([batch(10, 20)]);
    store.fault = undefined;
    await clock.advance(1_000);
    expect(await valuesOf(store)).toEqual(minutes(0, 10));
    const other = { ...KEY, host: "n2" };
    await archive.append([batch(10, 20, other)]);
    expect(await valuesOf(store, { ...ALL, key: other })).toEqual([]);
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await valuesOf(store)).toEqual(minutes(0, 20));
    expect(await valuesOf(store, { ...ALL, key: other })).toEqual(minutes(10, 20));
  });

  test("catches up after a restart, and receives the metadata of series", async () => {
    const data: MemoryData = new Map();
    const before = new FakeStore({ name: "out" }, data);
    const first = await open([before]);
    await first.append([batch(0, 10)]);
    before.fault = full();
    await first.append([batch(10, 200)]);
    await first.close();
    const store = new FakeStore({ name: "out" }, data);
    const given: SeriesBatch[] = [];
    const take = store.append.bind(store);
    store.append = (batches) => {
      given.push(...batches);
      return take(batches);
    };
    const archive = await open([store]);
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await valuesOf(store)).toEqual(minutes(0, 200));
    // Hour by hour, beginning with the first missing sample.
    expect(given.map(({ series }) => series.timesMs.length)).toEqual([60, 60, 60, 10]);
    expect(given[0]).toMatchObject({ type: "double", units: "", tmaxS: 60, slope: "both", target: "9100 node" });
  });

  test("catches up if the history opened late", async () => {
    const data: MemoryData = new Map();
    const before = new FakeStore({ name: "out" }, data);
    const first = await open([before]);
    await first.append([batch(0, 10)]);
    before.fault = full();
    await first.append([batch(10, 20)]);
    await first.close();
    const store = new FakeStore({ name: "out" }, data);
    const archive = await open([store], [], true);
    await archive.append([batch(20, 30)]);
    expect(await valuesOf(store)).toEqual(minutes(0, 10));
    await archive.endSpill([]);
    await clock.advance(0);
    expect(await valuesOf(store)).toEqual(minutes(0, 30));
  });

  test("if missing samples cannot be recorded, the append fails and can be repeated", async () => {
    const store = new FakeStore({ name: "out" });
    const archive = await open([store]);
    store.fault = full();
    const setLacksFrom = history.setLacksFrom.bind(history);
    history.setLacksFrom = () => Promise.reject(new Error("no space"));
    await expect(archive.append([batch(0, 10)])).rejects.toThrow("no space");
    history.setLacksFrom = setLacksFrom;
    store.fault = undefined;
    await archive.append([batch(0, 10)]);
    expect(await valuesOf(store)).toEqual(minutes(0, 10));
  });

  test("receives summaries only when it has all samples; until then, they must be repeated", async () => {
    const store = new FakeStore({ name: "out", summariesEveryMs: 15_000 });
    const archive = await open([store]);
    expect(archive.traits.summariesEveryMs).toBe(15_000);
    const summaries = [{}] as unknown as SummaryTable[];
    store.fault = full();
    await archive.append([batch(0, 10)]);
    store.fault = undefined;
    await expect(archive.endSpill(summaries)).rejects.toThrow("still receiving older samples");
    await clock.advance(0);
    await archive.endSpill(summaries);
    expect(store.ends).toEqual([1]);
  });

  test("finally has everything that the history has, whatever failed and whenever the process was killed", async () => {
    const seed = Math.floor(Math.random() * 1e6);
    let state = seed;
    const random = (below: number) => {
      state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
      return Math.floor((state / 2 ** 31) * below);
    };
    const hosts = ["n1", "n2", "n3"].map((host) => ({ ...KEY, host }));
    const data: MemoryData = new Map();
    let store = new FakeStore({ name: "out" }, data);
    let archive = await open([store]);
    let minute = 0;
    for (let spill = 0; spill < 60; spill++) {
      const to = minute + 1 + random(90);
      for (let attempt = 0; attempt < 9; attempt++) {
        // Killed during a spill: the next process repeats all of it.
        const parts = random(4) === 0 && attempt < 8 ? random(3) : 3;
        for (const key of hosts.slice(0, parts)) {
          store.fault = random(3) === 0 ? full() : undefined;
          await archive.append([batch(minute, to, key)]);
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
    store.fault = undefined;
    await clock.advance(120_000);
    await archive.endSpill([]);
    await clock.advance(120_000);
    for (const key of hosts) expect(await valuesOf(store, { ...ALL, key }), `seed ${seed}`).toEqual(minutes(0, minute));
  });
});

describe("reading times outside the history's intervals", () => {
  const at = (minute: number) => START_MS + minute * MINUTE_MS;

  /** The history has minutes 100 to 200 and 300 to 400. */
  async function withOthers(...others: FakeStore[]): Promise<HistoryArchive> {
    const archive = await open([], others);
    await archive.append([batch(100, 200)]);
    await archive.append([batch(300, 400)]);
    return archive;
  }
  const storeWith = async (fromMinute: number, toMinute: number, offset = 1_000) => {
    const store = new FakeStore({ name: `from ${fromMinute}` });
    const { series, ...rest } = batch(fromMinute, toMinute);
    if (series.kind !== "number") throw new Error("BUG: no numbers");
    await store.append([{ ...rest, series: { ...series, values: series.values.map((value) => value + offset) } }]);
    return store;
  };

  test("uses another store before, between and after the intervals, but not within them", async () => {
    const archive = await withOthers(await storeWith(0, 500));
    const expected = minutes(0, 500).map((minute) =>
      (minute >= 100 && minute < 200) || (minute >= 300 && minute < 400) ? minute : minute + 1_000,
    );
    expect(await valuesOf(archive)).toEqual(expected);
    expect(await archive.coverage()).toEqual({ fromMs: at(0), toMs: at(499) });
  });

  test("other stores are not queried for times that the history has", async () => {
    const other = await storeWith(0, 500);
    const archive = await withOthers(other);
    expect(await valuesOf(archive, { key: KEY, fromMs: at(110), toMs: at(190) })).toEqual(minutes(110, 190));
    expect(other.asked).toEqual([]);
  });

  test("the first store answers for the times that it covers, the next one for the rest", async () => {
    const archive = await withOthers(await storeWith(50, 90, 1_000), await storeWith(0, 95, 2_000));
    const found = await valuesOf(archive, { key: KEY, fromMs: 0, toMs: at(102) });
    const of = (from: number, to: number, offset: number) => minutes(from, to).map((minute) => minute + offset);
    expect(found).toEqual([...of(0, 50, 2_000), ...of(50, 90, 1_000), ...of(90, 95, 2_000), 100, 101]);
  });

  test("isolated samples of the history are used if no other store has the series", async () => {
    const archive = await withOthers(await storeWith(210, 290));
    const rare = { ...KEY, metric: "boottime" };
    await archive.append([batch(250, 251, rare)]);
    expect(await valuesOf(archive, { key: rare, fromMs: 0, toMs: 9e12 })).toEqual([250]);
  });

  test("a failing store is skipped and logged; if no other store has samples, the read fails", async () => {
    const other = await storeWith(0, 500);
    const archive = await withOthers(other);
    const coverage = await other.coverage();
    other.coverage = async () => coverage;
    other.fault = new Error("away");
    expect(await valuesOf(archive)).toEqual([...minutes(100, 200), ...minutes(300, 400)]);
    expect(log.lines).toEqual([`warn history queries skip ${other.traits.name}: away`]);
    await expect(archive.read({ key: KEY, fromMs: 0, toMs: at(50) })).rejects.toThrow("away");
  });

  test("many series are read with one query for each part of the range, if its store supports that", async () => {
    const other = await storeWith(0, 250);
    const archive = await withOthers(other);
    const many = (from: number, to: number) =>
      archive.readMany({ cluster: "khab", metric: "load_one", fromMs: at(from), toMs: at(to), samplesMax: 1e6 });
    expect((await many(110, 120))?.map(({ series }) => series.timesMs.length)).toEqual([10]);
    expect((await many(260, 350))?.map(({ series }) => series.timesMs.length)).toEqual([50]);
    expect(await many(90, 120)).toBeUndefined();
    const asked: unknown[] = [];
    Object.assign(other, { readMany: async (query: unknown) => asked.push(query) && [] });
    expect(await many(10, 20)).toEqual([]);
    expect(asked).toHaveLength(1);
    // A store without texts cannot have this series.
    Object.assign(other.traits, { text: false });
    const text = { cluster: "khab", metric: "os_name", isText: true, fromMs: at(10), toMs: at(20), samplesMax: 1e6 };
    expect(await archive.readMany(text)).toEqual([]);
    expect(asked).toHaveLength(1);
    // If both have a part, there is one query for the gap.
    const found = batch(50, 100).series;
    Object.assign(other, { readMany: async (query: unknown) => asked.push(query) && [{ name: "n1", series: found }] });
    const [both] = (await many(50, 120)) ?? [];
    expect(both?.series.kind === "number" && [...both.series.values]).toEqual(minutes(50, 120));
    expect(asked).toHaveLength(2);
  });
});

describe("rarely sent values", () => {
  const RARE = { ...KEY, metric: "cpu_num" };
  const rare = (minute: number) => ({ ...batch(minute, minute + 1, RARE), tmaxS: 1_200 });
  /** Records the values that the store receives before it is given samples. */
  const resuming = (store: FakeStore & { starts?: number }) => {
    const told: string[] = [];
    const resume = async (batches: readonly SeriesBatch[], fromMs: number) => {
      for (const { key, series } of batches) {
        const minutesOld = (fromMs - 1 - (series.timesMs[0] as number)) / MINUTE_MS;
        told.push(`${key.metric} ${minutesOld} before append ${store.appends + 1}`);
      }
    };
    return Object.assign(store, { resume, told });
  };

  test("a store receives the values that are still valid after a restart, and after losing its memory", async () => {
    await (await open([new FakeStore({ name: "follower" })])).append([rare(0), batch(0, 10)]);
    clock.jumpWall(20 * MINUTE_MS);
    const store = resuming(new FakeStore({ name: "follower" }));
    const archive = await open([store]);
    await archive.append([batch(10, 11)]);
    await archive.append([batch(11, 12)]);
    expect(store.told.sort()).toEqual(["cpu_num 9 before append 1", "load_one 0 before append 1"]);
    store.told.length = 0;
    store.starts = 1;
    await archive.append([batch(12, 13)]);
    expect(store.told.sort()).toEqual(["cpu_num 11 before append 3", "load_one 0 before append 3"]);
  });

  test("expired values are not sent", async () => {
    await (await open([new FakeStore({ name: "follower" })])).append([
      rare(0),
      batch(0, 10),
      batch(0, 80, { ...KEY, host: "n2" }),
    ]);
    clock.jumpWall(100 * MINUTE_MS);
    const store = resuming(new FakeStore({ name: "follower" }));
    await (await open([store])).append([batch(81, 82)]);
    expect(store.told.sort()).toEqual(["cpu_num 79 before append 1", "load_one 0 before append 1"]);
  });

  test("a store that is behind receives valid values before it catches up", async () => {
    const store = resuming(new FakeStore({ name: "follower" }));
    const archive = await open([store]);
    await archive.append([rare(0), batch(0, 10)]);
    store.fault = full();
    await archive.append([batch(10, 20)]);
    store.fault = undefined;
    store.told.length = 0;
    await archive.endSpill([]);
    await clock.advance(1);
    await vi.waitFor(() => expect(outputs[0]?.isUpToDate).toBe(true));
    expect(store.told[0]).toMatch(/^cpu_num/);
  });
});
