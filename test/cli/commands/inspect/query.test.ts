/** Tests the output of `grate query` for each kind of result and for errors. */
import { describe, expect, test, vi } from "vitest";
import { explainError, query, sortResult } from "../../../../cli/commands/inspect/query.js";
import { formatResult } from "../../../../cli/commands/inspect/query-result.js";
import { QueryError } from "../../../../core/promql/error.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import type { QueryResult, QueryValue, ResultSeries } from "../../../../core/wire/query-port/query.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { SERVER_NOW_MS, startQueryPort } from "../../../support/query-port-server.js";

const PLAIN = { json: false, header: true, color: false, width: 80 };
const NONE = Number.NaN;

/** Creates a result series. An undefined value is a gap. */
function series(name: string, labels: Record<string, string>, ...values: (number | undefined)[]): ResultSeries {
  return {
    name,
    labels: new Map(Object.entries(labels)),
    values: Float64Array.from(values, (value) => value ?? 0),
    present: Uint8Array.from(values, (value) => (value === undefined ? 0 : 1)),
  };
}

function result(value: QueryValue, count = 1): QueryResult {
  return { startMs: 1_700_000_000_000, stepMs: 60_000, count, value };
}

const formatLines = (value: QueryValue, count?: number, options = {}) =>
  formatResult(result(value, count), count !== undefined, { ...PLAIN, ...options });

test("lists the metrics that no host sends when the result is empty", async () => {
  const collector = await startQueryPort();
  const khab = new FakeCluster("khab").frame(1, SERVER_NOW_MS);
  khab.host("node1");
  khab.set("node1", createMeta("load_one"), 0.5);
  collector.current.clusters.push(khab);
  const stderrSpy = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const address = { host: "127.0.0.1", port: collector.port };
  for (const text of ["lod_one > 1", "load_one < 0"]) await query(text, { query: address, header: true });
  expect(stderrSpy.mock.calls.map(([text]) => text)).toEqual([
    'grate: no metric named "lod_one"; did you mean load_one?\n',
    "grate: the query returned no data\n",
  ]);
  stderrSpy.mockRestore();
  await collector.stop();
});

test.each([
  ["up", ["node2", "node10", "node11"]],
  ["up > 0", ["node2", "node10", "node11"]],
  ["sort_desc(up)", ["node10", "node2", "node11"]],
  ["topk(3, up)", ["node10", "node2", "node11"]],
])("sorts the result of %s by name unless the query specifies an order", (text, expected) => {
  const unsorted = ["node10", "node2", "node11"].map((host) => series("up", { host }, 1));
  const { value } = sortResult(result({ kind: "vector", series: unsorted }), parseQuery(text));
  expect(value.kind === "vector" && value.series.map(({ labels }) => labels.get("host"))).toEqual(expected);
});

describe("an instant query", () => {
  test.each<[string, QueryValue, string[]]>([
    [
      "series with different labels",
      {
        kind: "vector",
        series: [
          series("load_one", { cluster: "khab", host: "node 2" }, 0.8899999856948853),
          series("os_name", { cluster: "khab", host: "a\u001b", value: "Linux" }, 1),
        ],
      },
      [
        "METRIC    cluster  host    value  VALUE",
        "load_one  khab     node 2  -       0.89",
        "os_name   khab     a\\x1b   Linux      1",
      ],
    ],
    [
      "series without names",
      { kind: "vector", series: [series("", { host: "a" }, -1 / 0)] },
      ["host  VALUE", "a      -Inf"],
    ],
    ["nothing for an empty vector", { kind: "vector", series: [] }, []],
    [
      "samples",
      {
        kind: "matrix",
        series: [
          {
            name: "load_one",
            labels: new Map([["host", "a"]]),
            timesMs: Float64Array.of(1_700_000_000_000, 1_700_000_015_500),
            values: Float64Array.of(0.25, 10),
          },
          {
            name: "load_one",
            labels: new Map([["host", "b"]]),
            timesMs: Float64Array.of(1_700_000_000_000),
            values: Float64Array.of(NONE),
          },
        ],
      },
      [
        "METRIC    host  TIME                  VALUE",
        "load_one  a     2023-11-14T22:13:20Z   0.25",
        "load_one  a     2023-11-14T22:13:35Z     10",
        "load_one  b     2023-11-14T22:13:20Z    NaN",
      ],
    ],
    ["nothing for an empty matrix", { kind: "matrix", series: [] }, []],
    ["a large number", { kind: "scalar", values: Float64Array.of(131_072_000) }, ["131072000"]],
    ["NaN", { kind: "scalar", values: Float64Array.of(NONE) }, ["NaN"]],
    ["a string", { kind: "string", text: "a\nb" }, ["a\\x0ab"]],
  ])("prints %s", (_what, value, expected) => {
    expect(formatLines(value)).toEqual(expected);
  });

  test("prints JSON in the Prometheus format", () => {
    const [json = ""] = formatLines({ kind: "vector", series: [series("up", { host: "a" }, NONE)] }, undefined, {
      json: true,
    });
    expect(JSON.parse(json)).toEqual({
      resultType: "vector",
      result: [{ metric: { __name__: "up", host: "a" }, value: [1_700_000_000, "NaN"] }],
    });
  });
});

describe("a range query", () => {
  const twoSeries = [series("", { host: "a" }, 0, 1, undefined, 3, 8), series("", { host: "b" }, 4, 4, NONE, 4, 4)];

  test("prints a sparkline for each series, all on the same scale", () => {
    expect(formatLines({ kind: "vector", series: twoSeries }, 5)).toEqual([
      "2023-11-14T22:13:20Z to 2023-11-14T22:17:20Z",
      "host         MIN  MAX  LAST",
      "a     ▁▂ ▄█    0    8     8",
      "b     ▅▅ ▅▅    4    4     4",
    ]);
  });

  test("shows the maximum of each interval when there are more values than columns", () => {
    const values = Array.from({ length: 600 }, (_, i) => (i === 299 ? 100 : 10));
    const [, , chart = ""] = formatLines({ kind: "vector", series: [series("up", {}, ...values)] }, 600);
    expect(chart.length).toBe(80);
    expect(chart).toMatch(/^up +▁+█▁+ +10 +100 +10$/);
  });

  test("charts a scalar with negative values", () => {
    const [, , chart] = formatLines({ kind: "scalar", values: Float64Array.of(-2, 0, 2) }, 3, {});
    expect(chart).toBe("▁▅█   -2    2     2");
  });
});

describe("query errors", () => {
  const getQueryError = (expression: string) => {
    try {
      parseQuery(expression);
    } catch (error) {
      return explainError(error as QueryError, expression);
    }
    throw new Error("there is none");
  };

  test.each([
    ["rat(up[5m])", "rat(up[5m])", 0],
    ["sum(\n  {'узел'} +\n  rat(up))", "  rat(up))", 2],
    ["sum(up", "sum(up", 6],
  ])("marks the error in %j with a caret", (expression, line, column) => {
    const { message, exitCode } = getQueryError(expression);
    expect(message.split("\n").slice(1)).toEqual([`  ${line}`, `  ${" ".repeat(column)}^`]);
    expect(exitCode).toBe(2);
  });

  test("exits with code 1 when the error is not caused by the user", () => {
    expect(explainError(new QueryError("timeout", "too late"), "up")).toMatchObject({
      message: "too late",
      exitCode: 1,
    });
  });
});
