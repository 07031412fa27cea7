import { afterEach, expect, test } from "vitest";
import type { ChartResponse } from "../../../viewer/api/chart.js";
import type { ExpressionQuery } from "../../../viewer/client/client.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
afterEach(() => viewer.close());

/**
 * Requests the cluster's totals.
 * @param recordedSteps how many of the twelve steps have totals recorded by the collector
 */
async function requestTotals(recordedSteps: number): Promise<{ body: ChartResponse; queries: string[] }> {
  const queries: string[] = [];
  viewer = await makeViewerApp(undefined, {
    query: async ({ expression, start, end, stepMs = 1 }: ExpressionQuery) => {
      queries.push(expression);
      const isRecorded = expression.startsWith("{");
      const [startMs, endMs] = [start, end].map((point) => (point && "atMs" in point ? point.atMs : 0)) as [
        number,
        number,
      ];
      const count = start === undefined ? 1 : Math.floor((endMs - startMs) / stepMs) + 1;
      const series = {
        name: isRecorded ? "cluster:cpu_user:avg" : "cpu_user",
        labels: new Map(isRecorded ? [["cluster", "khab"]] : []),
        values: new Float64Array(count).fill(isRecorded ? 2 : 1),
        present: Uint8Array.from({ length: count }, (_, i) =>
          Number(!isRecorded || count === 1 || i >= count - recordedSteps),
        ),
      };
      const isKnown = isRecorded ? recordedSteps > 0 : expression.startsWith("avg");
      return { startMs, stepMs, count, value: { kind: "vector", series: isKnown ? [series] : [] } };
    },
  });
  await viewer.pull();
  const url = "/api/v1/clusters/khab/totals?from=-1h&step=5m";
  const response = await viewer.app.inject({ method: "GET", url, headers: { host: "localhost" } });
  expect(response.statusCode, response.body).toBe(200);
  return {
    body: response.json() as ChartResponse,
    queries: queries.filter((expression) => !expression.startsWith("{")),
  };
}

test.each([
  [12, "222222222222", 2],
  [11, "222222222222".replace("2", "-"), 2],
  [4, "111111112222", 2],
  [0, "111111111111", 1],
])(
  "with %s of 12 steps recorded, the values are %s and the current value is %s",
  async (recordedSteps, values, now) => {
    const { body, queries } = await requestTotals(recordedSteps);
    const [series, ...others] = body.results[0]?.series ?? [];
    expect(others).toEqual([]);
    expect(series?.labels).toEqual({ __name__: "cpu_user" });
    expect(series?.values.map((value) => value ?? "-").join("")).toBe(values);
    expect(series?.now).toBe(now);
    // Totals are computed from the hosts only if some steps were not recorded.
    expect(queries.length > 0).toBe(recordedSteps < 11);
  },
);
