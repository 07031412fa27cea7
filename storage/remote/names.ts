/**
 * Pure functions that convert Ganglia names to Prometheus names and build selectors for them.
 *
 * A Prometheus metric name consists of letters, digits and underscores, but Ganglia's names are free text. If a name
 * has to be changed, the "metric" label contains the original, so that "a/b" and "a_b" remain distinct metrics. Cluster
 * and host are labels, whose values may be any string. The metric's own labels and its exporter's labels are also
 * included.
 */
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { SeriesSelection } from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { formatColumnName, parseColumnName } from "../../core/model/hosts/column-name.js";
import { decodeOwnLabels, encodeOwnHostName } from "../../core/promql/host-labels.js";
import { Labels as LabelSet } from "../../core/promql/labels.js";
import { getTargetLabels } from "../../core/promql/target-labels.js";

export type Labels = readonly (readonly [name: string, value: string])[];

export interface Naming {
  readonly prefix: string;
  /** Labels from the configuration, added to every series. */
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Builds the Prometheus labels of a series.
 * @param target the exporter that the series came from, as in SeriesBatch
 * @returns the labels without duplicates, sorted by name as the protocol requires
 */
export function buildLabels({ cluster, host, metric }: SeriesKey, { prefix, labels }: Naming, target?: string): Labels {
  const sanitized = sanitizeName(metric);
  const { labels: metricLabels } = parseColumnName(metric);
  const hostLabels = cluster === SELF_CLUSTER ? decodeOwnLabels(host).entries() : Object.entries({ cluster, host });
  const exporterLabels = target === undefined ? [] : Object.entries(getTargetLabels(host, target));
  const nameLabel = ["__name__", prefix + sanitized] as const;
  const all = new Map([...exporterLabels, ...Object.entries(labels), ...hostLabels, ...metricLabels, nameLabel]);
  if (needsSanitizing(metric)) all.set("metric", metric);
  // This compares code units, which for ASCII names is the same as byte order.
  return [...all].sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * Returns a PromQL selector for a series, for one metric of all hosts of a cluster, or for all metrics of one host. Other
 * labels are ignored, because the store may add some.
 */
export function buildSelector({ cluster, host, metric }: SeriesSelection, { prefix, labels }: Naming): string {
  const hostLabels = host === undefined ? { cluster } : { cluster, host };
  // Grate's own series carry only the labels that identify what they measure; see buildLabels.
  const subject = cluster === SELF_CLUSTER ? decodeOwnLabels(host ?? "").entries() : Object.entries(hostLabels);
  const all = new Map([...Object.entries(labels), ...subject]);
  // The prefix contains no regular expression metacharacters.
  if (metric === undefined) return formatSelector(`=~"${prefix}.*"`, all);
  // An empty value matches only series without this label, which keeps a query for "a_b" from matching "a/b".
  all.set("metric", needsSanitizing(metric) ? metric : "");
  for (const [name, value] of parseColumnName(metric).labels) all.set(name, value);
  return formatSelector(`="${prefix}${sanitizeName(metric)}"`, all);
}

function formatSelector(name: string, labels: Iterable<readonly [name: string, value: string]>): string {
  return `{${[`__name__${name}`, ...Array.from(labels, ([label, value]) => `${label}=${quote(value)}`)].join(",")}}`;
}

/**
 * Returns the host name of a stored series. For Grate's own series, returns a synthetic host name that encodes the
 * labels.
 */
export function getHostName(cluster: string, series: Readonly<Record<string, string>>, { labels }: Naming): string {
  if (cluster !== SELF_CLUSTER) return series["host"] ?? "";
  const { __name__, metric, ...others } = series;
  return encodeOwnHostName(LabelSet.of(Object.entries(others).filter(([label]) => labels[label] === undefined)));
}

/** Returns a PromQL selector for several columns of one metric, across all hosts. It may match other columns too. */
export function buildColumnsSelector(cluster: string, columns: readonly string[], { prefix, labels }: Naming): string {
  const parts = columns.map(parseColumnName);
  const values = new Map<string, Set<string>>();
  for (const [name, value] of parts.flatMap(({ labels: metricLabels }) => metricLabels)) {
    values.set(name, (values.get(name) ?? new Set()).add(value));
  }
  const all = Object.entries({ ...labels, cluster });
  for (const [name, [first = "", ...others]] of values) {
    const isOnAllColumns = parts.every(({ labels: metricLabels }) => metricLabels.some(([label]) => label === name));
    if (isOnAllColumns && others.length === 0) all.push([name, first]);
  }
  return formatSelector(`="${prefix}${parts[0]?.metric ?? ""}"`, all);
}

/** Returns the column name of a stored series: its metric name, together with the metric's own labels. */
export function getColumnName(series: Readonly<Record<string, string>>, { prefix, labels }: Naming): string {
  const { __name__: name = "", cluster: _cluster, host: _host, instance: _instance, job: _job, ...others } = series;
  const sanitized = name.slice(prefix.length);
  const { metric = "" } = others;
  if (needsSanitizing(metric) && sanitizeName(metric) === sanitized) return metric;
  return formatColumnName(
    sanitized,
    Object.entries(others).filter(([label]) => labels[label] === undefined),
  );
}

/** Converts a metric name to a valid Prometheus name. The names of metrics with labels are already valid. */
function sanitizeName(metric: string): string {
  const { metric: name, labels } = parseColumnName(metric);
  return labels.length > 0 ? name : metric.replaceAll(/[^A-Za-z0-9_]/gu, "_");
}

function needsSanitizing(metric: string): boolean {
  return parseColumnName(metric).labels.length === 0 && sanitizeName(metric) !== metric;
}

/** Quotes a label value for PromQL. Names contain no control characters, but configured labels might. */
function quote(value: string): string {
  return `"${value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`;
}
