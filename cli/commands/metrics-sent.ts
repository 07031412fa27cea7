/** Names of the metrics that a collector has. */
import type { Expression } from "../../core/promql/ast.js";
import { writtenMetric } from "../../core/promql/parse/written.js";
import { NOW } from "../../core/wire/query-port/request.js";
import { metricsOf } from "../../triggers/engine/condition.js";
import type { QueryClient } from "../../viewer/client/query-client.js";

/** @returns the metrics that hosts send, and of the others, such as `up`, those that occur in the expressions */
export async function metricsSent(
  expressions: readonly Expression[],
  client: QueryClient,
  signal: AbortSignal,
): Promise<Set<string>> {
  const clusters = await client.metadata(undefined, false, signal);
  const sent = new Set(clusters.flatMap(({ metrics }) => metrics.map(({ name }) => name)));
  const others = new Set(expressions.flatMap(metricsOf).filter((name) => !sent.has(name)));
  if (others.size === 0) return sent;
  const match = [...others].map(writtenMetric).join(" or ");
  const found = await client.series({ match, from: NOW, to: NOW, label: "__name__" }, signal);
  return new Set([...sent, ...found.map(({ name }) => name)]);
}
