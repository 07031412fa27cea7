/** All numeric metrics of a host over time, with their current values. */
import { useMemo } from "preact/hooks";
import type { HostHistoryAnswer } from "../../api/chart.js";
import type { HostAnswer } from "../../api/responses.js";
import type { MetricColumns } from "../../chart/strips.js";
import { isLive } from "../time/time.js";
import { hostColumns, pastColumns } from "./host-columns.js";
import { type Loaded, type UseStepsOptions, useHostHistory } from "./use-steps.js";

export interface HostColumns extends Loaded<HostHistoryAnswer> {
  readonly columns: MetricColumns;
}

export function useHostColumns(host: HostAnswer, options?: UseStepsOptions): HostColumns {
  const loaded = useHostHistory(host.cluster, host.facts.name, { ...options, isMain: true });
  const past = useMemo(() => pastColumns(loaded.data, host.metrics), [loaded.data, host.layout]);
  const columns = useMemo(() => hostColumns(past, host, isLive.value), [past, host, isLive.value]);
  return { ...loaded, columns };
}
