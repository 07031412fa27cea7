/** Loads the cluster-wide strips in a single request. */
import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { ChartResponse } from "../../api/chart.js";
import { indexByMetric } from "../../chart/strip-query.js";
import { createStrip, STRIPS, type Strip, type StripKind } from "../../chart/strips.js";
import { compareMs } from "../time/time.js";
import { type EarlierPeriod, withAllocatedCores, withEarlierPeriod } from "./earlier.js";
import { overview } from "./live.js";
import { type LoadState, useClusterTotals } from "./use-steps.js";

export interface ClusterStrips extends Omit<LoadState<ChartResponse>, "data"> {
  readonly steps: ChartResponse | undefined;
  /** The strip kinds for which the cluster has metrics, in order. Each strip is undefined while loading. */
  readonly strips: readonly { readonly kind: StripKind; readonly strip: Strip | undefined }[];
}

/**
 * Loads a cluster's strips.
 * @param ids the strip kinds to show; kinds for which the cluster has no metrics are omitted
 */
export function useClusterStrips(cluster: string, ids: readonly string[]): ClusterStrips {
  const metricNamesJson = useComputed(() =>
    JSON.stringify(overview.value?.metrics.map(({ name }) => name) ?? []),
  ).value;
  const kinds = useMemo(() => {
    const names = new Set(JSON.parse(metricNamesJson) as string[]);
    return STRIPS.filter(({ id, parts }) => ids.includes(id) && names.has(parts[0]?.plus[0] ?? ""));
  }, [metricNamesJson, ids]);
  const { data, error, retry } = useClusterTotals(cluster, { isMain: true });
  const earlier = useEarlierTotals(cluster);
  const strips = useMemo(() => {
    const columns = indexByMetric(data?.results[0]?.series ?? []);
    return kinds.map((kind) => {
      const strip = data && withAllocatedCores(createStrip(kind, columns), columns);
      return { kind, strip: strip && withEarlierPeriod(strip, data, earlier, (before) => createStrip(kind, before)) };
    });
  }, [data, earlier, kinds]);
  return { steps: data, strips, error, retry };
}

/**
 * Loads a cluster's totals from a day or a week earlier. Returns undefined while loading, or if no comparison is
 * selected.
 */
export function useEarlierTotals(cluster: string): EarlierPeriod | undefined {
  const earlierMs = compareMs.value;
  const { data } = useClusterTotals(cluster, { earlierMs, isEnabled: earlierMs !== undefined });
  return useMemo(() => {
    if (earlierMs === undefined || data === undefined) return undefined;
    return { earlierMs, steps: data, columns: indexByMetric(data.results[0]?.series ?? []) };
  }, [earlierMs, data]);
}
