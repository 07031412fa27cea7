import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ProtocolError } from "../../../../core/wire/query-port/errors.js";
import {
  createEmptyResults,
  formatAges,
  formatResults,
  formatRows,
  formatSteps,
  formatValue,
  formatValues,
  parseAges,
  parseResults,
  parseRows,
  parseSteps,
  parseValues,
} from "../../../../core/wire/query-port/lists.js";
import { formatSeconds, parseSeconds } from "../../../../core/wire/query-port/seconds.js";

test.each<[number[], string]>([
  [[], ""],
  [[0], "0"],
  [[0, 1], "0-1"],
  [[0, 1, 2, 5], "0-2 5"],
  [[3, 5, 6, 7, 9], "3 5-7 9"],
])("formats rows %j as %j and parses them back", (rows, text) => {
  expect(formatRows(rows)).toBe(text);
  expect([...parseRows(text, 10)]).toEqual(rows);
});

test.each([
  "x",
  "1 1",
  "2 1",
  "3-2",
  "0-3 3",
  "1-",
  "-1",
  "1--2",
  "1  2",
  " 1",
  "1 ",
  "0x1",
  "1.5",
  "10",
  "0-10",
  "1e3",
])("rejects %j as a row list for a table with 10 rows", (text) => {
  expect(() => parseRows(text, 10)).toThrow(ProtocolError);
});

describe("values", () => {
  test.each<[number, number, string]>([
    [0.5, 2, "0.50"],
    [12, 0, "12"],
    [0.1, 20, "0.10000000000000000555"],
    [0.8899999856948853, 2, "0.8899999856948853/2"],
    [1e300, 255, "1e+300"],
    [1e300, 2, "1e+300"],
    [5e-324, 255, "5e-324"],
    [5e-324, 3, "5e-324/3"],
    [-0, 0, "-0"],
    [-0, 1, "-0.0"],
    [-0, 255, "-0"],
    [-1.5, 1, "-1.5"],
    [2 ** 53 + 2, 0, "9007199254740994"],
    [123456789012345680000, 0, "123456789012345683968"],
    [0.5, 150, "0.5"],
    [Number.NaN, 0, "-"],
    [Number.POSITIVE_INFINITY, 0, "-"],
  ])("formats %d with %i decimal places as %s", (value, decimals, text) => {
    expect(formatValue(value, decimals)).toBe(text);
    const read = parseValues(text, 1);
    expect(Object.is(read.values[0], Number.isFinite(value) ? value : Number.NaN)).toBe(true);
  });

  test("restores the number of decimal places to display", () => {
    const read = parseValues("0.50 12 0.8899999856948853/2 1e+300 -", 5);
    expect([...read.decimals]).toEqual([2, 0, 2, 255, 0]);
  });

  test("run-length encodes equal consecutive values", () => {
    expect(formatValues(Float64Array.of(1, 1, 1, 2, Number.NaN, Number.NaN))).toBe("1*3 2 -*2");
    expect([...parseValues("1*3 2 -*2", 6).values]).toEqual([1, 1, 1, 2, Number.NaN, Number.NaN]);
  });

  test("round-trips any finite number exactly", () => {
    const number = fc.double({ noNaN: true, noDefaultInfinity: true });
    fc.assert(
      fc.property(fc.array(fc.tuple(number, fc.integer({ min: 0, max: 255 }))), (cells) => {
        const text = cells.map(([value, decimals]) => formatValue(value, decimals)).join(" ");
        const read = parseValues(text, cells.length);
        for (const [i, [value]] of cells.entries()) expect(Object.is(read.values[i], value)).toBe(true);
      }),
      { verbose: true },
    );
  });

  test.each<[string, number]>([
    ["", 1],
    ["1 2", 1],
    ["1", 2],
    ["1*3", 2],
    ["1*0", 0],
    ["1*", 1],
    ["1*-1", 1],
    ["1*01", 1],
    ["1*1e9", 1],
    ["*2", 2],
    ["1  2", 2],
    ["nan", 1],
    ["Infinity", 1],
    ["0x10", 1],
    ["1e999", 1],
    ["--1", 1],
    ["1/", 1],
    ["1/x", 1],
    ["1/256", 1],
    ["-/2", 1],
    ["1/2/3", 1],
  ])("rejects %j as a list of %i values", (text, count) => {
    expect(() => parseValues(text, count)).toThrow(ProtocolError);
  });
});

describe("query results", () => {
  const result = fc.oneof(
    fc.double(),
    fc.integer({ min: -10_000, max: 400_000 }).map((hundredths) => hundredths / 100),
    fc.constantFrom(undefined, Number.NaN, -0, 31.41),
  );

  test("round-trips all results exactly, including missing and infinite values", () => {
    fc.assert(
      fc.property(fc.array(result), (cells) => {
        const written = {
          values: Float64Array.from(cells, (value) => value ?? 0),
          present: Uint8Array.from(cells, (value) => Number(value !== undefined)),
        };
        const read = parseResults(formatResults(written), createEmptyResults(cells.length));
        expect(read.present).toEqual(written.present);
        for (const [i, value] of cells.entries()) expect(Object.is(read.values[i], value ?? 0)).toBe(true);
      }),
      { verbose: true },
    );
  });

  test("parses decimal numbers with the same rounding as Number()", () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 48 }), fc.integer({ min: 0, max: 12 }), (digits, decimals) => {
        const text = (digits / 10 ** decimals).toFixed(decimals);
        expect(parseResults(text, createEmptyResults(1)).values[0]).toBe(Number(text));
        const value = Number((digits / 10 ** decimals).toFixed(2));
        expect(formatResults({ values: Float64Array.of(value) })).toBe(String(value));
      }),
    );
  });

  test.each<[string, number]>([
    ["", 1],
    ["1 2", 1],
    ["1", 2],
    ["1 ", 1],
    [" 1", 1],
    ["1*0", 0],
    ["1*01", 1],
    ["1*", 1],
    ["1*3", 2],
    ["1*99999999999999999999", 2],
    ["*2", 2],
    ["1.2.3", 1],
    ["--1", 1],
    [".", 1],
    ["-.", 1],
    ["inf", 1],
  ])("rejects %j as a list of %i results", (text, count) => {
    expect(() => parseResults(text, createEmptyResults(count))).toThrow(ProtocolError);
  });
});

describe("times", () => {
  test.each<[number, string]>([
    [0, "0"],
    [-0, "0"],
    [1_000, "1"],
    [1_500, "1.5"],
    [-1, "-0.001"],
    [1_795_291_102_123, "1795291102.123"],
    [1_795_291_102_120, "1795291102.12"],
    [1_795_291_102_000, "1795291102"],
    [0.4, "0"],
  ])("formats %d ms as %s", (valueMs, text) => {
    expect(formatSeconds(valueMs)).toBe(text);
    expect(parseSeconds(text)).toBe(Math.round(valueMs) + 0);
  });

  test.each(["", "x", "1e3", "1.", ".5", "+1", " 1", "1 ", "0x1", "--1", "1234567890123", "NaN"])(
    "rejects %j as a time",
    (text) => {
      expect(parseSeconds(text)).toBeNaN();
    },
  );

  const timeMs = fc.integer({ min: 0, max: 4_000_000_000_000 });

  test("round-trips any timestamp encoded as an age", () => {
    fc.assert(
      fc.property(fc.array(timeMs), timeMs, (timesMs, baseMs) => {
        expect([...parseAges(formatAges(timesMs, baseMs), timesMs.length, baseMs)]).toEqual(timesMs);
      }),
      { verbose: true },
    );
  });

  test("round-trips any list of timestamps encoded as deltas", () => {
    fc.assert(
      fc.property(fc.array(timeMs), (timesMs) => {
        expect([...parseSteps(formatSteps(timesMs), timesMs.length, timesMs[0] ?? 0)]).toEqual(timesMs);
      }),
      { verbose: true },
    );
  });

  test("encodes evenly spaced timestamps as a single run", () => {
    expect(formatSteps([0, 15_000, 30_000, 45_000])).toBe("15*3");
  });

  test.each(["x", "1 x", "-", "1*2*3"])("rejects %j as a list of ages", (text) => {
    expect(() => parseAges(text, text.split(" ").length, 0)).toThrow(ProtocolError);
  });
});
