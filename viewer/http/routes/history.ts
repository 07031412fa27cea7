/** History of one metric of one host, requested from the collector each time. */

import type { FastifyInstance } from "fastify";
import { z } from "zod";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { HistoryData } from "../../../core/wire/query-port/history.js";
import type { HistoryAnswer } from "../../api/responses.js";
import type { RouteContext } from "../context.js";
import { nullForNaN, sendJson } from "../json.js";
import { HttpProblem, parseQuery } from "../problem.js";
import { rangeFields, rangeOf, stepField } from "../time-range.js";
import { nameField } from "./current-state.js";

/** Screens are about 4,000 pixels wide at most. */
const BUCKETS_MAX = 4_000;
/** A day with a sample per second has 86,400; a longer range needs a step. */
const RAW_SAMPLES_MAX = 100_000;
const RAW_RANGE_MS_MAX = 7 * DAY_MS;

const NOTHING: HistoryData = { kind: "number", timesMs: new Float64Array(0), values: new Float64Array(0) };

const historyQuery = z.strictObject({
  cluster: nameField,
  host: nameField,
  metric: nameField,
  ...rangeFields,
  step: stepField.optional(),
});

export function historyRoutes(app: FastifyInstance, { current, client, asker }: RouteContext): void {
  app.get("/history", async (request, reply) => {
    const { from, to, step: stepMs, ...series } = parseQuery(historyQuery, request.query);
    const { fromMs, toMs } = rangeOf({ from, to }, current.nowMs());
    checkLength(toMs - fromMs, stepMs);
    const query = { ...series, fromMs, toMs, stepMs };
    const [found] = await asker.ask(reply, (signal) => client.history(query, signal));
    const asked = { ...series, fromMs: Math.round(fromMs), toMs: Math.round(toMs) };
    return sendJson(request, reply, { ...asked, ...valuesOf(found?.data ?? NOTHING) } satisfies HistoryAnswer);
  });
}

/** @throws HttpProblem 400 if there would be too many values */
function checkLength(lengthMs: number, stepMs: number | undefined): void {
  if (stepMs === undefined && lengthMs > RAW_RANGE_MS_MAX) {
    throw new HttpProblem(400, "step: a range of more than 7 days needs one, for example 1h");
  }
  if (stepMs !== undefined && lengthMs / stepMs > BUCKETS_MAX) {
    throw new HttpProblem(400, `step: gives more than ${BUCKETS_MAX} values, expected a longer one`);
  }
}

function valuesOf(data: HistoryData) {
  if (data.kind === "buckets") {
    const { kind, startMs, stepMs, min, avg, max } = data;
    return { kind, startMs, stepMs, min: nullForNaN(min), avg: nullForNaN(avg), max: nullForNaN(max) };
  }
  const timesMs = [...data.timesMs];
  if (timesMs.length > RAW_SAMPLES_MAX) {
    throw new HttpProblem(400, `step: there are ${timesMs.length} samples, give a step to aggregate them`);
  }
  if (data.kind === "text") return { kind: data.kind, timesMs, values: data.texts };
  return { kind: data.kind, timesMs, values: nullForNaN(data.values) };
}
