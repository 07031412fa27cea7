import { describe, expect, test } from "vitest";
import { parseSeriesName, parseSeriesValues } from "../../../triggers/unit-test/test-file.js";

const GAP = undefined;

describe("values", () => {
  test.each([
    ["1+2x3", [1, 3, 5, 7]],
    ["1-2x2 _ stale -3x1", [1, -1, -3, GAP, "stale", -3, -3]],
    ["5x2  _x2", [5, 5, 5, GAP, GAP]],
    ["0x1 .5 1e3 -1.5e-2", [0, 0, 0.5, 1000, -0.015]],
    ["NaN Inf -inf", [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]],
    ["", []],
  ])("parses %s", (text, values) => {
    expect(parseSeriesValues(text)).toEqual(values);
  });

  test.each([
    ["1 2 3y", 4],
    ["1+2", 0],
    ["1 {{schema:1}}", 2],
    ["1 0+1x99999999", 2],
  ])("rejects %s", (text, offset) => {
    expect(() => parseSeriesValues(text)).toThrow(expect.objectContaining({ name: "QueryError", offset }));
  });
});

describe("names", () => {
  test.each([
    ["up", "up", {}],
    ['up{job="a", host="n1"}', "up", { host: "n1", job: "a" }],
    ['{__name__="up", job="a"}', "up", { job: "a" }],
    ['{job="a"}', "", { job: "a" }],
    ["{}", "", {}],
    ["", "", {}],
  ])("parses %s", (text, name, labels) => {
    const found = parseSeriesName(text);
    expect([found.name, found.labels.toObject()]).toEqual([name, labels]);
  });

  test.each(['up{job=~"a"}', "up + 1", "sum(up)", "up["])("rejects %s", (text) => {
    expect(() => parseSeriesName(text)).toThrow(expect.objectContaining({ name: "QueryError" }));
  });
});
