/**
 * Tests replays with data from a real collector, which was started some time after the beginning of the requested
 * range.
 */

import { expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import { systemClock } from "../../../core/base/clock.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { type TriggerConfig, triggersSchema } from "../../../triggers/config.js";
import { type RangeQuery, replayTrigger } from "../../../triggers/replay/replay.js";
import { createQueries, makeCollector, makeFrame, meta } from "../../collector/support.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const POLL_MS = 15_000;
/**
 * Time from the start of the requested range to the start of the history. The value is deliberately not round, because
 * the two times are unrelated in practice.
 */
const HISTORY_OFFSET_MS = 1_381 * MINUTE_MS;

/**
 * Runs a collector for the given number of minutes. `load` is always 9, no host is ever drained, and `cpu_temp` is sent
 * during the first and last five minutes.
 */
async function recordHistory(minutes: number) {
  const clock = new VirtualClock();
  const collector = makeCollector({ clock, config: { window: "3h" } });
  await collector.start();
  const index = collector.index("c", "a");
  if (index === undefined) throw new Error("the collector rejects the cluster");
  const states = 'door_state{state="available"}';
  for (const metric of ["load", "cpu_temp", states]) {
    index.setMetricMeta(index.row("n1"), index.column(metric, "number"), meta(metric));
  }
  const startMs = clock.nowMs();
  for (let timeMs = startMs; timeMs <= startMs + minutes * MINUTE_MS; timeMs += POLL_MS) {
    const minute = (timeMs - startMs) / MINUTE_MS;
    const isSent = minute < 5 || minute >= minutes - 5;
    const cells = [["n1", "load", 9, timeMs], ["n1", states, 1, timeMs]] as const; // biome-ignore format: keep the row on one line
    const temperature = ["n1", "cpu_temp", 50, timeMs] as const;
    collector.accept(makeFrame(index, { timeMs, source: "a", cells: isSent ? [...cells, temperature] : cells }));
    await clock.advance(POLL_MS);
  }
  return { collector, startMs, endMs: startMs + minutes * MINUTE_MS };
}

function createHistoryQuery(collector: Collector): RangeQuery {
  const queries = createQueries(collector, systemClock);
  return async (text, { fromMs: startMs, toMs: endMs, stepMs }) => {
    const query = { expression: parseQuery(text), startMs, endMs, stepMs };
    const { value, timesMs } = await queries.query(query);
    if (value.kind !== "vector") throw new Error(`a ${value.kind} is no vector`);
    const steps = timesMs.length;
    const getPresence = (row: number) => value.present.slice(row * steps, (row + 1) * steps);
    return value.rows.labels.map((labels, row) => ({ labels, present: getPresence(row) }));
  };
}

test.each<[recordedMinutes: number, trigger: object, incidents: (readonly [from: number, to: number | undefined])[]]>([
  [3, { when: "load > 5", for: "15m" }, []],
  [20, { when: "load > 5", for: "6h" }, []],
  [20, { when: "load > 5", for: "15m" }, [[15, undefined]]],
  [100, { when: "load > 5", for: "15m" }, [[15, undefined]]],
  [20, { when: 'door_state{state="drained"} == 1', for: "7d" }, []],
  [60, { when: 'absent(cpu_temp{host="n1"})', for: "10m" }, [[19, 55]]],
  [20, { when: 'absent(cpu_temp{host="n2"})', for: "10m" }, [[10, undefined]]],
  [20, { when: "load > 5 unless cpu_temp > 90", for: "1h" }, []],
  [20, { when: "gpu_temp > 90 or load > 10", for: "1h" }, []],
])("replays a day with only %i minutes of history: %j", async (minutes, trigger, expected) => {
  const { collector, startMs, endMs } = await recordHistory(minutes);
  const [config] = triggersSchema.parse([{ name: "made", notify: ["ops"], ...trigger }]);
  const fromMs = Math.ceil(startMs / MINUTE_MS) * MINUTE_MS - HISTORY_OFFSET_MS;
  const range = { fromMs, toMs: endMs, stepMs: MINUTE_MS };
  const { knownFromMs, incidents } = await replayTrigger(config as TriggerConfig, range, createHistoryQuery(collector));
  const toMinute = (timeMs = Number.NaN) => Math.floor((timeMs - startMs) / MINUTE_MS);
  expect(toMinute(knownFromMs)).toBe(0);
  expect(incidents.map((entry) => [toMinute(entry.fromMs), entry.toMs && toMinute(entry.toMs)])).toEqual(expected);
  await collector.stop();
});

test("finds no history for metrics that no host sends", async () => {
  const { collector, endMs } = await recordHistory(20);
  for (const when of ["gpu_temp > 90", "load > 5 and gpu_temp > 90", 'absent(gpu_temp{host="n1"})']) {
    const [config] = triggersSchema.parse([{ name: "made", notify: ["ops"], when }]);
    const range = { fromMs: endMs - 1_440 * MINUTE_MS, toMs: endMs, stepMs: MINUTE_MS };
    const replayed = await replayTrigger(config as TriggerConfig, range, createHistoryQuery(collector));
    expect(replayed).toMatchObject({ knownFromMs: undefined, incidents: [] });
  }
  await collector.stop();
});
