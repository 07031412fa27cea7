/** Tests that responses to `query` and `series` survive a round trip, and that invalid responses are rejected. */
import { describe, expect, test } from "vitest";
import { Labels } from "../../../../core/promql/labels.js";
import {
  ProtocolError,
  type QueryResult,
  type RejectedError,
  readQuery,
  readSeriesNames,
  writeError,
  writeQuery,
  writeSeriesNames,
} from "../../../../core/wire/query-port/index.js";

const FACTS = { instance: "4f1c", nowMs: 1_795_291_102_123 };
const HOSTILE = `<a href="x">'&\u{1F525}\n\t]]>`;
const { NaN: NAN, POSITIVE_INFINITY: INF, NEGATIVE_INFINITY: MINUS_INF } = Number;

const VALUES = {
  values: Float64Array.of(0.1, 0.1, 0.1, -0, NAN, INF, MINUS_INF, 0, 1e300),
  present: Uint8Array.of(1, 1, 1, 1, 1, 1, 1, 0, 1),
};
const STEPS = { startMs: 1_001, stepMs: 500, count: 9 };
const LABELS = new Map([
  ["host", HOSTILE],
  ["__proto__", "x"],
]);

const renderResult = ({ value, ...steps }: QueryResult) => [...writeQuery(FACTS, steps, value)].join("");
const VECTOR: QueryResult = {
  ...STEPS,
  value: {
    kind: "vector",
    series: [
      { name: "b", labels: LABELS, ...VALUES },
      { name: "", labels: new Map(), ...VALUES },
    ],
  },
};

describe("query results", () => {
  test.each<[string, QueryResult]>([
    ["series in their original order", VECTOR],
    ["no series", { ...STEPS, value: { kind: "vector", series: [] } }],
    [
      "samples",
      {
        ...STEPS,
        value: {
          kind: "matrix",
          series: [
            {
              name: "b",
              labels: LABELS,
              timesMs: Float64Array.of(1, 1_001, 2_001, 2_500),
              values: VALUES.values.slice(3, 7),
            },
            { name: "", labels: new Map(), timesMs: Float64Array.of(7), values: Float64Array.of(1) },
          ],
        },
      },
    ],
    ["numbers", { ...STEPS, value: { kind: "scalar", values: VALUES.values } }],
    ["a text", { ...STEPS, value: { kind: "string", text: HOSTILE } }],
  ])("round-trips %s", (_name, result) => {
    expect(readQuery(renderResult(result))).toEqual({ ...FACTS, ...result });
  });

  test("keeps NaN, infinite and missing values distinct", () => {
    expect(renderResult(VECTOR)).toContain("<V>0.1*3 -0 NaN Inf -Inf - 1e+300</V>");
  });
});

describe("invalid query results", () => {
  test.each<[string, string | RegExp, string]>([
    ["a wrong count", 'COUNT="9"', 'COUNT="8"'],
    ["too many values", 'COUNT="9"', 'COUNT="4000000"'],
    ["a step of zero", 'STEP="0.5"', 'STEP="0"'],
    ["an unknown kind", 'KIND="vector"', 'KIND="tensor"'],
    ["series without samples", 'KIND="vector"', 'KIND="matrix"'],
    ["a word instead of a number", "Inf -Inf", "Inf Infinity"],
    ["a series without values", /<V>.*?<\/V>/, ""],
    ["a label without a value", / VAL="x"/, ""],
  ])("rejects %s", (_name, original, broken) => {
    const whole = renderResult(VECTOR);
    expect(whole.replace(original, broken)).not.toBe(whole);
    expect(() => readQuery(whole.replace(original, broken))).toThrow(ProtocolError);
  });
});

test("series names with labels survive a round trip", () => {
  const written = [{ name: HOSTILE, labels: Labels.of({ b: "2", a: HOSTILE }) }];
  const labels = new Map([
    ["a", HOSTILE],
    ["b", "2"],
  ]);
  const document = [...writeSeriesNames(FACTS, written)].join("");
  expect(readSeriesNames(document)).toEqual({ ...FACTS, series: [{ name: HOSTILE, labels }] });
});

test.each([[{ reason: "syntax", offset: 0 }], [{ reason: "limit", offset: undefined }], [undefined]])(
  "error responses include details of the expression error: %j",
  (problem) => {
    const catchRejection = (): RejectedError => {
      try {
        readQuery(writeError("bad-request", HOSTILE, problem));
      } catch (error) {
        return error as RejectedError;
      }
      throw new Error("it was read");
    };
    expect(catchRejection()).toMatchObject({ code: "bad-request", message: HOSTILE });
    expect(catchRejection().problem).toEqual(problem);
  },
);
