import { expect, test } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { CELLS_PER_YIELD } from "../../../core/promql/evaluate/budget.js";
import { PATTERN_SIZE_MAX } from "../../../core/promql/parse/matcher.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Series in which all values differ. */
const data = createMemoryQueryData(
  Array.from({ length: 200 }, (_, host) => {
    const labels = { host: `n${host}`, le: String(host), long: "a".repeat(500) };
    return createFakeSeries(
      "x",
      labels,
      Array.from({ length: 60 }, (_, i) => host * 60 + i),
    );
  }),
);

class CountingClock extends VirtualClock {
  readCount = 0;

  override monotonicMs(): number {
    this.readCount++;
    return super.monotonicMs();
  }
}

async function run(text: string, stepMs = MINUTE_MS) {
  const clock = new CountingClock();
  const query = { expression: parseQuery(text), startMs: 0, endMs: 59 * MINUTE_MS, stepMs };
  const limits = { seriesMax: 1_000, samplesMax: 20_000_000, stepsMax: 11_000, timeoutMs: 1_000 };
  await runQuery(query, { data, clock, limits });
  return clock.readCount;
}

const nest = (count: number, inner: string, outer: (inner: string) => string): string =>
  count === 0 ? inner : nest(count - 1, outer(inner), outer);

test.each([
  ["points in time", "max_over_time(x[1d:1ms])", "a subquery can have at most 1000000 steps"],
  ["points in time of all series", "max_over_time(x[2d:1s])", "the query needs more than"],
  [
    "a label that is doubled repeatedly",
    nest(24, "x", (x) => `label_join(${x},"a","","a","a","host")`),
    "the label a would be",
  ],
  [
    "a label built from capture groups",
    `label_replace(x,"a","${"$1".repeat(40)}","long","(.*)")`,
    "the label a would be",
  ],
  [
    "many long labels",
    nest(99, "x", (x) => `label_join(${x},"a${x.length}","","long","long","long","long","long","long","long")`),
    "the query needs more than",
  ],
  ["a pattern with repetitions", 'x{host=~"(.*x?){900}z"}', "a pattern can have at most 10000 characters"],
  [
    "a pattern applied to a long string",
    `x{long=~"${".*b?".repeat(200)}"}`,
    "takes too long for a string of length 500",
  ],
  ["many patterns", `x{${'host=~"(.*x?){9}z",'.repeat(200)}}`, "the query's patterns have more than"],
  ["a series for each value", 'count_values("v", x)', "the query needs more than", 1_000],
  [
    "a series for each match",
    'x * on() group_left(v) label_replace(topk(1, sum by (v) (count_values("v", x % 997))), "w", "", "", "")',
    "the query needs more than",
    1_000,
  ],
])("checks the memory limit before allocating for %s", async (_, text, message, stepMs = MINUTE_MS) => {
  await expect(run(text, stepMs).then(() => "answered")).rejects.toMatchObject({
    reason: "limit",
    message: expect.stringContaining(message),
  });
});

const STEP_MS = 500;
const CELLS = 200 * ((59 * MINUTE_MS) / STEP_MS);

test.each([
  "-x",
  "x + 1",
  "x > 1",
  "x + x",
  "x + on(host) x",
  "x and on(host) x",
  "x or x",
  "abs(x)",
  "scalar(x)",
  "absent(x)",
  "clamp(x, 1, 2)",
  "sum(x)",
  "max(x)",
  "quantile(0.5, x)",
  "topk(3, x)",
  "histogram_quantile(0.5, x)",
  'label_replace(x, "a", "$1", "host", "(.*)")',
  "max_over_time(x[5m])",
])("bounds the work between yields regardless of data size: %s", async (text) => {
  const selected = await run("x", STEP_MS);
  // Loading the series also yields.
  expect((await run(text, STEP_MS)) - selected).toBeGreaterThanOrEqual(Math.floor(CELLS / CELLS_PER_YIELD));
});

test("accepts regular expressions of normal size", () => {
  const hosts = Array.from({ length: 500 }, (_, i) => `cn${i}\\\\.a.*`).join("|");
  expect(hosts.length).toBeLessThan(PATTERN_SIZE_MAX);
  expect(() => parseQuery(`x{host=~"${hosts}",ip=~"10(\\\\.[0-9]{1,3}){3}"}`)).not.toThrow();
});
