/** Tests that a process with a replica of the collector's memory returns the same responses as the collector. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Collector } from "../../../../collector/collector.js";
import { collectorSchema } from "../../../../collector/config.js";
import type { FrameFeed } from "../../../../collector/samples/log/frame-feed.js";
import { Replica } from "../../../../collector/serve/query-port/replica.js";
import type { DataRequest, DataRequestPort } from "../../../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../../../core/base/log.js";
import { hostKey } from "../../../../core/model/alerts/alert-location.js";
import { NOW } from "../../../../core/wire/query-port/index.js";
import { openForReading } from "../../../../storage/sqlite/database.js";
import { SqliteArchive } from "../../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../../../storage/support/sqlite.js";
import { createTemporaryDirectory } from "../../../storage/support/temporary.js";
import { createFakeHandlers } from "../../../support/fake-handlers.js";
import { MemoryArchive } from "../../../support/memory-archive.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { createQueries, getIndex, makeCollector, makeFrame } from "../../support.js";

const POLL_MS = 15_000;
const clock = new VirtualClock();
const directory = createTemporaryDirectory();
let collector: Collector;
let feed: FrameFeed;
let replica: Replica;
let direct: DataRequestPort;
let polls = 0;

beforeAll(async () => {
  const file = join(directory.path, "history.db");
  const archive = new SqliteArchive(openTestDatabase(file), file);
  collector = makeCollector({ clock, archive });
  await collector.start();
  direct = createFakeHandlers({ history: collector.series.history, queries: createQueries(collector, clock), clock });
  replica = new Replica({
    config: collectorSchema.parse({}),
    instance: collector.instance,
    lastReplayed: collector.lastReplayed,
    archive: new SqliteArchive(openForReading(file), file),
    clock,
    logger: silentLogger,
  });
  // Records are copied, as they would be between two processes.
  feed = collector.createFeed({ append: (type, payload) => replica.apply(type, payload.slice()) });
});

afterAll(async () => {
  await collector.stop();
  directory.remove();
});

async function poll(hosts: readonly string[]): Promise<void> {
  await clock.advance(POLL_MS);
  polls++;
  const timeMs = clock.nowMs();
  const cells = hosts.flatMap((host, i) => [
    [host, "load", i + polls / 4, timeMs] as const,
    [host, 'disk_free{device="sda"}', 100 - polls, timeMs] as const,
    [host, "os", polls < 30 ? "linux" : "bsd", timeMs] as const,
  ]);
  collector.accept(makeFrame(getIndex(collector), { timeMs, cells }));
}

async function spill(): Promise<void> {
  const before = collector.health().counters["spills"] ?? 0;
  collector.requestSpill();
  while ((collector.health().counters["spills"] ?? 0) === before) await clock.advance(100);
}

const [from, to] = [{ agoMs: 20 * 60_000 }, NOW];
const REQUESTS: readonly DataRequest[] = [
  { verb: "query", expression: "load", end: NOW },
  { verb: "query", expression: "sum by (host) (rate(load[5m]))", start: from, end: NOW, stepMs: 60_000 },
  { verb: "query", expression: 'disk_free{device="sda"}', start: from, end: NOW, stepMs: 15_000 },
  { verb: "query", expression: "os[20m]", end: NOW },
  { verb: "series", from, to },
  { verb: "series", from: to, to },
  { verb: "history", cluster: "c", host: "n1", metric: "load", from, to },
  { verb: "history", cluster: "c", host: "n2", from, to, stepMs: 60_000 },
];

/** Sends a request and returns the series in the response, in no particular order. */
async function fetchSeries(port: DataRequestPort, request: DataRequest): Promise<string[]> {
  const { error, build } = await port.handle(request, new AbortController().signal, "");
  const text = [...build()].join("");
  expect(error, text).toBeUndefined();
  const series = [...text.matchAll(/<(SERIES|SAMPLES|BUCKETS) .*?<\/\1>/gs)].map(([found]) => found);
  expect(series, text).not.toEqual([]);
  return series.sort();
}

async function expectSameResponses(): Promise<void> {
  while (feed.next());
  for (const request of REQUESTS) {
    expect(await fetchSeries(replica.dataRequests, request)).toEqual(await fetchSeries(direct, request));
  }
}

test("matches the collector before and after spills while hosts are added and removed", async () => {
  for (let i = 0; i < 8; i++) await poll(["n1", "n2"]);
  await expectSameResponses();
  for (let i = 0; i < 8; i++) await poll(["n1", "n2", "n3"]);
  await expectSameResponses();
  await spill();
  await expectSameResponses();
  for (let i = 0; i < 50; i++) await poll(["n2", "n1", "n4"]);
  collector.forget((_cluster, host) => host === "n3");
  await expectSameResponses();
  await spill();
  await poll(["n1", "n2", "n5"]);
  await expectSameResponses();
});

test("applies the configured limits", async () => {
  const limited = new Replica({
    config: collectorSchema.parse({ limits: { queries: { steps: 9 } } }),
    instance: collector.instance,
    lastReplayed: collector.lastReplayed,
    archive: new MemoryArchive(),
    clock,
    logger: silentLogger,
  });
  const records = collector.createFeed({ append: (type, payload) => limited.apply(type, payload.slice()) });
  while (records.next());
  const request = { verb: "query", expression: "load", start: { agoMs: 9_000 }, end: NOW, stepMs: 1_000 } as const;
  const { build } = await limited.dataRequests.handle(request, new AbortController().signal, "");
  expect([...build()].join("")).toContain("a query can have at most 9 steps, found 10; use a larger step");
});

test("includes host labels assigned by a scheduler", async () => {
  replica.setContext({ alerts: [], places: new Map([[hostKey({ cluster: "c", host: "n1" }), { partition: "gpu" }]]) });
  const found = await fetchSeries(replica.dataRequests, {
    verb: "query",
    expression: 'load{partition="gpu"}',
    end: NOW,
  });
  expect(found).toEqual([expect.stringContaining('VAL="n1"')]);
});
