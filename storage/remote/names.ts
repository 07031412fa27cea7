/**
 * Converts Ganglia's names to Prometheus's, and queries for them. Pure.
 *
 * A Prometheus metric consists of letters, digits and underscores, but Ganglia's names are free text. If a name had to be
 * changed, the label "metric" contains the original, so that "a/b" and "a_b" remain two metrics. Cluster and host are
 * labels, whose values may be any text. The metric's own labels, and those of its exporter, are labels too.
 */
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ManyNames } from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { columnName, columnParts } from "../../core/model/hosts/column-name.js";
import { ownHostName, ownLabels } from "../../core/promql/host-labels.js";
import { Labels as LabelSet } from "../../core/promql/labels.js";
import { targetLabels } from "../../core/promql/target-labels.js";

export type Labels = readonly (readonly [name: string, value: string])[];

export interface Naming {
  readonly prefix: string;
  /** Labels from the configuration, added to every series. */
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * @param target the exporter that the series came from, as in SeriesBatch
 * @returns labels sorted by name, as required by the protocol, without duplicates
 */
export function labelsOf({ cluster, host, metric }: SeriesKey, { prefix, labels }: Naming, target?: string): Labels {
  const cleaned = nameOf(metric);
  const { labels: own } = columnParts(metric);
  const ofHost = cluster === SELF_CLUSTER ? ownLabels(host).entries() : Object.entries({ cluster, host });
  const ofTarget = target === undefined ? [] : Object.entries(targetLabels(host, target));
  const named = ["__name__", prefix + cleaned] as const;
  const all = new Map([...ofTarget, ...Object.entries(labels), ...ofHost, ...own, named]);
  if (isChanged(metric)) all.set("metric", metric);
  // Compares code units, which for ASCII names is the order of bytes.
  return [...all].sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * Returns a PromQL selector for a series, for one metric of all hosts of a cluster, or for all metrics of one host. Other
 * labels are ignored, because the store may add some.
 */
export function selectorOf({ cluster, host, metric }: ManyNames, { prefix, labels }: Naming): string {
  const ofHost = host === undefined ? { cluster } : { cluster, host };
  // Grate's own series have only the labels of their subject, see labelsOf.
  const subject = cluster === SELF_CLUSTER ? ownLabels(host ?? "").entries() : Object.entries(ofHost);
  const all = new Map([...Object.entries(labels), ...subject]);
  // The prefix contains no special characters of regular expressions.
  if (metric === undefined) return selector(`=~"${prefix}.*"`, all);
  // An empty value matches series without the label, so that "a_b" does not find "a/b".
  all.set("metric", isChanged(metric) ? metric : "");
  for (const [name, value] of columnParts(metric).labels) all.set(name, value);
  return selector(`="${prefix}${nameOf(metric)}"`, all);
}

function selector(name: string, labels: Iterable<readonly [name: string, value: string]>): string {
  return `{${[`__name__${name}`, ...Array.from(labels, ([label, value]) => `${label}=${quoted(value)}`)].join(",")}}`;
}

/** @returns the host of a series in the store; for Grate's own series, the name that represents its labels */
export function hostOf(cluster: string, series: Readonly<Record<string, string>>, { labels }: Naming): string {
  if (cluster !== SELF_CLUSTER) return series["host"] ?? "";
  const { __name__, metric, ...others } = series;
  return ownHostName(LabelSet.of(Object.entries(others).filter(([label]) => labels[label] === undefined)));
}

/** Returns a PromQL selector for columns of one metric, of all hosts. It may match additional ones. */
export function selectorOfAlike(cluster: string, columns: readonly string[], { prefix, labels }: Naming): string {
  const parts = columns.map(columnParts);
  const values = new Map<string, Set<string>>();
  for (const [name, value] of parts.flatMap(({ labels: own }) => own)) {
    values.set(name, (values.get(name) ?? new Set()).add(value));
  }
  const all = Object.entries({ ...labels, cluster });
  for (const [name, [first = "", ...others]] of values) {
    const isOfAll = parts.every(({ labels: own }) => own.some(([label]) => label === name));
    if (isOfAll && others.length === 0) all.push([name, first]);
  }
  return selector(`="${prefix}${parts[0]?.metric ?? ""}"`, all);
}

/** @returns the metric of a series in the store, with its own labels as in column names */
export function metricOf(series: Readonly<Record<string, string>>, { prefix, labels }: Naming): string {
  const { __name__: name = "", cluster: _cluster, host: _host, instance: _instance, job: _job, ...others } = series;
  const cleaned = name.slice(prefix.length);
  const { metric = "" } = others;
  if (isChanged(metric) && nameOf(metric) === cleaned) return metric;
  return columnName(
    cleaned,
    Object.entries(others).filter(([label]) => labels[label] === undefined),
  );
}

/** Metrics with labels already have valid Prometheus names. */
function nameOf(metric: string): string {
  const { metric: name, labels } = columnParts(metric);
  return labels.length > 0 ? name : metric.replaceAll(/[^A-Za-z0-9_]/gu, "_");
}

function isChanged(metric: string): boolean {
  return columnParts(metric).labels.length === 0 && nameOf(metric) !== metric;
}

/** Names have no control characters; labels of the configuration might. */
function quoted(value: string): string {
  return `"${value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`;
}
