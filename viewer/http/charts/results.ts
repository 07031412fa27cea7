/** Results of PromQL expressions over time, requested from the collector a few at a time. */
import type { FastifyReply } from "fastify";
import { QueryError } from "../../../core/promql/error.js";
import { parseQuery as parseExpression } from "../../../core/promql/parse/parse.js";
import { unitsOf } from "../../../core/promql/units.js";
import type { QueryResult, ResultSeries } from "../../../core/wire/query-port/query.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { CHART_VALUES_MAX, type ChartResult, type ChartSeries, type Steps } from "../../api/chart.js";
import type { CollectorClient } from "../../client/client.js";
import type { RouteContext } from "../context.js";
import { forScreen } from "../json.js";
import { metricOf } from "../prometheus/result.js";
import type { Asker } from "../request-limiter.js";
import { declaredUnits } from "../views/overview.js";

/** How long a page waits for a chart. */
export const TIMEOUT_MS = 30_000;

export interface Asking {
  readonly asker: Asker;
  readonly reply: FastifyReply;
  readonly context: Pick<RouteContext, "client" | "current">;
}

/** @param isLive whether to return current values too @returns results in the order of the queries, each with its own error */
export function askForResults(
  { asker, reply, context }: Asking,
  queries: readonly string[],
  steps: Steps,
  isLive: boolean,
): Promise<ChartResult[]> {
  const { client, current } = context;
  const ask = async (expression: string): Promise<ChartResult> => {
    try {
      // Syntax errors are reported with their position, without asking the collector.
      const units = unitsOf(parseExpression(expression), (isMeant) => declaredUnits(current.store, isMeant));
      const nowMs = isLive ? current.nowMs() : undefined;
      const question = (signal: AbortSignal) => seriesOver(client, expression, steps, nowMs, signal);
      const series = await asker.ask(reply, question, TIMEOUT_MS);
      return { series, ...(units !== "" && { units }) };
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      return { series: [], error: error.message, ...(error.offset !== undefined && { errorAt: error.offset }) };
    }
  };
  return Promise.all(queries.map(ask));
}

/** @throws QueryError */
async function seriesOver(
  client: CollectorClient,
  expression: string,
  { startMs, stepMs, count }: Steps,
  nowMs: number | undefined,
  signal: AbortSignal,
): Promise<ChartSeries[]> {
  const lastMs = startMs + (count - 1) * stepMs;
  // As late as the current values, but before the next step, so that `@ end()` means the same in both answers.
  const endMs = nowMs === undefined ? lastMs : Math.max(lastMs, Math.min(nowMs, lastMs + stepMs - 1));
  const range = { expression, start: { atMs: startMs }, end: { atMs: endMs }, stepMs };
  // One after another: each request has one place at the collector.
  const past = await client.query(range, signal);
  const now = nowMs === undefined ? undefined : await client.query({ expression, end: NOW }, signal);
  const latest = now === undefined ? undefined : new Map(seriesOf(now).map((series) => [keyOf(series), series]));
  const series = seriesOf(past).map((one): ChartSeries => {
    const values = forScreen(one.values, one.present);
    if (latest === undefined) return { labels: metricOf(one), values };
    const key = keyOf(one);
    const newest = latest.get(key);
    latest.delete(key);
    return { labels: metricOf(one), values, now: newest === undefined ? null : nowOf(newest) };
  });
  for (const one of latest?.values() ?? []) {
    series.push({ labels: metricOf(one), values: new Array(count).fill(null), now: nowOf(one) });
  }
  if (series.length * count > CHART_VALUES_MAX) {
    const most = `a chart has at most ${CHART_VALUES_MAX} values`;
    throw new QueryError("limit", `${series.length} series at ${count} times, ${most}; ask for a larger step`);
  }
  return series;
}

type Values = Pick<ResultSeries, "name" | "labels" | "values"> & Partial<Pick<ResultSeries, "present">>;

const nowOf = ({ values, present }: Values) => forScreen(values.subarray(0, 1), present)[0] ?? null;

function seriesOf({ value }: QueryResult): readonly Values[] {
  if (value.kind === "vector") return value.series;
  if (value.kind === "scalar") return [{ name: "", labels: new Map(), values: value.values }];
  throw new QueryError("evaluation", "a text has no values over time");
}

/** No label contains a NUL. */
function keyOf({ name, labels }: Values): string {
  return [name, ...[...labels].flat()].join("\0");
}
