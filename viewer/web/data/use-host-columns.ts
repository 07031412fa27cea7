import { useMemo } from "preact/hooks";
import type { HostHistoryResponse } from "../../api/chart.js";
import type { HostResponse } from "../../api/responses.js";
import type { MetricColumns } from "../../chart/strips.js";
import { isLive } from "../time/time.js";
import { buildHistoryColumns, buildHostColumns } from "./host-columns.js";
import { type LoadState, type UseStepsOptions, useHostHistory } from "./use-steps.js";

export interface HostColumns extends LoadState<HostHistoryResponse> {
  readonly columns: MetricColumns;
}

/** Loads the history of all numeric metrics of a host, and adds their current values. */
export function useHostColumns(host: HostResponse, options?: UseStepsOptions): HostColumns {
  const loaded = useHostHistory(host.cluster, host.facts.name, { ...options, isMain: true });
  const history = useMemo(() => buildHistoryColumns(loaded.data, host.metrics), [loaded.data, host.layout]);
  const columns = useMemo(() => buildHostColumns(history, host, isLive.value), [history, host, isLive.value]);
  return { ...loaded, columns };
}
