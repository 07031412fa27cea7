/** Values that are valid until the next one, from a source that sends only changes. */
import { expect, test } from "vitest";
import type { SeriesData } from "../../../core/promql/data.js";
import { CellBudget } from "../../../core/promql/evaluate/budget.js";
import { NO_LABELS } from "../../../core/promql/labels.js";
import { repeated } from "../../../core/promql/loaded.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { memoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";

type Changed = Partial<Pick<SeriesData, "holdMs" | "repeatMs">> & { readonly ends?: readonly number[] };

/** @param samples pairs of time and value */
function series(samples: readonly (readonly [number, number])[], { ends, ...changed }: Changed = {}): SeriesData {
  return {
    name: "x",
    labels: NO_LABELS,
    timesMs: Float64Array.from(samples, ([timeMs]) => timeMs),
    values: Float64Array.from(samples, ([, value]) => value),
    holdMs: 100,
    repeatMs: 10,
    ...(ends === undefined ? {} : { endsMs: Float64Array.from(ends) }),
    ...changed,
  };
}

const ONE = [[100, 1]] as const;
const TWO = [
  [100, 1],
  [135, 2],
] as const;

test.each<[string, SeriesData, [from: number, to: number], string]>([
  ["each sample once", series(TWO, { repeatMs: 0 }), [0, 200], "100:1 135:2"],
  ["until the end of the range", series(ONE), [95, 130], "100:1 110:1 120:1 130:1"],
  ["from before the range", series(ONE), [115, 135], "120:1 130:1"],
  ["while the value is valid", series(ONE, { holdMs: 25 }), [95, 200], "100:1 110:1 120:1"],
  ["not after the value has expired", series(ONE, { holdMs: 20 }), [95, 200], "100:1 110:1"],
  ["the next sample belongs to the next poll", series(TWO), [95, 150], "100:1 110:1 120:1 130:1 135:2 145:2"],
  [
    "even if it is late",
    series([
      [100, 1],
      [114, 2],
    ]),
    [95, 125],
    "100:1 114:2 124:2",
  ],
  ["until the series ends", series(ONE, { ends: [118] }), [95, 200], "100:1 110:1"],
  ["an earlier end has no effect", series(ONE, { ends: [50, 100] }), [95, 120], "100:1 110:1 120:1"],
  [
    "between two ends",
    series(
      [
        [100, 1],
        [150, 2],
      ],
      { ends: [115, 165] },
    ),
    [95, 200],
    "100:1 110:1 150:2 160:2",
  ],
  ["nothing", series([]), [0, 100], ""],
  ["only samples before the range", series(ONE, { holdMs: 10 }), [150, 200], ""],
])("repeated: %s", (_, given, [fromMs, toMs], expected) => {
  const { timesMs, values } = repeated(given, fromMs, toMs, new CellBudget(1_000));
  expect(Array.from(timesMs, (timeMs, i) => `${timeMs}:${values[i]}`).join(" ")).toBe(expected);
});

test("repeated samples are counted before they are created", () => {
  const years = series([[0, 1]], { holdMs: Number.POSITIVE_INFINITY, repeatMs: 1 });
  expect(() => repeated(years, 0, 1e12, new CellBudget(1_000))).toThrow("the query needs more than 1000 samples");
});

test.each<[string, SeriesData, string, string]>([
  ["is valid until just before its end", series(ONE, { holdMs: 30 }), "x", "- 1 1 1 - -"],
  ["until the series ends", series(ONE, { ends: [120] }), "x", "- 1 1 - - -"],
  [
    "begins again",
    series(
      [
        [100, 1],
        [130, 2],
      ],
      { ends: [115, 140] },
    ),
    "x",
    "- 1 1 - 2 -",
  ],
  ["an end at the same time as a sample comes first", series(ONE, { ends: [100] }), "x", "- 1 1 1 1 1"],
  ["timestamp() returns the sample's time", series(TWO), "timestamp(x) * 1000", "- 100 100 100 100 135"],
  ["repeated values are counted", series(ONE), "count_over_time(x[20ms])", "- 1 2 2 2 2"],
  ["and added up", series(TWO), "sum_over_time(x[20ms])", "- 1 2 2 2 3"],
  ["but are not changes", series(TWO), "changes(x[50ms])", "- 0 0 0 0 1"],
  ["absent once it has ended", series(ONE, { ends: [120] }), "absent(x)", "1 - - 1 1 1"],
])("%s", async (_, given, text, expected) => {
  const query = { expression: parseQuery(text), startMs: 90, endMs: 140, stepMs: 10 };
  const { value } = await runQuery(query, { data: memoryQueryData([given]), clock: new VirtualClock() });
  if (value.kind !== "vector") throw new Error(`a ${value.kind}`);
  const cells = Array.from(value.values, (cell, i) => (value.present[i] === 1 ? String(Math.round(cell)) : "-"));
  expect(cells.join(" ")).toBe(expected);
});
