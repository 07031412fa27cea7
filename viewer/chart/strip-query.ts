/** PromQL for strips, and its results by metric. */
import type { Merge } from "../../core/model/hosts/cluster-totals.js";
import { columnParts } from "../../core/model/hosts/column-name.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { quoted } from "../../core/promql/parse/literals.js";
import type { ChartSeries } from "../api/chart.js";
import { type MetricColumns, metricsOf, type StripKind } from "./strips.js";

export interface Place {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
}

/** @param kinds which must merge hosts in the same way @returns a query for one series per metric */
export function stripQuery(kinds: readonly StripKind[], place: Place): string {
  return mergedQuery(kinds[0]?.merge ?? "avg", kinds.flatMap(metricsOf), place);
}

/** @param metrics gmond's names @returns a query for one series per metric */
export function mergedQuery(merge: Merge, metrics: readonly string[], place: Place): string {
  return `${merge} by (${METRIC_NAME}) (${selector({ ...place }, [`${METRIC_NAME}=~"${metrics.join("|")}"`])})`;
}

/**
 * @param equal values by label; undefined: any. The metric may be the name of a column, which includes labels
 * @param more further matchers in PromQL
 */
export function selector(equal: Readonly<Record<string, string | undefined>>, more: readonly string[] = []): string {
  const named = equal[METRIC_NAME];
  const { metric, labels } = columnParts(named ?? "");
  const all = named === undefined ? equal : { ...equal, [METRIC_NAME]: metric, ...Object.fromEntries(labels) };
  const matchers = Object.entries(all).flatMap(([label, value]) =>
    value === undefined ? [] : [`${label}=${quoted(value)}`],
  );
  return `{${[...matchers, ...more].join(",")}}`;
}

export function metricColumns(series: readonly ChartSeries[]): MetricColumns {
  return new Map(series.map((one) => [one.labels[METRIC_NAME] ?? "", one]));
}
