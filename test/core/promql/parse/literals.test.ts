import fc from "fast-check";
import { expect, test } from "vitest";
import {
  parseDurationOrSeconds,
  parseNumber,
  parseString,
  quoteString,
} from "../../../../core/promql/parse/literals.js";
import { formatLabelName, formatMetricName, formatPromDuration } from "../../../../core/promql/parse/notation.js";

test.each<[string, number | undefined]>([
  ["12.5", 12.5],
  [".5", 0.5],
  ["5.", 5],
  ["-1e3", -1_000],
  ["1_000", 1_000],
  ["0x1F", 31],
  ["010", 8],
  ["08", 8],
  ["Inf", Number.POSITIVE_INFINITY],
  ["-inf", Number.NEGATIVE_INFINITY],
  ["NaN", Number.NaN],
  ["1h30m", 5_400],
  ["250ms", 0.25],
  ["30m1h", undefined],
  ["", undefined],
  ["-", undefined],
  ["n1", undefined],
])("parses the number %s", (text, expected) => {
  expect(parseNumber(text)).toBe(expected);
});

test.each<[string, number | undefined, string]>([
  ["5m", 300_000, "5m"],
  ["300", 300_000, "5m"],
  ["1.5", 1_500, "1s500ms"],
  ["90m", 5_400_000, "1h30m"],
  ["2w", 14 * 86_400_000, "14d"],
  ["1y2w3d4h5m6s7ms", 382 * 86_400_000 + 14_706_007, "382d4h5m6s7ms"],
  ["0s", 0, "0s"],
  ["Inf", undefined, ""],
  ["m", undefined, ""],
])("parses and formats the duration %s", (text, expectedMs, formatted) => {
  expect(parseDurationOrSeconds(text)).toBe(expectedMs);
  if (expectedMs !== undefined) expect(formatPromDuration(expectedMs)).toBe(formatted);
});

test.each<[string, string]>([
  ["'a\"b'", 'a"b'],
  ['"\\t\\\\\\x41\\u00e9\\U0001F600\\101"', "\t\\Aé😀A"],
  ["`a\\n`", "a\\n"],
])("parses the string %s", (literal, expected) => {
  expect(parseString(literal, 0)).toBe(expected);
});

test.each(['"\\q"', '"\\xg1"', '"\\U00110000"'])("rejects the string %s", (literal) => {
  expect(() => parseString(literal, 7)).toThrow(expect.objectContaining({ offset: 7 }));
});

test("any string can be quoted and parsed back", () => {
  fc.assert(
    fc.property(
      fc.string({ unit: fc.nat(0xffff).map((code) => String.fromCharCode(code)) }),
      (text) => parseString(quoteString(text), 0) === text,
    ),
  );
});

test.each<[string, string, string]>([
  ["load_one", "load_one", "load_one"],
  ["a:b", "a:b", '"a:b"'],
  ["CPU Temp", '{"CPU Temp"}', '"CPU Temp"'],
  ["1x", '{"1x"}', '"1x"'],
  ["or", '{"or"}', "or"],
  ["Nan", '{"Nan"}', "Nan"],
])("formats the name %s", (name, metric, label) => {
  expect([formatMetricName(name), formatLabelName(name)]).toEqual([metric, label]);
});
