import type { Expression } from "../../core/promql/ast.js";
import { formatMetricName } from "../../core/promql/parse/notation.js";
import { NOW } from "../../core/wire/query-port/request.js";
import { listMetrics } from "../../triggers/engine/condition.js";
import type { QueryClient } from "../../viewer/client/query-client.js";

/**
 * Fetches the names of the metrics that hosts send, plus any other existing metrics that the expressions refer to, such
 * as `up`.
 */
export async function fetchMetricNames(
  expressions: readonly Expression[],
  client: QueryClient,
  signal: AbortSignal,
): Promise<Set<string>> {
  const clusters = await client.metadata(undefined, false, signal);
  const hostMetrics = new Set(clusters.flatMap(({ metrics }) => metrics.map(({ name }) => name)));
  const otherMetrics = new Set(expressions.flatMap(listMetrics).filter((name) => !hostMetrics.has(name)));
  if (otherMetrics.size === 0) return hostMetrics;
  const match = [...otherMetrics].map(formatMetricName).join(" or ");
  const series = await client.series({ match, from: NOW, to: NOW, label: "__name__" }, signal);
  return new Set([...hostMetrics, ...series.map(({ name }) => name)]);
}
