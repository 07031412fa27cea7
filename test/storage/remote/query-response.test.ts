import { describe, expect, test } from "vitest";
import { parseQueryResponse } from "../../../storage/remote/query-response.js";

const createResponse = (...series: unknown[]) =>
  JSON.stringify({
    status: "success",
    data: { resultType: "matrix", result: series.map((values) => ({ metric: {}, values })) },
  });

function parsePairs(text: string): unknown {
  const series = parseQueryResponse(text, () => "").get("");
  return series === undefined ? undefined : [...series.timesMs].map((timeMs, i) => [timeMs, series.values[i]]);
}

describe("valid responses", () => {
  const cases: [name: string, text: string, expected: unknown][] = [
    ["no series", createResponse(), undefined],
    ["a series without samples", createResponse([]), undefined],
    ["a value", createResponse([[1.5, "0.25"]]), [[1_500, 0.25]]],
    ["milliseconds as fractions of seconds", createResponse([[1700000000.001, "1"]]), [[1_700_000_000_001, 1]]],
    ["times before 1970", createResponse([[-0.005, "1"]]), [[-5, 1]]],
    [
      "exponents and signs",
      createResponse([
        [1, "1e-07"],
        [2, "-1.5E+3"],
        [3, "+2"],
      ]),
      [
        [1_000, 1e-7],
        [2_000, -1_500],
        [3_000, 2],
      ],
    ],
    [
      "NaN and infinities",
      createResponse([
        [1, "NaN"],
        [2, "+Inf"],
        [3, "-Inf"],
      ]),
      [
        [1_000, Number.NaN],
        [2_000, Number.POSITIVE_INFINITY],
        [3_000, Number.NEGATIVE_INFINITY],
      ],
    ],
    [
      "several series, in order of time",
      createResponse(
        [
          [1, "1"],
          [3, "3"],
        ],
        [[2, "2"]],
      ),
      [
        [1_000, 1],
        [2_000, 2],
        [3_000, 3],
      ],
    ],
    [
      "several samples with the same time, using the first",
      createResponse(
        [
          [1, "1"],
          [1, "9"],
        ],
        [[1, "8"]],
      ),
      [[1_000, 1]],
    ],
  ];
  test.each(cases)("parses %s", (_, text, expected) => {
    expect(parsePairs(text)).toEqual(expected);
  });
});

describe("invalid responses", () => {
  const cases: [name: string, text: string, expectedText: string][] = [
    ["an empty response", "", "not JSON"],
    ["an HTML page", "<html>", "not JSON"],
    ["a truncated response", createResponse([[1, "1"]]).slice(0, -1), "not JSON"],
    ["null", "null", "status"],
    ["a list", "[]", "status"],
    ["an error", '{"status":"error","error":"x"}', '"error"'],
    ["a response without data", '{"status":"success"}', "matrix"],
    ["another result type", '{"status":"success","data":{"resultType":"vector","result":[]}}', '"vector"'],
    ["an object instead of a list", '{"status":"success","data":{"resultType":"matrix","result":{}}}', "matrix"],
    ["an invalid series", '{"status":"success","data":{"resultType":"matrix","result":[1]}}', "no list of values"],
    ["an invalid sample", createResponse([1]), "expected [seconds"],
    ["a time given as text", createResponse([["1", "1"]]), "expected [seconds"],
    ["a value given as a number", createResponse([[1, 1]]), "expected [seconds"],
    ["a value that is a word", createResponse([[1, "many"]]), "expected [seconds"],
    ["a hexadecimal value", createResponse([[1, "0x10"]]), "expected [seconds"],
    ["an empty value", createResponse([[1, ""]]), "expected [seconds"],
  ];
  test.each(cases)("rejects %s", (_, text, expectedText) => {
    expect(() => parseQueryResponse(text, () => "")).toThrow(expectedText);
  });
});
