/** PromQL over a whole collector and its archive. */

import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { Queries } from "../../../collector/history/queries.js";
import type { SeriesSource } from "../../../collector/history/series-source.js";
import { OWN_SOURCE } from "../../../collector/ingest/own-series.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { Matcher } from "../../../core/promql/ast.js";
import { ownHostName } from "../../../core/promql/host-labels.js";
import { Labels } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { type Answer, DEFAULT_QUERY_LIMITS } from "../../../core/promql/run.js";
import { NOW } from "../../../core/wire/query-port/index.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../../storage/support/sqlite.js";
import { temporaryDirectory } from "../../storage/support/temporary.js";
import { madeQuestions } from "../../support/fake-handlers.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector, makeFrame, meta, queriesOf } from "../support.js";

const clock = new VirtualClock();
const T = clock.nowMs();
const DAY_START_MS = T - 26 * HOUR_MS;
const directory = temporaryDirectory();
let collector: Collector;

beforeAll(async () => {
  const file = join(directory.path, "history.db");
  const archive = new SqliteArchive(openTestDatabase(file), file);
  // Ten minutes apart, as in an old RRD file.
  const timesMs = Float64Array.from({ length: 7 }, (_, i) => T - 7_200_000 + i * 600_000);
  const series = { kind: "number", timesMs, values: timesMs.map((_, i) => i) } as const;
  await archive.append([{ key: { cluster: "c", host: "old", metric: "load" }, type: "float", units: "", series }]);
  // Two hours on and one off, for a day.
  const all = Array.from({ length: 5_760 }, (_, i) => DAY_START_MS + i * 15_000);
  const onMs = Float64Array.from(all.filter((timeMs) => (timeMs - DAY_START_MS) % (3 * HOUR_MS) < 2 * HOUR_MS));
  const nightly = { kind: "number", timesMs: onMs, values: onMs.map(() => 1) } as const;
  const key = { cluster: "c", host: "nightly", metric: "load" };
  await archive.append([{ key, type: "float", units: "", series: nightly }]);
  collector = makeCollector({ clock, archive, config: { labels: { rack: { r1: ["n[1-2]", "old"] } } } });
  await collector.start();
  tells("c", 0, {
    "n1 load": 1,
    "n2 load": 2,
    "n1 bare": 7,
    "n1 os": "linux",
    "n2 os": "linux",
    "n1 jobs": "4711 83.7 512;",
  });
  tells("d", 0, { "n1 load": 3, "n3 os": 4 });
  tells("c", 60, { "n1 load": 5, "n1 os": "bsd" });
  tells(SELF_CLUSTER, 0, { [`${ownHostName(Labels.of({ source: "a" }))} source_up`]: 1 });
  tells(SELF_CLUSTER, 0, { [`${ownHostName(Labels.of({ cluster: "c", host: "n1" }))} up`]: 1 });
});

afterAll(() => directory.remove());

const METAS: Readonly<Record<string, Partial<MetricMeta>>> = {
  load: { tmaxS: 60 },
  bare: { tmaxS: 0 },
  os: { tmaxS: 1_200 },
};

function tells(cluster: string, atS: number, values: Readonly<Record<string, number | string>>): void {
  const source = cluster === SELF_CLUSTER ? OWN_SOURCE : "a";
  const index = collector.index(cluster, source);
  if (index === undefined) throw new Error(`the collector rejects cluster ${cluster}`);
  const timeMs = T + atS * 1_000;
  const cells = Object.entries(values).map(([key, value]) => {
    const [host = "", metric = ""] = key.split(" ");
    const isText = typeof value === "string";
    const [row, column] = [index.row(host), index.column(metric, isText ? "text" : "number")];
    index.describeMetric(row, column, meta(metric, { type: isText ? "string" : "float", ...METAS[metric] }));
    return [host, metric, value, timeMs] as const;
  });
  collector.accept(makeFrame(index, { timeMs, source, cells }));
}

/** "c n1 r1 5": the values of the labels, then the value of the series. */
async function ask(text: string, atS: number, queries = queriesOf(collector, clock)): Promise<string[]> {
  const atMs = T + atS * 1_000;
  const { value } = await queries.query({ expression: parseQuery(text), startMs: atMs, endMs: atMs, stepMs: 1 });
  return shownAt(value, 0, 1);
}

function shownAt(value: Answer["value"], step: number, steps: number): string[] {
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const { rows, values, present } = value;
  const shown = rows.labels.map((labels, row) => {
    const texts = [...labels.entries()].map(([, label]) => label);
    const cell = row * steps + step;
    return present[cell] === 1 ? [[...texts, values[cell]].join(" ")] : [];
  });
  return shown.flat().sort();
}

test.each<[query: string, atS: number, answer: string[]]>([
  ["load", 0, ["c n1 r1 1", "c n2 r1 2", "d n1 r1 3"]],
  ["load", 60, ["c n1 r1 5", "c n2 r1 2", "d n1 r1 3"]],
  ["load", -1, []],
  ['load{cluster="d"}', 0, ["d n1 r1 3"]],
  ['load{cluster!="d"}', 0, ["c n1 r1 1", "c n2 r1 2"]],
  ['load{host="n1"}', 0, ["c n1 r1 1", "d n1 r1 3"]],
  ['load{host=~"n2|x"}', 0, ["c n2 r1 2"]],
  ['load{host=""}', 0, []],
  ['load{rack="r2"}', 0, []],
  ['{__name__=~"lo.*|bare",host="n1",cluster="c"}', 0, ["c n1 r1 1", "c n1 r1 7"]],
  ["lod", 0, []],
  // Four times the metric's TMAX.
  ['load{host="n2"}', 239, ["c n2 r1 2"]],
  ['load{host="n2"}', 240, []],
  // It has no TMAX.
  ["bare", 299, ["c n1 r1 7"]],
  ["bare", 300, []],
  // Only the archive knows the host, and its averages apply until the next one.
  ["load", -3_600, ["c old r1 6"]],
  ['load{host=~"n1|old"}', -3_600, ["c old r1 6"]],
  ['load{host=~"n1|old",host!="n1"}', 0, []],
  ["count_over_time(load[1h:5m])", -3_600, ["c old r1 12"]],
  ["os", 59, ["c n1 r1 linux 1", "c n2 r1 linux 1", "d n3 4"]],
  ["os", 60, ["c n1 r1 bsd 1", "c n2 r1 linux 1", "d n3 4"]],
  ['os{value="linux"}', 60, ["c n2 r1 linux 1"]],
  ['os{value=""}', 60, ["d n3 4"]],
  ["os", 4_799, ["c n1 r1 bsd 1", "c n2 r1 linux 1", "d n3 4"]],
  ["os", 4_800, ["c n1 r1 bsd 1"]],
  // A new text each time, so it is not a series.
  ["jobs", 0, []],
  ["source_up", 599, ["a 1"]],
  ["source_up", 600, []],
  // Our own series about a host have the host's labels.
  ['up{cluster="c"}', 0, ["c n1 r1 1"]],
  ["count by (rack) (up)", 0, ["r1 1"]],
  ["load unless up", 0, ["c n2 r1 2", "d n1 r1 3"]],
  ['up{cluster="d"}', 0, []],
  ['up * on(host) group_right load{cluster="c"}', 60, ["c n1 r1 5"]],
])("%s at %d s", async (query, atS, answer) => {
  expect(await ask(query, atS)).toEqual(answer);
});

test.each([
  ["load", -600, 600, 70],
  ["load", -60, 400, 20],
  ["sum by (cluster) (load)", -60, 400, 20],
  ["os", 0, 7_000, 700],
  ["source_up", -100, 700, 100],
])("%s from %d to %d s, every %d s: the values that apply at each time", async (query, fromS, toS, stepS) => {
  const [startMs, endMs] = [T + fromS * 1_000, T + toS * 1_000];
  const range = { expression: parseQuery(query), startMs, endMs, stepMs: stepS * 1_000 };
  const { value, timesMs } = await queriesOf(collector, clock).query(range);
  const shown = Array.from(timesMs, (_, step) => shownAt(value, step, timesMs.length));
  const alone = await Promise.all(Array.from(timesMs, (timeMs) => ask(query, (timeMs - T) / 1_000)));
  expect(shown).toEqual(alone);
  expect(new Set(alone.map(String)).size).toBeGreaterThan(1);
});

test("a value seen once counts for each poll while it applies", async () => {
  expect(await ask('count_over_time(load{host="n2"}[1m])', 120)).toEqual(["c n2 r1 4"]);
});

test.each([0, 1, 2, 3, 4, 5, 6, 7])(
  "rows ten minutes apart have no gaps in steps of a minute, from minute %i",
  async (minute) => {
    const startMs = T - 7_200_000 + minute * 60_000;
    const query = { expression: parseQuery('load{host="old"}'), startMs, endMs: startMs + 50 * 60_000, stepMs: 60_000 };
    const { value } = await queriesOf(collector, clock).query(query);
    if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
    expect([...value.present]).toEqual(new Array(51).fill(1));
  },
);

test("a chart shows the hours in which a host was off, although few of the samples are read", async () => {
  const expression = parseQuery("load");
  const startMs = Math.ceil(DAY_START_MS / 360_000) * 360_000;
  const { value } = await queriesOf(collector, clock).query({
    expression,
    startMs,
    endMs: startMs + 21 * HOUR_MS,
    stepMs: 360_000,
  });
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const row = value.rows.labels.findIndex((labels) => labels.get("host") === "nightly");
  const shown = Array.from({ length: 21 }, (_, hour) => value.present[row * 211 + hour * 10 + 5]);
  expect(shown).toEqual(Array.from({ length: 21 }, (_, hour) => (hour % 3 === 2 ? 0 : 1)));
});

test("a range alone gives the samples that functions over it see", async () => {
  const atMs = T + 120_000;
  const expression = parseQuery('load{host="n2"}[1m]');
  const { value } = await queriesOf(collector, clock).query({ expression, startMs: atMs, endMs: atMs, stepMs: 1 });
  if (value.kind !== "matrix") throw new Error("no matrix");
  const seen = value.series.map(({ labels, timesMs, values }) => [
    labels.get("host"),
    Array.from(timesMs, (timeMs) => (timeMs - T) / 1_000),
    [...values],
  ]);
  expect(seen).toEqual([["n2", [75, 90, 105, 120], [2, 2, 2, 2]]]);
});

test.each<[selectors: string[], names: string[]]>([
  [["load"], ["load c n1 r1", "load c n2 r1", "load d n1 r1"]],
  [["os"], ["os c n1 r1 bsd", "os c n2 r1 linux", "os d n3"]],
  [['{value="bsd"}'], ["os c n1 r1 bsd"]],
  [['{host="n1",cluster="c"}'], ["bare c n1 r1", "load c n1 r1", "os c n1 r1 bsd", "up c n1 r1"]],
  [
    ["bare", 'bare{host="n1"}', "source_up"],
    ["bare c n1 r1", "source_up a"],
  ],
  [["lod"], []],
])("names of %j", async (selectors, expected) => {
  const matchers = selectors.map((text) => {
    const expression = parseQuery(text);
    return expression.kind === "selector" ? expression.matchers : [];
  });
  expect(await namesIn(matchers, T, T + 60_000)).toEqual(expected);
});

async function namesIn(matchers: readonly (readonly Matcher[])[], fromMs: number, toMs: number): Promise<string[]> {
  const names = await queriesOf(collector, clock).series(matchers, fromMs, toMs);
  return names.map(({ name, labels }) => [name, ...[...labels.entries()].map(([, value]) => value)].join(" ")).sort();
}

/** nightly reported until 2 h before T, old until 1 h before it, and the others since T. */
test.each<[range: string, fromH: number, toH: number, expected: string[]]>([
  ["since they report", 0, 1, ["c n1 r1", "c n2 r1", "d n1 r1"]],
  ["now", 0, 0, ["c n1 r1", "c n2 r1", "d n1 r1"]],
  ["of a day", -24, 1, ["c n1 r1", "c n2 r1", "c nightly", "c old r1", "d n1 r1"]],
  ["before all others", -24, -10, ["c nightly"]],
  ["when only one did", -1.5, -1, ["c old r1"]],
  ["after their values have expired", 1, 2, []],
])("names of hosts %s: those that had a value then", async (_, fromH, toH, expected) => {
  const matchers = [{ label: "__name__", operator: "=", value: "load" }] as const;
  const found = await namesIn([matchers], T + fromH * HOUR_MS, T + toH * HOUR_MS);
  expect(found).toEqual(expected.map((labels) => `load ${labels}`));
});

test.each<[limits: object, message: string | undefined]>([
  [{ seriesMax: 3 }, undefined],
  [{ seriesMax: 2 }, "more than 2 series match; name a cluster, a host or a metric"],
  [{ samplesMax: 100 }, undefined],
  [{ samplesMax: 3 }, "more than 3 samples; ask for a shorter range or fewer series"],
])("with %j", async (changed, message) => {
  const limits = { ...DEFAULT_QUERY_LIMITS, ...changed };
  const queries = new Queries(collector.series, clock, limits);
  const failure = await ask("load", 60, queries).then(
    () => undefined,
    (error: Error) => error.message,
  );
  expect(failure).toBe(message);
});

test("listing series takes no longer than a query may", async () => {
  const stuck = { namesIn: () => new Promise(() => {}) } as unknown as SeriesSource;
  const own = new VirtualClock();
  const questions = madeQuestions({ queries: new Queries(stuck, own), clock: own });
  const asked = questions.answer({ verb: "series", from: NOW, to: NOW }, new AbortController().signal, "");
  await own.advance(DEFAULT_QUERY_LIMITS.timeoutMs);
  const { error, build } = await asked;
  expect([error, ...build()]).toEqual(["unavailable", expect.stringContaining("longer than 30 s")]);
  expect(own.pendingTimers).toBe(0);
});
