/** Finds the column of the metric that an alert is about. */
import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import { columnParts } from "../../../core/model/hosts/column-name.js";
import type { StoredCluster, StoredColumn } from "../../client/stored-cluster.js";

/** @returns undefined if there is none, or several: an alert may be about the hottest of many sensors */
export function subjectColumn(cluster: StoredCluster, metric: string, alert: AlertLabels): StoredColumn | undefined {
  const plain = cluster.findColumn(metric, "number");
  if (plain !== undefined) return plain;
  const found = cluster.columns.filter((column) => {
    if (column?.kind !== "number" || !column.name.startsWith(metric)) return false;
    const parts = columnParts(column.name);
    return parts.metric === metric && parts.labels.every(([label, value]) => alert[label] === value);
  });
  return found.length === 1 ? found[0] : undefined;
}
