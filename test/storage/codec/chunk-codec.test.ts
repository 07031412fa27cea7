import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { NumberSeries, Series, TextSeries } from "../../../core/model/history/series.js";
import { ChunkError, decodeChunk, encodeChunk, getChunkKind } from "../../../storage/codec/chunk-codec.js";

const START_MS = 1_700_000_000_000;

function createNumberSeries(
  values: number[],
  timesMs: number[] = values.map((_, i) => START_MS + 15_000 * i),
): NumberSeries {
  return { kind: "number", timesMs: Float64Array.from(timesMs), values: Float64Array.from(values) };
}

function createTextSeries(list: string[]): TextSeries {
  return { kind: "text", timesMs: Float64Array.from(list, (_, i) => START_MS + 15_000 * i), texts: list };
}

/** Returns the raw bytes of a series, so that comparisons distinguish -0 from 0 and one NaN from another. */
function toBytes(series: Series): unknown {
  const hex = (floats: Float64Array) => Buffer.from(floats.slice().buffer).toString("hex");
  return [hex(series.timesMs), series.kind === "number" ? hex(series.values) : series.texts];
}

describe("round trip", () => {
  const cases: [name: string, series: Series][] = [
    ["one number", createNumberSeries([1])],
    ["no samples", createNumberSeries([])],
    ["whole numbers", createNumberSeries([0, -1, 127, 128, -128, 2 ** 31 - 1, 2 ** 31, 2 ** 51, -(2 ** 51), 2 ** 53])],
    ["whole numbers, then decimals", createNumberSeries([1, 1.5, 1.25, 1.125, 1e-9])],
    ["decimals that are exact alone but not together", createNumberSeries([2 ** 50 + 1, 0.001])],
    ["seventeen digits", createNumberSeries([0.1 + 0.2, Math.PI, 1 / 3])],
    ["-0 among whole numbers", createNumberSeries([5, -0, 5])],
    ["-0 first", createNumberSeries([-0])],
    ["NaN among decimals", createNumberSeries([0.25, Number.NaN, 0.25])],
    ["infinities", createNumberSeries([Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY])],
    ["the extremes", createNumberSeries([Number.MAX_VALUE, Number.MIN_VALUE, -Number.MAX_VALUE, -Number.MIN_VALUE])],
    ["times with fractions", createNumberSeries([1, 2], [0.1, 0.2])],
    ["times in milliseconds", createNumberSeries([1, 2, 3], [START_MS + 1, START_MS + 15_002, START_MS + 29_998])],
    ["a time of -0", createNumberSeries([1, 2], [-0, 1_000])],
    ["times far apart", createNumberSeries([1, 2, 3], [-8.64e15, 0, 8.64e15])],
    ["times at the limit for integers", createNumberSeries([1, 2, 3, 4], [-(2 ** 50), 0, 1, 2 ** 50])],
    ["one text", createTextSeries(["a"])],
    ["repeated texts", createTextSeries(["a", "b", "a", "", "b"])],
    ["unpaired surrogates", createTextSeries(["\ud83d", "\udc27", "🐧"])],
    ["names of JavaScript properties", createTextSeries(["__proto__", "constructor"])],
  ];
  test.each(cases)("preserves %s", (_, series) => {
    for (const deflate of [false, true]) {
      const blob = encodeChunk(series, deflate);
      expect(toBytes(decodeChunk(blob))).toEqual(toBytes(series));
      expect(getChunkKind(blob)).toBe(series.kind);
    }
  });

  const anyFloat = fc.double({ noDefaultInfinity: false });
  const decimal = fc.integer({ min: -(10 ** 9), max: 10 ** 9 }).chain((whole) => fc.nat(9).map((k) => whole / 10 ** k));
  const times = fc.uniqueArray(
    fc.oneof(
      fc.integer(),
      fc.integer().map((n) => n * 1_000),
      anyFloat.filter(Number.isFinite),
    ),
  );

  test("preserves arbitrary numbers at arbitrary times", () => {
    fc.assert(
      fc.property(
        times,
        fc.infiniteStream(fc.oneof(anyFloat, decimal, fc.constant(0))),
        fc.boolean(),
        (at, stream, deflate) => {
          const series = createNumberSeries(
            [...stream.take(at.length)],
            at.sort((a, b) => a - b),
          );
          expect(toBytes(decodeChunk(encodeChunk(series, deflate)))).toEqual(toBytes(series));
        },
      ),
      { verbose: 1 },
    );
  });

  test("preserves arbitrary bit patterns as numbers", () => {
    fc.assert(
      fc.property(fc.array(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })), (bits) => {
        const values = new Float64Array(BigUint64Array.from(bits).buffer);
        const series: Series = { kind: "number", timesMs: values.map((_, i) => i), values };
        expect(toBytes(decodeChunk(encodeChunk(series, false)))).toEqual(toBytes(series));
      }),
      { verbose: 1 },
    );
  });

  test("preserves arbitrary strings", () => {
    const text = fc.oneof(
      fc.string(),
      fc.string({ unit: "binary" }),
      fc.array(fc.nat(0xffff)).map((codes) => String.fromCharCode(...codes)),
    );
    fc.assert(
      fc.property(fc.array(text), fc.boolean(), (list, deflate) => {
        expect(toBytes(decodeChunk(encodeChunk(createTextSeries(list), deflate)))).toEqual(
          toBytes(createTextSeries(list)),
        );
      }),
      { verbose: 1 },
    );
  });
});

describe("concatenated parts", () => {
  test("decodes numeric parts when the last part is deflated", () => {
    const parts = [
      createNumberSeries([1, 2]),
      createNumberSeries([0.5], [START_MS + 10 ** 6]),
      createNumberSeries(Array(99).fill(Number.NaN), range(99, START_MS + 10 ** 7)),
    ];
    const blob = Buffer.concat(parts.map((part, i) => encodeChunk(part, i === 2)));
    const joined = decodeChunk(blob);
    expect(joined.timesMs.length).toBe(102);
    expect([...joined.timesMs.slice(0, 4)]).toEqual([
      START_MS,
      START_MS + 15_000,
      START_MS + 10 ** 6,
      START_MS + 10 ** 7,
    ]);
    expect(joined.kind === "number" ? [...joined.values.slice(0, 4)] : []).toEqual([1, 2, 0.5, Number.NaN]);
  });

  test("decodes text parts", () => {
    const blob = Buffer.concat([
      encodeChunk(createTextSeries(["a", "b"]), false),
      encodeChunk(createTextSeries(["c"]), false),
    ]);
    expect(decodeChunk(blob)).toMatchObject({ kind: "text", texts: ["a", "b", "c"] });
  });

  test("rejects a mix of numeric and text parts", () => {
    const blob = Buffer.concat([
      encodeChunk(createTextSeries(["a"]), false),
      encodeChunk(createNumberSeries([1]), false),
    ]);
    expect(() => decodeChunk(blob)).toThrow(ChunkError);
  });
});

describe("encoded size", () => {
  const slowlyChanging = Array.from({ length: 512 }, (_, i) => Math.floor(i / 3) / 100);
  const cases: [name: string, series: Series, bytesMax: number][] = [
    ["the same number, evenly spaced", createNumberSeries(Array(512).fill(97.3)), 40],
    ["the same number, not a decimal", createNumberSeries(Array(512).fill(Math.PI)), 50],
    ["one value in three changes a little", createNumberSeries(slowlyChanging), 110],
    ["a counter", createNumberSeries(slowlyChanging.map((_, i) => 1e9 + 1_234 * i)), 50],
    ["the same text", createTextSeries(Array(512).fill("Linux")), 40],
    [
      "irregular numbers, which need little more than their raw bits",
      createNumberSeries(slowlyChanging.map((_, i) => Math.sin(i))),
      512 * 9,
    ],
  ];
  test.each(cases)("stays within the size limit for %s", (_, series, bytesMax) => {
    expect(encodeChunk(series, true).length).toBeLessThanOrEqual(bytesMax);
  });
});

describe("backward compatibility with format 1", () => {
  // Existing files contain these bytes, so cases may be added but must never be changed.
  const cases: [name: string, hex: string, series: Series][] = [
    ["texts", "0101040280c49fd50c1e00000302610462630500d800010002", createTextSeries(["a", "bc", "a", "\ud800"])],
    [
      "times in milliseconds",
      "0101030182a0abfef962b2ea0109010261000000",
      {
        ...createTextSeries(["a", "a", "a"]),
        timesMs: Float64Array.of(START_MS + 1, START_MS + 15_002, START_MS + 29_998),
      },
    ],
    [
      "raw times",
      "01010200000000000000d03f000000000000e03f0102610000",
      { ...createTextSeries(["a", "a"]), timesMs: Float64Array.of(0.25, 0.5) },
    ],
    ["deflated", "010313616a3832ff2a8f1c030660644a64c00200", createTextSeries(Array(20).fill("a"))],
  ];
  test.each(cases)("decodes %s", (_, hex, series) => {
    expect(toBytes(decodeChunk(Buffer.from(hex, "hex")))).toEqual(toBytes(series));
  });
});

describe("backward compatibility with format 2", () => {
  // Existing files contain these bytes, so cases may be added but must never be changed.
  const cases: [name: string, hex: string, series: Series][] = [
    [
      "decimals with nearly constant differences",
      "0200030280c49fd50c1e00426419010001a8",
      createNumberSeries([0.5, 0.37, 0.22]),
    ],
    [
      "irregular times in milliseconds",
      "0200030182a0abfef962b2ea01010003a200020200020640",
      createNumberSeries([1, 2, -3], [START_MS + 1, START_MS + 15_002, START_MS + 29_998]),
    ],
    [
      "values as bits",
      "0200040280c49fd50c1e00ff02008000182d4454fb21094000182d4454fb2109c006f8ff",
      createNumberSeries([Math.PI, Math.PI, -0, Number.NaN]),
    ],
    ["raw times", "02000200000000000000d03f000000000000e03f000201000000", createNumberSeries([1, 2], [0.25, 0.5])],
    [
      "nearly evenly spaced times in seconds",
      "0200140480c49fd50cc0040303533aa550ba5850a0019a0f00",
      createNumberSeries(Array(20).fill(97.3), createJitteredTimes(20, 1_000)),
    ],
    [
      "nearly evenly spaced times in milliseconds",
      "0200140380a0abfef96296e5220303533aa550ba5850a0019a0f00",
      createNumberSeries(Array(20).fill(97.3), createJitteredTimes(20, 1)),
    ],
    ["a constant value", "0200140280c49fd50c1e00019a0f00", createNumberSeries(Array(20).fill(97.3))],
    [
      "a slope that changes",
      "0200090280c49fd50c1e00401414010102b8",
      createNumberSeries([10, 20, 30, 40, 55, 70, 85, 100, 115]),
    ],
    [
      "codes of all lengths",
      "0200100280c49fd50c1e000002050018ff7fffe7ffffffffffff1ffff9ffffffffffffd8000000000000c0000000",
      createNumberSeries([...Array(9).fill(1), 2 ** 50, 1, 1, 2, 1, 1, 2]),
    ],
  ];
  test.each(cases)("decodes %s", (_, hex, series) => {
    expect(toBytes(decodeChunk(Buffer.from(hex, "hex")))).toEqual(toBytes(series));
    expect(encodeChunk(series, true).toString("hex")).toBe(hex);
  });
});

describe("invalid input", () => {
  const good = encodeChunk(createNumberSeries([0.5, 0.37, Number.NaN]), false);
  const goodText = encodeChunk(createTextSeries(["a", "bc", "a"]), false);
  const deflated = encodeChunk(createNumberSeries(Array(512).fill(1)), true);

  test.each([
    ["numbers", good],
    ["texts", goodText],
    ["deflated", deflated],
  ])("rejects %s truncated at any byte", (_, blob) => {
    for (let end = 0; end < blob.length; end++)
      expect(() => decodeChunk(blob.subarray(0, end)), `${end}`).toThrow(ChunkError);
  });

  const cases: [name: string, bytes: number[]][] = [
    ["empty input", []],
    ["an unknown format", [3, 0, 0, 2]],
    ["format 2 with flags", [2, 1, 0]],
    ["more samples than a part has", [2, 0, 129, 128, 4, 2, 2, 2, 0, 0, 2, 0]],
    ["more changes than samples", [2, 0, 2, 2, 2, 2, 0, 0, 2, 2, 0, 0, 255]],
    ["runs longer than the samples", [2, 0, 3, 2, 2, 2, 0, 0, 2, 1, 0, 0, 0b1110_0000]],
    ["a parameter of 27", [2, 0, 3, 2, 2, 2, 0, 0, 2, 1, 27, 0, 255]],
    ["a number of 63 bits", [2, 0, 3, 2, 2, 2, 0, 0, 2, 1, 0, 0, 255, 255, 255, 255, 255, 255, 255]],
    ["times in fields of 25 bits", [2, 0, 2, 4, 2, 30, 0, 25, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0]],
    ["74 decimals", [2, 0, 1, 2, 2, 2, 0, 74, 2, 2, 0]],
    ["unknown flags", [1, 4, 0, 2]],
    ["an unknown unit of time", [1, 1, 1, 3, 2]],
    ["numbers in format 1", [1, 0, 1, 2, 2, 0, 2]],
    ["unknown decimals", [2, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 10, 2, 0]],
    ["more samples than bytes", [1, 1, 255, 255, 255, 255, 15, 2]],
    ["a number above 2^53", [1, 1, 255, 255, 255, 255, 255, 255, 255, 255]],
    ["an unterminated number", [1, 1, 128, 128, 128, 128, 128, 128, 128, 128, 128, 128, 0]],
    ["a value of nine bytes", [2, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 0, 0x54, 0, 0, 0]],
    ["a text that is not in the list", [1, 1, 1, 2, 2, 1, 2, 97, 1]],
    ["more different texts than samples", [1, 1, 1, 2, 2, 2, 2, 97, 2, 98, 0]],
    ["trailing bytes", [...good, 0]],
    ["invalid deflated data", [1, 3, 255, 255]],
  ];
  test.each(cases)("rejects %s", (_, bytes) => {
    expect(() => decodeChunk(Buffer.from(bytes))).toThrow(ChunkError);
  });

  test("returns a series or throws a ChunkError for arbitrary bytes", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(3), fc.constantFrom(1, 2), (bytes, flags, format) => {
        let outcome = "decoded";
        try {
          decodeChunk(Buffer.from([format, flags, ...bytes]));
        } catch (error) {
          outcome = (error as Error).name;
        }
        expect(["decoded", "ChunkError"]).toContain(outcome);
      }),
      { verbose: 1 },
    );
  });
});

/** Returns timestamps roughly 15 s apart. */
function createJitteredTimes(count: number, unitMs: number): number[] {
  return Array.from({ length: count }, (_, i) => START_MS + 15_000 * i + ((i * 7) % 5) * unitMs);
}

function range(count: number, from: number): number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}
