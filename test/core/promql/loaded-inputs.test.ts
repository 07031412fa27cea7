/** Tests series from sources that send only changes. Each value stays valid until the next sample. */
import { expect, test } from "vitest";
import type { SeriesData } from "../../../core/promql/data.js";
import { CellBudget } from "../../../core/promql/evaluate/budget.js";
import { NO_LABELS } from "../../../core/promql/labels.js";
import { repeatSamples } from "../../../core/promql/loaded-inputs.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { createMemoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";

type Overrides = Partial<Pick<SeriesData, "holdMs" | "repeatMs">> & { readonly ends?: readonly number[] };

/**
 * Creates a series.
 * @param samples pairs of time and value
 */
function createSeries(
  samples: readonly (readonly [number, number])[],
  { ends, ...overrides }: Overrides = {},
): SeriesData {
  return {
    name: "x",
    labels: NO_LABELS,
    timesMs: Float64Array.from(samples, ([timeMs]) => timeMs),
    values: Float64Array.from(samples, ([, value]) => value),
    holdMs: 100,
    repeatMs: 10,
    ...(ends === undefined ? {} : { endsMs: Float64Array.from(ends) }),
    ...overrides,
  };
}

const ONE_SAMPLE = [[100, 1]] as const;
const TWO_SAMPLES = [
  [100, 1],
  [135, 2],
] as const;

test.each<[string, SeriesData, [from: number, to: number], string]>([
  [
    "returns each sample once if the repeat interval is zero",
    createSeries(TWO_SAMPLES, { repeatMs: 0 }),
    [0, 200],
    "100:1 135:2",
  ],
  ["repeats a sample until the end of the range", createSeries(ONE_SAMPLE), [95, 130], "100:1 110:1 120:1 130:1"],
  ["repeats a sample that precedes the range", createSeries(ONE_SAMPLE), [115, 135], "120:1 130:1"],
  ["repeats a sample while it is valid", createSeries(ONE_SAMPLE, { holdMs: 25 }), [95, 200], "100:1 110:1 120:1"],
  ["stops when the sample expires", createSeries(ONE_SAMPLE, { holdMs: 20 }), [95, 200], "100:1 110:1"],
  [
    "restarts the interval at the next sample",
    createSeries(TWO_SAMPLES),
    [95, 150],
    "100:1 110:1 120:1 130:1 135:2 145:2",
  ],
  [
    "does not insert a repeat just before a late sample",
    createSeries([
      [100, 1],
      [114, 2],
    ]),
    [95, 125],
    "100:1 114:2 124:2",
  ],
  ["stops when the series ends", createSeries(ONE_SAMPLE, { ends: [118] }), [95, 200], "100:1 110:1"],
  [
    "ignores end markers that precede the sample",
    createSeries(ONE_SAMPLE, { ends: [50, 100] }),
    [95, 120],
    "100:1 110:1 120:1",
  ],
  [
    "resumes when an ended series gets a new sample",
    createSeries(
      [
        [100, 1],
        [150, 2],
      ],
      { ends: [115, 165] },
    ),
    [95, 200],
    "100:1 110:1 150:2 160:2",
  ],
  ["returns nothing for an empty series", createSeries([]), [0, 100], ""],
  ["returns nothing if all samples expire before the range", createSeries(ONE_SAMPLE, { holdMs: 10 }), [150, 200], ""],
])("repeatSamples %s", (_, input, [fromMs, toMs], expected) => {
  const { timesMs, values } = repeatSamples(input, fromMs, toMs, new CellBudget(1_000));
  expect(Array.from(timesMs, (timeMs, i) => `${timeMs}:${values[i]}`).join(" ")).toBe(expected);
});

test("checks the cell budget before allocating repeated samples", () => {
  const years = createSeries([[0, 1]], { holdMs: Number.POSITIVE_INFINITY, repeatMs: 1 });
  expect(() => repeatSamples(years, 0, 1e12, new CellBudget(1_000))).toThrow("the query needs more than 1000 samples");
});

test.each<[string, SeriesData, string, string]>([
  ["a value is valid until just before it expires", createSeries(ONE_SAMPLE, { holdMs: 30 }), "x", "- 1 1 1 - -"],
  ["a value is valid until the series ends", createSeries(ONE_SAMPLE, { ends: [120] }), "x", "- 1 1 - - -"],
  [
    "a series can resume after it has ended",
    createSeries(
      [
        [100, 1],
        [130, 2],
      ],
      { ends: [115, 140] },
    ),
    "x",
    "- 1 1 - 2 -",
  ],
  [
    "an end marker is applied before a sample with the same timestamp",
    createSeries(ONE_SAMPLE, { ends: [100] }),
    "x",
    "- 1 1 1 1 1",
  ],
  ["timestamp() returns the sample's time", createSeries(TWO_SAMPLES), "timestamp(x) * 1000", "- 100 100 100 100 135"],
  ["repeated values are counted", createSeries(ONE_SAMPLE), "count_over_time(x[20ms])", "- 1 2 2 2 2"],
  ["repeated values are summed", createSeries(TWO_SAMPLES), "sum_over_time(x[20ms])", "- 1 2 2 2 3"],
  ["repeated values do not count as changes", createSeries(TWO_SAMPLES), "changes(x[50ms])", "- 0 0 0 0 1"],
  ["a series is absent once it has ended", createSeries(ONE_SAMPLE, { ends: [120] }), "absent(x)", "1 - - 1 1 1"],
])("%s", async (_, input, text, expected) => {
  const query = { expression: parseQuery(text), startMs: 90, endMs: 140, stepMs: 10 };
  const { value } = await runQuery(query, { data: createMemoryQueryData([input]), clock: new VirtualClock() });
  if (value.kind !== "vector") throw new Error(`a ${value.kind}`);
  const cells = Array.from(value.values, (cell, i) => (value.present[i] === 1 ? String(Math.round(cell)) : "-"));
  expect(cells.join(" ")).toBe(expected);
});
