/** Builds PromQL queries for strips and indexes the results by metric. */
import type { Aggregation } from "../../core/model/hosts/cluster-totals.js";
import { parseColumnName } from "../../core/model/hosts/column-name.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { quoteString } from "../../core/promql/parse/literals.js";
import type { ChartSeries } from "../api/chart.js";
import { listStripMetrics, type MetricColumns, type StripKind } from "./strips.js";

export interface QueryScope {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
}

/**
 * Builds a query that returns one series for each metric in the strips.
 * @param kinds the strip kinds, which must all aggregate hosts in the same way
 */
export function buildStripQuery(kinds: readonly StripKind[], scope: QueryScope): string {
  return buildMergedQuery(kinds[0]?.merge ?? "avg", kinds.flatMap(listStripMetrics), scope);
}

/**
 * Builds a query that merges hosts into one series per metric.
 * @param metrics gmond's metric names
 */
export function buildMergedQuery(merge: Aggregation, metrics: readonly string[], scope: QueryScope): string {
  return `${merge} by (${METRIC_NAME}) (${buildSelector({ ...scope }, [`${METRIC_NAME}=~"${metrics.join("|")}"`])})`;
}

/**
 * Builds a PromQL selector.
 * @param equal the required value for each label; undefined matches anything. The metric may be given as a column name
 *   that includes labels
 * @param extraMatchers additional matchers in PromQL syntax
 */
export function buildSelector(
  equal: Readonly<Record<string, string | undefined>>,
  extraMatchers: readonly string[] = [],
): string {
  const columnName = equal[METRIC_NAME];
  const { metric, labels } = parseColumnName(columnName ?? "");
  const all = columnName === undefined ? equal : { ...equal, [METRIC_NAME]: metric, ...Object.fromEntries(labels) };
  const matchers = Object.entries(all).flatMap(([label, value]) =>
    value === undefined ? [] : [`${label}=${quoteString(value)}`],
  );
  return `{${[...matchers, ...extraMatchers].join(",")}}`;
}

/** Indexes series by their metric name. */
export function indexByMetric(series: readonly ChartSeries[]): MetricColumns {
  return new Map(series.map((entry) => [entry.labels[METRIC_NAME] ?? "", entry]));
}
