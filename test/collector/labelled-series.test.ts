/** Metrics with labels of their own, from frames to queries; Ganglia's documents have no place for them. */
import { beforeAll, describe, expect, test } from "vitest";
import type { Collector } from "../../collector/collector.js";
import { GangliaAnswers } from "../../collector/serve/ganglia/responses.js";
import { selectPath } from "../../collector/serve/ganglia/selection.js";
import { columnName } from "../../core/model/hosts/column-name.js";
import { DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame, meta, queriesOf } from "./support.js";

const clock = new VirtualClock();
const T = clock.nowMs();
const EVERY_MS = 15_000;
const STEPS = 40;
const CPU = columnName("temp", [["name", "CPU1 Temp"]]);
const INLET = columnName("temp", [["name", "Inlet"]]);
const RACK = columnName("slots", [["rack", "r1"]]);
const idle = (cpu: number) => columnName("cpu_seconds_total", [["cpu", String(cpu)], ["mode", "idle"]]); // biome-ignore format: one glance
const user = columnName("cpu_seconds_total", [["cpu", "0"], ["mode", "user"]]); // biome-ignore format: one glance
let collector: Collector;

beforeAll(async () => {
  collector = makeCollector({ clock, config: { labels: { rack: { r1: "n1" } } } });
  await collector.start();
  const index = directoryOf(collector);
  for (let i = 0; i <= STEPS; i++) {
    const timeMs = clock.nowMs();
    const values = {
      load_one: i,
      [CPU]: 70 + i / 2,
      [INLET]: 20,
      [RACK]: 7,
      [idle(0)]: i * 15,
      [idle(1)]: i * 7.5,
      [user]: i,
    };
    const sent = Object.entries(values).filter(([metric]) => i < STEPS || metric !== INLET);
    const cells = sent.map(([metric, value]) => ["n1", metric, value, timeMs] as const);
    const frame = makeFrame(index, { timeMs, cells: [...cells, ["n2", CPU, 50, timeMs]] });
    if (i === STEPS)
      frame.pushNumber(index.row("n1"), index.column(INLET, "number"), Number.NaN, timeMs, DECIMALS_CLEARED);
    for (const metric of Object.keys(values)) {
      index.describeMetric(index.row("n1"), index.column(metric, "number"), meta(metric, { tmaxS: 15 }));
    }
    collector.accept(frame);
    if (i < STEPS) await clock.advance(EVERY_MS);
  }
});

async function ask(text: string, atMs = clock.nowMs()): Promise<Record<string, number>> {
  const query = { expression: parseQuery(text), startMs: atMs, endMs: atMs, stepMs: 1 };
  const { value } = await queriesOf(collector, clock).query(query);
  if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
  const { rows, values, present } = value;
  const shown = rows.labels.flatMap((labels, row) => {
    const texts = [...labels.entries()].filter(([name]) => name !== "cluster" && name !== "rack");
    return present[row] === 1 ? [[texts.map(([, text]) => text).join(" "), values[row] as number] as const] : [];
  });
  return Object.fromEntries(shown);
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
])("queries find them by name and labels: %s", async (query, expected) => {
  const found = await ask(query);
  expect(Object.keys(found).sort()).toEqual(Object.keys(expected).sort());
  for (const [series, value] of Object.entries(expected)) expect(found[series]).toBeCloseTo(value);
});

test("a series ends when its exporter no longer has it", async () => {
  expect(await ask('temp{name="Inlet"}', clock.nowMs() - 1)).toEqual({ "n1 Inlet": 20 });
  expect(await ask('temp{name="Inlet"}')).toEqual({});
});

test("names of series have their labels", async () => {
  const found = await queriesOf(collector, clock).series(
    [[{ label: "name", operator: "=", value: "CPU1 Temp" }]],
    T,
    clock.nowMs(),
  );
  expect(found.map(({ name, labels }) => [name, labels.get("host")])).toEqual([["temp", "n1"], ["temp", "n2"]]); // biome-ignore format: one glance
});

test("reading all metrics of a host in one pass gives the same as reading them one by one", async () => {
  const range = { fromMs: T + 60_000, toMs: clock.nowMs() };
  const all = await collector.series.history.readMany({ cluster: "c", host: "n1" }, range);
  expect(all.size).toBe(7);
  for (const [metric, series] of all) {
    expect(series).toEqual(
      await collector.series.history.read({ key: { cluster: "c", host: "n1", metric }, ...range }),
    );
  }
});

describe("Ganglia's documents", () => {
  const document = (path: readonly string[], summary = false) => {
    const answers = new GangliaAnswers(collector, { name: "Top", authority: "" }, clock);
    return [...answers.answer({ path, summary }).build()].join("");
  };

  test.each<[string, readonly string[], boolean]>([
    ["the whole grid", [], false],
    ["a host", ["c", "n1"], false],
    ["the summary", ["c"], true],
  ])("omit them: %s", (_what, path, summary) => {
    const names = [...document(path, summary).matchAll(/<METRICS? NAME="([^"]*)"/g)].map(([, name]) => name);
    expect(names).toEqual(["load_one"]);
  });

  test("do not know them by name either", () => {
    expect(selectPath(collector.views(), ["c", "n1", CPU]).kind).toBe("host");
  });
});
