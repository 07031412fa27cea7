import { NONE } from "../../../core/model/hosts/cluster-index.js";
import { type ClusterView, hasValue, isServed, listColumnRows } from "../../../core/model/hosts/columns.js";
import type { ClusterMetadata } from "../../../core/wire/query-port/index.js";

/**
 * Lists a cluster's current metrics, and how many hosts have each.
 * @param withHosts whether to include the host names
 */
export function getClusterMetadata(view: ClusterView, withHosts: boolean): ClusterMetadata {
  const { index } = view;
  const rows: number[] = [];
  for (let row = 0; row < view.rowCount; row++) if (isServed(view, row)) rows.push(row);
  return {
    name: index.name,
    hosts: rows.length,
    hostNames: withHosts ? rows.map((row) => index.host(row)?.name ?? "") : [],
    metrics: [...view.columns()].map((column) => ({
      name: column.name,
      kind: column.kind,
      meta: index.meta(NONE, column.column),
      hosts: [...listColumnRows(column, view.rowCount)].filter((row) => isServed(view, row) && hasValue(column, row))
        .length,
    })),
  };
}
