import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { HistoryData } from "../../../core/wire/query-port/history.js";
import type { HistoryResponse } from "../../api/responses.js";
import type { RouteContext } from "../context.js";
import { replaceNaNWithNull, sendJson } from "../json.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { parseRange, rangeFields, stepField } from "../time-range.js";
import { nameField } from "./current-state.js";

/** Maximum number of buckets. Screens are at most about 4,000 pixels wide. */
const BUCKETS_MAX = 4_000;
/** Maximum number of raw samples. A day at one sample per second has 86,400, so longer ranges require a step. */
const RAW_SAMPLES_MAX = 100_000;
const RAW_RANGE_MS_MAX = 7 * DAY_MS;

const EMPTY_HISTORY: HistoryData = { kind: "number", timesMs: new Float64Array(0), values: new Float64Array(0) };

const historyQuery = z.strictObject({
  cluster: nameField,
  host: nameField,
  metric: nameField,
  ...rangeFields,
  step: stepField.optional(),
});

/**
 * Registers the route for the history of a single host metric. The data is fetched from the collector on every request.
 */
export function registerHistoryRoutes(app: FastifyInstance, { current, client, limiter }: RouteContext): void {
  app.get("/history", async (request, reply) => {
    const { from, to, step: stepMs, ...series } = parseQuery(historyQuery, request.query);
    const { fromMs, toMs } = parseRange({ from, to }, current.nowMs());
    checkLength(toMs - fromMs, stepMs);
    const query = { ...series, fromMs, toMs, stepMs };
    const [result] = await limiter.run(reply, (signal) => client.history(query, signal));
    const requested = { ...series, fromMs: Math.round(fromMs), toMs: Math.round(toMs) };
    return sendJson(request, reply, {
      ...requested,
      ...toResponseValues(result?.data ?? EMPTY_HISTORY),
    } satisfies HistoryResponse);
  });
}

/**
 * Checks that a range and step do not yield too many values.
 * @throws HttpProblem 400
 */
function checkLength(lengthMs: number, stepMs: number | undefined): void {
  if (stepMs === undefined && lengthMs > RAW_RANGE_MS_MAX) {
    throw new HttpProblem(400, "step: required for a range of more than 7 days, for example 1h");
  }
  if (stepMs !== undefined && lengthMs / stepMs > BUCKETS_MAX) {
    throw new HttpProblem(400, `step: yields more than ${BUCKETS_MAX} values; use a larger step`);
  }
}

function toResponseValues(data: HistoryData) {
  if (data.kind === "buckets") {
    const { kind, startMs, stepMs, min, avg, max } = data;
    return {
      kind,
      startMs,
      stepMs,
      min: replaceNaNWithNull(min),
      avg: replaceNaNWithNull(avg),
      max: replaceNaNWithNull(max),
    };
  }
  const timesMs = [...data.timesMs];
  if (timesMs.length > RAW_SAMPLES_MAX) {
    throw new HttpProblem(400, `step: there are ${timesMs.length} samples; specify a step to aggregate them`);
  }
  if (data.kind === "text") return { kind: data.kind, timesMs, values: data.texts };
  return { kind: data.kind, timesMs, values: replaceNaNWithNull(data.values) };
}
