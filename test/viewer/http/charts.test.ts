import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { chooseStep } from "../../../core/chart/choose-step.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { NOW, resolveTimeMs } from "../../../core/wire/query-port/request.js";
import type { ChartResponse, HostHistoryResponse } from "../../../viewer/api/chart.js";
import { CollectorUnreachable } from "../../../viewer/client/client.js";
import { getHistoryIntervalMs } from "../../../viewer/web/pages/cluster/carpet/layout.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
beforeAll(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
});
afterAll(() => viewer.close());

function get(path: string, values: Record<string, string | readonly string[]>) {
  const query = new URLSearchParams(
    Object.entries(values).flatMap(([name, all]) => [all].flat().map((entry) => [name, entry])),
  );
  return viewer.app.inject({ method: "GET", url: `/api/v1${path}?${query}`, headers: { host: "localhost" } });
}

async function getChart(
  query: string | readonly string[],
  overrides: Record<string, string> = {},
): Promise<ChartResponse> {
  const response = await get("/chart", { query, from: "-1h", step: "5m", ...overrides });
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as ChartResponse;
}

describe("charts", () => {
  test("aligns values to whole steps, and returns current values separately", async () => {
    const { startMs, stepMs, count, results } = await getChart('load_one{host="node001"}');
    expect([startMs % stepMs, stepMs, count]).toEqual([0, 300_000, 12]);
    const [series] = results[0]?.series ?? [];
    expect(series?.labels).toEqual({ __name__: "load_one", cluster: "khab", host: "node001" });
    expect(series?.values.length).toBe(count);
    expect(series?.values.every((value) => typeof value === "number")).toBe(true);
    expect(typeof series?.now).toBe("number");
  });

  test("uses the current time as the end of the range for both history and current values", async () => {
    const { results } = await getChart('load_one{host="node001"} @ end()', { step: "7m" });
    const [series] = results[0]?.series ?? [];
    expect(series?.values.at(-1)).toBe(series?.now);
  });

  test("a range in the past has no current values", async () => {
    const nowS = viewer.clock.nowMs() / 1_000;
    const { results } = await getChart("load_one", { from: String(nowS - 7_200), to: String(nowS - 3_600) });
    expect(results[0]?.series).toHaveLength(3);
    expect(results[0]?.series[0]).not.toHaveProperty("now");
  });

  test("an invalid query does not affect the other queries", async () => {
    const { results } = await getChart(["avg(load_one)", "avg(load_one", "load_one[5m]", "1 + 1"]);
    expect(results.map(({ series }) => series.length)).toEqual([1, 0, 0, 1]);
    expect(results[1]?.error).toContain("expected");
    expect(results[2]?.error).toContain("a range has no single value per step");
    expect(results[3]?.series[0]).toMatchObject({ labels: {}, now: 2 });
  });

  describe("with very many hosts", () => {
    let large: ViewerApp;
    beforeAll(async () => {
      large = await makeViewerApp(undefined, {
        query: async ({ expression, start = NOW, end, stepMs = 1 }) => {
          const [startMs, endMs] = [resolveTimeMs(start, large.clock.nowMs()), resolveTimeMs(end, large.clock.nowMs())];
          const count = Math.floor((endMs - startMs) / stepMs) + 1;
          const column = { values: new Float64Array(count).fill(31.25), present: new Uint8Array(count).fill(1) };
          const series = generateHostNames(Number(expression)).map((host) => {
            return { name: "", labels: new Map([["host", host]]), ...column };
          });
          return { startMs, stepMs, count, value: { kind: "vector", series } };
        },
      });
    });
    afterAll(() => large.close());
    const requestChart = async (hosts: number, stepMs: number) => {
      const url = `/api/v1/chart?query=${hosts}&from=-1d&to=-1s&step=${stepMs}ms`;
      const response = await large.app.inject({ method: "GET", url, headers: { host: "localhost" } });
      return (response.json() as ChartResponse).results[0];
    };

    test.each([6_000, 20_000])("the carpet gets the history of %i hosts", async (hosts) => {
      const result = await requestChart(hosts, chooseStep(DAY_MS, getHistoryIntervalMs(hosts, DAY_MS)));
      expect([result?.error, result?.series.length]).toEqual([undefined, hosts]);
    });

    test("limits the size of a response", async () => {
      expect((await requestChart(20_000, 300_000))?.error).toMatch(/20000 series at 288 steps, .* use a larger step/);
    });
  });

  test("rounds values to five significant digits, which is enough for display", async () => {
    const { results } = await getChart([
      "vector(1234567.891)",
      "vector(0.000123456789)",
      "vector(1 / 3)",
      "vector(-2)",
    ]);
    expect(results.map(({ series }) => series[0]?.now)).toEqual([1_234_600, 0.00012346, 0.33333, -2]);
  });

  test.each([
    [{ query: "up", from: "-1h", step: "1s" }, 200],
    [{ query: "up", from: "-1d", step: "1s" }, 400],
    [{ query: "up", from: "-1h" }, 400],
    [{ from: "-1h", step: "1m" }, 400],
    [{ query: "up", from: "-1h", to: "-2h", step: "1m" }, 400],
    [{ query: Array(17).fill("up"), from: "-1h", step: "1m" }, 400],
  ])("responds to %j with status %s", async (values, status) => {
    expect((await get("/chart", values)).statusCode).toBe(status);
  });
});

describe("all metrics of a host", () => {
  const path = "/hosts/khab/node001/history";

  test("includes the minimum and maximum if they differ", async () => {
    const response = await get(path, { from: "-1h", step: "5m" });
    const { metrics, startMs, stepMs, count } = response.json() as HostHistoryResponse;
    expect([startMs % stepMs, stepMs]).toEqual([0, 300_000]);
    const load = metrics.find(({ name }) => name === "load_one");
    expect([load?.avg.length, load?.min?.length, load?.max?.length]).toEqual([count, count, count]);
    expect(metrics.find(({ name }) => name === "cpu_num")).not.toHaveProperty("min");
    expect(metrics.find(({ name }) => name === "os_name")).toBeUndefined();
  });

  test("reports an unavailable collector", async () => {
    const unavailable = await makeViewerApp(undefined, {
      history: () => Promise.reject(new CollectorUnreachable("nobody there")),
    });
    const url = `/api/v1${path}?step=5m`;
    const response = await unavailable.app.inject({ method: "GET", url, headers: { host: "localhost" } });
    expect([response.statusCode, response.json().detail]).toEqual([504, "nobody there"]);
    await unavailable.close();
  });
});
