/**
 * Tests metrics that have their own labels, end to end from frames to queries. Ganglia XML cannot represent such
 * metrics.
 */
import { beforeAll, describe, expect, test } from "vitest";
import type { Collector } from "../../collector/collector.js";
import { GangliaHandler } from "../../collector/serve/ganglia/ganglia-handler.js";
import { selectPath } from "../../collector/serve/ganglia/selection.js";
import { formatColumnName } from "../../core/model/hosts/column-name.js";
import { DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { createQueries, getIndex, makeCollector, makeFrame, meta } from "./support.js";

const clock = new VirtualClock();
const T = clock.nowMs();
const EVERY_MS = 15_000;
const STEPS = 40;
const CPU = formatColumnName("temp", [["name", "CPU1 Temp"]]);
const INLET = formatColumnName("temp", [["name", "Inlet"]]);
const RACK = formatColumnName("slots", [["rack", "r1"]]);
const getIdleColumnName = (cpu: number) => formatColumnName("cpu_seconds_total", [["cpu", String(cpu)], ["mode", "idle"]]); // biome-ignore format: easier to read on one line
const user = formatColumnName("cpu_seconds_total", [["cpu", "0"], ["mode", "user"]]); // biome-ignore format: easier to read on one line
let collector: Collector;

beforeAll(async () => {
  collector = makeCollector({ clock, config: { labels: { rack: { r1: "n1" } } } });
  await collector.start();
  const index = getIndex(collector);
  for (let i = 0; i <= STEPS; i++) {
    const timeMs = clock.nowMs();
    const values = {
      load_one: i,
      [CPU]: 70 + i / 2,
      [INLET]: 20,
      [RACK]: 7,
      [getIdleColumnName(0)]: i * 15,
      [getIdleColumnName(1)]: i * 7.5,
      [user]: i,
    };
    const sent = Object.entries(values).filter(([metric]) => i < STEPS || metric !== INLET);
    const cells = sent.map(([metric, value]) => ["n1", metric, value, timeMs] as const);
    const frame = makeFrame(index, { timeMs, cells: [...cells, ["n2", CPU, 50, timeMs]] });
    if (i === STEPS)
      frame.pushNumber(index.row("n1"), index.column(INLET, "number"), Number.NaN, timeMs, DECIMALS_CLEARED);
    for (const metric of Object.keys(values)) {
      index.setMetricMeta(index.row("n1"), index.column(metric, "number"), meta(metric, { tmaxS: 15 }));
    }
    collector.accept(frame);
    if (i < STEPS) await clock.advance(EVERY_MS);
  }
});

async function runQuery(text: string, atMs = clock.nowMs()): Promise<Record<string, number>> {
  const query = { expression: parseQuery(text), startMs: atMs, endMs: atMs, stepMs: 1 };
  const { value } = await createQueries(collector, clock).query(query);
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const { rows, values, present } = value;
  const entries = rows.labels.flatMap((labels, row) => {
    const texts = [...labels.entries()].filter(([name]) => name !== "cluster" && name !== "rack");
    return present[row] === 1 ? [[texts.map(([, text]) => text).join(" "), values[row] as number] as const] : [];
  });
  return Object.fromEntries(entries);
}

test.each<[string, Record<string, number>]>([
  ["temp", { "n1 CPU1 Temp": 90, "n2 CPU1 Temp": 50 }],
  ['temp{name="CPU1 Temp",host="n2"}', { "n2 CPU1 Temp": 50 }],
  ['temp{name!~"CPU.*"}', {}],
  ['{name="CPU1 Temp"}', { "n1 CPU1 Temp": 90, "n2 CPU1 Temp": 50 }],
  ["max by (host) (temp) > 80", { n1: 90 }],
  ['rate(cpu_seconds_total{mode="idle"}[5m])', { "0 n1 idle": 1, "1 n1 idle": 0.5 }],
  ['sum by (mode) (rate(cpu_seconds_total{cpu="0"}[5m]))', { idle: 1, user: 1 / 15 }],
  ["slots or load_one", { n1: 7 }],
  ['load_one{mode=""}', { n1: 40 }],
])("selects labelled series by name and labels: %s", async (query, expected) => {
  const found = await runQuery(query);
  expect(Object.keys(found).sort()).toEqual(Object.keys(expected).sort());
  for (const [series, value] of Object.entries(expected)) expect(found[series]).toBeCloseTo(value);
});

test("ends a series when its exporter stops reporting it", async () => {
  expect(await runQuery('temp{name="Inlet"}', clock.nowMs() - 1)).toEqual({ "n1 Inlet": 20 });
  expect(await runQuery('temp{name="Inlet"}')).toEqual({});
});

test("series names include their labels", async () => {
  const found = await createQueries(collector, clock).series(
    [[{ label: "name", operator: "=", value: "CPU1 Temp" }]],
    T,
    clock.nowMs(),
  );
  expect(found.map(({ name, labels }) => [name, labels.get("host")])).toEqual([["temp", "n1"], ["temp", "n2"]]); // biome-ignore format: easier to read on one line
});

test("reading all of a host's metrics in one pass returns the same result as reading them individually", async () => {
  const range = { fromMs: T + 60_000, toMs: clock.nowMs() };
  const all = await collector.series.history.readMany({ cluster: "c", host: "n1" }, range);
  expect(all.size).toBe(7);
  for (const [metric, series] of all) {
    expect(series).toEqual(
      await collector.series.history.read({ key: { cluster: "c", host: "n1", metric }, ...range }),
    );
  }
});

describe("Ganglia XML output", () => {
  const buildDocument = (path: readonly string[], summary = false) => {
    const handler = new GangliaHandler(collector, { name: "Top", authority: "" }, clock);
    return [...handler.handle({ path, summary }).build()].join("");
  };

  test.each<[string, readonly string[], boolean]>([
    ["the whole grid", [], false],
    ["a host", ["c", "n1"], false],
    ["the summary", ["c"], true],
  ])("omits labelled series from %s", (_what, path, summary) => {
    const names = [...buildDocument(path, summary).matchAll(/<METRICS? NAME="([^"]*)"/g)].map(([, name]) => name);
    expect(names).toEqual(["load_one"]);
  });

  test("does not expose labelled series when they are requested by name", () => {
    expect(selectPath(collector.views(), ["c", "n1", CPU]).kind).toBe("host");
  });
});
