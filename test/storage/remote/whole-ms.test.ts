import { expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { toWholeMs } from "../../../storage/remote/whole-ms.js";

const key = { cluster: "khab", host: "n1", metric: "m" };
const createNumberBatch = (...timesMs: number[]): SeriesBatch => ({
  key,
  type: "float",
  units: "",
  series: { kind: "number", timesMs: Float64Array.from(timesMs), values: Float64Array.from(timesMs, (_, i) => i) },
});
const text: SeriesBatch = {
  key,
  type: "string",
  units: "",
  series: { kind: "text", timesMs: Float64Array.of(1), texts: ["a"] },
};

const cases: [name: string, batch: SeriesBatch, expected: [timeMs: number, value: number][]][] = [
  [
    "leaves integer timestamps unchanged",
    createNumberBatch(1, 2),
    [
      [1, 0],
      [2, 1],
    ],
  ],
  [
    "rounds fractional timestamps down",
    createNumberBatch(1.9, 2.1),
    [
      [1, 0],
      [2, 1],
    ],
  ],
  [
    "keeps the first of several samples in the same millisecond",
    createNumberBatch(1, 1.5, 1.75, 2),
    [
      [1, 0],
      [2, 3],
    ],
  ],
  [
    "supports timestamps before the Unix epoch",
    createNumberBatch(-1.5, -1),
    [
      [-2, 0],
      [-1, 1],
    ],
  ],
  ["accepts an empty batch", createNumberBatch(), []],
  ["skips text series", text, []],
];
test.each(cases)("%s", (_, batch, expected) => {
  const actual = toWholeMs([batch]).flatMap(({ series }) =>
    [...series.timesMs].map((timeMs, i) => [timeMs, series.kind === "number" ? series.values[i] : undefined]),
  );
  expect(actual).toEqual(expected);
});
