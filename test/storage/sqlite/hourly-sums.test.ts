/**
 * Tests that precomputed hourly sums never change a query result. Each result is compared with the result computed from
 * raw samples.
 */
import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { HOURLY_SUMS_HOSTS_MIN, type ManyBucketsQuery, type SeriesBatch } from "../../../core/model/history/archive.js";
import { DAY_MS, HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());
const at = (hour: number) => 20_000 * DAY_MS + hour * HOUR_MS;
const HOSTS = Array.from({ length: HOURLY_SUMS_HOSTS_MIN }, (_, i) => `cn${i}`);

let db: Database.Database;
let archive: SqliteArchive;
let files = 0;

/**
 * Creates a batch for a host. cn0 has enough samples to fill chunks, and the other hosts have one sample every ten
 * minutes.
 */
function createBatch(
  host: string,
  fromHour: number,
  toHour: number,
  overrides: Partial<SeriesBatch> = {},
): SeriesBatch {
  const perHour = host === "cn0" ? 240 : 6;
  const length = (toHour - fromHour) * perHour;
  const timesMs = Float64Array.from({ length }, (_, i) => at(fromHour) + (i * HOUR_MS) / perHour);
  const values = timesMs.map((timeMs, i) => (i === 3 ? Number.NaN : ((timeMs / 15_000) % 97) + Number(host.slice(2))));
  const series = { kind: "number", timesMs, values } as const;
  return { key: { cluster: "c", host, metric: "load_one" }, type: "float", units: "", series, ...overrides };
}

const append = (fromHour: number, toHour: number, hosts = HOSTS) =>
  archive.append(hosts.map((host) => createBatch(host, fromHour, toHour)));
const listStoredHours = () =>
  db
    .prepare(`SELECT (start_ms - ${at(0)}) / ${HOUR_MS} FROM hourly ORDER BY 1`)
    .pluck()
    .all();

async function readSums(overrides: Partial<ManyBucketsQuery>) {
  const query = { cluster: "c", metric: "load_one", fromMs: at(0), toMs: at(8), stepMs: HOUR_MS, cellsMax: 1e6 };
  const { names, table } = await archive.bucketMany({ ...query, ...overrides });
  const formatRow = (cells: Uint32Array | Float64Array, row: number) =>
    cells.subarray(row * table.steps, (row + 1) * table.steps).join();
  return Object.fromEntries(
    names.map((name, row) => [name, `${formatRow(table.counts, row)} ${formatRow(table.sums, row)}`]),
  );
}

const expectSame = async (overrides: Partial<ManyBucketsQuery> = {}) =>
  expect(await readSums({ ...overrides, isMeanOnly: true })).toEqual(await readSums(overrides));

function open(): void {
  const file = join(directory.path, `${files}.db`);
  db = openTestDatabase(file);
  archive = new SqliteArchive(db, file);
}

// cn1 is silent from hour 2 on.
beforeEach(async () => {
  files++;
  open();
  await append(0, 2);
  await append(2, 5, HOSTS.toSpliced(1, 1));
  await append(5, 6, HOSTS.toSpliced(1, 1));
});
afterEach(() => archive.close());

test("precomputes sums for completed hours and reads them instead of the raw samples", async () => {
  const expected = await readSums({ toMs: at(4) });
  db.exec("DELETE FROM chunk; DELETE FROM tail");
  expect([listStoredHours(), Object.keys(expected)]).toEqual([[0, 1, 2, 3], HOSTS]);
  expect(await readSums({ toMs: at(4), isMeanOnly: true })).toEqual(expected);
});

test.each<[string, Partial<ManyBucketsQuery>]>([
  ["a mix of stored and more recent hours", {}],
  ["partial hours", { fromMs: at(0.5), toMs: at(3.5) }],
  ["multi-hour steps", { stepMs: 3 * HOUR_MS }],
  ["steps that are not whole hours", { stepMs: 1.5 * HOUR_MS }],
  ["a period in which a host was silent", { fromMs: at(2), toMs: at(4) }],
  ["a series that ends earlier", { endsMs: new Map([["cn2", at(2.5)]]) }],
  ["a single host", { host: "cn2" }],
])("returns the same result as the raw samples for %s", (_, query) => expectSame(query));

test("late samples invalidate the sums for their hour and all later hours until the next hour is stored, even across a restart", async () => {
  await archive.close();
  open();
  await append(7, 8, ["cn2"]);
  await append(2.5, 3, ["cn1"]);
  expect(listStoredHours()).toEqual([0, 1]);
  await expectSame();
  await append(8, 9, ["cn2"]);
  expect(listStoredHours()).toEqual([0, 1, 2, 3, 4, 5, 6]);
  await expectSame();
});

test("deletes hourly sums once their samples are deleted, and omits deleted series", async () => {
  db.exec("DELETE FROM chunk");
  await append(6, 9);
  db.exec("DELETE FROM series WHERE host = 'cn2'");
  await append(9, 10, ["cn3"]);
  expect(listStoredHours()[0]).toBeGreaterThan(1);
  await expectSame({ fromMs: at(5) });
  expect(await readSums({ isMeanOnly: true })).not.toHaveProperty("cn2");
});

test("corrupt samples do not block appends and are not recorded as a gap", async () => {
  db.exec("UPDATE tail SET blob = x'0200ff' WHERE series_id = 5");
  await append(7, 8, ["cn2"]);
  expect(listStoredHours()).toEqual([0, 1, 2, 3]);
  await expect(readSums({ isMeanOnly: true })).rejects.toMatchObject({ code: "storage-corrupt" });
});

test("does not store sums for small clusters, constant metrics or labeled metrics", async () => {
  db.exec("DROP TABLE hourly; DELETE FROM series WHERE host = 'cn1'");
  const others = HOSTS.flatMap((host) => [
    createBatch(host, 7, 8, { key: { cluster: "c", host, metric: "cpu_num" }, slope: "zero" }),
    createBatch(host, 7, 8, { key: { cluster: "c", host, metric: 'used{mount="/"}' } }),
  ]);
  await archive.append(others);
  expect(db.prepare("SELECT name FROM sqlite_schema").pluck().all()).not.toContain("hourly");
  await expectSame();
});
