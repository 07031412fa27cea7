/** Tests how write intervals (the periods during which the file was being written) are derived from samples. */
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { Retention } from "../../../storage/sqlite/retention.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { openTestDatabase, RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

let directory: ReturnType<typeof createTemporaryDirectory>;
let archive: SqliteArchive;
beforeEach(() => {
  directory = createTemporaryDirectory();
  archive = open();
});
afterEach(async () => {
  await archive.close();
  directory.remove();
});

function open(keepMs?: number, clock = new VirtualClock(0)): SqliteArchive {
  const file = join(directory.path, "history.db");
  const db = openTestDatabase(file);
  return new SqliteArchive(db, file, { retention: new Retention(db, { keepMs, clock, log: new RecordingLog() }) });
}

/**
 * Creates a batch for a host.
 * @param times sample times in seconds
 */
function createBatch(host: string, ...times: number[]): SeriesBatch {
  const timesMs = Float64Array.from(times, (timeS) => timeS * 1_000);
  const series = { kind: "number" as const, timesMs, values: timesMs };
  return { key: { cluster: "khab", host, metric: "load_one" }, type: "double", units: "", series };
}

const listIntervals = async () =>
  (await archive.listIntervals()).map(({ fromMs, toMs }) => `${fromMs / 1_000}-${toMs / 1_000}`);

// Each string describes one append: the samples of host a, then "/", then the samples of host b.
test.each<[name: string, appends: string[], intervals: string[]]>([
  ["no samples", [], []],
  ["a single sample", ["100"], []],
  ["consecutive samples", ["100 115 130"], ["100-130"]],
  ["one sample per append", ["100", "115", "130"], ["100-130"]],
  ["samples five minutes apart (no gap)", ["100 400"], ["100-400"]],
  ["samples more than five minutes apart (a gap)", ["100 115 416 430"], ["100-115", "416-430"]],
  ["a gap between two appends", ["100 115", "416 430"], ["100-115", "416-430"]],
  ["a gap covered by another series", ["100 115 416 430 / 110 300 420"], ["100-430"]],
  [
    "old values in the first frame after a shutdown",
    ["100 115", "5000 5015 / 4100", "5030 / 5100"],
    ["100-115", "5000-5030"],
  ],
  ["a late-arriving series with older samples", ["1000 1015", " / 100 115"], ["100-115", "1000-1015"]],
])("derives the intervals from %s", async (_, appends, intervals) => {
  for (const append of appends) {
    const [a = [], b = []] = append.split("/").map((times) => times.trim().split(" ").filter(Boolean).map(Number));
    await archive.append([createBatch("a", ...a), createBatch("b", ...b)]);
  }
  expect(await listIntervals()).toEqual(intervals);
  await archive.close();
  archive = open();
  expect(await listIntervals()).toEqual(intervals);
});

test("leaves the intervals unchanged when an append fails", async () => {
  await archive.append([createBatch("a", 100, 115)]);
  await expect(archive.append([createBatch("a", 130), { ...createBatch("b", 1), type: "string" }])).rejects.toThrow();
  expect(await listIntervals()).toEqual(["100-115"]);
});

test("trims the intervals when retention deletes samples", async () => {
  await archive.append([createBatch("a", 100, 115, 10_000, 10_015, 10_030), createBatch("b", 100, 115)]);
  await archive.close();
  archive = open(3_600_000, new VirtualClock(13_610_000));
  await archive.append([createBatch("a", 13_600, 13_610)]);
  expect(await listIntervals()).toEqual(["10010-10030", "13600-13610"]);
});
