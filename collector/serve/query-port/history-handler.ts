import { getRowBuckets } from "../../../core/model/history/bucket-table.js";
import { type History, type HistoryRequest, resolveTimeMs, writeHistory } from "../../../core/wire/query-port/index.js";
import type { RequestContext } from "./request-context.js";

/**
 * Handles `history`, which reads one or all metrics of a host.
 * @throws HistoryError if the request cannot be served
 */
export async function handleHistory(
  { cluster, host, metric, from, to, stepMs }: HistoryRequest,
  { history, nowMs, signal, facts }: RequestContext,
): Promise<Iterable<string>> {
  const times = { fromMs: resolveTimeMs(from, nowMs), toMs: resolveTimeMs(to, nowMs) };
  let series: History["series"];
  if (metric !== undefined) {
    const data = await history.read({ key: { cluster, host, metric }, ...times, stepMs }, signal);
    series = data === undefined ? [] : [{ host, data }];
  } else {
    if (stepMs === undefined) throw new Error("BUG: all metrics of a host were requested without a step");
    const { names, table } = await history.bucketMany({ cluster, host }, { ...times, stepMs }, signal);
    const allSeries = names.map((name, row) => {
      return { host, metric: name, data: { kind: "buckets", ...getRowBuckets(table, row) } as const };
    });
    series = allSeries.filter(({ data }) => !data.avg.every(Number.isNaN));
  }
  return writeHistory(facts(), { cluster, metric, ...times, series });
}
