/** The intervals in which the file was written, as derived from samples. */
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { Retention } from "../../../storage/sqlite/retention.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { KeptLog, openTestDatabase } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";

let directory: ReturnType<typeof temporaryDirectory>;
let archive: SqliteArchive;
beforeEach(() => {
  directory = temporaryDirectory();
  archive = open();
});
afterEach(async () => {
  await archive.close();
  directory.remove();
});

function open(keepMs?: number, clock = new VirtualClock(0)): SqliteArchive {
  const file = join(directory.path, "history.db");
  const db = openTestDatabase(file);
  return new SqliteArchive(db, file, { retention: new Retention(db, { keepMs, clock, log: new KeptLog() }) });
}

/** @param times seconds */
function batch(host: string, ...times: number[]): SeriesBatch {
  const timesMs = Float64Array.from(times, (timeS) => timeS * 1_000);
  const series = { kind: "number" as const, timesMs, values: timesMs };
  return { key: { cluster: "khab", host, metric: "load_one" }, type: "double", units: "", series };
}

const written = async () => (await archive.written()).map(({ fromMs, toMs }) => `${fromMs / 1_000}-${toMs / 1_000}`);

// A string for each append: samples of host a, "/", samples of host b.
test.each<[name: string, appends: string[], intervals: string[]]>([
  ["no samples", [], []],
  ["a single sample", ["100"], []],
  ["consecutive samples", ["100 115 130"], ["100-130"]],
  ["one sample per append", ["100", "115", "130"], ["100-130"]],
  ["five minutes are not a gap", ["100 400"], ["100-400"]],
  ["a longer time is a gap", ["100 115 416 430"], ["100-115", "416-430"]],
  ["a gap between two appends", ["100 115", "416 430"], ["100-115", "416-430"]],
  ["a gap covered by another series", ["100 115 416 430 / 110 300 420"], ["100-430"]],
  [
    "old values of the first frame after a stop",
    ["100 115", "5000 5015 / 4100", "5030 / 5100"],
    ["100-115", "5000-5030"],
  ],
  ["a series that comes later, with older samples", ["1000 1015", " / 100 115"], ["100-115", "1000-1015"]],
])("%s", async (_, appends, intervals) => {
  for (const append of appends) {
    const [a = [], b = []] = append.split("/").map((times) => times.trim().split(" ").filter(Boolean).map(Number));
    await archive.append([batch("a", ...a), batch("b", ...b)]);
  }
  expect(await written()).toEqual(intervals);
  await archive.close();
  archive = open();
  expect(await written()).toEqual(intervals);
});

test("a failed append changes nothing", async () => {
  await archive.append([batch("a", 100, 115)]);
  await expect(archive.append([batch("a", 130), { ...batch("b", 1), type: "string" }])).rejects.toThrow();
  expect(await written()).toEqual(["100-115"]);
});

test("time deleted by retention is removed from the intervals", async () => {
  await archive.append([batch("a", 100, 115, 10_000, 10_015, 10_030), batch("b", 100, 115)]);
  await archive.close();
  archive = open(3_600_000, new VirtualClock(13_610_000));
  await archive.append([batch("a", 13_600, 13_610)]);
  expect(await written()).toEqual(["10010-10030", "13600-13610"]);
});
