/** Metadata of metrics in Prometheus's format. */
import { columnParts } from "../../../core/model/hosts/column-name.js";
import { extraValues } from "../../../core/model/hosts/metric.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { Store } from "../../client/store.js";
import type { StoredColumn } from "../../client/stored-cluster.js";
import { metaOfColumn } from "../views/overview.js";

interface MetricMetadata {
  readonly type: "counter" | "gauge" | "info";
  readonly help: string;
  readonly unit: string;
}

/** @returns metadata by name; several if clusters differ */
export function metadataOf(clusters: Store["clusters"]): Map<string, MetricMetadata[]> {
  const columns = [...clusters.values()].flatMap((cluster) => cluster.columns.flatMap((column) => column ?? []));
  const byMetric = groupBy(columns, ({ name }) => columnParts(name).metric);
  return new Map([...byMetric].map(([metric, same]) => [metric, distinct(same.map(describe))]));
}

const distinct = (all: readonly MetricMetadata[]) => [
  ...new Map(all.map((one) => [JSON.stringify(one), one])).values(),
];

function describe(column: StoredColumn): MetricMetadata {
  const meta = metaOfColumn(column);
  const help = extraValues(meta, "DESC")[0] ?? extraValues(meta, "TITLE")[0] ?? "";
  // A text metric is a series with the value 1 and the text as a label.
  const type = column.kind === "text" ? "info" : meta.slope === "positive" ? "counter" : "gauge";
  return { type, help, unit: meta.units.trim() };
}
