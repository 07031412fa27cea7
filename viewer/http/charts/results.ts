/** Fetches PromQL range query results from the collector, a few queries at a time. */
import type { FastifyReply } from "fastify";
import { QueryError } from "../../../core/promql/error.js";
import { parseQuery as parseExpression } from "../../../core/promql/parse/parse.js";
import { inferUnits } from "../../../core/promql/units.js";
import type { QueryResult, ResultSeries } from "../../../core/wire/query-port/query.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { CHART_VALUES_MAX, type ChartResult, type ChartSeries, type Steps } from "../../api/chart.js";
import type { CollectorClient } from "../../client/client.js";
import type { RouteContext } from "../context.js";
import { roundForDisplay } from "../json.js";
import { toLabelObject } from "../prometheus/result.js";
import type { RequestLimiter } from "../request-limiter.js";
import { findDeclaredUnits } from "../views/overview.js";

/** How long a page waits for a chart. */
export const TIMEOUT_MS = 30_000;

export interface RequestScope {
  readonly limiter: RequestLimiter;
  readonly reply: FastifyReply;
  readonly context: Pick<RouteContext, "client" | "current">;
}

/**
 * Runs chart queries and returns their results in the same order. A failed query reports its error in its own result.
 * @param isLive whether to include current values
 */
export function fetchResults(
  { limiter, reply, context }: RequestScope,
  queries: readonly string[],
  steps: Steps,
  isLive: boolean,
): Promise<ChartResult[]> {
  const { client, current } = context;
  const fetchResult = async (expression: string): Promise<ChartResult> => {
    try {
      // Syntax errors are reported with their position, without contacting the collector.
      const units = inferUnits(parseExpression(expression), (matches) => findDeclaredUnits(current.store, matches));
      const nowMs = isLive ? current.nowMs() : undefined;
      const send = (signal: AbortSignal) => fetchSeries(client, expression, steps, nowMs, signal);
      const series = await limiter.run(reply, send, TIMEOUT_MS);
      return { series, ...(units !== "" && { units }) };
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      return { series: [], error: error.message, ...(error.offset !== undefined && { errorAt: error.offset }) };
    }
  };
  return Promise.all(queries.map(fetchResult));
}

/**
 * Fetches the series of an expression at the given steps, with their current values if `nowMs` is set.
 * @throws QueryError
 */
async function fetchSeries(
  client: CollectorClient,
  expression: string,
  { startMs, stepMs, count }: Steps,
  nowMs: number | undefined,
  signal: AbortSignal,
): Promise<ChartSeries[]> {
  const lastMs = startMs + (count - 1) * stepMs;
  // Extend the range up to the current time, but not into the next step, so that `@ end()` has the same meaning in both
  // queries.
  const endMs = nowMs === undefined ? lastMs : Math.max(lastMs, Math.min(nowMs, lastMs + stepMs - 1));
  const range = { expression, start: { atMs: startMs }, end: { atMs: endMs }, stepMs };
  // Run the queries sequentially, because each request has only one slot for collector calls.
  const history = await client.query(range, signal);
  const now = nowMs === undefined ? undefined : await client.query({ expression, end: NOW }, signal);
  const latest =
    now === undefined ? undefined : new Map(extractSeries(now).map((series) => [getSeriesKey(series), series]));
  const series = extractSeries(history).map((entry): ChartSeries => {
    const values = roundForDisplay(entry.values, entry.present);
    if (latest === undefined) return { labels: toLabelObject(entry), values };
    const key = getSeriesKey(entry);
    const newest = latest.get(key);
    latest.delete(key);
    return { labels: toLabelObject(entry), values, now: newest === undefined ? null : getCurrentValue(newest) };
  });
  for (const entry of latest?.values() ?? []) {
    series.push({ labels: toLabelObject(entry), values: new Array(count).fill(null), now: getCurrentValue(entry) });
  }
  if (series.length * count > CHART_VALUES_MAX) {
    const limitText = `a chart is limited to ${CHART_VALUES_MAX} values`;
    throw new QueryError("limit", `${series.length} series at ${count} steps, but ${limitText}; use a larger step`);
  }
  return series;
}

type Values = Pick<ResultSeries, "name" | "labels" | "values"> & Partial<Pick<ResultSeries, "present">>;

const getCurrentValue = ({ values, present }: Values) => roundForDisplay(values.subarray(0, 1), present)[0] ?? null;

function extractSeries({ value }: QueryResult): readonly Values[] {
  if (value.kind === "vector") return value.series;
  if (value.kind === "scalar") return [{ name: "", labels: new Map(), values: value.values }];
  throw new QueryError("evaluation", "a string expression cannot be used in a range query");
}

/** Builds a map key for a series. The separator is safe because labels cannot contain NUL. */
function getSeriesKey({ name, labels }: Values): string {
  return [name, ...[...labels].flat()].join("\0");
}
