import { describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { requireBatches } from "../../../storage/batch.js";
import { acquireAppendMemory, releaseAppendMemory } from "../../../storage/worker/append-memory.js";
import {
  copyPacked,
  estimatePackedBytes,
  getPackedBuffer,
  packBatches,
  unpackBatches,
} from "../../../storage/worker/pack.js";

const createKey = (host: string, metric: string) => ({ cluster: "khab", host, metric });

function createNumberBatch(host: string, ...values: number[]): SeriesBatch {
  const timesMs = Float64Array.from(values, (_, i) => i);
  return {
    key: createKey(host, "load_one"),
    type: "float",
    units: " ",
    series: { kind: "number", timesMs, values: Float64Array.from(values) },
  };
}

function createTextBatch(host: string, ...list: string[]): SeriesBatch {
  const timesMs = Float64Array.from(list, (_, i) => i + 0.5);
  return { key: createKey(host, "os_name"), type: "string", units: "", series: { kind: "text", timesMs, texts: list } };
}

describe("round trip", () => {
  const cases: [name: string, batches: SeriesBatch[]][] = [
    ["no batches", []],
    ["one number", [createNumberBatch("a", 1)]],
    [
      "a batch without samples among others",
      [createNumberBatch("a", 1), createNumberBatch("b"), createTextBatch("c"), createNumberBatch("d", 2)],
    ],
    [
      "both kinds",
      [
        createTextBatch("a", "x", "y"),
        createNumberBatch("a", 1, -0, Number.NaN),
        createTextBatch("b", "", "x"),
        createNumberBatch("b", 4),
      ],
    ],
    [
      "metadata",
      [
        { ...createNumberBatch("a", 1), tmaxS: 70, slope: "zero" },
        { ...createNumberBatch("b", 1), slope: "derivative", target: "9100 node" },
      ],
    ],
    ["names of JavaScript properties", [createNumberBatch("__proto__", 1), createNumberBatch("constructor", 2)]],
  ];
  test.each(cases)("preserves %s", (_, batches) => {
    expect(unpackBatches(packBatches(batches))).toEqual(batches);
    expect(unpackBatches(structuredClone(packBatches(batches)))).toEqual(batches);
  });

  test("works with a reused buffer that is larger than needed", () => {
    const used = packBatches([
      createTextBatch("z", "a"),
      { ...createNumberBatch("y", 1, 2, 3), tmaxS: 9, slope: "both" },
    ]);
    new Uint8Array(getPackedBuffer(used)).fill(255);
    const memory = getPackedBuffer(used);
    for (const [, batches] of cases) {
      releaseAppendMemory(memory);
      const packed = packBatches(batches);
      if (batches.length > 0) expect(getPackedBuffer(packed)).toBe(memory);
      expect(unpackBatches(packed)).toEqual(batches);
      acquireAppendMemory(1);
    }
  });

  test("works with typed arrays that are views into larger buffers", () => {
    const large = Float64Array.from({ length: 9 }, (_, i) => i);
    const view: SeriesBatch = {
      ...createNumberBatch("a"),
      series: { kind: "number", timesMs: large.subarray(2, 4), values: large.subarray(5, 7) },
    };
    expect(unpackBatches(packBatches([view]))[0]?.series).toEqual({
      kind: "number",
      timesMs: Float64Array.of(2, 3),
      values: Float64Array.of(5, 6),
    });
  });
});

test("transferring a batch does not detach the caller's arrays or another store's copy", () => {
  const input = [createNumberBatch("a", 1, 2), createTextBatch("b", "x", "y"), createNumberBatch("c", Number.NaN)];
  const packed = packBatches(input);
  const copy = copyPacked(packed);
  const sent = structuredClone(packed, { transfer: [getPackedBuffer(packed)] });
  expect([packed.timesMs.length, packed.values.length, packed.heads.length]).toEqual([0, 0, 0]);
  expect(input.map(({ series }) => series.timesMs.length)).toEqual([2, 2, 1]);
  sent.values.fill(9);
  expect(unpackBatches(copy)).toEqual(input);
  expect(unpackBatches(structuredClone(copy, { transfer: [getPackedBuffer(copy)] }))).toEqual(input);
});

describe("validation during packing", () => {
  const valid = createNumberBatch("a", 1, 2);
  const series = (timesMs: number[], values = timesMs): SeriesBatch["series"] => ({
    kind: "number",
    timesMs: Float64Array.from(timesMs),
    values: Float64Array.from(values),
  });
  const cases: [name: string, batch: SeriesBatch][] = [
    ["an empty host name", { ...valid, key: createKey("", "load_one") }],
    ["a line break in a metric name", { ...valid, key: createKey("a", "load\none") }],
    ["an unpaired surrogate in a cluster name", { ...valid, key: { ...valid.key, cluster: "\ud800" } }],
    ["an invalid name that is also used as units", { ...valid, key: createKey("", "load_one"), units: "" }],
    ["texts for a numeric type", { ...createTextBatch("a", "x"), type: "float" }],
    ["fewer values than times", { ...valid, series: series([1, 2], [1]) }],
    ["more values than times", { ...valid, series: series([1], [1, 2]) }],
    ["repeated times", { ...valid, series: series([1, 1]) }],
    ["decreasing times", { ...valid, series: series([2, 1]) }],
    ["an invalid time", { ...valid, series: series([1, Number.NaN, 3]) }],
    ["a time after the range of Date", { ...valid, series: series([8.64e15 + 2]) }],
    ["a time before the range of Date", { ...valid, series: series([-8.64e15 - 2]) }],
  ];
  test.each(cases)("rejects %s with the same message as the validator", (_, batch) => {
    const catchMessage = (work: () => unknown) => {
      try {
        return work();
      } catch (error) {
        return (error as Error).message;
      }
    };
    const expected = catchMessage(() => requireBatches([valid, batch, { ...valid, series: series([9, 8]) }]));
    expect(expected).toMatch(/^cannot append samples of /);
    expect(catchMessage(() => packBatches([valid, batch, { ...valid, series: series([9, 8]) }]))).toBe(expected);
  });

  test("skips revalidation only for unpacked batches", () => {
    const unpacked = unpackBatches(packBatches([valid]));
    for (const { series } of unpacked) series.timesMs.fill(5);
    expect(() => requireBatches(unpacked)).not.toThrow();
    expect(() => requireBatches([...unpacked])).toThrow("time 1 is 5 after 5");
  });
});

test("sends repeated names only once", () => {
  const packed = packBatches([createNumberBatch("a", 1), createNumberBatch("b", 1), createNumberBatch("a", 1)]);
  expect(packed.strings).toEqual(["khab", "a", "load_one", "float", " ", "", "b"]);
});

test("includes arrays and strings in the size estimate", () => {
  expect(estimatePackedBytes(packBatches([]))).toBe(0);
  // The batch has 10 header numbers, 2 times, 2 values, and the strings khab, a, load_one, float and " ".
  expect(estimatePackedBytes(packBatches([createNumberBatch("a", 1, 2)]))).toBe(10 * 4 + 2 * 8 + 2 * 8 + 2 * 19);
  expect(estimatePackedBytes(packBatches([createTextBatch("a", "xyz")]))).toBe(
    10 * 4 + 8 + 2 * (4 + 1 + 7 + 6 + 0 + 3),
  );
});
