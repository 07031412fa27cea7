/**
 * Cluster totals over time, read from the series that the collector records. Totals for earlier periods, such as those
 * covered by gmetad's files, are computed from per-host data.
 */
import { type Aggregation, CLUSTER_TOTALS } from "../../../core/model/hosts/cluster-totals.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import type { ChartResult, ChartSeries, Steps } from "../../api/chart.js";
import { buildMergedQuery, buildSelector } from "../../chart/strip-query.js";
import { fetchResults, type RequestScope } from "./results.js";

const MERGES: readonly Aggregation[] = ["avg", "sum", "max"];
/**
 * Number of steps by which a recorded series may start late. The first evaluation usually falls in the middle of a
 * step.
 */
const LATE_STEPS_MAX = 1;

/** Fetches the totals of a cluster as one series per metric, named after the metric. */
export async function fetchClusterTotals(
  scope: RequestScope,
  cluster: string,
  steps: Steps,
  isLive: boolean,
): Promise<ChartResult> {
  const names = CLUSTER_TOTALS.map(({ name }) => name).join("|");
  const query = buildSelector({ cluster }, [`${METRIC_NAME}=~"${names}"`]);
  const [recorded] = (await fetchResults(scope, [query], steps, isLive)) as [ChartResult];
  if (recorded.error !== undefined) return recorded;
  const totals = new Map(CLUSTER_TOTALS.map((total) => [total.name, total]));
  const series = recorded.series.flatMap((entry) => {
    const total = totals.get(entry.labels[METRIC_NAME] ?? "");
    return total === undefined ? [] : [{ ...entry, labels: { [METRIC_NAME]: total.metric } }];
  });
  const firstSteps = series.map(({ values }) => values.findIndex((value) => value !== null)).filter((at) => at >= 0);
  const first = Math.min(steps.count, ...firstSteps);
  if (first <= LATE_STEPS_MAX) return { series };
  const earlier = await aggregateHosts(scope, cluster, { ...steps, count: first }, isLive && first === steps.count);
  return { series: joinSeries(earlier, series, first) };
}

async function aggregateHosts(
  scope: RequestScope,
  cluster: string,
  steps: Steps,
  isLive: boolean,
): Promise<ChartSeries[]> {
  const queries = MERGES.map((merge) => {
    const metrics = CLUSTER_TOTALS.flatMap((total) => (total.merge === merge ? [total.metric] : []));
    return buildMergedQuery(merge, metrics, { cluster });
  });
  // A failed query merely leaves a gap before the recorded values.
  return (await fetchResults(scope, queries, steps, isLive)).flatMap(({ series }) => series);
}

/**
 * Joins the earlier and later series of each metric.
 * @param count number of steps to take from the earlier series
 */
function joinSeries(earlier: readonly ChartSeries[], later: readonly ChartSeries[], count: number): ChartSeries[] {
  const getName = ({ labels }: ChartSeries) => labels[METRIC_NAME] ?? "";
  const before = new Map(earlier.map((entry) => [getName(entry), entry]));
  const all = later.map((entry) => {
    const earlierValues = before.get(getName(entry))?.values ?? [];
    before.delete(getName(entry));
    return { ...entry, values: entry.values.map((value, i) => (i < count ? (earlierValues[i] ?? null) : value)) };
  });
  const length = later[0]?.values.length ?? count;
  for (const entry of before.values()) {
    all.push({ ...entry, values: Array.from({ length }, (_, i) => entry.values[i] ?? null) });
  }
  return all;
}
