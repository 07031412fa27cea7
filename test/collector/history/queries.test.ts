/** Tests PromQL against a full collector and its archive. */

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
import { encodeOwnHostName } from "../../../core/promql/host-labels.js";
import { Labels } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { DEFAULT_QUERY_LIMITS, type QueryResult } from "../../../core/promql/run.js";
import { NOW } from "../../../core/wire/query-port/index.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../../storage/support/sqlite.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { createFakeHandlers } from "../../support/fake-handlers.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createQueries, makeCollector, makeFrame, meta } from "../support.js";

const clock = new VirtualClock();
const T = clock.nowMs();
const DAY_START_MS = T - 26 * HOUR_MS;
const directory = createTemporaryDirectory();
let collector: Collector;

beforeAll(async () => {
  const file = join(directory.path, "history.db");
  const archive = new SqliteArchive(openTestDatabase(file), file);
  // The samples are ten minutes apart, as in an old RRD file.
  const timesMs = Float64Array.from({ length: 7 }, (_, i) => T - 7_200_000 + i * 600_000);
  const series = { kind: "number", timesMs, values: timesMs.map((_, i) => i) } as const;
  await archive.append([{ key: { cluster: "c", host: "old", metric: "load" }, type: "float", units: "", series }]);
  // Throughout the day, the host alternates between two hours on and one hour off.
  const all = Array.from({ length: 5_760 }, (_, i) => DAY_START_MS + i * 15_000);
  const onMs = Float64Array.from(all.filter((timeMs) => (timeMs - DAY_START_MS) % (3 * HOUR_MS) < 2 * HOUR_MS));
  const nightly = { kind: "number", timesMs: onMs, values: onMs.map(() => 1) } as const;
  const key = { cluster: "c", host: "nightly", metric: "load" };
  await archive.append([{ key, type: "float", units: "", series: nightly }]);
  collector = makeCollector({ clock, archive, config: { labels: { rack: { r1: ["n[1-2]", "old"] } } } });
  await collector.start();
  deliver("c", 0, {
    "n1 load": 1,
    "n2 load": 2,
    "n1 bare": 7,
    "n1 os": "linux",
    "n2 os": "linux",
    "n1 jobs": "4711 83.7 512;",
  });
  deliver("d", 0, { "n1 load": 3, "n3 os": 4 });
  deliver("c", 60, { "n1 load": 5, "n1 os": "bsd" });
  deliver(SELF_CLUSTER, 0, { [`${encodeOwnHostName(Labels.of({ source: "a" }))} source_up`]: 1 });
  deliver(SELF_CLUSTER, 0, { [`${encodeOwnHostName(Labels.of({ cluster: "c", host: "n1" }))} up`]: 1 });
});

afterAll(() => directory.remove());

const METAS: Readonly<Record<string, Partial<MetricMeta>>> = {
  load: { tmaxS: 60 },
  bare: { tmaxS: 0 },
  os: { tmaxS: 1_200 },
};

function deliver(cluster: string, atS: number, values: Readonly<Record<string, number | string>>): void {
  const source = cluster === SELF_CLUSTER ? OWN_SOURCE : "a";
  const index = collector.index(cluster, source);
  if (index === undefined) throw new Error(`the collector rejects cluster ${cluster}`);
  const timeMs = T + atS * 1_000;
  const cells = Object.entries(values).map(([key, value]) => {
    const [host = "", metric = ""] = key.split(" ");
    const isText = typeof value === "string";
    const [row, column] = [index.row(host), index.column(metric, isText ? "text" : "number")];
    index.setMetricMeta(row, column, meta(metric, { type: isText ? "string" : "float", ...METAS[metric] }));
    return [host, metric, value, timeMs] as const;
  });
  collector.accept(makeFrame(index, { timeMs, source, cells }));
}

/** Evaluates a query and formats each series as its label values followed by its sample value, such as "c n1 r1 5". */
async function runQuery(text: string, atS: number, queries = createQueries(collector, clock)): Promise<string[]> {
  const atMs = T + atS * 1_000;
  const { value } = await queries.query({ expression: parseQuery(text), startMs: atMs, endMs: atMs, stepMs: 1 });
  return formatAtStep(value, 0, 1);
}

function formatAtStep(value: QueryResult["value"], step: number, steps: number): string[] {
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const { rows, values, present } = value;
  const formatted = rows.labels.map((labels, row) => {
    const texts = [...labels.entries()].map(([, label]) => label);
    const cell = row * steps + step;
    return present[cell] === 1 ? [[...texts, values[cell]].join(" ")] : [];
  });
  return formatted.flat().sort();
}

test.each<[query: string, atS: number, expectedLines: string[]]>([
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
  // A value is valid for four times the metric's TMAX.
  ['load{host="n2"}', 239, ["c n2 r1 2"]],
  ['load{host="n2"}', 240, []],
  // This metric has no TMAX.
  ["bare", 299, ["c n1 r1 7"]],
  ["bare", 300, []],
  // This host exists only in the archive, where each average remains valid until the next one.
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
  // This metric has a different string value each time, so it does not produce a series.
  ["jobs", 0, []],
  ["source_up", 599, ["a 1"]],
  ["source_up", 600, []],
  // Internal series about a host have the host's labels.
  ['up{cluster="c"}', 0, ["c n1 r1 1"]],
  ["count by (rack) (up)", 0, ["r1 1"]],
  ["load unless up", 0, ["c n2 r1 2", "d n1 r1 3"]],
  ['up{cluster="d"}', 0, []],
  ['up * on(host) group_right load{cluster="c"}', 60, ["c n1 r1 5"]],
])("evaluates %s at %d s", async (query, atS, expectedLines) => {
  expect(await runQuery(query, atS)).toEqual(expectedLines);
});

test.each([
  ["load", -600, 600, 70],
  ["load", -60, 400, 20],
  ["sum by (cluster) (load)", -60, 400, 20],
  ["os", 0, 7_000, 700],
  ["source_up", -100, 700, 100],
])(
  "evaluating %s from %d to %d s with a step of %d s returns the value in effect at each step",
  async (query, fromS, toS, stepS) => {
    const [startMs, endMs] = [T + fromS * 1_000, T + toS * 1_000];
    const range = { expression: parseQuery(query), startMs, endMs, stepMs: stepS * 1_000 };
    const { value, timesMs } = await createQueries(collector, clock).query(range);
    const formatted = Array.from(timesMs, (_, step) => formatAtStep(value, step, timesMs.length));
    const instantResults = await Promise.all(Array.from(timesMs, (timeMs) => runQuery(query, (timeMs - T) / 1_000)));
    expect(formatted).toEqual(instantResults);
    expect(new Set(instantResults.map(String)).size).toBeGreaterThan(1);
  },
);

test("counts a single sample once per poll for as long as it is valid", async () => {
  expect(await runQuery('count_over_time(load{host="n2"}[1m])', 120)).toEqual(["c n2 r1 4"]);
});

test.each([0, 1, 2, 3, 4, 5, 6, 7])(
  "archive rows ten minutes apart produce no gaps at a one-minute step (starting at minute %i)",
  async (minute) => {
    const startMs = T - 7_200_000 + minute * 60_000;
    const query = { expression: parseQuery('load{host="old"}'), startMs, endMs: startMs + 50 * 60_000, stepMs: 60_000 };
    const { value } = await createQueries(collector, clock).query(query);
    if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
    expect([...value.present]).toEqual(new Array(51).fill(1));
  },
);

test("a chart shows gaps for the hours when a host was off, even though only a few samples are read", async () => {
  const expression = parseQuery("load");
  const startMs = Math.ceil(DAY_START_MS / 360_000) * 360_000;
  const { value } = await createQueries(collector, clock).query({
    expression,
    startMs,
    endMs: startMs + 21 * HOUR_MS,
    stepMs: 360_000,
  });
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const row = value.rows.labels.findIndex((labels) => labels.get("host") === "nightly");
  const formatted = Array.from({ length: 21 }, (_, hour) => value.present[row * 211 + hour * 10 + 5]);
  expect(formatted).toEqual(Array.from({ length: 21 }, (_, hour) => (hour % 3 === 2 ? 0 : 1)));
});

test("a bare range selector returns the same samples that are passed to range functions", async () => {
  const atMs = T + 120_000;
  const expression = parseQuery('load{host="n2"}[1m]');
  const { value } = await createQueries(collector, clock).query({ expression, startMs: atMs, endMs: atMs, stepMs: 1 });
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
])("lists the series names for %j", async (selectors, expected) => {
  const matchers = selectors.map((text) => {
    const expression = parseQuery(text);
    return expression.kind === "selector" ? expression.matchers : [];
  });
  expect(await listNames(matchers, T, T + 60_000)).toEqual(expected);
});

async function listNames(matchers: readonly (readonly Matcher[])[], fromMs: number, toMs: number): Promise<string[]> {
  const names = await createQueries(collector, clock).series(matchers, fromMs, toMs);
  return names.map(({ name, labels }) => [name, ...[...labels.entries()].map(([, value]) => value)].join(" ")).sort();
}

/** The host "nightly" reported until 2 h before T, "old" until 1 h before T, and the others since T. */
test.each<[range: string, fromH: number, toH: number, expected: string[]]>([
  ["since they began reporting", 0, 1, ["c n1 r1", "c n2 r1", "d n1 r1"]],
  ["now", 0, 0, ["c n1 r1", "c n2 r1", "d n1 r1"]],
  ["over a day", -24, 1, ["c n1 r1", "c n2 r1", "c nightly", "c old r1", "d n1 r1"]],
  ["before all others", -24, -10, ["c nightly"]],
  ["when only one host reported", -1.5, -1, ["c old r1"]],
  ["after their values have expired", 1, 2, []],
])("lists the hosts that had a value in a time range: %s", async (_, fromH, toH, expected) => {
  const matchers = [{ label: "__name__", operator: "=", value: "load" }] as const;
  const found = await listNames([matchers], T + fromH * HOUR_MS, T + toH * HOUR_MS);
  expect(found).toEqual(expected.map((labels) => `load ${labels}`));
});

test.each<[limits: object, message: string | undefined]>([
  [{ seriesMax: 3 }, undefined],
  [{ seriesMax: 2 }, "more than 2 series match; specify a cluster, a host or a metric"],
  [{ samplesMax: 100 }, undefined],
  [{ samplesMax: 3 }, "more than 3 samples; use a shorter range or select fewer series"],
])("enforces the limits %j", async (changed, message) => {
  const limits = { ...DEFAULT_QUERY_LIMITS, ...changed };
  const queries = new Queries(collector.series, clock, limits);
  const failure = await runQuery("load", 60, queries).then(
    () => undefined,
    (error: Error) => error.message,
  );
  expect(failure).toBe(message);
});

test("listing series is subject to the query timeout", async () => {
  const stuck = { listNamesInRange: () => new Promise(() => {}) } as unknown as SeriesSource;
  const stuckClock = new VirtualClock();
  const handlers = createFakeHandlers({ queries: new Queries(stuck, stuckClock), clock: stuckClock });
  const pending = handlers.handle({ verb: "series", from: NOW, to: NOW }, new AbortController().signal, "");
  await stuckClock.advance(DEFAULT_QUERY_LIMITS.timeoutMs);
  const { error, build } = await pending;
  expect([error, ...build()]).toEqual(["unavailable", expect.stringContaining("longer than 30 s")]);
  expect(stuckClock.pendingTimers).toBe(0);
});
