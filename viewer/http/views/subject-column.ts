import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import { parseColumnName } from "../../../core/model/hosts/column-name.js";
import type { StoredCluster, StoredColumn } from "../../client/stored-cluster.js";

/**
 * Finds the column for the metric that an alert refers to. Returns undefined if no column matches or if several do, for
 * example when the alert refers to the hottest of many sensors.
 */
export function findSubjectColumn(
  cluster: StoredCluster,
  metric: string,
  alert: AlertLabels,
): StoredColumn | undefined {
  const plain = cluster.findColumn(metric, "number");
  if (plain !== undefined) return plain;
  const candidates = cluster.columns.filter((column) => {
    if (column?.kind !== "number" || !column.name.startsWith(metric)) return false;
    const parts = parseColumnName(column.name);
    return parts.metric === metric && parts.labels.every(([label, value]) => alert[label] === value);
  });
  return candidates.length === 1 ? candidates[0] : undefined;
}
