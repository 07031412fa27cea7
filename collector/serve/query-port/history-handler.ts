/** Answers `history`: metrics of one host. */
import { bucketsOfRow } from "../../../core/model/history/bucket-table.js";
import { type History, type HistoryRequest, instantMs, writeHistory } from "../../../core/wire/query-port/index.js";
import type { Asked } from "./parsed-request.js";

/** @throws HistoryError if the question cannot be answered */
export async function answerHistory(
  { cluster, host, metric, from, to, stepMs }: HistoryRequest,
  { history, nowMs, signal, facts }: Asked,
): Promise<Iterable<string>> {
  const times = { fromMs: instantMs(from, nowMs), toMs: instantMs(to, nowMs) };
  let series: History["series"];
  if (metric !== undefined) {
    const data = await history.read({ key: { cluster, host, metric }, ...times, stepMs }, signal);
    series = data === undefined ? [] : [{ host, data }];
  } else {
    if (stepMs === undefined) throw new Error("BUG: all metrics of a host without a step");
    const { names, table } = await history.bucketMany({ cluster, host }, { ...times, stepMs }, signal);
    const found = names.map((name, row) => {
      return { host, metric: name, data: { kind: "buckets", ...bucketsOfRow(table, row) } as const };
    });
    series = found.filter(({ data }) => !data.avg.every(Number.isNaN));
  }
  return writeHistory(facts(), { cluster, metric, ...times, series });
}
