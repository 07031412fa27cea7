/** Metric metadata in the Prometheus API format. */
import { parseColumnName } from "../../../core/model/hosts/column-name.js";
import { getExtraValues } from "../../../core/model/hosts/metric.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { Store } from "../../client/store.js";
import type { StoredColumn } from "../../client/stored-cluster.js";
import { getColumnMeta } from "../views/overview.js";

interface MetricMetadata {
  readonly type: "counter" | "gauge" | "info";
  readonly help: string;
  readonly unit: string;
}

/** Collects metadata by metric name. A metric has several entries if its metadata differs between clusters. */
export function collectMetadata(clusters: Store["clusters"]): Map<string, MetricMetadata[]> {
  const columns = [...clusters.values()].flatMap((cluster) => cluster.columns.flatMap((column) => column ?? []));
  const byMetric = groupBy(columns, ({ name }) => parseColumnName(name).metric);
  return new Map([...byMetric].map(([metric, metricColumns]) => [metric, deduplicate(metricColumns.map(toMetadata))]));
}

const deduplicate = (all: readonly MetricMetadata[]) => [
  ...new Map(all.map((entry) => [JSON.stringify(entry), entry])).values(),
];

function toMetadata(column: StoredColumn): MetricMetadata {
  const meta = getColumnMeta(column);
  const help = getExtraValues(meta, "DESC")[0] ?? getExtraValues(meta, "TITLE")[0] ?? "";
  // A string metric is exposed as a series with the value 1 and the string as a label.
  const type = column.kind === "text" ? "info" : meta.slope === "positive" ? "counter" : "gauge";
  return { type, help, unit: meta.units.trim() };
}
