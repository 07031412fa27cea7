/** Results of queries as lines, with a chart for each unit. */
import { useMemo } from "preact/hooks";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { ChartAnswer } from "../../api/chart.js";
import { type Line, linesOf } from "../../chart/lines.js";
import { type Loaded, useChart } from "./use-steps.js";

export interface LineChart {
  readonly units: string;
  readonly lines: readonly Line[];
}

export interface Lines extends Omit<Loaded<ChartAnswer>, "data"> {
  readonly steps: ChartAnswer | undefined;
  readonly charts: readonly LineChart[];
  /** One for each query, in order; the message is "" if it succeeded. */
  readonly faults: readonly { readonly message: string; readonly at?: number | undefined }[];
}

/** @param queries the same array until they change */
export function useLines(queries: readonly string[]): Lines {
  const { data, error, retry } = useChart(queries, { isWanted: queries.length > 0, showsQueryErrors: true });
  return useMemo(() => {
    const results = queries.length === 0 ? [] : (data?.results ?? []);
    const answered = results.map((result, i) => ({ ...result, query: queries[i] ?? "" }));
    const charts = [...groupBy(answered, ({ units = "" }) => units)].map(([units, same]) => {
      return { units, lines: linesOf(same) };
    });
    return {
      steps: data,
      charts: charts.filter(({ lines }) => lines.length > 0),
      faults: results.map((result) => ({ message: result.error ?? "", at: result.errorAt })),
      error,
      retry,
    };
  }, [data, queries, error]);
}
