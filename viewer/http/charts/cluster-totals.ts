/**
 * Totals of a cluster over time: the series that the collector records, and for earlier times, such as those in gmetad's
 * files, totals computed from the hosts.
 */
import { CLUSTER_TOTALS, type Merge } from "../../../core/model/hosts/cluster-totals.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import type { ChartResult, ChartSeries, Steps } from "../../api/chart.js";
import { mergedQuery, selector } from "../../chart/strip-query.js";
import { type Asking, askForResults } from "./results.js";

const MERGES: readonly Merge[] = ["avg", "sum", "max"];
/** Recorded series may begin this many steps late, because their first evaluation falls within a step. */
const STEPS_LATE = 1;

/** @returns one series per metric, under the metric's name */
export async function clusterTotals(
  asking: Asking,
  cluster: string,
  steps: Steps,
  isLive: boolean,
): Promise<ChartResult> {
  const names = CLUSTER_TOTALS.map(({ name }) => name).join("|");
  const query = selector({ cluster }, [`${METRIC_NAME}=~"${names}"`]);
  const [recorded] = (await askForResults(asking, [query], steps, isLive)) as [ChartResult];
  if (recorded.error !== undefined) return recorded;
  const totals = new Map(CLUSTER_TOTALS.map((total) => [total.name, total]));
  const series = recorded.series.flatMap((one) => {
    const total = totals.get(one.labels[METRIC_NAME] ?? "");
    return total === undefined ? [] : [{ ...one, labels: { [METRIC_NAME]: total.metric } }];
  });
  const firsts = series.map(({ values }) => values.findIndex((value) => value !== null)).filter((at) => at >= 0);
  const first = Math.min(steps.count, ...firsts);
  if (first <= STEPS_LATE) return { series };
  const earlier = await addedUp(asking, cluster, { ...steps, count: first }, isLive && first === steps.count);
  return { series: joined(earlier, series, first) };
}

async function addedUp(asking: Asking, cluster: string, steps: Steps, isLive: boolean): Promise<ChartSeries[]> {
  const queries = MERGES.map((merge) => {
    const metrics = CLUSTER_TOTALS.flatMap((total) => (total.merge === merge ? [total.metric] : []));
    return mergedQuery(merge, metrics, { cluster });
  });
  // Queries that fail only leave a gap before the recorded values.
  return (await askForResults(asking, queries, steps, isLive)).flatMap(({ series }) => series);
}

/** @param count number of steps to take from the earlier series */
function joined(earlier: readonly ChartSeries[], later: readonly ChartSeries[], count: number): ChartSeries[] {
  const nameOf = ({ labels }: ChartSeries) => labels[METRIC_NAME] ?? "";
  const before = new Map(earlier.map((one) => [nameOf(one), one]));
  const all = later.map((one) => {
    const known = before.get(nameOf(one))?.values ?? [];
    before.delete(nameOf(one));
    return { ...one, values: one.values.map((value, i) => (i < count ? (known[i] ?? null) : value)) };
  });
  const length = later[0]?.values.length ?? count;
  for (const one of before.values()) {
    all.push({ ...one, values: Array.from({ length }, (_, i) => one.values[i] ?? null) });
  }
  return all;
}
