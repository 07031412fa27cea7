/** Measures the cost of query evaluation alone, with all data in memory. */

import { test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { Expression } from "../../core/promql/ast.js";
import type { SeriesData } from "../../core/promql/data.js";
import { CellBudget } from "../../core/promql/evaluate/budget.js";
import { Evaluator } from "../../core/promql/evaluate/evaluator.js";
import type { Inputs } from "../../core/promql/evaluate/inputs.js";
import { Labels } from "../../core/promql/labels.js";
import { LoadedInputs } from "../../core/promql/loaded-inputs.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { Rows } from "../../core/promql/rows.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { EMPTY_VECTOR, type Vector } from "../../core/promql/vector.js";
import { createMemoryQueryData } from "../support/memory-query-data.js";
import { SeededRandom } from "../support/seeded-random.js";

const POLL_MS = 15_000;
const MEASURE_MS = 1_000;

function createSeries(name: string, count: number): SeriesData[] {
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

/** Returns the minimum and median evaluation times over many runs, in ms. Loading the data is not included. */
function measure(expression: Expression, evaluator: Evaluator, timesMs: Float64Array) {
  const tookMs: number[] = [];
  const untilMs = systemClock.monotonicMs() + MEASURE_MS;
  while (systemClock.monotonicMs() < untilMs) {
    const startedMs = systemClock.monotonicMs();
    const work = evaluator.evaluate(expression, timesMs);
    while (!work.next().done);
    tookMs.push(systemClock.monotonicMs() - startedMs);
  }
  tookMs.sort((a, b) => a - b);
  return { fastestMs: tookMs[0] as number, medianMs: tookMs[tookMs.length >> 1] as number };
}

test("measures range queries", { timeout: 120_000 }, async () => {
  const allSeries = [...createSeries("x", 1_000), ...createSeries("y", 1_000)];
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
    const inputs = await LoadedInputs.load(
      expression,
      times,
      createMemoryQueryData(allSeries),
      budget,
      DEFAULT_QUERY_LIMITS,
    );
    const evaluator = new Evaluator({ inputs, budget, ...times });
    printTimes(`${text}, 1,000 series, 240 steps`, measure(expression, evaluator, timesMs));
  }
});

test("measures trigger conditions over existing columns", { timeout: 120_000 }, () => {
  const series = createSeries("x", 10_000);
  const rows = new Rows(series.map(({ labels }) => labels));
  const columns = new Map(
    ["x", "y"].map((name, column): [string, Vector] => {
      const values = Float64Array.from(series, (entry) => entry.values[column] as number);
      return [name, { kind: "vector", rows, name, values, present: new Uint8Array(series.length).fill(1) }];
    }),
  );
  const inputs: Inputs = {
    // biome-ignore lint/correctness/useYield: there is nothing to wait for
    *instant({ matchers }) {
      return columns.get(matchers[0]?.value ?? "") ?? EMPTY_VECTOR;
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
    printTimes(`${text}, 10,000 series`, measure(parseQuery(text), evaluator, Float64Array.of(HOUR_MS)));
  }
});

function printTimes(label: string, { fastestMs, medianMs }: { fastestMs: number; medianMs: number }) {
  const format = (ms: number) => (ms < 1 ? `${(ms * 1_000).toFixed(0)} us` : `${ms.toFixed(1)} ms`).padStart(9);
  process.stdout.write(`${label.padEnd(58)}${format(fastestMs)} best, ${format(medianMs)} median\n`);
}
