/** A process with a copy of the collector's memory gives the same answers as the collector. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Collector } from "../../../../collector/collector.js";
import { collectorSchema } from "../../../../collector/config.js";
import type { FrameFeed } from "../../../../collector/samples/log/frame-feed.js";
import { Replica } from "../../../../collector/serve/query-port/replica.js";
import type { Question, QuestionPort } from "../../../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../../../core/base/log.js";
import { hostKey } from "../../../../core/model/alerts/alert-place.js";
import { NOW } from "../../../../core/wire/query-port/index.js";
import { openForReading } from "../../../../storage/sqlite/database.js";
import { SqliteArchive } from "../../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../../../storage/support/sqlite.js";
import { temporaryDirectory } from "../../../storage/support/temporary.js";
import { madeQuestions } from "../../../support/fake-handlers.js";
import { MemoryArchive } from "../../../support/memory-archive.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame, queriesOf } from "../../support.js";

const POLL_MS = 15_000;
const clock = new VirtualClock();
const directory = temporaryDirectory();
let collector: Collector;
let feed: FrameFeed;
let replica: Replica;
let direct: QuestionPort;
let polls = 0;

beforeAll(async () => {
  const file = join(directory.path, "history.db");
  const archive = new SqliteArchive(openTestDatabase(file), file);
  collector = makeCollector({ clock, archive });
  await collector.start();
  direct = madeQuestions({ history: collector.series.history, queries: queriesOf(collector, clock), clock });
  replica = new Replica({
    config: collectorSchema.parse({}),
    instance: collector.instance,
    lastReplayed: collector.lastReplayed,
    archive: new SqliteArchive(openForReading(file), file),
    clock,
    logger: silentLogger,
  });
  // As between two processes, records are copied.
  feed = collector.feed({ append: (type, payload) => replica.take(type, payload.slice()) });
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
  collector.accept(makeFrame(directoryOf(collector), { timeMs, cells }));
}

async function spill(): Promise<void> {
  const before = collector.health().counters["spills"] ?? 0;
  collector.requestSpill();
  while ((collector.health().counters["spills"] ?? 0) === before) await clock.advance(100);
}

const [from, to] = [{ agoMs: 20 * 60_000 }, NOW];
const QUESTIONS: readonly Question[] = [
  { verb: "query", expression: "load", end: NOW },
  { verb: "query", expression: "sum by (host) (rate(load[5m]))", start: from, end: NOW, stepMs: 60_000 },
  { verb: "query", expression: 'disk_free{device="sda"}', start: from, end: NOW, stepMs: 15_000 },
  { verb: "query", expression: "os[20m]", end: NOW },
  { verb: "series", from, to },
  { verb: "series", from: to, to },
  { verb: "history", cluster: "c", host: "n1", metric: "load", from, to },
  { verb: "history", cluster: "c", host: "n2", from, to, stepMs: 60_000 },
];

/** @returns its series, in any order */
async function answerOf(port: QuestionPort, question: Question): Promise<string[]> {
  const { error, build } = await port.answer(question, new AbortController().signal, "");
  const text = [...build()].join("");
  expect(error, text).toBeUndefined();
  const series = [...text.matchAll(/<(SERIES|SAMPLES|BUCKETS) .*?<\/\1>/gs)].map(([found]) => found);
  expect(series, text).not.toEqual([]);
  return series.sort();
}

async function expectSameAnswers(): Promise<void> {
  while (feed.next());
  for (const question of QUESTIONS) {
    expect(await answerOf(replica.questions, question)).toEqual(await answerOf(direct, question));
  }
}

test("before and after spills, with hosts that come and go", async () => {
  for (let i = 0; i < 8; i++) await poll(["n1", "n2"]);
  await expectSameAnswers();
  for (let i = 0; i < 8; i++) await poll(["n1", "n2", "n3"]);
  await expectSameAnswers();
  await spill();
  await expectSameAnswers();
  for (let i = 0; i < 50; i++) await poll(["n2", "n1", "n4"]);
  collector.forget((_cluster, host) => host === "n3");
  await expectSameAnswers();
  await spill();
  await poll(["n1", "n2", "n5"]);
  await expectSameAnswers();
});

test("the limits of the configuration apply", async () => {
  const limited = new Replica({
    config: collectorSchema.parse({ limits: { queries: { steps: 9 } } }),
    instance: collector.instance,
    lastReplayed: collector.lastReplayed,
    archive: new MemoryArchive(),
    clock,
    logger: silentLogger,
  });
  const records = collector.feed({ append: (type, payload) => limited.take(type, payload.slice()) });
  while (records.next());
  const question = { verb: "query", expression: "load", start: { agoMs: 9_000 }, end: NOW, stepMs: 1_000 } as const;
  const { build } = await limited.questions.answer(question, new AbortController().signal, "");
  expect([...build()].join("")).toContain("a query has at most 9 points in time, found 10; ask for a larger step");
});

test("labels that a scheduler gives to hosts", async () => {
  replica.setContext({ alerts: [], places: new Map([[hostKey({ cluster: "c", host: "n1" }), { partition: "gpu" }]]) });
  const found = await answerOf(replica.questions, { verb: "query", expression: 'load{partition="gpu"}', end: NOW });
  expect(found).toEqual([expect.stringContaining('VAL="n1"')]);
});
