import type { FastifyInstance } from "fastify";
import { z } from "zod";
import type { ChartResponse, HostHistoryResponse } from "../../api/chart.js";
import { fetchClusterTotals } from "../charts/cluster-totals.js";
import { fetchResults, TIMEOUT_MS } from "../charts/results.js";
import type { RouteContext } from "../context.js";
import { roundForDisplay, sendJson } from "../json.js";
import { parseQuery } from "../problem.js";
import { computeSteps, countSteps, parseRange, rangeFields, stepField } from "../time-range.js";
import { nameField } from "./current-state.js";

export const QUERIES_MAX = 16;
const QUERY_LENGTH_MAX = 4_096;

export const queryField = z.string().min(1).max(QUERY_LENGTH_MAX);
const chartQuery = z.strictObject({
  query: z.union([queryField.transform((query) => [query]), z.array(queryField).max(QUERIES_MAX)]),
  ...rangeFields,
  step: stepField,
});
const hostQuery = z.strictObject({ ...rangeFields, step: stepField });
const clusterParams = z.strictObject({ cluster: nameField });
const hostParams = z.strictObject({ cluster: nameField, host: nameField });

/** Registers the routes that serve chart data: PromQL expressions, cluster totals, and all metrics of one host. */
export function registerChartRoutes(app: FastifyInstance, context: RouteContext): void {
  const { current, client, limiter } = context;

  app.get("/chart", async (request, reply) => {
    const { query, step, ...range } = parseQuery(chartQuery, request.query);
    const { fromMs, toMs } = parseRange(range, current.nowMs());
    const steps = computeSteps(fromMs, toMs, step);
    const isLive = range.to === "-0s";
    const results = await fetchResults({ limiter, reply, context }, query, steps, isLive);
    return sendJson(request, reply, { ...steps, results } satisfies ChartResponse);
  });

  app.get("/clusters/:cluster/totals", async (request, reply) => {
    const { cluster } = parseQuery(clusterParams, request.params);
    const { step, ...range } = parseQuery(hostQuery, request.query);
    const { fromMs, toMs } = parseRange(range, current.nowMs());
    const steps = computeSteps(fromMs, toMs, step);
    const result = await fetchClusterTotals({ limiter, reply, context }, cluster, steps, range.to === "-0s");
    return sendJson(request, reply, { ...steps, results: [result] } satisfies ChartResponse);
  });

  app.get("/hosts/:cluster/:host/history", async (request, reply) => {
    const { cluster, host } = parseQuery(hostParams, request.params);
    const { step, ...range } = parseQuery(hostQuery, request.query);
    const { fromMs, toMs } = parseRange(range, current.nowMs());
    const startMs = Math.floor(fromMs / step) * step;
    const count = countSteps((toMs - startMs) / step);
    const historyQuery = { cluster, host, fromMs: startMs, toMs: startMs + count * step, stepMs: step };
    const series = await limiter.run(reply, (signal) => client.history(historyQuery, signal), TIMEOUT_MS);
    const metrics = series.flatMap(({ metric, data }) => {
      if (metric === undefined || data.kind !== "buckets") return [];
      const [avg, min, max] = [roundForDisplay(data.avg), roundForDisplay(data.min), roundForDisplay(data.max)];
      const hasBand = avg.some((value, i) => value !== min[i] || value !== max[i]);
      return [{ name: metric, avg, ...(hasBand && { min, max }) }];
    });
    return sendJson(request, reply, { startMs, stepMs: step, count, metrics } satisfies HostHistoryResponse);
  });
}
