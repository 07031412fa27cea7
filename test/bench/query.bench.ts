/** The cost of evaluating a query alone, with all data in memory. */

import { test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { Expression } from "../../core/promql/ast.js";
import type { SeriesData } from "../../core/promql/data.js";
import { CellBudget } from "../../core/promql/evaluate/budget.js";
import { Evaluator } from "../../core/promql/evaluate/evaluator.js";
import type { Inputs } from "../../core/promql/evaluate/inputs.js";
import { Labels } from "../../core/promql/labels.js";
import { LoadedInputs } from "../../core/promql/loaded.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { Rows } from "../../core/promql/rows.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { NOTHING, type Vector } from "../../core/promql/vector.js";
import { memoryQueryData } from "../support/memory-query-data.js";
import { SeededRandom } from "../support/seeded-random.js";

const POLL_MS = 15_000;
const MEASURE_MS = 1_000;

function madeSeries(name: string, count: number): SeriesData[] {
  const random = new SeededRandom(1);
  return Array.from({ length: count }, (_, i) => ({
    name,
    labels: Labels.of({ cluster: `c${i % 10}`, host: `n${i}` }),
    timesMs: Float64Array.from({ length: HOUR_MS / POLL_MS }, (_, sample) => sample * POLL_MS + 137),
    values: Float64Array.from({ length: HOUR_MS / POLL_MS }, () => random.below(1_000) / 100),
    holdMs: 60_000,
    repeatMs: 0,
  }));
}

/** Fastest and median of many runs, without loading, ms. */
function measured(expression: Expression, evaluator: Evaluator, timesMs: Float64Array) {
  const tookMs: number[] = [];
  const untilMs = systemClock.monotonicMs() + MEASURE_MS;
  while (systemClock.monotonicMs() < untilMs) {
    const startedMs = systemClock.monotonicMs();
    const work = evaluator.evaluate(expression, timesMs);
    while (!work.next().done);
    tookMs.push(systemClock.monotonicMs() - startedMs);
  }
  tookMs.sort((a, b) => a - b);
  return { fastestMs: tookMs[0] as number, middleMs: tookMs[tookMs.length >> 1] as number };
}

test("range queries", { timeout: 120_000 }, async () => {
  const thousand = [...madeSeries("x", 1_000), ...madeSeries("y", 1_000)];
  for (const text of [
    "x",
    "avg by (cluster) (x)",
    "sum by (cluster) (x)",
    "quantile by (cluster) (0.9, x)",
    "topk(5, x)",
    "x / y",
    "x > on(host) group_left y",
    "rate(x[5m])",
    "avg_over_time(x[5m])",
  ]) {
    const expression = parseQuery(text);
    const timesMs = Float64Array.from({ length: 240 }, (_, step) => (step + 1) * POLL_MS);
    const times = { startMs: POLL_MS, endMs: HOUR_MS, defaultStepMs: POLL_MS };
    const budget = new CellBudget(Number.POSITIVE_INFINITY);
    const inputs = await LoadedInputs.load(expression, times, memoryQueryData(thousand), budget, DEFAULT_QUERY_LIMITS);
    const evaluator = new Evaluator({ inputs, budget, ...times });
    tell(`${text}, 1,000 series, 240 steps`, measured(expression, evaluator, timesMs));
  }
});

test("conditions of triggers, over existing columns", { timeout: 120_000 }, () => {
  const series = madeSeries("x", 10_000);
  const rows = new Rows(series.map(({ labels }) => labels));
  const columns = new Map(
    ["x", "y"].map((name, column): [string, Vector] => {
      const values = Float64Array.from(series, (one) => one.values[column] as number);
      return [name, { kind: "vector", rows, name, values, present: new Uint8Array(series.length).fill(1) }];
    }),
  );
  const inputs: Inputs = {
    // biome-ignore lint/correctness/useYield: there is nothing to wait for
    *instant({ matchers }) {
      return columns.get(matchers[0]?.value ?? "") ?? NOTHING;
    },
    samples: () => [],
  };
  const evaluator = new Evaluator({
    inputs,
    budget: new CellBudget(Number.POSITIVE_INFINITY),
    startMs: HOUR_MS,
    endMs: HOUR_MS,
    defaultStepMs: POLL_MS,
  });
  for (const text of [
    "x > 5",
    "x > y",
    "x > 5 and y < 1",
    "x / y * 100 > 90",
    "avg by (cluster) (x) > 5",
    "absent(x)",
  ]) {
    tell(`${text}, 10,000 series`, measured(parseQuery(text), evaluator, Float64Array.of(HOUR_MS)));
  }
});

function tell(what: string, { fastestMs, middleMs }: { fastestMs: number; middleMs: number }) {
  const spoken = (ms: number) => (ms < 1 ? `${(ms * 1_000).toFixed(0)} us` : `${ms.toFixed(1)} ms`).padStart(9);
  process.stdout.write(`${what.padEnd(58)}${spoken(fastestMs)} at best, ${spoken(middleMs)} mostly\n`);
}
