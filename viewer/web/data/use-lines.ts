/** Converts query results to lines, with one chart per unit. */
import { useMemo } from "preact/hooks";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { ChartResponse } from "../../api/chart.js";
import { createLines, type Line } from "../../chart/lines.js";
import { type LoadState, useChart } from "./use-steps.js";

export interface LineChart {
  readonly units: string;
  readonly lines: readonly Line[];
}

export interface Lines extends Omit<LoadState<ChartResponse>, "data"> {
  readonly steps: ChartResponse | undefined;
  readonly charts: readonly LineChart[];
  /** One entry per query, in order. The message is "" if the query succeeded. */
  readonly queryErrors: readonly { readonly message: string; readonly at?: number | undefined }[];
}

/**
 * Runs queries and groups the resulting lines into one chart per unit.
 * @param queries must keep the same identity as long as its contents are unchanged
 */
export function useLines(queries: readonly string[]): Lines {
  const { data, error, retry } = useChart(queries, { isEnabled: queries.length > 0, showsQueryErrors: true });
  return useMemo(() => {
    const results = queries.length === 0 ? [] : (data?.results ?? []);
    const withQueries = results.map((result, i) => ({ ...result, query: queries[i] ?? "" }));
    const charts = [...groupBy(withQueries, ({ units = "" }) => units)].map(([units, group]) => {
      return { units, lines: createLines(group) };
    });
    return {
      steps: data,
      charts: charts.filter(({ lines }) => lines.length > 0),
      queryErrors: results.map((result) => ({ message: result.error ?? "", at: result.errorAt })),
      error,
      retry,
    };
  }, [data, queries, error]);
}
